import type { HandleOwner, TcpHandle } from './handle-bindings.js';
import { startWrite, type WriteContext } from './handle-callbacks.js';
import type { TlsLayer } from './handle-tls.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../transport.js';
import type { BatchedWriter, WriteBatch } from '../write-batch.js';

export interface OutputContext extends WriteContext {
  readonly batch: WriteBatch;
}

/**
 * The writing side of a connection. Data is queued while connecting, added to the write batch, or passed to the kernel
 * or OpenSSL.
 */
export class HandleOutput implements BatchedWriter {
  readonly #context: OutputContext;
  readonly #raw: TcpHandle;
  readonly #owner: HandleOwner;
  #tls: TlsLayer | undefined;
  /** The data written before the connection was established. */
  #early: Buffer[] | undefined;
  /** The number of bytes in the write batch of this event loop iteration. */
  #batched = 0;
  /** The number of writes that the kernel has not fully accepted. */
  #inFlight = 0;
  /** `onDrain` has yet to be called. */
  #owesDrain = false;

  constructor(context: OutputContext, raw: TcpHandle, owner: HandleOwner) {
    this.#context = context;
    this.#raw = raw;
    this.#owner = owner;
  }

  write(bytes: Buffer, more?: Buffer): WriteOutcome {
    const { batch } = this.#context;
    if (more === undefined && this.#isFree() && batch.add(this, bytes)) return this.#waits(bytes);
    return this.#writeNow(bytes, more);
  }

  writeConstant(bytes: Buffer): WriteOutcome {
    if (this.#isFree() && this.#context.batch.addConstant(this, bytes)) return this.#waits(bytes);
    return this.#writeNow(bytes);
  }

  writeBatched(buffer: Buffer, start: number, end: number): boolean {
    const bytes = end - start === buffer.length ? buffer : buffer.subarray(start, end);
    this.#batched -= bytes.length;
    if (this.#owner.closed) return true;
    const outcome = this.#write(bytes);
    if (this.#batched === 0) this.#owner.batchWritten();
    return outcome !== PENDING;
  }

  /** Passes the batched writes to the kernel now. */
  flush(): void {
    if (this.#batched > 0) this.#context.batch.flush();
  }

  /** Writes the data that was queued while connecting. Returns whether the connection is still open. */
  connected(): boolean {
    const early = this.#early ?? [];
    this.#early = undefined;
    return early.every((bytes) => this.#writePlain(bytes) !== FAILED);
  }

  /** Writes through OpenSSL from now on. */
  secure(layer: TlsLayer): void {
    this.#tls = layer;
    const early = this.#early;
    this.#early = undefined;
    if (early !== undefined) for (const bytes of early) layer.write(bytes);
  }

  /** A write to the kernel has completed. Returns whether it was the last one. */
  writeDone(): boolean {
    this.#inFlight--;
    return this.#inFlight === 0;
  }

  /** Returns whether `onDrain` must be called. If so, the caller is responsible for calling it. */
  takeDrain(): boolean {
    const owed = this.#owesDrain;
    this.#owesDrain = false;
    return owed;
  }

  /** A shutdown of the stream would come after everything that was written. */
  get mayShut(): boolean {
    if (this.#batched > 0 || this.#early !== undefined || !this.#owner.isConnected) return false;
    return this.#tls === undefined || this.#isFree();
  }

  /** No write is in progress. The TLS layer reports the completion of writes through OpenSSL. */
  get isDrained(): boolean {
    return this.#tls === undefined && this.#inFlight === 0;
  }

  /** The kernel has accepted all data, and no close alert has to be sent. */
  get isInKernel(): boolean {
    return this.isDrained && this.#batched === 0 && this.#early === undefined;
  }

  /** Whether the kernel or OpenSSL can accept bytes immediately. */
  #isFree(): boolean {
    const tls = this.#tls;
    return tls === undefined ? this.#owner.isConnected && this.#inFlight === 0 : tls.secured && tls.idle;
  }

  #waits(bytes: Buffer): WriteOutcome {
    this.#batched += bytes.length;
    return WRITTEN;
  }

  #writeNow(bytes: Buffer, more?: Buffer): WriteOutcome {
    this.flush();
    const outcome = this.#owner.closed ? FAILED : this.#write(bytes, more);
    if (outcome === PENDING) this.#owesDrain = true;
    return outcome;
  }

  #write(bytes: Buffer, more?: Buffer): WriteOutcome {
    if (this.#tls !== undefined) return this.#writeTls(this.#tls, bytes, more);
    if (this.#owner.isConnected) return this.#writePlain(bytes, more);
    (this.#early ??= []).push(bytes);
    if (more !== undefined) this.#early.push(more);
    return PENDING;
  }

  #writePlain(bytes: Buffer, more?: Buffer): WriteOutcome {
    const status = startWrite(this.#raw, this.#context, bytes, more);
    if (status === 0) return WRITTEN;
    if (status < 0 && !this.#owner.writeFailed(status)) return FAILED;
    this.#inFlight++;
    return PENDING;
  }

  #writeTls(tls: TlsLayer, bytes: Buffer, more?: Buffer): WriteOutcome {
    if (bytes.length === 0) return this.#owesDrain ? PENDING : WRITTEN;
    const status = tls.write(bytes, more);
    if (status === 1) return PENDING;
    if (status === 0) return WRITTEN;
    return this.#owner.writeFailed(status) ? PENDING : FAILED;
  }
}
