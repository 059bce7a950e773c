/**
 * Rate limits for HTTP/2 frames that cause work but serve no request, against flood attacks. Frames sent in
 * reaction to the gateway's own frames are free, requests and DATA earn tokens, and the bucket also refills
 * with time.
 */
import type { Clock } from '../../../shared/util/async/clock.js';
import { TokenBucket } from '../../../shared/util/async/token-bucket.js';

const BURST = 1000;
const PER_SECOND = 100;
/**
 * The allowance of control frames for each stream that is opened or reset: priorities, window updates, a
 * PING, trailers, a reset.
 */
const FRAMES_PER_STREAM = 8;
/**
 * The peer may send one free WINDOW_UPDATE for every this many bytes that it receives. A peer that opens its
 * window byte by byte thus exhausts its budget (CVE-2019-9511).
 */
const BYTES_PER_UPDATE = 8;
/**
 * A DATA frame of at least this size earns the peer a token, because gRPC peers send a PING after DATA to
 * estimate the bandwidth.
 */
const BYTES_PER_PING = 512;

/**
 * The flood budget: a token bucket for frames that carry no request or response data. Each `spend` method
 * returns false once the peer has exceeded it.
 */
export class FrameBudget {
  readonly #bucket = new TokenBucket({ burst: BURST, perSecond: PER_SECOND });
  /**
   * The frames and bytes that the peer may still send in reaction to ours. They are not capped, because the
   * reactions to a whole window may arrive together, at any later time.
   */
  #provokedFrames = 0;
  #lateBytes = 0;

  onStreamOpened(): void {
    this.#bucket.earn(FRAMES_PER_STREAM);
  }

  onDataReceived(): void {
    this.#bucket.earn(1);
  }

  /**
   * @param completes the frame ends the pending chunk, so a small size is not caused by the peer's window.
   */
  onDataSent(length: number, completes: boolean): void {
    // The end of a chunk allows two WINDOW_UPDATEs: one for the stream, and one for the connection.
    this.#provokedFrames += Math.floor(length / BYTES_PER_UPDATE) + (completes ? 2 : 0);
    if (completes || length >= BYTES_PER_PING) this.#bucket.earn(1);
  }

  /** RFC 9113 §5.1: the peer may fill the stream's window before it learns of the reset. */
  onResetSent(window: number): void {
    this.#provokedFrames += FRAMES_PER_STREAM;
    this.#lateBytes += Math.max(window, 0);
  }

  /** Charges for a frame that the peer sent unprompted, or that needs a reply. */
  spend(): boolean {
    return this.#bucket.spend();
  }

  /**
   * Charges for a WINDOW_UPDATE or a frame on a closed stream, which is free if our own frames explain it.
   */
  spendProvoked(): boolean {
    if (this.#provokedFrames === 0) return this.spend();
    this.#provokedFrames--;
    return true;
  }

  /**
   * Charges for DATA on a stream that the gateway has reset, which is free up to the window that the stream
   * had left.
   */
  spendLateData(length: number): boolean {
    if (length === 0 || length > this.#lateBytes) return this.spendProvoked();
    this.#lateBytes -= length;
    return true;
  }
}

/**
 * Resetting a stream that was open for this long is free, because the limit on concurrent streams already
 * bounds the rate of such resets.
 */
const SETTLED_MS = 100;
/**
 * The rate of refused streams at which the connection is closed. It is high because refusing a stream is
 * cheap.
 */
const REFUSALS = { burst: 5000, perSecond: 5000 };

/**
 * The budget against rapid reset attacks, in which a client resets its requests at once to start more work
 * than its limit of concurrent streams allows (CVE-2023-44487, CVE-2025-8671). A client with short deadlines
 * looks the same while a backend stalls, so exceeding the budget at first only refuses new streams.
 */
export class ResetBudget {
  readonly #bucket: TokenBucket;
  readonly #clock: Pick<Clock, 'now'>;
  #refusals: TokenBucket | undefined;
  /**
   * Streams up to `#settledId` are older than `SETTLED_MS`. Stream IDs increase with time, so two checkpoints
   * replace a timestamp for every stream.
   */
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

  /**
   * Charges for a stream that is refused while the budget is exceeded. Returns false if there are too many.
   */
  spendRefusal(): boolean {
    return (this.#refusals ??= new TokenBucket(REFUSALS, this.#clock)).spend();
  }

  onCompleted(): void {
    this.#bucket.earn(1);
  }

  /** Charges for a stream that is reset before its response begins. */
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
