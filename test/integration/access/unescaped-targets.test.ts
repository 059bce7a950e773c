import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import { AccessFixture, BASIC } from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import * as k8s from '../../support/manifests.js';
import { once } from '../../support/until.js';

/** `ü` in UTF-8, one character for each byte. */
const RAW = '\xc3\xbc';

describeOverProtocols('a backslash or a non-ASCII byte in a request target', function (protocol) {
  this.timeout(120_000);
  const fixture = new AccessFixture(protocol);
  // Node's HTTP/1.1 server refuses raw bytes in a query.
  const backend = createServer(({ url }, response) => {
    response.writeHead(200, { 'cache-control': 'max-age=600' }).end(Buffer.from(url, 'latin1'));
  });

  fixture.route('plain');
  fixture.route('cached');
  fixture.cache('cached', { invalidation: { purgeRequests: { allowFrom: ['127.0.0.0/8'] } } });
  fixture.route('matched', [
    { name: 'guarded', matches: [{ queryParams: [{ name: 'a', value: 'ü' }] }] },
    {},
  ]);
  fixture.traffic('matched/guarded', { authentication: { basic: BASIC } });
  fixture.route('rewritten');
  fixture.traffic('rewritten', { requestRewriter: [['param', 'set', 'b', '1']] });
  fixture.filter(
    'copy',
    `export function onRequest({ url }) { url.pathname = '/' + url.searchParams.get('a'); }`,
  );
  const extensionRef = { group: 'trickstercache.org', kind: 'TricksterFilter', name: 'copy' };
  fixture.route('filtered', [{ filters: [{ type: 'ExtensionRef', extensionRef }] }]);

  before(async () => {
    await once(backend.listen(0, '127.0.0.1'), 'listening');
    fixture.object(
      k8s.serviceAt('shop/app', (backend.address() as AddressInfo).port, {
        appProtocol: 'kubernetes.io/h2c',
      }),
    );
    await fixture.start(1, { defaults: { filters: true } });
  });
  after(async () => {
    await fixture.stop();
    backend.close();
  });

  async function isHit(path: string, headers: Readonly<Record<string, string>> = {}): Promise<boolean> {
    const response = await fixture.send({ host: 'cached.test', path, headers });
    expect(response.status).to.equal(200);
    return String(response.headers['x-trickster-result']).endsWith('=hit');
  }

  it('is escaped in the path and kept in the query', async () => {
    for (const isHttp2 of [false, true]) {
      const { body } = await fixture.send({ host: 'plain.test', path: `/a\\${RAW}?b=\\${RAW}`, isHttp2 });
      expect(body).to.equal(`/a%5C%C3%BC?b=\\${RAW}`);
    }
  });

  it('is the same parameter as its escaped form for matches, rewriters and filters', async () => {
    for (const path of [`/?a=${RAW}`, '/?a=%C3%BC', '/?a=\xc3%BC']) {
      expect((await fixture.send({ host: 'matched.test', path })).status).to.equal(401);
      expect((await fixture.send({ host: 'rewritten.test', path })).body).to.equal('/?a=%C3%BC&b=1');
      expect((await fixture.send({ host: 'filtered.test', path })).body).to.equal('/%C3%BC?a=%C3%BC');
    }
  });

  it('shares the cache entry of the escaped path, but not that of a slash or an escaped query', async () => {
    const hits = [];
    for (const path of [`/k\\${RAW}`, '/k%5C%C3%BC', '/k/%C3%BC', `/k?${RAW}`, '/k?%C3%BC', `/k?${RAW}`])
      hits.push(await isHit(path));
    expect(hits).to.deep.equal([false, true, false, false, false, true]);
  });

  const PAGES = [`/p\\${RAW}.css?a=\\${RAW}`, '/p%5C%C3%BC.css?a=%5c%c3%bc'];
  for (const [method, path, headers] of [
    ['PURGE', PAGES[0], {}],
    ['PURGE', PAGES[1], {}],
    ['PURGE', `/p\\${RAW}*`, {}],
    ['PURGE', '/p.*\\.css', { 'x-purge-method': 'regex' }],
    ['BAN', '/p%5C%C3%BC', {}],
    ['BAN', '/', { 'x-url': `a=\\\\${RAW}$` }],
    ['BAN', '/', { 'x-url': 'a=[\\\\x]' }],
  ] as const) {
    it(`is purged in both spellings by ${method} ${JSON.stringify([path, headers])}`, async () => {
      for (const page of [...PAGES, '/other']) await isHit(page);
      const { status, body } = await fixture.send({ host: 'cached.test', method, path: path!, headers });
      expect(status, body).to.equal(200);
      const hits = [];
      for (const page of [...PAGES, '/other']) hits.push(await isHit(page));
      expect(hits).to.deep.equal([false, false, true]);
    });
  }

  if (protocol === 'TCP') {
    it('Upgrade: TLS/1.2 neither fails with an HTTP/2 backend nor bypasses the cache', async () => {
      const offer = { connection: 'Upgrade', upgrade: 'TLS/1.2' };
      expect([await isHit('/offer', offer), await isHit('/offer', offer)]).to.deep.equal([false, true]);
      expect((await fixture.send({ host: 'plain.test', method: 'OPTIONS', headers: offer })).status).to.equal(
        200,
      );
    });
  }
});
