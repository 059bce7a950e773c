import { expect } from 'chai';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { backendOf, CacheHarness, START } from '../../../support/engine/cache-harness.js';
import { until } from '../../../support/until.js';

const MAY_BE_STALE = {
  headers: { 'cache-control': 'max-age=1, stale-if-error=600', etag: '"1"' },
  body: 'old',
};
const FRESH = { headers: { 'cache-control': 'max-age=60' }, body: 'new' };

/** Delivers the head of the oldest fetch, and no body. */
function open(harness: CacheHarness, length: number, more: readonly string[] = []) {
  const fetch = harness.pending.shift()!;
  const head = new PlainResponseHead(200, new FieldList(['cache-control', 'max-age=60', ...more]), length);
  fetch.tap.onHead(fetch.exchange, head);
  return { ...fetch, head };
}

describe('a revalidation', () => {
  it('sends no validators if another worker has taken the stale response away', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, MAY_BE_STALE);
    harness.pass(2_000);
    harness.store.lease = () => undefined;
    const exchange = harness.send();
    expect(harness.pending[0]!.requests.fields.has('if-none-match')).to.equal(false);
    harness.reply(FRESH);
    expect(exchange.body).to.equal('new');
  });

  it('in the background that fails releases the requests that wait for it', () => {
    const harness = new CacheHarness({ policy: { staleWhileRevalidateMs: 60_000 } });
    harness.sendRequest({}, MAY_BE_STALE);
    harness.pass(2_000);
    harness.send();
    const reload = harness.send({ headers: { 'cache-control': 'no-cache' } });
    harness.reply({ status: 503 });
    harness.reply(FRESH);
    expect(reload.body).to.equal('new');
  });

  it('keeps the range of its client, for the case that the response has changed', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, MAY_BE_STALE);
    harness.pass(2_000);
    const exchange = harness.send({ headers: { range: 'bytes=1-1' } });
    const { fields } = harness.reply({
      status: 206,
      headers: { 'content-range': 'bytes 1-1/3' },
      body: 'e',
    }).requests;
    expect([fields.get('range'), fields.get('if-none-match')]).to.deep.equal(['bytes=1-1', '"1"']);
    expect([exchange.status, exchange.body]).to.deep.equal([206, 'e']);
  });

  it('by HEAD renews nothing without a validator', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, FRESH);
    expect(harness.send().ended).to.equal(true);
    harness.pass(61_000);
    harness.sendRequest({ method: 'HEAD' }, FRESH);
    expect(harness.send().ended).to.equal(false);
  });
});

describe('a client that has the current version', () => {
  for (const control of ['private', 'no-store', 'max-age=60'])
    it(`gets a 304 with its cookie for a response with ${control}`, () => {
      const headers = { 'cache-control': control, etag: '"1"', 'set-cookie': 'a=1' };
      const exchange = new CacheHarness().sendRequest(
        { headers: { 'if-none-match': '"1"' } },
        { headers, body: 'x' },
      );
      expect([exchange.status, exchange.body, exchange.sent['set-cookie']]).to.deep.equal([304, '', 'a=1']);
    });
});

describe('If-Modified-Since', () => {
  it('is ignored for a fetched response without Last-Modified', () => {
    const headers = { 'if-modified-since': new Date(START + 5_000).toUTCString() };
    expect(
      new CacheHarness().sendRequest({ headers }, { headers: { 'cache-control': 'no-store' } }).status,
    ).to.equal(200);
  });
});

describe('stale-if-error', () => {
  let harness: CacheHarness;
  const backend = { ...backendOf(), awaitHeadMs: 2_000 };

  beforeEach(() => {
    harness = new CacheHarness();
    harness.send({}, backend);
    harness.reply(MAY_BE_STALE);
    harness.pass(2_000);
  });

  for (const failure of [{ status: 503 }, { breaks: 'before' as const }])
    it(`covers a HEAD after ${JSON.stringify(failure)}`, () => {
      expect(harness.sendRequest({ method: 'HEAD' }, failure).status).to.equal(200);
    });

  it('covers a collapsed request whose wait ends', () => {
    harness.send({}, backend);
    const waiting = harness.send({}, backend);
    harness.pass(2_100);
    expect([waiting.body, waiting.forwarded]).to.deep.equal(['old', 0]);
  });

  it("covers a collapsed request whose route's timeout expires", () => {
    harness.send({}, backend);
    const waiting = harness.send({}, backend);
    expect(waiting.tap?.onFailure(waiting, 504)).to.equal(true);
    expect(waiting.body).to.equal('old');
  });

  it('lets one request retry the backend, also if requests are not collapsed', () => {
    harness.sendRequest({ method: 'HEAD' }, { status: 503 });
    harness.pass(1_000);
    const ended = [1, 2, 3].map(() => harness.send({ method: 'HEAD' }).ended);
    expect(ended).to.deep.equal([false, true, true]);
  });

  it('asks a failing backend again after 1, 2, 4, 8 and 16 s, and notices its recovery', () => {
    const asked: number[] = [];
    for (let second = 0; second < 50; second++) {
      const before = harness.fetches;
      expect(harness.sendRequest({}, { status: 503 }).body).to.equal('old');
      if (harness.fetches > before) asked.push(second);
      harness.pass(1_000);
    }
    expect(asked).to.deep.equal([0, 1, 3, 7, 15, 31, 47]);
    harness.pass(16_000);
    const retry = harness.send();
    expect(harness.send().body, 'nobody waits for the retry').to.equal('old');
    harness.reply(FRESH);
    expect([retry.body, harness.send().body]).to.deep.equal(['new', 'new']);
  });
});

describe('a stale response whose slices are neither in memory nor in the second tier', () => {
  it("gives the client the backend's error", async () => {
    const harness = new CacheHarness({ maxObjectBytes: 16 });
    const headers = { ...MAY_BE_STALE.headers, 'content-range': 'bytes 0-15/100' };
    harness.sendRequest({ headers: { range: 'bytes=0-3' } }, { status: 206, headers, body: 'x'.repeat(16) });
    harness.pass(2_000);
    const loadFromTier = (_: unknown, done: (isFound: boolean) => void) => Boolean(setImmediate(done, false));
    Object.assign(harness.store, { below: { isShared: false, loadFromTier } });
    const exchange = harness.send();
    await until(() => {
      if (harness.pending.length > 0) harness.reply({ status: 503 });
      return exchange.ended || harness.fetches > 5;
    });
    expect([exchange.status, harness.fetches]).to.deep.equal([503, 3]);
  });
});

describe('a shared fetch', () => {
  it('whose body stalls is replaced after 5 s, and dropped after a minute without a client', () => {
    const harness = new CacheHarness();
    harness.send();
    const waiting = harness.send();
    const { tap, exchange } = open(harness, 100);
    expect(tap.wantsRest()).to.equal(true);
    harness.pass(5_100);
    harness.reply(FRESH);
    expect([waiting.body, exchange.isFetchAbandoned]).to.deep.equal(['new', false]);
    harness.pass(56_000);
    expect(exchange.isFetchAbandoned).to.equal(true);
  });

  it('without a head is replaced after a minute, also if the route has no timeout', () => {
    const harness = new CacheHarness();
    harness.send();
    const waiting = harness.send();
    harness.pass(60_100);
    expect(waiting.forwarded).to.equal(1);
  });

  it('releases the requests for other variants while its body arrives', () => {
    const harness = new CacheHarness();
    const [, same, other, twin] = ['a', 'a', 'b', 'b'].map((accept) => harness.send({ headers: { accept } }));
    open(harness, 100, ['vary', 'accept']);
    harness.pass(100);
    const late = harness.send({ headers: { accept: 'a' } });
    expect([same, other, twin, late].map((each) => each!.forwarded)).to.deep.equal([0, 1, 0, 0]);
    expect(harness.fetches).to.equal(2);
  });

  it('of a large body is the only one that stores it', () => {
    const harness = new CacheHarness({ maxObjectBytes: 1024 * 1024 });
    for (let i = 0; i < 2; i++) harness.send({ headers: { range: 'bytes=-10' } });
    const statuses = [open(harness, 500_000), open(harness, 500_000)].map(({ head }) =>
      head.fields.get('cache-status'),
    );
    expect(statuses[0]).to.match(/; stored$/);
    expect(statuses[1]).to.match(/detail=in-progress$/);
  });
});

describe('a safe method', () => {
  for (const method of ['QUERY', 'PROPFIND', 'OPTIONS'])
    it(`such as ${method} invalidates nothing`, () => {
      const harness = new CacheHarness();
      harness.sendRequest({}, FRESH);
      harness.sendRequest({ method });
      expect(harness.send().body).to.equal('new');
    });
});

describe('a body that breaks off', () => {
  const BROKEN = { ...FRESH, breaks: 'within' } as const;

  it('gives the other clients the stale response, with a growing backoff', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, MAY_BE_STALE);
    harness.pass(2_000);
    harness.send();
    const waiting = harness.send();
    harness.reply(BROKEN);
    expect([waiting.body, harness.send().body]).to.deep.equal(['old', 'old']);
    harness.pass(1_100);
    harness.sendRequest({}, BROKEN);
    harness.pass(1_100);
    expect([harness.send().body, harness.fetches]).to.deep.equal(['old', 3]);
    harness.pass(1_000);
    expect(harness.sendRequest({}, FRESH).body).to.equal('new');
  });

  it('in the background starts the backoff', () => {
    const harness = new CacheHarness({ policy: { staleWhileRevalidateMs: 60_000 } });
    harness.sendRequest({}, MAY_BE_STALE);
    harness.pass(2_000);
    for (let sent = 0; sent < 5; sent++) expect(harness.sendRequest({}, BROKEN).body).to.equal('old');
    expect(harness.fetches).to.equal(2);
  });
});

describe('a 401 for a stale response', () => {
  it('removes it, unless the request has cookies', () => {
    const isKept = ['cookie', 'x-api-key', 'x-unknown', 'user-agent'].map((name) => {
      const harness = new CacheHarness();
      harness.sendRequest({}, MAY_BE_STALE);
      harness.pass(2_000);
      harness.sendRequest({ headers: { [name]: 'a=bad' } }, { status: 401 });
      return harness.sendRequest({}, { status: 503 }).body === 'old';
    });
    expect(isKept).to.deep.equal([true, false, false, false]);
  });
});

describe('the timeout of a waiting request', () => {
  it('starts again if the response cannot be shared, or if it takes over a failed fetch', () => {
    const restarts = [{ headers: { 'cache-control': 'private' } }, { status: 503 }].map((response) => {
      const harness = new CacheHarness();
      harness.send();
      const waiting = harness.send();
      harness.reply(response);
      return waiting.timeoutRestarts;
    });
    expect(restarts).to.deep.equal([1, 1]);
  });
});
