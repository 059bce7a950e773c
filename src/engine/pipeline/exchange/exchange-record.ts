import type { GrpcOutcome } from './gateway-responses/grpc-response.js';
import type { Failure } from './gateway-responses/failure.js';
import type { CauseId, RefusalId } from '../../../shared/causes/causes.js';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type { BackendChecks } from './backend/backend-checks.js';
import type { Caller } from './authentication/caller.js';
import type { Client } from './client-address/client.js';
import type { DownstreamContext, WrittenBytes } from './downstream/downstream.js';
import type { UpstreamFailure } from './backend/upstream-failure.js';
import type { RequestHead } from './message/heads.js';
import type { BackendInfo, RuleInfo } from './route/rule-info.js';
import type { TraceContext } from './message/trace-context.js';

/**
 * The request as the client sent it. Steps cannot change it, except to redact credentials from
 * `originalPath`. The exchange itself has these members, so they cost no allocation. For the headers that
 * steps have removed or replaced, see `Fields.recordRemovals`.
 */
export interface ReceivedRequest {
  readonly context: DownstreamContext;
  readonly client: Client;
  readonly startedAt: number;
  readonly originalMethod: string;
  readonly originalAuthority: string;
  /** The path and query, without the credentials that authenticators have redacted. */
  readonly originalPath: string;
  /** The payload bytes of the body so far, or the relayed bytes of a tunnel. */
  readonly requestBytes: number;
}

/**
 * The facts about a finished exchange. The exchange itself is the record, so nothing is allocated for a
 * request that is not logged. It is valid only during {@link ExchangeObserver.onExchangeEnd}. Times come from
 * `performance.now()`, in ms, and 0 means that the event did not happen.
 */
export interface ExchangeRecord extends ReceivedRequest {
  readonly request: RequestHead;
  /** Undefined if no authentication ran. */
  readonly caller: Caller | undefined;
  /** Undefined when nothing matched. */
  readonly rule: RuleInfo | undefined;
  readonly backend: BackendInfo | undefined;
  /** The endpoint of the last attempt. */
  readonly endpoint: UpstreamEndpoint | undefined;
  readonly attempts: number;
  /** The client has sent its whole request. */
  readonly isRequestComplete?: boolean;
  /** The attempts are recorded only if the observer sets `recordsAttempts`. */
  readonly attemptRecords?: readonly AttemptRecord[] | undefined;
  /**
   * The status sent to the client. 0 if no response was started, as after an early disconnect, and 101 for a
   * tunnel.
   */
  readonly status: number;
  /** The size of the response body before the gateway compresses it, or the bytes that a tunnel relayed to the client. */
  readonly responseBytes: number;
  readonly written?: WrittenBytes | undefined;
  readonly upstreamStartedAt: number;
  readonly upstreamHeadAt: number;
  /** The latest attempt says nothing about its endpoint, whatever the status. */
  readonly isAttemptForgotten?: boolean;
  readonly responseHeadAt: number;
  /** The response has opened a tunnel or an event stream. */
  readonly isStream?: boolean;
  readonly endedAt: number;
  /** The status in `X-Trickster-Result` (`hit`, `kmiss`, …), or `''` if the cache was not consulted. */
  readonly cacheResult: string;
  /** The `X-Request-ID` on arrival, while the access log or tracing is on. Read it with `requestIdOf`. */
  readonly requestId?: string | undefined;
  /** The values that the client got for `ExchangeObserver.responseHeaders`. */
  readonly responseHeaders?: ReadonlyMap<string, string> | undefined;
  /** Set if the request is traced. */
  readonly trace: TraceContext | undefined;
  /** Undefined unless a step has added a check. */
  readonly checks?: BackendChecks | undefined;
  readonly termination: Termination;
  /** Set if the gateway has rejected or aborted the request. */
  readonly cause?: CauseId | undefined;
  /** The controls in detect mode that would have refused the request, such as `shop/office:ipACL`. */
  readonly wouldDeny?: readonly string[] | undefined;
  /** Set once a gRPC call has its status. */
  readonly grpc?: GrpcOutcome | undefined;
  /** One sentence for the log about what went wrong; `''` when nothing did. */
  readonly detail: string;
}

/** 499 is what many proxies log if the client has disconnected before a response. */
export const CLIENT_CLOSED = 499;

/** One attempt at a backend. */
export interface AttemptRecord {
  readonly endpoint: UpstreamEndpoint;
  readonly startedAt: number;
  /** The end time is 0 if the attempt lasted until the end of the exchange. */
  endedAt: number;
  /** The backend's status, or the gateway's for a failure. It is 0 if the client left first. */
  status: number;
  /** The size of the response body. */
  bytes: number;
}

/** The ways in which an exchange can end. The descriptions appear in docs/reference/access-log.md. */
export const TERMINATIONS = {
  complete: 'The whole response was sent.',
  gateway: 'The gateway sent its own error response.',
  client: 'The client disconnected.',
  upstream: 'The backend aborted its response, so the gateway did too.',
  timeout: 'A timeout expired during the response.',
  shutdown: 'The process shut down.',
} as const;

export type Termination = keyof typeof TERMINATIONS;

/** Receives exchange events for the metrics and the access log. It must not throw or keep the record. */
export interface ExchangeObserver {
  readonly recordsAttempts?: boolean;
  /** Every request must have an `X-Request-ID`. */
  readonly needsRequestIds?: boolean;
  /** The response headers to record, in lower case. */
  readonly responseHeaders?: readonly string[] | undefined;
  onExchangeEnd(record: ExchangeRecord): void;
  /**
   * Called once for each backend fetch, however many attempts it took. `ownStatus` is set if the fetch is not
   * reported together with a client's request, as for a background fetch. It is 0 if the fetch was cancelled.
   */
  onFetchEnd?(record: ExchangeRecord, ownStatus: number | undefined): void;
  /** An attempt at `record.endpoint` got no response, and counts against it. The exchange may go on with a retry or a stale response. */
  onAttemptFailed?(record: ExchangeRecord, failure: UpstreamFailure): void;
  /** Called once for a request that another backend serves in place of this upstream. */
  onFailover?(route: string, upstream: string): void;
  /** Called when a request fails because of a configuration error. */
  onMisconfigured?(rule: RuleInfo, failure: Failure): void;
  /** Called when a rule behaves in a way that its author may not expect. */
  onRuleWarning?(rule: RuleInfo, detail: string, fix: string): void;
  /** A request that a codec refused before there was an exchange: malformed, too large, too slow. */
  onRequestRefused(context: DownstreamContext, status: number, problem: string, cause: RefusalId): void;
}

/** Whether the gateway has authenticated the request, or passes the caller's identity to the backend. */
export function isIdentified({ caller }: Pick<ExchangeRecord, 'caller'>): boolean {
  return caller !== undefined && (caller.principal !== undefined || caller.identity.length > 0);
}

/** How long the backend took to send its response headers, or to fail. Undefined if the request reached no backend. */
export function backendMsOf({
  attempts,
  upstreamStartedAt,
  upstreamHeadAt,
  endedAt,
}: ExchangeRecord): number | undefined {
  if (attempts === 0) return undefined;
  return (upstreamHeadAt >= upstreamStartedAt ? upstreamHeadAt : endedAt) - upstreamStartedAt;
}
