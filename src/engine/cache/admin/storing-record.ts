import type { StoringState } from '../../../shared/ir/storing-state.js';
import type { BackendEntry, RuleEntry } from '../../pipeline/exchange/exchange.js';
import { Topic } from '../../base/threads/message-bus.js';

/** What a worker has observed since its last report. */
export interface StoringUpdate extends Omit<StoringState, 'refusal'> {
  readonly isStored: boolean;
  readonly refusals: ReadonlyMap<string, number>;
}

export const STORING = new Topic<StoringUpdate>('storing');

/**
 * Records whether any response of a backend was ever stored, and if not, why. It reports at the first,
 * second, fourth, eighth … response that was not stored, and once when one is. After that it costs nothing.
 */
export class StoringRecord {
  readonly #location: Omit<StoringState, 'refusal'>;
  readonly #notify: (update: StoringUpdate) => void;
  #refusals = new Map<string, number>();
  #refused = 0;
  #isStored = false;

  constructor(
    { route, index, name }: RuleEntry,
    backend: BackendEntry,
    notify: (update: StoringUpdate) => void,
  ) {
    this.#location = { route, ruleIndex: index, ruleName: name, upstream: backend.upstream?.key ?? '' };
    this.#notify = notify;
  }

  recordStored(): void {
    if (this.#isStored) return;
    this.#isStored = true;
    this.#publish();
  }

  recordRefusal(word: string): void {
    if (this.#isStored) return;
    this.#refusals.set(word, (this.#refusals.get(word) ?? 0) + 1);
    this.#refused++;
    const isPowerOfTwo = (this.#refused & (this.#refused - 1)) === 0;
    if (isPowerOfTwo) this.#publish();
  }

  #publish(): void {
    this.#notify({ ...this.#location, isStored: this.#isStored, refusals: this.#refusals });
    this.#refusals = new Map();
  }
}
