import type { Unavailable } from '../../pipeline/exchange/backend/upstream.js';
import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import { MemoryLease } from '../../../shared/util/memory-budget.js';
import type { ProgressHandler, ProgressWatch } from '../../cache/fetch/progress-watch.js';
import { ALONE, FAILED, type FlightOutcome, NO_RESPONSE } from '../../cache/flights/flight-table.js';
import { permitResult } from '../../cache/sharing/query-gate.js';
import type { SharedResult } from '../../cache/sharing/verdicts.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { ResponseTap, Exchange } from '../../pipeline/exchange/exchange.js';
import { RELAY, type TapVerdict } from '../../pipeline/exchange/steps/step-outcome.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { ClientQuery } from '../query/client-query.js';
import { type BackendResponse, decodeBody } from './backend-response.js';
import type { FetchDemand, FetchServices } from './collapsed-fetch.js';
import type { RecentRefusals } from './recent-refusals.js';
import { BACKEND_QUOTA } from '../../pipeline/exchange/backend/backend-quota.js';

/** How a request to the backend has ended. */
export type Recorded =
  | { readonly type: 'response'; readonly response: BackendResponse }
  /** The response is not kept. It still reaches its client, if it has one. */
  | { readonly type: 'too-large'; readonly reason: 'size' | 'memory-budget' | 'encoding' }
  /** The response is only for the client whose request caused it. */
  | { readonly type: 'refused'; readonly reason: CacheReason; readonly status: number }
  /** No complete response arrived. The client receives this status instead. */
  | FailedFetch
  /** The client disconnected before a response arrived, or its quota refused the fetch. */
  | { readonly type: 'lost' };

export function isFailure(recorded: Recorded): boolean {
  if (recorded.type === 'refused') return recorded.status >= 500;
  return recorded.type === 'response' ? recorded.response.status >= 500 : recorded.type !== 'too-large';
}

export function isError(recorded: Recorded): boolean {
  return recorded.type === 'failed' || (recorded.type === 'response' && recorded.response.status >= 400);
}

export interface RecordingServices extends FetchServices {
  readonly refusals: RecentRefusals;
  /** Makes the progress deadline of a fetch. `waitMs` is the policy's `collapse.waitTimeout`. */
  readonly watchProgress: (handler: ProgressHandler, waitMs: number | undefined) => ProgressWatch;
}

export interface RecordingOptions {
  /** The size limit for the body, both before and after decoding. */
  readonly maxBytes: number;
  /** The client whose request headers the backend receives. */
  readonly client: ClientQuery;
  readonly isOutsideQuota?: boolean | undefined;
  /** The key of the query. */
  readonly key: string;
  readonly services: Pick<RecordingServices, 'refusals' | 'watchProgress'>;
  /** Called once. The copies count towards the memory budget until it returns. */
  readonly done: (recorded: Recorded) => void;
  /** Absent if no other request can wait for the fetch. It then ends with its client. */
  readonly demand?: FetchDemand | undefined;
  /** Changes the head that the client gets, if the request is its own. The backend's own head is recorded. */
  readonly onHead?: ((head: ResponseHead, refusal: CacheReason | undefined) => void) | undefined;
}

/** A body exists as chunks, in one buffer, and as the blocks that are stored. */
const COPIES = 3;
/** How often the tap checks whether its client holds up a response that other requests wait for. */
const CLIENT_CHECK_MS = 1000;

/** Records a response while it is forwarded, as far as the memory budget allows, and decodes it. */
export class RecordingTap implements ResponseTap, ProgressHandler {
  readonly isRepeat: boolean;
  readonly #options: RecordingOptions;
  readonly #lease: MemoryLease;
  readonly #watch: ProgressWatch;
  #chunks: Buffer[] = [];
  #bytes = 0;
  #status = 0;
  #shared: SharedResult | undefined;
  #exchange: Exchange | undefined;
  /** A client receives the response while it is recorded. */
  #hasClient: boolean;
  #coding = 'identity';
  #failure: Recorded = { type: 'lost' };
  /** Ends the fetch. Set once it has no client. */
  #cancel: (() => void) | undefined;
  #clientCheck: NodeJS.Timeout | undefined;
  #isOver = false;

  constructor(options: RecordingOptions) {
    this.#options = options;
    this.isRepeat = options.demand?.isOverdue === true;
    this.#lease = new MemoryLease('time-series', options.client.plan.namespace);
    this.#watch = options.services.watchProgress(this, options.client.plan.policy.collapseWaitMs);
    this.#hasClient = options.onHead !== undefined;
  }

  get isOutsideQuota(): boolean {
    return this.#options.isOutsideQuota === true;
  }

  get isPaused(): boolean {
    return this.#exchange?.isHeldUp === true;
  }

  onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    const { client, key, services, onHead } = this.#options;
    const shared = permitResult(client, exchange, head);
    if (typeof shared === 'string') {
      if (head.status === 200) services.refusals.add(key, shared, client.plan.policy);
      if (onHead) client.plan.record.recordRefusal(shared);
      onHead?.(head, shared);
      this.#finish({ type: 'refused', reason: shared, status: head.status });
      return RELAY;
    }
    if (!onHead) client.cookies.push(...head.fields.getAll('set-cookie'));
    this.#exchange = exchange;
    this.#watch.progress();
    this.#status = head.status;
    this.#coding = (head.fields.get('content-encoding') ?? 'identity').toLowerCase();
    for (const name of ['content-encoding', 'content-length', 'etag']) shared.fields.remove(name);
    this.#shared = shared;
    this.#failure = { type: 'failed', status: 502 };
    if (onHead && this.#options.demand) this.#watchClient();
    onHead?.(head, undefined);
    // With a known length, a response that cannot be kept is not copied at all.
    if (!this.#reserve(head.contentLength)) this.#finish(this.#failure);
    return RELAY;
  }

  onData(chunk: BodyChunk): void {
    if (this.#isOver) return;
    this.#watch.progress();
    if (this.#grow(chunk.length)) this.#chunks.push(chunk.copy());
    else this.#finish(this.#failure);
  }

  onEnd(): void {
    if (this.#isOver) return;
    this.#stopWatching();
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

  onFailure({ shed }: Exchange, status: number): boolean {
    this.#failure = { type: 'failed', status, ...(shed && { shed }) };
    return false;
  }

  onAbort(): void {
    this.#finish(this.#failure);
  }

  onStall(): void {
    // `CollapsedFetch` decides when the waiting requests start another fetch.
  }

  /** The waiting requests go to the backend themselves. The fetch's own client decides how long it waits. */
  onDead(): void {
    this.#finish({ type: 'refused', reason: 'stalled', status: 504 });
    if (!this.#hasClient) this.#exchange?.abandonFetch();
  }

  /** The client has disconnected. A database cancels a query whose connection closes. */
  wantsRest(): boolean {
    this.#hasClient = false;
    return !this.#isOver && this.#options.demand?.onClientLeft() === true;
  }

  onDetached(cancel: () => void): void {
    this.#cancel = cancel;
    this.#options.demand?.adopt(() => {
      this.#finish({ type: 'lost' });
      cancel();
    });
  }

  #watchClient(): void {
    this.#clientCheck ??= setInterval(() => {
      if (this.isPaused && this.#options.demand?.isAwaited === true)
        this.#finish({ type: 'refused', reason: 'stalled', status: this.#status });
    }, CLIENT_CHECK_MS).unref();
  }

  #stopWatching(): void {
    this.#watch.stop();
    clearInterval(this.#clientCheck);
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
    const shared = this.#shared;
    const body = (chunks.length === 1 ? chunks[0] : undefined) ?? Buffer.concat(chunks);
    // The chunks are garbage now, which leaves room for the responses that `done` sends.
    this.#lease.shrink(body.length);
    this.#finish(
      shared ? { type: 'response', response: { ...shared, status: this.#status, body } } : this.#failure,
    );
  }

  #finish(recorded: Recorded): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stopWatching();
    this.#chunks = [];
    if (recorded.type !== 'response') this.#lease.release();
    // Nobody reads the rest. A response that has already arrived completes first, which keeps its connection.
    if (this.#cancel && (recorded.type === 'refused' || recorded.type === 'too-large'))
      setImmediate(this.#cancel);
    try {
      this.#options.done(recorded);
    } finally {
      this.#lease.release();
    }
  }
}

/** The backend sent no response. `shed` is set if its queue turned the fetch away. */
export interface FailedFetch {
  readonly type: 'failed';
  readonly status: number;
  readonly shed?: Unavailable;
}

export function refuseAfter(exchange: Exchange, { status, shed }: FailedFetch, detail: string): void {
  const refusal = BACKEND_QUOTA.get(exchange)?.refusal;
  if (refusal) exchange.refuse(refusal.cause, refusal.detail, refusal);
  else if (shed || status !== 503 || !exchange.failOver())
    exchange.refuse(shed?.cause ?? 'shared-fetch-failed', detail, { status, fields: shed?.shedFields });
}

/** The outcome of another worker's fetch whose response was not handed over. */
export function fromWorker(outcome: FlightOutcome): Exclude<Recorded, { type: 'response' | 'too-large' }> {
  if (outcome === NO_RESPONSE) return { type: 'failed', status: 504 };
  return outcome === ALONE ? { type: 'refused', reason: 'not-shared', status: 200 } : { type: 'lost' };
}

/** Other workers cannot be given the queue's refusal, so their requests try for themselves. */
export function failureForWorkers({ shed }: FailedFetch): FlightOutcome {
  return shed ? FAILED : NO_RESPONSE;
}
