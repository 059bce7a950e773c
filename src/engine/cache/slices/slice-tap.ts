import type { Exchange, ResponseTap } from '../../exchange/exchange.js';
import type { Fields } from '../../exchange/message/fields.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import type { BodyChunk } from '../../exchange/body/body-chunk.js';
import { SWALLOW, type TapVerdict } from '../../exchange/contracts/step-outcome.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import { type CacheRequest, storabilityOf } from '../cache-request.js';
import { describeResponse } from '../admin/describe-response.js';
import { ALONE, FAILED, type FlightOutcome, STORED } from '../flights/flight-table.js';
import { receiveFields } from '../semantics/received-fields.js';
import { renewedResponse } from '../fetch/renewed-response.js';
import type { StoredResponse } from '../stored-response.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { StoredObject } from '../stores/cache-store.js';
import { putVariantIndex, variantKeyOf } from '../keys/variants.js';
import { ArrivingSlice } from './held-slice.js';
import {
  isSliced,
  sliceKeyOf,
  slicedDescription,
  strongValidatorOf,
  versionOf,
  wholeOf,
} from './sliced-response.js';
import { StoredSlices } from './stored-slices.js';

/** One slice that is requested from the backend. */
export interface SliceFetch {
  readonly request: CacheRequest;
  /** The requested range. Its end may exceed the length of the response. */
  readonly slice: ByteRange;
  /** The sliced response that is being validated. */
  readonly stale: StoredObject | undefined;
  readonly requestedAtMs: number;
  /** The value of `CacheStore.moment` when the backend request was sent. */
  readonly since: number;
}

/** The slice that the backend returned, whether or not there is room to store it. */
export interface FetchedSlice {
  /** The response that the slice is a part of. */
  readonly whole: StoredResponse;
  /** Undefined if the backend only confirmed that the stored response is current. */
  readonly slice: ArrivingSlice | undefined;
}

export interface SliceHandler {
  /** Called as soon as the backend's head arrives, with undefined if no slice is available. */
  onResponse(fetched: FetchedSlice | undefined): void;
  /** Called once, when the slice is stored or the transfer has ended. `onResponse(undefined)` may follow. */
  onEnd(outcome: FlightOutcome): void;
}

/** A slice that is being stored. */
interface Arrival {
  readonly key: CacheKey;
  readonly whole: StoredResponse;
  readonly slice: ArrivingSlice;
}

/** Receives the response to a request for one slice and stores it. */
export class SliceTap implements ResponseTap {
  readonly #fetch: SliceFetch;
  readonly #now: () => number;
  readonly #handler: SliceHandler;
  #tags: readonly string[] = [];
  #isResponded = false;
  #isOver = false;
  #outcome: FlightOutcome = FAILED;
  #arrival: Arrival | undefined;

  constructor(fetch: SliceFetch, now: () => number, handler: SliceHandler) {
    this.#fetch = fetch;
    this.#now = now;
    this.#handler = handler;
  }

  onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    const { plan } = this.#fetch.request;
    this.#tags = receiveFields(plan, head.fields, this.#now());
    if (head.status === 304) {
      this.#outcome = STORED;
      this.#sendResponse(this.#renew(head.fields));
    } else {
      this.#arrival = head.status === 206 ? this.#arrive(exchange, head.fields) : undefined;
      if (this.#arrival) this.#sendResponse(this.#arrival);
      else {
        this.#refuse(head.status);
        // The backend may be sending a whole large body, which is not needed here.
        exchange.respondAbort('the response is not a cacheable slice');
      }
    }
    return SWALLOW;
  }

  onData(chunk: BodyChunk): void {
    if (chunk.length > 0) this.#arrival?.slice.grow(chunk.view());
  }

  onEnd(): void {
    if (this.#arrival?.slice.isComplete === true) {
      this.#store(this.#arrival);
      this.#outcome = STORED;
    }
    this.#end();
  }

  onAbort(): void {
    this.#end();
  }

  onFailure(): boolean {
    return false;
  }

  wantsRest(): boolean {
    return true;
  }

  #sendResponse(fetched: FetchedSlice | undefined): void {
    if (this.#isResponded) return;
    this.#isResponded = true;
    this.#handler.onResponse(fetched);
  }

  #end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#handler.onEnd(this.#outcome);
    this.#sendResponse(undefined);
    if (this.#arrival?.slice.isComplete === false) this.#arrival.slice.break();
  }

  #refuse(status: number): void {
    const { request, stale } = this.#fetch;
    // The stored response no longer matches the origin's.
    if (stale && status < 400) request.store.remove(stale);
    // An error, or a range past the end, does not predict the outcome of the next request.
    this.#outcome = status === 416 || status >= 500 ? FAILED : ALONE;
  }

  /** Undefined if the response is not storable, or is not the requested slice. */
  #arrive(exchange: Exchange, fields: Fields): Arrival | undefined {
    const { request, slice, requestedAtMs } = this.#fetch;
    const range = /^bytes (\d+)-(\d+)\/(\d+)$/.exec(fields.get('content-range') ?? '');
    const [first, last, length] = (range ?? []).slice(1).map(Number);
    if (first !== slice.first || length === undefined || last !== Math.min(slice.last, length - 1))
      return undefined;
    if (length > (request.plan.policy.maxObjectBytes ?? Infinity)) return undefined;
    const receivedAtMs = this.#now();
    // Slices are stored under the same rules as the whole response.
    const terms = storabilityOf(request, { status: 200, fields, receivedAtMs });
    if ('refusal' in terms) {
      request.plan.record.recordRefusal(terms.refusal);
      return undefined;
    }
    fields.remove('content-range');
    const description = describeResponse(fields, {
      uri: request.plan.keys.uriOf(request.exchange),
      status: 200,
      terms,
      tags: this.#tags,
      plan: request.plan,
      requestFields: exchange.request.fields,
      requestedAtMs,
      receivedAtMs,
    });
    const whole = { ...description, length };
    const isAll = first === 0 && last === length - 1;
    if (!isAll && strongValidatorOf(whole) === undefined) return undefined;
    const key = variantKeyOf(request.uriKey, whole.selectors);
    return { key, whole, slice: new ArrivingSlice(first, last - first + 1) };
  }

  #store({ key, whole, slice: { first, body } }: Arrival): void {
    const { store, uriKey } = this.#fetch.request;
    for (const { response } of store.lookup(key).filter(isSliced)) {
      const before = wholeOf(response);
      if (versionOf(before) !== versionOf(whole)) new StoredSlices(store, key, before).remove();
    }
    if (body.length === whole.length) this.#put(key, whole, body);
    else {
      const part = { ...whole, fields: [], selectors: [], length: body.length };
      this.#put(sliceKeyOf(key, whole, { first, last: first + body.length - 1 }), part, body);
      this.#put(key, slicedDescription(whole), EMPTY);
    }
    putVariantIndex(store, uriKey, whole);
    this.#fetch.request.plan.record.recordStored();
  }

  #put(key: CacheKey, response: StoredResponse, body: Buffer): void {
    const expected = { length: body.length, since: this.#fetch.since };
    const writer = this.#fetch.request.store.begin(key, expected);
    if (writer?.write(body) === true) writer.commit(response);
  }

  /** The stored response is still the current version (RFC 9111 §4.3.4). */
  #renew(fields: Fields): FetchedSlice | undefined {
    const { request, stale, requestedAtMs, since } = this.#fetch;
    if (!stale) return undefined;
    const times = { requestedAtMs, receivedAtMs: this.#now() };
    const { response: whole, isWithdrawn } = renewedResponse(request, wholeOf(stale.response), fields, times);
    if (isWithdrawn) request.store.remove(stale);
    else request.store.replace(stale, slicedDescription(whole), since);
    return isWithdrawn ? undefined : { whole, slice: undefined };
  }
}

const EMPTY = Buffer.alloc(0);
