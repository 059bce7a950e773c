import type { Writable } from '../../../shared/util/writable.js';
import type { Failure } from './gateway-responses/failure.js';
import type { InboundBody } from './body/inbound-body.js';
import type { DownstreamStream } from './downstream/downstream.js';
import type { Termination } from './exchange-record.js';
import type { ExchangeServices } from './exchange-services.js';
import type {
  BackendEntry,
  Exchange,
  FailoverFacts,
  InboundExchange,
  RuleEntry,
  TranslatedExchange,
} from './exchange.js';
import type { Tunnel } from './tunnel.js';
import type { ExchangeClock } from './exchange-clock.js';

/** The failover of one request between the backends of its rule. See `RequestFailover`. */
export interface FailoverState extends FailoverFacts {
  /** The value of `attempts` when the request entered its current backend. */
  readonly earlierAttempts: number;
  /** The attempts of a write that earlier backends may have received. A read has its own retry limit at each backend. */
  readonly spentAttempts: number;
  /** Set by `lookForStale`. No further attempt is made. */
  readonly lastFailure: LastFailure | undefined;
  /** Whether the current backend has no usable endpoint. */
  readonly isBackendLost: boolean;
  readonly hasOtherBackend: boolean;
  /**
   * The backend to move to.
   *
   * @param isLastResort the request fails otherwise
   * @param isRetry the current backend may have received the request
   */
  next(isLastResort: boolean, isRetry: boolean): BackendEntry | undefined;
  /** For a read that has failed at another backend: its own, if that may have a stale response. */
  lookForStale(failure: Failure): BackendEntry | undefined;
}

/** Why and where a request has failed. */
export interface LastFailure extends Pick<ExchangeState, 'backend' | 'endpoint' | 'shed'> {
  readonly failure: Failure;
}

/**
 * The writable view of an exchange for `RequestStages`, `BackendFetch` and `ClientResponse`. They fill in the
 * log record, which steps and caches only read.
 */
export interface ExchangeState
  extends
    Writable<Exchange>,
    Pick<InboundExchange, 'onRequestAbort' | 'onResponseDrain'>,
    Pick<TranslatedExchange, 'decodeBody'> {
  readonly services: ExchangeServices;
  /** The client's stream, or a substitute once the client has disconnected. */
  stream: DownstreamStream;
  readonly body: InboundBody;
  readonly clock: ExchangeClock;
  /** Set after a 101. */
  readonly tunnel: Tunnel | undefined;
  /** The exchange has been reported to the log and metrics, although its backend fetch may continue. */
  readonly recorded: boolean;
  /** The endpoint that session persistence prefers. */
  preferred: string | undefined;
  failover: FailoverState | undefined;

  /**
   * Returns `performance.now()`, or `startedAt` during the synchronous start of the request, to save a clock
   * read.
   */
  now(): number;
  /** Ends the fetch, and continues with the steps of another backend. See `FailoverState.spentAttempts`. */
  moveTo(backend: BackendEntry, spentAttempts: number): void;
  startClock(rule: RuleEntry): void;
  stopClock(): void;
  pauseBody(): void;
  resumeBody(): void;
  /** The backend has accepted the part of the request body that it was given. */
  onBodyDrain(): void;
  enterTunnel(): void;
  count(cell: number, by: number): void;
  /** Cancels the producer of the response, because the rest is not needed. */
  abandon(): void;
  /** Sends an error response, like `refuse`, for an existing `Failure`. */
  fail(failure: Failure): void;
  finish(termination: Termination, detail: string, now?: number): void;
}
