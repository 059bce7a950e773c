import { connect } from 'node:http2';

import { expect } from 'chai';

import type { HttpFilter } from '../../../src/shared/ir/http-filter.js';
import { RawClient } from '../../support/engine/raw-client.js';
import { ok, RawOrigin } from '../../support/engine/raw-origin.js';
import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { streamSuite } from '../../support/engine/stream-fixture.js';
import { freePort } from '../../support/free-port.js';
import { once, until } from '../../support/until.js';

const SELF = 'Service/ns/self/80';
const HEADERS = { type: 'request-headers', set: [], add: [], remove: [] } as const;

streamSuite('a route that leads back to the gateway', ({ fixture, cleanUp }) => {
  let port: number;

  async function serve(filters: readonly HttpFilter[], originPort?: number): Promise<RawClient> {
    port = await freePort();
    const self = { address: '127.0.0.1', port };
    const simple = simpleConfiguration({ port, origins: [{ ...self, port: originPort ?? port }], filters });
    const upstreams = simple.upstreams.flatMap((one) => [one, { ...one, key: SELF, endpoints: [self] }]);
    await fixture().serve({ ...simple, upstreams });
    const client = await RawClient.open(port);
    cleanUp(() => {
      client.destroy();
    });
    return client;
  }

  async function startOrigin(): Promise<RawOrigin> {
    const origin = await RawOrigin.start((connection) => {
      connection.onRequest(() => {
        connection.send(ok('fine'));
      });
    });
    cleanUp(() => origin.stop());
    return origin;
  }

  for (const [title, filter] of [
    ['without filters', HEADERS],
    ['when a filter removes the marks', { ...HEADERS, remove: ['via', 'cdn-loop'] }],
    ['when a filter overwrites them', { ...HEADERS, set: [{ name: 'cdn-loop', value: 'a; b="' }] }],
    ['when a filter makes them hop-by-hop', { ...HEADERS, add: [{ name: 'connection', value: 'cdn-loop' }] }],
  ] as const) {
    it(`ends with 508 after five passes ${title}`, async () => {
      const client = await serve([filter]);
      expect((await client.get('/')).status).to.equal(508);
      expect(fixture().read('upstreamConnectionsOpened')).to.equal(5);
    });
  }

  it('is recognised over HTTP/2 as well', async () => {
    await serve([]);
    const session = connect(`http://127.0.0.1:${port}`);
    const [headers] = (await once(
      session.request({ 'cdn-loop': 'trickster-gateway, trickster-gateway' }),
      'response',
    )) as [Record<string, unknown>];
    session.destroy();
    expect([headers[':status'], fixture().read('upstreamConnectionsOpened')]).to.deep.equal([508, 3]);
  });

  it('keeps the entries of other CDNs', async () => {
    const origin = await startOrigin();
    const client = await serve([{ ...HEADERS, remove: ['cdn-loop'] }], origin.port);
    await client.get('/', 'app.test', 'CDN-Loop: cdn.example; loops=1\r\n');
    expect(origin.received).to.contain('cdn-loop: cdn.example; loops=1, trickster-gateway\r\n');
  });

  it('mirrors a request once when two mirrors lead back', async () => {
    const origin = await startOrigin();
    const mirror = { type: 'mirror', upstream: SELF, numerator: 1, denominator: 1 } as const;
    const client = await serve([{ ...HEADERS, remove: ['cdn-loop'] }, mirror, { ...mirror }], origin.port);
    await client.get('/');
    await until(() => fixture().read('mirrorsSent') === 2 && origin.requests >= 3);
    expect([origin.requests, fixture().read('mirrorsDropped')]).to.deep.equal([3, 0]);
  });
});
