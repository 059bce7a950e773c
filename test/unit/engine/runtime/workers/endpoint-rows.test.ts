import { expect } from 'chai';

import { EndpointTable } from '../../../../../src/engine/backends/upstream/endpoint-table.js';
import { EndpointRows } from '../../../../../src/engine/runtime/workers/endpoint-rows.js';
import type { Upstream } from '../../../../../src/shared/ir/upstream.js';

describe('EndpointRows', () => {
  let rows: EndpointRows;

  beforeEach(() => {
    rows = new EndpointRows(new EndpointTable(EndpointTable.allocate(1, 64), 0));
  });

  const upstream = (ports: readonly number[], extra: Partial<Upstream> = {}): Upstream => ({
    key: 'u',
    protocol: 'http',
    endpoints: ports.map((port) => ({ address: '10.0.0.1', port })),
    connectTimeoutMs: 1,
    slowStartMs: 1_000,
    ...extra,
  });

  function serve(...upserts: Upstream[]): ReturnType<EndpointRows['assign']> {
    const delta = { upstreams: { upserts, removals: [] } };
    const assigned = rows.assign(delta);
    rows.settle(delta);
    return assigned;
  }

  it('keep what is known of endpoints that stay, whoever comes and goes', () => {
    const [[, before] = []] = serve(upstream([1, 2]));
    rows.stateOf('u', '10.0.0.1:2')!.setProbedOut(true);
    const [[, after] = []] = serve(upstream([2, 3]));
    expect(after![0]).to.equal(before![1]);
    expect(rows.stateOf('u', '10.0.0.1:2')!.isProbedOut).to.equal(true);
    expect(rows.stateOf('u', '10.0.0.1:1')).to.equal(undefined);
  });

  it('keep verdicts through an edit of the settings, unless nothing could revise them', () => {
    const ejection = { errors: 1, baseMs: 60_000, maxMs: 60_000, maxPercent: 50 };
    const times = { intervalMs: 1, timeoutMs: 1, failureThreshold: 1, recoveryThreshold: 1 };
    const watched = { ejection, health: { probe: { type: 'tcp' }, ...times } } as const;
    serve(upstream([1, 2, 3], { key: 'u~a', ...watched }));
    rows.stateOf('u~a', '10.0.0.1:1')!.setProbedOut(true);
    rows.stateOf('u~a', '10.0.0.1:2')!.eject(ejection);
    const outOf = (key: string, settings: Partial<Upstream>): readonly boolean[] => {
      serve(upstream([1, 2, 3], { key, ...settings }));
      return [...rows.statesOf(key).values()].map((state) => state.isProbedOut || state.ejectedForMs > 0);
    };
    expect(outOf('u~b', watched)).to.deep.equal([true, true, false]);
    expect(outOf('other~b', watched)).to.deep.equal([false, false, false]);
    expect(outOf('u~c', {})).to.deep.equal([false, false, false]);
  });

  it('let start slowly who comes later, and nobody of an upstream that is new', () => {
    serve(upstream([1]));
    expect(rows.stateOf('u', '10.0.0.1:1')!.warmth(60_000)).to.equal(1);
    serve(upstream([1, 2]));
    expect(rows.stateOf('u', '10.0.0.1:2')!.warmth(60_000)).to.equal(0.1);
    expect(rows.stateOf('u', '10.0.0.1:1')!.warmth(60_000)).to.equal(1);
  });

  it('are for watched upstreams only', () => {
    expect(serve(upstream([1], { slowStartMs: 0 }))).to.deep.equal([]);
    expect(serve(upstream([1]))).to.have.length(1);
  });

  it('forget what a refused revision would have had', () => {
    const serving = upstream([1, 2]);
    serve(serving);
    const refused = {
      upstreams: { upserts: [upstream([1, 3]), upstream([9], { key: 'new' })], removals: [] },
    };
    rows.assign(refused);
    rows.discard(refused, [serving]);
    expect([...rows.statesOf('u').keys()]).to.deep.equal(['10.0.0.1:1', '10.0.0.1:2']);
    expect(rows.statesOf('new').size).to.equal(0);
  });
});
