/** Runs the two ways in which the guide on rollouts protects a small backend, from their text. */
import type { ServerResponse } from 'node:http';

import { expect } from 'chai';
import { parse, parseAllDocuments } from 'yaml';

import { versionSliceOf } from '../../support/app/endpoint-sites.js';
import { BASIC_OBJECTS, gatewayOn } from '../../support/basic-objects.js';
import { codeBlocks, sectionOf } from '../../support/docs/pages.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { merged } from '../../support/merged.js';
import { Backend } from '../../support/policy-fields/backend.js';
import { sendRequest } from '../../support/send-request.js';
import { MANAGEMENT_TOKEN, startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const GUIDE = 'docs/guides/rollouts.md';
const SECTION = 'Protect a small backend';
const PAGES = Array.from({ length: 30 }, (_, page) => `/page/${page}`);

function objectOf(page: string, heading: string, name?: string): object {
  const block = codeBlocks(page).find((one) => one.language === 'yaml' && one.heading === heading);
  const documents = parseAllDocuments(block?.text ?? '');
  return documents
    .find((one) => name === undefined || one.getIn(['metadata', 'name']) === name)
    ?.toJS() as object;
}

/** The cache policy of the guide, with a setting that the section gives in prose. */
function cachePolicyWith(setting: string, onRollout: boolean): object {
  const [text = ''] = new RegExp(`stale: \\{ ${setting}: \\w+ \\}`).exec(sectionOf(GUIDE, SECTION)) ?? [];
  return merged(objectOf(GUIDE, 'Turn it on', 'shop-cache'), {
    spec: { ...(parse(text) as object), invalidation: { onRollout } },
  }) as object;
}

describe('the recipes that protect a small backend in a rollout', () => {
  /** The responses of v2, which has no time for pages until a test ends them. */
  const held: ServerResponse[] = [];
  let pods: Record<'v1' | 'v2', Backend>;
  let gateway: TestGateway;
  let port: number;

  const objectsOf = (version: 'v1' | 'v2', policies: readonly object[]): object[] => [
    ...BASIC_OBJECTS,
    ...gatewayOn(port, 'TCP'),
    k8s.service('shop/shop'),
    versionSliceOf('shop', version, pods[version].port),
    k8s.httpRoute('shop/shop', 'gw', [k8s.ruleTo('shop')]),
    k8s.httpRoute('shop/cart', 'gw', [{ ...k8s.ruleTo('shop'), matches: [{ path: { value: '/cart' } }] }]),
    ...policies,
  ];

  async function get(path: string): Promise<string> {
    const { status, body } = await sendRequest(port, { host: 'shop.example.com', path });
    return status === 200 ? body : String(status);
  }

  function release(): void {
    for (const response of held.splice(0)) response.end('v2');
  }

  async function rollOut(...policies: readonly object[]): Promise<void> {
    gateway = await startGateway({ objects: objectsOf('v1', policies) });
    for (const path of PAGES) expect(await get(path)).to.equal('v1');
    await gateway.edit(objectsOf('v2', policies));
  }

  beforeEach(async () => {
    port = await freePort();
    pods = {
      v1: await Backend.start((_request, response) =>
        response.setHeader('cache-control', 'max-age=600').end('v1'),
      ),
      v2: await Backend.start(({ url }, response) => {
        if (url === '/cart') response.end('cart');
        else held.push(response.setHeader('cache-control', 'max-age=600'));
      }),
    };
  });

  afterEach(async () => {
    await gateway.stop();
    for (const pod of Object.values(pods)) pod.stop();
  });

  it('with onRollout, serve carts, and old pages or 503 beyond the limit', async () => {
    await rollOut(cachePolicyWith('ifError', true), objectOf(GUIDE, SECTION));
    const admitted = PAGES.slice(0, 15).map(get);
    await until(() => held.length === 15);
    const excess = await Promise.all(['/page/20', '/page/new', '/cart'].map(get));
    expect(excess).to.deep.equal(['v1', '503', 'cart']);
    release();
    expect(new Set(await Promise.all(admitted))).to.have.keys('v2');
  });

  it('with a soft purge, serve old pages, and queue one refresh ahead of a cart', async () => {
    const limit = objectOf('docs/guides/concurrency-limit.md', 'Limit the requests to a backend');
    await rollOut(cachePolicyWith('whileRevalidate', false), limit);
    const headers = { authorization: `Bearer ${MANAGEMENT_TOKEN}` };
    const path = '/trickster/purge?everything=true&soft=true';
    expect((await sendRequest(gateway.ports.mgmt, { method: 'POST', path, headers })).status).to.equal(200);
    for (const page of PAGES) expect(await get(page)).to.equal('v1');
    await until(() => held.length === 20);
    const cart = get('/cart');
    for (const response of held.splice(0, 2)) response.end('v2');
    expect(await cart).to.equal('cart');
    await until(async () => {
      release();
      return (await Promise.all(PAGES.map(get))).every((body) => body === 'v2');
    });
  });
});
