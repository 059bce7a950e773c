import { expect } from 'chai';
import { backendOf, CacheHarness, START } from '../../../../support/engine/cache-harness.js';
import { until } from '../../../../support/until.js';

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

  it('of a browser or a load balancer does not', () => {
    const names = `accept accept-encoding accept-language origin priority referer sec-ch-ua sec-fetch-dest sec-purpose
      traceparent upgrade-insecure-requests user-agent x-forwarded-for x-forwarded-host x-request-id
      akamai-origin-hop fastly-ff fastly-ssl x-appgw-trace-id x-azure-fdid x-azure-requestchain x-original-host
      x-original-url x-timer`;
    expect(isConfirmedByDate(Object.fromEntries(names.split(/\s+/).map((name) => [name, 'a'])))).to.equal(
      true,
    );
  });

  it('with the constant value of a route filter does not', () => {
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

  it('in the key does not', () => {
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
        return harness.send(BOB).ended;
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
      const harness = new CacheHarness();
      harness.sendRequest(ANN, aged);
      expect(harness.send({ headers: { 'cache-control': 'max-stale' } }).ended).to.equal(false);
    });

    it('is served by the stale settings only if an anonymous client has fetched it', () => {
      const served = [ANN, {}].map((first) => {
        const harness = new CacheHarness({ policy: { staleWhileRevalidateMs: 600_000 } });
        harness.sendRequest(first, aged);
        return harness.send().ended;
      });
      expect(served).to.deep.equal([false, true]);
    });
  });

describe('a 304 with only an ETag', () => {
  const headers = { etag: '"1"' };
  const named = (user: string) => ({
    ...headers,
    'content-disposition': `attachment; filename="${user}.pdf"`,
  });

  it("does not confirm another user's file name", async () => {
    const harness = new CacheHarness();
    harness.sendRequest(ANN, { headers: named('ann') });
    const bob = harness.sendRequest(BOB, { status: 304, headers });
    await until(() => harness.pending.length > 0);
    harness.reply({ headers: named('bob') });
    expect(bob.sent).to.include(named('bob'));
  });

  it('confirms the file name that anonymous clients get', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, { headers: named('all') });
    expect(harness.sendRequest({}, { status: 304, headers }).sent).to.include(named('all'));
  });

  it('and a cookie leaves the restrictions and CORS headers of the page', () => {
    const harness = new CacheHarness();
    const kept = { 'content-security-policy': "default-src 'self'", 'access-control-allow-origin': '*' };
    harness.sendRequest(ANN, { headers: { ...named('ann'), ...kept } });
    const bob = harness.sendRequest(BOB, { status: 304, headers: { ...headers, 'set-cookie': 'sid=new' } });
    expect(bob.sent).to.include({ ...kept, 'content-disposition': 'attachment' });
  });
});
