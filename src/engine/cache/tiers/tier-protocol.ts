/** The messages from the workers and the main thread to the thread of a second tier. */
import type { MessagePort } from 'node:worker_threads';

import { Topic } from '../../base/threads/message-bus.js';
import { ThreadMethod } from '../../base/threads/thread-channel.js';
import type { Purge } from '../stores/purge.js';
import type { TierAddress } from './lower-tier.js';
import type { TierState } from './tier-state.js';

/** Resolves with whether anything was loaded into memory. */
export const LOAD_FROM_TIER = new ThreadMethod<TierAddress, boolean>('recall');
export const PURGE = new ThreadMethod<{ readonly purge: Purge; readonly serial: number }, undefined>('purge');
/** Memory has carried out the purge with this serial number. */
export const SCANNED = new Topic<number>('scanned');
export const KEEP = new Topic<TierAddress>('keep');
export const REMOVE = new Topic<TierAddress>('remove');

/** Lookups on disk block the thread, so in a batch the first would wait for the last. */
export function batchedMessages(isRedis: boolean): readonly string[] {
  return isRedis ? [KEEP.name, LOAD_FROM_TIER.name] : [KEEP.name];
}

/** `released`: another replica has ended its fetch. `alone`: waiting is pointless or took too long. */
export type LockResult = 'locked' | 'released' | 'alone';
export const LOCK_FETCH = new ThreadMethod<{ readonly key: string; readonly waitMs: number }, LockResult>(
  'lock fetch',
);
/** Takes effect when the objects of the URI that were handed to the tier before have been written. */
export const UNLOCK_FETCH = new ThreadMethod<TierAddress & { readonly isUncacheable: boolean }, undefined>(
  'unlock fetch',
);

export interface Reservation {
  readonly file: number | undefined;
  /** The room that is needed now. */
  readonly length: number;
  /** The length of the whole body, if it is known. */
  readonly announced: number | undefined;
}

export interface ReservedFile {
  readonly file: number;
  readonly path: string;
}

/** Resolves with the path of a file, which is not deleted before {@link CLOSE_FILE}; undefined if it must not be read. */
export const OPEN_FILE = new ThreadMethod<number, string | undefined>('open file');
export const CLOSE_FILE = new ThreadMethod<number, undefined>('close file');
/** Creates a file for a large body, which counts as opened, or lets `file` grow. Resolves with undefined without room. */
export const RESERVE_FILE = new ThreadMethod<Reservation, ReservedFile | undefined>('reserve file');
/** The file is complete. Resolves when the object that refers to it has been persisted. */
export const FINISH_FILE = new ThreadMethod<
  { readonly address: TierAddress; readonly file: number; readonly checksums: Uint8Array },
  undefined
>('finish file');
/** From the tier to a worker: close the file as soon as no response needs it. */
export const WITHDRAW_FILE = new ThreadMethod<number, undefined>('withdraw file');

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
const HAS_FILES = 2;
const CELLS = 3;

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

  /** Whether the disk tier's directory can be used now. */
  get hasFiles(): boolean {
    return Atomics.load(this.#cells, HAS_FILES) === 1;
  }

  set hasFiles(hasFiles: boolean) {
    Atomics.store(this.#cells, HAS_FILES, Number(hasFiles));
  }

  take(): void {
    Atomics.add(this.#cells, TAKEN, 1);
  }
}
