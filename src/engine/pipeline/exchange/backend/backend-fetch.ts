import { failureOfAttempt } from '../attempts/failure-causes.js';
import { type Failure, failureOf } from '../gateway-responses/failure.js';
import { isGrpc } from '../gateway-responses/grpc-response.js';
import type { RetryPolicy } from '../../../../shared/ir/upstream.js';
import { UPSTREAM_RETRIES_TOTAL } from '../../../../shared/telemetry/engine-counters.js';
import { IS_CHECKING_MODE } from '../../../transport/pool.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../../../transport/transport.js';
import { Attempt } from '../attempts/attempt.js';
import { Attempts, type FailedAttempt, type Sender } from '../attempts/attempts.js';
import {
  decideRetry,
  isIdempotent,
  isSafe,
  isUnreachable,
  isUnsent,
  mayReplay,
  statusOf,
} from '../attempts/retry-rules.js';
import { TERMINATING_HEAD_MS, type VersionAttempt, VersionSearch } from '../attempts/version-search.js';
import { BodyChunk } from '../body/body-chunk.js';
import type { Retention } from '../body/inbound-body.js';
import { INTERCEPT } from '../steps/step-outcome.js';
import {
  ANY,
  CERTAIN,
  type EndpointConnector,
  isUnavailable,
  type Unavailable,
  type UpstreamHandler,
  type UpstreamStream,
  type UpstreamTarget,
} from './upstream.js';
import type { UpstreamFailure } from './upstream-failure.js';
import type { Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import { QueueEntry } from '../queue/backend-queue.js';
import { applyBackendHooks } from '../steps/response-steps.js';
import type { ClientResponse } from '../downstream/client-response.js';
import type { ExchangeState, FailoverState } from '../exchange-state.js';
import { AbandonedAttempt, keepsSlot } from './abandoned-attempt.js';
import { checkTransition, type FetchState } from './fetch-state.js';
import { followBackendEdit } from './follow-backend-edit.js';
import type { AttemptRecord } from '../exchange-record.js';
import type { BackendEntry, RuleEntry } from '../exchange.js';
import { forwardedTrailers } from '../message/request-trailers.js';
import { FILTER_EFFECTS, RESPONSE_OBSERVER } from '../steps/step-slots.js';

const TIMER_PRECISION_MS = 20;

/** The status that the metrics of a backend count for a request that has moved to another. */
const UNAVAILABLE = 503;

const LARGE_BODY_BYTES = 64 * 1024;

const SILENT: UpstreamFailure = { kind: 'timeout', detail: 'the host no longer acknowledges packets' };

/** Reused to avoid an allocation per request. A callee must not keep it after it returns. */
const scratch = new BodyChunk();

/** Sends the request of an exchange to the backend, and passes the response through the tap to the client. */
export class BackendFetch implements Sender<EndpointConnector>, UpstreamHandler {
  /** The attempt in progress. */
  stream: UpstreamStream | undefined = undefined;
  /** The latest attempt, also after its end. */
  attempt: Attempt | undefined = undefined;
  /** Set if the backend's queue has rejected the request. */
  shed: Unavailable | undefined = undefined;
  /**
   * The status of a fetch that has not been reported to the metrics yet. It is 0 until the outcome is known.
   */
  #uncountedStatus: number | undefined = undefined;
  readonly #exchange: ExchangeState;
  readonly #response: ClientResponse;
  readonly #attempts: Attempts<EndpointConnector>;
  #queueEntry: QueueEntry | undefined = undefined;
  /** Retries a 404 on the backend's other versions during a rollout. Undefined until the first such 404. */
  #search: VersionSearch | undefined = undefined;
  #state: FetchState = 'unsent';
  /**
   * A large body was passed to the stream in one write. The body stays charged to the memory budget until it
   * is sent, to account for the stream's copy.
   */
  #isSendingWhole = false;
  #abandoned: AbandonedAttempt | undefined = undefined;
  /** The record of the attempt in progress, if the observer wants one. */
  #record: AttemptRecord | undefined = undefined;

  constructor(exchange: ExchangeState, response: ClientResponse) {
    this.#exchange = exchange;
    this.#response = response;
    this.#attempts = new Attempts(this, exchange.services.wheel, exchange);
  }

  /** Whether a response has started, to the client or to the cache, so that no retry is possible. */
  get isCommitted(): boolean {
    return this.#response.responded || this.isIntercepted;
  }

  get isIntercepted(): boolean {
    return this.#state === 'intercepted' || this.#state === 'separate';
  }

  get isSeparate(): boolean {
    return this.#state === 'separating' || this.#state === 'separate';
  }

  intercept(): void {
    this.#enter(this.isSeparate ? 'separate' : 'intercepted');
  }

  separate(): void {
    this.#enter(this.isIntercepted ? 'separate' : 'separating');
  }

  #enter(state: FetchState): void {
    if (IS_CHECKING_MODE) checkTransition(this.#state, state);
    this.#state = state;
  }

  get isOnOtherVersion(): boolean {
    return this.#search?.isOnOtherVersion === true;
  }

  // — the request —

  /** Starts the first attempt. The cache may call this again after it has intercepted a response. */
  begin(): void {
    if (this.stream || this.#attempts.isWaiting) return;
    const exchange = this.#exchange;
    this.count();
    this.#enter('unsent');
    if (this.#search) [exchange.backend, this.#search] = [this.#search.backend, undefined];
    if (exchange.body.wasCollected) followBackendEdit(exchange);
    const last = this.failover?.lastFailure;
    if (last) this.#giveUp(last.failure);
    // The backend may have been lost while the request waited, for example for its body or for another fetch.
    else if (!this.#leavesLostBackend()) this.#beginAttempts();
  }

  #leavesLostBackend(spentAttempts?: number, isRetry?: boolean): boolean {
    return this.failover?.isBackendLost === true && this.failOver(false, spentAttempts, isRetry);
  }

  #beginAttempts(): void {
    const exchange = this.#exchange;
    const target = exchange.backend?.upstream;
    if (target?.hasQueue === true) this.#joinQueue(target);
    const unavailable = this.#attempts.begin(
      exchange.backend?.upstream,
      exchange.preferred,
      this.#queueEntry,
    );
    if (unavailable) this.onUnavailable(unavailable);
  }

  beginElsewhere(): boolean {
    this.#abortStream();
    if (this.#state !== 'unsent') this.#enter('sent');
    return !this.#exchange.closed && this.#attempts.follow('next-endpoint');
  }

  #joinQueue(target: UpstreamTarget): void {
    const { services, body, startedAt } = this.#exchange;
    const binding = services.queues?.bindingOf(target);
    if (!binding || this.#queueEntry?.state === 'active') return;
    this.#useUpstream(binding.target);
    // Time spent waiting for another request's fetch (request collapsing) counts as queue time. Time spent
    // uploading a body does not.
    const spentMs = body.bytes === 0 ? performance.now() - startedAt : 0;
    this.#queueEntry =
      binding.queue && new QueueEntry(binding.queue, this.#attempts, binding.target, spentMs);
  }

  /**
   * Switches to the queue's current upstream, because the policy may have changed since the request was
   * routed.
   */
  #useUpstream(upstream: UpstreamTarget): void {
    const { backend } = this.#exchange;
    if (backend && backend.upstream !== upstream) this.#exchange.backend = { ...backend, upstream };
  }

  onWait(): void {
    const exchange = this.#exchange;
    exchange.clock.endAttempt();
    exchange.body.detach();
    exchange.pauseBody();
  }

  sendTo(connector: EndpointConnector): void {
    const exchange = this.#exchange;
    if (this.#queueEntry) {
      // The cache may have responded to the client while the request was queued.
      if (this.#response.responded && this.#state === 'unsent') {
        this.release();
        return;
      }
      this.#useUpstream(this.#queueEntry.target);
    }
    const attempt = this.#recordAttempt(connector);
    const { body, request: head, rule } = exchange;
    body.fill(scratch);
    const reuse = this.#attempts.reuse(isIdempotent(head.method) ? ANY : CERTAIN);
    const connectLimitMs = this.#attempts.connectLimitMs(rule?.requestMs ?? 0);
    const stream = connector.open(
      {
        head,
        chunk: scratch,
        reuse,
        namespace: rule?.namespace,
        connectLimitMs,
        timeoutMs: attemptTimeoutMs(rule),
        sender: exchange,
        attempt,
      },
      this,
    );
    this.stream = stream;
    this.#onBodyGiven(stream);
    if (body.trailers) stream.sendTrailers(forwardedTrailers(exchange, body.trailers));
    if (!body.done) exchange.resumeBody();
  }

  #onBodyGiven(stream: UpstreamStream): void {
    const { body, clock } = this.#exchange;
    this.#isSendingWhole = body.done && body.bytes > LARGE_BODY_BYTES && stream.isSending === true;
    if (this.#isSendingWhole) clock.allowForBody(body.bytes);
    if (this.#mayReplay(stream)) body.keepFirst();
    else body.forget();
  }

  #recordAttempt(connector: EndpointConnector): Attempt {
    const exchange = this.#exchange;
    const now = exchange.now();
    if (this.#state === 'unsent') {
      this.#enter('sent');
      this.#uncountedStatus = 0;
    } else exchange.count(UPSTREAM_RETRIES_TOTAL, 1);
    if (exchange.attempts++ === (exchange.failover?.earlierAttempts ?? 0))
      exchange.backend?.retryBudget?.recordRequest();
    exchange.endpoint = connector.endpoint;
    exchange.upstreamStartedAt = now;
    if (exchange.services.observer.recordsAttempts === true) {
      this.#endRecord();
      this.#record = { endpoint: connector.endpoint, startedAt: now, endedAt: 0, status: 0, bytes: 0 };
      exchange.attemptRecords = [...(exchange.attemptRecords ?? []), this.#record];
    }
    exchange.clock.startAttempt(now, this.#search?.isOnTerminatingPod ? TERMINATING_HEAD_MS : 0);
    const attempt = new Attempt(connector, exchange.services.wheel, exchange.body.done, now);
    attempt.isRepeat = this.#attempts.hasTried(connector.endpoint);
    if (!attempt.isComplete) attempt.isCall = isGrpc(exchange.request);
    return (this.attempt = attempt);
  }

  /** `failureStatus` is recorded only if the backend has sent no status. */
  #endRecord(failureStatus = 0): void {
    if (!this.#record) return;
    this.#record.endedAt = performance.now();
    this.#record.status ||= failureStatus;
    this.#record = undefined;
  }

  /** Whether the next chunk of the request body must be kept. */
  retention(): Retention {
    if (!this.stream) return 'required';
    return this.#mayReplay(this.stream) ? 'for-retry' : 'none';
  }

  /** Returns whether the request body must be kept for another attempt. */
  #mayReplay(stream: UpstreamStream): boolean {
    const { body, request } = this.#exchange;
    if (mayReplay(body, { policy: this.retryPolicy, method: request.method, reused: stream.reused }))
      return true;
    // Keep the body while connecting, so that a connect failure can be retried. The client is paused
    // meanwhile, which bounds the memory.
    const isKept = body.bytes > 0 && (stream.isConnecting === true || this.#isSendingWhole);
    if (this.#state === 'sent' || this.#state === 'sending') this.#enter(isKept ? 'sending' : 'sent');
    return isKept;
  }

  #forgetSent(): void {
    if (this.#state !== 'sending' || this.stream?.isConnecting === true) return;
    this.#enter('sent');
    this.#exchange.body.forget();
  }

  onUpstreamDrain(): void {
    this.attempt?.drained();
    if (this.#isSendingWhole) this.#exchange.clock.bodySent();
    this.#forgetSent();
    this.#exchange.onBodyDrain();
  }

  // — failures —

  get retryPolicy(): RetryPolicy | undefined {
    return this.#exchange.rule?.retry;
  }

  /**
   * Whether the request may wait in the queue for an endpoint. A request with a stale response to fall back
   * on does not wait for a crashed pod. With no endpoints at all it does wait, so that an autoscaler sees
   * demand.
   */
  get mayWait(): boolean {
    if (!this.#queueEntry) return false;
    return this.#queueEntry.target.endpointCount === 0 || this.#exchange.tap?.hasFallback !== true;
  }

  takeRetry(): boolean {
    const { startedAt, backend } = this.#exchange;
    const elapsedMs = performance.now() - startedAt - (this.#queueEntry?.waitedMs ?? 0);
    return elapsedMs <= (this.retryPolicy?.withinMs ?? Infinity) && backend?.retryBudget?.take() !== false;
  }

  onUpstreamFailure(failure: UpstreamFailure): void {
    const exchange = this.#exchange;
    const reused = (this.stream ?? this.#abandoned?.stream)?.reused ?? false;
    this.stream = undefined;
    const isPastDeadline = failure.grpcCode !== undefined && exchange.clock.isPastClientDeadline;
    this.#judge(failure, reused, isPastDeadline);
    this.#endAbandoned();
    if (exchange.closed) return;
    if (failure.unsentBody) exchange.body.restore(failure.unsentBody);
    if (isPastDeadline) this.requestTimedOut(true);
    else if (!this.isCommitted) this.#attemptFailed(failure, reused);
    else if (this.isSeparate) exchange.abandonFetch();
    else this.#response.breakOff(failureOfAttempt(failure, 502));
  }

  #judge(failure: UpstreamFailure, reused: boolean, isPastDeadline = false): void {
    // The request head is released when its client leaves.
    const method = this.#exchange.closed ? undefined : this.#exchange.request.method;
    if (isPastDeadline) this.attempt?.forget();
    else this.#report(this.attempt?.failed({ failure, reused, method }), failure);
  }

  /** Shows a failure in `status`, if it counts against the endpoint. */
  #report(counts: boolean | undefined, failure: UpstreamFailure): void {
    if (counts) this.#exchange.services.observer.onAttemptFailed?.(this.#exchange, failure);
  }

  onUpstreamSilent(): void {
    const { body, closed, request, preferred } = this.#exchange;
    if (closed || this.isCommitted || this.#search || !body.done || !body.isComplete) return;
    // Only safe methods are sent again. The kernel may still deliver the first copy later, and a late PUT or
    // DELETE could undo a newer write.
    if (!isSafe(request.method)) return;
    this.#attempts.leaveSilent(preferred !== undefined, () => {
      this.#report(this.attempt?.wentSilent(), SILENT);
      this.#abortStream(true);
    });
  }

  requestTimedOut(isClientDeadline: boolean): void {
    const exchange = this.#exchange;
    const detail = 'the request timed out';
    const failure = failureOf(isClientDeadline ? 'client-deadline' : 'backend-timeout', detail);
    if (this.#response.responded) {
      this.#response.breakOff(failure, 'timeout');
      return;
    }
    const { clientTimeoutMs, ruleTimeoutMs } = exchange.clock;
    const counts = isClientDeadline
      ? this.attempt?.missedDeadline(clientTimeoutMs)
      : this.attempt?.timedOut(ruleTimeoutMs, true);
    this.#report(counts, { kind: 'timeout', detail });
    this.#abortStream(counts);
    this.#giveUp(failure);
  }

  attemptTimedOut(detail: string, timeoutMs: number): void {
    if (this.isCommitted) {
      this.#response.breakOff(failureOf('backend-timeout', detail), 'timeout');
      return;
    }
    // A request that is still connecting was never sent. Report a connect failure, whichever timeout expired,
    // so that it can go to another endpoint.
    const isConnecting = this.stream?.isConnecting === true;
    if (isConnecting && this.#resumesAfterStall(timeoutMs)) return;
    const failure: UpstreamFailure = isConnecting
      ? { kind: 'connect', cause: 'backend-connect-timeout', detail }
      : { kind: 'timeout', detail };
    if (isConnecting) this.#judge(failure, false);
    else this.#report(this.attempt?.timedOut(timeoutMs), failure);
    this.#abortStream(true);
    this.#attemptFailed(failure, false, 504);
  }

  /** After a stall of the gateway, the connection may long be open. The attempt then gets the rest of its time. */
  #resumesAfterStall(timeoutMs: number): boolean {
    const elapsedMs = this.attempt?.elapsedMs ?? timeoutMs;
    if (elapsedMs + TIMER_PRECISION_MS >= timeoutMs) return false;
    this.#exchange.clock.resumeAttempt(elapsedMs);
    return true;
  }

  #attemptFailed(failure: UpstreamFailure, reused: boolean, status = statusOf(failure)): void {
    const exchange = this.#exchange;
    const { body } = exchange;
    this.#endRecord(status);
    if (!isUnsent(failure)) this.#forgetSent();
    const outcome = { failure, reused, method: exchange.request.method };
    const search = this.#search;
    if (search && this.#attempts.decide(outcome) !== 'replace' && this.#tryVersion(search.afterFailure()))
      return;
    if (!body.isComplete || !this.#repeat(outcome)) this.#giveUp(failureOfAttempt(failure, status));
  }

  /**
   * Starts another attempt, in another backend if this one has no endpoint left for the request. Failover repeats only
   * what was not sent, or what would be repeated within the backend too.
   */
  #repeat(outcome: FailedAttempt): boolean {
    const attempts = this.#attempts;
    if (!this.failover) return attempts.repeatAfter(outcome);
    const isUnconnected = isUnreachable(outcome.failure.kind);
    const decision = isUnconnected ? 'next-endpoint' : attempts.decide(outcome);
    if (decision === 'give-up') return this.#readsElsewhere(outcome);
    const spent = attempts.spent + (isUnconnected || decision === 'replace' ? 0 : 1);
    const isRetry = decision === 'retry';
    if (decision !== 'replace' && this.#leavesLostBackend(spent, isRetry)) return true;
    return attempts.repeatAfter(outcome) || (!isRetry && this.failOver(true, spent));
  }

  /** A read that has used up its retries here goes on to the next backend. */
  #readsElsewhere(outcome: FailedAttempt): boolean {
    const isRetried =
      decideRetry(this.retryPolicy, { ...outcome, attempts: 1, replaced: true }) !== 'give-up';
    // The other backend could replace a stale response with its own error.
    if (!isRetried || !isSafe(outcome.method) || this.#exchange.tap?.hasFallback === true) return false;
    return this.failOver(true, 0, true);
  }

  get failover(): FailoverState | undefined {
    return this.#exchange.failover;
  }

  get #mayMove(): boolean {
    return !this.isCommitted && !this.#search && this.#exchange.body.isComplete;
  }

  /** Moves the request to another backend of its rule. Returns false if there is none, or if it is too late. */
  failOver(isLastResort: boolean, spentAttempts = this.#attempts.spent, isRetry = false): boolean {
    const backend = this.#mayMove ? this.failover?.next(isLastResort, isRetry) : undefined;
    if (!backend || (isRetry && !this.takeRetry())) return false;
    this.#noteStatus(UNAVAILABLE);
    this.#moveTo(backend, spentAttempts);
    return true;
  }

  #moveTo(backend: BackendEntry, spentAttempts: number): void {
    this.release();
    this.onWait();
    this.#exchange.moveTo(backend, spentAttempts);
  }

  /**
   * Sends the request to another version of the backend during a rollout. Returns false if `next` is
   * undefined.
   */
  #tryVersion(next: VersionAttempt | undefined, isOver = true): boolean {
    if (!next) return false;
    this.#discardResponse(isOver);
    this.#exchange.backend = next.backend;
    if (isUnavailable(next.choice)) this.onUnavailable(next.choice);
    else this.#attempts.moveTo(next.choice, next.backend.upstream);
    return true;
  }

  onUnavailable(unavailable: Unavailable): void {
    if (unavailable.cause === 'no-endpoint' && this.failover && this.failOver(true)) return;
    if (unavailable.shedFields) this.shed = unavailable;
    this.#response.isUnavailable = true;
    this.#giveUp(failureOf(unavailable.cause, unavailable.reason, { status: unavailable.status }));
  }

  /**
   * Called when no attempt has produced a response. Sends the error, unless the cache serves a stale
   * response.
   */
  #giveUp(failure: Failure): void {
    this.#noteStatus(failure.status);
    this.#endRecord(failure.status);
    const own = this.#mayMove ? this.failover?.lookForStale(failure) : undefined;
    if (own) this.#moveTo(own, 0);
    else this.#fail(failure);
  }

  #fail(failure: Failure): void {
    const exchange = this.#exchange;
    const { tap } = exchange;
    this.release();
    exchange.tap = undefined;
    const isResponded = tap?.onFailure(exchange, failure.status, failure.cause) ?? false;
    tap?.onAbort();
    if (isResponded || this.#response.responded) return;
    const last = this.failover?.lastFailure;
    // The response, the log and the metrics describe the backend that has failed.
    if (last) [exchange.backend, exchange.endpoint, this.shed] = [last.backend, last.endpoint, last.shed];
    exchange.fail(failure);
  }

  // — the response —

  onUpstreamInformational(head: ResponseHead): void {
    if (!this.#response.responded && !this.#exchange.closed) this.#exchange.stream.sendInformational(head);
  }

  onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const exchange = this.#exchange;
    if (exchange.closed) return this.#discardLate(head, chunk.last);
    const { status } = head;
    exchange.upstreamHeadAt = performance.now();
    this.#noteStatus(status);
    if (this.#record) {
      this.#record.status = status;
      this.#record.bytes = chunk.length;
    }
    if (exchange.trace) exchange.trace.backendStatus = status;
    exchange.clock.headReceived();
    this.attempt?.responded(status, exchange.upstreamHeadAt);
    this.#forgetSent();
    if (this.#isRepeated(head, chunk.last)) return FAILED;
    if (FILTER_EFFECTS.get(exchange) && !this.#passesFilters(head, chunk.last)) return FAILED;
    this.#queueEntry?.queue.recordResponse(this.#queueEntry, head);
    if (status === 101) {
      exchange.enterTunnel();
      // Free the concurrency slot, which a WebSocket would otherwise hold for hours.
      this.release();
    } else if (chunk.last) this.#endStream();
    const outcome = this.#relayHead(head, chunk);
    if (exchange.tunnel) exchange.resumeBody();
    return outcome;
  }

  /**
   * Returns true if the response is discarded and the request is sent again: on a new connection after a 408,
   * to another version during a rollout, or by the retry policy.
   */
  #isRepeated(head: ResponseHead, isOver: boolean): boolean {
    const { status } = head;
    if (status === 408 && this.#isIdleTimeout(head, isOver)) return true;
    if ((status === 404 || status >= 500) && this.#tryVersion(this.#versionAfter(status), isOver))
      return true;
    const { body, request } = this.#exchange;
    if (
      !this.retryPolicy ||
      !body.isComplete ||
      !this.#attempts.repeatAfterStatus(this.retryPolicy, status, request.method)
    )
      return false;
    this.#discardResponse(isOver);
    return true;
  }

  /**
   * RFC 9110 section 15.5.9: a backend sends 408 on a connection that was idle for too long. A request that
   * was in transit is sent again on another connection.
   */
  #isIdleTimeout({ protocol }: ResponseHead, isOver: boolean): boolean {
    const { body, request } = this.#exchange;
    if (!this.stream?.reused || protocol === '2.0' || !body.isComplete) return false;
    const failure = { kind: 'early', detail: 'the backend closed the connection with 408' } as const;
    if (this.#attempts.decide({ failure, method: request.method, reused: true }) !== 'replace') return false;
    this.#discardResponse(isOver);
    this.#attemptFailed(failure, true);
    return true;
  }

  #versionAfter(status: number): VersionAttempt | undefined {
    if (status !== 404) return this.#search?.afterFailure();
    this.#search ??= VersionSearch.begin(this.#exchange);
    return this.#search?.afterNotFound();
  }

  /**
   * Runs the filters' backend hooks on every backend response, including those to background fetches. Returns
   * false if a hook failed.
   */
  #passesFilters(head: ResponseHead, isOver: boolean): boolean {
    const failed = applyBackendHooks(this.#exchange, head);
    if (!failed) return true;
    this.#discardResponse(isOver);
    this.#giveUp(failed.failure);
    return false;
  }

  #discardResponse(isOver: boolean): void {
    this.#endRecord();
    if (!isOver) this.stream?.abort();
    this.stream = undefined;
  }

  #relayHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const exchange = this.#exchange;
    RESPONSE_OBSERVER.get(exchange)?.(chunk, head);
    const isIntercepted = exchange.tap !== undefined && this.#intercepts(head, chunk);
    if (chunk.last) this.#endTap(undefined);
    if (isIntercepted) return exchange.tap?.isBehind === true ? PENDING : WRITTEN;
    this.#response.responded = true;
    return this.#response.relay(head, chunk, exchange.upstreamHeadAt);
  }

  #intercepts(head: ResponseHead, chunk: BodyChunk): boolean {
    const exchange = this.#exchange;
    if (exchange.tap?.onHead(exchange, head) === INTERCEPT) this.intercept();
    else this.#enter('sent');
    if (chunk.length > 0) exchange.tap?.onData(chunk);
    return this.isIntercepted;
  }

  /**
   * The cache's tap gets each chunk before the client does, so the response is available to other clients by
   * the time this one has the last byte.
   */
  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    const exchange = this.#exchange;
    if (exchange.closed) return FAILED;
    RESPONSE_OBSERVER.get(exchange)?.(chunk);
    if (this.#record) this.#record.bytes += chunk.length;
    if (chunk.length > 0) exchange.tap?.onData(chunk);
    if (chunk.last && !exchange.tunnel) {
      this.#endStream();
      this.#endTap(undefined);
    }
    const outcome = this.isIntercepted ? WRITTEN : this.#response.send(chunk);
    return outcome === WRITTEN && exchange.tap?.isBehind === true ? PENDING : outcome;
  }

  onUpstreamTrailers(trailers: Fields): void {
    if (this.#exchange.closed) return;
    this.#endStream();
    this.#endTap(trailers);
    if (!this.isIntercepted) this.#response.respondTrailers(trailers);
  }

  // — ends —

  #noteStatus(status: number): void {
    if (this.#uncountedStatus !== undefined) this.#uncountedStatus = status;
  }

  /** Reports the latest fetch to the observer, once. */
  count(isForClient = false): void {
    const status = this.#uncountedStatus;
    if (status === undefined) return;
    this.#uncountedStatus = undefined;
    this.#exchange.services.observer.onFetchEnd?.(this.#exchange, isForClient ? undefined : status);
  }

  #endStream(): void {
    this.#endRecord();
    this.stream = undefined;
    this.#queueEntry?.queue.recordEnd(this.#queueEntry);
    this.release();
  }

  #endTap(trailers: Fields | undefined): void {
    const exchange = this.#exchange;
    const { tap } = exchange;
    exchange.tap = undefined;
    tap?.onEnd(trailers);
    if (exchange.recorded && this.isIntercepted) exchange.finish('complete', '');
  }

  /** Leaves the backend's queue, or frees the concurrency slot. */
  release(): void {
    if (!this.#abandoned) this.#attempts.release();
  }

  /**
   * Aborts the attempt, or the wait for it. An active request keeps its concurrency slot, because the cache
   * may fetch again.
   */
  abort(): void {
    if (this.#attempts.isWaiting) this.release();
    this.#abortStream();
  }

  #abortStream(isLate = false): void {
    if (this.stream) this.attempt?.forget();
    this.stream?.abort(isLate);
    this.stream = undefined;
  }

  /** Called when the client has disconnected. The attempt may stay open, to detect an endpoint that hangs. */
  onClientLeft(): void {
    const { stream } = this;
    if (!stream) return;
    const { body, clock, upstreamHeadAt, upstreamStartedAt } = this.#exchange;
    const leftMs = clock.timeLeftMs();
    const awaitsHead = body.done && upstreamHeadAt < upstreamStartedAt;
    this.attempt?.abandon(clock.ruleTimeoutMs, leftMs);
    const entry = this.#queueEntry;
    if (awaitsHead && entry && keepsSlot(stream, entry)) this.#keepAbandoned(stream, entry, leftMs);
    else if (stream.onClientLeft) stream.onClientLeft(leftMs);
    else return;
    this.stream = undefined;
  }

  #keepAbandoned(stream: UpstreamStream, entry: QueueEntry, leftMs: number): void {
    const { clock, services } = this.#exchange;
    this.#abandoned = new AbandonedAttempt(stream, entry, services.wheel);
    this.#abandoned.watch(leftMs, (isLate) => {
      if (isLate) this.attempt?.timedOut(clock.ruleTimeoutMs);
      stream.abort(isLate);
      this.#endAbandoned();
    });
  }

  #discardLate({ status }: ResponseHead, isOver: boolean): WriteOutcome {
    if (!this.#abandoned) return FAILED;
    this.attempt?.responded(status);
    if (!isOver) this.#abandoned.stream.abort();
    this.#endAbandoned();
    return FAILED;
  }

  #endAbandoned(): void {
    if (!this.#abandoned) return;
    this.#abandoned.stop();
    this.#abandoned = undefined;
    this.release();
  }
}

/** The rule's timeout for one attempt, or else its request timeout. 0 means none. */
function attemptTimeoutMs(rule: RuleEntry | undefined): number {
  return rule ? rule.backendRequestMs || rule.requestMs : 0;
}
