import type { RequestFault } from '../../../shared/causes/message-causes.js';
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import { isForeignPreface } from '../../base/http/preface.js';
import type { Connection } from '../../transport/transport.js';
import type { Http1Worker } from './http1-worker.js';
import { InboundBuffer } from './inbound-buffer.js';
import { parseRequestHead } from './parse-head.js';
import type { RawRequestHead } from './raw-heads.js';
import { RequestBody } from './request-body.js';

/** The phases of the reader. In this phase, the input is the head of the next request. */
export const AWAITING_HEAD = 0;
/** The input is the body of the current request, or pipelined data. */
export const SERVING = 1;
/** The input is the rest of a body whose response is complete. It is read and discarded. */
export const DISCARDING = 2;
/** The input is ignored. The last response was sent, and the client is given time to read it. */
export const LINGERING = 3;
/** The connection is no longer read here. */
export const CLOSED = 4;

/** No progress is possible now. The same holds for {@link HEAD_BEGUN} and after a final event. */
export const NOTHING = 0;
/** The first part of a head has arrived. */
export const HEAD_BEGUN = -1;
/** A request has arrived. Its head is {@link RequestReader.head}, and the start of its body is the worker's chunk. */
export const REQUEST = 1;
/** The worker's chunk is the next part of the request body. */
export const BODY = 2;
/** The framing of the body is invalid. `problem` gives the reason. */
export const BROKEN_BODY = 3;
/** The rest of a body was discarded, so the next head may follow. */
export const DISCARDED = 4;
/** The rest of a body is too long to be worth reading, or its framing forbids another request. */
export const ENDLESS = 5;
/** The request is rejected. `problem` gives the reason. */
export const BAD_REQUEST = 6;
/** The input is not HTTP. `problem` gives the reason, and the connection is closed without a response. */
export const NO_HTTP = 7;
/** The connection uses HTTP/2. {@link InboundBuffer.takeRest} returns the bytes received. */
export const PREFACE = 8;
export type ReadEvent =
  | typeof NOTHING
  | typeof HEAD_BEGUN
  | typeof REQUEST
  | typeof BODY
  | typeof BROKEN_BODY
  | typeof DISCARDED
  | typeof ENDLESS
  | typeof BAD_REQUEST
  | typeof NO_HTTP
  | typeof PREFACE;

/** The amount of pipelined data that is buffered before reading stops. */
const MAX_AHEAD_BYTES = 64 * 1024;
/** How much of an unwanted body is read and discarded to keep the connection alive. */
const MAX_DISCARDED_BYTES = 256 * 1024;
/**
 * The number of times that an incomplete head is parsed after any read. After that, only a complete line or a larger
 * part triggers parsing.
 */
const EAGER_LOOKS = 32;
/** RFC 9112 section 2.2: old clients send empty lines before a request. */
const MAX_EMPTY_LINES = 32;
const CR = 13;
const LF = 10;
/** `PRI `, which begins only the HTTP/2 preface (RFC 9113 section 3.4). */
const PRI = 0x50524920;

/**
 * The request direction of a client connection. It splits the input into heads and body chunks, buffers
 * pipelined requests, and reads only while there is demand. The connection decides what to do with them.
 */
export class RequestReader {
  phase = AWAITING_HEAD;
  /** The last head that was read. The reader owns it until it is handed over to the stream. */
  head: RawRequestHead | undefined = undefined;
  problem: RequestFault = 'request-line-invalid';
  /** The exchange has paused the body. */
  held = false;
  /** The client waits for 100 Continue before it sends the body. */
  continueDue = false;
  readonly body = new RequestBody();
  readonly buffer: InboundBuffer;
  readonly #worker: Http1Worker;
  readonly #context: DownstreamContext;
  /** The number of times that the incomplete head has been parsed. */
  #looks = 0;
  /** The bytes of the incomplete head that have been searched for the end of a line. */
  #searched = 0;
  #emptyLines = 0;
  #hasIrregularHead = false;
  /** No request has arrived yet, so the HTTP/2 preface is still possible. */
  #first = true;
  #discarded = 0;

  constructor(worker: Http1Worker, transport: Connection, context: DownstreamContext) {
    this.#worker = worker;
    this.buffer = new InboundBuffer(worker, transport);
    this.#context = context;
  }

  /** The next bytes of the body are wanted. */
  get flows(): boolean {
    return this.body.active && !this.held && !this.buffer.borrowed;
  }

  /** Line ends or framing were irregular. A proxy in front may have read them differently, so no request may follow. */
  get irregular(): boolean {
    return this.#hasIrregularHead || this.body.irregular;
  }

  /** Whether too much of the body is left to read it merely to keep the connection alive. */
  get isRestLong(): boolean {
    return this.body.left > MAX_DISCARDED_BYTES;
  }

  /**
   * Returns the next event in the input, until the result is {@link NOTHING} or {@link HEAD_BEGUN}. `mayBegin` means
   * that the previous response has been sent, so another request may start.
   */
  next(mayBegin: boolean): ReadEvent {
    const { buffer } = this;
    if (buffer.from === buffer.to) return NOTHING;
    switch (this.phase) {
      case AWAITING_HEAD:
        return mayBegin ? this.#readHead() : NOTHING;
      case SERVING:
        return this.flows ? this.#readBody() : NOTHING;
      case DISCARDING:
        return this.#dropBody();
      default:
        buffer.skip();
        return NOTHING;
    }
  }

  /** Keeps the input that cannot be processed yet, and releases the buffer unless it is still needed. */
  pause(): void {
    if (this.phase < LINGERING) this.buffer.keepRest();
    else this.buffer.skip();
    this.releaseBuffer();
  }

  /** The exchange resumes the body, and has finished with the previous chunk. */
  resume(): void {
    this.held = false;
    this.buffer.borrowed = false;
  }

  /** Both directions become a tunnel. The exchange lets the client's bytes flow when it is ready for them. */
  beginTunnel(): void {
    this.body.beginTunnel();
    this.held = true;
    this.buffer.take();
  }

  /** Discards the rest of the body. */
  discard(): void {
    this.#discarded = 0;
    this.held = false;
    this.phase = DISCARDING;
  }

  /** Discards all further input, including pipelined requests. */
  linger(): void {
    this.phase = LINGERING;
    this.buffer.ahead = undefined;
  }

  /** Stops using the transport. */
  leave(): void {
    this.phase = CLOSED;
    this.buffer.leave();
  }

  /**
   * Starts or stops reading according to the phase. Reading continues while a response is awaited, to detect
   * a client disconnect.
   */
  setReading(): void {
    if (this.phase === CLOSED) return;
    const isBodyTurn = this.phase === SERVING && this.body.active;
    this.buffer.setReading(isBodyTurn ? this.flows : (this.buffer.ahead?.length ?? 0) <= MAX_AHEAD_BYTES);
  }

  /** Releases the connection's own buffer if none of its contents are still needed. */
  releaseBuffer(): void {
    if (this.phase === SERVING && this.body.active) return;
    // Reading continues after the body, so a buffer that the backend still sends from must not receive it.
    this.buffer.abandon();
    this.buffer.giveBack();
  }

  #readHead(): ReadEvent {
    const { buffer } = this;
    const { bytes, to } = buffer;
    if ((bytes[buffer.from] ?? 0) <= CR && !this.#skipEmptyLines()) return NOTHING;
    const start = buffer.from;
    if (this.#first && this.#worker.http2 && start + 4 <= to && bytes.readUInt32BE(start) === PRI)
      return PREFACE;
    return this.#looks++ <= EAGER_LOOKS || this.#isWorthLooking() ? this.#parseHead() : NOTHING;
  }

  /** Returns false if more input is needed. */
  #skipEmptyLines(): boolean {
    const { buffer } = this;
    const { bytes, to } = buffer;
    for (; this.#emptyLines < MAX_EMPTY_LINES; this.#emptyLines++) {
      const at = bytes[buffer.from] === CR ? buffer.from + 1 : buffer.from;
      if (at >= to) return false;
      if (bytes[at] !== LF) return true;
      if (at === buffer.from) this.#hasIrregularHead = true;
      buffer.from = at + 1;
    }
    return buffer.from < to;
  }

  /** A slowly arriving head is parsed again only after a whole line or a sizeable part, which keeps the work linear. */
  #isWorthLooking(): boolean {
    const { bytes, from, to } = this.buffer;
    const searched = this.#searched;
    this.#searched = to - from;
    return searched >> 8 !== this.#searched >> 8 || bytes.subarray(from + searched, to).includes(LF);
  }

  #parseHead(): ReadEvent {
    const { bytes, from, to } = this.buffer;
    const head = this.#worker.heads.acquire(this);
    head.scheme = this.#context.secure ? 'https' : 'http';
    head.trusted = this.#context.trusted;
    const behind = parseRequestHead(bytes, from, to, head);
    if (behind > 0) return this.#begin(head, behind);
    const { problem } = head;
    this.#worker.heads.release(head, this);
    if (behind === 0) return this.#looks === 1 ? HEAD_BEGUN : NOTHING;
    const isForeign = this.#first && isForeignPreface(bytes, from, to);
    return this.#refuse(isForeign ? NO_HTTP : BAD_REQUEST, problem);
  }

  #begin(head: RawRequestHead, behindHead: number): ReadEvent {
    const { body, buffer } = this;
    this.#looks = 0;
    this.#searched = 0;
    this.#emptyLines = 0;
    if (head.irregular) this.#hasIrregularHead = true;
    this.#first = false;
    body.begin(head);
    const behind = body.read(buffer.bytes, behindHead, buffer.to, this.#worker.chunk);
    if (behind < 0) {
      this.#worker.heads.release(head, this);
      return this.#refuse(BAD_REQUEST, body.problem);
    }
    buffer.from = behind;
    this.phase = SERVING;
    this.head = head;
    this.continueDue = head.expectContinue && behind === behindHead;
    this.held = this.continueDue;
    return REQUEST;
  }

  #refuse(event: ReadEvent, problem: RequestFault): ReadEvent {
    this.buffer.skip();
    this.problem = problem;
    return event;
  }

  #readBody(): ReadEvent {
    const { body, buffer } = this;
    const { chunk } = this.#worker;
    const behind = body.read(buffer.bytes, buffer.from, buffer.to, chunk);
    if (behind < 0) return this.#refuse(BROKEN_BODY, body.problem);
    buffer.from = behind;
    if (behind === buffer.to) buffer.giveRoom(chunk);
    return BODY;
  }

  #dropBody(): ReadEvent {
    const { body, buffer } = this;
    const behind = body.read(buffer.bytes, buffer.from, buffer.to, this.#worker.chunk);
    this.#discarded += buffer.to - buffer.from;
    if (behind < 0 || body.irregular || this.#discarded > MAX_DISCARDED_BYTES) {
      buffer.skip();
      return ENDLESS;
    }
    buffer.from = behind;
    return body.active ? NOTHING : DISCARDED;
  }
}
