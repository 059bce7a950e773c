/** Chromium loads a page with 30 uncached images over HTTP/2, under every example of a limit in the manual. */
import assert from 'node:assert/strict';
import type { IncomingMessage, ServerResponse } from 'node:http';

import { parse } from 'yaml';

import { type CodeBlock, codeBlocks, MANUAL } from '../../test/support/docs/pages.js';
import { Gateway, type GatewaySetup } from './support/gateway.js';
import { serveHttp } from './support/http-server.js';
import { parseManifests } from './support/manifests.js';
import type { Application } from './support/test-run.js';

const IMAGES = 30;
/** Long enough for all requests to be in flight together. */
const IMAGE_MS = 300;
const LIMIT = /\b(?:rateLimits|rate_limiters|concurrency|requestBody|responseRate|response_rates|limit-\w+):/;
const API_KEY = { 'x-api-key': 'example-key-of-billing' };
/** The examples of the reference start at `spec` and have no target. */
const POLICY_HEAD = `apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: limits, namespace: shop }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop }]
`;

export const limits: Application = {
  name: 'limits',
  async test(run) {
    const backendPort = await serveHttp(run, serveGallery);
    const gateway = await Gateway.create(run);
    const browser = await gateway.launchChromium();
    // A limit in detect mode refuses nothing.
    const examples = MANUAL.flatMap(codeBlocks).filter(
      ({ language, text }) => language === 'yaml' && LIMIT.test(text) && !text.includes('mode: detect'),
    );
    assert.ok(examples.length > 0, 'the manual has no example of a limit');
    for (const example of examples)
      await run.check(`${IMAGES} images load under ${example.location}`, async () => {
        await gateway.start({ backendPort, ...setupOf(example) });
        const page = await browser.newPage({ extraHTTPHeaders: API_KEY });
        const response = await page.goto(gateway.url('https', 'shop.example.com'), { timeout: 60_000 });
        assert.equal(
          await page.evaluate('[...document.images].filter((image) => image.naturalWidth > 0).length'),
          IMAGES,
        );
        if (example.text.includes('window:'))
          assert.ok(response?.headers()['ratelimit'], 'the limit is not applied');
        await page.close();
      });
  },
};

function setupOf(example: CodeBlock): GatewaySetup {
  const text = example.text.replace(/^spec:\n/, POLICY_HEAD);
  if (/^apiVersion:/m.test(text)) {
    assert.match(text, /targetRefs:.*name: shop\b/, 'the example does not target the sample application');
    return { objects: parseManifests(text) };
  }
  const configuration = parse(text) as { rate_limiters: object };
  const [name] = Object.keys(configuration.rate_limiters);
  return { configuration: { ...configuration, kubernetes: { defaults: { rate_limiter_name: name } } } };
}

function serveGallery({ url }: IncomingMessage, response: ServerResponse): void {
  if (url === '/') {
    const images = Array.from({ length: IMAGES }, (_, index) => `<img src="/${index}.svg">`);
    response.writeHead(200, { 'content-type': 'text/html' }).end(images.join(''));
    return;
  }
  response.setHeader('content-type', 'image/svg+xml');
  setTimeout(() => response.end('<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>'), IMAGE_MS);
}
