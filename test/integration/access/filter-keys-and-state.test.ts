import { expect } from 'chai';

import { AccessFixture, type FixtureRequest } from '../../support/access/access-fixture.js';
import { until } from '../../support/until.js';

const using = (...names: readonly string[]) => ({
  filters: names.map((name) => ({
    type: 'ExtensionRef',
    extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name },
  })),
});

const SOURCES = {
  key: `export function onRequest({ url, cache, headers }) {
    url.searchParams.sort();
    cache.setUrl(headers.get('x-key') ?? url);
  }`,
  tenant: `export function onRequest({ url, headers }) { url.searchParams.set('tenant', headers.get('x-tenant')); }`,
  remember: `export function onRequest({ state, url }) {
    state.set('user', { name: url.searchParams.get('user') });
    if (url.pathname === '/large') for (const name of 'ab') state.set(name, name.repeat(9000));
  }
  export function onResponse({ headers }, { state }) { headers.set('x-user', state.get('user').name); }`,
  peek: `export function onResponse({ headers }, { state }) { headers.set('x-peek', state.get('user')); }`,
};

describe('the state and cache key URL of a TricksterFilter', () => {
  const fixture = new AccessFixture();
  let serial = 0;
  let release: (() => void) | undefined;

  before(async () => {
    fixture.service('app', ({ url = '', headers }, response) => {
      response.setHeader('cache-control', headers['x-control'] ?? 'max-age=600');
      if (url === '/stale?a&b') response.setHeader('age', '5').setHeader('etag', `"${serial}"`);
      if (url === '/moved') response.writeHead(301, { location: '/moved/' });
      if (url.startsWith('/held')) release = () => response.end();
      else response.end(String(++serial));
    });
    for (const [name, source] of Object.entries(SOURCES)) fixture.filter(name, source);
    const routes = {
      key: [{ matches: [{ path: { value: '/other' } }], ...using('key') }, using('key')],
      earlier: [using('tenant', 'key')],
      later: [using('key', 'tenant')],
      location: [using('key')],
    };
    for (const [name, rules] of Object.entries(routes)) {
      fixture.route(name, rules);
      fixture.cache(name, { invalidation: { purgeRequests: { allowFrom: ['127.0.0.0/8'] } } });
    }
    fixture.traffic('location', {
      nginx: { serverSnippets: [{ snippet: 'location /admin { deny all; }' }] },
    });
    fixture.route('state', [using('remember', 'peek')]);
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  const send = (name: string, path: string, rest: Partial<FixtureRequest> = {}) =>
    fixture.send({ host: `${name}.test`, path, ...rest });
  const get = async (name: string, path: string, headers = {}): Promise<string> => {
    const { status, body } = await send(name, path, { headers });
    expect(status).to.equal(200);
    return body;
  };

  it('keeps state apart for overlapping requests and for other filters', async () => {
    const ann = send('state', '/held?user=ann');
    await until(() => release !== undefined);
    expect((await send('state', '/?user=bob')).headers['x-user']).to.equal('bob');
    release?.();
    expect((await ann).headers).to.include({ 'x-user': 'ann', 'x-peek': 'null' });
  });

  it('responds with 500 if the state exceeds its size limit', async () => {
    expect((await send('state', '/large')).status).to.equal(500);
  });

  for (const method of ['PURGE', 'POST'])
    it(`stores one entry for all URLs with the same key URL, which a ${method} of any of them removes`, async () => {
      const stored = await get('key', `/${method}?b&a&c`);
      expect(await get('key', `/${method}?a&b&c`)).to.equal(stored);
      expect(await get('key', `/${method}?a&b`)).not.to.equal(stored);
      expect((await send('key', `/${method}?c&b&a`, { method })).status).to.equal(200);
      expect(await get('key', `/${method}?b&a&c`)).not.to.equal(stored);
    });

  it('purges an entry that was refreshed in the background', async () => {
    const stale = await get('key', '/stale?b&a', { 'x-control': 'max-age=1, stale-while-revalidate=999' });
    await until(async () => (await get('key', '/stale?b&a')) !== stale);
    expect((await send('key', '/stale?a&b', { method: 'PURGE' })).body).to.contain('"objects":1');
  });

  it('neither reads nor fills the entries of another rule, host or location', async () => {
    const own = await get('key', '/a', { 'x-key': '/other' });
    expect(await get('key', '/other')).not.to.equal(own);
    expect(await get('key', '/b', { 'x-key': '/other' })).to.equal(own);
    expect((await send('key', '/', { headers: { 'x-key': 'http://later.test/' } })).status).to.equal(500);
    expect((await send('location', '/', { headers: { 'x-key': '/admin' } })).status).to.equal(500);
  });

  it('keeps a query parameter in the cache key if an earlier or later filter adds it', async () => {
    for (const name of ['earlier', 'later']) {
      const of = (tenant: string) => get(name, '/', { 'x-key': '/', 'x-tenant': tenant });
      expect(await of('a'))
        .to.equal(await of('a'))
        .and.not.equal(await of('b'));
    }
  });

  it('shares neither a private response nor a redirect', async () => {
    for (const headers of [{ 'x-control': 'private, max-age=600' }, { authorization: 'Bearer a' }])
      expect(await get('key', '/me', headers)).not.to.equal(await get('key', '/me', headers));
    expect((await send('key', '/moved')).status).to.equal(301);
    expect((await send('key', '/moved/', { headers: { 'x-key': '/moved' } })).status).to.equal(200);
  });
});
