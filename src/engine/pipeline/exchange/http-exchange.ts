import { performance } from 'node:perf_hooks';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../../transport/transport.js';
import * as counter from '../../../shared/telemetry/engine-counters.js';
import type { DownstreamStream } from './contracts/downstream.js';
import type { ExchangeServices } from './exchange-services.js';
import type { Exchange, InboundExchange, ResponseTap } from './exchange.js';
import type { Fields } from './message/fields.js';
import type { RequestHead, ResponseHead } from './message/heads.js';
import { keepUnattendedUpload } from './body/unattended-uploads.js';
import { BodyChunk } from './body/body-chunk.js';
import { reportFailure } from './attempts/failed-attempt.js';
import { Failover } from './attempts/failover.js';
import {
  DEFAULT_BACKOFF_MS,
  isFairTimeout,
  isIdempotent,
  isRetriedStatus,
  isUnsent,
  mayReplay,
  type RetryDecision,
  statusOf,
} from './attempts/retry-rules.js';
import { TERMINATING_HEAD_MS, type VersionAttempt, VersionSearch } from './attempts/version-search.js';
import { QueuedExchange } from './queued-exchange.js';
import { Tunnel } from './tunnel.js';
import {
  ANY,
  CERTAIN,
  type EndpointConnector,
  FRESH,
  isUnavailable,
  type Unavailable,
  type UpstreamFailure,
  type UpstreamHandler,
  type UpstreamStream,
} from './contracts/upstream.js';
import type { Retention } from './body/inbound-body.js';
import { applyBackendHooks } from './responses/response-steps.js';
import { withoutForgedTrailers } from './client/resolve-client.js';

const NO_UPSTREAM: Unavailable = { status: 500, reason: 'the backend has no upstream' };

/** Passed down within one call, never kept. */
const scratch = new BodyChunk();

/** The implementation of {@link Exchange}. `HttpExchangeRunner` creates one per request. */
export class HttpExchange extends QueuedExchange implements InboundExchange, UpstreamHandler {
  #upstream: UpstreamStream | undefined = undefined;
  /** The codec has paused the body, or waits for the signal to deliver it. */
  #held: boolean;
  /** The codec received `PENDING` and must be resumed. */
  #owesResume = false;
  #beginning = false;
  /** The body is too large for a retry, and is kept only because no connection has taken it yet. */
  #keepsUnsent = false;
  /** Of the endpoint of the latest attempt. */
  #reachability: EndpointConnector['reachability'] = undefined;
  /** Undefined until an attempt has failed. */
  #failover: Failover | undefined = undefined;
  /** Undefined until a backend that follows rollouts has responded with 404. */
  #search: VersionSearch | undefined = undefined;

  constructor(services: ExchangeServices, stream: DownstreamStream, request: RequestHead, first: BodyChunk) {
    super(services, stream, request, first);
    this.#held = request.expectContinue;
  }

  // — the beginning —

  /** Routes the request and runs as far as it can synchronously. */
  begin(): void {
    this.#beginning = true;
    this.findRoute();
    this.#beginning = false;
    this.body.detach();
    if (!this.closed && !this.#upstream && !this.responded) this.hold();
  }

  /** Sends a request to the backend of another exchange, on behalf of the cache. */
  beginLike(like: Exchange, tap: ResponseTap): void {
    this.takeRouteOf(like, tap);
    // The head of an exchange that has ended may belong to another request, so the fetch itself is checked then.
    const client = like instanceof HttpExchange && !like.closed ? like : this;
    if (this.checks && this.#forwardAfterChecks(client)) this.body.detach();
    else this.forward();
  }

  #forwardAfterChecks(client: HttpExchange): boolean {
    return this.awaitChecksOf(client, () => {
      this.forward();
    });
  }

  // — attempts —

  forward(): void {
    if (this.closed || this.responded || this.#upstream) return;
    if (this.checks && this.#forwardAfterChecks(this)) return;
    this.restartFetch();
    if (this.#search) [this.backend, this.#search] = [this.#search.backend, undefined];
    if (this.awaitSlot()) return;
    this.#attempt(this.backend?.upstream?.choose(this.preferred, undefined, this) ?? NO_UPSTREAM);
  }

  forwardElsewhere(): boolean {
    this.abortUpstream();
    this.restartFetch();
    this.#failover ??= new Failover();
    return !this.closed && this.#repeatAtOnce('failover');
  }

  /** Every attempt starts here, with an endpoint that was chosen for it alone. */
  #attempt(choice: EndpointConnector | Unavailable): void {
    if (isUnavailable(choice)) {
      this.isUnavailable = true;
      this.giveUp(choice.status, choice.reason);
      return;
    }
    this.endpoint = choice.endpoint;
    this.#reachability = choice.reachability;
    this.#startClock();
    const { body, request: head } = this;
    body.fill(scratch);
    const reuse = this.#failover?.hasReplaced === true ? FRESH : isIdempotent(head.method) ? ANY : CERTAIN;
    const connectLimitMs = this.connectLimitMs(this.#failover?.attempt ?? 1);
    const upstream = choice.open(
      { head, chunk: scratch, reuse, namespace: this.rule?.namespace, connectLimitMs, sender: this },
      this,
    );
    this.#upstream = upstream;
    if (this.#mayReplay()) body.keepFirst();
    else body.forget();
    if (body.trailers) upstream.sendTrailers(body.trailers);
    if (!body.done) this.#letFlow();
  }

  #startClock(): void {
    const now = this.#beginning ? this.startedAt : performance.now();
    this.#reachability?.requested(now);
    this.recordAttempt(now);
    if (this.#search?.isOnTerminatingPod) this.limitHeadWait(now, TERMINATING_HEAD_MS);
  }

  /** The body is buffered while another attempt is possible. */
  #mayReplay(): boolean {
    const reused = this.#upstream?.reused ?? false;
    if (mayReplay(this.body, { policy: this.rule?.retry, method: this.request.method, reused })) return true;
    // A connection that is being opened pauses the client, which bounds the body.
    this.#keepsUnsent = this.body.bytes > 0 && this.#upstream?.isConnecting === true;
    return this.#keepsUnsent;
  }

  #forgetSent(): void {
    if (!this.#keepsUnsent || this.#upstream?.isConnecting === true) return;
    this.#keepsUnsent = false;
    this.body.forget();
  }

  onUpstreamFailure(failure: UpstreamFailure): void {
    const reused = this.#upstream?.reused ?? false;
    this.#upstream = undefined;
    if (this.closed) return;
    if (failure.unsentBody) this.body.restore(failure.unsentBody);
    if (this.isCommitted) this.fetchFailed(failure.detail);
    else this.#attemptFailed(failure, reused);
  }

  onUpstreamSilent(): void {
    const { endpoint, backend } = this;
    if (!endpoint || !backend?.upstream || this.#search || !this.mayLeaveConnection) return;
    const reachability = this.#reachability;
    const rules = { policy: this.rule?.retry, isPinned: this.preferred !== undefined };
    this.#failover ??= new Failover();
    const next = this.#failover.leaveSilent(backend.upstream, { endpoint, reachability }, rules, this);
    if (!next) return;
    this.abortUpstream(true);
    reachability?.unanswered(this.upstreamStartedAt);
    this.count(counter.UPSTREAM_RETRIES_TOTAL, 1);
    this.#attempt(next);
  }

  #decide(failure: UpstreamFailure, reused: boolean): RetryDecision {
    if (!this.body.isComplete) return 'give-up';
    this.#failover ??= new Failover();
    return this.#failover.decide(this.rule?.retry, { failure, method: this.request.method, reused });
  }

  #attemptFailed(failure: UpstreamFailure, reused: boolean, status = statusOf(failure)): void {
    if (!isUnsent(failure)) this.#forgetSent();
    // A backend may close an idle connection at any time, which is no failure of the endpoint.
    if (failure.kind !== 'early' || !reused) this.services.observer.onAttemptFailed?.(this, failure);
    const attempt = { failure, reused, method: this.request.method, sentAt: this.upstreamStartedAt };
    if (this.body.done) reportFailure(this.#reachability, attempt);
    const decision = this.#decide(failure, reused);
    if (decision !== 'replace' && this.#tryVersion(this.#search?.afterFailure())) return;
    const isRepeated = decision === 'retry' ? this.#retryLater() : this.#repeatAtOnce(decision);
    if (!isRepeated) this.giveUp(status, failure.detail, failure);
  }

  /** Returns false if there is no further attempt. */
  #repeatAtOnce(decision: RetryDecision): boolean {
    const { endpoint, backend } = this;
    const next =
      endpoint && backend?.upstream && this.#failover?.follow(decision, backend.upstream, endpoint, this);
    if (!next) return false;
    this.count(counter.UPSTREAM_RETRIES_TOTAL, 1);
    this.#attempt(next);
    return true;
  }

  get isOnOtherVersion(): boolean {
    return this.#search?.isOnOtherVersion === true;
  }

  /** Returns false if there is no such attempt. `unwanted` is the response that it replaces, unless that has ended. */
  #tryVersion(next: VersionAttempt | undefined, unwanted?: UpstreamStream): boolean {
    if (!next) return false;
    unwanted?.abort();
    this.#upstream = undefined;
    this.backend = next.backend;
    this.count(counter.UPSTREAM_RETRIES_TOTAL, 1);
    this.#attempt(next.choice);
    return true;
  }

  /** Returns false if there is no time or budget for a retry. */
  #retryLater(): boolean {
    if (!this.takeRetry()) return false;
    this.count(counter.UPSTREAM_RETRIES_TOTAL, 1);
    this.hold();
    this.awaitRetry(performance.now(), this.rule?.retry?.backoffMs ?? DEFAULT_BACKOFF_MS);
    return true;
  }

  protected override retry(): void {
    const { endpoint, backend } = this;
    this.#failover ??= new Failover();
    this.#attempt(
      endpoint && backend?.upstream ? this.#failover.retry(backend.upstream, endpoint, this) : NO_UPSTREAM,
    );
  }

  // — the body of the request —

  onRequestData(chunk: BodyChunk): WriteOutcome {
    if (this.closed || this.awaitsPage) return WRITTEN;
    const upstream = this.#upstream;
    if (this.tunnel) return this.#sendIntoTunnel(chunk);
    this.body.receive(chunk, this.#retention());
    if (this.maxBodyBytes >= 0 && this.body.bytes > this.maxBodyBytes) {
      this.refuseBody();
      return WRITTEN;
    }
    if (!upstream) {
      if (!this.#upstream) this.hold();
      return WRITTEN;
    }
    if (chunk.last) this.requestSent();
    return this.#sendBody(upstream, chunk);
  }

  #retention(): Retention {
    if (!this.#upstream) return 'required';
    return this.#mayReplay() ? 'for-retry' : 'none';
  }

  #sendBody(upstream: UpstreamStream, chunk: BodyChunk): WriteOutcome {
    const outcome = upstream.sendData(chunk);
    if (outcome !== PENDING) return outcome;
    this.#owesResume = true;
    if (!chunk.last && !this.isCommitted) this.awaitDrain();
    return outcome;
  }

  onRequestTrailers(received: Fields): void {
    if (this.closed || this.awaitsPage) return;
    const trailers = withoutForgedTrailers(received);
    this.body.receiveTrailers(trailers, scratch.clear(true));
    this.#upstream?.sendTrailers(trailers);
  }

  onUpstreamDrain(): void {
    this.#forgetSent();
    this.drainReceived();
    if (this.closed || !(this.#owesResume || this.tunnel?.joined)) return;
    this.#owesResume = false;
    this.stream.resumeBody();
    this.tunnel?.join(this.stream, this.#upstream);
  }

  collectBody(limit: number, done: (body: Buffer | undefined, start?: Buffer) => void): void {
    if (this.body.collect(limit, done)) this.#letFlow();
  }

  #sendIntoTunnel(chunk: BodyChunk): WriteOutcome {
    this.body.bytes += chunk.length;
    const outcome = this.#upstream?.sendData(chunk) ?? FAILED;
    if (outcome === PENDING) this.#owesResume = true;
    if (chunk.last && this.tunnel?.endDirection()) this.finish('complete', '');
    return outcome;
  }

  protected override hold(): void {
    if (this.#held || this.body.done || this.body.isCollecting) return;
    this.#held = true;
    this.stream.pauseBody();
  }

  #letFlow(): void {
    if (this.closed || (!this.#held && !this.#owesResume)) return;
    this.#held = false;
    this.#owesResume = false;
    this.stream.resumeBody();
    this.tunnel?.join(this.stream, this.#upstream);
  }

  // — the response —

  onUpstreamInformational(head: ResponseHead): void {
    if (!this.responded && !this.closed) this.stream.sendInformational(head);
  }

  onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    if (this.closed) return FAILED;
    this.upstreamHeadAt = performance.now();
    if (this.trace) this.trace.backendStatus = head.status;
    this.headReceived();
    this.#reachability?.responded(head.status, this.upstreamHeadAt);
    this.#forgetSent();
    if (head.status === 408 && this.#isOfIdleness(head, chunk.last)) return FAILED;
    if (this.#retriesResponse(head.status, chunk.last)) return FAILED;
    if (this.filterEffects && !this.#passesFilters(head, chunk.last)) return FAILED;
    if (head.status === 101) this.#enterTunnel();
    else if (chunk.last) this.#upstream = undefined;
    const outcome = this.relayHead(head, chunk);
    if (this.tunnel) this.#letFlow();
    return outcome;
  }

  /**
   * RFC 9110 section 15.5.9: a backend sends 408 on a connection that was idle for too long. A request that
   * was in transit is sent again on another connection.
   */
  #isOfIdleness({ protocol }: ResponseHead, isOver: boolean): boolean {
    const upstream = this.#upstream;
    if (!upstream?.reused || protocol === '2.0') return false;
    const failure = { kind: 'early', detail: 'the backend closed the connection with 408' } as const;
    if (this.#decide(failure, true) !== 'replace') return false;
    if (!isOver) upstream.abort();
    this.#upstream = undefined;
    this.#attemptFailed(failure, true);
    return true;
  }

  /** Every response of a backend passes here, also one that the cache has requested. */
  #passesFilters(head: ResponseHead, isOver: boolean): boolean {
    const failure = applyBackendHooks(this, head);
    if (!failure) return true;
    if (!isOver) this.#upstream?.abort();
    this.#upstream = undefined;
    this.giveUp(failure.status, failure.message);
    return false;
  }

  #triesOtherVersion(status: number, isOver: boolean): boolean {
    if (status !== 404 && status < 500) return false;
    if (status === 404) this.#search ??= VersionSearch.begin(this);
    const next = status === 404 ? this.#search?.afterNotFound() : this.#search?.afterFailure();
    return this.#tryVersion(next, isOver ? undefined : this.#upstream);
  }

  /** Another version or the rule's retry policy may give a better response, so another attempt follows. */
  #retriesResponse(status: number, isOver: boolean): boolean {
    if (this.#triesOtherVersion(status, isOver)) return true;
    const policy = this.rule?.retry;
    if (!policy) return false;
    const hasResponse = { status, method: this.request.method, attempts: this.#failover?.attempt ?? 1 };
    if (!isRetriedStatus(policy, hasResponse) || !this.body.isComplete || !this.#retryLater()) return false;
    if (!isOver) this.#upstream?.abort();
    this.#upstream = undefined;
    return true;
  }

  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    if (this.closed) return FAILED;
    if (chunk.length > 0) this.tap?.onData(chunk);
    if (chunk.last && !this.tunnel) this.#upstream = undefined;
    return this.relayData(chunk);
  }

  onUpstreamTrailers(trailers: Fields): void {
    if (this.closed) return;
    this.#upstream = undefined;
    this.relayTrailers(trailers);
  }

  onResponseDrain(): void {
    if (this.paced?.drained() === false || this.compressed?.drained() === false) return;
    this.isHeldUp = false;
    // Read before the source resumes, because it may send the end only then.
    const { isSent } = this;
    if (this.source) this.source.resume();
    else this.#upstream?.resume();
    if (isSent) this.finish('complete', '');
    this.tunnel?.join(this.stream, this.#upstream);
  }

  /** A tunnel lives as long as its ends. Request timeouts do not apply to it. */
  #enterTunnel(): void {
    this.tunnel = new Tunnel();
    this.count(counter.TUNNELS_ACTIVE, 1);
    this.#held = true;
    this.stopClock();
  }

  // — ends —

  outlivesClient(): boolean {
    return keepUnattendedUpload(this, {
      isComplete: this.body.done && this.body.bytes > 0,
      upstream: this.#upstream,
      hasResponse: this.isCommitted,
      cancel: this.cancelUnattended.bind(this),
    });
  }

  onRequestAbort(detail: string): void {
    if (this.closed) return;
    this.body.abort();
    if (this.#upstream && !this.tunnel && this.tap?.wantsRest()) {
      this.#owesResume = false;
      this.detach('client', detail);
      return;
    }
    if (this.#upstream && this.body.done && this.upstreamHeadAt < this.upstreamStartedAt)
      this.#reachability?.abandoned(this.timeLeftMs());
    if (this.#upstream?.orphan) {
      this.#upstream.orphan(this.timeLeftMs());
      this.#upstream = undefined;
    }
    this.abandon();
    this.finish('client', detail);
  }

  protected override resumeUpstream(): void {
    this.#upstream?.resume();
  }

  protected override abortUpstream(isLate = false): void {
    this.#upstream?.abort(isLate);
    this.#upstream = undefined;
  }

  // — time —

  protected override requestTimedOut(): void {
    if (this.responded) {
      this.breakOff('the request timed out', 'timeout');
      return;
    }
    const failure = { kind: 'timeout', detail: 'the request timed out' } as const;
    const isFair = isFairTimeout(this.rule?.requestMs ?? 0, performance.now() - this.startedAt);
    if (this.#upstream && this.body.done) {
      this.services.observer.onAttemptFailed?.(this, failure);
      if (isFair) this.#reachability?.unanswered();
    }
    this.abortUpstream(isFair);
    this.giveUp(504, failure.detail, failure);
  }

  protected override attemptTimedOut(detail: string): void {
    if (this.isCommitted) {
      this.breakOff(detail, 'timeout');
      return;
    }
    // Whichever timeout has passed, a request that has not left may go to another endpoint.
    const kind = this.#upstream?.isConnecting === true ? 'connect' : 'timeout';
    this.abortUpstream(true);
    this.#attemptFailed({ kind, detail }, false, 504);
  }
}
