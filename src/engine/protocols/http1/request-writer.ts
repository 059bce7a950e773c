import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { FAILED, PENDING, WRITTEN, type Connection, type WriteOutcome } from '../../transport/transport.js';
import {
  CHUNK_END_BYTES,
  CHUNK_SIZE_BYTES,
  encodeRequestHead,
  writeBytes,
  writeChunk,
  writeChunkSizeBefore,
} from './encode-head.js';
import type { Http1UpstreamWorker } from './http1-upstream-worker.js';

/** Some servers announce their keep-alive timeout only if the request has this header. */
const KEEP_ALIVE = Buffer.from('connection: keep-alive\r\n', 'latin1');
const CLOSE = Buffer.from('connection: close\r\n', 'latin1');
const CRLF = Buffer.from('\r\n', 'latin1');
const LAST_CHUNK = Buffer.from('0\r\n\r\n', 'latin1');
const DATA_END_AND_LAST_CHUNK = Buffer.from('\r\n0\r\n\r\n', 'latin1');

/**
 * The request direction of a backend connection. Until the connection is established, writes are copied and queued.
 * Nothing is written after the end of a message, because the backend would take it for another client's request.
 */
export class RequestWriter {
  /** The whole request was written (or queued). */
  done = false;
  pending = false;
  /** The response was 101, so bytes are relayed without framing. */
  tunnel = false;
  connected = false;
  /** The trailers could not be encoded, so the connection was destroyed. */
  hasRefusedTrailers = false;
  readonly #worker: Http1UpstreamWorker;
  /** The Connection header line for the first request. */
  readonly #connectionField: Buffer;
  #transport: Connection | undefined;
  #chunked = false;
  /** What is left of the announced length. */
  #bytesLeft = 0;
  #queue: Buffer[] = [];

  constructor(worker: Http1UpstreamWorker, isSingleUse: boolean) {
    this.#connectionField = isSingleUse ? CLOSE : KEEP_ALIVE;
    this.#worker = worker;
  }

  attach(transport: Connection): void {
    this.#transport = transport;
  }

  /** Switches to relaying one direction of a tunnel, which ends independently. */
  beginTunnel(): void {
    this.tunnel = true;
    this.done = false;
  }

  /** Sends the queued data once the connection is established. */
  flush(): void {
    this.connected = true;
    this.pending = false;
    const queue = this.#queue;
    this.#queue = [];
    const [only] = queue;
    if (only) this.#write(queue.length === 1 ? only : Buffer.concat(queue));
  }

  /** Writes the head and the available part of the body, in one write unless the body is large. */
  begin(head: RequestHead, chunk: BodyChunk): WriteOutcome {
    const { scratch } = this.#worker;
    this.done = false;
    this.tunnel = false;
    this.#chunked = head.contentLength < 0;
    this.#bytesLeft = head.contentLength;
    let end = encodeRequestHead(head, scratch, 0, this.connected ? undefined : this.#connectionField);
    if (end < 0) return this.#fail();
    const { length } = chunk;
    if (end + CHUNK_SIZE_BYTES + length + CHUNK_END_BYTES > scratch.length) {
      this.#writeScratch(scratch, end);
      // The caller reuses the first chunk whatever the outcome, so a pending write needs a copy.
      return this.data(this.connected ? new BodyChunk().set(chunk.copy(), 0, length, chunk.last) : chunk);
    }
    if (!this.#admits(chunk)) return this.#fail();
    end = this.#chunked ? writeChunk(scratch, end, chunk) : end + chunk.copyTo(scratch, end);
    return this.#writeScratch(scratch, end);
  }

  data(chunk: BodyChunk): WriteOutcome {
    const { length, buffer } = chunk;
    if (this.done) return length === 0 ? WRITTEN : FAILED;
    if (!this.#admits(chunk)) return this.#fail();
    if (!this.#chunked || this.tunnel) return length === 0 ? WRITTEN : this.#write(chunk.view());
    if (length === 0) return chunk.last ? this.#write(LAST_CHUNK) : WRITTEN;
    const ending = chunk.last ? DATA_END_AND_LAST_CHUNK : CRLF;
    if (chunk.roomBefore >= CHUNK_SIZE_BYTES && chunk.roomAfter >= CHUNK_END_BYTES) {
      const start = writeChunkSizeBefore(buffer, chunk.start, length);
      return this.#write(buffer.subarray(start, writeBytes(buffer, chunk.end, ending)));
    }
    const { scratch } = this.#worker;
    if (CHUNK_SIZE_BYTES + length + CHUNK_END_BYTES <= scratch.length) {
      return this.#writeScratch(scratch, writeChunk(scratch, 0, chunk));
    }
    const size = Buffer.allocUnsafe(CHUNK_SIZE_BYTES);
    this.#write(size.subarray(writeChunkSizeBefore(size, CHUNK_SIZE_BYTES, length)));
    this.#write(chunk.view());
    const outcome = this.#write(ending);
    return outcome === WRITTEN && this.pending ? PENDING : outcome;
  }

  trailers(fields: Fields): void {
    if (this.done) return;
    this.done = true;
    if (!this.#chunked) return;
    const { scratch } = this.#worker;
    const end = fields.writeHttp1(scratch, writeBytes(scratch, 0, LAST_CHUNK) - CRLF.length);
    this.hasRefusedTrailers = end < 0 || end + CRLF.length > scratch.length;
    if (this.hasRefusedTrailers) this.#fail();
    else this.#writeScratch(scratch, writeBytes(scratch, end, CRLF));
  }

  /** Returns false if the chunk exceeds the announced length. */
  #admits({ length, last }: BodyChunk): boolean {
    if (!this.#chunked && !this.tunnel && (this.#bytesLeft -= length) < 0) return false;
    this.done = last;
    return true;
  }

  /** A request that cannot be encoded whole fails with its connection. */
  #fail(): typeof FAILED {
    this.#transport?.destroy();
    return FAILED;
  }

  #writeScratch(scratch: Buffer, end: number): WriteOutcome {
    const { connected } = this;
    if (connected && this.#transport?.writeCopy?.(scratch, 0, end) === true) return WRITTEN;
    const outcome = this.#write(scratch.subarray(0, end));
    if (outcome === PENDING && connected && scratch === this.#worker.scratch) this.#worker.leaveScratch(end);
    return outcome;
  }

  #write(bytes: Buffer): WriteOutcome {
    if (!this.connected || !this.#transport) {
      this.#queue.push(Buffer.from(bytes));
      this.pending = true;
      return PENDING;
    }
    const outcome = this.#transport.write(bytes);
    if (outcome === PENDING) this.pending = true;
    return outcome;
  }
}
