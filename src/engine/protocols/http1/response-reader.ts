import type { ResponseFault } from '../../../shared/causes/message-causes.js';
import type { FieldList } from '../../pipeline/exchange/message/fields.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';
import type { UpstreamHandler } from '../../pipeline/exchange/backend/upstream.js';
import { HEADROOM, type PooledBuffer, WIDE_READ_BYTES } from '../../transport/buffer-pool.js';
import type { Connection } from '../../transport/transport.js';
import { ChunkedDecoder } from './chunked-decoder.js';
import type { Http1UpstreamWorker } from './http1-upstream-worker.js';
import { parseResponseHead, responseFaultOf } from './parse-head.js';
import type { RawResponseHead } from './raw-heads.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/** No input is expected: no request was sent, or its response is complete or was abandoned. */
export const COMPLETE = 0;
export const AWAITING_HEAD = 1;
export const BODY_LENGTH = 2;
export const BODY_CHUNKED = 3;
/** Until the backend closes (RFC 9112 section 6.3, last case). */
export const BODY_CLOSE = 4;
export const TUNNEL = 5;

/** The outcomes of a read. This one means that there is nothing to pass on. */
export const NOTHING = 0;
/** The final head has arrived, with the first chunk. */
export const HEAD = 1;
/** Another chunk has arrived. */
export const BODY = 2;
/** The input is not valid HTTP. `problem` gives the reason. */
export const MALFORMED = 3;
export type Progress = typeof NOTHING | typeof HEAD | typeof BODY | typeof MALFORMED;

/** The maximum number of interim responses to one request. */
const MAX_INTERIM = 32;
/** A head must fit into the read buffer. */
const MAX_HEAD_BYTES = WIDE_READ_BYTES;

const FINAL_STATUS = /^HTTP\/1\.[01] ([2-5]\d\d)/;
const STATUS_END = 'HTTP/1.1 200'.length;

function finalStatusAt(bytes: Buffer, at: number, end: number): number | undefined {
  const digits = FINAL_STATUS.exec(bytes.toString('latin1', at, Math.min(end, at + STATUS_END)))?.[1];
  return digits === undefined ? undefined : Number(digits);
}

type InterimHandler = Pick<UpstreamHandler, 'onUpstreamInformational'>;

/**
 * Reads the responses on a backend connection, however they are split across reads. Heads and chunks belong
 * to the worker. The buffer belongs to the connection, and has room for a rewritten head before the bytes.
 */
export class ResponseReader {
  /** The part of the response that is expected next. */
  phase = COMPLETE;
  problem: ResponseFault = 'response-status-line-invalid';
  /** The final status of a head that is incomplete or invalid, or whose first chunk is invalid. */
  brokenStatus: number | undefined = undefined;
  /** The connection can serve another request after this response. */
  keeps = false;
  /** The keep-alive timeout that the backend announced, in seconds, or 0 if it announced none. */
  keepAliveSeconds = 0;
  readonly #worker: Http1UpstreamWorker;
  #transport: Connection | undefined;
  #buffer: PooledBuffer | undefined;
  /** Bytes of an unfinished head at the start of the buffer. */
  #filled = 0;
  #left = 0;
  #decoder: ChunkedDecoder | undefined;
  #isHead = false;
  #requestsUpgrade = false;
  #interim = 0;

  constructor(worker: Http1UpstreamWorker) {
    this.#worker = worker;
  }

  attach(transport: Connection): void {
    this.#transport = transport;
  }

  /** Whether any part of the response has arrived. */
  get begun(): boolean {
    return this.phase !== AWAITING_HEAD || this.#filled > 0;
  }

  /** Set when the response is complete but for its trailers. */
  get trailers(): FieldList | undefined {
    return this.#decoder?.trailers;
  }

  /** Prepares to read the response to this request. */
  expect(request: RequestHead): void {
    this.phase = AWAITING_HEAD;
    this.keeps = true;
    this.#isHead = request.method === 'HEAD';
    this.#requestsUpgrade = request.upgrade !== '';
    this.#interim = 0;
    this.brokenStatus = undefined;
  }

  /** Completes a body that is delimited by the end of the connection. */
  complete(): void {
    this.phase = COMPLETE;
  }

  /**
   * Stops reading the response. The buffer is released to the pool, or left to the garbage collector if it
   * may still be in use.
   */
  stop(isBufferFree: boolean): void {
    this.phase = COMPLETE;
    const own = this.#buffer;
    this.#buffer = undefined;
    if (own && isBufferFree) this.#worker.buffers.release(own, this);
  }

  takeBuffer(): void {
    if (this.#buffer) return;
    this.#buffer = this.#worker.buffers.acquire(this);
    this.#transport?.readInto(this.#buffer.wideReadBuffer);
  }

  /** Hands the buffer over to the client side, which holds the bytes of the last chunk (`BodyChunk.pooled`). */
  leaveBuffer(): void {
    this.#buffer = undefined;
  }

  /** Returns the buffer to the pool, because no read is imminent. */
  giveBuffer(): void {
    if (this.#buffer) this.#worker.buffers.release(this.#buffer, this);
    this.#buffer = undefined;
    this.#transport?.readInto(this.#worker.trap);
  }

  /** `length` bytes have arrived. The handler receives interim responses, and may abort. */
  read(length: number, handler: InterimHandler): Progress {
    const own = this.#buffer;
    if (!own) return NOTHING;
    const end = HEADROOM + this.#filled + length;
    if (this.phase === AWAITING_HEAD) return this.#readHead(own, end, handler);
    return this.#cut(own, HEADROOM, end) ? BODY : MALFORMED;
  }

  #readHead(own: PooledBuffer, end: number, handler: InterimHandler): Progress {
    const { head } = this.#worker;
    let at = HEADROOM;
    for (;;) {
      const behind = parseResponseHead(own.full, at, end, head);
      this.brokenStatus = behind > 0 ? undefined : finalStatusAt(own.full, at, end);
      if (behind < 0) return this.#malformed(head.problem);
      if (behind === 0) return this.#awaitMore(own, at, end);
      at = behind;
      if (head.close) this.keeps = false;
      if (head.status >= 200 || head.status === 101) break;
      if (++this.#interim > MAX_INTERIM) return this.#malformed('response-interim-too-many');
      // 100 Continue is hop-by-hop here: the gateway decides when the client gets one (RFC 9110 section
      // 10.1.1).
      if (head.status !== 100) handler.onUpstreamInformational(head);
      if (this.phase !== AWAITING_HEAD) return NOTHING;
      if (at === end) return this.#awaitMore(own, at, end);
    }
    if (this.#filled > 0) {
      this.#filled = 0;
      this.#transport?.readInto(own.wideReadBuffer);
    }
    if (!this.#beginBody(head)) return this.#malformed('response-upgrade-unrequested');
    if (this.#cut(own, at, end)) return HEAD;
    this.brokenStatus = head.status;
    return MALFORMED;
  }

  #malformed(problem: ResponseFault): typeof MALFORMED {
    this.problem = problem;
    return MALFORMED;
  }

  /** Moves an incomplete head to the start of the buffer, so that the next read appends to it. */
  #awaitMore(own: PooledBuffer, at: number, end: number): Progress {
    const length = end - at;
    if (length >= MAX_HEAD_BYTES) return this.#malformed('response-headers-too-large');
    if (at > HEADROOM) copyBytes(own.full, own.full, HEADROOM, at, end);
    if (length === 0 && this.#filled === 0) return NOTHING;
    this.#filled = length;
    this.#transport?.readInto(length === 0 ? own.wideReadBuffer : own.wideReadBuffer.subarray(length));
    return NOTHING;
  }

  /**
   * Determines how the body ends (RFC 9112 section 6.3). Returns false for an upgrade that was not requested.
   */
  #beginBody(head: RawResponseHead): boolean {
    const { status } = head;
    // Some servers send the timeout only on request, and it is requested only once.
    if (head.keepAliveSeconds > 0) this.keepAliveSeconds = head.keepAliveSeconds;
    if (status === 101) {
      this.phase = TUNNEL;
      return this.#requestsUpgrade && head.upgrade;
    }
    if (this.#isHead || status === 204 || status === 304) {
      this.phase = BODY_LENGTH;
      this.#left = 0;
    } else if (head.chunked) {
      this.phase = BODY_CHUNKED;
      this.#decoder ??= new ChunkedDecoder('response');
      this.#decoder.reset();
    } else if (head.contentLength >= 0) {
      this.phase = BODY_LENGTH;
      this.#left = head.contentLength;
    } else {
      this.phase = BODY_CLOSE;
      this.keeps = false;
    }
    return true;
  }

  /** Makes the worker's chunk the payload of `own.full[start, end)`. */
  #cut(own: PooledBuffer, start: number, end: number): boolean {
    let from = start;
    let to = end;
    let behind = end;
    let last = false;
    if (this.phase === BODY_LENGTH) {
      behind = to = Math.min(end, start + this.#left);
      this.#left -= to - start;
      last = this.#left === 0;
      if (last) this.phase = COMPLETE;
    } else if (this.phase === BODY_CHUNKED && this.#decoder) {
      behind = this.#decoder.decode(own.full, start, end);
      if (behind < 0) {
        this.problem = responseFaultOf(this.#decoder.problem);
        return false;
      }
      from = this.#decoder.from;
      to = this.#decoder.to;
      if (this.#decoder.done) {
        this.phase = COMPLETE;
        last = !this.#decoder.trailers;
        if (this.#decoder.irregular) this.keeps = false;
      }
    }
    // Bytes after the response are useless, and such a backend cannot be trusted with another request.
    if (behind < end) this.keeps = false;
    // Everything before it was consumed: a head in that space is written before the space is reused.
    this.#worker.chunk.setPooled(own, from, to, last);
    return true;
  }
}
