/**
 * What a peer may make an HTTP/2 connection do that serves no request. Frames that the gateway provoked are free, useful
 * work earns more, and the rest refills with time.
 */
import type { Clock } from '../../../shared/util/async/clock.js';
import { TokenBucket } from '../../../shared/util/async/token-bucket.js';

const BURST = 1000;
const PER_SECOND = 100;
/** The frames that may accompany a stream or follow its reset: priorities, window updates, a PING, trailers, a reset. */
const FRAMES_PER_STREAM = 8;
/** Sent payload pays for one WINDOW_UPDATE in this many bytes, so a window that opens by single bytes runs out (CVE-2019-9511). */
const BYTES_PER_UPDATE = 8;
/** gRPC peers measure the bandwidth with a PING after DATA. */
const BYTES_PER_PING = 512;

/** The budget for frames without payload. Each `spend` method returns false once the peer has overdrawn it. */
export class FrameBudget {
  readonly #bucket = new TokenBucket({ burst: BURST, perSecond: PER_SECOND });
  /** These have no upper limit, because a whole window of provoked frames may arrive at once, at any later time. */
  #provokedFrames = 0;
  #lateBytes = 0;

  onStreamOpened(): void {
    this.#bucket.earn(FRAMES_PER_STREAM);
  }

  onDataReceived(): void {
    this.#bucket.earn(1);
  }

  /** @param completes the frame ends what the producer had to send, so its size is not the peer's choice. */
  onDataSent(length: number, completes: boolean): void {
    // One update is for the stream, and one for the connection.
    this.#provokedFrames += Math.floor(length / BYTES_PER_UPDATE) + (completes ? 2 : 0);
    if (completes || length >= BYTES_PER_PING) this.#bucket.earn(1);
  }

  /** RFC 9113 §5.1: the peer may fill the stream's window before it learns of the reset. */
  onResetSent(window: number): void {
    this.#provokedFrames += FRAMES_PER_STREAM;
    this.#lateBytes += Math.max(window, 0);
  }

  /** For a frame that the peer sends of its own accord, or that needs a response. */
  spend(): boolean {
    return this.#bucket.spend();
  }

  /** For a WINDOW_UPDATE, and for a frame on a closed stream. */
  spendProvoked(): boolean {
    if (this.#provokedFrames === 0) return this.spend();
    this.#provokedFrames--;
    return true;
  }

  /** For DATA on a stream that the gateway has reset. */
  spendLateData(length: number): boolean {
    if (length === 0 || length > this.#lateBytes) return this.spendProvoked();
    this.#lateBytes -= length;
    return true;
  }
}

/** A stream that was open for this long has been paced by the limit of concurrent streams, like any other request. */
const SETTLED_MS = 100;
/** A refused stream starts no work, so only this many cost a noticeable share of a worker. */
const REFUSALS = { burst: 5000, perSecond: 5000 };

/**
 * The budget for requests that a client abandons at once, which starts work beyond its limit of concurrent streams
 * (CVE-2023-44487, CVE-2025-8671). Short deadlines during a backend's stall look the same, so an overdrawn budget only
 * refuses new streams.
 */
export class ResetBudget {
  readonly #bucket: TokenBucket;
  readonly #clock: Pick<Clock, 'now'>;
  #refusals: TokenBucket | undefined;
  /** Identifiers grow with time, so two marks tell the age of a stream, and no request has to read the clock. */
  #settledId = 0;
  #markedId = 0;
  #markedAt = -Infinity;

  constructor(maxStreams: number, clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
    this.#bucket = new TokenBucket({ burst: Math.max(BURST, maxStreams), perSecond: PER_SECOND }, clock);
  }

  get isOverdrawn(): boolean {
    return !this.#bucket.spend(0);
  }

  /** For a stream that is refused while the budget is overdrawn. Returns false if there are too many. */
  spendRefusal(): boolean {
    return (this.#refusals ??= new TokenBucket(REFUSALS, this.#clock)).spend();
  }

  onCompleted(): void {
    this.#bucket.earn(1);
  }

  /** For a stream that is reset before its response begins. */
  spend(id: number, lastStreamId: number): void {
    const nowMs = this.#clock.now();
    if (nowMs - this.#markedAt >= SETTLED_MS) {
      this.#settledId = this.#markedId;
      this.#markedId = lastStreamId;
      this.#markedAt = nowMs;
    }
    if (id > this.#settledId) this.#bucket.spend();
  }
}
