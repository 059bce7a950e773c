import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from 'node:zlib';

import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { until } from '../../support/until.js';
import { needLoopbackRange } from '../../support/loopback.js';

const PAGE = Array.from({ length: 30_000 }, (_, index) => index).join(' ');
const DECODERS = { gzip: gunzipSync, br: brotliDecompressSync, zstd: zstdDecompressSync };

describeOverProtocols('filters, limits, compression and metrics of a route', function (protocol) {
  this.timeout(60_000);
  const fixture = new AccessFixture(protocol);
  const mirrored: string[] = [];
  const pages = [{ backendRefs: [{ name: 'pages', port: 80 }] }];

  fixture.service('app', ({ url, headers }, response) =>
    response.setHeader('set-cookie', ['a=1', 'b=2']).end(JSON.stringify({ url, ...headers })),
  );
  fixture.service('pages', (_request, response) =>
    response.writeHead(200, { 'content-type': 'text/html', 'cache-control': 'max-age=600' }).end(PAGE),
  );
  fixture.service('mirror', ({ url = '' }, response) => {
    mirrored.push(url);
    response.end();
  });
  fixture.route('filtered', [
    {
      filters: [
        {
          type: 'RequestHeaderModifier',
          requestHeaderModifier: { set: [{ name: 'X-Set', value: 'gateway' }], remove: ['X-Removed'] },
        },
        {
          type: 'ResponseHeaderModifier',
          responseHeaderModifier: { add: [{ name: 'X-Added', value: '1' }] },
        },
        {
          type: 'URLRewrite',
          urlRewrite: {
            hostname: 'inner.test',
            path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/v2' },
          },
        },
      ],
    },
  ]);
  fixture.route('mirrored', [
    { filters: [{ type: 'RequestMirror', requestMirror: { backendRef: { name: 'mirror', port: 80 } } }] },
  ]);
  fixture.route('limited');
  fixture.traffic('limited', { rateLimits: [{ limit: 2, window: '24h' }] });
  fixture.route('internal');
  fixture.traffic('internal', { ipACL: { allow: ['127.0.0.1'] } });
  fixture.route('compressed', pages);
  fixture.traffic('compressed', { compression: { codings: Object.keys(DECODERS) } });
  fixture.cache('compressed');
  fixture.route('counted', pages);
  fixture.cache('counted');

  before(() => fixture.start());
  after(() => fixture.stop());

  it('modifies headers and rewrites the URL', async () => {
    const headers = { 'x-set': 'client', 'x-removed': '1' };
    const response = await fixture.send({ host: 'filtered.test', path: '/a?b', headers });
    expect(response.headers).to.deep.include({ 'x-added': '1', 'set-cookie': ['a=1', 'b=2'] });
    expect(JSON.parse(response.body))
      .to.include({ url: '/v2/a?b', host: 'inner.test', 'x-set': 'gateway' })
      .and.not.have.property('x-removed');
  });

  it('mirrors a request with a body', async () => {
    const { status } = await fixture.send({
      host: 'mirrored.test',
      path: '/copy',
      method: 'POST',
      body: 'text',
    });
    await until(() => mirrored.length > 0);
    expect([status, mirrored]).to.eql([200, ['/copy']]);
  });

  it('limits the rate of each client address', async function () {
    needLoopbackRange(this);
    const statuses = [];
    for (const isDirect of [true, true, true, false])
      statuses.push((await fixture.send({ host: 'limited.test', isDirect })).status);
    expect(statuses).to.eql([200, 200, 429, 200]);
  });

  it('applies the IP ACL to the peer address, and ignores X-Forwarded-For from an untrusted peer', async function () {
    needLoopbackRange(this);
    const request = { host: 'internal.test', headers: { 'x-forwarded-for': '127.0.0.1' } };
    expect((await fixture.send(request)).status).to.equal(200);
    expect((await fixture.send({ ...request, isDirect: true })).status).to.equal(403);
  });

  for (const [coding, decode] of Object.entries(DECODERS))
    it(`compresses a cache miss and a hit with ${coding}`, async () => {
      const request = { host: 'compressed.test', path: `/${coding}`, headers: { 'accept-encoding': coding } };
      for (const result of ['kmiss', 'hit']) {
        const { headers, body } = await fixture.send(request);
        expect(headers['content-encoding']).to.equal(coding);
        expect(headers['x-trickster-result']).to.include(`status=${result}`);
        expect(String(decode(Buffer.from(body, 'latin1'))) === PAGE).to.equal(true);
      }
    });

  it('counts requests in the metrics', async () => {
    for (let count = 0; count < 3; count++) await fixture.send({ host: 'counted.test' });
    const counts = async (): Promise<number[]> => {
      const lines = (await (await fetch(`http://127.0.0.1:${fixture.metricsPort}/metrics`)).text()).split(
        '\n',
      );
      const own = lines.filter(
        (line) => line.startsWith('trickster_cache_requests_total') && line.includes('counted'),
      );
      return ['"kmiss"', '"hit"'].map((status) =>
        Number(
          own
            .find((line) => line.includes(status))
            ?.split(' ')
            .at(-1),
        ),
      );
    };
    await until(async () => (await counts())[1] === 2, 50, 20_000);
    expect(await counts()).to.eql([1, 2]);
  });
});
