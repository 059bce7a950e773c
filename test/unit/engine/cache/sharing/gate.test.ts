import { expect } from 'chai';
import type { BackendEntry } from '../../../../../src/engine/pipeline/exchange/exchange.js';
import { FETCH } from '../../../../../src/engine/pipeline/exchange/caching/response-cache.js';
import { isPrivate } from '../../../../../src/engine/cache/sharing/storing-gate.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { backendOf, CacheHarness, type OriginResponse } from '../../../../support/engine/cache-harness.js';
import { FakeExchange, routeEntryOf } from '../../../../support/engine/fake-exchange.js';

const ANN = { headers: { cookie: 'sid=ann' } };
const ETAG_ONLY = { headers: { etag: '"ann"' }, body: 'ann' };
const STALE_SETTINGS = { staleWhileRevalidateMs: 60_000, staleIfErrorMs: 60_000 };
const page = (control: string, body = 'page'): OriginResponse => ({
  headers: { 'cache-control': control, etag: '"1"' },
  body,
});

describe('a response that was never fresh', () => {
  for (const control of ['', 'max-age=0', 'no-cache', 'public, max-age=0'])
    it(`is not served because of a request directive such as max-stale, if it has "${control}"`, () => {
      const harness = new CacheHarness();
      harness.sendRequest({}, page(control));
      harness.pass(10);
      const headers = { 'cache-control': 'max-stale=600' };
      expect(harness.sendRequest({ headers }, { status: 503 }).status).to.equal(503);
      expect(harness.send({ headers: { 'cache-control': 'max-stale, only-if-cached' } }).status).to.equal(
        504,
      );
    });

  for (const headers of [{ cookie: 'sid=ann' }, { 'x-api-key': 'ann' }, { 'private-token': 'ann' }])
    it(`is not served under the policy's stale settings if it was fetched with ${Object.keys(headers).join()}`, () => {
      const harness = new CacheHarness({ policy: STALE_SETTINGS });
      harness.sendRequest({ headers }, ETAG_ONLY);
      harness.pass(10);
      expect(harness.sendRequest({}, { status: 401 }).status).to.equal(401);
      expect(harness.sendRequest({}, { breaks: 'before' }).status).to.equal(502);
    });

  it('is served stale if its own Cache-Control allows that', () => {
    const harness = new CacheHarness();
    harness.sendRequest(ANN, page('max-age=0, stale-while-revalidate=60'));
    harness.pass(10);
    expect(harness.send().body).to.equal('page');
  });
});

describe('the revalidation of a response that may be personal', () => {
  for (const [method, status] of [
    ['GET', 304],
    ['HEAD', 200],
  ] as const)
    it(`stores no header from the ${status} for a ${method} if that response sets a cookie`, () => {
      const harness = new CacheHarness();
      const headers = { etag: '"1"', 'cache-control': 'max-age=1' };
      harness.sendRequest({}, { headers, body: '[]' });
      harness.pass(2_000);
      const session = { ...headers, 'set-cookie': 'sid=ann', 'x-csrf-token': 'ann' };
      const ann = harness.sendRequest({ method }, { status, headers: session, body: '[]' });
      const stranger = harness.sendRequest({}, { status: 304, headers });
      expect([ann.sent['x-csrf-token'], stranger.sent['x-csrf-token']]).to.deep.equal(['ann', undefined]);
    });
});

describe('stale-while-revalidate', () => {
  for (const status of [302, 401, 500])
    it(`from the policy does not give other clients a ${status} that has only an ETag`, () => {
      const served = [status, 200].map((first) => {
        const harness = new CacheHarness({ policy: STALE_SETTINGS });
        harness.sendRequest({}, { status: first, headers: { etag: '"1"' } });
        return [harness.send(ANN).ended, harness.send().ended];
      });
      expect(served).to.deep.equal([
        [false, false],
        [false, true],
      ]);
    });

  for (const headers of [{ cookie: 'sid=1' }, { authorization: 'Bearer a' }])
    it(`does not apply under RequirePublic to a request with ${Object.keys(headers).join()}, whose refresh could not be stored`, () => {
      const harness = new CacheHarness({ policy: { cookiesRequirePublic: true } });
      harness.sendRequest({}, page('max-age=1, stale-while-revalidate=600', 'old'));
      harness.pass(2_000);
      expect(harness.sendRequest({ headers }, page('max-age=1', 'new')).body).to.equal('new');
    });

  for (const status of [400, 401, 402, 403, 404])
    it(`ends when the revalidation gets a ${status}`, () => {
      const harness = new CacheHarness();
      harness.sendRequest({}, page('max-age=1, stale-while-revalidate=600'));
      harness.pass(2_000);
      harness.sendRequest({}, { status });
      expect(harness.sendRequest({}, { status }).status).to.equal(status);
    });
});

describe('a policy with RequirePublic', () => {
  const policy = { cookiesRequirePublic: true, stripCookies: ['_ga'] };

  for (const [cookie, control, isStored] of [
    ['sid=ann', 's-maxage=60', false],
    ['sid=ann', 'public, max-age=60', true],
    ['_ga=1', 'max-age=60', true],
  ] as const)
    it(`${isStored ? 'stores' : 'does not store'} a response with "${control}" for a request with the cookie ${cookie}`, () => {
      const harness = new CacheHarness({ policy });
      harness.sendRequest({ headers: { cookie } }, page(control));
      expect(harness.send().ended).to.equal(isStored);
    });

  it('does not serve a response that an earlier policy stored for a request with cookies', () => {
    const harness = new CacheHarness();
    harness.sendRequest(ANN, page('s-maxage=60'));
    expect([
      harness.send().ended,
      harness.send({}, backendOf({ cookiesRequirePublic: true })).ended,
    ]).to.deep.equal([true, false]);
  });

  const MEMBER = { headers: { authorization: 'Basic YW5uOg==' } };

  for (const control of ['s-maxage=60', 'max-age=60, must-revalidate', 'public, max-age=60']) {
    const isPublic = control.includes('public');

    it(`${isPublic ? 'shares' : 'does not share'} a "${control}" response to a request with Authorization with collapsed or later requests`, () => {
      const harness = new CacheHarness({ policy });
      harness.send(MEMBER);
      const waiting = harness.send();
      harness.reply(page(control, 'member'));
      expect(harness.send().ended).to.equal(isPublic);
      while (harness.pending.length > 0) harness.reply({ status: 401 });
      if (!isPublic) expect(waiting.status).to.equal(401);
    });

    // Like the records of 0.9.1, these are in the policy's scope and do not rule out Authorization.
    it(`${isPublic ? 'serves' : 'does not serve'} a "${control}" response that an earlier policy stored for a request with Authorization`, () => {
      const served = [MEMBER, {}].map((first) => {
        const harness = new CacheHarness({ policy: { bypassCookies: ['*'] } });
        harness.sendRequest(first, page(control));
        expect(harness.send().ended).to.equal(true);
        return harness.send({}, backendOf({ cookiesRequirePublic: true })).ended;
      });
      expect(served).to.deep.equal([isPublic, true]);
    });
  }

  it('does not collapse a request with cookies into another request', () => {
    const harness = new CacheHarness({ policy });
    harness.send();
    for (const user of ['ann', 'bob']) harness.send({ headers: { cookie: `sid=${user}` } });
    expect(harness.pending.length).to.equal(3);
  });

  it("keeps the anonymous clients' page when a user revalidates it", () => {
    const harness = new CacheHarness({ policy });
    harness.sendRequest({}, page('max-age=1'));
    harness.pass(2_000);
    expect(harness.sendRequest(ANN, { status: 304, headers: { 'x-user': 'ann' } }).sent['x-user']).to.equal(
      'ann',
    );
    const anonymous = harness.sendRequest({}, { status: 304 });
    expect([anonymous.body, anonymous.sent['x-user']]).to.deep.equal(['page', undefined]);
  });
});

describe('a step that removes a request header before the cache', () => {
  /** Sends a request from which a step has removed the header. Returns whether it needed a fetch, which gets `response`. */
  function sendHiding(
    harness: CacheHarness,
    backend: BackendEntry,
    [name, value]: readonly [string, string],
    response: OriginResponse,
  ) {
    const exchange = new FakeExchange({ headers: { [name]: value } });
    Object.assign(exchange, { route: routeEntryOf(''), backend });
    exchange.request.fields.remove(name);
    const isFetched = harness.cache.admit(exchange) === FETCH;
    if (isFetched) harness.pending.push({ exchange, tap: exchange.tap!, requests: exchange.request });
    if (harness.pending.length > 0) harness.reply(response);
    return isFetched;
  }

  for (const [name, policy, vary] of [
    ['cookie', { bypassCookies: ['*'] }, ''],
    ['cookie', { keyCookies: ['sid'] }, ''],
    ['cookie', { keyHeaders: ['cookie'] }, ''],
    ['cookie', { cookiesRequirePublic: true }, ''],
    ['cookie', {}, 'cookie'],
    ['x-tenant', { bypassHeaders: ['x-tenant'] }, ''],
    ['x-tenant', { keyHeaders: ['x-tenant'] }, ''],
    ['x-tenant', {}, 'x-tenant'],
    ['authorization', {}, ''],
  ] as const)
    it(`does not make users share a response under ${vary ? 'Vary' : JSON.stringify(policy)} by removing ${name}`, () => {
      const [harness, backend] = [new CacheHarness(), backendOf(policy)];
      const response = { headers: { 'cache-control': 'max-age=60', vary } };
      for (const user of ['ann', 'bob'])
        expect(sendHiding(harness, backend, [name, `sid=${user}`], response), user).to.equal(true);
      expect(harness.send({}, backend).ended).to.equal(false);
    });

  it('does not make a request with X-API-Key anonymous, so its response does not replace the anonymous page', () => {
    const [harness, backend] = [new CacheHarness(), backendOf(STALE_SETTINGS)];
    harness.send({}, backend);
    harness.reply(page(''));
    expect(sendHiding(harness, backend, ['x-api-key', 'ann'], ETAG_ONLY)).to.equal(true);
    expect(harness.send({}, backend).body).to.equal('page');
  });

  it('with Vary: Cookie, requests share a response if they differ only in a cookie that strip.cookies removes', () => {
    const harness = new CacheHarness({ policy: { stripCookies: ['_ga'] } });
    harness.sendRequest(
      { headers: { cookie: '_ga=1; lang=de' } },
      { headers: { 'cache-control': 'max-age=60', vary: 'cookie' } },
    );
    expect(harness.send({ headers: { cookie: '_ga=2; lang=de' } }).ended).to.equal(true);
  });
});

describe('a 304', () => {
  for (const [name, headers] of [
    ['makes the response private', { 'cache-control': 'private, max-age=60' }],
    ['withholds a header', { 'cache-control': 'private="x-user", max-age=60' }],
    ['adds a header to Vary', { vary: 'cookie' }],
  ] as const)
    it(`that ${name} has its headers sent only to the client that revalidated`, () => {
      const harness = new CacheHarness();
      harness.sendRequest({}, page('max-age=60'));
      harness.pass(61_000);
      const [ann, bob] = [harness.send(ANN), harness.send({ headers: { cookie: 'sid=bob' } })];
      harness.reply({ status: 304, headers: { ...headers, 'x-user': 'ann' } });
      expect([ann.body, ann.sent['x-user'], bob.sent['x-user']]).to.deep.equal(['page', 'ann', undefined]);
    });
});

describe('request collapsing', () => {
  it('is off while responses cannot be shared, and resumes after the first shareable one', () => {
    const harness = new CacheHarness();
    for (let second = 0; second < 20; second++) {
      harness.sendRequest({}, page('private'));
      harness.pass(1_000);
    }
    harness.send();
    harness.send();
    expect(harness.pending.length).to.equal(2);
    harness.reply(page('max-age=1'));
    harness.reply(page('max-age=1'));
    harness.pass(2_000);
    harness.send();
    harness.send();
    expect(harness.pending.length).to.equal(1);
  });

  it("of anonymous requests is not switched off by users' private responses", () => {
    const harness = new CacheHarness();
    harness.sendRequest(ANN, page('private'));
    for (const request of [{}, {}, ANN]) harness.send(request);
    expect(harness.pending.length).to.equal(2);
  });

  it('of requests with Authorization begins once the backend has sent a public response to such a request', () => {
    const harness = new CacheHarness();
    const sendTwo = (target: string) =>
      ['a', 'b'].map((user) => harness.send({ target, headers: { authorization: `Bearer ${user}` } }));
    sendTwo('/first');
    expect(harness.pending.length).to.equal(2);
    while (harness.pending.length > 0) harness.reply(page('public, max-age=60'));
    sendTwo('/second');
    expect(harness.pending.length).to.equal(1);
  });
});

describe("an error response to a single client's request", () => {
  const RESERVE = 'max-age=1, stale-if-error=600';

  for (const status of [412, 416])
    it(`is not stored if it is a ${status} with a lifetime`, () => {
      const harness = new CacheHarness();
      harness.sendRequest({}, { status, headers: { 'cache-control': 'public, max-age=3600' } });
      expect(harness.sendRequest({}, page('max-age=60', 'file')).body).to.equal('file');
    });

  it('does not remove the stale response that other clients get in an outage', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, page(RESERVE, 'old'));
    harness.pass(2_000);
    harness.sendRequest(ANN, { status: 404 });
    expect(harness.sendRequest({}, { status: 503 }).body).to.equal('old');
  });

  it('does not prolong the backoff if the retrying client disconnects', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, page(RESERVE, 'old'));
    harness.pass(2_000);
    harness.sendRequest({}, { status: 503 });
    harness.pass(1_100);
    harness.send();
    harness.pending.shift()!.tap.onAbort();
    expect(harness.sendRequest({}, page(RESERVE, 'new')).body).to.equal('new');
  });

  it('starts no backoff for anonymous clients if the request had a cookie', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, page(RESERVE, 'old'));
    harness.pass(2_000);
    harness.sendRequest(ANN, { status: 500 });
    expect(harness.send({ headers: { cookie: 'sid=bob' } }).body).to.equal('old');
    expect(harness.sendRequest({}, page(RESERVE, 'new')).body).to.equal('new');
  });
});

describe('Surrogate-Control', () => {
  for (const [value, isStored] of [
    ['no-store', false],
    ['content="ESI/1.0", No-Store', false],
    ['no-store;edge', false],
    ['no-store-remote', true],
    ['max-age=0, content="no-store"', true],
  ] as const)
    it(`${isStored ? 'allows' : 'prevents'} storing with ${value}`, () => {
      for (const name of ['cache-control', 'cdn-cache-control']) {
        const harness = new CacheHarness({ policy: { overrideTtlMs: 60_000 } });
        const headers = { [name]: 'public, max-age=60, must-understand', 'surrogate-control': value };
        harness.sendRequest({}, { headers });
        expect(harness.send().ended).to.equal(isStored);
        expect(
          isPrivate(new FieldList(Object.entries(headers).flat()), {
            isAuthenticated: false,
            hasGatewayCredential: false,
            hasCookies: false,
            ignoresSetCookie: false,
          }),
        ).to.equal(!isStored);
      }
    });

  it('removes the stored response if a 304 has no-store in it', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, page('max-age=1'));
    harness.pass(2_000);
    expect(
      harness.sendRequest({}, { status: 304, headers: { 'surrogate-control': 'no-store' } }).body,
    ).to.equal('page');
    expect(harness.send().ended).to.equal(false);
  });
});

describe('an analytics cookie', () => {
  const hiding = [
    '1, sid=ann',
    '1,sid=ann',
    '1 sid = ann',
    '1\tsid=ann',
    '1\xa0sid=ann',
    '"1"sid=ann',
    ' sid=ann',
  ];
  const usual = [
    'GA1.1.2.3',
    '1700000000,1700000001',
    'ID=1:T=2',
    '1.utmcsr=a|utmctr=two words',
    'eyJpZCI6MX0==',
    '"YQ=="',
    '{"a":1,"id":"YQ=="}',
    'groups=C1:1,C2:1,C3:0&hosts=',
  ];
  for (const policy of [
    { cookiesRequirePublic: true },
    { bypassCookies: ['*'], bypassExceptCookies: ['_ga'] },
    { bypassCookies: ['sid'] },
    { keyCookies: ['sid'] },
    { keyCookies: ['sid'], cookiesRequirePublic: true },
    { bypassCookies: ['*'], bypassExceptCookies: ['consent'] },
  ])
    it(`makes the request personal if its value could hide another cookie, under ${JSON.stringify(policy)}`, () => {
      const shared = [...hiding, ...usual].filter((value) => {
        const harness = new CacheHarness({ policy });
        harness.sendRequest(
          { headers: { cookie: `${policy.bypassExceptCookies?.[0] ?? '_ga'}=${value}` } },
          page('max-age=60'),
        );
        return harness.send().ended;
      });
      expect(shared).to.deep.equal(usual);
    });
});
