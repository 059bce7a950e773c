import { constants, fstatSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import type { MemoryLease } from '../../../shared/util/memory-budget.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { Exchange, ResponseSource } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { WRITTEN } from '../../transport/transport.js';
import {
  BodyReference,
  type BodyState,
  BROKEN,
  COMPLETE,
  GROWING,
  HEARTBEAT_MS,
} from '../tiers/files/body-reference.js';
import { BlockChecksums } from '../tiers/files/checksums.js';
import type { TierAddress } from '../tiers/lower-tier.js';
import { CLOSE_FILE, FINISH_FILE, RESERVE_FILE, type ReservedFile } from '../tiers/tier-protocol.js';
import { type DiskFiles, MAX_QUEUED_BYTES } from './disk-files.js';
import { FileBodySource } from './file-body-source.js';

/** If one operation on the disk takes this long, the response continues without the cache. */
const MAX_STALL_MS = 8_000;
/** What a queued chunk costs beside its bytes. */
const CHUNK_OVERHEAD = 256;
/** Room is made as bytes arrive, so that a download that fails early evicts little. It grows by this factor. */
const GROWTH = 1.25;
const EMPTY = Buffer.alloc(0);

/** The object in memory that refers to the file. */
export interface FillTarget {
  readonly address: TierAddress;
  /** Lets other requests find the growing body. Returns the reference that they read, or undefined if they cannot. */
  share(reference: BodyReference): BodyReference | undefined;
  /** Further requests no longer find the growing body. */
  unshare(): void;
  /** Keeps the object from being evicted. */
  touch(): void;
  /** Returns whether the complete body is stored. */
  complete(reference: BodyReference): boolean;
  /** The shared reference is no longer updated. */
  release(isStored: boolean): void;
}

export interface FillTerms {
  readonly files: DiskFiles;
  readonly target: FillTarget;
  readonly memory: MemoryLease;
  /** Undefined if it is not known in advance. */
  readonly length: number | undefined;
  readonly maxBytes: number;
}

export interface FillEvents {
  /** Other requests can be served from the store. */
  onShared(): void;
  /** The body will not be stored. The client of the fetch still gets all of it. */
  onRefused(refusal: CacheReason): void;
}

/**
 * Writes a large response to a file while it arrives. All clients, also the one whose request fetches it, read that file at
 * their own pace, so only the disk can slow the download down.
 */
export class FileFill {
  isBehind = false;
  readonly #exchange: Exchange;
  readonly #terms: FillTerms;
  readonly #events: FillEvents;
  readonly #own = new BodyReference();
  #shared: BodyReference | undefined;
  #state: BodyState = GROWING;
  /** The bytes after `#written`. */
  readonly #queue: Buffer[] = [];
  #queued = 0;
  #received = 0;
  #written = 0;
  #hasEnded = false;
  #wake: (() => void) | undefined;
  #busySinceMs = Date.now();
  #client: FileBodySource | undefined;
  #hasClientLeft = false;
  readonly #heartbeat = setInterval(() => {
    if (Date.now() - this.#busySinceMs > MAX_STALL_MS) this.refuse('not-kept');
    else this.#announce();
    this.#terms.target.touch();
  }, HEARTBEAT_MS);

  constructor(exchange: Exchange, terms: FillTerms, events: FillEvents) {
    this.#exchange = exchange;
    this.#terms = terms;
    this.#events = events;
    this.#announce();
    void this.#run();
  }

  get isStoring(): boolean {
    return this.#state === GROWING;
  }

  /** Sends the response to the client of the fetch. */
  respond(head: ResponseHead): void {
    const source = this.#sourceFrom(0);
    source.proceed(this.#exchange.respondHead(head, new BodyChunk(), source));
  }

  /** Takes over a response that was relayed up to `offset`. */
  divert(offset: number): void {
    const source = this.#sourceFrom(offset);
    this.#exchange.divert(source);
    source.resume();
  }

  /** Further requests do not read along. The body is still stored if it is completed. */
  unshare(): void {
    this.#terms.target.unshare();
  }

  /** The client of the fetch has disconnected. */
  leave(): void {
    this.#hasClientLeft = true;
    this.#client?.cancel();
    this.#client = undefined;
  }

  /** Copies the bytes. */
  write(bytes: Buffer): void {
    if (this.#state === BROKEN && !this.#client) return;
    this.#queue.push(Buffer.from(bytes));
    this.#queued += bytes.length + CHUNK_OVERHEAD;
    this.#received += bytes.length;
    this.isBehind = this.#queued >= MAX_QUEUED_BYTES;
    if (this.#received > this.#terms.maxBytes) this.refuse('size');
    this.#notify();
  }

  end(): void {
    this.#hasEnded = true;
    this.#notify();
  }

  /** The backend's response is incomplete. */
  abort(): void {
    this.#stop(BROKEN);
    this.#terms.memory.release();
  }

  refuse(refusal: CacheReason): void {
    if (!this.isStoring) return;
    this.#stop(BROKEN);
    if (!this.#client) this.#dequeue(this.#queue.length);
    this.#events.onRefused(refusal);
  }

  async #run(): Promise<void> {
    const { files, target, length } = this.#terms;
    const { channel } = files;
    let reserved: ReservedFile | undefined;
    let handle: FileHandle | undefined;
    try {
      reserved = await channel?.call(RESERVE_FILE, { length: 0, file: undefined, announced: length });
      if (!reserved) throw new Error('no room');
      const { file, path } = reserved;
      handle = await open(path, constants.O_WRONLY | constants.O_APPEND);
      this.#own.locate({ file, offset: 0 });
      await this.#openForClient();
      this.#share();
      const checksums = await this.#writeAll(handle, file);
      if (!this.isStoring) return;
      this.#complete();
      await channel?.call(FINISH_FILE, { address: target.address, file, checksums });
    } catch {
      // The tier's thread reports lasting problems of the disk.
      this.refuse(reserved ? 'not-kept' : 'size');
    } finally {
      await handle?.close().catch(() => undefined);
      if (reserved) await channel?.call(CLOSE_FILE, reserved.file).catch(() => undefined);
    }
  }

  /** Written bytes leave the queue, so the client must have the file open before a failure can delete it. */
  async #openForClient(): Promise<void> {
    if ((await this.#client?.open()) === false) throw new Error('the file is gone');
  }

  #share(): void {
    if (this.isStoring) this.#shared = this.#terms.target.share(this.#own);
    if (this.#shared) this.#events.onShared();
  }

  async #writeAll(handle: FileHandle, file: number): Promise<Uint8Array> {
    const { files, length: announced, maxBytes } = this.#terms;
    const checksums = new BlockChecksums();
    let room = 0;
    while (await this.#hasMore()) {
      const batch = [...this.#queue];
      const end = this.#received;
      if (end > room) {
        room = Math.min(announced ?? maxBytes, Math.ceil(end * GROWTH));
        if (!(await files.channel?.call(RESERVE_FILE, { length: room, file, announced })))
          throw new Error('no room');
      }
      requireSize(handle, this.#written);
      const { bytesWritten } = await handle.writev(batch);
      if (this.#written + bytesWritten !== end) throw new Error('the disk is full');
      requireSize(handle, end);
      if (!this.isStoring) break;
      for (const bytes of batch) checksums.add(bytes);
      this.#written = end;
      this.#announce();
      this.#dequeue(batch.length);
    }
    requireSize(handle, this.#written);
    return checksums.finish();
  }

  async #hasMore(): Promise<boolean> {
    this.#busySinceMs = Infinity;
    while (this.isStoring && this.#queue.length === 0 && !this.#hasEnded)
      await new Promise<void>((resolve) => (this.#wake = resolve));
    this.#busySinceMs = Date.now();
    return this.isStoring && this.#queue.length > 0;
  }

  #complete(): void {
    const isStored = this.#terms.target.complete(BodyReference.of(this.#own, this.#written, COMPLETE));
    this.#stop(COMPLETE);
    if (isStored) this.#events.onShared();
    else this.#events.onRefused('not-kept');
    if (this.#hasClientLeft) this.#exchange.respondAbort('shared-fetch-failed', 'the client disconnected');
  }

  #stop(state: BodyState): void {
    if (!this.isStoring) return;
    const { target, memory } = this.#terms;
    this.#state = state;
    clearInterval(this.#heartbeat);
    this.#announce();
    this.#shared = undefined;
    target.release(state === COMPLETE);
    if (state === COMPLETE || !this.#client || this.#exchange.closed) memory.release();
    else this.#exchange.atEnd(memory.release.bind(memory));
    this.#notify();
  }

  /** The last byte waits until the response has ended, so that a client that has it finds the object complete. */
  #announce(): void {
    const available = this.isStoring
      ? Math.min(this.#written, (this.#terms.length ?? Infinity) - 1)
      : this.#written;
    this.#own.update(available, this.#state);
    this.#shared?.update(available, this.#state);
  }

  #notify(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }

  #dequeue(count: number): void {
    for (const { length } of this.#queue.splice(0, count)) this.#queued -= length + CHUNK_OVERHEAD;
    if (!this.isBehind || this.#queued >= MAX_QUEUED_BYTES) return;
    this.isBehind = false;
    // The backend's connection may be delivering a chunk right now.
    queueMicrotask(() => {
      this.#exchange.resumeBackend();
    });
  }

  #sourceFrom(first: number): FileBodySource {
    const { files, length = Infinity } = this.#terms;
    const body = {
      files,
      reference: this.#own,
      release: () => undefined,
      continueWith: (rest: { readonly first: number }) => this.#passThrough(rest.first),
    };
    return (this.#client = new FileBodySource(this.#exchange, body, [{ first, last: length - 1 }]));
  }

  /** After a failure of the disk, the client gets what was not written from the queue, and the backend waits for the client. */
  #passThrough(first: number): ResponseSource | undefined {
    if (this.#state !== BROKEN || first < this.#written) return undefined;
    const chunk = new BodyChunk();
    let at = this.#written;
    let isOver = false;
    const resume = (): void => {
      while (!isOver) {
        const [bytes = EMPTY] = this.#queue;
        const count = Math.min(1, this.#queue.length);
        // The end of a body with a length waits for the end of the backend's response, which may still fail.
        if (!this.#hasEnded && (count === 0 || at + bytes.length === this.#terms.length)) {
          this.#wake = resume;
          return;
        }
        this.#dequeue(count);
        isOver = this.#hasEnded && this.#queue.length === 0;
        chunk.set(bytes, Math.min(bytes.length, Math.max(0, first - at)), bytes.length, isOver);
        at += bytes.length;
        if ((chunk.length > 0 || isOver) && this.#exchange.respondData(chunk) !== WRITTEN) return;
      }
    };
    const cancel = (): void => {
      isOver = true;
    };
    return { resume, cancel };
  }
}

/** Clients would take bytes that are appended to a truncated file for those that were cut off. */
function requireSize({ fd }: FileHandle, size: number): void {
  if (fstatSync(fd).size !== size) throw new Error('another process has changed the file');
}
