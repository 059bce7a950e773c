import type { OutgoingHttpHeaders } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

import { expect } from 'chai';

import { MAX_DECODED_ROWS } from '../../../src/engine/time-series/row-limit.js';
import type { CachePolicy } from '../../../src/shared/ir/cache-policy.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { once, until } from '../../support/until.js';

const TOP = 'SELECT url, count() FROM m WHERE ts > now() - 60 GROUP BY url';

function clickhouse(workers: number, policy: Partial<CachePolicy>) {
  const state = {
    received: [] as string[],
    held: undefined as (() => void)[] | undefined,
    headers: {},
    body: 'a\t1\n',
  };
  const pool = new CachingPool({
    workers,
    policy: { provider: 'clickhouse', ...policy },
    origin: (request, response) => {
      void text(request).then((query) => {
        state.received.push(query);
        const respond = (): void => void response.writeHead(200, state.headers).end(state.body);
        if (state.held) state.held.push(respond);
        else respond();
      });
    },
  });
  const send = (body: string, headers: OutgoingHttpHeaders = {}) =>
    pool.sendRequest(body === TOP ? `/?query_id=${Math.random()}` : '/', { method: 'POST', body, headers });
  const seen = async (): Promise<number> =>
    (await pool.pool.queries())
      .flatMap(({ passed }) => passed)
      .reduce((sum, { requests }) => sum + requests, 0);
  before(() => pool.start());
  after(() => pool.close());
  beforeEach(() => Object.assign(state, { received: [], headers: {}, body: 'a\t1\n' }));
  /** Sends six requests, which the backend holds until the gateway has seen them all. */
  const sendTogether = async (
    body: string,
    headersOf: (index: number) => OutgoingHttpHeaders = () => ({}),
  ) => {
    const before = await seen();
    const held: (() => void)[] = (state.held = []);
    const responses = Array.from({ length: 6 }, (_, index) => send(body, headersOf(index)));
    await until(async () => (await seen()) === before + 6);
    state.held = undefined;
    for (const respond of held) respond();
    return Promise.all(responses);
  };
  return { pool, state, send, sendTogether };
}

describe('queries that cannot be split', function () {
  this.timeout(60_000);

  describe('while a refused policy turns caching off', () => {
    const { state, send } = clickhouse(1, {
      handler: 'proxy',
      keepsQueryLimits: true,
      maxQueryRangeMs: 86_400_000,
      passThroughTtlMs: 60_000,
    });

    it('are subject to maxQueryRange, and are not stored', async () => {
      const year = 'SELECT * FROM m WHERE ts > now() - INTERVAL 365 DAY FORMAT Native';
      const long = TOP + ' '.repeat(100_000);
      expect((await send(year)).status).to.equal(400);
      for (const query of [TOP, TOP, long]) expect((await send(query)).status).to.equal(200);
      expect(state.received).to.deep.equal([TOP, TOP, long]);
    });
  });

  describe('by default', () => {
    const { state, send, sendTogether } = clickhouse(1, { maxQueryRangeMs: 86_400_000 });

    it('are not shared, because a running query may predate a write', async () => {
      await sendTogether(TOP);
      expect(state.received).to.have.length(6);
    });

    it('are subject to maxQueryRange, also if the request bypasses the cache', async () => {
      const year = 'SELECT * FROM m WHERE ts > now() - INTERVAL 365 DAY FORMAT Native';
      for (const headers of [{}, { 'cache-control': 'no-store' }]) {
        expect((await send(year, headers)).status).to.equal(400);
        expect((await send(TOP, headers)).status).to.equal(200);
      }
      expect(state.received).to.deep.equal([TOP, TOP]);
    });

    it('include one whose LIMIT leaves out too many rows, after one bounded attempt', async () => {
      const query =
        'SELECT toStartOfMinute(ts) AS t, url FROM m WHERE ts >= toDateTime(60) AND ts < toDateTime(120) GROUP BY t, url ORDER BY t, url LIMIT 10';
      state.body = 'a\t60\n'.repeat(1001);
      await send(query);
      expect((await send(query)).headers['cache-status']).to.include('detail=row-budget');
      expect(state.received.map((sent) => /LIMIT (\d+)/.exec(sent)?.[1])).to.deep.equal(['1001', '10', '10']);
    });

    it("include one with too many rows, whose client gets the backend's own response", async () => {
      const query =
        'SELECT toStartOfMinute(ts) AS t, url FROM m WHERE ts >= toDateTime(60) AND ts < toDateTime(120) GROUP BY t, url ORDER BY t, url';
      state.body = 'a\t60\n'.repeat(MAX_DECODED_ROWS + 1);
      const { headers, body } = await send(query);
      expect(headers['cache-status']).to.include('detail=too-many-rows');
      expect(body.length).to.equal(state.body.length);
      expect(state.received.at(-1)).to.equal(query);
    });

    it('do not include a stored short window of a query whose long window has too many rows', async () => {
      const upTo = (end: number): string =>
        `SELECT toStartOfMinute(ts) AS t, url FROM n WHERE ts >= toDateTime(60) AND ts < toDateTime(${end}) GROUP BY t, url ORDER BY t, url`;
      state.body = 'a\t60\n';
      await send(upTo(120));
      // Only the sum of the stored and the fetched rows is too large.
      state.body = 'a\t120\n'.repeat(MAX_DECODED_ROWS);
      for (const most of [2, 1, 1]) {
        state.received = [];
        expect((await send(upTo(180))).headers['cache-status']).to.include('detail=too-many-rows');
        expect((await send(upTo(120))).body).to.equal('a\n');
        expect(state.received.length).to.be.at.most(most);
      }
      expect(state.received).to.deep.equal([upTo(180)]);
    });
  });

  describe('with unknownRange: Reject', () => {
    const { state, send } = clickhouse(1, { maxQueryRangeMs: 86_400_000, rejectsUnknownRange: true });

    it('are forwarded with a large body only if they write', async () => {
      const rows = '(1),'.repeat(50_000);
      expect((await send(`/* job */ INSERT INTO m VALUES ${rows}`)).status).to.equal(200);
      expect((await send(`SELECT 1 FROM m WHERE ts > now() - 60 OR a = '${rows}'`)).status).to.equal(400);
      expect(state.received).to.deep.equal([`/* job */ INSERT INTO m VALUES ${rows}`]);
    });
  });

  describe('with passThroughTTL', () => {
    const { pool, state, send, sendTogether } = clickhouse(2, { passThroughTtlMs: 600_000 });

    it('are never collapsed if they write, or the client sends no-cache', async () => {
      await sendTogether('INSERT INTO m SELECT 1');
      await sendTogether(`${TOP} LIMIT 3`, () => ({ 'cache-control': 'no-cache' }));
      expect(state.received).to.have.length(12);
    });

    it('are not shared between users', async () => {
      await sendTogether(TOP, (index) => ({ 'x-clickhouse-user': `user${index % 2}` }));
      expect(state.received).to.have.length(2);
    });

    it('do not share a private response', async () => {
      state.headers = { 'cache-control': 'private' };
      await sendTogether(`${TOP} LIMIT 1`);
      expect(state.received).to.have.length(6);
    });

    it('do not wait for a client that has stopped reading', async () => {
      const query = `${TOP} LIMIT 4`;
      state.body = 'a'.repeat(8_000_000);
      const slow = connect(pool.port, '127.0.0.1');
      try {
        slow.write(`POST / HTTP/1.1\r\nhost: a.test\r\ncontent-length: ${query.length}\r\n\r\n${query}`);
        await once(slow, 'readable');
        const { body, headers } = await send(query);
        expect(body).to.have.length(state.body.length);
        // The request was sent itself, instead of getting the response of a repeated fetch.
        expect(headers['cache-status']).to.include('fwd=bypass');
      } finally {
        slow.destroy();
      }
    });

    it('are fetched once for all workers, and cached with the headers that describe them', async () => {
      state.headers = { 'x-clickhouse-timezone': 'Asia/Tokyo' };
      await sendTogether(TOP);
      expect((await send(TOP)).headers).to.include(state.headers);
      expect(state.received).to.deep.equal([TOP]);
    });

    it('are never cached if they write, or fail after their first rows', async () => {
      for (const time of [1, 2])
        expect((await send('INSERT INTO m SELECT 1')).status, String(time)).to.equal(200);
      state.body = 'a\t1\nCode: 241. DB::Exception: Memory limit exceeded';
      for (const time of [1, 2])
        expect((await send(`${TOP} LIMIT 2`)).body, String(time)).to.equal(state.body);
      expect(state.received).to.have.length(4);
    });
  });
});
