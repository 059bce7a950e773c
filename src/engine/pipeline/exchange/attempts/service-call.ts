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
  type Unavailable,
  type UpstreamFailure,
  type UpstreamHandler,
  type UpstreamStream,
  type UpstreamTarget,
} from '../contracts/upstream.js';
import { BodyStore } from '../body/body-store.js';
import { connectLimitMs, Failover } from './failover.js';
import { isUnanswered } from './retry-rules.js';

/** Its parts must stay unchanged until the call has ended. */
export interface ServiceRequest {
  readonly upstream: UpstreamTarget;
  /** Returns the head for an attempt. */
  readonly headFor: (endpoint: UpstreamEndpoint) => RequestHead;
  readonly body: Buffer | undefined;
}

interface Attempt {
  readonly request: ServiceRequest;
  readonly connector: EndpointConnector;
  readonly method: string;
  readonly stream: UpstreamStream;
}

export interface ServiceCallOptions {
  readonly wheel: TimerWheel;
  readonly timeoutMs: number;
  /** The namespace that the connection and a buffered response are charged to. */
  readonly namespace?: string | undefined;
}

/**
 * A request from the gateway itself to a service. It completes once, with the subclass's result or with
 * `failed`.
 */
export abstract class ServiceCall extends Timer implements UpstreamHandler {
  #isOver = false;
  readonly #options: ServiceCallOptions;
  #attempt: Attempt | undefined;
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
    const choice = request.upstream.choose(undefined, undefined);
    if (isUnavailable(choice)) return choice;
    this.#send(request, choice);
    this.#options.wheel.arm(this, this.#options.timeoutMs);
    return undefined;
  }

  #send(request: ServiceRequest, connector: EndpointConnector): void {
    const { upstream, headFor, body } = request;
    const { namespace, timeoutMs } = this.#options;
    const head = headFor(connector.endpoint);
    connector.reachability?.requested();
    const stream = connector.open(
      {
        head,
        chunk: body ? new BodyChunk().set(body, 0, body.length, true) : new BodyChunk().clear(true),
        reuse: this.#failover?.hasReplaced === true ? FRESH : CERTAIN,
        namespace,
        connectLimitMs: connectLimitMs(timeoutMs, upstream, undefined, this.#failover?.attempt ?? 1),
      },
      this,
    );
    this.#attempt = { request, connector, method: head.method, stream };
  }

  override expire(): void {
    this.#attempt?.stream.abort(true);
    this.#attempt?.connector.reachability?.unanswered();
    this.#fail(504, 'timed out waiting for a response');
  }

  abstract onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome;
  abstract onUpstreamData(chunk: BodyChunk): WriteOutcome;
  abstract onUpstreamTrailers(fields: Fields): void;
  /** Called if there is no response. `status` is the matching gateway error status. */
  protected abstract failed(status: number, detail: string): void;

  onUpstreamInformational(head: ResponseHead): void {
    if (head.status !== 101) return;
    this.abandon();
    this.#fail(503, 'the service responded with a protocol upgrade');
  }

  onUpstreamDrain(): void {
    // The body was sent whole.
  }

  onUpstreamFailure(failure: UpstreamFailure): void {
    if (this.#isOver || !this.#attempt) return;
    const { request, connector, method, stream } = this.#attempt;
    if (isUnanswered(failure, stream.reused)) connector.reachability?.unanswered();
    const failover = (this.#failover ??= new Failover());
    const decision = failover.decide(undefined, { failure, method, reused: stream.reused });
    const next = failover.follow(decision, request.upstream, connector.endpoint);
    if (next) this.#send(request, next);
    else this.#fail(503, failure.detail);
  }

  /** Discards the rest of the response. */
  protected abandon(): void {
    this.#attempt?.stream.abort();
  }

  /** Ends the call with a response. @returns false if it had already ended. */
  protected end(): boolean {
    if (!this.#isOver) this.#attempt?.connector.reachability?.responded();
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
