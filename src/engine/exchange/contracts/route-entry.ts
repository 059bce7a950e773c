/**
 * The result of routing: the compiled rule that serves a request. Everything here is immutable and created
 * once per revision, so a request that holds an entry sees one revision until it ends.
 */
import type { CachePolicy } from '../../../ir/cache-policy.js';
import type { Compression, RetryPolicy } from '../../../ir/http.js';
import type { Refusal } from '../../../ir/upstream.js';
import type { DownstreamContext } from './downstream.js';
import type { Exchange } from '../exchange.js';
import type { RequestHead, ResponseHead } from '../message/heads.js';
import type { BalancingSubject, UpstreamTarget } from './upstream.js';

/** No virtual host or rule matches. */
export const NO_ROUTE = 404;
/** The server that SNI chose is not the one that the authority chooses (RFC 9110 section 15.5.20). */
export const MISDIRECTED = 421;

export interface Router {
  /** Must not throw; must not keep the head. */
  route(context: DownstreamContext, head: RequestHead): RouteEntry | typeof NO_ROUTE | typeof MISDIRECTED;
}

/** One match of a rule. */
export interface RouteEntry {
  readonly rule: RuleEntry;
  /** The value of the prefix that matched (`''` for `/`). Undefined for exact and regex matches. */
  readonly matchedPrefix: string | undefined;
  /** The capture groups of a regex match. */
  readonly pattern?: PathCaptures | undefined;
  /** Present if `rule` holds a listener's filters: matches the routes after they have run (GEP-5224). */
  readonly next?: (head: RequestHead) => RouteEntry | typeof NO_ROUTE;
}

/** Returns the capture group with this number or name, or `''` if it is empty or does not exist. */
export type Captures = (group: string) => string;

export interface PathCaptures {
  readonly source: string;
  capture(path: string): Captures;
}

export interface RuleEntry {
  /** `HttpRoute.key`. */
  readonly route: string;
  /** The namespace of the route. */
  readonly namespace: string;
  readonly index: number;
  readonly name: string | undefined;
  /** If set, this response is sent regardless of the other fields. */
  readonly refusal: Refusal | undefined;
  /** In order; empty for a plain rule. */
  readonly requestSteps: readonly RequestStep[];
  readonly responseSteps: readonly ResponseStep[];
  /** Stands in for `BackendEntry.ownResponseSteps` if the gateway responds before a backend is chosen. */
  readonly ownResponseSteps?: readonly ResponseStep[] | undefined;
  /** Empty if a step always responds (a redirect). Otherwise an empty list results in 500. */
  readonly backends: BackendChoice;
  /** 0 means no timeout. */
  readonly requestMs: number;
  readonly backendRequestMs: number;
  /**
   * The longest wait for a response head in ms, from the last byte of the request. 0 means no limit. Always 0
   * if the rule has its own timeout, so that this one never shortens it.
   */
  readonly awaitHeadMs: number;
  readonly retry: RetryPolicy | undefined;
  readonly compression?: Compression | undefined;
  readonly isUnlogged?: boolean | undefined;
  readonly affinity: Affinity | undefined;
}

export interface BackendEntry {
  readonly weight: number;
  /** Undefined exactly when `refusal` is given. */
  readonly upstream: UpstreamTarget | undefined;
  readonly refusal: Refusal | undefined;
  /** These run after the rule's steps. */
  readonly requestSteps: readonly RequestStep[];
  readonly responseSteps: readonly ResponseStep[];
  /** Replaces `responseSteps` for responses that the gateway generates, which do not pass the cache. */
  readonly ownResponseSteps?: readonly ResponseStep[] | undefined;
  /** Overrides the rule's value if the backend has its own policy. */
  readonly awaitHeadMs?: number | undefined;
  /**
   * The effective policy: the backend's, otherwise the rule's. Undefined or `handler: 'proxy'` bypasses the
   * cache.
   */
  readonly policy: CachePolicy | undefined;
}

/**
 * Chooses among the backends of a rule by weight: round-robin (`WeightedBackends` in upstream/) or by a
 * request key (`KeyedBackends`).
 */
export interface BackendChoice {
  readonly entries: readonly BackendEntry[];
  /** Undefined if there is no backend or all weights are zero, which results in 500. */
  next(subject: BalancingSubject): BackendEntry | undefined;
}

/** Go on with the next step. */
export const CONTINUE = 0;
/** The step has responded (`exchange.sendResponse`, `exchange.refuse`). No further step runs. */
export const RESPONDED = 1;
/** The step is waiting, and later calls `exchange.proceed()` or responds. The request body is paused. */
export const SUSPENDED = 2;
export type StepOutcome = typeof CONTINUE | typeof RESPONDED | typeof SUSPENDED;

/**
 * Changes `exchange.request`, responds, or suspends. Created once per rule, so it keeps no per-request state.
 */
export interface RequestStep {
  run(exchange: Exchange): StepOutcome;
}

/** Changes the head of a response from a backend, the cache or the gateway itself, 101 included. */
export interface ResponseStep {
  /** The step is skipped for responses that the gateway generates. */
  readonly isForBackends?: boolean;
  run(exchange: Exchange, head: ResponseHead): void;
}

/** Session persistence (GEP-1619). */
export interface Affinity {
  /** Before the choice by weight. The entry must be one of the rule's; `endpoint` is `address:port`. */
  find(exchange: Exchange): { readonly backend: BackendEntry; readonly endpoint: string } | undefined;
  /** Called with the response head. `exchange.endpoint` is the endpoint that responded. */
  remember(exchange: Exchange, head: ResponseHead): void;
}
