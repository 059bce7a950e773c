import { expect } from 'chai';

import { EndpointTable } from '../../../../../src/engine/backends/upstream/endpoint-table.js';
import { EndpointReport } from '../../../../../src/engine/backends/upstream/endpoint-report.js';
import { EndpointState } from '../../../../../src/engine/backends/upstream/endpoint-state.js';
import { EndpointStates } from '../../../../../src/engine/backends/upstream/endpoint-states.js';
import { WatchedEndpoints } from '../../../../../src/engine/backends/upstream/watched-endpoints.js';
import type { BackendSettings, Ejection } from '../../../../../src/shared/ir/upstream.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';
import { QUERY_HASH } from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';

const EJECTION: Ejection = { errors: 3, baseMs: 1_000, maxMs: 5_000, maxPercent: 50 };

interface Fake {
  readonly endpoint: { readonly address: string; readonly port: number };
}

describe('WatchedEndpoints', () => {
  let now: number;
  let sharedTable: EndpointTable;
  let states: EndpointState[];

  beforeEach(() => {
    now = 7_000_000;
    sharedTable = new EndpointTable(EndpointTable.allocate(2, 8), 0, () => now);
    states = [0, 1, 2, 3].map((row) => new EndpointState(sharedTable, row));
  });

  function watch(settings: BackendSettings, count = 4, leaving = -1) {
    const endpoints = new WatchedEndpoints<Fake>({
      settings,
      states: new EndpointStates(sharedTable),
      usesTable: false,
      now: () => now,
    });
    endpoints.replace(
      states.slice(0, count).map((state, port) => ({
        name: `10.0.0.1:${port}`,
        connector: { endpoint: { address: '10.0.0.1', port } },
        state,
        isLeaving: port === leaving,
      })),
    );
    const reports = states.map(
      (state) =>
        new EndpointReport(state, settings.ejection, (ejection) => {
          endpoints.eject(state, ejection);
        }),
    );
    const chosen = (preferred?: string): readonly number[] => {
      const ports = Array.from(
        { length: 12 },
        () => endpoints.choose(preferred, undefined, undefined)?.endpoint.port ?? -1,
      );
      return [...new Set(ports)].sort();
    };
    const fail = (index: number, times: number): void => {
      for (let time = 0; time < times; time++) reports[index]!.failed(5, 500);
    };
    return { chosen, fail, reports, endpoints };
  }

  it('leaves an endpoint that is about to end to its own sessions, as long as it is healthy', () => {
    const { chosen, fail } = watch({ ejection: EJECTION }, 3, 1);
    expect(chosen()).to.deep.equal([0, 2]);
    expect(chosen('10.0.0.1:1')).to.deep.equal([1]);
    fail(0, 3);
    expect(chosen()).to.deep.equal([2]);
    states[1]!.setProbedOut(true);
    expect(chosen('10.0.0.1:1')).to.deep.equal([2]);
  });

  it('ejects an endpoint that fails the configured number of times in a row, and none that succeeds in between', () => {
    const { chosen, fail, reports } = watch({ ejection: EJECTION });
    fail(1, 2);
    reports[1]!.succeeded(5);
    fail(1, 2);
    expect(chosen()).to.deep.equal([0, 1, 2, 3]);
    fail(1, 1);
    expect(chosen()).to.deep.equal([0, 2, 3]);
  });

  it('tries it again after a time that grows while it fails, and starts anew once it holds', () => {
    const { chosen, fail, reports } = watch({ ejection: EJECTION });
    fail(1, 3);
    for (const outMs of [1_000, 2_000, 4_000, 5_000, 5_000]) {
      now += outMs - 20;
      expect(chosen(), `within ${outMs} ms`).not.to.include(1);
      now += 20;
      expect(chosen(), `after ${outMs} ms`).to.include(1);
      fail(1, 1);
    }
    now += 5_000;
    expect(chosen()).to.include(1);
    now += 5_000;
    reports[1]!.succeeded(5);
    fail(1, 3);
    now += 1_000;
    expect(chosen()).to.include(1);
  });

  it('ejects no more than the share that may be out, and never an endpoint that is alone', () => {
    const { chosen, fail } = watch({ ejection: EJECTION });
    for (const index of [0, 1, 2, 3]) fail(index, 5);
    expect(chosen()).to.deep.equal([2, 3]);
    const alone = watch({ ejection: EJECTION }, 1);
    states[0]!.reset(true);
    alone.fail(0, 9);
    expect(alone.chosen()).to.deep.equal([0]);
    expect(states[0]!.ejectedForMs).to.equal(0);
  });

  it('counts a response that is too slow as an error', () => {
    const { chosen, reports } = watch({ ejection: { ...EJECTION, slowMs: 100 } });
    for (let time = 0; time < 3; time++) reports[0]!.succeeded(150);
    expect(chosen()).to.deep.equal([1, 2, 3]);
    expect(states[0]!.lastError).to.equal('too slow');
  });

  it('gives a session its endpoint only while that is well', () => {
    const { chosen } = watch({ slowStartMs: 1 });
    expect(chosen('10.0.0.1:2')).to.deep.equal([2]);
    states[2]!.setProbedOut(true);
    expect(chosen('10.0.0.1:2')).to.deep.equal([0, 1, 3]);
  });

  it('uses all when too few are left', () => {
    const { chosen } = watch({ panicPercent: 40, slowStartMs: 1 });
    states[0]!.setProbedOut(true);
    states[1]!.setProbedOut(true);
    expect(chosen()).to.deep.equal([2, 3]);
    states[2]!.setProbedOut(true);
    expect(chosen()).to.deep.equal([0, 1, 2, 3]);
  });

  it('forgets what a thread that has died had in flight', () => {
    const other = new EndpointTable(sharedTable.memory, 1, () => now);
    new EndpointState(other, 0).begin();
    states[0]!.begin();
    expect(states[0]!.inFlight).to.equal(2);
    sharedTable.forget(1);
    expect(states[0]!.inFlight).to.equal(1);
  });

  it('balances range queries like other requests under slow start', () => {
    const { client, request } = new FakeExchange();
    const spread = (settings: BackendSettings): number => {
      const { endpoints } = watch(settings);
      return new Set(
        Array.from({ length: 100 }, () =>
          endpoints.choose(undefined, undefined, {
            client,
            request,
            slots: { slot: QUERY_HASH, value: 1, next: undefined },
          }),
        ),
      ).size;
    };
    expect(spread({})).to.equal(1);
    expect(spread({ slowStartMs: 10_000 })).to.be.above(1);
  });
});
