import { expect } from 'chai';
import { FETCH } from '../../../../../src/engine/exchange/contracts/response-cache.js';
import {
  backendOf,
  CacheHarness,
  type OriginResponse,
  START,
} from '../../../../support/engine/cache-harness.js';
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
    it(`is not served on a request's say-so: "${control}"`, () => {
      const harness = new CacheHarness();
      harness.sendRequest({}, page(control));
      harness.pass(10);
      const headers = { 'cache-control': 'max-stale=600' };
      expect(harness.sendRequest({ headers }, { status: 503 }).status).to.equal(503);
      expect(harness.send({ headers: { 'cache-control': 'max-stale, only-if-cached' } }).status).to.equal(
        504,
      );
    });

  for (const headers of [{ cookie: 'sid=ann' }, { 'x-api-key': 'ann' }])
    it(`is not served by the stale settings if its request had ${Object.keys(headers).join()}`, () => {
      const harness = new CacheHarness({ policy: STALE_SETTINGS });
      harness.sendRequest({ headers }, ETAG_ONLY);
      harness.pass(10);
      expect(harness.sendRequest({}, { status: 401 }).status).to.equal(401);
      expect(harness.sendRequest({}, { breaks: 'before' }).status).to.equal(502);
    });

  it('is served by the stale settings until a request with cookies has renewed it', () => {
    const harness = new CacheHarness({ policy: { staleIfErrorMs: 60_000 } });
    harness.sendRequest({}, page(''));
    expect(harness.sendRequest({}, { status: 503 }).body).to.equal('page');
    harness.pass(2_000);
    harness.sendRequest(ANN, { status: 304, headers: { 'x-user': 'ann' } });
    expect(harness.sendRequest({}, { status: 503 }).status).to.equal(503);
  });

  it('is served stale if it allows that itself', () => {
    const harness = new CacheHarness();
    harness.sendRequest(ANN, page('max-age=0, stale-while-revalidate=60'));
    harness.pass(10);
    expect(harness.send().body).to.equal('page');
  });

  it('is not confirmed by a date if it may be personal', () => {
    const harness = new CacheHarness();
    const dated = { 'last-modified': new Date(START - 60_000).toUTCString() };
    expect(harness.sendRequest(ANN, { headers: dated }).sent['cache-status']).to.include('detail=no-etag');
    harness.sendRequest(ANN, { headers: { ...dated, etag: '"ann"' } });
    harness.send({ headers: { cookie: 'sid=bob' } });
    const { fields } = harness.pending[0]!.requests;
    expect([fields.get('if-none-match'), fields.get('if-modified-since')]).to.deep.equal([
      '"ann"',
      undefined,
    ]);
  });
});

describe('a policy under which cookies require public', () => {
  const policy = { cookiesRequirePublic: true, stripCookies: ['_ga'] };

  for (const [cookie, control, isStored] of [
    ['sid=ann', 's-maxage=60', false],
    ['sid=ann', 'public, max-age=60', true],
    ['_ga=1', 'max-age=60', true],
  ] as const)
    it(`${isStored ? 'stores' : 'does not store'} "${control}" for ${cookie}`, () => {
      const harness = new CacheHarness({ policy });
      harness.sendRequest({ headers: { cookie } }, page(control));
      expect(harness.send().ended).to.equal(isStored);
    });

  it('makes no user wait for another', () => {
    const harness = new CacheHarness({ policy });
    for (const user of ['ann', 'bob', 'cy']) harness.send({ headers: { cookie: `sid=${user}` } });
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

describe('a step that hides a header from the cache', () => {
  for (const [name, policy] of [
    ['cookie', { bypassCookies: ['*'] }],
    ['cookie', { keyCookies: ['sid'] }],
    ['cookie', { keyHeaders: ['cookie'] }],
    ['cookie', { cookiesRequirePublic: true }],
    ['x-tenant', { bypassHeaders: ['x-tenant'] }],
    ['x-tenant', { keyHeaders: ['x-tenant'] }],
    ['authorization', {}],
  ] as const)
    it(`does not switch off ${JSON.stringify(policy)} by removing ${name}`, () => {
      const harness = new CacheHarness();
      const backend = backendOf(policy);
      const fetchFor = (user: string) => {
        const exchange = new FakeExchange({ headers: { [name]: `sid=${user}` } });
        Object.assign(exchange, { route: routeEntryOf(''), backend });
        exchange.request.fields.remove(name);
        expect(harness.cache.admit(exchange), user).to.equal(FETCH);
        harness.pending.push({ exchange, tap: exchange.tap!, requests: exchange.request });
        harness.reply(page('max-age=60', user));
      };
      fetchFor('ann');
      fetchFor('bob');
      expect(harness.send({}, backend).ended).to.equal(false);
    });
});

describe('a 304', () => {
  for (const [name, headers] of [
    ['makes the response private', { 'cache-control': 'private, max-age=60' }],
    ['withholds a header', { 'cache-control': 'private="x-user", max-age=60' }],
    ['adds a header to Vary', { vary: 'cookie' }],
  ] as const)
    it(`that ${name} gives its headers to its own client alone`, () => {
      const harness = new CacheHarness();
      harness.sendRequest({}, page('max-age=60'));
      harness.pass(61_000);
      const [ann, bob] = [harness.send(ANN), harness.send({ headers: { cookie: 'sid=bob' } })];
      harness.reply({ status: 304, headers: { ...headers, 'x-user': 'ann' } });
      expect([ann.body, ann.sent['x-user'], bob.sent['x-user']]).to.deep.equal(['page', 'ann', undefined]);
    });
});

describe('collapsing', () => {
  it('stays off while responses cannot be shared, and returns with the first that can', () => {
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
    for (let second = 0; second < 20; second++) {
      harness.sendRequest(ANN, page('private'));
      harness.pass(1_000);
    }
    for (const request of [{}, {}, ANN]) harness.send(request);
    expect(harness.pending.length).to.equal(2);
  });
});
