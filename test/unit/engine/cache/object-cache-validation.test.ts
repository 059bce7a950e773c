import { expect } from 'chai';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import {
  createFlightTable,
  SharedFlightTable,
} from '../../../../src/engine/cache/flights/shared-flight-table.js';
import { CacheHarness, START } from '../../../support/engine/cache-harness.js';
import { fieldsOf, trickResultOf } from '../../../support/engine/fake-exchange.js';
import { until } from '../../../support/until.js';

const FRESH = { 'cache-control': 'max-age=60' };
const ETAG = { ...FRESH, etag: '"a"' };

describe('ObjectCache: validation, HEAD and ranges', () => {
  let harness: CacheHarness;
  beforeEach(() => {
    harness = new CacheHarness();
  });

  describe('validation', () => {
    it('revalidates with the stored validators and renews what was stored', () => {
      const lastModified = new Date(START - 100_000).toUTCString();
      harness.sendRequest(
        {},
        {
          headers: { ...ETAG, 'last-modified': lastModified, 'x-foo': '1', 'content-type': 't' },
          body: 'hello',
        },
      );
      harness.pass(61_000);
      const exchange = harness.send();
      const { requests } = harness.pending[0]!;
      expect(fieldsOf(requests.fields)).to.deep.equal({
        'if-none-match': '"a"',
        'if-modified-since': lastModified,
      });
      harness.reply({
        status: 304,
        headers: {
          'cache-control': 'max-age=30',
          etag: 'W/"a"',
          'x-foo': '2',
          'x-new': '1',
          'content-length': '99',
          'content-encoding': 'gzip',
          'content-type': 'other',
        },
      });
      expect(exchange.status).to.equal(200);
      expect(exchange.body).to.equal('hello');
      expect(exchange.sent).to.include({
        'x-trickster-result': 'engine=ObjectProxyCache; status=rhit',
        'x-foo': '2',
        'x-new': '1',
        etag: 'W/"a"',
        'content-length': '5',
        'content-type': 't',
        age: '0',
      });
      expect(exchange.sent).to.not.have.property('content-encoding');
      harness.pass(20_000);
      const hit = harness.send();
      expect(trickResultOf(hit)).to.equal('hit');
      expect(hit.sent).to.include({ age: '20', 'x-foo': '2' });
    });

    it('renews it without the cookie of the 304', () => {
      const headers = { 'cache-control': 'max-age=1', etag: '"a"', 'x-foo': '1' };
      harness.sendRequest({}, { headers, body: 'x' });
      harness.pass(2_000);
      const own = harness.sendRequest({}, { status: 304, headers: { ...headers, 'set-cookie': 'sid=1' } });
      const hit = harness.send();
      expect([own.sent['set-cookie'], hit.sent['set-cookie'], trickResultOf(hit)]).to.deep.equal([
        'sid=1',
        undefined,
        'hit',
      ]);
    });

    it('stores no-cache, and validates it every time', () => {
      harness.sendRequest({}, { headers: { 'cache-control': 'no-cache', etag: '"a"' }, body: 'x' });
      expect(trickResultOf(harness.sendRequest({}, { status: 304 }))).to.equal('rhit');
      expect(trickResultOf(harness.sendRequest({}, { status: 304 }))).to.equal('rhit');
      expect(harness.fetches).to.equal(3);
    });

    it('replaces what is no longer current', () => {
      harness.sendRequest({}, { headers: ETAG, body: 'old' });
      harness.pass(61_000);
      const exchange = harness.sendRequest({}, { headers: { ...FRESH, etag: '"b"' }, body: 'new' });
      expect(exchange.body).to.equal('new');
      expect(exchange.sent['cache-status']).to.equal('trickster-gateway; fwd=stale; fwd-status=200; stored');
      expect(harness.send().body).to.equal('new');
      expect(harness.store.statistics.objects).to.equal(1);
    });

    it('drops what the origin withdraws', () => {
      harness.sendRequest({}, { headers: ETAG, body: 'old' });
      harness.pass(61_000);
      expect(
        harness.sendRequest({}, { status: 304, headers: { 'cache-control': 'no-store' } }).body,
      ).to.equal('old');
      expect(harness.store.statistics.objects).to.equal(0);
      harness.sendRequest({}, { headers: ETAG, body: 'old' });
      harness.pass(61_000);
      harness.sendRequest({}, { headers: { 'cache-control': 'no-store' }, body: 'secret' });
      expect(harness.store.statistics.objects).to.equal(0);
    });

    it('serves what was validated even when it was evicted meanwhile', () => {
      harness.sendRequest({}, { headers: ETAG, body: 'hello' });
      harness.pass(61_000);
      const exchange = harness.send();
      void harness.store.purge({ by: 'everything', isSoft: false, atMs: harness.nowMs });
      harness.reply({ status: 304 });
      expect(exchange.body).to.equal('hello');
    });

    it('serves client conditions from the store and on the way', () => {
      const headers = { 'if-none-match': '"a"' };
      const first = harness.send({ headers });
      expect(fieldsOf(harness.pending[0]!.requests.fields), 'the store needs the whole').to.deep.equal({});
      harness.reply({ headers: { ...ETAG, 'content-type': 'text/plain' }, body: 'hello' });
      expect(first.status).to.equal(304);
      expect(first.body).to.equal('');
      expect(trickResultOf(first)).to.equal('kmiss');
      const hit = harness.send({ headers });
      expect(hit.status).to.equal(304);
      expect(hit.sent).to.include({ etag: '"a"', 'cache-control': 'max-age=60', age: '0' });
      expect(hit.sent).to.not.have.any.keys('content-type', 'content-length');
      expect(harness.send({ headers: { 'if-none-match': '"z"' } }).status).to.equal(200);
      harness.pass(61_000);
      const renewed = harness.sendRequest({ headers }, { status: 304, headers: FRESH });
      expect(renewed.status).to.equal(304);
      expect(harness.sendRequest({}).body).to.equal('hello');
    });

    it('leaves other conditions to the origin', () => {
      harness.sendRequest({}, { headers: ETAG });
      const exchange = harness.send({ headers: { 'if-match': '"a"' } });
      expect(fieldsOf(harness.pending[0]!.requests.fields)).to.deep.equal({ 'if-match': '"a"' });
      harness.reply({ status: 412 });
      expect(trickResultOf(exchange)).to.equal('proxy-only');
    });
  });

  describe('request Cache-Control', () => {
    const cc = (value: string): object => ({ headers: { 'cache-control': value } });

    it('no-store is neither served from the store nor stored', () => {
      harness.sendRequest({}, { headers: FRESH, body: 'a' });
      const exchange = harness.sendRequest(cc('no-store'), { headers: FRESH, body: 'b' });
      expect(exchange.body).to.equal('b');
      expect(exchange.sent['cache-status']).to.match(/fwd=request/);
      expect(harness.send().body).to.equal('a');
    });

    it('no-cache and max-age=0 query the origin first', () => {
      harness.sendRequest({}, { headers: ETAG, body: 'a' });
      harness.pass(1_000);
      for (const value of ['no-cache', 'max-age=0']) {
        const exchange = harness.sendRequest(cc(value), { status: 304, headers: FRESH });
        expect(trickResultOf(exchange)).to.equal('rhit');
        harness.pass(1_000);
      }
      expect(
        trickResultOf(harness.sendRequest({ headers: { pragma: 'no-cache' } }, { headers: FRESH })),
      ).to.equal('kmiss');
      expect(trickResultOf(harness.send(cc('max-age=5')))).to.equal('hit');
    });

    it('only-if-cached', () => {
      const miss = harness.send(cc('only-if-cached'));
      expect(miss.refusedWith?.status).to.equal(504);
      harness.sendRequest({}, { headers: FRESH });
      expect(trickResultOf(harness.send(cc('only-if-cached')))).to.equal('hit');
    });
  });

  describe('HEAD', () => {
    it('is served from a stored GET, with its length and without a body', () => {
      harness.sendRequest({}, { headers: FRESH, body: 'hello' });
      const exchange = harness.send({ method: 'HEAD' });
      expect(trickResultOf(exchange)).to.equal('hit');
      expect(exchange.body).to.equal('');
      expect(exchange.sent['content-length']).to.equal('5');
    });

    it('never becomes the response to a GET', () => {
      harness.sendRequest({ method: 'HEAD' }, { headers: { ...FRESH, 'content-length': '5' } });
      const exchange = harness.sendRequest({}, { headers: FRESH, body: 'hello' });
      expect(exchange.body).to.equal('hello');
      expect(harness.fetches).to.equal(2);
    });

    it('shows that a stored GET is outdated, or renews it', () => {
      harness.sendRequest({}, { headers: ETAG, body: 'hello' });
      harness.pass(61_000);
      harness.sendRequest({ method: 'HEAD' }, { headers: { ...ETAG, 'content-length': '5' } });
      expect(trickResultOf(harness.send())).to.equal('hit');
      harness.pass(61_000);
      harness.sendRequest({ method: 'HEAD' }, { headers: { ...FRESH, etag: '"b"' } });
      expect(harness.store.statistics.objects).to.equal(0);
    });
  });

  describe('ranges', () => {
    const range = (value: string, rest: Record<string, string> = {}): object => ({
      headers: { range: value, ...rest },
    });
    beforeEach(() => {
      harness.sendRequest({}, { headers: { ...ETAG, 'content-type': 'text/plain' }, body: '0123456789' });
    });

    it('serves one range', () => {
      const exchange = harness.send(range('bytes=2-4'));
      expect(exchange.status).to.equal(206);
      expect(exchange.body).to.equal('234');
      expect(exchange.sent).to.include({
        'content-range': 'bytes 2-4/10',
        'content-length': '3',
        etag: '"a"',
      });
      expect(harness.send(range('bytes=-1')).body).to.equal('9');
    });

    it('serves several', () => {
      const exchange = harness.send(range('bytes=0-0,2-2'));
      expect(exchange.status).to.equal(206);
      const boundary =
        /^multipart\/byteranges; boundary=(\w+)$/.exec(exchange.sent['content-type'] ?? '')?.[1] ?? '';
      const part = (at: number): string =>
        `\r\n--${boundary}\r\nContent-Type: text/plain\r\nContent-Range: bytes ${at}-${at}/10\r\n\r\n${at}`;
      expect(exchange.body).to.equal(`${part(0)}${part(2)}\r\n--${boundary}--\r\n`);
      expect(exchange.sent['content-length']).to.equal(String(exchange.body.length));
    });

    it('refuses what is not there and ignores what is malformed or outdated', () => {
      const nothing = harness.send(range('bytes=10-'));
      expect(nothing.status).to.equal(416);
      expect(nothing.sent['content-range']).to.equal('bytes */10');
      expect(harness.send(range('bytes=5-2')).status).to.equal(200);
      expect(harness.send(range('bytes=0-1', { 'if-range': '"a"' })).status).to.equal(206);
      expect(harness.send(range('bytes=0-1', { 'if-range': '"z"' })).status).to.equal(200);
      expect(harness.send({ method: 'HEAD', ...range('bytes=0-1') }).status).to.equal(200);
      expect(harness.fetches).to.equal(1);
    });

    it('requests all of what may be small, and stores it', () => {
      const target = '/other';
      const part = harness.send({ target, ...range('bytes=1-2') });
      expect(fieldsOf(harness.pending[0]!.requests.fields)).to.deep.equal({ range: 'bytes=0-65535' });
      harness.reply({ status: 206, headers: { ...FRESH, 'content-range': 'bytes 0-3/4' }, body: 'abcd' });
      expect([part.status, part.body, part.sent['content-range']]).to.deep.equal([206, 'bc', 'bytes 1-2/4']);
      expect(harness.send({ target }).body).to.equal('abcd');
      expect(harness.pending.length).to.equal(0);
    });

    it('fetches a part once for all threads', async () => {
      const memory = createFlightTable();
      const stores = new Map([['default', harness.store]]);
      const threads = [0, 1].map(
        (thread) => new CacheHarness({ stores, sharedTable: new SharedFlightTable(memory, thread) }),
      );
      const target = '/film';
      const responses = threads.map((each) => each.send({ target, ...range('bytes=1-2') }));
      const [one, two] = threads;
      expect([one!.pending.length, two!.pending.length]).to.deep.equal([1, 0]);
      one!.reply({ status: 206, headers: { ...FRESH, 'content-range': 'bytes 0-3/4' }, body: 'abcd' });
      await until(() => responses.every(({ ended }) => ended));
      expect(responses.map(({ body }) => body)).to.deep.equal(['bc', 'bc']);
      expect(two!.fetches).to.equal(0);
    });

    it('leaves ranges to the backend when very many are being fetched', () => {
      const fields = { ...ETAG, 'content-range': 'bytes 0-65535/70000' };
      const open = Array.from({ length: 1024 }, (_, i) => {
        harness.send({ target: `/${i}`, ...range('bytes=1-2') });
        const { exchange, tap } = harness.pending.pop()!;
        tap.onHead(
          exchange,
          new PlainResponseHead(206, new FieldList(Object.entries(fields).flat()), 65_536),
        );
        return exchange;
      });
      harness.send({ target: '/more', ...range('bytes=1-2') });
      expect(harness.pending.at(-1)?.requests.fields.get('range')).to.equal('bytes=1-2');
      open[0]!.abandonFetch();
      harness.send({ target: '/new', ...range('bytes=1-2') });
      expect(harness.pending.at(-1)?.requests.fields.get('range')).to.equal('bytes=0-65535');
    });

    it('breaks off where the backend does, and stores nothing', () => {
      const target = '/other';
      const part = harness.send({ target, ...range('bytes=1-3') });
      const headers = { ...FRESH, 'content-range': 'bytes 0-3/4' };
      harness.reply({ status: 206, headers, body: 'abcd', breaks: 'within' });
      expect([part.status, part.body, part.aborted !== '']).to.deep.equal([206, 'b', true]);
      harness.send({ target });
      expect(harness.pending.length).to.equal(1);
    });

    for (const [name, headers, body] of [
      ['is not for the store', { 'content-range': 'bytes 0-3/4' }, 'abcd'],
      [
        'has no strong validator',
        { ...FRESH, 'content-range': 'bytes 0-65535/70000' },
        'abcd'.padEnd(65_536),
      ],
    ] as const) {
      it(`cuts the client's range out of a part that ${name}, without a second request`, () => {
        const target = '/other';
        const part = harness.send({ target, ...range('bytes=1-2') });
        harness.reply({ status: 206, headers: { ...headers, 'set-cookie': 'a=1' }, body });
        expect([part.status, part.body, part.ended]).to.deep.equal([206, 'bc', true]);
        expect(part.sent).to.include({ 'content-length': '2', 'set-cookie': 'a=1' });
        expect(part.sent['content-range']).to.match(/^bytes 1-2\//);
        harness.send({ target, ...range('bytes=0-1') });
        expect(harness.pending.map(({ requests }) => requests.fields.get('range'))).to.deep.equal([
          'bytes=0-1',
        ]);
      });
    }

    for (const [name, response] of [
      ['is another part', { headers: { ...FRESH, 'content-range': 'bytes 1-2/4' }, body: 'bc' }],
      ['has no length', { headers: { ...FRESH, 'content-range': 'bytes 0-3/*' }, body: 'abcd' }],
    ] as const) {
      it(`lets the backend serve a range when what it has ${name}`, async () => {
        const target = '/other';
        const part = harness.send({ target, ...range('bytes=0-1') });
        harness.reply({ status: 206, ...response });
        await until(() => harness.pending.length > 0);
        expect(fieldsOf(harness.pending[0]!.requests.fields)).to.deep.equal({ range: 'bytes=0-1' });
        harness.reply({ status: 206, headers: { ...FRESH, 'content-range': 'bytes 0-1/4' }, body: 'ab' });
        expect([part.status, part.body]).to.deep.equal([206, 'ab']);
        harness.send({ target, ...range('bytes=0-1') });
        expect(fieldsOf(harness.pending[0]!.requests.fields), 'remembered').to.deep.equal({
          range: 'bytes=0-1',
        });
      });
    }
  });
});
