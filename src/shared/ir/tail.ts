import type { WafFinding } from './waf-finding.js';

/** Selects requests for the tail, live or from its history. Every field that is set must match. */
export interface TailFilter {
  /** See {@link TailEntry.namespace}. */
  readonly namespace?: string;
  /** Lower case, without a port. */
  readonly host?: string;
  /** The route's key starts with one of these. */
  readonly routePrefixes?: readonly string[];
  /** The status, or `countsAs` if the entry has it, is in one of these ranges. */
  readonly statuses?: readonly (readonly [first: number, last: number])[];
  /** The masked path starts with this, so that no filter can probe the value of a parameter. */
  readonly path?: string;
  /** An address or CIDR. */
  readonly client?: string;
  readonly user?: string;
  /** Names are in lower case. */
  readonly headers?: readonly { readonly name: string; readonly value: string }[];
  readonly requestId?: string;
  readonly slowerThanMs?: number;
}

/**
 * A finished request. It has no body, no query values and no headers but its IDs, because they may hold credentials. The method, host and
 * path are empty for an invalid request, and for a connection.
 */
export interface TailEntry {
  readonly atMs: number;
  /** Set for a connection of a TCP, TLS or UDP route. `host` is then its server name, if it has one. */
  readonly protocol?: 'TCP' | 'TLS' | 'UDP';
  readonly client: string;
  readonly method: string;
  readonly host: string;
  readonly path: string;
  /** 499 if the client left before the response, and 0 for a connection. */
  readonly status: number;
  /** The status for filters and health, if it differs: for a failed gRPC call, a response that was broken off, or a connection of a route. */
  readonly countsAs?: number;
  readonly durationMs: number;
  /** The time until the backend's response headers. */
  readonly backendMs?: number;
  /** Sent to the client. */
  readonly bytes: number;
  /** Only for a connection of a TCP, TLS or UDP route. */
  readonly receivedBytes?: number;
  readonly requestId?: string;
  readonly traceId?: string;
  /** The authenticated user. */
  readonly user?: string;
  /** That of the route. A request that no route matches belongs to the only namespace that serves its hostname. */
  readonly namespace?: string;
  readonly route?: string;
  /** The rule's name, or else its index. */
  readonly rule?: string;
  /** Such as `Service/shop/cart/80`. */
  readonly backend?: string;
  readonly endpoint?: string;
  /** The status word of `X-Trickster-Result`. */
  readonly cache?: string;
  readonly grpcStatus?: number;
  /** A `CauseId`, possibly of a newer version. */
  readonly cause?: string;
  readonly error?: string;
  readonly waf?: WafFinding;
  /** The controls in detect mode that would have refused the request. */
  readonly wouldDeny?: readonly string[];
}

/** For each stream and replica. */
export const TAIL_ENTRIES_PER_SECOND = 100;

/** The history keeps a successful request that took at least this long. */
export const SLOW_REQUEST_MS = 1_000;

/** Each kind has its own part of the history, so that a flood of one displaces none of the others. */
export type HistoryKind = 'serverErrors' | 'slowRequests' | 'clientErrors';

/** What the history keeps of a request. */
export interface KeptRequest {
  readonly entry: TailEntry;
  /** The values of the headers that `access_log.fields` names. They are only for the filter, and are never shown. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Later requests with the same route, status and cause that were only counted, and the time of the last. */
  repeats?: { count: number; untilMs: number };
}
