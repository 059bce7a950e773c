import { setImmediate as nextTurn } from 'node:timers/promises';

import type { ConnectionCounts } from './tier-protocol.js';

/** A message between threads takes less than one event loop iteration, but a busy thread may take longer. */
const MAX_TURNS = 1_000;

interface Sender {
  readonly counts: ConnectionCounts;
  arrived: number;
}

/**
 * Tracks whether every purge that a worker started has arrived. A client may get its response from one worker
 * and request the old version from another while the purge is still in transit to this thread.
 */
export class PurgeArrivals {
  readonly #senders = new Set<Sender>();

  join(counts: ConnectionCounts): { readonly count: () => void; readonly leave: () => void } {
    const sender = { counts, arrived: counts.purges };
    this.#senders.add(sender);
    return {
      count: () => {
        sender.arrived = (sender.arrived + 1) | 0;
      },
      leave: () => this.#senders.delete(sender),
    };
  }

  /** Waits for the purges in transit. Resolves with false if that takes too long. */
  async complete(): Promise<boolean> {
    for (let turn = 0; turn < MAX_TURNS; turn++) {
      if (this.isComplete) return true;
      await nextTurn();
    }
    return false;
  }

  get isComplete(): boolean {
    for (const { counts, arrived } of this.#senders) if (counts.purges !== arrived) return false;
    return true;
  }
}
