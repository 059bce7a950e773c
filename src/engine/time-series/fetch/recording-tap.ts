import { MemoryLease } from '../../../shared/util/memory-budget.js';
import type { BodyChunk } from '../../exchange/body/body-chunk.js';
import type { ResponseTap, Exchange } from '../../exchange/exchange.js';
import { RELAY, type TapVerdict } from '../../exchange/contracts/step-outcome.js';
import type { FieldList } from '../../exchange/message/fields.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import type { ClientQuery } from '../query/client-query.js';
import { type BackendResponse, decodeBody } from './backend-response.js';
import type { SeriesSharing } from './series-sharing.js';

/** How a request to the backend has ended. */
export type Recorded =
  | { readonly type: 'response'; readonly response: BackendResponse }
  /** The response is not kept. It still reaches its client, if it has one. */
  | { readonly type: 'too-large'; readonly reason: 'size' | 'memory-budget' | 'encoding' }
  /** The response is only for the client whose request caused it. */
  | { readonly type: 'refused'; readonly reason: string; readonly status: number }
  /** No complete response arrived. The client receives this status instead. */
  | { readonly type: 'failed'; readonly status: number }
  /** The client disconnected before a response arrived. */
  | { readonly type: 'lost' };

export function isFailure(recorded: Recorded): boolean {
  if (recorded.type === 'refused') return recorded.status >= 500;
  return recorded.type === 'response' ? recorded.response.status >= 500 : recorded.type !== 'too-large';
}

export interface RecordingOptions {
  /** The size limit for the body, both before and after decoding. */
  readonly maxBytes: number;
  /** The client whose request headers the backend receives. */
  readonly client: ClientQuery;
  /** The key of the query. */
  readonly key: string;
  readonly sharing: SeriesSharing;
  /** Called once. The copies count towards the memory budget until it returns. */
  readonly done: (recorded: Recorded) => void;
  /** Changes the head that the client gets, if the request is its own. The backend's own head is recorded. */
  readonly onHead?: ((head: ResponseHead, refusal: string | undefined) => void) | undefined;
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
    this.#lease = new MemoryLease('time-series', options.client.plan.namespace);
  }

  onHead(_exchange: Exchange, head: ResponseHead): TapVerdict {
    const { client, key, sharing, onHead } = this.#options;
    const shared = sharing.check(client, key, head);
    if ('refusal' in shared) {
      if (onHead) client.plan.record.recordRefusal(shared.refusal);
      onHead?.(head, shared.refusal);
      this.#finish({ type: 'refused', reason: shared.refusal, status: head.status });
      return RELAY;
    }
    if (!onHead) client.cookies.push(...head.fields.getAll('set-cookie'));
    const { fields } = shared;
    this.#status = head.status;
    this.#coding = (head.fields.get('content-encoding') ?? 'identity').toLowerCase();
    for (const name of ['content-encoding', 'content-length', 'etag']) fields.remove(name);
    this.#fields = fields;
    this.#failure = { type: 'failed', status: 502 };
    onHead?.(head, undefined);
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
