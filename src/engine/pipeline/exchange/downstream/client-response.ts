import { type Failure, failureOf } from '../gateway-responses/failure.js';
import { CAUSES, type CauseId, proxyErrorOf, type RefusalId } from '../../../../shared/causes/causes.js';
import type { Compression, ContentCoding } from '../../../../shared/ir/http.js';
import { MemoryLease } from '../../../../shared/util/memory-budget.js';
import { FAILED, PENDING, WRITTEN, type FileSpan, type WriteOutcome } from '../../../transport/transport.js';
import type { ResponsePace } from '../body/byte-allowance.js';
import { type Block, BLOCK_BYTES } from '../body/block-queue.js';
import { CompressedStream, failCompression } from '../compression/compressed-stream.js';
import type { InlineEncoder } from '../compression/inline-encoders.js';
import { ThreadPoolStream } from '../compression/thread-pool-stream.js';
import { alignNotModified, CompressibleHead, invitesSharedCaches } from '../compression/compressible-head.js';
import { ENCODERS } from '../compression/encoders.js';
import { codingFor } from '../message/content-codings.js';
import type { Termination } from '../exchange-record.js';
import type { ResponseSource, StoredBody, BodyFilter } from '../exchange.js';
import type { Fields } from '../message/fields.js';
import {
  type ErrorResponse,
  keptHeadersOf,
  type PageCause,
  ERROR_PAGES,
} from '../gateway-responses/error-pages.js';
import { gatewayResponse } from '../gateway-responses/gateway-response.js';
import {
  grpcOutcomeIn,
  grpcOutcomeOf,
  grpcResponse,
  grpcTrailers,
  isGrpc,
} from '../gateway-responses/grpc-response.js';
import { PlainResponseHead, type ResponseHead, type SharedResponseHead } from '../message/heads.js';
import { isStream } from '../message/is-stream.js';
import { addResponseFields, dateNow } from '../message/own-fields.js';
import { PacedStream } from '../body/paced-stream.js';
import { BodyChunk } from '../body/body-chunk.js';
import {
  applyOwnResponseSteps,
  applyResponseSteps,
  changesResponses,
  forbidStoring,
} from '../steps/response-steps.js';
import { PROXY_STATUS, withError } from '../gateway-responses/proxy-status.js';
import type { Carrier } from '../../../base/time/idle-watch.js';
import type { ExchangeState } from '../exchange-state.js';
import { CPU_LIMIT_EXCEEDED } from '../../../../shared/util/cpu-meter.js';
import { MeteredStream } from '../body/metered-stream.js';
import { renewRequestId, REQUEST_ID, requestIdOf } from '../message/request-id.js';

/** Reused to avoid an allocation per response. A callee must not keep it after it returns. */
const scratch = new BodyChunk();

/**
 * Sends the response of an exchange to the client, whether the gateway generates it, the cache streams it or
 * a backend returns it. The exchange ends with the response.
 */
export class ClientResponse implements Carrier {
  isHeldUp = false;
  source: ResponseSource | undefined = undefined;
  /** The response to the client has started. */
  responded = false;
  /** Everything was written, but the client has not accepted the last chunk, which the source still owns. */
  isSent = false;
  /** No backend could be reached. */
  isUnavailable = false;
  /** A custom error page is being fetched from a service. Further request data is ignored meanwhile. */
  awaitsPage = false;
  /** The pacing wrapper of the stream, if the response's bandwidth is limited. */
  #paced: PacedStream | undefined = undefined;
  /** The compressing wrapper, if the response is compressed. Compression comes before pacing. */
  #compressed: CompressedStream | ThreadPoolStream | undefined = undefined;
  #paces: readonly ResponsePace[] = NO_PACES;
  #bodyFilter: BodyFilter | undefined = undefined;

  readonly #exchange: ExchangeState;

  constructor(exchange: ExchangeState) {
    this.#exchange = exchange;
  }

  limitPace(pace: ResponsePace): void {
    this.#paces = [...this.#paces, pace];
  }

  filterBody(filter: BodyFilter): void {
    const earlier = this.#bodyFilter;
    this.#bodyFilter = earlier ? (stream) => earlier(filter(stream)) : filter;
  }

  // — a whole response —

  sendResponse(head: ResponseHead, body = EMPTY, isError = false, cause?: RefusalId): void {
    const exchange = this.#exchange;
    if (exchange.closed || this.responded) return;
    exchange.credentials?.seal();
    const unfit = exchange.stream.failureInsteadOf?.(head);
    const failure = unfit
      ? { ...unfit, cause: cause ?? unfit.cause }
      : applyOwnResponseSteps(exchange, head, isError)?.failure;
    if (failure) exchange.fail(failure);
    else {
      exchange.cause = cause;
      this.#recordGrpcStatus(head.fields);
      this.#respondWith(head, body, 'complete', '');
    }
  }

  /**
   * Sends the gateway's error response for a failure. A configuration error is also reported to the observer.
   */
  refuse(failure: Failure): void {
    const exchange = this.#exchange;
    const { cause, status, detail, fields = NO_FIELDS, error = proxyErrorOf(cause, status) } = failure;
    // Hide the client's credentials first, because error pages and response steps may come from a less
    // trusted policy.
    exchange.credentials?.seal();
    if (exchange.rule && error === 'proxy_configuration_error')
      exchange.services.observer.onMisconfigured?.(exchange.rule, failure);
    const pageCause = this.#pageCauseOf(failure);
    const isCall = isGrpc(exchange.request);
    const page: ErrorResponse = isCall
      ? { head: grpcResponse(failure), body: EMPTY }
      : this.#pageOf(failure, pageCause);
    const send = ({ head, body, keepsStatus }: ErrorResponse): void => {
      if (exchange.closed || this.responded) return;
      for (let i = 0; i + 1 < fields.length; i += 2) head.fields.add(fields[i] ?? '', fields[i + 1] ?? '');
      if (status >= 400) head.fields.add(PROXY_STATUS, withError(error));
      applyOwnResponseSteps(exchange, head, true);
      if (keepsStatus === true) forbidStoring(head.fields);
      exchange.cause = cause;
      if (isCall) exchange.grpc = grpcOutcomeOf(failure);
      this.#respondWith(head, body, 'gateway', detail);
    };
    if (page.service) this.#awaitPage(page, pageCause, send);
    else send(page);
  }

  /** Whether `refuse` would call an error page's Service or a TricksterFilter. */
  needsWorkFor({ status }: Failure): boolean {
    const { request, rule } = this.#exchange;
    const errorPages = ERROR_PAGES.get(this.#exchange);
    if (errorPages?.hasService(status) === true && !isGrpc(request)) return true;
    return rule?.responseSteps.some((step) => step.runsFilter?.()) === true;
  }

  #pageCauseOf({ cause, status }: Failure): PageCause {
    const { checks, rule } = this.#exchange;
    const errorPages = ERROR_PAGES.get(this.#exchange);
    const own = { status, isUnavailable: this.isUnavailable, isBlocked: checks?.refusal !== undefined };
    return errorPages && rule?.followsNginx ? errorPages.asInNginx(own, cause) : own;
  }

  /**
   * Returns the error response for a client that does not use gRPC: a custom error page, or else plain text.
   * The text includes the failure's detail for a 413, to name the setting to change, and for a rejection by a
   * backend check such as the WAF. (gRPC clients get every detail, in `grpc-message`.)
   */
  #pageOf(failure: Failure, cause: PageCause): ErrorResponse {
    const { checks } = this.#exchange;
    const errorPages = ERROR_PAGES.get(this.#exchange);
    const isPublic = failure.status === 413 || checks?.refusal === failure;
    return errorPages?.pageFor(cause) ?? gatewayResponse(failure.status, isPublic ? failure.detail : '');
  }

  /**
   * Fetches a custom error page from its service and sends it. If that fails, `page` is sent, and no further
   * page is requested.
   */
  #awaitPage(page: ErrorResponse, cause: PageCause, send: (page: ErrorResponse) => void): void {
    const exchange = this.#exchange;
    if (exchange.closed || this.responded) return;
    this.responded = true;
    this.awaitsPage = true;
    exchange.abandon();
    this.source = undefined;
    exchange.stopClock();
    void page.service
      ?.fetchPage(exchange, { ...cause, keepsStatus: page.keepsStatus === true })
      .then((given) => {
        if (exchange.closed) return;
        this.responded = false;
        send(given ?? page);
      });
  }

  drop(cause: CauseId, detail: string): void {
    const exchange = this.#exchange;
    if (exchange.closed || this.responded) return;
    this.responded = true;
    exchange.abandon();
    exchange.stream.abort();
    exchange.cause = cause;
    exchange.finish('gateway', detail);
  }

  #respondWith(head: ResponseHead, body: Buffer, termination: Termination, detail: string): void {
    const exchange = this.#exchange;
    if (exchange.closed || this.responded) return;
    this.responded = true;
    exchange.abandon();
    if (!head.fields.has('date')) head.fields.addBlock(dateNow());
    if (exchange.cause !== undefined && exchange.requestId !== undefined)
      head.fields.set(REQUEST_ID, requestIdOf(exchange) ?? '');
    recordResponseHeaders(exchange, head);
    exchange.status = head.status;
    exchange.responseHeadAt = performance.now();
    scratch.set(body, 0, body.length, true);
    exchange.responseBytes = scratch.length;
    if (exchange.stream.sendHead(head, scratch) === FAILED)
      exchange.onRequestAbort('the client disconnected');
    else exchange.finish(termination, detail, exchange.responseHeadAt);
  }

  // — a response from the cache —

  respondHead(head: ResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome {
    if (this.#exchange.closed || this.responded) return FAILED;
    this.responded = true;
    this.source = source;
    renewRequestId(head.fields, this.#exchange);
    return this.relay(head, chunk, performance.now());
  }

  respondShared(head: SharedResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome {
    if (this.#exchange.closed || this.responded) return FAILED;
    this.responded = true;
    this.source = source;
    const own = head.hasRequestId || changesResponses(this.#exchange) ? PlainResponseHead.of(head) : head;
    if (head.hasRequestId) renewRequestId(own.fields, this.#exchange);
    return this.#transmit(own, chunk, performance.now());
  }

  respondData(chunk: BodyChunk): WriteOutcome {
    return this.#exchange.closed ? FAILED : this.send(chunk);
  }

  respondFile(span: FileSpan): WriteOutcome | undefined {
    const exchange = this.#exchange;
    if (exchange.closed) return FAILED;
    const { length } = span;
    const outcome = exchange.stream.sendFile?.(span);
    exchange.responseBytes += length - span.length;
    this.isHeldUp = outcome === PENDING;
    if (outcome === FAILED) exchange.onRequestAbort('the client disconnected');
    return outcome;
  }

  respondTrailers(trailers: Fields): void {
    if (this.#exchange.closed) return;
    this.#recordGrpcStatus(trailers);
    this.#exchange.stream.sendTrailers(trailers);
    if (this.#compressed || this.#paced?.isHolding) this.isHeldUp = true;
    this.#complete(performance.now());
  }

  respondAbort(failure: Failure): void {
    this.source = undefined;
    if (!this.#exchange.closed) this.breakOff(failure);
  }

  // — to the client —

  /** Sends the head of a backend's or stored response. */
  relay(head: ResponseHead, chunk: BodyChunk, now: number): WriteOutcome {
    addResponseFields(head);
    return this.#transmit(head, chunk, now);
  }

  /**
   * Applies error pages, response steps, pacing and compression to a head that already has the gateway's own
   * headers, and sends it.
   */
  #transmit(head: ResponseHead, chunk: BodyChunk, now: number): WriteOutcome {
    const exchange = this.#exchange;
    const unfit = failureInsteadOf(exchange, head);
    if (unfit) return this.#refuseInstead(unfit, chunk.last);
    const page = ERROR_PAGES.get(exchange)?.replace(head);
    if (page && !isGrpc(exchange.request)) return this.#sendPage(page, head, chunk.last);
    const failed = applyResponseSteps(exchange, head);
    if (failed) return this.#refuseInstead(failed.failure, chunk.last);
    if (this.#paces !== NO_PACES && head.status !== 101) this.#pace();
    exchange.status = head.status;
    exchange.responseHeadAt = now;
    const compression = exchange.rule?.compression;
    return compression && !exchange.recorded
      ? this.#negotiate(compression, head, chunk)
      : this.#sendHead(head, chunk);
  }

  /**
   * Sends an error in place of a response. After a failed response step, for example, the remaining steps might
   * have added or removed security headers.
   */
  #refuseInstead(failure: Failure, isOver: boolean): WriteOutcome {
    if (isOver) this.source = undefined;
    this.responded = false;
    this.#exchange.fail(failure);
    return isOver ? WRITTEN : FAILED;
  }

  #sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const exchange = this.#exchange;
    const isOver = chunk.last;
    if (!isOver) exchange.isStream = head.status === 101 || isStream(head);
    exchange.responseBytes += chunk.length;
    this.#recordGrpcStatus(head.fields);
    recordResponseHeaders(exchange, head);
    // The filter wraps the other streams, so it sees the body before compression.
    if (this.#bodyFilter) exchange.stream = new MeteredStream(this.#bodyFilter(exchange.stream), exchange);
    const outcome = exchange.stream.sendHead(head, chunk);
    this.isHeldUp = outcome === PENDING;
    if (outcome === FAILED) this.#writeFailed();
    else if (isOver) this.#complete(exchange.responseHeadAt);
    // A cached response is already complete, so request timeouts no longer apply. Only the connection's
    // limits apply to a slow reader.
    else if (this.source?.stored) exchange.stopClock();
    else this.#watchIdleness();
    return outcome;
  }

  #recordGrpcStatus(fields: Fields): void {
    const { request } = this.#exchange;
    // gRPC always uses POST, so checking the method first saves most requests a header lookup.
    if (request.method === 'POST' && isGrpc(request)) this.#exchange.grpc = grpcOutcomeIn(fields);
  }

  #pace(): void {
    const exchange = this.#exchange;
    this.#paced = new PacedStream(exchange.stream, exchange, exchange.services.wheel, this.#paces);
    exchange.stream = this.#paced;
  }

  // — compression: `responseBytes` counts the bytes before it —

  #negotiate(compression: Compression, head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const exchange = this.#exchange;
    if (head.status === 304) {
      alignNotModified(
        compression,
        exchange.request,
        head,
        codingFor(compression, exchange.request) !== undefined,
      );
      return this.#sendHead(head, chunk);
    }
    const heads = CompressibleHead.of(compression, head);
    const coding = heads && codingFor(compression, exchange.request);
    if (!coding) return this.#sendHead(heads?.plain ?? head, chunk);
    // RFC 9110 §9.3.2: HEAD gets the same headers as GET, but no Content-Length, which is unknown without
    // compressing the body.
    if (exchange.originalMethod === 'HEAD') return this.#sendHead(heads.encoded(coding, -1), chunk);
    // The cache's compressed copy was made before the body filter, so it lacks the filter's changes.
    const stored = this.#bodyFilter ? undefined : this.source?.stored;
    if (!stored) return this.#compress(heads, coding, chunk);
    return this.#sendEncoded(heads, coding, stored) ?? this.#awaitEncoded(heads, coding, stored);
  }

  /** Returns undefined if the cache has no copy in this coding. */
  #sendEncoded(heads: CompressibleHead, coding: ContentCoding, stored: StoredBody): WriteOutcome | undefined {
    const length = stored.useEncoded(coding);
    if (length === undefined) return undefined;
    this.#exchange.responseBytes = heads.plain.contentLength - length;
    return this.#sendHead(heads.encoded(coding, length), stored.firstChunk());
  }

  #awaitEncoded(heads: CompressibleHead, coding: ContentCoding, stored: StoredBody): WriteOutcome {
    const isComing = stored.encode(coding, () => {
      if (this.#exchange.closed) return;
      this.#exchange.responseHeadAt = performance.now();
      const outcome =
        this.#sendEncoded(heads, coding, stored) ?? this.#compress(heads, coding, stored.firstChunk());
      if (outcome === WRITTEN) this.source?.resume();
    });
    return isComing ? PENDING : this.#compress(heads, coding, stored.firstChunk());
  }

  /** Compresses for this client alone. If memory or CPU time is short, the body is sent as it is. */
  #compress(heads: CompressibleHead, coding: ContentCoding, chunk: BodyChunk): WriteOutcome {
    const exchange = this.#exchange;
    const isWhole = chunk.last && chunk.length <= BLOCK_BYTES && !this.#bodyFilter;
    if (!this.#affordsCompression(heads, isWhole ? chunk.length : ENCODERS[coding].streamBytes))
      return this.#sendHead(heads.plain, chunk);
    const encoder = exchange.services.encoders?.open(coding);
    if (encoder && isWhole) return this.#compressWhole(heads, coding, encoder, chunk);
    this.#compressed = encoder
      ? new CompressedStream(exchange.stream, exchange, encoder)
      : new ThreadPoolStream(exchange.stream, exchange, coding);
    exchange.stream = this.#compressed;
    return this.#sendHead(heads.encoded(coding, -1), chunk);
  }

  /** If it returns true, the memory is reserved until the exchange ends. */
  #affordsCompression({ plain }: CompressibleHead, bytes: number): boolean {
    const exchange = this.#exchange;
    if (exchange.services.shedder?.skipsCompression === true && !invitesSharedCaches(plain.fields))
      return false;
    const memory = new MemoryLease('compression', exchange.rule?.namespace);
    if (!memory.grow(bytes)) return false;
    exchange.atEnd(() => {
      memory.release();
    });
    return true;
  }

  /** A small, complete body gets a `Content-Length`. */
  #compressWhole(
    heads: CompressibleHead,
    coding: ContentCoding,
    encoder: InlineEncoder,
    chunk: BodyChunk,
  ): WriteOutcome {
    const exchange = this.#exchange;
    let block: Block;
    try {
      block = encoder.encode(chunk);
    } catch (error) {
      encoder.close();
      failCompression(exchange.stream, exchange, error);
      return FAILED;
    }
    const body = block.toChunk(true);
    this.source ??= UNTIL_DRAINED;
    exchange.responseBytes = chunk.length - body.length;
    const outcome = this.#sendHead(heads.encoded(coding, body.length), body);
    if (outcome === WRITTEN) block.release();
    return outcome;
  }

  /** Replaces a backend's or cached response with a custom error page, and discards its body. */
  #sendPage(page: ErrorResponse, error: ResponseHead, isOver: boolean): WriteOutcome {
    const kept = keptHeadersOf(error, page);
    if (isOver) this.source = undefined;
    this.responded = false;
    const send = ({ head, body, keepsStatus }: ErrorResponse): void => {
      for (const [name, values] of kept)
        if (!head.fields.has(name)) for (const value of values) head.fields.add(name, value);
      applyResponseSteps(this.#exchange, head);
      if (keepsStatus === true) forbidStoring(head.fields);
      this.#respondWith(head, body, 'complete', '');
    };
    if (page.service) this.#awaitPage(page, { status: error.status, isUnavailable: false }, send);
    else send(page);
    return isOver ? WRITTEN : FAILED;
  }

  /**
   * Called when the client's connection has drained. Returns false if pacing or compression still has bytes
   * to send.
   */
  drained(): boolean {
    if (this.#paced?.drained() === false || this.#compressed?.drained() === false) return false;
    this.isHeldUp = false;
    return true;
  }

  #watchIdleness(): void {
    const idleMs = this.#exchange.context.settings.streamIdleTimeoutMs;
    if (idleMs > 0) this.#exchange.clock.watchIdleness(this, idleMs);
  }

  get carried(): number {
    const exchange = this.#exchange;
    const { received = 0, sent = 0 } = exchange.tunnel ?? {};
    return exchange.requestBytes + exchange.responseBytes + (this.#paced?.sent ?? 0) + received + sent;
  }

  stalledMs(): number {
    return this.#exchange.context.stalledMs?.() ?? Infinity;
  }

  onIdle(): void {
    const cause = 'stream-idle-timeout';
    this.breakOff({ cause, status: 504, detail: CAUSES[cause].text }, 'timeout');
  }

  send(chunk: BodyChunk): WriteOutcome {
    const exchange = this.#exchange;
    const isOver = chunk.last;
    exchange.responseBytes += chunk.length;
    const outcome = exchange.stream.sendData(chunk);
    this.isHeldUp = outcome === PENDING;
    if (outcome === FAILED) this.#writeFailed();
    else if (isOver && exchange.tunnel?.endDirection() !== false) this.#complete(performance.now());
    return outcome;
  }

  #writeFailed(): void {
    const exchange = this.#exchange;
    if (exchange.stream instanceof MeteredStream && exchange.stream.isOverLimit) {
      exchange.abandon();
      exchange.cause = 'cpu-limit';
      exchange.finish('gateway', CPU_LIMIT_EXCEEDED);
    } else exchange.onRequestAbort('the client disconnected');
  }

  #complete(now: number): void {
    if (this.isHeldUp && (this.source || this.#paced || this.#compressed)) {
      this.isSent = true;
      this.#exchange.stopClock();
    } else this.#exchange.finish('complete', '', now);
  }

  // — ends —

  /**
   * Aborts a response that cannot be completed, so that the client does not take it for complete. Sends an
   * error response instead if none has started.
   */
  breakOff(failure: Failure, termination: Termination = 'upstream'): void {
    const exchange = this.#exchange;
    if (!this.responded) {
      exchange.abandon();
      exchange.fail(failure);
      return;
    }
    const { cause, detail } = failure;
    const trailers =
      exchange.status === 200 && !this.isSent ? grpcTrailers(exchange.request, failure) : undefined;
    if (trailers) exchange.grpc = grpcOutcomeOf(failure);
    // Abort the stream before cancelling the source: the stream copies its pending chunk now, and the source
    // owns that buffer.
    exchange.stream.abort(trailers);
    exchange.abandon();
    exchange.cause = cause;
    exchange.finish(termination, detail);
  }
}

/** Undefined if the response can be passed to the client. */
function failureInsteadOf({ rule, stream }: ExchangeState, head: ResponseHead): Failure | undefined {
  // nginx would send a file instead. The response itself is usually empty, and names an internal URL.
  if (rule?.followsNginx === true && head.fields.has('x-accel-redirect')) return failureOf('accel-redirect');
  return stream.failureInsteadOf?.(head);
}

/** The head may be reused before the exchange is logged, so the values are copied. */
function recordResponseHeaders(exchange: ExchangeState, { fields }: ResponseHead): void {
  const names = exchange.services.observer.responseHeaders;
  if (names) exchange.responseHeaders = new Map(names.map((name) => [name, fields.getAll(name).join(', ')]));
}

const NO_FIELDS: readonly string[] = [];
/**
 * A source that does nothing. Setting it keeps the exchange open, and its memory charged to the budget, until
 * the last byte has been written to the client.
 */
export const UNTIL_DRAINED: ResponseSource = { resume: () => undefined, cancel: () => undefined };
const NO_PACES: readonly ResponsePace[] = [];
const EMPTY: Buffer = Buffer.alloc(0);
