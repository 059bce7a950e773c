import type { GrpcOutcome } from './gateway-responses/grpc-response.js';
import { type Unavailable, QUERY_HASH } from './backend/upstream.js';
import { type Failure, failureOf, type FailureOptions } from './gateway-responses/failure.js';
import type { CauseId, RefusalId } from '../../../shared/causes/causes.js';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { TUNNELS_ACTIVE } from '../../../shared/telemetry/engine-counters.js';
import { FAILED, type FileSpan, PENDING, WRITTEN, type WriteOutcome } from '../../transport/transport.js';
import { addressOf } from './attempts/endpoint-names.js';
import type { BackendCheck, BackendChecks } from './backend/backend-checks.js';
import { type BackendQuota, BACKEND_QUOTA } from './backend/backend-quota.js';
import { BodyChunk } from './body/body-chunk.js';
import type { ResponsePace } from './body/byte-allowance.js';
import { DetachedStream } from './body/detached-stream.js';
import { InboundBody, NO_BODY } from './body/inbound-body.js';
import { keepUnattendedUpload } from './body/unattended-uploads.js';
import type { Caller } from './authentication/caller.js';
import type { Client } from './client-address/client.js';
import type { Credentials } from './authentication/credentials.js';
import { resolveClient } from './client-address/resolve-client.js';
import type { CacheDirectives } from './caching/cache-directives.js';
import type { DownstreamContext, DownstreamStream, WrittenBytes } from './downstream/downstream.js';
import type { AttemptRecord, Termination } from './exchange-record.js';
import type { ExchangeServices } from './exchange-services.js';
import type {
  BackendEntry,
  BodyDecoder,
  BodyFilter,
  Exchange,
  InboundExchange,
  RequestBodyTap,
  ResponseSource,
  ResponseTap,
  RouteEntry,
  RuleEntry,
} from './exchange.js';
import type { Fields } from './message/fields.js';
import {
  PlainRequestHead,
  type RequestHead,
  type ResponseHead,
  type SharedResponseHead,
} from './message/heads.js';
import type { TraceContext } from './message/trace-context.js';
import type { QueuedMirror } from './mirror-queue.js';
import { BackendFetch } from './backend/backend-fetch.js';
import { ClientResponse, UNTIL_DRAINED } from './downstream/client-response.js';
import { ExchangeClock } from './exchange-clock.js';
import type { ExchangeState, FailoverState } from './exchange-state.js';
import { buffersRequest, fetchAfterBody } from './backend/request-buffering.js';
import {
  keepCharges,
  RATE_LIMIT_HEADER,
  type RateRefusal,
  refundCharges,
  RATE_CHARGES,
} from './steps/rate-charges.js';
import { RequestStages } from './steps/request-stages.js';
import { Tunnel } from './tunnel.js';
import { forwardedTrailers } from './message/request-trailers.js';
import type { SlotEntry } from './slot.js';
import { FILTER_EFFECTS } from './steps/step-slots.js';

/**
 * The implementation of {@link Exchange}. It holds the log record, receives the request body and ends the
 * exchange. It delegates the rest to `RequestStages`, `BackendFetch`, `ClientResponse` and `ExchangeClock`.
 * The fetch and the clock are created on first use, so that a cache hit can avoid allocating them.
 */
export class HttpExchange implements ExchangeState, InboundExchange {
  readonly context: DownstreamContext;
  client: Client;
  request: RequestHead;
  readonly originalMethod: string;
  readonly originalAuthority: string;
  originalPath: string;
  route: RouteEntry | undefined = undefined;
  routedPath = '';
  rule: RuleEntry | undefined = undefined;
  backend: BackendEntry | undefined = undefined;
  endpoint: UpstreamEndpoint | undefined = undefined;
  attempts = 0;
  attemptRecords: readonly AttemptRecord[] | undefined = undefined;
  status = 0;
  responseBytes = 0;
  readonly startedAt: number;
  upstreamStartedAt = 0;
  upstreamHeadAt = 0;
  responseHeadAt = 0;
  isStream = false;
  endedAt = 0;
  cacheResult = '';
  cacheDirectives: CacheDirectives | undefined = undefined;
  cdnLoop = '';
  wouldDeny: string[] | undefined = undefined;
  trace: TraceContext | undefined = undefined;
  requestId: string | undefined = undefined;
  responseHeaders: ExchangeState['responseHeaders'] = undefined;
  caller: Caller | undefined = undefined;
  credentials: Credentials | undefined = undefined;
  checks: BackendChecks | undefined = undefined;
  slots: SlotEntry | undefined = undefined;
  cpuMs = 0;
  termination: Termination = 'complete';
  cause: CauseId | undefined = undefined;
  grpc: GrpcOutcome | undefined = undefined;
  detail = '';
  /** Nothing more can be delivered to the client. */
  closed = false;
  recorded = false;
  tap: ResponseTap | undefined = undefined;
  preferred: string | undefined = undefined;
  failover: FailoverState | undefined = undefined;

  readonly services: ExchangeServices;
  stream: DownstreamStream;
  readonly body: InboundBody;
  readonly response: ClientResponse;
  tunnel: Tunnel | undefined = undefined;
  readonly #stages: RequestStages;
  #fetch: BackendFetch | undefined = undefined;
  #clock: ExchangeClock | undefined = undefined;
  /** The codec is not delivering the request body: it was paused, or the client awaits 100 Continue. */
  #isBodyPaused: boolean;
  /** `onRequestData` returned `PENDING`, so the codec is paused until `resumeBody` is called. */
  #owesResume = false;
  #isBeginning = false;
  #onEnd: (() => void) | undefined = undefined;

  constructor(services: ExchangeServices, stream: DownstreamStream, request: RequestHead, first: BodyChunk) {
    this.services = services;
    this.stream = stream;
    this.context = stream.context;
    this.client = resolveClient(stream.context, request);
    this.request = request;
    this.originalMethod = request.method;
    this.originalAuthority = request.authority;
    this.originalPath = request.path;
    this.startedAt = performance.now();
    // An upgrade request needs its own `InboundBody`, because the tunnel's bytes are counted there.
    const hasNone = first.last && first.length === 0 && request.upgrade === '';
    this.body = hasNone ? NO_BODY : new InboundBody(first, this);
    this.#isBodyPaused = request.expectContinue;
    this.response = new ClientResponse(this);
    this.#stages = new RequestStages(this);
  }

  /** Routes the request and runs as far as it can synchronously. */
  begin(): void {
    this.#isBeginning = true;
    this.#stages.findRoute();
    this.#isBeginning = false;
    this.body.detach();
    if (!this.closed && !this.#fetch?.stream && !this.response.responded) this.pauseBody();
  }

  /**
   * Starts a background fetch with the route and backend of the original request, `like`. The request steps
   * do not run again.
   */
  beginLike(like: Exchange, tap: ResponseTap): void {
    this.#copyRouting(like);
    if (tap.clientAddress !== undefined) {
      this.client = { ...like.client, address: tap.clientAddress };
      this.preferred = like.endpoint && addressOf(like.endpoint);
    }
    this.tap = tap;
    this.recorded = true;
    this.#offerCancellation();
    this.checks = like.checks;
    const quota = tap.isOutsideQuota === true ? undefined : BACKEND_QUOTA.set(this, BACKEND_QUOTA.get(like));
    if (quota && this.#refusesOverQuota(quota)) return;
    // If the original exchange has ended, its request head may have been reused. Check this fetch's own
    // request then.
    const client = like instanceof HttpExchange && !like.closed ? like : this;
    if (this.checks && this.#forwardAfterChecks(client)) this.body.detach();
    else this.forward();
  }

  /** Takes over what the request steps of `like` have decided. */
  #copyRouting(like: Exchange): void {
    this.client = like.client;
    this.originalPath = like.originalPath;
    this.route = like.route;
    this.routedPath = like.routedPath;
    this.rule = like.rule;
    this.backend = like.backend;
    const queryHash = QUERY_HASH.set(this, QUERY_HASH.get(like));
    if (queryHash !== undefined && like instanceof HttpExchange) this.preferred = like.preferred;
    FILTER_EFFECTS.set(this, FILTER_EFFECTS.get(like));
    // Filters use the authenticated caller to decide whether a response is private.
    if (FILTER_EFFECTS.get(like)) this.caller = like.caller;
  }

  // — routing and steps —

  redactUrl(redact: (url: string) => string): void {
    this.originalPath = redact(this.originalPath);
  }

  warnAboutRule(detail: string, fix: string): void {
    if (this.rule) this.services.observer.onRuleWarning?.(this.rule, detail, fix);
  }

  proceed(): void {
    this.#stages.proceed();
  }

  reroute(): boolean {
    return this.#stages.reroute();
  }

  matchingRule(): RuleEntry | undefined {
    return this.#stages.matchingRule();
  }

  isFirstPass(key: string): boolean {
    return this.#stages.isFirstPass(key);
  }

  refundCharges(refusal: RateRefusal, detectingPolicy?: string): void {
    if (!RATE_CHARGES.get(this) || this.closed) return;
    if (!this.response.needsWorkFor(refusal)) refundCharges(this, detectingPolicy);
    else if (detectingPolicy === undefined) keepCharges(this);
  }

  limitBody(maxBytes: number, setting: string): boolean {
    return this.#stages.limitBody(maxBytes, setting);
  }

  addCheck(check: BackendCheck): void {
    this.#stages.addCheck(check);
  }

  addMirror(mirror: QueuedMirror): void {
    this.#stages.addMirror(mirror);
  }

  respondForBackend(head: ResponseHead, body?: Buffer): void {
    this.#stages.respondForBackend(head, body);
  }

  // — time —

  get clock(): ExchangeClock {
    return (this.#clock ??= new ExchangeClock(this, this.services.wheel));
  }

  now(): number {
    return this.#isBeginning ? this.startedAt : performance.now();
  }

  startClock(rule: RuleEntry): void {
    if (this.#clock || rule.requestMs > 0 || this.request.acceptsTrailers) this.clock.startRequest(rule);
  }

  stopClock(): void {
    this.#clock?.stop();
  }

  extendTimeout(): void {
    this.#clock?.restartRequest(Infinity);
  }

  restartTimeout(): void {
    this.#clock?.restartRequest(performance.now());
  }

  // — the backend —

  get fetch(): BackendFetch {
    return (this.#fetch ??= new BackendFetch(this, this.response));
  }

  get isOnOtherVersion(): boolean {
    return this.#fetch?.isOnOtherVersion === true;
  }

  get isAttemptForgotten(): boolean {
    return this.#fetch?.attempt?.isForgotten === true;
  }

  get shed(): Unavailable | undefined {
    return this.#fetch?.shed;
  }

  forward(): void {
    if (this.closed || this.response.responded || this.#postpones()) return;
    if (this.failover?.afterMiss) this.moveTo(this.failover.afterMiss, 0);
    else this.#forwardToBackend();
  }

  #forwardToBackend(): void {
    const quota = BACKEND_QUOTA.get(this);
    if (quota && this.#refusesOverQuota(quota)) return;
    if (this.checks && this.#forwardAfterChecks(this)) return;
    if (this.request.contentLength !== 0 && buffersRequest(this)) fetchAfterBody(this, this.#stages);
    else this.fetch.begin();
  }

  #postpones(): boolean {
    return this.#isBeginning && this.body === NO_BODY && this.services.shedder?.postpones(this) === true;
  }

  #refusesOverQuota(quota: BackendQuota): boolean {
    const refusal = quota.charge();
    if (!refusal) return false;
    this.refundCharges(refusal);
    // Aborting the cache's tap makes the next request that waits for this fetch (request collapsing) fetch
    // instead, and that one may be over its quota too. Defer, so that a long chain of refusals cannot
    // overflow the stack.
    queueMicrotask(() => {
      if (this.closed || this.response.responded) return;
      const { tap } = this;
      this.tap = undefined;
      const isServed = tap?.onOverQuota?.() === true;
      tap?.onAbort();
      if (!isServed) this.fail(refusal);
    });
    return true;
  }

  #forwardAfterChecks(client: HttpExchange): boolean {
    return this.#stages.awaitChecksOf(client.#stages, () => {
      this.forward();
    });
  }

  forwardElsewhere(): boolean {
    return this.fetch.beginElsewhere();
  }

  failOver(): boolean {
    return this.failover?.isBackendLost === true && this.fetch.failOver(true);
  }

  moveTo(backend: BackendEntry, spentAttempts: number): void {
    // Aborting the cache's tap makes the next collapsed request fetch, and that one moves too. Defer, so that a long
    // chain cannot overflow the stack.
    queueMicrotask(() => {
      if (this.closed || this.response.responded) return;
      this.#abortFetch();
      this.#fetch?.count();
      this.#fetch = undefined;
      this.#stages.moveTo(backend, spentAttempts);
    });
  }

  divert(source: ResponseSource): void {
    this.fetch.intercept();
    this.response.source = source;
  }

  resumeBackend(): void {
    // Do not resume while a write to the client is pending: that chunk still points into the backend's read
    // buffer.
    if (this.fetch.isIntercepted || !this.isHeldUp) this.fetch.stream?.resume();
  }

  separateFetch(): void {
    this.fetch.separate();
  }

  abandonFetch(): void {
    this.#abortFetch();
    if (this.recorded) this.finish('complete', '');
  }

  #abortFetch(): void {
    const { tap } = this;
    this.#fetch?.abort();
    this.tap = undefined;
    tap?.onAbort();
  }

  // — the body of the request —

  get requestBytes(): number {
    return this.body.bytes;
  }

  tapBody(tap: RequestBodyTap): void {
    this.body.tap(tap, new BodyChunk());
  }

  collectBody(limit: number, done: (body: Buffer | undefined, start?: Buffer) => void): void {
    if (this.body.collect(limit, done)) this.resumeBody();
  }

  decodeBody(decoder: BodyDecoder): boolean {
    const failure = this.body.decodeWith(decoder);
    if (failure) this.fail(failure);
    return !failure;
  }

  onRequestData(chunk: BodyChunk): WriteOutcome {
    if (this.closed || this.response.awaitsPage) return WRITTEN;
    if (this.tunnel) return this.#sendIntoTunnel(this.tunnel, chunk);
    const decoded = this.body.decoder ? this.#decode(this.body.decoder, chunk) : chunk;
    return decoded ? this.#receive(decoded) : WRITTEN;
  }

  /** Returns undefined if the body is malformed, and ends the request then. */
  #decode(decoder: BodyDecoder, chunk: BodyChunk): BodyChunk | undefined {
    const decoded = decoder.decode(chunk);
    if (decoded instanceof BodyChunk) return decoded;
    this.response.breakOff(decoded, 'gateway');
    return undefined;
  }

  #receive(chunk: BodyChunk): WriteOutcome {
    const { fetch } = this;
    // Read the stream before `receive`. A step that collects the body may start the first attempt inside that
    // call, and the chunk would then be sent twice.
    const upstream = fetch.stream;
    this.body.receive(chunk, fetch.retention());
    if (!this.#stages.checkBodySize()) return WRITTEN;
    if (!upstream) {
      if (!fetch.stream) this.pauseBody();
      return WRITTEN;
    }
    if (chunk.last) this.clock.requestSent();
    const { last } = chunk;
    const outcome = upstream.sendData(chunk);
    fetch.attempt?.sent(last, outcome === PENDING);
    if (outcome !== PENDING) return outcome;
    this.#owesResume = true;
    if (!chunk.last && !fetch.isCommitted) this.clock.awaitDrain();
    return outcome;
  }

  onRequestTrailers(trailers: Fields): void {
    if (this.closed || this.response.awaitsPage) return;
    if (this.body.decoder && !this.#decode(this.body.decoder, new BodyChunk().clear(true))) return;
    // Read the stream first: an attempt that starts inside `receiveTrailers` sends the trailers itself.
    const upstream = this.#fetch?.stream;
    this.body.receiveTrailers(trailers.toList(), new BodyChunk().clear(true));
    if (!upstream) return;
    this.clock.requestSent();
    this.#fetch?.attempt?.sent(true, false);
    upstream.sendTrailers(forwardedTrailers(this, trailers));
  }

  pauseBody(): void {
    if (this.#isBodyPaused || this.body.done || this.body.isCollecting) return;
    this.#isBodyPaused = true;
    this.stream.pauseBody();
  }

  resumeBody(): void {
    if (this.closed || (!this.#isBodyPaused && !this.#owesResume)) return;
    this.#isBodyPaused = false;
    this.#resumeCodec();
  }

  onBodyDrain(): void {
    this.clock.drainReceived();
    if (!this.closed && (this.#owesResume || this.tunnel?.joined)) this.#resumeCodec();
  }

  #resumeCodec(): void {
    this.#owesResume = false;
    this.stream.resumeBody();
    this.tunnel?.join(this.stream, this.fetch.stream);
  }

  /** Switches to tunnel mode after a 101. Request timeouts do not apply to a tunnel. */
  enterTunnel(): void {
    this.tunnel = new Tunnel();
    this.count(TUNNELS_ACTIVE, 1);
    this.#isBodyPaused = true;
    this.stopClock();
  }

  #sendIntoTunnel(tunnel: Tunnel, chunk: BodyChunk): WriteOutcome {
    this.body.bytes += chunk.length;
    const outcome = this.fetch.stream?.sendData(chunk) ?? FAILED;
    if (outcome === PENDING) this.#owesResume = true;
    if (chunk.last && tunnel.endDirection()) this.finish('complete', '');
    return outcome;
  }

  // — the response —

  get written(): WrittenBytes | undefined {
    return this.stream.written;
  }

  get isHeldUp(): boolean {
    return this.response.isHeldUp;
  }

  refuse(cause: RefusalId, detail?: string, options?: FailureOptions): void {
    this.fail(failureOf(cause, detail, options));
  }

  fail(failure: Failure): void {
    const { shed } = this;
    // A rate-limit error has its own headers. Drop the `RateLimit` values of the other limits that the
    // request passed.
    if (failure.cause === 'rate-limited') RATE_LIMIT_HEADER.set(this, undefined);
    // If the queue rejected the fetch, send its 503 and headers, which tell the client when to retry. The
    // cache would otherwise report a failed revalidation as 504.
    this.response.refuse(shed ? failureOf(shed.cause, shed.reason, { fields: shed.shedFields }) : failure);
  }

  sendResponse(head: ResponseHead, body?: Buffer, isError?: boolean, cause?: RefusalId): void {
    this.response.sendResponse(head, body, isError, cause);
  }

  drop(cause: CauseId, detail: string): void {
    this.response.drop(cause, detail);
  }

  limitPace(pace: ResponsePace): void {
    this.response.limitPace(pace);
  }

  filterBody(filter: BodyFilter): void {
    this.response.filterBody(filter);
  }

  respondHead(head: ResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome {
    return this.response.respondHead(head, chunk, source);
  }

  respondShared(head: SharedResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome {
    return this.response.respondShared(head, chunk, source);
  }

  respondData(chunk: BodyChunk): WriteOutcome {
    return this.response.respondData(chunk);
  }

  respondFile(span: FileSpan): WriteOutcome | undefined {
    return this.response.respondFile(span);
  }

  respondTrailers(trailers: Fields): void {
    this.response.respondTrailers(trailers);
  }

  respondAbort(cause: RefusalId, detail?: string): void {
    this.response.respondAbort(failureOf(cause, detail));
  }

  respondWithoutBody(head: ResponseHead): void {
    this.separateFetch();
    // Defer the response. Completing it can start the client's next request synchronously, while the
    // backend's connection is still in the middle of delivering a chunk.
    queueMicrotask(() => this.respondHead(head, new BodyChunk().clear(true), UNTIL_DRAINED));
  }

  onResponseDrain(): void {
    if (!this.response.drained()) return;
    // Read `isSent` before resuming the source, which may write its last chunk during `resume`. That write
    // has not drained yet.
    const { isSent, source } = this.response;
    if (source) source.resume();
    else this.#fetch?.stream?.resume();
    if (isSent) this.finish('complete', '');
    this.tunnel?.join(this.stream, this.fetch.stream);
  }

  // — ends —

  outlivesClient(): boolean {
    const { fetch, body } = this;
    return keepUnattendedUpload(this, {
      isComplete: body.done && body.bytes > 0,
      upstream: fetch.stream,
      hasResponse: fetch.isCommitted,
      cancel: () => {
        if (this.closed || fetch.isCommitted) return;
        this.stream.abort();
        this.onRequestAbort('the client closed before the response');
      },
    });
  }

  get isRequestComplete(): boolean {
    return this.body.done;
  }

  onRequestAbort(detail: string, cause?: CauseId): void {
    if (this.closed) return;
    this.cause = cause;
    this.body.abort();
    if (this.#fetch?.stream && !this.tunnel && this.tap?.wantsRest()) {
      this.#owesResume = false;
      this.#detach('client', detail);
      return;
    }
    this.#fetch?.onClientLeft();
    this.abandon();
    this.finish('client', detail);
  }

  abandon(): void {
    this.#fetch?.release();
    this.#fetch?.abort();
    this.response.source?.cancel();
    this.#abortFetch();
  }

  /**
   * Ends the exchange for the client, but lets the backend fetch continue so that the response can be cached.
   */
  #detach(termination: Termination, detail: string): void {
    const { stream, response, fetch } = this;
    const { source } = response;
    this.#record(termination, detail, performance.now());
    this.request = PlainRequestHead.of(this.request);
    response.responded = true;
    this.stream = new DetachedStream(this.context);
    this.#offerCancellation();
    if (fetch.isSeparate) this.stopClock();
    stream.release();
    // The client's connection will never drain now, so a source that waits for it would never release its
    // buffers.
    if (fetch.isIntercepted) {
      response.source = undefined;
      source?.cancel();
    } else if (response.isHeldUp) source?.resume();
    fetch.stream?.resume();
  }

  #offerCancellation(): void {
    this.tap?.onDetached?.(() => {
      this.onRequestAbort('no request waits for the fetch');
    });
  }

  atEnd(callback: () => void): void {
    const earlier = this.#onEnd;
    this.#onEnd = earlier
      ? () => {
          earlier();
          callback();
        }
      : callback;
  }

  finish(termination: Termination, detail: string, now = 0): void {
    if (this.closed) return;
    if (this.tap && this.#fetch?.isSeparate === true) {
      if (termination === 'complete' && !this.recorded && this.tap.wantsRest()) {
        this.#detach(termination, detail);
        return;
      }
      this.#abortFetch();
    }
    this.#close(termination, detail, now);
  }

  #close(termination: Termination, detail: string, now: number): void {
    // Aborting the tap in `finish` may have ended the exchange already.
    if (this.closed) return;
    this.closed = true;
    this.stopClock();
    this.#fetch?.release();
    if (this.body.bytes > 0) this.body.forget();
    if (this.tunnel) {
      this.body.bytes += this.tunnel.received;
      this.responseBytes += this.tunnel.sent;
      this.count(TUNNELS_ACTIVE, -1);
    }
    this.#onEnd?.();
    this.#record(termination, detail, now === 0 ? performance.now() : now);
    this.#fetch?.count();
    this.stream.release();
  }

  #record(termination: Termination, detail: string, now: number): void {
    if (this.recorded) return;
    this.recorded = true;
    this.termination = termination;
    this.detail = detail;
    this.endedAt = now;
    this.credentials?.hideInUrl();
    this.#fetch?.count(true);
    this.services.observer.onExchangeEnd(this);
  }

  count(cell: number, by: number): void {
    const { counters } = this.services;
    counters[cell] = (counters[cell] ?? 0) + by;
  }
}
