import { expect } from 'chai';
import {
  backendOf,
  CacheHarness,
  type OriginResponse,
  START,
} from '../../../../support/engine/cache-harness.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';
import { Tenants } from '../../../../../src/engine/cache/sharing/tenants.js';

const ANN = { headers: { cookie: 'sid=ann' } };
const BOB = { headers: { cookie: 'sid=bob' } };
const FILE = {
  'cache-control': 'public, max-age=0',
  'last-modified': new Date(START - 60_000).toUTCString(),
};

describe('a request header', () => {
  function isConfirmedByDate(first: Record<string, string>, second = first, policy = {}): boolean {
    const harness = new CacheHarness({ policy });
    harness.sendRequest({ headers: first }, { headers: FILE, body: 'file' });
    harness.send({ headers: second });
    return harness.pending[0]!.requests.fields.has('if-modified-since');
  }

  for (const name of ['private-token', 'x-session-token', 'cf-access-jwt-assertion'])
    it(`counts as credentials if it is unknown: ${name}`, () => {
      expect(isConfirmedByDate({ [name]: 'ann' }, {})).to.equal(false);
      expect(isConfirmedByDate({}, { [name]: 'bob' })).to.equal(false);
    });

  it('does not count as a credential if browsers or load balancers send it', () => {
    const names = `accept accept-encoding accept-language origin priority referer sec-ch-ua sec-fetch-dest sec-purpose
      traceparent upgrade-insecure-requests user-agent x-forwarded-for x-forwarded-host x-request-id
      akamai-origin-hop fastly-ff fastly-ssl x-appgw-trace-id x-azure-fdid x-azure-requestchain x-original-host
      x-original-url x-timer cf-warp-tag-id cf-ipcity x-envoy-peer-metadata-id hx-request turbo-frame x-newrelic-id`;
    expect(isConfirmedByDate(Object.fromEntries(names.split(/\s+/).map((name) => [name, 'a'])))).to.equal(
      true,
    );
  });

  it('does not count as a credential if a route filter sets it to a constant', () => {
    const backend = { ...backendOf(), constantHeaders: [{ name: 'X-Env', value: 'prod' }] };
    const isConfirmed = ['prod', 'ann'].map((value) => {
      const harness = new CacheHarness();
      const request = { headers: { 'x-env': value } };
      harness.send(request, backend);
      harness.reply({ headers: FILE });
      harness.send(request, backend);
      return harness.pending[0]!.requests.fields.has('if-modified-since');
    });
    expect(isConfirmed).to.deep.equal([true, false]);
  });

  it('does not count as a credential if it is in the cache key', () => {
    const headers = { 'x-country': 'de' };
    expect(isConfirmedByDate(headers, headers, { keyHeaders: ['x-country'] })).to.equal(true);
  });
});

describe('"public, max-age=0" with a lifetime from the policy', () => {
  for (const lifetime of [{ minTtlMs: 60_000 }, { overrideTtlMs: 60_000 }, { statusTtls: { 200: 60_000 } }])
    it(`is shared only if an anonymous client has fetched it: ${Object.keys(lifetime).join()}`, () => {
      const isShared = (headers: Record<string, string>, control = FILE['cache-control']): boolean => {
        const harness = new CacheHarness({ policy: { cookiesRequirePublic: true, ...lifetime } });
        harness.sendRequest({ headers }, { headers: { 'cache-control': control, etag: '"1"' } });
        return harness.send().ended;
      };
      expect([isShared(ANN.headers), isShared({ authorization: 'Bearer ann' })]).to.deep.equal([
        false,
        false,
      ]);
      expect([isShared({}), isShared(ANN.headers, 'public, max-age=1')]).to.deep.equal([true, true]);
    });
});

describe('an Expires in the past with a lifetime from the policy', () => {
  for (const expires of ['0', new Date(START - 1_000).toUTCString()])
    it(`is shared only if an anonymous client has fetched it: ${expires}`, () => {
      const shared = [ANN.headers, { authorization: 'Bearer ann' }, {}].map((headers) => {
        const harness = new CacheHarness({ policy: { cookiesRequirePublic: true, minTtlMs: 60_000 } });
        harness.sendRequest({ headers }, { headers: { 'cache-control': 'public', expires } });
        return harness.send().ended;
      });
      expect(shared).to.deep.equal([false, false, true]);
    });
});

describe("a user's response that a slow backend delivers after its lifetime", () => {
  it('is served to the waiting requests', () => {
    const harness = new CacheHarness();
    harness.send(ANN);
    const waiting = harness.send();
    harness.pass(3_000);
    harness.reply({ headers: { 'cache-control': 'max-age=1', date: new Date(START).toUTCString() } });
    expect(waiting.ended).to.equal(true);
  });
});

for (const age of [{ age: '100' }, { date: new Date(START - 100_000).toUTCString() }])
  describe(`a response that was stale on arrival by its ${Object.keys(age).join()}`, () => {
    const aged = { headers: { 'cache-control': 'max-age=60', etag: '"ann"', ...age } };

    it('is served to a waiting request only if an anonymous client has fetched it', () => {
      const served = [ANN, {}].map((first) => {
        const harness = new CacheHarness();
        harness.send(first);
        const waiting = harness.send();
        harness.reply(aged);
        return waiting.ended;
      });
      expect(served).to.deep.equal([false, true]);
    });

    it('keeps its own stale-while-revalidate period', () => {
      const served = [19_000, 21_000].map((ms) => {
        const harness = new CacheHarness();
        const headers = { ...aged.headers, 'cache-control': 'max-age=60, stale-while-revalidate=60' };
        harness.sendRequest(ANN, { headers });
        harness.pass(ms);
        return harness.send().ended;
      });
      expect(served).to.deep.equal([true, false]);
    });

    it('is not served for max-stale', () => {
      const fresh = { headers: { 'cache-control': 'max-age=60', etag: '"ann"' } };
      for (const first of [ANN, {}]) {
        const served = [aged, fresh].map((response) => {
          const harness = new CacheHarness();
          harness.sendRequest(first, response);
          harness.pass(61_000);
          return harness.send({ headers: { 'cache-control': 'max-stale' } }).ended;
        });
        expect(served).to.deep.equal([false, true]);
      }
    });

    it("is served under the policy's stale settings only if an anonymous client has fetched it", () => {
      const served = [ANN, {}].map((first) => {
        const harness = new CacheHarness({ policy: { staleWhileRevalidateMs: 600_000 } });
        harness.sendRequest(first, aged);
        return harness.send().ended;
      });
      expect(served).to.deep.equal([false, true]);
    });
  });

describe('a response without a lifetime', () => {
  const page = (body: string) => ({ headers: { etag: '"1"' }, body });
  const policy = { staleWhileRevalidateMs: 60_000, staleIfErrorMs: 60_000 };

  for (const name of ['cookie', 'x-token'])
    it(`is neither stored from nor revalidated for a request with ${name}`, () => {
      const harness = new CacheHarness({ policy });
      const headers = { [name]: 'ann', 'if-none-match': '"own"' };
      for (const _ of ['without an entry', 'with the anonymous entry']) {
        const ann = harness.send({ headers });
        expect(harness.reply(page('ann')).requests.fields.get('if-none-match')).to.equal('"own"');
        expect(ann.sent['cache-status']).to.include(`detail=personal; header="${name}"`);
        expect(harness.sendRequest({}, page('all')).body).to.equal('all');
      }
      expect(harness.sendRequest({ headers }, { status: 503 }).body).to.equal('all');
    });

  it('replaces an error for a request with Authorization only if it has its own stale-if-error', () => {
    const statuses = ['', 'stale-if-error=60'].map((control) => {
      const harness = new CacheHarness({ policy });
      harness.sendRequest({}, { headers: { etag: '"1"', 'cache-control': control } });
      return harness.sendRequest({ headers: { authorization: 'a' } }, { status: 503 }).status;
    });
    expect(statuses).to.deep.equal([503, 200]);
  });

  it('replaces the error of one personal request, and the next one still reaches the backend', () => {
    const harness = new CacheHarness({ policy });
    harness.sendRequest({}, page('all'));
    expect(harness.sendRequest(ANN, { status: 500 }).body).to.equal('all');
    expect(harness.sendRequest(BOB, page('bob')).body).to.equal('bob');
  });

  for (const name of ['hx-current-url', 'cf-ipcity', 'x-envoy-original-host'])
    it(`is served only to requests with the same value of ${name}`, () => {
      const harness = new CacheHarness({ policy });
      for (const value of ['one', 'two'])
        expect(harness.sendRequest({ headers: { [name]: value } }, page(value)).body).to.equal(value);
      expect(harness.send({ headers: { [name]: 'two' } }).body).to.equal('two');
    });

  for (const [names, control, status] of [
    [['cf-ipcity'], 'stale-if-error=600', 200],
    [['cf-ipcity'], 'public', 503],
    [['hx-request', 'cf-ipcity'], 'stale-if-error=600', 503],
    [['turbo-frame'], 'stale-if-error=600', 503],
  ] as const)
    it(`gives other clients ${status} when the backend fails, if it was fetched with ${names.join()} and has ${control}`, () => {
      for (const headers of [{}, { 'cf-ipcity': 'two' }, { 'cf-ipcity': 'one', ...ANN.headers }]) {
        const harness = new CacheHarness({ policy });
        harness.sendRequest(
          { headers: Object.fromEntries(names.map((name) => [name, 'one'])) },
          { headers: { etag: '"1"', 'cache-control': `max-age=0, ${control}` } },
        );
        expect(harness.sendRequest({ headers }, { status: 503 }).status).to.equal(status);
      }
    });

  it('does not cause htmx requests for different targets to be collapsed', () => {
    const harness = new CacheHarness({ policy });
    harness.sendRequest({}, page('page'));
    for (const id of ['a', 'b', 'c']) harness.send({ headers: { 'hx-request': 'true', 'hx-target': id } });
    expect(harness.pending).to.have.length(3);
  });

  it('makes later requests with credentials fetch only their own range, while anonymous ones still fetch a whole slice', () => {
    const harness = new CacheHarness();
    const headers = { etag: '"1"', 'content-range': 'bytes 0-65535/200000' };
    harness.sendRequest(
      { headers: { ...ANN.headers, range: 'bytes=0-65535' } },
      { status: 206, headers, body: 'a'.repeat(65_536) },
    );
    for (const own of [BOB.headers, {}]) harness.send({ headers: { ...own, range: 'bytes=0-9' } });
    expect(harness.pending.map(({ requests }) => requests.fields.get('range'))).to.deep.equal([
      'bytes=0-9',
      'bytes=0-65535',
    ]);
  });

  it('is stored separately for a page and for the fragment that htmx requests', () => {
    const harness = new CacheHarness({ policy });
    const htmx = { headers: { 'hx-request': 'true' } };
    harness.sendRequest(htmx, page('part'));
    expect(harness.sendRequest(htmx, { status: 503 }).body).to.equal('part');
    expect(harness.sendRequest({}, { status: 503 }).status).to.equal(503);
    expect(harness.sendRequest({}, page('page')).body).to.equal('page');
    expect(harness.sendRequest(htmx, page('part')).body).to.equal('part');
    expect(harness.sendRequest({}, { status: 503 }).body).to.equal('page');
  });

  for (const [control, maxTtlMs] of [
    ['max-age=60', 0],
    ['max-age=60, no-cache="set-cookie", no-cache', 60_000],
  ] as const)
    it(`is not served for max-stale if it has "${control}" under a maxTTL of ${maxTtlMs} ms`, () => {
      const harness = new CacheHarness({ policy: { maxTtlMs } });
      for (const first of [ANN, {}]) {
        harness.sendRequest(first, { headers: { etag: '"1"', 'cache-control': control } });
        expect(
          harness.sendRequest({ headers: { 'cache-control': 'max-stale' } }, { status: 401 }).status,
        ).to.equal(401);
      }
    });
});

describe('a request with Authorization', () => {
  const bearer = { headers: { authorization: 'a' } };
  const policy = { defaultTtlMs: 60_000 };

  it('does not revalidate a response whose lifetime is from the policy', () => {
    const harness = new CacheHarness({ policy });
    harness.sendRequest({}, { headers: { etag: '"1"', 'cache-control': 'stale-while-revalidate=60' } });
    expect(harness.send().ended).to.equal(true);
    harness.send(bearer);
    expect(harness.reply().requests.fields.has('if-none-match')).to.equal(false);
  });

  for (const [control, current, status] of [
    ['stale-if-error=60', policy, 200],
    ['stale-if-error=60', {}, 503],
    ['public', { ...policy, staleIfErrorMs: 60_000 }, 503],
  ] as const)
    it(`gets ${status} when the backend fails, if a response with "${control}" is stored and the policy is now ${JSON.stringify(current)}`, () => {
      const harness = new CacheHarness({ policy });
      harness.sendRequest({}, { headers: { 'cache-control': control } });
      harness.send(bearer, backendOf(current));
      expect(harness.reply({ status: 503 }).exchange.status).to.equal(status);
    });

  it('is not collapsed just because a request with cookies has stored a public asset', () => {
    const harness = new CacheHarness({ policy: { cookiesRequirePublic: true } });
    harness.sendRequest({ ...ANN, target: '/asset' }, { headers: { 'cache-control': 'public, max-age=60' } });
    for (const _ of [1, 2]) harness.send(bearer);
    expect(harness.pending).to.have.length(2);
  });

  for (const [value, control, isHit] of [
    ['a', 'public', true],
    ['a', 'max-age=60', false],
    ['other', 'public', false],
  ] as const)
    it(`"a" is ${isHit ? 'a hit' : 'a miss'} for a response with "${control}" if a filter sets Authorization to the constant "${value}"`, () => {
      const harness = new CacheHarness();
      const backend = { ...backendOf(policy), constantHeaders: [{ name: 'Authorization', value }] };
      harness.send(bearer, backend);
      harness.reply({ headers: { 'cache-control': control } });
      expect(harness.send(bearer, backend).ended).to.equal(isHit);
    });
});

describe("requests with the gateway's constant Authorization", () => {
  it('are collapsed only after the backend has sent a public response', () => {
    const fetches = ['max-age=60', 'public, max-age=60'].map((control) => {
      const harness = new CacheHarness();
      const backend = { ...backendOf(), constantHeaders: [{ name: 'Authorization', value: 'a' }] };
      const headers = { authorization: 'a' };
      harness.send({ headers }, backend);
      harness.reply({ headers: { 'cache-control': control } });
      for (const _ of [1, 2]) harness.send({ target: '/other', headers }, backend);
      return harness.pending.length;
    });
    expect(fetches).to.deep.equal([2, 1]);
  });
});

describe("the policy's lifetime", () => {
  it("is limited to the backend's lifetime when a request with Authorization stores or reads a response", () => {
    const bearer = { headers: { authorization: 'a' } };
    for (const [first, second] of [
      [bearer, {}],
      [{}, bearer],
    ]) {
      const harness = new CacheHarness({ policy: { minTtlMs: 60_000 } });
      harness.sendRequest(first, { headers: { 'cache-control': 'public, max-age=5' } });
      expect(harness.send(second).ended).to.equal(true);
      harness.pass(6_000);
      expect(harness.send(second).ended).to.equal(false);
    }
  });

  it('is shortened or removed without a purge', () => {
    const harness = new CacheHarness({ policy: { defaultTtlMs: 60_000 } });
    harness.sendRequest(ANN);
    harness.pass(6_000);
    const policies = [{ defaultTtlMs: 90_000 }, { defaultTtlMs: 9_000 }, { defaultTtlMs: 5_000 }, {}];
    expect(policies.map((policy) => harness.send(BOB, backendOf(policy)).ended)).to.deep.equal([
      true,
      true,
      false,
      false,
    ]);
  });
});

describe('the key and the description of a stored response', () => {
  it('hold no cookie or token in clear text', () => {
    const harness = new CacheHarness({ policy: { keyCookies: ['sid'], keyHeaders: ['x-token'] } });
    const [keys, begin] = [new Array<string>(), harness.store.begin.bind(harness.store)];
    harness.store.begin = (key, body) => {
      keys.push(key.text + JSON.stringify(body.description));
      return begin(key, body);
    };
    const headers = { cookie: 'sid=secret', authorization: 'secret', 'x-token': 'secret' };
    harness.sendRequest(
      { headers },
      { headers: { 'cache-control': 'public, max-age=60', vary: 'cookie, authorization' } },
    );
    expect(harness.send({ headers }).ended).to.equal(true);
    expect(keys.join()).to.contain('authorization').and.not.contain('secret');
  });
});

describe('the time-series key of a request that came through another proxy', () => {
  it("includes the original path, but neither the time range nor the proxy's request ID", () => {
    const keyOf = (tenant: string, end: string): string => {
      const target = `/query?end=${end}`;
      const headers = {
        'x-original-url': tenant + target,
        'x-appgw-trace-id': end,
        'x-varnish': end,
        'cloudfront-viewer-address': end,
      };
      return new Tenants({ keyHeaders: [] }).keyOf(new FakeExchange({ target, headers }));
    };
    expect(keyOf('/a', '1')).to.equal(keyOf('/a', '2')).and.not.equal(keyOf('/b', '1'));
  });
});

describe('requests with cookies under RequirePublic', () => {
  const PUBLIC = { headers: { 'cache-control': 'public, max-age=60' } };
  const PERSONAL = { headers: { 'cache-control': 'private' } };
  const cases: readonly [string, Record<string, OriginResponse>, target: string, waits: boolean][] = [
    ['before any response', {}, '/live/2.ts', false],
    ['for personal images', { '/a/1.png': PUBLIC, '/me/1.png': PERSONAL }, '/me/2.png', false],
    ['for a file in a new directory', { '/v1/a.js': PUBLIC }, '/v2/a.js', true],
    ['for a long poll after a public script', { '/app.js': PUBLIC }, '/poll', false],
    ['after an error', { '/live/1.ts': PUBLIC, '/live/3.ts': { status: 404 } }, '/live/2.ts', true],
    ['for public files beside personal pages', { '/cart': PERSONAL, '/a/1.ts': PUBLIC }, '/a/b/2.ts?c', true],
    ['for personal pages beside public files', { '/cart': PERSONAL, '/1.ts': PUBLIC }, '/orders', false],
    ['for unknown URLs beside both', { '/cart': PERSONAL, '/1.ts': PUBLIC }, '/api/me', false],
    ['where similar URLs are of both kinds', { '/cart': PERSONAL, '/about': PUBLIC }, '/orders', false],
  ];
  for (const [name, before, target, waits] of cases)
    it(`${waits ? 'share a fetch' : 'do not wait for each other'} ${name}`, () => {
      const harness = new CacheHarness({ policy: { cookiesRequirePublic: true } });
      for (const [path, response] of Object.entries(before))
        harness.sendRequest({ ...ANN, target: path }, response);
      for (const user of [ANN, BOB]) harness.send({ ...user, target });
      if (waits) harness.pass(3_000);
      expect(harness.pending.length).to.equal(waits ? 1 : 2);
    });

  for (const [tookMs, policy, waitMs] of [
    [0, {}, 1_000],
    [2_000, {}, 8_000],
    [0, { collapseWaitMs: 5_000 }, 1_000],
  ] as const)
    it(`wait ${waitMs} ms for another request's fetch under ${JSON.stringify(policy)} if a similar URL returned public after ${tookMs} ms`, () => {
      const harness = new CacheHarness({ policy: { cookiesRequirePublic: true, ...policy } });
      harness.send({ ...ANN, target: '/api/products' });
      harness.pass(tookMs);
      harness.reply(PUBLIC);
      for (const user of [ANN, BOB]) harness.send({ ...user, target: '/api/poll' });
      harness.pass(waitMs - 200);
      expect(harness.pending.length).to.equal(1);
      harness.pass(400);
      expect(harness.pending.length).to.equal(2);
    });
});

describe('a stale page that is kept for outages', () => {
  for (const headers of [{ 'set-cookie': 'sid=new' }, { 'cache-control': 'private' }])
    it(`is removed by a response with ${JSON.stringify(headers)} only if the request had no credentials`, () => {
      const statuses = [ANN, {}].map((request) => {
        const harness = new CacheHarness();
        harness.sendRequest({}, { headers: { 'cache-control': 'max-age=1, stale-if-error=600' } });
        harness.pass(2_000);
        harness.sendRequest(request, { headers });
        return harness.sendRequest({}, { status: 503 }).status;
      });
      expect(statuses).to.deep.equal([200, 503]);
    });
});

describe('maxTTL', () => {
  const NEXT_JS = 's-maxage=60, stale-while-revalidate=31536000';

  for (const [control, request, staleWhileRevalidateMs] of [
    [NEXT_JS, {}, 0],
    [NEXT_JS, {}, 10_000],
    ['max-age=3600, stale-while-revalidate=3600', {}, 0],
    ['max-age=3600', { 'cache-control': 'max-stale' }, 0],
  ] as const)
    it(`stops serving "${control}" to a request with ${JSON.stringify(request)} after maxTTL plus the policy's whileRevalidate of ${staleWhileRevalidateMs} ms`, () => {
      const isServedAfter = (ms: number): boolean => {
        const harness = new CacheHarness({ policy: { maxTtlMs: 300_000, staleWhileRevalidateMs } });
        harness.sendRequest({}, { headers: { 'cache-control': control } });
        harness.pass(ms);
        return harness.send({ headers: request }).ended;
      };
      const limitMs = 300_000 + staleWhileRevalidateMs;
      expect([limitMs - 1, limitMs].map(isServedAfter)).to.deep.equal([true, false]);
    });

  it("leaves the backend's stale-if-error in effect", () => {
    const harness = new CacheHarness({ policy: { maxTtlMs: 300_000 } });
    harness.sendRequest({}, { headers: { 'cache-control': `${NEXT_JS}, stale-if-error=3600` } });
    harness.pass(600_000);
    expect(harness.sendRequest({}, { status: 503 }).status).to.equal(200);
  });

  for (const [maxAge, freshMs] of [
    [31_536_000, 300_000],
    [3_610, 10_000],
  ] as const)
    it(`counts from the arrival of the response, whereas a max-age of ${maxAge} includes its Age`, () => {
      const harness = new CacheHarness({ policy: { maxTtlMs: 300_000 } });
      harness.sendRequest({}, { headers: { 'cache-control': `max-age=${maxAge}`, age: '3600' } });
      harness.pass(freshMs - 1);
      expect(harness.send().ended).to.equal(true);
      harness.pass(1);
      expect(harness.send().ended).to.equal(false);
    });
});
