import type { WafFinding } from './waf-finding.js';

/** Selects requests for the live tail. Every field that is set must match. */
export interface TailFilter {
  /** A route of this namespace has served the request. */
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
 * path are empty for an invalid request, and for a connection that the gateway has closed.
 */
export interface TailEntry {
  readonly atMs: number;
  readonly client: string;
  readonly method: string;
  readonly host: string;
  readonly path: string;
  /** 499 if the client left before the response, and 0 for a closed connection. */
  readonly status: number;
  /** The status for filters and health, if it differs: for a failed gRPC call, or a response that was broken off. */
  readonly countsAs?: number;
  readonly durationMs: number;
  /** The time until the backend's response headers. */
  readonly backendMs?: number;
  readonly bytes: number;
  readonly requestId?: string;
  readonly traceId?: string;
  readonly route?: string;
  /** The rule's name, or else its index. */
  readonly rule?: string;
  /** The key of the endpoint's upstream. Set only for a filter with a namespace, whose reader may not see every endpoint. */
  readonly upstream?: string;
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
