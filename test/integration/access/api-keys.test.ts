import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';

describe('API key authentication', () => {
  const fixture = new AccessFixture();
  let fetches = 0;

  before(async () => {
    fixture.service('app', ({ url, headers }, response) => {
      fetches++;
      const { 'x-caller': caller, 'x-api-key': key, authorization, cookie } = headers;
      response.setHeader('cache-control', 'max-age=60');
      if (url === '/vary')
        response.setHeader('cache-control', 'public, max-age=60').setHeader('vary', 'X-API-Key');
      response.end(JSON.stringify({ url, caller, key, authorization, cookie }));
    });
    fixture.secret('keys', { ann: '\uFEFFkey-a\r\n', bob: 'key-b', eve: 'twice', joe: 'twice', empty: '' });
    fixture.secret('new-keys', { ann: 'key-a2' });
    fixture.secret('no-keys', { ann: ' ' });
    const keysFrom = [{ name: 'keys' }, { name: 'new-keys' }, { name: 'missing' }];
    const apiKey = { keysFrom, userHeader: 'X-Caller' };
    const tokenFrom = ['header:Authorization', 'query:key', 'cookie:key'];
    const policies = {
      default: { authentication: { apiKey } },
      other: { authentication: { apiKey: { ...apiKey, tokenFrom } } },
      forwarded: { authentication: { apiKey: { ...apiKey, forwardCredentials: true } } },
      either: { authentication: { satisfy: 'any', apiKey: { ...apiKey, tokenFrom }, basic: BASIC } },
      limited: { authentication: { apiKey }, rateLimits: [{ limit: 1, window: '24h', keys: ['user'] }] },
      metered: {
        authentication: { apiKey },
        rateLimits: [{ limit: 1, window: '24h', keys: ['header:X-API-Key'] }],
      },
      uncached: { authentication: { apiKey } },
      cached: { authentication: { apiKey } },
      broken: { authentication: { apiKey: { keysFrom: [{ name: 'no-keys' }] } } },
    };
    for (const [name, policy] of Object.entries(policies)) {
      fixture.route(name);
      fixture.traffic(name, policy);
    }
    fixture.cache('uncached');
    fixture.cache('forwarded');
    fixture.cache('cached', { key: { authenticated: 'PerUser' } });
    await fixture.start(2);
  });

  after(() => fixture.stop());

  async function get(route: string, headers: Record<string, string>, path = '/'): Promise<unknown> {
    const { status, body } = await fixture.send({ host: `${route}.test`, path, headers });
    return status === 200 ? JSON.parse(body) : status;
  }
  const key = (value: string) => ({ 'x-api-key': value });

  it("sends the caller's name to the backend instead of the key", async () => {
    for (const value of ['key-a', 'key-a2'])
      expect(await get('default', { ...key(value), 'x-caller': 'bob' })).to.deep.equal({
        url: '/',
        caller: 'ann',
      });
    expect(await get('forwarded', key('key-b'))).to.include({ caller: 'bob', key: 'key-b' });
  });

  it('refuses a missing, unknown, empty or ambiguous key', async () => {
    for (const headers of [{}, key('key-c'), key(''), key('twice'), key('ann'), key('key-a, key-b')])
      expect(await get('default', headers), JSON.stringify(headers)).to.equal(401);
    expect(await get('default', {}, '/?x-api-key=key-a')).to.equal(401);
    expect(await get('broken', key(' '))).to.equal(500);
  });

  it('reads the key from Authorization, the query or a cookie, and removes it before the backend', async () => {
    const ann = { url: '/', caller: 'ann' };
    expect(await get('other', { authorization: 'Bearer key-a' })).to.deep.equal(ann);
    expect(await get('other', { authorization: 'key-a' })).to.deep.equal(ann);
    expect(await get('other', {}, '/?a=1&k%65y=key%2Da')).to.deep.equal({ ...ann, url: '/?a=1' });
    expect(await get('other', { cookie: 'a=1; key=key-a' })).to.deep.equal({ ...ann, cookie: 'a=1' });
  });

  it('accepts a key in Authorization, with the scheme from its WWW-Authenticate header', async () => {
    const { headers } = await fixture.send({ host: 'default.test', path: '/' });
    const authorization = `${String(headers['www-authenticate'])} key-a`;
    for (const route of ['default', 'other', 'either']) {
      expect(await get(route, { authorization }), route).to.deep.equal({ url: '/', caller: 'ann' });
      expect(await get(route, { authorization: 'ApiKey key-c' }), route).to.equal(401);
    }
    expect(await get('default', { authorization: 'Bearer key-a' })).to.equal(401);
    expect(await get('default', { ...key('key-a'), authorization })).to.include({ authorization });
  });

  it('passes a key from Authorization to the cache and the backend as X-API-Key', async () => {
    for (const [caller, value] of Object.entries({ ann: 'key-a', bob: 'key-b' }))
      expect(await get('forwarded', { authorization: `ApiKey ${value}` }, '/vary')).to.deep.equal({
        url: '/vary',
        caller,
        key: value,
      });
  });

  it('counts a key from Authorization towards a limit on X-API-Key', async () => {
    expect(await get('metered', key('key-a'))).to.include({ caller: 'ann' });
    expect(await get('metered', { authorization: 'ApiKey key-a' })).to.equal(429);
    expect(await get('metered', { ...key(''), authorization: 'ApiKey key-a' })).to.equal(401);
    expect(await get('metered', { authorization: 'ApiKey key-b' })).to.include({ caller: 'bob' });
  });

  it('accepts either a key or a password with satisfy: any', async () => {
    expect(await get('either', passwordOf('bob'))).to.deep.equal({ url: '/' });
    expect(await get('either', { authorization: 'Bearer key-b' })).to.include({ caller: 'bob' });
    expect(await get('either', { authorization: 'Bearer key-c' })).to.equal(401);
  });

  it('counts all keys of one caller towards the same rate limit by user', async () => {
    expect(await get('limited', key('key-a'))).to.include({ caller: 'ann' });
    expect(await get('limited', key('key-a2'))).to.equal(429);
    expect(await get('limited', key('key-b'))).to.include({ caller: 'bob' });
  });

  it("never serves one caller's cached response to another, and caches per caller under PerUser", async () => {
    for (const [route, expected] of [
      ['uncached', 3],
      ['cached', 2],
    ] as const) {
      const before = fetches;
      expect(await get(route, key('key-a'))).to.include({ caller: 'ann' });
      expect(await get(route, key('key-b'))).to.include({ caller: 'bob' });
      expect(await get(route, key('key-a2'))).to.include({ caller: 'ann' });
      expect(await get(route, {})).to.equal(401);
      expect(fetches - before, route).to.equal(expected);
    }
  });
});
