import type { Exchange } from '../../exchange/exchange.js';
import type { FieldList } from '../../exchange/message/fields.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import type { BodyChunk } from '../../exchange/body/body-chunk.js';
import { RELAY, type ResponseTap, type TapVerdict } from '../../exchange/contracts/response-cache.js';
import type { BackendResponse } from './backend-response.js';

/** How a request to the backend has ended. */
export type Recorded =
  | { readonly type: 'response'; readonly response: BackendResponse }
  /** It went on to its client, if there is one, but is too large to be kept. */
  | { readonly type: 'too-large' }
  /** No answer came, or not all of it: what a client is told instead. */
  | { readonly type: 'failed'; readonly status: number }
  /** Whoever asked has left before an answer came. */
  | { readonly type: 'lost' };

interface RecordingOptions {
  readonly mostBytes: number;
  /** Called once. */
  readonly done: (recorded: Recorded) => void;
  /** Changes the head that a client gets; what is recorded is the backend's own. */
  readonly onHead?: (exchange: Exchange, head: ResponseHead) => void;
}

/** Keeps a response while it passes. */
export class RecordingTap implements ResponseTap {
  readonly #options: RecordingOptions;
  readonly #chunks: Buffer[] = [];
  #bytes = 0;
  #status = 0;
  #fields: FieldList | undefined;
  #failure: Recorded = { type: 'lost' };
  #isOver = false;

  constructor(options: RecordingOptions) {
    this.#options = options;
  }

  onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    this.#status = head.status;
    this.#fields = head.fields.toList();
    this.#failure = { type: 'failed', status: 502 };
    this.#options.onHead?.(exchange, head);
    return RELAY;
  }

  onData(chunk: BodyChunk): void {
    this.#bytes += chunk.length;
    if (this.#bytes <= this.#options.mostBytes) this.#chunks.push(chunk.copy());
    else this.#chunks.length = 0;
  }

  onEnd(): void {
    const fields = this.#fields;
    if (!fields || this.#bytes > this.#options.mostBytes) {
      this.#finish({ type: 'too-large' });
      return;
    }
    const [only, ...others] = this.#chunks;
    const body = only && others.length === 0 ? only : Buffer.concat(this.#chunks);
    this.#finish({ type: 'response', response: { status: this.#status, fields, body } });
  }

  onFailure(_exchange: Exchange, status: number): boolean {
    this.#failure = { type: 'failed', status };
    return false;
  }

  onAbort(): void {
    this.#finish(this.#failure);
  }

  /** Others may wait for it, and it is worth being stored. */
  wantsRest(): boolean {
    return true;
  }

  #finish(recorded: Recorded): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#options.done(recorded);
  }
}
