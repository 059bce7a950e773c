import { randomBytes } from 'node:crypto';
import { globalAgent, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { brotliDecompressSync, createGunzip, gunzipSync, zstdDecompressSync } from 'node:zlib';

import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';
import { openResponse } from '../../support/send-request.js';
import { once } from '../../support/until.js';

const TEXT = randomBytes(3_000_000).toString('hex');
const PAGE = TEXT.slice(0, 100_000);
const DECODERS = { gzip: gunzipSync, br: brotliDecompressSync, zstd: zstdDecompressSync };

describe('compression of responses', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  fixture.add(
    k8s.configMap('nginx/controller', { 'use-gzip': 'true', 'enable-brotli': 'true' }),
    k8s.trafficPolicy(
      'shop/all',
      { kind: 'Ingress', name: 'all' },
      { compression: { codings: ['zstd', 'br', 'gzip'] } },
    ),
  );
  let open: ServerResponse;
  const service = fixture.service('site', ({ url = '' }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://site');
    const usual = { 'content-type': 'text/HTML; charset=utf-8', etag: '"1"', 'cache-control': 'max-age=600' };
    response.writeHead(200, { ...usual, ...Object.fromEntries(searchParams) });
    if (pathname === '/trailers') response.addTrailers({ 'x-sum': '7' });
    if (pathname === '/open') (open = response).write('first');
    else response.end({ '/large': TEXT, '/short': 'abc' }[pathname] ?? PAGE);
  });
  const site = fixture.ingress('site', '', { service });
  const all = fixture.ingress('all', '', { service });
  const slow = fixture.ingress('slow', 'limit-rate: 50', { service });
  const cached = fixture.ingress('cached', 'handler: proxycache', { service, prefix: 'trickstercache.org/' });
  const taking = (coding: string) => ({ headers: { 'accept-encoding': coding } });
  const unzipped = (body: string) => gunzipSync(Buffer.from(body, 'latin1')).toString();

  before(() =>
    fixture.start({
      isMigrated: false,
      engine: { workers: 2 },
      ingress: { nginx_configmap: 'nginx/controller' },
    }),
  );
  after(() => fixture.stop());

  function begin(path: string): Promise<IncomingMessage> {
    const headers = { host: 'site.test', 'accept-encoding': 'gzip', te: 'trailers' };
    return openResponse(fixture.ports, { path, headers, agent: globalAgent });
  }

  for (const [coding, decode] of Object.entries(DECODERS))
    it(`with ${coding} loses no byte`, async () => {
      const { headers, body } = await all.sendRequest('/large', taking(coding));
      expect(headers).to.include({ 'content-encoding': coding, vary: 'Accept-Encoding', etag: 'W/"1"' });
      expect(body.length).to.be.below(TEXT.length * 0.7);
      expect(decode(Buffer.from(body, 'latin1')).toString() === TEXT).to.equal(true);
    });

  it('uses the preferred coding among those that Accept-Encoding ranks highest', async () => {
    for (const [accepted, coding] of Object.entries({
      'gzip, br, zstd': 'br',
      'gzip, br;q=0.5': 'gzip',
      'gzip;q=0': undefined,
    }))
      expect((await site.sendRequest('/', taking(accepted))).headers['content-encoding']).to.equal(coding);
  });

  it('skips short bodies, images, encoded bodies and no-transform', async () => {
    for (const path of [
      '/short?content-length=3',
      '/?content-type=image/png',
      '/?content-encoding=x',
      '/?cache-control=no-transform',
    ])
      expect((await site.sendRequest(path, taking('gzip'))).body, path).to.be.oneOf(['abc', PAGE]);
  });

  it('serves every client from one stored copy', async () => {
    for (let time = 0; time < 4; time++) {
      expect(unzipped((await cached.sendRequest('/stored', taking('gzip'))).body)).to.equal(PAGE);
      expect((await cached.sendRequest('/stored')).body).to.equal(PAGE);
    }
    const range = await cached.sendRequest('/stored', {
      headers: { range: 'bytes=0-999', 'accept-encoding': 'gzip' },
    });
    expect(range.body).to.equal(PAGE.slice(0, 1000));
    expect(service.requests.filter(({ url }) => url === '/stored')).to.have.length(1);
  });

  it('works together with a response rate limit', async () => {
    expect(unzipped((await slow.sendRequest('/', taking('gzip'))).body)).to.equal(PAGE);
  });

  it('keeps trailers, and the connection for the next request', async () => {
    for (let time = 0; time < 3; time++) {
      const response = await begin('/trailers');
      expect(gunzipSync(await buffer(response)).toString()).to.equal(PAGE);
      expect(response.trailers).to.deep.equal({ 'x-sum': '7' });
    }
  });

  it('works with HTTP/2 flow control', async () => {
    const session = connect(`http://127.0.0.1:${fixture.ports.http}`);
    const bodies = await Promise.all(
      ['/large', '/trailers'].map((path) =>
        buffer(session.request({ ':authority': 'site.test', ':path': path, 'accept-encoding': 'gzip' })),
      ),
    );
    session.close();
    expect(bodies.map((body) => gunzipSync(body).length)).to.deep.equal([TEXT.length, PAGE.length]);
  });

  it('flushes each chunk, and closes the backend response when the client disconnects', async () => {
    const response = await begin('/open');
    expect(String(await once(response.pipe(createGunzip()), 'data'))).to.equal('first');
    response.destroy();
    await once(open, 'close');
  });

  it('aborts the response when the backend disconnects', async () => {
    const response = await begin('/open');
    open.destroy();
    expect(await buffer(response).catch((error: unknown) => error)).to.be.instanceOf(Error);
  });
});
