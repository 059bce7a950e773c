import { PENDING, WRITTEN, type Connection } from '../../transport/transport.js';
import { BufferPool, type PooledBuffer } from '../../transport/buffer-pool.js';
import { atTurnEnd, type TurnEndTask } from '../../transport/turn-end.js';
import {
  CONTINUATION,
  DATA,
  FLAG_ACK,
  FLAG_END_HEADERS,
  FLAG_END_STREAM,
  FRAME_HEADER_LENGTH,
  GOAWAY,
  HEADERS,
  MAX_FRAME_LENGTH,
  PING,
  RST_STREAM,
  SETTINGS,
  WINDOW_UPDATE,
} from './frame.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/**
 * With this many bytes queued, new requests to a backend wait. Flow control covers only DATA, so headers need
 * this limit.
 */
const MAX_BACKLOG = 131_072;
/** With this many bytes queued, a client's new streams are refused. */
const MAX_CONGESTION = 1_048_576;
/**
 * With this many bytes queued, the peer is disconnected. The margin above the other limits is for the headers
 * of streams that are already open.
 */
const MAX_QUEUED = 8_388_608;
/**
 * The peer is also disconnected at this many bytes of queued acknowledgements, resets and window updates,
 * which it can trigger without opening a stream.
 */
const MAX_QUEUED_CONTROL = 1_048_576;
const NONE: Buffer = Buffer.alloc(0);
const POOLED_LENGTH = 65_536;

/** The buffers of this thread's HTTP/2 connections, for frames to send and for received payload. */
export const frameBuffers = new BufferPool({ bytes: POOLED_LENGTH, limit: 64 });

/**
 * The output of one connection. Frames are appended to one buffer, which is written at the end of the
 * event-loop iteration, or earlier if it is full.
 *
 * The first frame borrows the buffer from the pool. A write that returns `WRITTEN` releases it, and one that
 * returns `PENDING` leaves it with the transport until `onDrain`. DATA is accepted only while nothing is
 * pending, so a slow reader holds one buffer and not one per stream.
 */
export class FrameWriter implements TurnEndTask {
  /** The peer or the transport has failed, so nothing more is sent. */
  failed = false;
  /** The writer failed because the peer left too much output unread. */
  hasOverflowed = false;
  /** Frames are buffered but not written yet, because the connection is still being established. */
  corked: boolean;
  /** Counts writes to the transport. */
  writes = 0;

  readonly #transport: Connection;
  #buffer = NONE;
  #length = 0;
  /** The part of `#length` that counts towards `MAX_QUEUED_CONTROL`. */
  #controlLength = 0;
  #pending = NONE;
  /**
   * The pool entries behind `#buffer` and `#pending`. Undefined for a buffer that has outgrown the pooled
   * size.
   */
  #pooled: PooledBuffer | undefined = undefined;
  #pendingPooled: PooledBuffer | undefined = undefined;
  #scheduled = false;

  constructor(transport: Connection, corked: boolean) {
    this.#transport = transport;
    this.corked = corked;
  }

  /** Whether no data is waiting to be written or to be accepted by the transport. */
  get idle(): boolean {
    return this.#length === 0 && this.#pending === NONE;
  }

  /** Whether the transport has not accepted the last write yet. */
  get isBlocked(): boolean {
    return this.#pending !== NONE;
  }

  /** Whether so much waits for the transport that no new stream should begin before `onDrain`. */
  get isBacklogged(): boolean {
    return this.#length > MAX_BACKLOG && (this.corked || this.#pending !== NONE);
  }

  /** Whether so much waits for the transport that new streams should be refused. */
  get isCongested(): boolean {
    return this.#length > MAX_CONGESTION;
  }

  /** Bytes of payload that one DATA frame may have now; 0 means wait for `onDrain`. */
  dataRoom(): number {
    if (this.failed || this.#pending !== NONE) return 0;
    let room = POOLED_LENGTH - FRAME_HEADER_LENGTH - this.#length;
    if (room < 1024 && !this.corked) {
      this.#write();
      room = this.#pending === NONE ? POOLED_LENGTH - FRAME_HEADER_LENGTH - this.#length : 0;
    }
    return room > 0 ? room : 0;
  }

  /**
   * Writes a DATA frame header. The caller must follow with {@link payload} of `length` bytes, which may not
   * exceed `dataRoom()`.
   */
  data(id: number, length: number, last: boolean): void {
    this.#frame(length, DATA, last ? FLAG_END_STREAM : 0, id);
  }

  payload(source: Buffer, start: number, end: number): void {
    if (this.failed || start === end) return;
    this.#length = copyBytes(source, this.#buffer, this.#length, start, end);
  }

  /** A header block of any length, cut into HEADERS and CONTINUATION. */
  headers(id: number, block: Buffer, length: number, last: boolean): void {
    let flags = last ? FLAG_END_STREAM : 0;
    let type = HEADERS;
    let at = 0;
    do {
      const end = Math.min(length, at + MAX_FRAME_LENGTH);
      if (end === length) flags |= FLAG_END_HEADERS;
      if (!this.#frame(end - at, type, flags, id)) return;
      this.#length = copyBytes(block, this.#buffer, this.#length, at, end);
      at = end;
      type = CONTINUATION;
      flags = 0;
    } while (at < length);
  }

  /** @param settings alternating identifiers and values. */
  settings(settings: readonly number[]): void {
    if (!this.#frame(settings.length * 3, SETTINGS, 0, 0)) return;
    for (let i = 0; i + 1 < settings.length; i += 2) {
      this.#length = this.#buffer.writeUInt16BE(settings[i] ?? 0, this.#length);
      this.#length = this.#buffer.writeUInt32BE(settings[i + 1] ?? 0, this.#length);
    }
  }

  acknowledgeSettings(): void {
    this.#control(0, SETTINGS, FLAG_ACK, 0);
  }

  /** @param source holds the 8 bytes at `offset`. */
  ping(source: Buffer, offset: number, acknowledges: boolean): void {
    if (!this.#control(8, PING, acknowledges ? FLAG_ACK : 0, 0)) return;
    this.#length = copyBytes(source, this.#buffer, this.#length, offset, offset + 8);
  }

  resetStream(id: number, code: number): void {
    if (this.#control(4, RST_STREAM, 0, id)) this.#uint32(code);
  }

  windowUpdate(id: number, increment: number): void {
    if (this.#control(4, WINDOW_UPDATE, 0, id)) this.#uint32(increment);
  }

  goAway(lastStreamId: number, code: number): void {
    if (!this.#frame(8, GOAWAY, 0, 0)) return;
    this.#uint32(lastStreamId);
    this.#uint32(code);
  }

  bytes(bytes: Buffer): void {
    if (!this.#reserve(bytes.length)) return;
    this.#length = copyBytes(bytes, this.#buffer, this.#length);
  }

  atTurnEnd(): void {
    this.flush();
  }

  flush(): void {
    this.#scheduled = false;
    this.#write();
  }

  #write(): void {
    if (this.#length === 0 || this.corked || this.failed || this.#pending !== NONE) return;
    const buffer = this.#buffer;
    this.writes++;
    const outcome = this.#transport.write(buffer.subarray(0, this.#length));
    this.#length = 0;
    this.#controlLength = 0;
    this.#buffer = NONE;
    if (outcome === PENDING) {
      this.#pending = buffer;
      this.#pendingPooled = this.#pooled;
      this.#pooled = undefined;
    } else if (outcome === WRITTEN) this.#releaseBuffer();
    else this.failed = true;
  }

  #releaseBuffer(): void {
    if (this.#pooled) frameBuffers.release(this.#pooled, this);
    this.#pooled = undefined;
    this.#buffer = NONE;
  }

  #releasePending(): void {
    if (this.#pendingPooled) frameBuffers.release(this.#pendingPooled, this);
    this.#pendingPooled = undefined;
    this.#pending = NONE;
  }

  /** Called when the transport has accepted the `PENDING` write. */
  onDrain(): void {
    this.#releasePending();
    this.#write();
  }

  /** Called when the connection has closed, so the transport no longer holds any buffer. */
  onClose(): void {
    this.failed = true;
    this.#releasePending();
    this.#releaseBuffer();
    this.#length = 0;
  }

  #control(length: number, type: number, flags: number, id: number): boolean {
    this.#controlLength += FRAME_HEADER_LENGTH + length;
    return this.#controlLength > MAX_QUEUED_CONTROL ? this.#overflow() : this.#frame(length, type, flags, id);
  }

  #overflow(): false {
    this.hasOverflowed ||= !this.failed;
    this.failed = true;
    return false;
  }

  #frame(length: number, type: number, flags: number, id: number): boolean {
    if (!this.#reserve(FRAME_HEADER_LENGTH + length)) return false;
    const buffer = this.#buffer;
    let at = this.#length;
    buffer[at++] = length >>> 16;
    buffer[at++] = length >>> 8;
    buffer[at++] = length;
    buffer[at++] = type;
    buffer[at++] = flags;
    buffer[at++] = id >>> 24;
    buffer[at++] = id >>> 16;
    buffer[at++] = id >>> 8;
    buffer[at++] = id;
    this.#length = at;
    return true;
  }

  #uint32(value: number): void {
    this.#length = this.#buffer.writeUInt32BE(value, this.#length);
  }

  /** Makes room in the buffer, and schedules a write at the end of the event loop iteration. */
  #reserve(length: number): boolean {
    if (this.failed) return false;
    if (!this.#scheduled) {
      this.#scheduled = true;
      atTurnEnd(this);
    }
    if (this.#buffer === NONE) {
      this.#pooled = frameBuffers.acquire(this);
      this.#buffer = this.#pooled.full;
    }
    if (this.#length + length <= this.#buffer.length) return true;
    if (this.#pending === NONE && !this.corked) {
      this.#write();
      return this.#reserve(length);
    }
    if (this.#length + length > MAX_QUEUED) return this.#overflow();
    const larger = Buffer.allocUnsafeSlow(Math.max(this.#buffer.length * 2, this.#length + length));
    copyBytes(this.#buffer, larger, 0, 0, this.#length);
    this.#releaseBuffer();
    this.#buffer = larger;
    return true;
  }
}
