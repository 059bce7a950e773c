import type { UpstreamEndpoint } from '../../../../shared/ir/upstream.js';
import { Timer, type TimerWheel } from '../../../runtime/time/timer-wheel.js';
import { FAILED, WRITTEN, type WriteOutcome } from '../../../transport/transport.js';
import type { FieldList, Fields } from '../message/fields.js';
import type { RequestHead, ResponseHead } from '../message/heads.js';
import { BodyChunk } from '../body/body-chunk.js';
import {
  CERTAIN,
  type EndpointConnector,
  FRESH,
  isUnavailable,
  type OutboundRequest,
  type Unavailable,
  type UpstreamFailure,
  type UpstreamHandler,
  type UpstreamStream,
  type UpstreamTarget,
} from '../contracts/upstream.js';
import { BodyStore } from '../body/body-store.js';
import { connectLimitMs, Failover } from './failover.js';
import { attemptsOf, isRepeatable, isUnanswered, type RetryDecision } from './retry-rules.js';

/** Its parts must stay unchanged until the call has ended. */
export interface ServiceRequest {
  readonly upstream: UpstreamTarget;
  /** Returns the head for an attempt. */
  readonly headFor: (endpoint: UpstreamEndpoint) => RequestHead;
  readonly body: Buffer | undefined;
}

export interface ServiceCallOptions {
  readonly wheel: TimerWheel;
  readonly timeoutMs: number;
  /** The namespace that the connection and a buffered response are charged to. */
  readonly namespace?: string | undefined;
  /** The call changes nothing, so it may be repeated whatever its method. */
  readonly isQuery?: boolean;
}

/** One attempt of a call. Several may be open, until one of them has a response head. */
class Attempt implements UpstreamHandler {
  readonly stream: UpstreamStream;

  constructor(
    readonly call: ServiceCall,
    readonly connector: EndpointConnector,
    request: OutboundRequest,
  ) {
    connector.reachability?.requested();
    this.stream = connector.open(request, this);
  }

  /** Ends an attempt whose endpoint has had its time. */
  timeOut(): void {
    this.stream.abort(true);
    this.connector.reachability?.unanswered();
  }

  onUpstreamInformational(head: ResponseHead): void {
    this.call.onUpstreamInformational(head);
  }

  onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.call.onAttemptResponded(this);
    return this.call.onUpstreamHead(head, chunk);
  }

  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    return this.call.onUpstreamData(chunk);
  }

  onUpstreamTrailers(fields: Fields): void {
    this.call.onUpstreamTrailers(fields);
  }

  onUpstreamDrain(): void {
    // The body was sent whole.
  }

  onUpstreamFailure(failure: UpstreamFailure): void {
    this.call.onAttemptFailed(this, failure);
  }
}

/**
 * A request from the gateway itself to a service. It completes once, with the subclass's result or with
 * `failed`.
 *
 * A call that may be repeated is hedged: after each share of its timeout without a response, it is also sent to another
 * endpoint. Earlier attempts stay open, so a service that is merely slow still has the whole timeout.
 */
export abstract class ServiceCall extends Timer {
  #isOver = false;
  readonly #options: ServiceCallOptions;
  #request: ServiceRequest | undefined;
  #method = '';
  /** The attempt that the next one would follow. Undefined once no endpoint is left. */
  #latest: Attempt | undefined;
  /** Earlier attempts that are still open, oldest first. */
  #overdue: readonly Attempt[] = NO_ATTEMPTS;
  #hasHead = false;
  #shareMs = 0;
  #sharesLeft = 0;
  #failover: Failover | undefined;

  constructor(options: ServiceCallOptions) {
    super();
    this.#options = options;
  }

  protected get isOver(): boolean {
    return this.#isOver;
  }

  /** Returns the reason if the service has no endpoint. Nothing is called back then. */
  begin(request: ServiceRequest): Unavailable | undefined {
    const { upstream } = request;
    const choice = upstream.choose(undefined, undefined);
    if (isUnavailable(choice)) return choice;
    this.#request = request;
    this.#send(request, choice);
    const { wheel, timeoutMs, isQuery } = this.#options;
    const isHedged = isRepeatable({ method: this.#method, isQuery });
    this.#sharesLeft = isHedged ? Math.min(upstream.endpointCount ?? 1, attemptsOf(undefined)) : 1;
    this.#shareMs = timeoutMs / this.#sharesLeft;
    wheel.arm(this, this.#shareMs);
    return undefined;
  }

  #send({ upstream, headFor, body }: ServiceRequest, connector: EndpointConnector): void {
    const { namespace, timeoutMs } = this.#options;
    const head = headFor(connector.endpoint);
    this.#method = head.method;
    this.#latest = new Attempt(this, connector, {
      head,
      chunk: body ? new BodyChunk().set(body, 0, body.length, true) : new BodyChunk().clear(true),
      reuse: this.#failover?.hasReplaced === true ? FRESH : CERTAIN,
      namespace,
      connectLimitMs: connectLimitMs(timeoutMs, upstream, undefined, this.#failover?.attempt ?? 1),
    });
  }

  /** Starts the attempt that follows `previous`. Returns false if there is none. */
  #follow(previous: Attempt, decision: RetryDecision): boolean {
    const request = this.#request;
    this.#failover ??= new Failover();
    const next = request && this.#failover.follow(decision, request.upstream, previous.connector.endpoint);
    if (next) this.#send(request, next);
    return next !== undefined;
  }

  override expire(): void {
    const latest = this.#latest;
    if (--this.#sharesLeft > 0) {
      this.#options.wheel.arm(this, this.#shareMs);
      if (latest && !this.#hasHead && this.#follow(latest, 'failover'))
        this.#overdue = [...this.#overdue, latest];
      return;
    }
    for (const attempt of this.#overdue) attempt.timeOut();
    latest?.timeOut();
    this.#fail(504, 'timed out waiting for a response');
  }

  abstract onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome;
  abstract onUpstreamData(chunk: BodyChunk): WriteOutcome;
  abstract onUpstreamTrailers(fields: Fields): void;
  /** Called if a response breaks off, before any further attempt. */
  protected abstract discardResponse(): void;
  /** Called if there is no response. `status` is the matching gateway error status. */
  protected abstract failed(status: number, detail: string): void;

  onUpstreamInformational(head: ResponseHead): void {
    if (head.status !== 101) return;
    this.abandon();
    this.#fail(503, 'the service responded with a protocol upgrade');
  }

  /** The first response wins. Only the attempts that began before it count against their endpoints. */
  onAttemptResponded(winner: Attempt): void {
    this.#hasHead = true;
    if (this.#overdue.length === 0) return;
    const open = this.#latest ? [...this.#overdue, this.#latest] : this.#overdue;
    const position = open.indexOf(winner);
    this.#overdue = NO_ATTEMPTS;
    this.#latest = winner;
    for (const attempt of open.slice(0, position)) attempt.timeOut();
    for (const attempt of open.slice(position + 1)) attempt.stream.abort();
  }

  onAttemptFailed(attempt: Attempt, failure: UpstreamFailure): void {
    if (this.#isOver) return;
    const { reused } = attempt.stream;
    if (isUnanswered(failure, reused)) attempt.connector.reachability?.unanswered();
    if (attempt === this.#latest) {
      this.#latest = undefined;
      this.#hasHead = false;
      this.discardResponse();
      const outcome = { failure, method: this.#method, isQuery: this.#options.isQuery, reused };
      this.#follow(attempt, (this.#failover ??= new Failover()).decide(undefined, outcome));
    } else this.#overdue = this.#overdue.filter((one) => one !== attempt);
    if (!this.#latest && this.#overdue.length === 0) this.#fail(503, failure.detail);
  }

  /** Discards the rest of the response. */
  protected abandon(): void {
    for (const attempt of this.#overdue) attempt.stream.abort();
    this.#latest?.stream.abort();
  }

  /** Ends the call with a response. @returns false if it had already ended. */
  protected end(): boolean {
    if (!this.#isOver) this.#latest?.connector.reachability?.responded();
    return this.#stop();
  }

  #stop(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#options.wheel.remove(this);
    return true;
  }

  #fail(status: number, detail: string): void {
    if (this.#stop()) this.failed(status, detail);
  }
}

const NO_ATTEMPTS: readonly Attempt[] = [];

/** The response of a service. A body that exceeds the limit is omitted. */
export interface ServiceResponse {
  readonly status: number;
  readonly fields: FieldList;
  readonly body: Buffer;
  /** The body was longer, or the memory budget had no room for it. */
  readonly isCut: boolean;
}

/** The service did not respond. `status` is the matching gateway error status. */
export interface ServiceFault {
  readonly status: number;
  readonly detail: string;
}

export interface BufferedCallOptions extends ServiceCallOptions {
  readonly maxBytes: number;
  /** Whether the caller needs the body of a response with this status. */
  readonly needsBody: (status: number) => boolean;
  /** Called once, never within `begin`. */
  readonly done: (outcome: ServiceResponse | ServiceFault) => void;
}

/** A call whose response is small enough to be buffered whole. */
export class BufferedCall extends ServiceCall {
  readonly #call: BufferedCallOptions;
  #head: Pick<ServiceResponse, 'status' | 'fields'> | undefined;
  readonly #body: BodyStore;

  constructor(options: BufferedCallOptions) {
    super(options);
    this.#call = options;
    this.#body = new BodyStore('subrequest', options.namespace);
  }

  onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    if (this.isOver) return FAILED;
    const { status } = head;
    this.#head = { status, fields: head.fields.toList() };
    if (this.#call.needsBody(status)) return this.onUpstreamData(chunk);
    this.#finish(false);
    return chunk.last ? WRITTEN : FAILED;
  }

  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    if (this.isOver) return FAILED;
    if (this.#body.bytes + chunk.length > this.#call.maxBytes || !this.#body.add(chunk)) {
      this.abandon();
      this.#finish(true);
      return FAILED;
    }
    if (chunk.last) this.#finish(false);
    return WRITTEN;
  }

  onUpstreamTrailers(): void {
    this.#finish(false);
  }

  protected discardResponse(): void {
    this.#body.release();
  }

  protected failed(status: number, detail: string): void {
    this.#body.release();
    this.#call.done({ status, detail });
  }

  #finish(isCut: boolean): void {
    const body = this.#body.join();
    this.#body.release();
    if (this.#head && this.end()) this.#call.done({ ...this.#head, body, isCut });
  }
}
