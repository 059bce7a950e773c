/** Uploads from Chromium over HTTP/2 and HTTP/3: forms, streams without a length, and uploads that are refused early. */
import assert from 'node:assert/strict';
import { hash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';

import type { Page } from 'playwright-core';

import { freePort } from '../../test/support/free-port.js';
import { Gateway } from './support/gateway.js';
import { fromManual } from './support/manifests.js';
import type { Application, TestRun } from './support/test-run.js';

const MIB = 2 ** 20;
/** Whether Chromium is still sending when the response arrives depends on timing, so each refusal is repeated. */
const REFUSALS = 8;
const FORM =
  '<form method=post enctype=multipart/form-data action=/form><input type=file name=file><button>Send';

/** Responds with the protocol of the client and the digest of what was uploaded. */
class Backend {
  refused = 0;

  async start(run: TestRun): Promise<number> {
    const port = await freePort();
    const server = createServer((request, response) => {
      this.#respond(request, response).catch(() => response.destroy());
    });
    await once(server.listen(port, '127.0.0.1'), 'listening');
    run.onClose(() => {
      server.close().closeAllConnections();
    });
    return port;
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url, headers } = request;
    if (method === 'GET') response.setHeader('content-type', 'text/html').end(FORM);
    else if (url === '/forbidden') {
      this.refused += 1;
      response.writeHead(403).end('forbidden');
    } else {
      const body = await buffer(request);
      const file = url === '/form' ? onlyPartOf(body) : body;
      response
        .setHeader('content-type', 'text/plain')
        .end(`${headers.via?.slice(0, 3)} ${hash('sha256', file)}`);
    }
  }
}

function onlyPartOf(multipart: Buffer): Buffer {
  return multipart.subarray(multipart.indexOf('\r\n\r\n') + 4, multipart.lastIndexOf('\r\n--'));
}

/** Returns the status and the body of the response. Byte `n` of the upload is the number of its 33,333-byte chunk. */
function upload(page: Page, path: string, chunks: number, hasLength: boolean): Promise<string> {
  return page.evaluate(
    async (given) => {
      const parts = Array.from({ length: given.chunks }, (_, index) => new Uint8Array(33_333).fill(index));
      const blob = new Blob(parts);
      const body = given.hasLength ? blob : blob.stream();
      const signal = AbortSignal.timeout(60_000);
      const response = await fetch(given.path, { method: 'POST', body, duplex: 'half', signal });
      return `${response.status} ${await response.text()}`;
    },
    { path, chunks, hasLength },
  );
}

async function checkUploads(run: TestRun, page: Page, version: string, backend: Backend): Promise<void> {
  const over = `over HTTP/${version}`;
  await run.check(`a form sends a 30 MiB file ${over}`, async () => {
    const file = randomBytes(30 * MIB);
    await page.setInputFiles('input', run.directory.write('upload.bin', file));
    await page.click('button');
    await page.waitForURL('**/form');
    assert.equal(await page.innerText('body'), `${version}.0 ${hash('sha256', file)}`);
  });
  await run.check(`fetch streams 15 MB without a length ${over}`, async () => {
    const sent = Buffer.concat(Array.from({ length: 450 }, (_, index) => Buffer.alloc(33_333, index)));
    assert.equal(await upload(page, '/stream', 450, false), `200 ${version}.0 ${hash('sha256', sent)}`);
  });
  await run.check(`an upload that the backend refuses gets its 403, and is sent once ${over}`, async () => {
    backend.refused = 0;
    for (let count = 0; count < REFUSALS; count++)
      assert.equal(await upload(page, '/forbidden', 150, true), '403 forbidden');
    assert.equal(backend.refused, REFUSALS);
  });
}

export const uploads: Application = {
  name: 'uploads',
  async test(run) {
    const backend = new Backend();
    const backendPort = await backend.start(run);
    const gateway = await Gateway.start(run, { backendPort });
    const pages = new Map<string, Page>();
    for (const version of ['2', '3'] as const) {
      const page = await (await gateway.launchChromium(`h${version}`)).newPage();
      await page.goto(gateway.url('https', 'shop.example.com'));
      await checkUploads(run, page, version, backend);
      pages.set(version, page);
    }

    await gateway.apply({
      backendPort,
      objects: fromManual('guides/rate-limits.md', 'Limit the request body size'),
    });
    for (const [version, page] of pages)
      await run.check(
        `an upload over the limit gets a 413 that names the setting over HTTP/${version}`,
        async () => {
          for (let count = 0; count < REFUSALS; count++)
            assert.match(
              await upload(page, '/large', 360, count % 2 === 0),
              /^413 .*\n.*requestBody\.maxSize/,
            );
        },
      );
  },
};
