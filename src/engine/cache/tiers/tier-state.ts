import { Topic } from '../../threads/message-bus.js';
import type { TierUsage } from './tier-backing.js';

/** In Trickster's words, for metrics. */
type TierOperation = 'get' | 'set' | 'del' | 'purge';
type OperationStatus = 'hit' | 'miss' | 'ok' | 'error';

export interface OperationCount {
  readonly operation: TierOperation;
  readonly status: OperationStatus;
  readonly objects: number;
  readonly bytes: number;
}

/** What a tier has done since it began, and what it holds. */
export interface TierState {
  readonly cache: string;
  readonly provider: string;
  readonly usage: TierUsage;
  /** The current failure of the tier with its cause; absent while the tier is healthy. */
  readonly problem?: string;
  readonly operations: readonly OperationCount[];
}

/** Of the memory of a cache; published at most once a second, when it has changed. */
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
