import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { FileFill } from '../disk/file-fill.js';
import { ALONE, ENDLESS, STORED } from '../flights/flight-table.js';
import { LiveBody, type StoredBody } from '../flights/live-body.js';
import { putVariantIndex, variantKeyOf } from '../keys/variants.js';
import { isReusable } from '../sharing/serving-gate.js';
import { strongValidatorOf } from '../slices/sliced-response.js';
import type { Description } from '../stored-response.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { StoredObject } from '../stores/cache-store.js';
import { ArrivingResponse } from './arriving-response.js';
import { OpenBodyWatch } from './endless-responses.js';
import type { Fetch, FetchServices } from './fetch.js';
import { type ProgressHandler, ProgressWatch } from './progress-watch.js';

/** A larger body does not fit into socket buffers, so a slow client would pace it, and a second copy of it is costly. */
const LARGE_BYTES = 256 * 1024;

interface FillTerms {
  readonly description: Description;
  /** -1 if it is not known in advance. */
  readonly contentLength: number;
  /** An earlier response for the same key is stored. */
  readonly isRefill: boolean;
}

/** Stores the body of a response while it arrives, in memory or on disk, and keeps the waiting requests informed. */
export class BodyFill implements ProgressHandler {
  readonly #fetch: Fetch;
  readonly #services: FetchServices;
  readonly #exchange: Exchange;
  readonly #terms: FillTerms;
  #arriving: ArrivingResponse | undefined;
  /** Replaces `#arriving` for a body that is written to disk. */
  #file: FileFill | undefined;
  /** For clients that receive the body at their own pace while it arrives. */
  #live: LiveBody | undefined;
  /** Set while a body of unknown length may be endless. */
  #openBody: OpenBodyWatch | undefined;
  /** Set for every other body. */
  #progress: ProgressWatch | undefined;
  #releaseClaim: (() => void) | undefined;

  private constructor(fetch: Fetch, services: FetchServices, exchange: Exchange, terms: FillTerms) {
    this.#fetch = fetch;
    this.#services = services;
    this.#exchange = exchange;
    this.#terms = terms;
  }

  /** Starts storing the response, or returns why it is not stored. */
  static begin(
    fetch: Fetch,
    services: FetchServices,
    exchange: Exchange,
    terms: FillTerms,
  ): BodyFill | CacheReason {
    const { request, since } = fetch;
    const { description, contentLength } = terms;
    const fill = new BodyFill(fetch, services, exchange, terms);
    if (contentLength > LARGE_BYTES && !fill.#claim()) return 'in-progress';
    fill.#arriving = ArrivingResponse.begin(request, description, { contentLength, since });
    if (!fill.#arriving) {
      fill.#stopWatching();
      return 'size';
    }
    if (contentLength < 0) fill.#watchOpenBody();
    else fill.#watchProgress();
    if (fill.#arriving.needsFile(0)) fill.#beginFile(fill.#arriving);
    if (!isReusable(description, request.plan.policy)) fetch.endFlight(ALONE);
    return fill;
  }

  get isBehind(): boolean {
    return this.#file?.isBehind === true;
  }

  get isStoring(): boolean {
    return this.#file ? this.#file.isStoring : this.#arriving !== undefined;
  }

  get isPaused(): boolean {
    return this.#file ? this.#file.isBehind : this.#isPacedByClient && this.#exchange.isHeldUp;
  }

  get #isPacedByClient(): boolean {
    return !this.#file && !this.#live && !this.#fetch.hasNoClient;
  }

  /** Sends the response to the client of the fetch, if it has one. Returns false if the exchange should relay it instead. */
  respond(head: ResponseHead): boolean {
    const { flight, hasNoClient } = this.#fetch;
    if (this.#file && !hasNoClient) this.#file.respond(head);
    else if (flight && !hasNoClient) this.#respondLive(head);
    const announcement = { response: this.#terms.description, publishVariant: () => this.#publishVariant() };
    this.#fetch.flight?.announce(announcement, this.#isPacedByClient);
    return !this.#isPacedByClient;
  }

  write(chunk: BodyChunk): void {
    this.#progress?.progress();
    if (this.#arriving?.needsFile(chunk.length) === true) this.#spill(this.#arriving);
    this.#file?.write(chunk.view());
    this.#live?.push(chunk);
    if (this.#arriving?.write(chunk) !== false) return;
    this.#stopStoring('size');
    this.#fetch.endFlight(ALONE);
    if (!this.#live && !chunk.last) this.#dropIfUnwanted();
  }

  end(): void {
    this.#stopWatching();
    if (this.#file) {
      this.#file.end();
      return;
    }
    const arriving = this.#arriving;
    const stored = arriving?.commit();
    this.#arriving = undefined;
    if (arriving && !stored) this.#recordLoss('not-kept');
    if (stored) this.#shared();
    this.#fetch.handOver();
    this.#live?.end(stored && this.#bodyOf(stored));
  }

  abort(): void {
    this.#stopWatching();
    this.#file?.abort();
    this.#arriving?.discard();
    this.#arriving = undefined;
    this.#live?.abort();
  }

  /** The client of the fetch has left. Returns whether the fetch continues. */
  wantsRest(): boolean {
    if (this.#openBody?.isSlow === true) return false;
    this.#file?.leave();
    return this.isStoring || (!this.#file && this.#live?.isAwaited === true);
  }

  /** The backend has stopped sending. Its own client keeps waiting, as it would without the cache. */
  onStall(): void {
    this.#release();
    this.#fetch.handOver();
    // With a strong validator, the clients that read along can get the rest from the backend.
    if (this.#file && strongValidatorOf(this.#terms.description) !== undefined) this.#stopStoring('stalled');
    else this.#file?.unshare();
  }

  onDead(): void {
    this.#live?.abortAllBut(this.#exchange);
    this.#stopStoring('stalled');
    this.#dropIfUnwanted();
  }

  /** One key has one fill. A fetch that was not collapsed does not store a second copy, unless it demands a newer one. */
  #claim(): boolean {
    const { request, flight, reason } = this.#fetch;
    const key = variantKeyOf(request.uriKey, this.#terms.description.selectors);
    this.#releaseClaim = this.#services.flights.claimFill(key);
    return (
      this.#releaseClaim !== undefined || flight !== undefined || reason === 'request' || reason === 'bypass'
    );
  }

  #release(): void {
    this.#releaseClaim?.();
    this.#releaseClaim = undefined;
  }

  #shared(): void {
    this.#services.flights.recordStored(this.#fetch.request, this.#fetch.requestedAtMs);
    this.#fetch.endFlight(STORED);
  }

  #publishVariant(): CacheKey | undefined {
    const { store, key, uriKey } = this.#fetch.request;
    const { description, isRefill } = this.#terms;
    // The index would replace the stale response, which is still needed if this fetch fails.
    if (key !== uriKey || isRefill || description.selectors.length === 0) return undefined;
    putVariantIndex(store, uriKey, description);
    return variantKeyOf(uriKey, description.selectors);
  }

  /** Frees the fetch from the pace of its client. With progressive collapsing, the waiting clients read along too. */
  #respondLive(head: ResponseHead): void {
    const { request, flight, since } = this.#fetch;
    const { description, contentLength: length } = this.#terms;
    const isProgressive = request.plan.policy.collapsedForwarding === 'progressive';
    if (length <= (isProgressive ? 0 : LARGE_BYTES)) return;
    const body = LiveBody.reserve(length, description.namespace);
    if (!body) return;
    this.#live = body;
    body.follow(this.#exchange, head);
    if (isProgressive) flight?.share({ response: { ...description, length }, body, since });
  }

  #beginFile(arriving: ArrivingResponse): FileFill {
    this.#arriving = undefined;
    return (this.#file = arriving.toFile(this.#exchange, {
      onShared: () => {
        this.#shared();
      },
      onRefused: (refusal) => {
        this.#stopWatching();
        this.#recordLoss(refusal);
        this.#fetch.endFlight(ALONE);
        this.#dropIfUnwanted();
      },
    }));
  }

  /** Continues a body of unknown length on disk. */
  #spill(arriving: ArrivingResponse): void {
    if (arriving.isDownload) {
      this.#openBody?.stop();
      this.#openBody = undefined;
      this.#watchProgress();
    }
    const file = this.#beginFile(arriving);
    if (!this.#fetch.hasNoClient) file.divert(arriving.written);
  }

  #watchProgress(): void {
    const { collapseWaitMs } = this.#fetch.request.plan.policy;
    this.#progress = new ProgressWatch(this.#services.timers, this, collapseWaitMs);
    this.#progress.progress();
  }

  #watchOpenBody(): void {
    const terms = {
      hasEndedBefore: this.#terms.isRefill,
      waitMs: this.#fetch.request.plan.policy.collapseWaitMs,
    };
    this.#openBody = new OpenBodyWatch(this.#services.timers, terms, {
      onSlow: () => {
        this.#fetch.endFlight(ENDLESS);
        this.#dropIfUnwanted();
      },
      onEndless: () => {
        this.#stopStoring('stream');
      },
    });
  }

  #stopWatching(): void {
    this.#openBody?.stop();
    this.#progress?.stop();
    this.#progress = undefined;
    this.#release();
  }

  #stopStoring(refusal: CacheReason): void {
    this.#file?.refuse(refusal);
    const arriving = this.#arriving;
    this.#arriving = undefined;
    this.#stopWatching();
    arriving?.discard();
    if (arriving) this.#recordLoss(refusal);
  }

  /** Ends a fetch whose body neither a client nor the store will use. */
  #dropIfUnwanted(): void {
    if (this.#fetch.hasNoClient) this.#exchange.abandonFetch();
  }

  #bodyOf(stored: StoredObject): StoredBody | undefined {
    const { store } = this.#fetch.request;
    const bytes = store.hold(stored);
    const release = (): void => {
      if (bytes) store.release(stored, bytes);
    };
    if (bytes && stored.placement !== 'disk') return { bytes, release };
    release();
    return undefined;
  }

  /** The response head already reported the object as stored, before the failure was known. */
  #recordLoss(refusal: CacheReason): void {
    const { request, reason } = this.#fetch;
    const { uri, status } = this.#terms.description;
    const { misses, record, namespace } = request.plan;
    misses.record(
      uri,
      `fwd=${reason}; fwd-status=${String(status)}; detail=${refusal}`,
      this.#services.now(),
      namespace,
    );
    record.recordRefusal(refusal);
  }
}
