/**
 * The streams of a connection share one flow control window, so uploads that wait in a queue can block an admitted upload.
 * When that happens, the connection buffers the waiting uploads until none is left, within its fair share of memory. Uploads
 * beyond `max_concurrent_streams` are started instead, which takes less memory than their bodies.
 */
import { fairRoom } from '../../../shared/util/fair-share.js';
import { copyFitting } from '../../transport/copy-bytes.js';
import { NOTHING_YET, type QuicConnection, type QuicStream, type StreamInflow } from '../quic/quic.js';
import { MARK, quicLease, roomBelow } from '../quic/quic-memory.js';
import { MIN_BLOCKING_BYTES } from '../quic/receive-account.js';

/** A request beyond `max_concurrent_streams` is charged for one chunk of its body, which a slow backend may leave unread. */
const EXTRA_REQUEST_BYTES = 64 * 1024;
const BLOCK_BYTES = 16 * 1024;

interface Upload {
  /** The upload waits for admission, as in a queue. */
  readonly isHeld: boolean;
  /** The upload was admitted, and the gateway is ready for more of its body. */
  readonly awaitsInput: boolean;
  readonly inflow: StreamInflow;
}

/** Decides when one connection reads ahead, and charges the memory for it. */
export class ReadAhead {
  readonly #lease = quicLease();
  readonly #quic: QuicConnection;
  #extraRequests = 0;
  #blocks = 0;
  #isBuffering = false;
  /** The bytes that all requests had received at the last tick. Undefined if no upload was waiting. */
  #arrived: number | undefined = undefined;

  constructor(quic: QuicConnection) {
    this.#quic = quic;
  }

  get bytes(): number {
    return this.#lease.bytes;
  }

  get isBuffering(): boolean {
    return this.#isBuffering;
  }

  get hasRoomForRequest(): boolean {
    return this.#hasRoom(roomBelow(MARK.growth));
  }

  get hasRoomForBlock(): boolean {
    return this.#hasRoom(roomBelow(MARK.buffers));
  }

  /** Buffering makes OpenSSL enlarge the connection's window, so it begins only if the largest window fits in memory. */
  onClock(requests: Iterable<Upload>): void {
    const uploads = this.#isBuffering || this.#quic.mayBeBlocked ? [...requests] : [];
    if (!uploads.some(({ isHeld }) => isHeld)) this.stop();
    else if (!this.#isBuffering && this.#isExhausted(uploads)) {
      this.#isBuffering = this.#hasRoom(roomBelow(MARK.buffers) - this.#quic.unchargedWindowBytes);
      this.charge();
    }
  }

  stop(): void {
    this.#isBuffering = false;
    this.#arrived = undefined;
    this.charge();
  }

  setExtraRequests(count: number): void {
    this.#extraRequests = count;
    this.charge();
  }

  addBlocks(count: number): void {
    this.#blocks += count;
    this.charge();
  }

  /** Charges the buffers, and reserves the rest of the largest window while buffering. Received data reduces that rest. */
  charge(): void {
    const more = this.#ownBytes + (this.#isBuffering ? this.#quic.unchargedWindowBytes : 0) - this.bytes;
    if (more > 0) this.#lease.force(more);
    else if (more < 0) this.#lease.shrink(-more);
  }

  /**
   * OpenSSL does not report the connection's window. The window counts as exhausted if the waiting uploads are large enough
   * to fill it, and no data has arrived since the last tick although an admitted upload has stream credit.
   */
  #isExhausted(uploads: readonly Upload[]): boolean {
    const before = this.#arrived;
    let arrived = 0;
    let heldBytes = 0;
    let isExpected = false;
    for (const { isHeld, awaitsInput, inflow } of uploads) {
      arrived += inflow.arrived;
      if (isHeld) heldBytes += inflow.unread;
      isExpected ||= awaitsInput && inflow.hasCredit;
    }
    this.#arrived = arrived;
    return arrived === before && isExpected && heldBytes >= MIN_BLOCKING_BYTES;
  }

  get #ownBytes(): number {
    return this.#extraRequests * EXTRA_REQUEST_BYTES + this.#blocks * BLOCK_BYTES;
  }

  /** A fair share leaves room for other connections. */
  #hasRoom(freeBytes: number): boolean {
    return fairRoom(this.#ownBytes, freeBytes) >= EXTRA_REQUEST_BYTES;
  }
}

/** The next block is filled before it is charged, so that a stream without data needs no block. */
let spare: Buffer | undefined;

/** Reads a stream, beginning with what was read ahead. Blocks are filled completely, so tiny frames take no more memory. */
export class ReadAheadBuffer implements Pick<QuicStream, 'read'> {
  readonly #stream: QuicStream;
  readonly #memory: ReadAhead;
  readonly #blocks: Buffer[] = [];
  /** The first unread byte of the first block, and the length of the last one. */
  #start = 0;
  #end = BLOCK_BYTES;
  /** `FINISHED` or `BROKEN`, which follows the blocks. */
  #ending: number | undefined = undefined;

  constructor(stream: QuicStream, memory: ReadAhead) {
    this.#stream = stream;
    this.#memory = memory;
  }

  /** The client has nothing more to send. */
  get isComplete(): boolean {
    return this.#ending !== undefined;
  }

  fill(): void {
    while (this.#ending === undefined) {
      const last = this.#end < BLOCK_BYTES ? this.#blocks.at(-1) : undefined;
      if (!last && !this.#memory.hasRoomForBlock) return;
      const target = last?.subarray(this.#end) ?? (spare ??= Buffer.allocUnsafeSlow(BLOCK_BYTES));
      const result = this.#stream.read(target);
      if (result === NOTHING_YET) return;
      if (result < 0) this.#ending = result;
      else if (last) this.#end += result;
      else {
        spare = undefined;
        this.#blocks.push(target);
        this.#memory.addBlocks(1);
        this.#end = result;
      }
    }
  }

  read(target: Buffer): number {
    const first = this.#blocks[0];
    if (!first) return this.#ending ?? this.#stream.read(target);
    const end = this.#blocks.length === 1 ? this.#end : BLOCK_BYTES;
    const length = copyFitting(first, target, 0, this.#start, end);
    this.#start += length;
    if (this.#start === end) {
      this.#blocks.shift();
      this.#memory.addBlocks(-1);
      this.#start = 0;
    }
    return length;
  }

  release(): void {
    this.#memory.addBlocks(-this.#blocks.splice(0).length);
  }
}
