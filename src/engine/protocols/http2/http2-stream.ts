import type { CauseId } from '../../../shared/causes/causes.js';
import type { FieldList } from '../../pipeline/exchange/message/fields.js';
import { type Fields } from '../../pipeline/exchange/message/fields.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../../transport/transport.js';
import type { PooledBuffer } from '../../transport/buffer-pool.js';
import { DEFAULT_WINDOW } from './frame.js';
import type { FrameSizer } from './frame-sizer.js';
import { frameBuffers, type FrameWriter } from './frame-writer.js';
import { inboundGather } from './inbound-gather.js';
import type { HeaderEncoder } from './hpack/header-encoder.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/** What a stream needs of its connection. */
export interface StreamHost {
  readonly writer: FrameWriter;
  readonly encoder: HeaderEncoder;
  /** The connection-level send window, in bytes. */
  sendWindow: number;
  /** Largest DATA payload. */
  readonly maxFrame: number;
  /** Avoids tiny DATA frames. Only backend connections have one. */
  readonly sizer?: FrameSizer<Http2Stream>;
  /** Queues a stream that has DATA to send and room in its own window. */
  enqueue(stream: Http2Stream): void;
  /** Records a sent DATA frame. `completes` is true if it ended the pending chunk. */
  onDataSent(length: number, completes: boolean): void;
  /**
   * Returns the number of bytes by which the stream's receive window may grow, for a peer that keeps filling
   * it.
   */
  growth(stream: Http2Stream): number;
  /** We end the stream with RST_STREAM. */
  reset(stream: Http2Stream, code: number): void;
  /** Removes a stream whose two directions have both ended. */
  forget(stream: Http2Stream): void;
}

/**
 * - `ended`: the connection ended.
 * - `fault`: the peer violated the protocol on this stream, or stopped reading it.
 * - `unprocessed`: the peer reports that it has not processed the stream (RFC 9113 §8.7).
 */
export type Loss = 'ended' | 'fault' | 'unprocessed';

const NONE: Buffer = Buffer.alloc(0);
/**
 * How many earlier window limits `#formerEnds` keeps. The window is extended each time half of it is
 * consumed, so fewer than this many can still lie ahead of the read position.
 */
const WINDOW_ENDS = 4;

/**
 * One stream (RFC 9113 §5): both flow-control windows, the data waiting to be sent, and the received data
 * that is not consumed yet. Each direction has at most one chunk outstanding. The granted window bounds the
 * received bytes.
 */
export abstract class Http2Stream {
  /** The stream ID, or 0 while the stream waits for a connection. */
  id = 0;
  sendWindow = 0;
  /** We have sent END_STREAM. */
  localClosed = false;
  /** The peer has sent END_STREAM. */
  remoteClosed = false;
  /**
   * Reset by either side, or the connection is lost: nothing more is sent. Newly received data is ignored,
   * but a complete message may still be delivered (see `keepInput`).
   */
  gone = false;
  /** In the connection's queue of streams that may send. */
  queued = false;
  /** How long the pending output has been blocked by flow control. `ConnectionWatch` updates it. */
  windowWaitMs = 0;
  /**
   * How long no request body data has arrived, and `receivedLength` at the last check. `ConnectionWatch`
   * updates both.
   */
  bodyWaitMs = 0;
  watchedLength = 0;
  /** The message length that content-length declares, or -1 if absent, and the length received (RFC 9113 §8.1.1). */
  expectedLength = -1;
  receivedLength = 0;

  /** The number of bytes that the peer may still send, and the full size of the window. */
  receiveWindow = DEFAULT_WINDOW;
  receiveLimit = DEFAULT_WINDOW;

  // The pending output: one chunk, optionally followed by trailers.
  #out = NONE;
  #outStart = 0;
  #outEnd = 0;
  #outLast = false;
  #outTrailers: Fields | undefined;

  // Input. `#held` buffers data that arrived while paused. `#pinned` is the buffer that a consumer still uses
  // after returning PENDING.
  #paused: boolean;
  #discards = false;
  #held = NONE;
  #heldLength = 0;
  #pinned: PooledBuffer | undefined = undefined;
  #pinnedLength = 0;
  #credit = 0;
  /**
   * The body offset at which the receive window ends, and the offsets at which it ended before recent
   * updates. They determine `BodyChunk.isRemainder`.
   */
  #windowEnd = DEFAULT_WINDOW;
  #formerEnds: number[] | undefined;
  #inTrailers: FieldList | undefined;
  /** The last chunk or the trailers have been delivered to the consumer. */
  #ended = false;
  /** The peer's message is complete, and is delivered although the stream is gone. */
  #keepsInput = false;

  constructor(
    protected host: StreamHost,
    paused: boolean,
  ) {
    this.#paused = paused;
  }

  /** Resets the stream for use on another connection, after the peer did not process what was sent. */
  protected renew(host: StreamHost): void {
    this.host = host;
    this.id = 0;
    this.gone = false;
    this.queued = false;
    this.localClosed = false;
    this.receiveWindow = DEFAULT_WINDOW;
    this.receiveLimit = DEFAULT_WINDOW;
    this.#credit = 0;
    this.#out = NONE;
    this.#outTrailers = undefined;
  }

  /** A chunk of the message's body. May be empty when it is the last. */
  protected abstract deliver(chunk: BodyChunk): WriteOutcome;
  protected abstract deliverTrailers(fields: FieldList): void;
  /** The data for which {@link send} returned `PENDING` has been sent. */
  protected abstract onSent(): void;
  /** Called when both directions have ended and the connection has removed the stream. */
  onEvicted(): void {
    // Nothing to do by default: most streams are finished once their last chunk is delivered.
  }
  /** The peer reset the stream. */
  abstract onPeerReset(code: number): void;
  /**
   * Called when the stream fails without a RST_STREAM from the peer. `cause` is set if the gateway ended the
   * stream or its connection.
   */
  abstract onLost(detail: string, why: Loss, cause?: CauseId): void;

  // ---- output

  get hasOutput(): boolean {
    return this.#out !== NONE || this.#outTrailers !== undefined;
  }

  /** Whether more body data is expected soon, so that {@link FrameSizer} may delay a small frame. */
  abstract get expectsMore(): boolean;

  protected send(chunk: BodyChunk): WriteOutcome {
    if (this.gone || this.localClosed) return FAILED;
    if (this.#out === NONE) {
      this.#out = chunk.buffer;
      this.#outStart = chunk.start;
      this.#outEnd = chunk.end;
    } else {
      // Append to the pending output. The pending bytes are the stream's own copy: the chunk sent with the
      // head, or a few bytes held back to avoid a tiny frame.
      this.#out = Buffer.concat([this.#out.subarray(this.#outStart, this.#outEnd), chunk.view()]);
      this.#outStart = 0;
      this.#outEnd = this.#out.length;
    }
    this.#outLast = chunk.last;
    return this.pump(Infinity) ? WRITTEN : PENDING;
  }

  /** Copies the pending output, so that it no longer depends on its producer's buffer. */
  protected detachOutput(): void {
    if (this.#out === NONE) return;
    this.#out = Buffer.from(this.#out.subarray(this.#outStart, this.#outEnd));
    this.#outStart = 0;
    this.#outEnd = this.#out.length;
  }

  protected sendEnd(trailers: Fields): void {
    if (this.gone || this.localClosed) return;
    this.#outTrailers = trailers;
    if (this.#out === NONE && this.id !== 0) this.#finish();
    else this.#outTrailers = trailers.toList();
  }

  /**
   * Sends at most `frames` DATA frames of the pending output, as the windows and the writer allow.
   * @returns true if the stream can take the next chunk.
   */
  pump(frames: number): boolean {
    const { host } = this;
    const { writer } = host;
    if (this.id === 0) return false;
    for (let sent = 0; this.#out !== NONE; sent++) {
      const left = this.#outEnd - this.#outStart;
      let length = left;
      if (left > 0) {
        if (host.sizer?.shouldCoalesce(this, left)) {
          this.detachOutput();
          return true;
        }
        length = this.#nextLength(left, sent < frames);
        if (length === 0) return false;
      }
      const last = this.#outLast && length === left;
      writer.data(this.id, length, last);
      if (length > 0) writer.payload(this.#out, this.#outStart, this.#outStart + length);
      this.#outStart += length;
      this.windowWaitMs = 0;
      this.sendWindow -= length;
      host.sendWindow -= length;
      host.onDataSent(length, length === left);
      if (length === left) {
        this.#out = NONE;
        if (last) this.#closeLocal();
      }
    }
    if (this.#outTrailers) this.#finish();
    return true;
  }

  /** The length of the next DATA frame, or 0 if the stream must wait. */
  #nextLength(left: number, hasTurn: boolean): number {
    if (this.sendWindow <= 0) return 0;
    const { host } = this;
    const room = hasTurn && host.sendWindow > 0 ? host.writer.dataRoom() : 0;
    const allowed = Math.min(left, host.maxFrame, this.sendWindow, host.sendWindow, room);
    if (allowed > 0) return host.sizer?.lengthOf(this, allowed, left) ?? allowed;
    host.enqueue(this);
    return 0;
  }

  /** Runs {@link pump} for a write that was `PENDING`. */
  pumpQueued(frames: number): void {
    if (this.gone || this.#out === NONE) return;
    if (this.pump(frames)) this.onSent();
  }

  /** The peer moved the window by `delta`. @returns false when it is now larger than RFC 9113 §6.9.1 allows. */
  moveSendWindow(delta: number): boolean {
    const before = this.sendWindow;
    this.sendWindow += delta;
    if (this.sendWindow > 0x7fff_ffff) return false;
    if (before <= 0 && this.sendWindow > 0 && this.#out !== NONE) this.host.enqueue(this);
    return true;
  }

  #finish(): void {
    const trailers = this.#outTrailers;
    this.#outTrailers = undefined;
    if (!trailers) return;
    const { encoder, writer } = this.host;
    encoder.begin();
    encoder.fields(trailers);
    // If no trailers are left, an empty DATA frame ends the stream instead of an empty header block.
    if (encoder.length === 0) writer.data(this.id, 0, true);
    else writer.headers(this.id, encoder.bytes, encoder.length, true);
    this.#closeLocal();
  }

  #closeLocal(): void {
    this.localClosed = true;
    if (this.remoteClosed) this.host.forget(this);
    else this.onLocalEnd();
  }

  /** We have ended our direction, the peer has not. */
  protected abstract onLocalEnd(): void;

  /** A head with END_STREAM was written. */
  protected endLocal(): void {
    this.#closeLocal();
  }

  // ---- input

  /**
   * Whether the stream is waiting for request body data that the peer is free to send, so that the body
   * timeout applies.
   */
  abstract get awaitsBody(): boolean;

  /** Whether the peer's final head has arrived. */
  abstract readonly hasHead: boolean;

  get pausedInput(): boolean {
    return this.#paused;
  }

  /** Records that the peer has ended the message. @returns false if it is shorter than its content-length. */
  endRemote(): boolean {
    this.remoteClosed = true;
    const complete = this.expectedLength < 0 || this.receivedLength === this.expectedLength;
    if (complete && this.localClosed) this.host.forget(this);
    return complete;
  }

  /** @returns false if the body is longer than its content-length. */
  countReceived(length: number): boolean {
    this.receivedLength += length;
    return this.expectedLength < 0 || this.receivedLength <= this.expectedLength;
  }

  /** Delivers received bytes, or buffers a copy while the input is paused. */
  take(chunk: BodyChunk): void {
    if (this.gone) return;
    if (this.#discards) this.consume(chunk.length);
    else if (!this.#paused && this.#heldLength === 0) this.#offer(chunk);
    else if (chunk.length > 0) this.#hold(chunk);
  }

  /** Uses one buffer, however small the frames are. The receive window bounds its size. */
  #hold(chunk: BodyChunk): void {
    const needed = this.#heldLength + chunk.length;
    if (needed > this.#held.length) {
      const larger = Buffer.allocUnsafe(Math.max(needed, this.#held.length * 2));
      copyBytes(this.#held, larger, 0, 0, this.#heldLength);
      this.#held = larger;
    }
    chunk.copyTo(this.#held, this.#heldLength);
    this.#heldLength = needed;
  }

  /** Ends the incoming message. `fields` is undefined if none of its trailers may be forwarded. */
  takeTrailers(fields: FieldList | undefined): void {
    this.#inTrailers = fields;
    if (!this.#paused && this.#heldLength === 0) this.#deliverEnd();
  }

  /** Discards the rest of the peer's data. */
  protected discardInput(): void {
    this.#discards = true;
    this.#held = NONE;
    this.#heldLength = 0;
  }

  /** The stream is gone, but the peer's message is complete. Drops the output and keeps the input. */
  protected keepInput(): void {
    this.#keepsInput = true;
    this.#out = NONE;
    this.#outTrailers = undefined;
    this.onSent();
  }

  protected pauseInput(): void {
    this.#paused = true;
  }

  /** Called when all delivered data has been consumed. Delivers the data that arrived meanwhile. */
  protected resumeInput(): void {
    if (this.#pinned) frameBuffers.release(this.#pinned, this);
    this.#pinned = undefined;
    this.#paused = false;
    if (this.#pinnedLength > 0) {
      const length = this.#pinnedLength;
      this.#pinnedLength = 0;
      this.consume(length);
    }
    if (this.#heldLength > 0) {
      const held = this.#held;
      const length = this.#heldLength;
      this.#held = NONE;
      this.#heldLength = 0;
      const last = this.remoteClosed && this.#inTrailers === undefined;
      this.#offer(new BodyChunk().set(held, 0, length, last));
    }
    if (!this.pausedInput) this.#deliverEnd();
  }

  #deliverEnd(): void {
    if (!this.remoteClosed || this.#ended || (this.gone && !this.#keepsInput)) return;
    this.#ended = true;
    if (this.#inTrailers) this.deliverTrailers(this.#inTrailers);
    else this.deliver(new BodyChunk().clear(true));
  }

  #offer(chunk: BodyChunk): void {
    const { length, last, buffer } = chunk;
    if (last) this.#ended = true;
    chunk.isRemainder =
      this.#formerEnds?.includes(this.#windowEnd - this.receiveLimit + this.#credit) === true;
    const outcome = this.deliver(chunk);
    if (outcome === PENDING) {
      this.#paused = true;
      this.#pinned = inboundGather.handOver(buffer, this);
      this.#pinnedLength = length;
      return;
    }
    if (outcome === FAILED) this.discardInput();
    this.consume(length);
  }

  /**
   * Records consumed bytes. The window update (RFC 9113 §6.9) is sent once it is worthwhile, and not if the
   * peer has finished sending.
   */
  consume(length: number): void {
    if (this.remoteClosed || this.gone) return;
    this.#credit += length;
    if (this.#credit * 2 < this.receiveLimit) return;
    // The consumer is keeping up, so the window may be what limits throughput. Grow it.
    const growth = this.#heldLength === 0 ? this.host.growth(this) : 0;
    const increment = this.#credit + growth;
    this.receiveLimit += growth;
    this.receiveWindow += increment;
    this.#formerEnds ??= [];
    if (this.#formerEnds.push(this.#windowEnd) > WINDOW_ENDS) this.#formerEnds.shift();
    this.#windowEnd += increment;
    this.#credit = 0;
    this.host.writer.windowUpdate(this.id, increment);
  }

  protected end(code: number): void {
    if (!this.gone) this.host.reset(this, code);
  }
}
