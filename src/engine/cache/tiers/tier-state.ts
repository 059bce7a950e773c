import { Topic } from '../../base/threads/message-bus.js';

export interface TierUsage {
  /** Undefined if the backing does not count its objects. */
  readonly objects: number | undefined;
  readonly bytes: number | undefined;
  readonly maxBytes: number | undefined;
  readonly evictions: number;
}

/** The operations, named as in Trickster's metrics. */
type TierOperation = 'get' | 'set' | 'del' | 'purge';
type OperationStatus = 'hit' | 'miss' | 'ok' | 'error';

export interface OperationCount {
  readonly operation: TierOperation;
  readonly status: OperationStatus;
  readonly objects: number;
  readonly bytes: number;
}

/** A tier's cumulative counters and current contents. */
export interface TierState {
  readonly cache: string;
  readonly provider: string;
  readonly usage: TierUsage;
  /** The current failure of the tier with its cause; absent while the tier is healthy. */
  readonly problem?: string;
  /** The problem is that another process has locked the tier's file. */
  readonly isLocked?: boolean | undefined;
  readonly operations: readonly OperationCount[];
}

/** The state of a cache's memory. It is published on change, at most once a second. */
export const MEMORY_STATE = new Topic<TierState>('memory of a cache');

export class OperationCounts {
  readonly #counts = new Map<string, OperationCount>();

  count(operation: TierOperation, status: OperationStatus, bytes = 0): void {
    const name = `${operation} ${status}`;
    const before = this.#counts.get(name) ?? { operation, status, objects: 0, bytes: 0 };
    this.#counts.set(name, { ...before, objects: before.objects + 1, bytes: before.bytes + bytes });
  }

  all(): readonly OperationCount[] {
    return [...this.#counts.values()];
  }
}
