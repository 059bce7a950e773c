import { MemoryLease } from '../../../shared/util/memory-budget.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { INTERCEPT, type TapVerdict } from '../../pipeline/exchange/steps/step-outcome.js';
import type { Exchange, ResponseTap } from '../../pipeline/exchange/exchange.js';
import type { Fetch, FetchServices } from '../fetch/fetch.js';
import { type ProgressHandler, ProgressWatch } from '../fetch/progress-watch.js';
import { STORED } from '../flights/flight-table.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import { ArrivingSlice } from './held-slice.js';
import { sliceAt, sliceBytesOf } from './sliced-response.js';
import type { StoredSlices } from './stored-slices.js';

/** Requests in other workers wait for a span for about this long. Then they fetch what is left themselves. */
const AWAITED_MS = 500;

export interface SpanReader {
  /** More bytes have arrived, or the span has stalled or failed. */
  onProgress(): void;
  /** A slice that the reader may want is complete, and could not be stored. */
  keep(slice: ArrivingSlice): void;
}

interface SpanTerms {
  readonly range: ByteRange;
  /** Undefined if the response is not stored, and is only for the client of the fetch. */
  readonly slices: StoredSlices | undefined;
  /** Called once no further request may come to depend on the span. */
  readonly onWithdrawn: (span: Span) => void;
}

/**
 * The body of one backend response with consecutive slices. It receives a slice at the backend's pace and stores it, and
 * pauses between slices until a reader needs the next. Because the response is open before a client gets its head, the
 * download no longer depends on which endpoint a later request would reach.
 */
export class Span implements ResponseTap, ProgressHandler {
  readonly isPaused = false;
  isBehind = false;
  /** The backend has stopped sending. Only the client of the fetch keeps waiting for it. */
  isStalled = false;
  readonly #fetch: Fetch;
  readonly #exchange: Exchange;
  readonly #terms: SpanTerms;
  readonly #now: () => number;
  readonly #openedAtMs: number;
  readonly #watch: ProgressWatch;
  readonly #memory: MemoryLease;
  readonly #readers = new Set<SpanReader>();
  /** Received bytes that belong to no slice yet. The backend is paused while there are any. */
  readonly #queue: Buffer[] = [];
  #arriving: ArrivingSlice | undefined;
  /** The offset of the first slice that has not been started. */
  #next: number;
  /** The slices that start up to this offset are received without a pause. */
  #wanted: number;
  #isPumping = false;
  #isBackendOpen = true;
  #isOver = false;

  constructor(fetch: Fetch, { now, timers }: FetchServices, exchange: Exchange, terms: SpanTerms) {
    const { plan } = fetch.request;
    this.#fetch = fetch;
    this.#exchange = exchange;
    this.#terms = terms;
    this.#now = now;
    this.#openedAtMs = now();
    this.#watch = new ProgressWatch(timers, this, plan.policy.collapseWaitMs);
    this.#memory = new MemoryLease('ranges', plan.namespace);
    this.#next = terms.range.first;
    // A slice that is not stored would be lost if it arrived before its reader needs it.
    this.#wanted = terms.slices ? this.#next : -1;
    this.#watch.progress();
    exchange.tap = this;
    exchange.separateFetch();
  }

  /** The offset of the first slice that can still be read. */
  get position(): number {
    return this.#arriving?.first ?? this.#next;
  }

  covers({ first, last }: ByteRange): boolean {
    return !this.#isOver && first >= this.position && last <= this.#terms.range.last;
  }

  /** Whether the span has fetched this byte, or will. */
  includes(offset: number): boolean {
    return offset >= this.#terms.range.first && offset <= this.#terms.range.last;
  }

  join(reader: SpanReader): void {
    this.#readers.add(reader);
  }

  leave(reader: SpanReader): void {
    this.#readers.delete(reader);
    // A slice that is arriving is still worth storing.
    const isWorthIt = this.#wanted >= this.position && this.#terms.slices !== undefined && !this.isStalled;
    if (this.#readers.size === 0 && !isWorthIt) this.#close();
  }

  /** Returns the slice with this offset if it is arriving. Otherwise the readers are notified when it starts. */
  demand(offset: number): ArrivingSlice | undefined {
    const slice = this.#arriving;
    if (slice && offset < slice.first + slice.body.length) return slice;
    if (offset <= this.#wanted) return undefined;
    this.#wanted = offset;
    // The reader must have returned before it is notified.
    queueMicrotask(() => {
      this.#pump();
    });
    return undefined;
  }

  onHead(): TapVerdict {
    return INTERCEPT;
  }

  onData(chunk: BodyChunk): void {
    if (this.#isOver || chunk.length === 0) return;
    const bytes = chunk.view();
    this.#queue.push(bytes);
    this.#pump();
    // The chunk's buffer is reused after this call.
    const left = this.#queue.pop();
    if (left) this.#queue.push(Buffer.from(left));
  }

  onEnd(): void {
    this.#isBackendOpen = false;
    this.#pump();
  }

  onAbort(): void {
    this.onEnd();
  }

  onFailure(): boolean {
    return false;
  }

  wantsRest(): boolean {
    return !this.#isOver;
  }

  onStall(): void {
    this.isStalled = true;
    this.#terms.onWithdrawn(this);
    this.#fetch.handOver();
    this.#notify();
    if (this.#readers.size === 0) this.#close();
  }

  onDead(): void {
    // Nobody but the client of the fetch is left, and it decides how long to wait.
  }

  #pump(): void {
    if (this.#isPumping || this.#isOver) return;
    this.#isPumping = true;
    while (this.#takeBytes());
    this.#isPumping = false;
    this.#regulate();
  }

  /** Moves queued bytes into the slice that is arriving. Returns false if there are none, or no slice is wanted. */
  #takeBytes(): boolean {
    const [bytes] = this.#queue;
    const slice = bytes && !this.#isOver ? (this.#arriving ?? this.#beginSlice()) : undefined;
    if (!bytes || !slice) return false;
    const length = Math.min(bytes.length, slice.missingBytes);
    slice.append(bytes.subarray(0, length));
    if (length === bytes.length) this.#queue.shift();
    else this.#queue[0] = bytes.subarray(length);
    if (slice.missingBytes === 0) this.#finishSlice(slice);
    this.#notify();
    const isNeeded = this.#readers.size > 0 || this.#wanted >= this.position;
    if (!isNeeded || this.position > this.#terms.range.last) this.#close();
    return true;
  }

  #beginSlice(): ArrivingSlice | undefined {
    if (this.#next > this.#wanted) return undefined;
    const { first, last } = sliceAt(
      this.#next,
      sliceBytesOf(this.#fetch.request.store),
      this.#terms.range.last + 1,
    );
    this.#next = last + 1;
    // A response that has started needs its slices, even if the memory budget is now exhausted.
    this.#memory.force(last - first + 1);
    return (this.#arriving = new ArrivingSlice(first, last - first + 1));
  }

  #finishSlice(slice: ArrivingSlice): void {
    const fetch = this.#fetch;
    this.#arriving = undefined;
    this.#memory.release();
    const isStored = this.#terms.slices?.put(slice.first, slice.body, fetch.since) === true;
    if (isStored) fetch.request.plan.record.recordStored();
    // A response of one slice is stored as a whole, where another version may replace it at any time.
    if (!isStored || this.#terms.slices.isOneSlice) for (const reader of this.#readers) reader.keep(slice);
    const isAwaited = fetch.flight?.isAwaited === true && this.#now() - this.#openedAtMs < AWAITED_MS;
    if (isStored && isAwaited && this.#next <= this.#terms.range.last)
      this.#wanted = Math.max(this.#wanted, this.#next);
    else fetch.endFlight(STORED);
  }

  /** Pauses or resumes the backend, and notices that its response has ended early. */
  #regulate(): void {
    if (this.#isOver) return;
    const wasBehind = this.isBehind;
    this.isBehind = this.#queue.length > 0;
    if (!this.#isBackendOpen && !this.isBehind) this.#close();
    else if (this.#wanted < this.position) this.#watch.stop();
    else this.#watch.progress();
    if (wasBehind && !this.isBehind) this.#exchange.resumeBackend();
  }

  #notify(): void {
    for (const reader of [...this.#readers]) reader.onProgress();
  }

  #close(): void {
    if (this.#isOver) return;
    const isComplete = this.position > this.#terms.range.last;
    this.#isOver = true;
    this.#queue.length = 0;
    this.#arriving = undefined;
    this.#memory.release();
    this.#watch.stop();
    this.#terms.onWithdrawn(this);
    this.#fetch.handOver();
    const wasBehind = this.isBehind;
    this.isBehind = false;
    // The backend's connection may be delivering a chunk right now. After a complete body it can be reused.
    queueMicrotask(() => {
      if (this.#exchange.tap !== this) return;
      if (!isComplete) this.#exchange.abandonFetch();
      else if (wasBehind) this.#exchange.resumeBackend();
    });
    this.#notify();
  }
}
