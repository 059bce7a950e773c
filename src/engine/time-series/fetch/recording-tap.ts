import { MemoryLease } from '../../../shared/util/memory-budget.js';
import type { BodyChunk } from '../../exchange/body/body-chunk.js';
import type { ResponseTap, Exchange } from '../../exchange/exchange.js';
import { RELAY, type TapVerdict } from '../../exchange/contracts/step-outcome.js';
import type { FieldList } from '../../exchange/message/fields.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import { type BackendResponse, decodeBody } from './backend-response.js';

/** How a request to the backend has ended. */
export type Recorded =
  | { readonly type: 'response'; readonly response: BackendResponse }
  /** The response is not kept. It still reaches its client, if it has one. */
  | { readonly type: 'too-large'; readonly reason: 'size' | 'memory-budget' | 'encoding' }
  /** No complete response arrived. The client receives this status instead. */
  | { readonly type: 'failed'; readonly status: number }
  /** The client disconnected before a response arrived. */
  | { readonly type: 'lost' };

export function isFailure(recorded: Recorded): boolean {
  return recorded.type === 'response' ? recorded.response.status >= 500 : recorded.type !== 'too-large';
}

export interface RecordingOptions {
  /** The size limit for the body, both before and after decoding. */
  readonly maxBytes: number;
  /** The namespace whose share of the memory budget the copies use. */
  readonly namespace: string;
  /** Called once. The copies count towards the memory budget until it returns. */
  readonly done: (recorded: Recorded) => void;
  /** Changes the head that a client gets. The backend's own head is recorded. */
  readonly onHead?: ((exchange: Exchange, head: ResponseHead) => void) | undefined;
}

/** A body exists as chunks, in one buffer, and as the blocks that are stored. */
const COPIES = 3;

/** Records a response while it is forwarded, as far as the memory budget allows, and decodes it. */
export class RecordingTap implements ResponseTap {
  readonly #options: RecordingOptions;
  readonly #lease: MemoryLease;
  #chunks: Buffer[] = [];
  #bytes = 0;
  #status = 0;
  #fields: FieldList | undefined;
  #coding = 'identity';
  #failure: Recorded = { type: 'lost' };
  #isOver = false;

  constructor(options: RecordingOptions) {
    this.#options = options;
    this.#lease = new MemoryLease('time-series', options.namespace);
  }

  onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    const fields = head.fields.toList();
    this.#status = head.status;
    this.#coding = (fields.get('content-encoding') ?? 'identity').toLowerCase();
    for (const name of ['content-encoding', 'content-length', 'etag', 'vary']) fields.remove(name);
    this.#fields = fields;
    this.#failure = { type: 'failed', status: 502 };
    this.#options.onHead?.(exchange, head);
    // With a known length, a response that cannot be kept is not copied at all.
    if (!this.#reserve(head.contentLength)) this.#finish(this.#failure);
    return RELAY;
  }

  onData(chunk: BodyChunk): void {
    if (this.#isOver) return;
    if (this.#grow(chunk.length)) this.#chunks.push(chunk.copy());
    else this.#finish(this.#failure);
  }

  onEnd(): void {
    if (this.#isOver) return;
    if (this.#coding === 'identity') {
      this.#complete(this.#chunks);
      return;
    }
    this.#bytes = 0;
    this.#failure = { type: 'too-large', reason: 'encoding' };
    const grow = (bytes: number): boolean => this.#grow(bytes);
    decodeBody(this.#coding, this.#chunks, grow, (decoded) => {
      if (decoded) this.#complete(decoded);
      else this.#finish(this.#failure);
    });
  }

  onFailure(_exchange: Exchange, status: number): boolean {
    this.#failure = { type: 'failed', status };
    return false;
  }

  onAbort(): void {
    this.#finish(this.#failure);
  }

  /** Other requests may wait for the response, and it is worth storing. */
  wantsRest(): boolean {
    return !this.#isOver;
  }

  #grow(bytes: number): boolean {
    this.#bytes += bytes;
    return this.#reserve(this.#bytes);
  }

  #reserve(bytes: number): boolean {
    const missing = COPIES * bytes - this.#lease.bytes;
    const isTooLarge = bytes > this.#options.maxBytes;
    if (!isTooLarge && (missing <= 0 || this.#lease.grow(missing))) return true;
    this.#failure = { type: 'too-large', reason: isTooLarge ? 'size' : 'memory-budget' };
    return false;
  }

  #complete(chunks: readonly Buffer[]): void {
    const fields = this.#fields;
    const body = (chunks.length === 1 ? chunks[0] : undefined) ?? Buffer.concat(chunks);
    // The chunks are garbage now, which leaves room for the responses that `done` sends.
    this.#lease.shrink(body.length);
    this.#finish(
      fields ? { type: 'response', response: { status: this.#status, fields, body } } : this.#failure,
    );
  }

  #finish(recorded: Recorded): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#chunks = [];
    if (recorded.type !== 'response') this.#lease.release();
    try {
      this.#options.done(recorded);
    } finally {
      this.#lease.release();
    }
  }
}
