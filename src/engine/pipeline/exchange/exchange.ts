/**
 * One request and its response, independent of the codec.
 *
 * It receives a head and body chunks from a {@link DownstreamStream}, and a response from a backend, the
 * cache, a filter or the gateway itself. It sends the response to that stream and produces one {@link
 * ExchangeRecord}. It must not depend on a codec.
 *
 * Order: route → rule's request steps → backend by affinity or weight → backend's request steps → cache →
 * backend quota → backend checks → attempts → `ResponseTap` (the cache's copy) → response steps (backend's,
 * then rule's) → client.
 */
import type { Failure, FailureOptions } from './gateway-responses/failure.js';
import type { CauseId, RefusalId } from '../../../shared/causes/causes.js';
import type { Compression, ContentCoding } from '../../../shared/ir/http.js';
import type { RetryPolicy, Refusal } from '../../../shared/ir/upstream.js';
import type { HeaderValue } from '../../../shared/ir/http-filter.js';
import type { SessionNames } from '../../../shared/ir/session-names.js';
import type { CpuAccount } from '../../../shared/util/cpu-meter.js';
import type { FileSpan, WriteOutcome } from '../../transport/transport.js';
import type { BackendCheck } from './backend/backend-checks.js';
import type { RuleFailover } from './backend/failover-order.js';
import type { BodyChunk } from './body/body-chunk.js';
import type { ResponsePace } from './body/byte-allowance.js';
import type { Caller } from './authentication/caller.js';
import type { Credentials } from './authentication/credentials.js';
import type { CacheDirectives, CacheOwner } from './caching/cache-directives.js';
import type { DownstreamStream } from './downstream/downstream.js';
import type { RuleGuards } from './steps/filter-effects.js';
import type { PathCaptures } from './route/path-captures.js';
import type { NO_ROUTE } from './route/route-status.js';
import type { BackendInfo, RuleInfo } from './route/rule-info.js';
import type { StepOutcome, TapVerdict } from './steps/step-outcome.js';
import type { BalancingSubject, Unavailable } from './backend/upstream.js';
import type { ExchangeRecord, ReceivedRequest } from './exchange-record.js';
import type { Fields } from './message/fields.js';
import type { RequestHead, ResponseHead, SharedResponseHead } from './message/heads.js';
import type { TraceContext } from './message/trace-context.js';
import type { QueuedMirror } from './mirror-queue.js';
import type { RateRefusal } from './steps/rate-charges.js';
import type { SlotOwner } from './slot.js';

/**
 * The part of an exchange that every step may use: the received and the outgoing request, settings for later
 * stages, and the methods that respond. It has no methods to forward the request or to stream a response.
 */
export interface StepExchange extends ReceivedRequest, CpuAccount, SlotOwner {
  /** The outgoing request. Steps change it in place, and must not keep a copy to send later. */
  readonly request: RequestHead;
  readonly route: RouteEntry | undefined;
  /** The path and query that `route` has matched. Its capture groups come from here, whatever steps have changed since. */
  readonly routedPath: string;
  readonly rule: RuleEntry | undefined;
  readonly backend: BackendEntry | undefined;
  /** The client has disconnected or the exchange is over, so nothing more can be sent. */
  readonly closed: boolean;
  /** `CDN-Loop` as it was received; `''` if there was none. See `writeCdnLoop`. */
  readonly cdnLoop: string;
  readonly caller: Caller | undefined;
  readonly credentials: Credentials | undefined;
  readonly endpoint: ExchangeRecord['endpoint'];

  /** See `ExchangeRecord.wouldDeny`. Only `DenialRecorder` sets it. */
  wouldDeny?: string[] | undefined;
  /** Per-request cache settings from filters and from the cache directives of snippets. */
  cacheDirectives?: CacheDirectives | undefined;

  /**
   * Sends a response that the gateway generates, through the rule's response steps. With `isError`, the steps
   * cannot make it cacheable. `cause` is set if the response rejects the request.
   */
  sendResponse(head: ResponseHead, body?: Buffer, isError?: boolean, cause?: RefusalId): void;
  /**
   * Sends the gateway's own small, uniform error, as gRPC trailers for a gRPC request. `detail` replaces the
   * cause's text; see `Failure.detail` for where it appears.
   */
  refuse(cause: RefusalId, detail?: string, options?: FailureOptions): void;
  /** Ends the request without a response, and with it the connection or stream. `detail` is logged only. */
  drop(cause: CauseId, detail: string): void;
}

/** The part of an exchange for steps that limit or inspect requests. */
export interface LimitExchange extends StepExchange {
  /** The status sent to the client, or 0. */
  readonly status: number;
  /**
   * Lowers the body limit, and never raises it. Returns false if the body is too large and the request was
   * rejected. The body may still exceed the limit later. The error names `setting`.
   */
  limitBody(maxBytes: number, setting: string): boolean;
  /**
   * Limits the bandwidth of the response. If there are several limits, all apply. Call it before the response
   * starts.
   */
  limitPace(pace: ResponsePace): void;
  /**
   * Returns true only on the first call for each key. A rewrite can run a step again, which must not count
   * the request twice.
   */
  isFirstPass(key: string): boolean;
  /**
   * Takes the request out of the counts of its other rate limits, before it gets this refusal. A refusal that was only
   * detected names its policy, and affects only that policy's limits in detect mode.
   */
  refundCharges(refusal: RateRefusal, detectingPolicy?: string): void;
  /** Calls back once, when the exchange is over, however it ends. */
  atEnd(callback: () => void): void;
  /**
   * Adds a check, such as the WAF, that must pass before the request, a mirror of it or a background fetch
   * for it is sent to a backend.
   */
  addCheck(check: BackendCheck): void;
}

/** The part of an exchange for mirrors, and for steps that respond in place of a backend. */
export interface MirrorExchange extends StepExchange {
  /** The mirror gets a copy of the request once every step and check has allowed it. */
  addMirror(mirror: QueuedMirror): void;
  /**
   * Passes every chunk of the request body to the tap, from the first byte. Call it before the first attempt.
   */
  tapBody(tap: RequestBodyTap): void;
  /**
   * Like `sendResponse`, for a step that responds to an allowed request in place of the backend. Mirrors are
   * still sent.
   */
  respondForBackend(head: ResponseHead, body?: Buffer): void;
}

/** The part of an exchange for authenticators, which may suspend a request and set its caller. */
export interface AuthExchange extends StepExchange {
  /** Set by the step that authenticates the request. */
  caller: Caller | undefined;
  /**
   * Removes a secret from `originalPath`, which logs, cache keys and external services use. Nothing else may
   * change the received request.
   */
  redactUrl(redact: (url: string) => string): void;
  /**
   * Buffers up to `limit` bytes of the request body, then calls `done` once. Call it only while the request
   * is suspended.
   *
   * `body` is undefined if the body exceeds `limit`, the client disconnected, or the memory budget ran out
   * (`requestBytes` is then within the limit). `start` is then the part that has arrived, or undefined after
   * a disconnect. An oversized body is still forwarded in full.
   */
  collectBody(limit: number, done: (body: Buffer | undefined, start?: Buffer) => void): void;
  /** Reports a warning about the rule, which the `status` command shows. */
  warnAboutRule(detail: string, fix: string): void;
  /** Continues after a step returned `SUSPENDED`. */
  proceed(): void;
}

/** The part of an exchange that TricksterFilters may use. */
export interface FilterExchange extends StepExchange {
  /** Returns the rule that the modified request would match now, without rerouting the exchange. */
  matchingRule(): RuleEntry | undefined;
}

/**
 * The part of an exchange for nginx snippets. It extends `AuthExchange` because snippets support
 * `auth_request`.
 */
export interface SnippetExchange extends AuthExchange {
  /** The step belongs to another rule with a similar path. Its edits do not apply, so it must not reroute the request. */
  readonly isBorrowed?: boolean;
  /** See `RuleControl.ignoresRedirects`. */
  readonly ignoresRedirects?: boolean;
  readonly cacheResult: string;
  /**
   * Lets a response step filter the response body, before compression. The gateway's own responses are not
   * filtered.
   */
  filterBody(filter: BodyFilter): void;
  /**
   * Routes the request again after a step has changed its path. Returns false if the rule stays the same. Otherwise the
   * new rule has taken over from its first step, and the calling step must return `RESPONDED`.
   */
  reroute(): boolean;
}

/**
 * The exchange that the pipeline passes to steps. Each step declares only the narrower interface that it
 * needs.
 */
export interface PipelineExchange extends LimitExchange, MirrorExchange, FilterExchange, SnippetExchange {
  caller: Caller | undefined;
  /**
   * Undefined unless an authenticator of the rule hides the client's credentials from other steps and the
   * backend.
   */
  credentials: Credentials | undefined;
  /**
   * The request was retried on another version of the backend after a 404. Session persistence must not pin
   * the client to that endpoint.
   */
  readonly isOnOtherVersion?: boolean;
  /** Set on a rule with failover. */
  readonly failover?: FailoverFacts | undefined;
  trace: TraceContext | undefined;
  /** Only `assignRequestId` sets it. */
  requestId?: string | undefined;
}

/** What sessions and the cache need to know about the failover of a request. */
export interface FailoverFacts {
  /** The response must not start or change a session. One that has moved keeps naming its own backend, so that it returns. */
  readonly keepsSession: boolean;
  /** Set while only the cache of a replaced backend is consulted. The request goes here unless it gets a fresh hit. */
  readonly afterMiss: BackendEntry | undefined;
  /** The request has failed at other backends, and only looks for a stale response of its own. */
  readonly hasGivenUp: boolean;
  /** For a write that goes to an uncached backend: the request's own, whose cached responses it invalidates. */
  readonly cachedBackend: BackendEntry | undefined;
}

/** The exchange as the caches see it: it adds control of the backend fetch, and streamed responses. */
export interface Exchange extends PipelineExchange, Omit<ExchangeRecord, keyof PipelineExchange> {
  /** Backpressure: the last write to the client is still pending. */
  readonly isHeldUp: boolean;
  /** The cache status for the log, such as `hit`. The cache sets it. */
  cacheResult: string;
  /** The observer through which the cache copies the backend's response, before the client gets it. */
  tap: ResponseTap | undefined;

  /** Sends the request to the backend. The cache calls it for a request that it had taken over (`TAKEN`). */
  forward(): void;
  /**
   * Doubles the route's request timeout, because the request waits for another request's fetch (request
   * collapsing).
   */
  extendTimeout(): void;
  /**
   * Restarts the route's request timeout when a request must fetch for itself after waiting in the cache. The
   * total is at most doubled.
   */
  restartTimeout(): void;

  /**
   * Set if the backend's queue rejected the request. Requests that were collapsed onto this one get the same
   * error.
   */
  readonly shed?: Unavailable | undefined;

  /** Streams a response that another layer produces (the cache); response steps are applied to the head. */
  respondHead(head: ResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome;
  /** Like `respondHead`, with a head that other exchanges share. Response steps get a copy of it. */
  respondShared(head: SharedResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome;
  respondData(chunk: BodyChunk): WriteOutcome;
  /**
   * Sends part of a file; see `DownstreamStream.sendFile`. If it returns undefined, the caller must read the
   * bytes and use `respondData`.
   */
  respondFile(span: FileSpan): WriteOutcome | undefined;
  /**
   * Call during `ResponseTap.onData`. From this chunk on, the backend's response goes only to the tap, and
   * `source` supplies the rest of the client's response.
   */
  divert(source: ResponseSource): void;
  /** Resumes reading from the backend after `ResponseTap.isBehind` has paused it. */
  resumeBackend(): void;
  /**
   * Lets the backend fetch continue in the background, to fill the cache, while the client gets another
   * response, such as a 304 or a byte range. A failure of the fetch is then reported to the tap instead of
   * the client. Call it during `ResponseTap.onHead`, before returning `INTERCEPT`.
   */
  separateFetch(): void;
  /**
   * Sends the client a head without a body, such as a 304, while the fetch continues (see `separateFetch`).
   * The caller must not reuse the head.
   */
  respondWithoutBody(head: ResponseHead): void;
  /** Aborts the backend request and its tap, but not the response to the client. `forward` may follow. */
  abandonFetch(): void;
  /** Repeats the backend request, with the same tap, on an endpoint that has not been tried. Returns false if there is none. */
  forwardElsewhere(): boolean;
  /**
   * Call when the background fetch for a query has failed. Returns true if the backend has no usable endpoint, and the
   * request starts again with another backend of its rule.
   */
  failOver(): boolean;
  respondTrailers(fields: Fields): void;
  /** Aborts a response that cannot be completed, so that the client does not take it for complete. */
  respondAbort(cause: RefusalId, detail?: string): void;
}

/** The producer of a streamed response. */
export interface ResponseSource {
  /** The client has accepted everything, so the source may continue. */
  resume(): void;
  /** The rest of the response is no longer needed. */
  cancel(): void;
  /** Set if the whole body is in a cache. */
  readonly stored?: StoredBody | undefined;
}

/**
 * A cached body, for which the cache can keep compressed copies. Call its methods before the head is sent.
 */
export interface StoredBody {
  /** Switches to the stored copy in a coding and returns its length; undefined if there is none. */
  useEncoded(coding: ContentCoding): number | undefined;
  /**
   * Compresses the body into the cache and calls `done` later, even on failure. Returns false if it cannot
   * start now.
   */
  encode(coding: ContentCoding, done: () => void): boolean;
  /** Rewinds the body and returns its first chunk. */
  firstChunk(): BodyChunk;
}

/**
 * Receives the request body, for mirrors. It must copy what it keeps, and must drop data rather than block if it is
 * slow.
 */
export interface RequestBodyTap {
  /** `chunk.last` ends the body. */
  onBody(chunk: BodyChunk): void;
  onBodyAbort(): void;
}

/** Changes a request body before anything else reads it. */
export interface BodyDecoder {
  /** The result is the given chunk, or one whose bytes are never reused. */
  decode(chunk: BodyChunk): BodyChunk | Failure;
}

/** The methods that a downstream codec calls on the exchange that it began. */
export interface InboundExchange {
  readonly rule?: { readonly namespace: string } | undefined;
  /** More of the request body. After `PENDING`, the codec pauses until `resumeBody`. */
  onRequestData(chunk: BodyChunk): WriteOutcome;
  /** The request body ended with trailers. */
  onRequestTrailers(fields: Fields): void;
  /**
   * Called when the client has disconnected, or when the codec has ended the request because of an error. If
   * `cause` is set, the codec has already reported it. The exchange sends nothing more, but still calls
   * `DownstreamStream.release`.
   */
  onRequestAbort(detail: string, cause?: CauseId): void;
  /**
   * Called when the client's connection has ended. Returns true if the exchange still delivers the request to
   * the backend. The codec then omits `onRequestAbort`, and the exchange ends when writing the response
   * fails.
   */
  outlivesClient?(): boolean;
  /** The `PENDING` write has been sent. */
  onResponseDrain(): void;
}

/**
 * Wraps the stream to the client to change the response body. Its work counts towards the request's CPU
 * limit.
 */
export type BodyFilter = (stream: DownstreamStream) => DownstreamStream;

/** Lets a rule serve clients of another protocol than its backends speak. */
export interface ProtocolTranslator {
  /** Runs before the rule's steps. Returns false if it has responded. */
  admit(exchange: TranslatedExchange): boolean;
}

export interface TranslatedExchange extends StepExchange, Pick<Exchange, 'isHeldUp'> {
  stream: DownstreamStream;
  /** Decodes the request body from its first byte. Returns false if it is malformed, and refuses the request then. */
  decodeBody(decoder: BodyDecoder): boolean;
}

/** The result of routing: a rule, and how the request's path matched it. */
export interface RouteEntry {
  readonly rule: RuleEntry;
  /** The value of the prefix that matched (`''` for `/`). Undefined for exact and regex matches. */
  readonly matchedPrefix: string | undefined;
  /** The capture groups of a regex match. */
  readonly pattern?: PathCaptures | undefined;
  /**
   * Present if `rule` holds a listener's filters. Call it after they have run, to match the request against
   * the routes (GEP-5224).
   */
  readonly next?: (head: RequestHead) => RouteEntry | typeof NO_ROUTE;
}

export interface RuleEntry extends RuleInfo {
  /** Set if the rule is invalid. Its requests then get this error, and no request step runs. */
  readonly refusal: Refusal | undefined;
  /**
   * Runs before all steps. Removes identity headers that the client sent, and tells `exchange.credentials`
   * which credentials the rule's authenticators read.
   */
  readonly claimCredentials?: ((exchange: PipelineExchange) => void) | undefined;
  readonly translator?: ProtocolTranslator | undefined;
  /** Undefined if the rule has no access control. */
  readonly guards?: RuleGuards | undefined;
  /** The steps in the order in which they run. Empty for a rule without filters or policies. */
  readonly requestSteps: readonly RequestStep[];
  readonly responseSteps: readonly ResponseStep[];
  /** Stands in for `BackendEntry.ownResponseSteps` if the gateway responds before a backend is chosen. */
  readonly ownResponseSteps?: readonly ResponseStep[] | undefined;
  /**
   * The weighted backends. The list may be empty if a step always responds, as a redirect does. Otherwise an
   * empty list results in 500.
   */
  readonly backends: BackendChoice;
  readonly failover?: RuleFailover<BackendEntry> | undefined;
  /** The timeouts for the whole request and for each attempt, in ms. 0 means none. */
  readonly requestMs: number;
  readonly backendRequestMs: number;
  /**
   * The longest wait for a response head in ms, from the last byte of the request. 0 means no limit. It is 0
   * if the rule configures a timeout itself, so that this default cannot cut the configured one short.
   */
  readonly awaitHeadMs: number;
  readonly retry: RetryPolicy | undefined;
  readonly compression?: Compression | undefined;
  readonly affinity: Affinity | undefined;
}

export interface BackendEntry extends BackendInfo {
  readonly weight: number;
  readonly refusal: Refusal | undefined;
  /** Its filters include ExternalAuth or a mirror, so its steps cannot be undone. */
  readonly callsServices?: boolean;
  /** These run after the rule's steps. */
  readonly requestSteps: readonly RequestStep[];
  readonly responseSteps: readonly ResponseStep[];
  /**
   * Used instead of `responseSteps` for responses that the gateway generates. They bypass the cache, so these steps
   * include the cache policy's header changes, which the cache normally applies.
   */
  readonly ownResponseSteps?: readonly ResponseStep[] | undefined;
  /**
   * The request headers that filters of the rule and the backend set to a fixed value. Only set with a cache
   * policy.
   */
  readonly constantHeaders?: readonly HeaderValue[] | undefined;
  /** Only set with a cache policy. */
  readonly sessionNames?: SessionNames | undefined;
  /**
   * Returns the configuration's part of the cache key, as the same object until it changes. Only set with a
   * cache policy.
   */
  readonly cacheOwner?: (() => CacheOwner) | undefined;
  /** The backend has no steps but those of its cache policy. */
  readonly isUnfiltered?: boolean;
  /** Overrides the rule's value if the backend has its own policy. */
  readonly awaitHeadMs?: number | undefined;
}

/**
 * Chooses among the backends of a rule by weight: round-robin (`WeightedBackends` in upstream/) or by a
 * request key (`KeyedBackends`).
 */
export interface BackendChoice {
  readonly entries: readonly BackendEntry[];
  /**
   * Undefined if there is no backend or all weights are zero, which results in 500. With `isCandidate`, only those
   * backends share the request.
   */
  next(subject: BalancingSubject, isCandidate?: (backend: BackendEntry) => boolean): BackendEntry | undefined;
}

/**
 * Changes `exchange.request`, responds, or suspends. Created once per rule, so it keeps no per-request state.
 */
export interface RequestStep {
  run(exchange: PipelineExchange): StepOutcome;
}

/** Changes the head of a response from a backend, the cache or the gateway itself, 101 included. */
export interface ResponseStep {
  /** The step is skipped for responses that the gateway generates. */
  readonly isForBackends?: boolean;
  /** The step runs `onResponse` of a TricksterFilter. */
  readonly runsFilter?: () => boolean;
  run(exchange: PipelineExchange, head: ResponseHead): void;
}

export interface SessionTarget {
  readonly backend: BackendEntry;
  /** `address:port`. A session that has had only cache hits has none. */
  readonly endpoint: string | undefined;
  /** In ms since 1970. */
  readonly createdAtMs?: number | undefined;
  /** A hash that stays the same for the session. Without it, failover derives one from `createdAtMs`. */
  readonly key?: number;
}

/** Session persistence (GEP-1619). */
export interface Affinity {
  /**
   * Returns the target of the request's session, if any. It runs before the weighted choice, and must return one of
   * the rule's backends.
   */
  find(exchange: StepExchange): SessionTarget | undefined;
  /** Returns the session's endpoint within a backend that was selected by other means than `find`. */
  endpointIn?(backend: BackendEntry, exchange: StepExchange): string | undefined;
  /** Called with the response head. `exchange.endpoint` is the endpoint that responded, or undefined for a cache hit. */
  remember(exchange: StepExchange, head: ResponseHead): void;
}

/** Lets the cache observe a backend's response. Exactly one of `onEnd` and `onAbort` is called last. */
export interface ResponseTap {
  /**
   * Receives the backend's head, without hop-by-hop headers and before the response steps. It may change the
   * head, and may pass the body on by setting `exchange.tap`.
   */
  onHead(exchange: Exchange, head: ResponseHead): TapVerdict;
  /** If true after `onData`, the backend's response pauses until the tap calls `Exchange.resumeBackend`. */
  readonly isBehind?: boolean;
  /** Must copy the bytes that it keeps. `chunk.last` is followed by `onEnd`. */
  onData(chunk: BodyChunk): void;
  /** The response is complete. */
  onEnd(trailers: Fields | undefined): void;
  /**
   * Called if there is no complete response, for example after a connect failure, a timeout or a truncation.
   */
  onAbort(): void;
  /**
   * No attempt produced a response head, and the gateway is about to respond with `status` for `cause`. Returns true if
   * the tap has responded to the client itself (stale-if-error). `onAbort` is called afterwards.
   */
  onFailure(exchange: Exchange, status: number, cause?: CauseId): boolean;
  /**
   * Called if the client's rate limit for backend requests has rejected the fetch. Returns true if the tap
   * has responded to the client itself (stale-if-error). `onAbort` is called afterwards.
   */
  onOverQuota?(): boolean;
  /** This background fetch is exempt from the client's rate limit for backend requests. */
  readonly isOutsideQuota?: boolean;
  /** This background fetch has a client of its own, with this address. It goes to the endpoint of the original request. */
  readonly clientAddress?: string;
  /**
   * An earlier fetch of the same time-series query is overdue and may hang, so this fetch should go to
   * another endpoint.
   */
  readonly isRepeat?: boolean;
  /** Whether `onFailure` would serve a stale response now. */
  readonly hasFallback?: boolean;
  /**
   * Called when the client disconnects, or when its response ends before the fetch does (see
   * `separateFetch`). Returns true to continue the fetch, so that the response can be cached.
   */
  wantsRest(): boolean;
  /**
   * Called when the fetch continues without a client. The tap may call `cancel` later, which has the effect
   * of a client disconnecting.
   */
  onDetached?(cancel: () => void): void;
}
