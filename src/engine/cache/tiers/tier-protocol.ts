/** The messages from the workers and the main thread to the thread of a second tier. */
import type { MessagePort } from 'node:worker_threads';

import { Topic } from '../../threads/message-bus.js';
import { ThreadMethod } from '../../threads/thread-channel.js';
import type { Purge } from '../stores/purge.js';
import type { TierAddress } from './lower-tier.js';
import type { TierState } from './tier-state.js';

/** Resolves with whether anything was loaded into memory. */
export const LOAD_FROM_TIER = new ThreadMethod<TierAddress, boolean>('recall');
export const PURGE = new ThreadMethod<Purge, undefined>('purge');
export const KEEP = new Topic<TierAddress>('keep');
export const REMOVE = new Topic<TierAddress>('remove');

/** The connection between a worker and the tier. */
export interface TierConnection {
  readonly port: MessagePort;
  /** The memory of a {@link ConnectionCounts}. */
  readonly counts: SharedArrayBuffer;
}

export const ATTACH = new ThreadMethod<TierConnection, undefined>('attach');
/** Releases the cache files for another process while this one is still serving. */
export const LEAVE = new ThreadMethod<undefined, undefined>('leave');
/** Published once a second. */
export const TIER_STATE = new Topic<TierState>('tier state');

const PURGES = 0;
const TAKEN = 1;
const CELLS = 2;

/** Counters that both ends of a connection must see before the corresponding message arrives. */
export class ConnectionCounts {
  readonly #cells: Int32Array;

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Int32Array(memory);
  }

  static create(): SharedArrayBuffer {
    return new SharedArrayBuffer(CELLS * Int32Array.BYTES_PER_ELEMENT);
  }

  /** The purges that the worker has started. The tier has received them or is about to. */
  get purges(): number {
    return Atomics.load(this.#cells, PURGES);
  }

  announcePurge(): void {
    Atomics.add(this.#cells, PURGES, 1);
  }

  /** The number of objects that were handed to the tier and have been processed. */
  get taken(): number {
    return Atomics.load(this.#cells, TAKEN);
  }

  take(): void {
    Atomics.add(this.#cells, TAKEN, 1);
  }
}
