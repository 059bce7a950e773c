import type { CauseId } from '../../../shared/causes/causes.js';
import { FrameReader, type FrameSink, type Payload } from './frame-reader.js';
import {
  COMPRESSION_ERROR,
  CONTINUATION,
  DATA,
  ENHANCE_YOUR_CALM,
  FLAG_ACK,
  FRAME_SIZE_ERROR,
  GOAWAY,
  HEADERS,
  MAX_WINDOW,
  NO_ERROR,
  PING,
  PRIORITY,
  PROTOCOL_ERROR,
  PUSH_PROMISE,
  RST_STREAM,
  SETTINGS,
  WINDOW_UPDATE,
} from './frame.js';
import { dependencyAt, HeaderAssembler, MAX_HEADER_LENGTH } from './header-assembler.js';
import { type HeaderBlock, HeaderBlocks } from './header-block.js';

/** Receives the decoded frames of a connection, after their format and order have been validated. */
export interface FrameListener<T> {
  /** True once no more frames are wanted: the rest of the input is dropped. */
  readonly stopped: boolean;
  /** See {@link FrameSink.onDataBegin}. `id` is never 0. */
  onDataBegin(id: number, length: number, overhead: number): boolean;
  onData(buffer: Buffer, start: number, end: number, last: boolean): void;
  /** Receives a complete header block. `form` holds the frames' flags for it, and is valid during the call. */
  onHeaderBlock(id: number, block: HeaderBlock<T>, form: HeaderForm): void;
  onResetFrame(id: number, code: number): void;
  /** An `id` of 0 refers to the connection's window. */
  onWindowUpdate(id: number, increment: number): void;
  onSettingsFrame(payload: Payload): void;
  /** The payload must be echoed in the acknowledgement. */
  onPing(payload: Payload): void;
  onPingAck(): void;
  /** `text` is the start of the debug data, as printable ASCII. */
  onGoAway(lastStreamId: number, code: number, text: string): void;
  /**
   * Called for a frame that costs work but carries no part of a message, so that it is charged to the flood
   * budget.
   */
  onIdleFrame(): void;
  onStreamError(id: number, code: number, detail: string): void;
  onConnectionError(code: number, detail: string, cause?: CauseId): void;
}

export interface HeaderForm {
  readonly endsStream: boolean;
  /** The stream's priority names itself as its dependency, which is a stream error (RFC 7540 §5.3.1). */
  readonly selfDependent: boolean;
}

const SHORT_CONTINUATION = 512;
const MAX_DEBUG_BYTES = 200;

/**
 * Dispatches the peer's frames to a connection. It handles everything that needs no stream state: the order
 * and form of frames, and the assembly and decoding of header blocks.
 */
export class FrameDispatcher<T> implements FrameSink {
  readonly #listener: FrameListener<T>;
  readonly #reader: FrameReader;
  readonly #header = new HeaderAssembler();
  readonly #blocks = new HeaderBlocks<T>(MAX_HEADER_LENGTH);
  #settingsReceived = false;
  #blockCount = 0;

  constructor(listener: FrameListener<T>) {
    this.#listener = listener;
    this.#reader = new FrameReader(this);
  }

  get stopped(): boolean {
    return this.#listener.stopped;
  }

  /**
   * A number that identifies the incomplete header block, or -1 while the first SETTINGS is awaited. 0 if
   * neither is pending.
   */
  get awaitedHead(): number {
    if (!this.#settingsReceived) return -1;
    return this.#header.stream !== 0 || this.#reader.heldType === HEADERS ? this.#blockCount + 1 : 0;
  }

  read(buffer: Buffer, start: number, end: number): void {
    this.#reader.read(buffer, start, end);
  }

  onBadFrame(code: 'size' | 'padding'): void {
    // RFC 9113 §4.2 allows some size errors to be stream errors, but all of them close the connection here.
    // Before SETTINGS, a bad size usually means another protocol, whose first bytes parse as a huge length.
    const problem = this.#settingsReceived ? 'frame of a wrong size' : 'this is not HTTP/2';
    if (code === 'size') this.#fail(FRAME_SIZE_ERROR, problem);
    else this.#fail(PROTOCOL_ERROR, 'padding longer than its frame');
  }

  onDataBegin(id: number, length: number, overhead: number): boolean {
    if (!this.#mayBegin(DATA, id)) return false;
    if (id === 0) {
      this.#fail(PROTOCOL_ERROR, 'DATA on stream 0');
      return false;
    }
    return this.#listener.onDataBegin(id, length, overhead);
  }

  onData(buffer: Buffer, start: number, end: number, last: boolean): void {
    this.#listener.onData(buffer, start, end, last);
  }

  onFrame(type: number, flags: number, id: number, payload: Payload): void {
    if (!this.#mayBegin(type, id)) return;
    const error = formError(type, flags, id, payload.end - payload.start);
    if (error !== NO_ERROR) {
      this.#fail(error, `frame of type ${type} with a wrong size or stream`);
      return;
    }
    switch (type) {
      case HEADERS:
        this.#onHeaderFrame(id, this.#header.begin(flags, id, payload));
        return;
      case CONTINUATION:
        // Charge short CONTINUATION frames to the flood budget (CVE-2024-27983). The block size limit bounds
        // only the number of large ones.
        if (payload.end - payload.start < SHORT_CONTINUATION) this.#listener.onIdleFrame();
        if (!this.stopped) this.#onHeaderFrame(id, this.#header.go(flags, payload));
        return;
      case RST_STREAM:
        this.#listener.onResetFrame(id, numberAt(payload));
        return;
      case WINDOW_UPDATE:
        this.#listener.onWindowUpdate(id, numberAt(payload) & MAX_WINDOW);
        return;
      case SETTINGS:
        this.#onSettings(flags, payload);
        return;
      case PING:
        this.#onPing(flags, payload);
        return;
      case GOAWAY:
        this.#onGoAway(payload);
        return;
      case PRIORITY:
        this.#onPriority(id, payload);
        return;
      case PUSH_PROMISE:
        this.#fail(PROTOCOL_ERROR, 'PUSH_PROMISE where push is not enabled');
        return;
      default:
        // RFC 9113 §4.1: unknown types are ignored.
        this.#listener.onIdleFrame();
    }
  }

  /** RFC 9113 §3.4 and §6.10: settings come first, and a header block is not interrupted. */
  #mayBegin(type: number, id: number): boolean {
    if (this.#header.stream !== 0 && (type !== CONTINUATION || id !== this.#header.stream)) {
      this.#fail(PROTOCOL_ERROR, 'a header block was interrupted');
      return false;
    }
    if (!this.#settingsReceived && type !== SETTINGS) {
      this.#fail(PROTOCOL_ERROR, 'the first frame is not SETTINGS');
      return false;
    }
    return true;
  }

  #onHeaderFrame(id: number, error: number): void {
    const header = this.#header;
    if (error === ENHANCE_YOUR_CALM)
      this.#listener.onConnectionError(error, '', 'http2-header-block-too-large');
    else if (error !== NO_ERROR) this.#fail(error, 'malformed HEADERS or CONTINUATION frame');
    if (error !== NO_ERROR || !header.complete) return;
    this.#blockCount++;
    // Every block is decoded regardless of its stream, because the dynamic table belongs to the connection.
    const block = this.#blocks.decode(header.buffer, header.start, header.end);
    if (block === undefined) this.#fail(COMPRESSION_ERROR, 'header block that cannot be decoded');
    else this.#listener.onHeaderBlock(id, block, header);
  }

  #onSettings(flags: number, payload: Payload): void {
    if ((flags & FLAG_ACK) === 0) {
      this.#listener.onSettingsFrame(payload);
      this.#settingsReceived ||= !this.stopped;
    } else if (this.#settingsReceived) this.#listener.onIdleFrame();
    else this.#fail(PROTOCOL_ERROR, 'the first frame is not SETTINGS');
  }

  #onPing(flags: number, payload: Payload): void {
    if (flags & FLAG_ACK) {
      this.#listener.onPingAck();
      this.#listener.onIdleFrame();
    } else this.#listener.onPing(payload);
  }

  #onGoAway(payload: Payload): void {
    const { buffer, start, end } = payload;
    const data = buffer.toString('latin1', start + 8, Math.min(end, start + 8 + MAX_DEBUG_BYTES));
    const text = data.replaceAll(/[^ -~]/g, '?');
    this.#listener.onGoAway(numberAt(payload) & MAX_WINDOW, buffer.readUInt32BE(start + 4), text);
    this.#listener.onIdleFrame();
  }

  /** The frame is validated and then ignored (RFC 9113 §5.3.2; RFC 7540 §5.3.1 for self-dependency). */
  #onPriority(id: number, payload: Payload): void {
    const listener = this.#listener;
    if (payload.end - payload.start !== 5)
      listener.onStreamError(id, FRAME_SIZE_ERROR, 'PRIORITY of a wrong size');
    else if (dependencyAt(payload.buffer, payload.start) === id)
      listener.onStreamError(id, PROTOCOL_ERROR, 'a stream that depends on itself');
    else listener.onIdleFrame();
  }

  #fail(code: number, detail: string): void {
    this.#listener.onConnectionError(code, detail);
  }
}

function numberAt({ buffer, start }: Payload): number {
  return buffer.readUInt32BE(start);
}

/** Detects the connection errors that are evident from a frame header alone (RFC 9113 §6). @returns the error code. */
function formError(type: number, flags: number, id: number, length: number): number {
  switch (type) {
    case HEADERS:
    case CONTINUATION:
    case PRIORITY:
      return id === 0 ? PROTOCOL_ERROR : NO_ERROR;
    case RST_STREAM:
      if (length !== 4) return FRAME_SIZE_ERROR;
      return id === 0 ? PROTOCOL_ERROR : NO_ERROR;
    case WINDOW_UPDATE:
      return length === 4 ? NO_ERROR : FRAME_SIZE_ERROR;
    case SETTINGS:
      if (id !== 0) return PROTOCOL_ERROR;
      return (flags & FLAG_ACK ? length !== 0 : length % 6 !== 0) ? FRAME_SIZE_ERROR : NO_ERROR;
    case PING:
      if (id !== 0) return PROTOCOL_ERROR;
      return length === 8 ? NO_ERROR : FRAME_SIZE_ERROR;
    case GOAWAY:
      if (id !== 0) return PROTOCOL_ERROR;
      return length >= 8 ? NO_ERROR : FRAME_SIZE_ERROR;
    default:
      return NO_ERROR;
  }
}
