import type { Exchange, ResponseTap } from '../../exchange/exchange.js';
import type { Fields } from '../../exchange/message/fields.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import type { BodyChunk } from '../../exchange/body/body-chunk.js';
import { RELAY, SWALLOW, type TapVerdict } from '../../exchange/contracts/step-outcome.js';
import type { TimerWheel } from '../../time/timer-wheel.js';
import { renewWithVariants } from '../encodings/encoded-variants.js';
import type { FileFill } from '../disk/file-fill.js';
import { ArrivingResponse } from './arriving-response.js';
import { OpenBodyWatch } from './endless-responses.js';
import { type CacheRequest, freshnessContext, hitOf } from '../cache-request.js';
import type { CacheResult } from '../cache-result.js';
import type { StoredObject } from '../stores/cache-store.js';
import { isNotModified, toNotModified } from '../semantics/conditional.js';
import { ALONE, ENDLESS, STALE, STORED } from '../flights/flight-table.js';
import type { Flight } from '../flights/flight.js';
import { LiveBody, type StoredBody } from '../flights/live-body.js';
import type { HitServer } from '../hits/hit-server.js';
import type { Lease } from '../hits/stored-body-source.js';
import { markMiss, receiveFields } from '../semantics/received-fields.js';
import { renewedResponse } from './renewed-response.js';
import { standsInForError } from '../semantics/usability.js';

/** The purpose and context of a backend fetch. */
export interface Fetch {
  readonly request: CacheRequest;
  /** The stale response that is being validated. */
  readonly stale: StoredObject | undefined;
  /** The client's conditional headers, which were removed from the forwarded request. */
  readonly conditions: Fields;
  /** The collapsed requests that wait for this fetch. */
  readonly flight: Flight | undefined;
  /** The `fwd` parameter of Cache-Status: why the store could not serve the request. */
  readonly reason: string;
  /** The response is only for the store (stale-while-revalidate). */
  readonly isBackground: boolean;
}

interface FetchServices {
  readonly now: () => number;
  readonly hits: HitServer;
  readonly timers: TimerWheel;
}

/** The statuses that count as errors for stale-if-error (RFC 5861 §4). */
const ERRORS: readonly number[] = [500, 502, 503, 504];
/** An unwanted body up to this size is read to its end, which keeps the connection to the backend. */
const MAX_DRAINED_BYTES = 64 * 1024;

/** The usual `Cache-Status` of a miss is a constant, which need not be built, hashed and remembered each time. */
function storedStatusOf(reason: string, status: number): string {
  const isUsual = reason === 'uri-miss' && status === 200;
  return isUsual ? 'fwd=uri-miss; fwd-status=200; stored' : `fwd=${reason}; fwd-status=${status}; stored`;
}

/** Stores the response to a GET while it is forwarded, or revalidates the stored response. */
export class FetchTap implements ResponseTap {
  readonly #fetch: Fetch;
  readonly #services: FetchServices;
  readonly #requestedAtMs: number;
  /** The value of `CacheStore.moment` when the backend request was sent. */
  readonly #since: number;
  /** The response that is being stored. */
  #arriving: ArrivingResponse | undefined;
  /** Replaces `#arriving` for a body that is written to disk. */
  #fill: FileFill | undefined;
  /** The stale response is leased so that it can be served even if it is evicted during validation. */
  #staleLease: Lease | undefined;
  /** For clients that receive the body while it arrives. */
  #live: LiveBody | undefined;
  /** Undefined once the waiting requests have been notified. */
  #flight: Flight | undefined;
  /** Set while a body of unknown length is being stored. */
  #watch: OpenBodyWatch | undefined;
  /** The exchange that receives the response, from its head on. */
  #exchange: Exchange | undefined;
  /** No client reads the body of this fetch: it runs for the store or for other requests. */
  #hasNoClient: boolean;

  constructor(fetch: Fetch, services: FetchServices) {
    this.#fetch = fetch;
    this.#services = services;
    this.#flight = fetch.flight;
    this.#hasNoClient = fetch.isBackground;
    const { stale, request } = fetch;
    this.#requestedAtMs = services.now();
    this.#since = request.store.moment;
    const body = stale && request.store.lease(stale);
    this.#staleLease = body && { object: stale, body };
  }

  get isBehind(): boolean {
    return this.#fill?.isBehind === true;
  }

  onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    const { request, stale } = this.#fetch;
    const nowMs = this.#services.now();
    this.#exchange = exchange;
    const tags = receiveFields(request.plan, head.fields, nowMs);
    if (stale) {
      if (head.status === 304) return this.#renew(exchange, stale, head);
      if (this.#isError(head.status) && this.#serveInstead(exchange, stale)) return SWALLOW;
    }
    return this.#arrive(exchange, head, { tags, nowMs });
  }

  onData(chunk: BodyChunk): void {
    if (chunk.length === 0) return;
    if (this.#exchange && this.#arriving?.needsFile(chunk.length) === true)
      this.#spill(this.#exchange, this.#arriving);
    this.#fill?.write(chunk.view());
    this.#live?.push(chunk);
    if (this.#arriving?.write(chunk) !== false) return;
    this.#stopStoring('size');
    this.#takeFlight()?.end(ALONE);
    if (!this.#live && !chunk.last) this.#dropIfUnwanted();
  }

  onEnd(): void {
    this.#watch?.stop();
    if (this.#fill) {
      this.#fill.end();
      this.#releaseStale();
      return;
    }
    const arriving = this.#arriving;
    const stored = arriving?.commit();
    this.#arriving = undefined;
    if (arriving && !stored) this.#recordLoss(arriving, 'not-kept');
    if (stored) this.#takeFlight()?.end(STORED);
    this.#handOver();
    this.#live?.end(stored && this.#bodyOf(stored));
    this.#releaseStale();
  }

  onAbort(): void {
    this.#watch?.stop();
    this.#fill?.abort();
    this.#arriving?.discard();
    this.#arriving = undefined;
    this.#releaseStale();
    this.#handOver();
    this.#live?.abort();
  }

  onFailure(exchange: Exchange, status: number): boolean {
    const { stale } = this.#fetch;
    if (!stale || this.#fetch.isBackground) return false;
    const { serveOnOriginDown = true } = this.#fetch.request.plan.policy;
    if (serveOnOriginDown && this.#serveInstead(exchange, stale)) return true;
    // RFC 9111 §5.2.2.2: a disconnected cache responds with 504 instead of a response that it must not use.
    if (!stale.response.terms.mustRevalidate || status === 504) return false;
    exchange.refuse(504, 'the cached response must be revalidated, but the backend is unavailable');
    return true;
  }

  wantsRest(): boolean {
    this.#hasNoClient = true;
    if (this.#watch?.isSlow === true) return false;
    this.#fill?.leave();
    if (this.#fill) return this.#fill.isStoring;
    return (
      this.#arriving !== undefined ||
      this.#fetch.isBackground ||
      (this.#flight ?? this.#live)?.isAwaited === true
    );
  }

  #isError(status: number): boolean {
    return (this.#fetch.request.plan.policy.staleIfErrorCodes ?? ERRORS).includes(status);
  }

  #arrive(
    exchange: Exchange,
    head: ResponseHead,
    { tags, nowMs }: { readonly tags: readonly string[]; readonly nowMs: number },
  ): TapVerdict {
    const { isBackground, reason, request } = this.#fetch;
    const terms = { tags, requestedAtMs: this.#requestedAtMs, receivedAtMs: nowMs, since: this.#since };
    const arriving = ArrivingResponse.begin(request, exchange, head, terms);
    if (typeof arriving === 'string') return this.#pass(exchange, head, arriving);
    this.#arriving = arriving;
    if (head.contentLength < 0) this.#watchBody();
    const fill = arriving.needsFile(0) ? this.#beginFill(exchange, arriving) : undefined;
    if (isBackground) return SWALLOW;
    // The client already has this version, so it receives only the head. The body is still written to the store.
    const { conditions } = this.#fetch;
    if (head.status === 200 && isNotModified(conditions, arriving.description, nowMs)) {
      toNotModified(head, request.plan.codings !== undefined);
      this.#hasNoClient = true;
    }
    this.#mark(exchange, head, { status: 'kmiss', cacheStatus: storedStatusOf(reason, head.status) });
    if (!fill) return this.#share(exchange, head, arriving.description) ? SWALLOW : RELAY;
    if (this.#hasNoClient) return RELAY;
    fill.respond(head);
    return SWALLOW;
  }

  #beginFill(exchange: Exchange, arriving: ArrivingResponse): FileFill {
    this.#arriving = undefined;
    return (this.#fill = arriving.toFile(exchange, {
      onShared: () => this.#takeFlight()?.end(STORED),
      onRefused: (refusal) => {
        this.#watch?.stop();
        this.#recordLoss(arriving, refusal);
        this.#takeFlight()?.end(ALONE);
        this.#dropIfUnwanted();
      },
    }));
  }

  /** Continues a body of unknown length on disk. */
  #spill(exchange: Exchange, arriving: ArrivingResponse): void {
    if (arriving.isDownload) {
      this.#watch?.stop();
      this.#watch = undefined;
    }
    const fill = this.#beginFill(exchange, arriving);
    if (!this.#hasNoClient) fill.divert(arriving.written);
  }

  /** Relays a response that is not stored. */
  #pass(exchange: Exchange, head: ResponseHead, refusal: string): TapVerdict {
    const { isBackground, reason } = this.#fetch;
    this.#decline(head.status, refusal);
    const cacheStatus = `fwd=${reason}; fwd-status=${head.status}; detail=${refusal}`;
    this.#mark(exchange, head, { status: 'kmiss', cacheStatus });
    const isLong = head.contentLength < 0 || head.contentLength > MAX_DRAINED_BYTES;
    return (isLong && this.#dropIfUnwanted()) || isBackground ? SWALLOW : RELAY;
  }

  #watchBody(): void {
    const { stale, request } = this.#fetch;
    const terms = { hasEndedBefore: stale !== undefined, waitMs: request.plan.policy.collapseWaitMs };
    this.#watch = new OpenBodyWatch(this.#services.timers, terms, {
      onSlow: () => {
        this.#takeFlight()?.end(ENDLESS);
        this.#dropIfUnwanted();
      },
      onEndless: () => {
        this.#stopStoring('stream');
      },
    });
  }

  #stopStoring(refusal: string): void {
    this.#fill?.refuse(refusal);
    const arriving = this.#arriving;
    this.#arriving = undefined;
    this.#watch?.stop();
    arriving?.discard();
    if (arriving) this.#recordLoss(arriving, refusal);
  }

  /** Ends a fetch whose body neither a client nor the store will use. Returns whether it did. */
  #dropIfUnwanted(): boolean {
    if (this.#hasNoClient) this.#exchange?.respondAbort('the response is not stored, and no client reads it');
    return this.#hasNoClient;
  }

  /**
   * Progressive collapsed forwarding: all waiting clients, including the client of this fetch, receive the
   * body while it arrives.
   */
  #share(exchange: Exchange, head: ResponseHead, arriving: ArrivingResponse['description']): boolean {
    const { contentLength: length, status } = head;
    const isProgressive = this.#fetch.request.plan.policy.collapsedForwarding === 'progressive';
    if (!this.#flight || !isProgressive || length <= 0 || status === 304) return false;
    const body = LiveBody.reserve(length, arriving.namespace);
    if (!body) return false;
    this.#live = body;
    body.follow(exchange, head);
    this.#flight.share({ response: { ...arriving, length }, body, since: this.#since });
    return true;
  }

  #bodyOf(stored: StoredObject): StoredBody | undefined {
    const { store } = this.#fetch.request;
    const bytes = store.lease(stored);
    const release = (): void => {
      if (bytes) store.release(stored, bytes);
    };
    if (bytes && stored.placement !== 'disk') return { bytes, release };
    release();
    return undefined;
  }

  #handOver(): void {
    const { isBackground, request } = this.#fetch;
    this.#takeFlight()?.handOver(isBackground ? undefined : request.exchange);
  }

  /** Handles a response that will not be stored. */
  #decline(status: number, refusal: string): void {
    const { request, stale } = this.#fetch;
    // The response is specific to this request, so it says nothing about the stored one or those of waiting requests.
    if (refusal === 'ignored-query') {
      this.#handOver();
      return;
    }
    // A policy is not meant to store errors, and the slice server has already looked at partial responses.
    if (status < 400 && status !== 206) request.plan.record.recordRefusal(refusal);
    // The stored response no longer matches the origin's.
    if (stale && status < 400 && refusal !== 'proxy-no-cache') request.store.remove(stale);
    if (status < 500) this.#takeFlight()?.end(refusal === 'stream' ? ENDLESS : ALONE);
    else this.#handOver();
  }

  /** The stored response is still the current one (RFC 9111 §4.3.4). */
  #renew(exchange: Exchange, stale: StoredObject, head: ResponseHead): TapVerdict {
    const { request, isBackground, conditions } = this.#fetch;
    const nowMs = this.#services.now();
    const times = { requestedAtMs: this.#requestedAtMs, receivedAtMs: nowMs };
    const { response, isWithdrawn } = renewedResponse(request, stale.response, head.fields, times);
    // Another fetch may have replaced it meanwhile; the client gets what was validated.
    const renewal = { stale, response, since: this.#since, codings: request.plan.codings ?? [] };
    const next = renewWithVariants(request.store, renewal) ?? { response };
    if (!isBackground) {
      const result: CacheResult = { status: 'rhit', cacheStatus: 'fwd=stale; fwd-status=304' };
      const hit = hitOf(request, next, { ...result, conditions, nowMs });
      if (!this.#services.hits.serve(exchange, hit, this.#takeStale())) {
        exchange.refuse(502, 'the cached response was evicted during revalidation');
      }
    }
    if (isWithdrawn) {
      for (const object of [stale, next]) request.store.remove(object);
      this.#takeFlight()?.end(ALONE);
    } else {
      this.#takeFlight()?.end(STORED);
    }
    return SWALLOW;
  }

  /** RFC 5861 §4: serves the stored response instead of an error. */
  #serveInstead(exchange: Exchange, stale: StoredObject): boolean {
    const { request, conditions, isBackground } = this.#fetch;
    const nowMs = this.#services.now();
    if (!standsInForError(stale.response, freshnessContext(request, nowMs))) return false;
    if (isBackground) return true;
    const hit = hitOf(request, stale, {
      status: 'hit',
      cacheStatus: 'hit; detail=stale-if-error',
      conditions,
      nowMs,
    });
    if (!this.#services.hits.serve(exchange, hit, this.#takeStale())) return false;
    this.#takeFlight()?.end(STALE);
    return true;
  }

  #mark(exchange: Exchange, head: ResponseHead, result: CacheResult): void {
    if (this.#fetch.isBackground) return;
    const { plan, key, exchange: requested } = this.#fetch.request;
    const uri = this.#arriving?.description.uri ?? plan.keys.uriOf(requested);
    markMiss(exchange, head.fields, result, { plan, uri, key, nowMs: this.#services.now() });
  }

  /** The response head already reported the object as stored, before the failure was known. */
  #recordLoss({ description: { uri, status } }: ArrivingResponse, refusal: string): void {
    const { request, reason } = this.#fetch;
    const { misses, record } = request.plan;
    misses.record(
      uri,
      `fwd=${reason}; fwd-status=${String(status)}; detail=${refusal}`,
      this.#services.now(),
    );
    record.recordRefusal(refusal);
  }

  #releaseStale(): void {
    const lease = this.#takeStale();
    if (lease) this.#fetch.request.store.release(lease.object, lease.body);
  }

  #takeStale(): Lease | undefined {
    const lease = this.#staleLease;
    this.#staleLease = undefined;
    return lease;
  }

  #takeFlight(): Flight | undefined {
    const flight = this.#flight;
    this.#flight = undefined;
    return flight;
  }
}
