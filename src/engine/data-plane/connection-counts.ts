import type { TrafficCounters } from '../../shared/telemetry/traffic-counters.js';
import type { StreamCounts } from '../l4/relay-services.js';
import type { ConnectionCounts } from '../listeners/connection-acceptor.js';
import type { TrafficObserver } from './traffic-observer.js';

/**
 * Counts connections of listeners in shared memory.
 *
 * @param all counters of every worker, this one's first.
 */
export function connectionCounts(
  all: readonly [TrafficCounters, ...TrafficCounters[]],
  observer: TrafficObserver,
): ConnectionCounts & StreamCounts {
  const [counters] = all;
  return {
    bytes: (listener: string) => counters.byteCells(observer.rowOf(listener)),
    active: (listener: string) => {
      const row = observer.rowOf(listener);
      return sum(all.map((each) => each.openConnections(row)));
    },
    opened: (listener: string) => {
      const row = observer.rowOf(listener);
      counters.countConnection(row, 'connectionsAccepted', 1);
      counters.addOpenConnections(row, 1);
    },
    passedOn: (listener: string) => {
      counters.addOpenConnections(observer.rowOf(listener), 1);
    },
    closed: (listener: string) => {
      counters.addOpenConnections(observer.rowOf(listener), -1);
    },
    refused: (listener: string) => {
      counters.countConnection(observer.rowOf(listener), 'connectionsRefused', 1);
    },
    handshakeFailed: (listener: string) => {
      counters.countConnection(observer.rowOf(listener), 'handshakesFailed', 1);
    },
  };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
