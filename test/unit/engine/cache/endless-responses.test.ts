import { expect } from 'chai';
import { BodyChunk } from '../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { CacheHarness, type PendingFetch } from '../../../support/engine/cache-harness.js';

const FRESH = { 'cache-control': 'max-age=600' };

/** The backend sends a head and some bytes, and keeps the response open. */
function open(harness: CacheHarness, type: string): PendingFetch & { readonly head: PlainResponseHead } {
  const fetch = harness.pending.shift()!;
  const head = new PlainResponseHead(
    200,
    new FieldList(['cache-control', 'max-age=600', 'content-type', type]),
  );
  fetch.tap.onHead(fetch.exchange, head);
  fetch.tap.onData(new BodyChunk().set(Buffer.from('tick'), 0, 4, false));
  return { ...fetch, head };
}

describe('endless responses', () => {
  it('are neither stored nor waited for if their content type is a stream', () => {
    const harness = new CacheHarness();
    harness.send();
    harness.send();
    const { head, tap } = open(harness, 'Text/Event-Stream; charset=utf-8');
    expect(head.fields.get('cache-status')).to.include('detail=stream');
    expect(harness.fetches).to.equal(2);
    expect(tap.wantsRest()).to.equal(false);
    expect(harness.store.statistics.bytes).to.equal(0);
  });

  it('are not waited for by a client that requests events', () => {
    const harness = new CacheHarness();
    for (let client = 0; client < 3; client++) harness.send({ headers: { accept: 'text/event-stream' } });
    expect(harness.fetches).to.equal(3);
  });

  it('of any other type release those who wait after 3 s, and later clients do not wait', () => {
    const harness = new CacheHarness();
    harness.send();
    harness.send();
    const { exchange } = open(harness, 'application/json');
    harness.pass(2_900);
    expect(harness.fetches).to.equal(1);
    harness.pass(200);
    expect(harness.fetches).to.equal(2);
    expect(exchange.isFetchAbandoned).to.equal(false);
    harness.pass(30_000);
    harness.send();
    harness.send();
    expect(harness.fetches).to.equal(4);
  });

  it('give their room in the store back after a minute', () => {
    const harness = new CacheHarness();
    harness.send();
    const { tap } = open(harness, 'application/json');
    harness.pass(3_100);
    expect(harness.store.statistics.bytes).to.be.above(0);
    harness.pass(57_100);
    expect(harness.store.statistics.bytes).to.equal(0);
    tap.onEnd(undefined);
    expect(harness.store.statistics.objects).to.equal(0);
  });

  it('do not outlive their client, whenever it leaves', () => {
    for (const type of ['text/event-stream', 'application/json']) {
      const harness = new CacheHarness();
      harness.send();
      harness.send();
      expect(harness.pending[0]?.tap.wantsRest()).to.equal(true);
      const { exchange } = open(harness, type);
      harness.pass(3_100);
      expect(exchange.isFetchAbandoned, type).to.equal(true);
      const second = open(harness, type);
      harness.pass(3_100);
      expect(second.tap.wantsRest(), type).to.equal(false);
    }
  });

  it('end a revalidation in the background', () => {
    const harness = new CacheHarness();
    harness.sendRequest(
      {},
      { headers: { 'cache-control': 'max-age=1, stale-while-revalidate=60' }, body: 'x' },
    );
    harness.pass(2_000);
    harness.send();
    expect(open(harness, 'text/event-stream').exchange.isFetchAbandoned).to.equal(true);
  });
});

describe('slow responses of unknown length', () => {
  it('are stored when they end', () => {
    const harness = new CacheHarness();
    harness.send();
    const { tap } = open(harness, 'text/html');
    harness.pass(10_000);
    tap.onEnd(undefined);
    expect(harness.send().body).to.equal('tick');
  });

  it('stay one fetch if an earlier response has ended, or if the policy allows the time', () => {
    const refreshing = new CacheHarness();
    refreshing.sendRequest({}, { headers: FRESH, body: 'x' });
    refreshing.pass(601_000);
    for (const harness of [refreshing, new CacheHarness({ policy: { collapseWaitMs: 20_000 } })]) {
      harness.send();
      const waiting = harness.send();
      const { tap } = open(harness, 'text/html');
      harness.pass(10_000);
      tap.onEnd(undefined);
      expect(waiting.body).to.equal('tick');
    }
  });
});
