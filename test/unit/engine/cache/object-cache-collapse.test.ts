import { expect } from 'chai';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { type FlightClaim, OWN_CLAIM } from '../../../../src/engine/cache/flights/flight-table.js';
import { backendOf, CacheHarness } from '../../../support/engine/cache-harness.js';
import { type FakeExchange, trickResultOf } from '../../../support/engine/fake-exchange.js';

const FRESH = { 'cache-control': 'max-age=60' };
const ETAG = { ...FRESH, etag: '"a"' };

describe('ObjectCache: collapsed forwarding', () => {
  let harness: CacheHarness;
  beforeEach(() => {
    harness = new CacheHarness();
  });

  describe('collapsed forwarding', () => {
    const MANY = 50;
    const sendMany = (request = {}): FakeExchange[] =>
      Array.from({ length: MANY }, () => harness.send(request));

    it('fetches once for a key that may be stored', () => {
      const exchanges = sendMany();
      expect(harness.pending.length).to.equal(1);
      harness.reply({ headers: FRESH, body: 'hello' });
      expect(exchanges.map(({ body }) => body)).to.deep.equal(Array<string>(MANY).fill('hello'));
      expect(harness.fetches).to.equal(1);
      expect(trickResultOf(exchanges[0]!)).to.equal('kmiss');
      expect(exchanges[1]!.sent).to.include({
        'x-trickster-result': 'engine=ObjectProxyCache; status=proxy-hit',
      });
      expect(exchanges[1]!.sent['cache-status']).to.match(/fwd=miss; collapsed/);
    });

    it('does not fetch again for what another thread has stored between the look and the claim', () => {
      const other = new CacheHarness();
      const claim = (): FlightClaim => {
        other.sendRequest({}, { headers: { ...FRESH, vary: 'accept' }, body: 'hello' });
        return OWN_CLAIM;
      };
      harness = new CacheHarness({ stores: new Map([['default', other.store]]), sharedTable: { claim } });
      expect(harness.send().body).to.equal('hello');
      expect(harness.fetches).to.equal(0);
    });

    for (const before of [1, 2, 3]) {
      it(`responds when another thread stores the first variant before look ${before}`, () => {
        const other = new CacheHarness();
        const response = { headers: { ...ETAG, vary: 'accept' }, body: 'hello' };
        const lookup = other.store.lookup.bind(other.store);
        let looks = 0;
        other.store.lookup = (key) => {
          if (++looks === before) other.sendRequest({}, response);
          return lookup(key);
        };
        harness = new CacheHarness({ stores: new Map([['default', other.store]]) });
        expect(harness.sendRequest({}, response)).to.include({ status: 200, body: 'hello' });
        expect(other.fetches).to.equal(1);
      });
    }

    it('serves each with its own condition and range', () => {
      harness.send();
      const conditional = harness.send({ headers: { 'if-none-match': '"a"' } });
      const part = harness.send({ headers: { range: 'bytes=0-0', 'if-none-match': '"z"' } });
      expect(harness.pending.length).to.equal(1);
      harness.reply({ headers: ETAG, body: 'hello' });
      expect(conditional.status).to.equal(304);
      expect([part.status, part.body]).to.deep.equal([206, 'h']);
    });

    it('lets everyone request what is not to be shared, and does not make the next ones wait', () => {
      const exchanges = sendMany();
      harness.reply({ headers: { 'cache-control': 'private' }, body: 'one' });
      expect(harness.pending.length).to.equal(MANY - 1);
      while (harness.pending.length > 0)
        harness.reply({ headers: { 'cache-control': 'private' }, body: 'own' });
      expect(exchanges.map(({ body }) => body)).to.deep.equal([
        'one',
        ...Array<string>(MANY - 1).fill('own'),
      ]);
      sendMany();
      expect(harness.pending.length, 'remembered').to.equal(MANY);
      harness.pending.length = 0;
      harness.pass(5_001);
      sendMany();
      expect(harness.pending.length, 'and forgotten').to.equal(1);
    });

    it('fetches again for another variant', () => {
      harness.send({ headers: { accept: 'a' } });
      const other = harness.send({ headers: { accept: 'b' } });
      harness.reply({ headers: { ...FRESH, vary: 'accept' }, body: 'A' });
      expect(other.head).to.equal(undefined);
      harness.reply({ headers: { ...FRESH, vary: 'accept' }, body: 'B' });
      expect(other.body).to.equal('B');
    });

    it('fetches each variant once', () => {
      const exchanges = Array.from({ length: 9 }, (_, index) =>
        harness.send({ headers: { accept: String(index % 3) } }),
      );
      for (const body of ['0', '1', '2']) harness.reply({ headers: { ...FRESH, vary: 'accept' }, body });
      expect(exchanges.map(({ body }) => body).join('')).to.equal('012012012');
      expect(harness.pending.length).to.equal(0);
    });

    it('lets nobody wait for a response that has to be validated each time', () => {
      const headers = { 'cache-control': 'no-cache', etag: '"a"' };
      sendMany();
      harness.reply({ headers, body: 'x' });
      expect(harness.pending.length).to.equal(MANY - 1);
      while (harness.pending.length > 0) harness.reply({ headers, body: 'x' });
      harness.pass(60_000);
      sendMany();
      expect(harness.pending.map(({ requests }) => requests.fields.get('if-none-match'))).to.deep.equal(
        Array(MANY).fill('"a"'),
      );
      expect(harness.reply({ status: 304 }).exchange.body).to.equal('x');
    });

    it('hands over when the leader is gone', () => {
      const [leader, ...others] = sendMany();
      const { tap } = harness.pending.shift()!;
      expect(tap.wantsRest(), 'others wait for it').to.equal(true);
      leader!.closed = true;
      others[0]!.closed = true;
      tap.onAbort();
      expect(harness.pending.map(({ exchange }) => exchange)).to.deep.equal([others[1]]);
      harness.reply({ headers: FRESH, body: 'hello' });
      expect(others.slice(1).every(({ body }) => body === 'hello')).to.equal(true);
      expect(others[0]!.head).to.equal(undefined);
    });

    it('hands over when the origin fails, and each failure is for one client', () => {
      const [first, second, third] = sendMany();
      harness.reply({ breaks: 'before' });
      expect(first!.refusedWith?.status).to.equal(502);
      harness.reply({ headers: FRESH, body: 'hello', breaks: 'within' });
      expect(second!.aborted).to.equal('truncated');
      harness.reply({ headers: FRESH, body: 'hello' });
      expect(third!.body).to.equal('hello');
      expect(harness.pending.length).to.equal(0);
    });

    it('keeps collapsing however many leaders the firewall blocks', () => {
      const requests = Array.from({ length: 8 }, () => harness.send());
      for (const blocked of requests.slice(0, 5)) {
        Object.assign(blocked, { checks: { refusal: { status: 403 } } });
        harness.pending.shift()!.tap.onAbort();
        expect(harness.pending).to.have.length(1);
      }
      harness.reply({ headers: FRESH, body: 'hello' });
      expect(requests.slice(5).map(({ body }) => body)).to.deep.equal(['hello', 'hello', 'hello']);
    });

    it('gives up when nobody waits any more', () => {
      const leader = harness.send();
      const { tap } = harness.pending.shift()!;
      expect(tap.wantsRest()).to.equal(false);
      leader.closed = true;
      tap.onAbort();
      harness.send();
      expect(harness.pending.length).to.equal(1);
    });

    it('waits as long as a request of its own would, and then sends that request', () => {
      const backend = { ...backendOf(), awaitHeadMs: 60_000 };
      const leader = harness.send({}, backend);
      const waiting = harness.send({}, backend);
      harness.pass(59_000);
      const late = harness.send({}, backend);
      expect(waiting.forwarded).to.equal(0);
      harness.pass(1_100);
      expect(waiting.forwarded).to.equal(1);
      harness.reply({ headers: FRESH, body: 'x' });
      expect([leader.body, late.body]).to.deep.equal(['x', 'x']);
      expect(harness.fetches).to.equal(2);
    });

    it('fetches once for all who reload', () => {
      harness.sendRequest({}, { headers: FRESH, body: 'old' });
      harness.pass(1_000);
      const exchanges = ['no-cache', 'max-age=0', 'no-cache'].map((directive) =>
        harness.send({ headers: { 'cache-control': directive } }),
      );
      const plain = harness.send();
      expect(plain.body, 'is fresh for who does not ask for more').to.equal('old');
      harness.pass(1_000);
      harness.reply({ headers: FRESH, body: 'new' });
      expect(exchanges.map(({ body }) => body)).to.deep.equal(['new', 'new', 'new']);
      expect(harness.fetches).to.equal(2);
    });

    it('lets every client fetch when one fetch after the other fails', () => {
      const exchanges = sendMany();
      for (let i = 0; i < 3; i++) {
        expect(harness.pending.length).to.equal(1);
        harness.reply({ status: 500, body: 'broken' });
      }
      expect(harness.pending.length).to.equal(MANY - 3);
      expect(exchanges.slice(0, 3).every(({ status }) => status === 500)).to.equal(true);
    });

    it('gives all who wait the stale response that stands in for an error', () => {
      harness.sendRequest(
        {},
        { headers: { ...ETAG, 'cache-control': 'max-age=60, stale-if-error=600' }, body: 'old' },
      );
      harness.pass(61_000);
      const exchanges = sendMany();
      harness.reply({ status: 503 });
      expect(exchanges.every(({ body }) => body === 'old')).to.equal(true);
      expect(harness.fetches).to.equal(2);
    });

    it('lets another client fetch when the client of the fetch does not read', () => {
      const [leader, next, last] = sendMany();
      const slow = harness.pending.shift()!;
      slow.tap.onHead(leader!, new PlainResponseHead(200, new FieldList(['cache-control', 'max-age=60']), 5));
      leader!.isHeldUp = true;
      harness.pass(100);
      expect(harness.pending.length, 'it may have begun just now').to.equal(0);
      harness.pass(1_100);
      expect(harness.pending.map(({ exchange }) => exchange)).to.deep.equal([next]);
      slow.tap.onAbort();
      expect(harness.pending.length, 'what becomes of it is of no importance').to.equal(1);
      harness.reply({ headers: FRESH, body: 'hello' });
      expect(last!.body).to.equal('hello');
    });

    it('shares a body that turns out too large with nobody', () => {
      harness = new CacheHarness({ maxObjectBytes: 10 });
      const exchanges = sendMany();
      harness.reply({ headers: { ...FRESH, 'x-chunked': '1' }, body: 'x'.repeat(50) });
      expect(harness.pending.length).to.equal(MANY - 1);
      while (harness.pending.length > 0) harness.reply({ body: 'y' });
      expect(exchanges[0]!.body.length).to.equal(50);
    });

    it('collapses validation, too', () => {
      harness.sendRequest({}, { headers: ETAG, body: 'hello' });
      harness.pass(61_000);
      const exchanges = sendMany();
      expect(harness.pending.length).to.equal(1);
      harness.reply({ status: 304, headers: FRESH });
      expect(exchanges.every(({ body }) => body === 'hello')).to.equal(true);
      expect(harness.fetches).to.equal(2);
    });
  });
});
