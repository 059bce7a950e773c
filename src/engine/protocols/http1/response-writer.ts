import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { type RefusalId, statusOfCause } from '../../../shared/causes/causes.js';
import { PROXY_STATUS, proxyStatusOf } from '../../pipeline/exchange/gateway-responses/proxy-status.js';
import { gatewayResponse } from '../../pipeline/exchange/gateway-responses/gateway-response.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { PooledBuffer } from '../../transport/buffer-pool.js';
import {
  FAILED,
  PENDING,
  WRITTEN,
  type Connection,
  type FileSpan,
  type WriteOutcome,
} from '../../transport/transport.js';
import {
  CHUNK_END_BYTES,
  CHUNK_SIZE_BYTES,
  statusLine,
  writeBytes,
  writeChunk,
  writeChunkSizeBefore,
} from './encode-head.js';
import { LARGE_SCRATCH_BYTES, type Http1Worker } from './http1-worker.js';
import type { RawRequestHead } from './raw-heads.js';
import {
  encodeResponseHead,
  FRAMING_CHUNKED,
  FRAMING_CLOSE,
  FRAMING_LENGTH,
  FRAMING_NONE,
  FRAMING_TUNNEL,
  type Framing,
} from './response-encoder.js';
import { copyBytes } from '../../transport/copy-bytes.js';

const CRLF = Buffer.from('\r\n', 'latin1');
/** Larger bodies are written from where they are stored. */
const MAX_SHARED_BYTES = 4096;
const LAST_CHUNK = Buffer.from('0\r\n\r\n', 'latin1');
const DATA_END_AND_LAST_CHUNK = Buffer.from('\r\n0\r\n\r\n', 'latin1');

/** Bodies up to here are copied behind their head; writing both from where they are is cheaper for larger ones. */
const COPIED_BYTES = 8 * 1024;

/**
 * The response direction of a client connection. It writes the head, framing and body of one response after the other,
 * and reports its progress. The connection decides how to act on that.
 */
export class ResponseWriter {
  /** A final head was written. */
  begun = false;
  /** The whole response was written. */
  done = false;
  /** The transport has not accepted all bytes yet. */
  pending = false;
  /**
   * The connection closes after this response, because the head says so or because that is the only way to end the
   * body.
   */
  close = false;
  /** How the end of the body is signalled. */
  framing: Framing = FRAMING_NONE;
  /** `headBytes` and `bodyBytes` implement `WrittenBytes`. */
  headBytes = 0;
  bodyBytes = 0;
  readonly #worker: Http1Worker;
  readonly #transport: Connection;
  /** The number of bytes of the announced length that remain to be sent. */
  #left = 0;
  #isHead = false;
  #minor = 1;
  #upgrade = '';
  #framedEnd = 0;
  /** A buffer that the transport still references. */
  #kept: PooledBuffer | undefined = undefined;

  constructor(worker: Http1Worker, transport: Connection) {
    this.#worker = worker;
    this.#transport = transport;
  }

  /** Prepares for the response to this request. `pending` and `close` belong to the connection and are kept. */
  reset(request: RawRequestHead): void {
    this.#isHead = request.method === 'HEAD';
    this.#minor = request.minor;
    this.#upgrade = request.upgrade;
    this.begun = false;
    this.done = false;
    this.framing = FRAMING_NONE;
    this.headBytes = 0;
    this.bodyBytes = 0;
  }

  /** Called when the transport has accepted all bytes. */
  drained(): void {
    this.pending = false;
    const kept = this.#kept;
    if (!kept) return;
    this.#kept = undefined;
    this.#worker.buffers.release(kept, this);
  }

  /** Responds to input that is not a valid request. */
  refuse(cause: RefusalId): WriteOutcome {
    this.#isHead = false;
    this.#minor = 1;
    this.#upgrade = '';
    this.done = false;
    this.close = true;
    const { head, body } = gatewayResponse(statusOfCause(cause));
    head.fields.add(PROXY_STATUS, proxyStatusOf(cause));
    return this.head(head, this.#worker.chunk.set(body, 0, body.length, true));
  }

  informational(head: ResponseHead): void {
    // RFC 9110 section 15.2: HTTP/1.0 has no interim responses.
    if (this.begun || this.#minor === 0) return;
    const { scratch } = this.#worker;
    let at = writeBytes(scratch, 0, statusLine(head.status));
    at = head.fields.writeHttp1(scratch, at);
    if (at < 0 || at + 2 > scratch.length) return;
    this.#writeScratch(scratch, writeBytes(scratch, at, CRLF));
  }

  continue(): void {
    if (!this.begun) this.write(statusContinue);
  }

  head(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.begun = true;
    const { shared } = head;
    if (shared && this.#isPlain(head, chunk)) {
      const isSmall = chunk.length <= MAX_SHARED_BYTES;
      const bytes = (shared.http1 ??= this.#compose(head, isSmall ? chunk : undefined));
      if (bytes) {
        this.headBytes = bytes.length - (isSmall ? chunk.length : 0);
        this.bodyBytes = chunk.length;
        return this.#writeWhole(bytes, isSmall ? undefined : chunk.view());
      }
    }
    const { form } = this.#worker;
    this.#chooseFraming(head, chunk);
    form.framing = this.framing;
    form.close = this.close;
    form.upgrade = this.#upgrade;
    form.announceKeepAlive = this.#minor === 0;
    // For a response that never has a body, only the backend's own Content-Length is passed on.
    form.length = this.framing === FRAMING_LENGTH ? this.#left : -1;
    if (head.status === 204) head.fields.remove('content-length');

    let { scratch } = this.#worker;
    let end = encodeResponseHead(head, form, scratch, 0);
    if (end < 0) {
      scratch = Buffer.allocUnsafeSlow(LARGE_SCRATCH_BYTES);
      end = encodeResponseHead(head, form, scratch, 0);
      if (end < 0) return FAILED;
    }
    this.headBytes = end;
    if (this.framing !== FRAMING_NONE) this.bodyBytes = chunk.length;
    return this.#keep(chunk, this.#writeHeadAndBody(scratch, end, chunk));
  }

  /** Whether the response is complete and needs no connection headers, so that every client gets the same bytes. */
  #isPlain(head: ResponseHead, chunk: BodyChunk): boolean {
    const isWhole = chunk.last && chunk.length > 0 && chunk.length === head.contentLength;
    return isWhole && !this.#isHead && !this.close && this.#minor === 1;
  }

  /** `body` is the part of the body that is not included in `bytes`. */
  #writeWhole(bytes: Buffer, body: Buffer | undefined): WriteOutcome {
    this.framing = FRAMING_LENGTH;
    this.#left = 0;
    this.done = true;
    if (body) return this.write(bytes, body);
    const outcome = this.#transport.writeConstant(bytes);
    if (outcome === PENDING) this.pending = true;
    return outcome;
  }

  /** Encodes into a dedicated buffer, because the bytes are sent repeatedly. */
  #compose(head: ResponseHead, chunk: BodyChunk | undefined): Buffer | undefined {
    const { form, scratch } = this.#worker;
    form.framing = FRAMING_LENGTH;
    form.length = head.contentLength;
    form.close = false;
    form.announceKeepAlive = false;
    const end = encodeResponseHead(head, form, scratch, 0);
    if (end < 0) return undefined;
    const bytes = scratch.subarray(0, end);
    return chunk ? Buffer.concat([bytes, chunk.view()]) : Buffer.from(bytes);
  }

  data(chunk: BodyChunk): WriteOutcome {
    if (this.framing !== FRAMING_NONE) this.bodyBytes += chunk.length;
    return this.#keep(chunk, this.#writeData(chunk));
  }

  /** Takes ownership of the last chunk's buffer if the transport has not accepted all bytes. */
  #keep(chunk: BodyChunk, outcome: WriteOutcome): WriteOutcome {
    const { pooled } = chunk;
    if (outcome !== PENDING || !pooled?.owner) return outcome;
    this.#worker.buffers.handOver(pooled, pooled.owner, this);
    this.#kept = pooled;
    return outcome;
  }

  #writeData(chunk: BodyChunk): WriteOutcome {
    const { length } = chunk;
    switch (this.framing) {
      case FRAMING_LENGTH:
        if (length > this.#left || (chunk.last && length < this.#left)) return FAILED;
        this.#left -= length;
        this.done = chunk.last;
        return length === 0 ? WRITTEN : this.write(chunk.view());
      case FRAMING_CHUNKED:
        this.done = chunk.last;
        return this.#chunk(chunk);
      case FRAMING_NONE:
        this.done = chunk.last;
        return WRITTEN;
      default:
        this.done = chunk.last;
        return length === 0 ? WRITTEN : this.write(chunk.view());
    }
  }

  /** Only a body with a length needs no framing around the bytes of a file. */
  file(span: FileSpan): WriteOutcome | undefined {
    const { length } = span;
    if (this.framing !== FRAMING_LENGTH || length > this.#left) return undefined;
    const outcome = this.#transport.sendFile?.(span);
    this.#left -= length - span.length;
    this.bodyBytes += length - span.length;
    if (outcome === PENDING) this.pending = true;
    return outcome;
  }

  trailers(fields: Fields): WriteOutcome {
    this.done = true;
    if (this.framing === FRAMING_LENGTH && this.#left > 0) return FAILED;
    if (this.framing !== FRAMING_CHUNKED) return WRITTEN;
    const outcome = this.#writeTrailers(fields, this.#worker.scratch);
    return outcome ?? this.#writeTrailers(fields, Buffer.allocUnsafeSlow(LARGE_SCRATCH_BYTES)) ?? FAILED;
  }

  /** Returns undefined if the trailers do not fit into the buffer. */
  #writeTrailers(fields: Fields, scratch: Buffer): WriteOutcome | undefined {
    const at = fields.writeHttp1(scratch, writeBytes(scratch, 0, LAST_CHUNK) - CRLF.length);
    if (at < 0 || at + CRLF.length > scratch.length) return undefined;
    return this.#writeScratch(scratch, writeBytes(scratch, at, CRLF));
  }

  write(bytes: Buffer, more?: Buffer): WriteOutcome {
    const outcome = this.#transport.write(bytes, more);
    if (outcome === PENDING) this.pending = true;
    return outcome;
  }

  #chooseFraming(head: ResponseHead, chunk: BodyChunk): void {
    const { status, contentLength } = head;
    if (status === 101) {
      this.framing = FRAMING_TUNNEL;
      return;
    }
    if (this.#isHead || status === 204 || status === 304) {
      this.framing = FRAMING_NONE;
      this.done = true;
      return;
    }
    this.#left = contentLength >= 0 ? contentLength : chunk.length;
    if (contentLength >= 0 || chunk.last) {
      this.framing = FRAMING_LENGTH;
    } else if (this.#minor === 1) {
      this.framing = FRAMING_CHUNKED;
    } else {
      this.framing = FRAMING_CLOSE;
      this.close = true;
    }
  }

  /**
   * Uses one write where possible, by placing the head before the body in the body's buffer, or the body after the
   * head.
   */
  #writeHeadAndBody(scratch: Buffer, end: number, chunk: BodyChunk): WriteOutcome {
    if (this.framing === FRAMING_NONE || (chunk.length === 0 && !chunk.last))
      return this.#writeScratch(scratch, end);
    if (this.framing === FRAMING_CHUNKED) {
      const { length } = chunk;
      if (length > 0 && chunk.roomBefore >= end + CHUNK_SIZE_BYTES && chunk.roomAfter >= CHUNK_END_BYTES) {
        const start = this.#frameInPlace(chunk);
        copyBytes(scratch, chunk.buffer, start - end, 0, end);
        return this.#writeRange(chunk.buffer, start - end, this.#framedEnd);
      }
      if (end + CHUNK_SIZE_BYTES + length + CHUNK_END_BYTES <= scratch.length) {
        return this.#writeScratch(scratch, this.#putChunk(scratch, end, chunk));
      }
      this.#writeScratch(scratch, end);
      return this.#writeData(chunk);
    }
    const { length, buffer, start } = chunk;
    if (this.framing === FRAMING_LENGTH) {
      if (length > this.#left || (chunk.last && length < this.#left)) return FAILED;
      this.#left -= length;
    }
    this.done = chunk.last;
    if (length === 0) return this.#writeScratch(scratch, end);
    if (chunk.roomBefore >= end) {
      copyBytes(scratch, buffer, start - end, 0, end);
      return this.#writeRange(buffer, start - end, chunk.end);
    }
    if (length <= COPIED_BYTES && end + length <= scratch.length) {
      return this.#writeScratch(scratch, end + chunk.copyTo(scratch, end));
    }
    return this.#writeScratch(scratch, end, chunk.view());
  }

  #putChunk(scratch: Buffer, offset: number, chunk: BodyChunk): number {
    this.done = chunk.last;
    return writeChunk(scratch, offset, chunk);
  }

  #chunk(chunk: BodyChunk): WriteOutcome {
    const { length, buffer } = chunk;
    if (length === 0) return chunk.last ? this.write(LAST_CHUNK) : WRITTEN;
    if (chunk.roomBefore >= CHUNK_SIZE_BYTES && chunk.roomAfter >= CHUNK_END_BYTES) {
      const start = this.#frameInPlace(chunk);
      return this.#writeRange(buffer, start, this.#framedEnd);
    }
    const { scratch } = this.#worker;
    if (CHUNK_SIZE_BYTES + length + CHUNK_END_BYTES <= scratch.length) {
      return this.#writeScratch(scratch, this.#putChunk(scratch, 0, chunk));
    }
    const size = Buffer.allocUnsafe(CHUNK_SIZE_BYTES);
    this.write(size.subarray(writeChunkSizeBefore(size, CHUNK_SIZE_BYTES, length)));
    this.write(chunk.view());
    this.write(chunk.last ? DATA_END_AND_LAST_CHUNK : CRLF);
    return this.pending ? PENDING : WRITTEN;
  }

  /** Adds chunked framing around the chunk. Returns its start, and sets `#framedEnd` to its end. */
  #frameInPlace(chunk: BodyChunk): number {
    this.done = chunk.last;
    this.#framedEnd = writeBytes(chunk.buffer, chunk.end, chunk.last ? DATA_END_AND_LAST_CHUNK : CRLF);
    return writeChunkSizeBefore(chunk.buffer, chunk.start, chunk.length);
  }

  /** For a few bytes, creating a view costs more than letting the transport copy them. */
  #writeRange(buffer: Buffer, start: number, end: number): WriteOutcome {
    return this.#transport.writeCopy?.(buffer, start, end) === true
      ? WRITTEN
      : this.write(buffer.subarray(start, end));
  }

  #writeScratch(scratch: Buffer, end: number, more?: Buffer): WriteOutcome {
    const outcome = more ? this.write(scratch.subarray(0, end), more) : this.#writeRange(scratch, 0, end);
    if (outcome === PENDING && scratch === this.#worker.scratch) this.#worker.leaveScratch(end);
    return outcome;
  }
}

const statusContinue = Buffer.from('HTTP/1.1 100 Continue\r\n\r\n', 'latin1');
