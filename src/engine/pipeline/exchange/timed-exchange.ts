import { performance } from 'node:perf_hooks';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type { Carrier, IdleWatch } from '../../base/time/idle-watch.js';
import { isDue, type DeadlineOwner, type Deadlines } from '../../runtime/time/deadlines.js';
import type { BackendChecks } from './backend-checks.js';
import type { Caller } from './client/caller.js';
import type { Client } from './client/client.js';
import { resolveClient } from './client/resolve-client.js';
import type { DownstreamContext, DownstreamStream } from './contracts/downstream.js';
import type { ExchangeRecord, Termination } from './exchange-record.js';
import type { ErrorPages } from './responses/error-pages.js';
import type { ExchangeServices } from './exchange-services.js';
import { isGrpc } from './responses/grpc-response.js';
import { grpcTimeoutOf } from './message/grpc-timeout.js';
import type { RequestHead } from './message/heads.js';
import type { BodyChunk } from './body/body-chunk.js';
import { InboundBody, NO_BODY } from './body/inbound-body.js';
import type { Exchange, BackendEntry, RouteEntry, RuleEntry } from './exchange.js';
import type { TraceContext } from './message/trace-context.js';
import type { Credentials } from './client/credentials.js';
import type { CacheDirectives } from './contracts/cache-directives.js';

/** Maintains the record of an exchange and the deadlines that it waits for. */
export abstract class TimedExchange implements ExchangeRecord, DeadlineOwner, Carrier {
  readonly context: DownstreamContext;
  client: Client;
  request: RequestHead;
  readonly originalMethod: string;
  readonly originalAuthority: string;
  originalPath: string;
  route: RouteEntry | undefined = undefined;
  rule: RuleEntry | undefined = undefined;
  backend: BackendEntry | undefined = undefined;
  endpoint: UpstreamEndpoint | undefined = undefined;
  attempts = 0;
  status = 0;
  responseBytes = 0;
  readonly startedAt: number;
  upstreamStartedAt = 0;
  upstreamHeadAt = 0;
  responseHeadAt = 0;
  endedAt = 0;
  cacheResult = '';
  cacheDirectives: CacheDirectives | undefined = undefined;
  urlDerivedAuthority: string | undefined = undefined;
  filterEffects: Exchange['filterEffects'] = undefined;
  cdnLoop = '';
  rateLimit = '';
  errorPages: ErrorPages | undefined = undefined;
  trace: TraceContext | undefined = undefined;
  caller: Caller | undefined = undefined;
  credentials: Credentials | undefined = undefined;
  sessionCookies: Map<object, readonly string[]> | undefined = undefined;
  checks: BackendChecks | undefined = undefined;
  cpuMs = 0;
  termination: Termination = 'complete';
  detail = '';
  /** Nothing more can be delivered to the client. */
  closed = false;

  protected readonly services: ExchangeServices;
  /** The client's stream, or a substitute once the client has disconnected. */
  protected stream: DownstreamStream;
  protected readonly body: InboundBody;
  /** A negative value means no limit. */
  protected maxBodyBytes: number;
  /** The record was reported, although a fetch may continue. */
  protected recorded = false;
  #deadlines: Deadlines | undefined = undefined;
  #idleWatch: IdleWatch | undefined = undefined;
  /** The request is a gRPC call, whose caller sets the deadline. */
  #mayBeQuiet = false;
  /** When the request timeout was restarted, or 0. */
  #restartedAt = 0;

  constructor(services: ExchangeServices, stream: DownstreamStream, request: RequestHead, first: BodyChunk) {
    this.services = services;
    this.stream = stream;
    this.context = stream.context;
    this.client = resolveClient(stream.context, request);
    this.request = request;
    this.originalMethod = request.method;
    this.originalAuthority = request.authority;
    this.originalPath = request.path;
    this.maxBodyBytes = stream.context.settings.maxRequestBodyBytes ?? -1;
    this.startedAt = performance.now();
    // The bytes after an upgrade are counted as the body.
    const hasNone = first.last && first.length === 0 && request.upgrade === '';
    this.body = hasNone ? NO_BODY : new InboundBody(first, this);
  }

  get requestBytes(): number {
    return this.body.bytes;
  }

  redactUrl(redact: (url: string) => string): void {
    this.originalPath = redact(this.originalPath);
  }

  abstract readonly carried: number;
  abstract onIdle(): void;
  /** The time that the request has waited in its backend's queue. */
  protected abstract readonly queuedMs: number;
  /** Called when the timeout of the whole request expires. */
  protected abstract requestTimedOut(): void;
  /** Called when the attempt times out, or its response head does not arrive in time. */
  protected abstract attemptTimedOut(detail: string): void;
  /** Called when the backoff before a retry has elapsed. */
  protected abstract retry(): void;

  protected record(termination: Termination, detail: string, now: number): void {
    if (this.recorded) return;
    this.recorded = true;
    this.termination = termination;
    this.detail = detail;
    this.endedAt = now;
    this.credentials?.hideInUrl();
    this.services.observer.onExchangeEnd(this);
  }

  /** Adds the bytes that bypassed the exchange. */
  protected recordForwarded(received: number, sent: number): void {
    this.body.bytes += received;
    this.responseBytes += sent;
  }

  protected count(cell: number, by: number): void {
    const { counters } = this.services;
    counters[cell] = (counters[cell] ?? 0) + by;
  }

  protected recordAttempt(now: number): void {
    if (this.attempts++ === 0) this.backend?.retryBudget?.recordRequest();
    this.upstreamStartedAt = now;
    this.#awaitAttempt(now);
  }

  /** Whether there is time and budget for a retry. If so, the retry is charged to the budget. */
  protected takeRetry(): boolean {
    const policy = this.rule?.retry;
    if (performance.now() - this.startedAt - this.queuedMs > (policy?.withinMs ?? Infinity)) return false;
    return this.backend?.retryBudget?.take() !== false;
  }

  /** The time until the response head is late by the route's own timeouts, or `Infinity`. A client's deadline does not count. */
  protected timeLeftMs(): number {
    const { attempt = 0, head = 0 } = this.#deadlines ?? {};
    const requestMs = this.rule?.requestMs ?? 0;
    const deadlines = [
      attempt,
      head,
      requestMs > 0 ? (this.#restartedAt || this.startedAt) + requestMs : 0,
    ].filter((at) => at > 0);
    return Math.min(...deadlines) - performance.now();
  }

  /** How long a response may take to begin. */
  #headMs(): number {
    return this.#mayBeQuiet ? 0 : (this.backend?.awaitHeadMs ?? this.rule?.awaitHeadMs ?? 0);
  }

  #awaitAttempt(now: number): void {
    const backendMs = this.rule?.backendRequestMs ?? 0;
    const headMs = this.#headMs();
    if (backendMs === 0 && headMs === 0 && !this.#deadlines) return;
    const deadlines = this.#awaited();
    deadlines.retry = 0;
    deadlines.drain = 0;
    deadlines.attempt = backendMs > 0 ? now + backendMs : 0;
    deadlines.head = headMs > 0 ? now + headMs : 0;
    this.services.deadlines.arm(deadlines, now);
  }

  /** Shortens the response head timeout of the current attempt. */
  protected limitHeadWait(now: number, ms: number): void {
    const deadlines = this.#awaited();
    deadlines.head = Math.min(deadlines.head || Infinity, now + ms);
    this.services.deadlines.arm(deadlines, now);
  }

  /** Starts the timeout of the whole request. */
  protected awaitRequest({ requestMs }: RuleEntry): void {
    let ms = requestMs;
    if (this.request.acceptsTrailers && isGrpc(this.request)) {
      // A stream may be quiet for a long time before its first message, and servers send no head before that message.
      this.#mayBeQuiet = true;
      const callMs = grpcTimeoutOf(this.request);
      if (callMs > 0) ms = ms === 0 ? callMs : Math.min(ms, callMs);
    }
    if (ms === 0) {
      // After a rewrite, the timeout of the first rule no longer applies.
      if (this.#deadlines) this.#deadlines.request = 0;
      return;
    }
    const deadlines = this.#awaited();
    deadlines.request = this.startedAt + ms;
    this.services.deadlines.arm(deadlines, this.startedAt);
  }

  extendTimeout(): void {
    this.#restartTimeoutAt(Infinity);
  }

  restartTimeout(): void {
    this.#restartTimeoutAt(performance.now());
  }

  #restartTimeoutAt(at: number): void {
    const deadlines = this.#deadlines;
    const requestMs = this.rule?.requestMs ?? 0;
    if (!deadlines || deadlines.request === 0 || requestMs === 0 || this.#mayBeQuiet) return;
    this.#restartedAt = Math.min(at, this.startedAt + requestMs);
    deadlines.request = this.#restartedAt + requestMs;
    this.services.deadlines.arm(deadlines, performance.now());
  }

  protected awaitRetry(now: number, ms: number): void {
    const deadlines = this.#awaited();
    deadlines.attempt = 0;
    deadlines.head = 0;
    deadlines.drain = 0;
    deadlines.retry = now + ms;
    this.services.deadlines.arm(deadlines, now);
  }

  /** Restarts the response head timeout, which runs from the last byte of the request. */
  protected requestSent(): void {
    this.drainReceived();
    const deadlines = this.#deadlines;
    if (deadlines && deadlines.head > 0) deadlines.head = performance.now() + this.#headMs();
  }

  /** Called when the backend stops accepting the request body. */
  protected awaitDrain(): void {
    const ms = this.backend?.upstream?.sendTimeoutMs ?? this.rule?.sendTimeoutMs ?? 0;
    if (ms === 0) return;
    const now = performance.now();
    const deadlines = this.#awaited();
    deadlines.drain = now + ms;
    this.services.deadlines.arm(deadlines, now);
  }

  protected drainReceived(): void {
    if (this.#deadlines) this.#deadlines.drain = 0;
  }

  protected headReceived(): void {
    this.drainReceived();
    if (this.#deadlines) this.#deadlines.head = 0;
  }

  /** Arms the listener's idle timeout, if it has one, for a stream that has started. */
  protected awaitBytes(): void {
    const idleMs = this.context.settings.streamIdleTimeoutMs;
    if (idleMs > 0 && !this.#mayBeQuiet)
      this.#idleWatch = this.services.deadlines.watchIdleness(this, idleMs);
  }

  protected stopClock(): void {
    this.#idleWatch?.stop();
    if (this.#deadlines) this.services.deadlines.cancel(this.#deadlines);
    this.#deadlines = undefined;
  }

  #awaited(): Deadlines {
    return (this.#deadlines ??= this.services.deadlines.create(this));
  }

  onDeadline(deadlines: Deadlines, now: number): void {
    if (isDue(deadlines.request, now)) this.requestTimedOut();
    else if (isDue(deadlines.retry, now)) {
      deadlines.retry = 0;
      this.retry();
    } else if (isDue(deadlines.attempt, now)) this.attemptTimedOut('the backend request timed out');
    else if (isDue(deadlines.drain, now))
      this.attemptTimedOut('timed out sending the request body to the backend');
    else if (isDue(deadlines.head, now) && this.body.done)
      this.attemptTimedOut("timed out waiting for the backend's response");
    else {
      // The request is still being sent.
      if (isDue(deadlines.head, now)) deadlines.head = now + this.#headMs();
      this.services.deadlines.arm(deadlines, now);
    }
  }
}
