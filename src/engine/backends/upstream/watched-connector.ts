/**
 * Wraps the connector of a watched endpoint. Calls and callbacks pass through, and the outcome of each
 * request goes to the endpoint's report. Only upstreams with their own settings pay for it.
 */

import { isGrpcServerError } from '../../../shared/formats/http/grpc-status.js';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { lacksOpenFiles } from '../../pipeline/exchange/attempts/backend-connections.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type {
  EndpointConnector,
  OutboundRequest,
  UpstreamFailure,
  UpstreamHandler,
  UpstreamStream,
} from '../../pipeline/exchange/backend/upstream.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { TunnelEnd } from '../../pipeline/exchange/tunnel.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import { FAILED, PENDING, type WriteOutcome } from '../../transport/transport.js';
import { AttemptClock } from './attempt-clock.js';
import type { EndpointReport } from './endpoint-report.js';
import { type ErrorKind, GRPC_STATUS } from './endpoint-state.js';

export class WatchedConnector implements EndpointConnector {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability: EndpointConnector['reachability'];
  readonly #connector: EndpointConnector;
  readonly #report: EndpointReport;
  readonly #wheel: TimerWheel;

  constructor(connector: EndpointConnector, report: EndpointReport, wheel: TimerWheel) {
    this.#wheel = wheel;
    this.endpoint = connector.endpoint;
    this.reachability = connector.reachability;
    this.#connector = connector;
    this.#report = report;
  }

  open(request: OutboundRequest, handler: UpstreamHandler): UpstreamStream {
    const attempt = new WatchedAttempt(this.#report, this.#wheel, handler, request.chunk.last);
    attempt.begin(this.#connector.open(request, attempt));
    return attempt;
  }

  retire(): void {
    this.#report.dropVerdicts();
    this.#connector.retire();
  }

  close(): void {
    this.#report.dropVerdicts();
    this.#connector.close();
  }
}

/** Undefined means that the failure is not the endpoint's fault. */
const ERROR_OF: Readonly<Record<UpstreamFailure['kind'], ErrorKind | undefined>> = {
  connect: 'connection failed',
  exhausted: undefined,
  tls: 'connection failed',
  early: 'invalid response',
  timeout: 'response timeout',
  protocol: 'invalid response',
  truncated: 'invalid response',
};

/** The longest time in ms that a request stays open for its verdict after the client has left. */
const MAX_ABANDONED_MS = 10_000;

/** The timer runs only with `slowerThan`, or after the client has left. */
class WatchedAttempt extends Timer implements UpstreamHandler, UpstreamStream {
  readonly #report: EndpointReport;
  readonly #wheel: TimerWheel;
  /** Undefined once the client has left. */
  #handler: UpstreamHandler | undefined;
  readonly #clock: AttemptClock;
  #stream: UpstreamStream | undefined;
  #isOver = false;
  #isAbandoned = false;
  /** The time until the response head arrived, or -1 if it has not. */
  #headMs = -1;
  #isEvaluated = false;
  /** After a 101, both directions are open and end separately. Otherwise only the backend's direction matters. */
  #isTunnel = false;
  #open = 1;

  constructor(report: EndpointReport, wheel: TimerWheel, handler: UpstreamHandler, isComplete: boolean) {
    super();
    this.#wheel = wheel;
    this.#clock = new AttemptClock(performance.now(), isComplete);
    this.#report = report;
    this.#handler = handler;
  }

  begin(stream: UpstreamStream): void {
    this.#stream = stream;
    this.#report.begin();
    this.#awaitHead();
  }

  /** `slowerThan` runs from the last byte of the request. */
  #awaitHead(): void {
    const { slowMs } = this.#report;
    if (slowMs !== Infinity && this.#clock.isComplete && !this.#isOver) this.#wheel.arm(this, slowMs);
  }

  override expire(): void {
    if (this.#headMs >= 0) return;
    const isSlow = !this.#isAbandoned || this.#clock.latencyMs(performance.now()) >= this.#report.slowMs;
    this.#failed(isSlow ? 'too slow' : 'response timeout');
    if (!this.#handler) this.abort();
    else if (this.#isAbandoned) this.halfClose(0);
  }

  // — methods that the exchange calls —

  get isSending(): boolean {
    return this.#stream?.isSending ?? false;
  }

  stalledMs(): number {
    return this.#stream?.stalledMs?.() ?? Infinity;
  }

  get isAbortLossy(): boolean {
    return this.#stream?.isAbortLossy ?? false;
  }

  get isConnecting(): boolean {
    return this.#stream?.isConnecting ?? false;
  }

  get reused(): boolean {
    return this.#stream?.reused ?? false;
  }

  get endpoint(): UpstreamEndpoint {
    return this.#inner().endpoint;
  }

  sendData(chunk: BodyChunk): WriteOutcome {
    const { last } = chunk;
    const outcome = this.#inner().sendData(chunk);
    this.#sent(last, outcome === PENDING);
    // For an ordinary request, the response is still outstanding.
    if (last && this.#isTunnel) this.#endDirection();
    return outcome;
  }

  sendTrailers(fields: Fields): void {
    this.#sent(true, false);
    this.#inner().sendTrailers(fields);
  }

  #sent(isLast: boolean, isBlocked: boolean): void {
    if (this.#headMs >= 0) return;
    this.#clock.sent(performance.now(), isLast, isBlocked);
    this.#awaitHead();
  }

  resume(): void {
    this.#inner().resume();
  }

  tunnelEnd(): TunnelEnd | undefined {
    return this.#inner().tunnelEnd();
  }

  abort(isLate = false): void {
    if (isLate && this.#clock.isEndpointLate(performance.now())) this.#failed('response timeout');
    this.#end();
    this.#inner().abort(isLate);
  }

  onClientLeft(timeoutMs: number): void {
    if (this.#awaitsVerdict(timeoutMs)) this.#handler = undefined;
    else this.abort();
  }

  halfClose(timeoutMs: number): void {
    if (this.#awaitsVerdict(timeoutMs)) return;
    // A close or an error is now the backend's way to cancel.
    this.#isEvaluated = true;
    this.#inner().halfClose?.(timeoutMs);
  }

  /** The client has left. Returns true if the request stays open to show whether the endpoint hangs. */
  #awaitsVerdict(timeoutMs: number): boolean {
    const now = performance.now();
    const fairMs = this.#clock.isEndpointLate(now) ? timeoutMs : Infinity;
    const dueMs = Math.min(fairMs, this.#report.slowMs - this.#clock.latencyMs(now));
    const isUndecided = !this.#isOver && !this.#isEvaluated && this.#headMs < 0 && this.#clock.isComplete;
    if (isUndecided && dueMs > MAX_ABANDONED_MS)
      this.#report.abandoned(this.#wheel, dueMs, this.#clock.latencyMs(now));
    if (!isUndecided || dueMs > MAX_ABANDONED_MS || !this.#report.wantsAbandoned) return false;
    this.#isAbandoned = true;
    this.#report.abandonedRequests++;
    this.#wheel.arm(this, Math.max(dueMs, 0));
    return true;
  }

  // — callbacks from the backend —

  onUpstreamInformational(head: ResponseHead): void {
    this.#handler?.onUpstreamInformational(head);
  }

  onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const now = performance.now();
    this.#headMs = this.#clock.latencyMs(now);
    this.#report.dropVerdicts();
    if (head.status >= 500 && this.#clock.isClientStalled(now)) this.#isEvaluated = true;
    this.#evaluateHead(head, chunk.last);
    if (!this.#handler) {
      if (chunk.last) this.#end();
      else this.abort();
      return FAILED;
    }
    if (head.status === 101) {
      this.#isTunnel = true;
      this.#open = 2;
    } else if (chunk.last) this.#end();
    return this.#onProgress(this.#handler.onUpstreamHead(head, chunk));
  }

  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    if (chunk.last) this.#endDirection();
    return this.#onProgress(this.#handler?.onUpstreamData(chunk) ?? FAILED);
  }

  onUpstreamTrailers(fields: Fields): void {
    this.#evaluateCall(fields);
    this.#end();
    this.#handler?.onUpstreamTrailers(fields);
  }

  onUpstreamDrain(): void {
    this.#clock.drained(performance.now());
    this.#handler?.onUpstreamDrain();
  }

  onUpstreamSilent(): void {
    this.#handler?.onUpstreamSilent?.();
  }

  onUpstreamFailure(failure: UpstreamFailure): void {
    const error = lacksOpenFiles(failure) || this.#isExcused(failure) ? undefined : ERROR_OF[failure.kind];
    if (error !== undefined) this.#failed(error);
    this.#isEvaluated = true;
    this.#end();
    this.#handler?.onUpstreamFailure(failure);
  }

  /** A backend may close a connection that was idle, or whose client has stalled. A reset call counts like its status. */
  #isExcused({ kind, grpcCode }: UpstreamFailure): boolean {
    if (grpcCode !== undefined && !isGrpcServerError(grpcCode)) return true;
    return kind === 'early' && (this.reused || this.#clock.isClientStalled(performance.now()));
  }

  #inner(): UpstreamStream {
    // `open` never calls the handler before it returns, so the stream is set by the time of any call.
    if (!this.#stream) throw new Error('the attempt has not begun');
    return this.#stream;
  }

  /** A gRPC call reports its status at the end. */
  #evaluateHead({ status, fields }: ResponseHead, isOver: boolean): void {
    if (status >= 500) this.#failed(status);
    else if (isOver) this.#evaluateCall(fields);
    else if (fields.get('content-type')?.startsWith('application/grpc') !== true) this.#succeeded();
  }

  #evaluateCall(fields: Fields): void {
    const status = fields.get('grpc-status');
    if (status !== undefined && isGrpcServerError(Number(status))) this.#failed(GRPC_STATUS + Number(status));
    else this.#succeeded();
  }

  #succeeded(): void {
    if (this.#isEvaluated) return;
    this.#isEvaluated = true;
    this.#report.succeeded(this.#headMs);
  }

  #failed(error: number | ErrorKind): void {
    if (this.#isEvaluated) return;
    this.#isEvaluated = true;
    this.#report.failed(this.#headMs < 0 ? this.#clock.latencyMs(performance.now()) : this.#headMs, error);
  }

  /** The rest is not needed, and the codec abandons it without a further callback. */
  #onProgress(outcome: WriteOutcome): WriteOutcome {
    if (outcome === FAILED) this.#end();
    return outcome;
  }

  #endDirection(): void {
    this.#open--;
    if (this.#open <= 0) this.#end();
  }

  #end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#wheel.remove(this);
    if (this.#isAbandoned) this.#report.abandonedRequests--;
    this.#report.end();
  }
}
