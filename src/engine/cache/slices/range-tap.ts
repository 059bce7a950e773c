import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import { INTERCEPT, type TapVerdict } from '../../pipeline/exchange/steps/step-outcome.js';
import type { Exchange, ResponseSource } from '../../pipeline/exchange/exchange.js';
import { FieldList } from '../../pipeline/exchange/message/fields.js';
import { PlainResponseHead, type ResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { CacheRequest } from '../cache-request.js';
import { type Arrival, describeResponse, ownFieldsOf } from '../fetch/describe-response.js';
import { FetchTap, REVALIDATED } from '../fetch/fetch-tap.js';
import type { Fetch, FetchServices } from '../fetch/fetch.js';
import { ALONE, STORED } from '../flights/flight-table.js';
import { rangesOf } from '../hits/conditional-response.js';
import type { HitOutcome } from '../hits/hit.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import { dateOf } from '../semantics/lifetime.js';
import { isReusable, permitConfirmed, type ServePermit } from '../sharing/serving-gate.js';
import type { Description, Version } from '../stored-response.js';
import type { StoredObject } from '../stores/cache-store.js';
import { SlicedBodySource } from './sliced-body-source.js';
import { sliceBytesOf, slicedDescription, strongValidatorOf, versionOf, wholeOf } from './sliced-response.js';
import { Span } from './span.js';
import { StoredSlices } from './stored-slices.js';

/** What a {@link RangeTap} needs of the slice server. */
export interface SliceHost {
  open(fetch: Fetch, exchange: Exchange, slices: StoredSlices, range: ByteRange): Span;
  /** Responds from the client's own span and the store. Returns false if they lack a part. */
  respondFrom(fetch: Fetch, permit: ServePermit, outcome: HitOutcome, span: Span): boolean;
  /** Fetches the rest of a response that has lost a slice. */
  continuationOf(exchange: Exchange, slices: StoredSlices, rest: ByteRange): ResponseSource | undefined;
  /** Gives up the fetch, and forwards the request as the client made it. */
  startOver(fetch: Fetch): void;
  /** Range requests for the key are forwarded unchanged for a while. */
  stopSlicing(request: CacheRequest): void;
}

export interface RangeTerms {
  /** Aligned to slices. `last` is `Infinity` for an open end. */
  readonly asked: ByteRange;
  /** The stored description that is revalidated or completed. */
  readonly known: StoredObject | undefined;
  /** The status for a client that had some of its bytes in the store. */
  readonly outcome?: HitOutcome | undefined;
}

interface ContentRange extends ByteRange {
  readonly length: number;
}

/** What a client gets out of a part that is not stored. */
interface Excerpt {
  readonly range: ByteRange;
  /** The client gets a 200. */
  readonly isWhole: boolean;
  /** Set if the part lacks some of the range. */
  readonly slices: StoredSlices | undefined;
}

/** Receives the response to a request for consecutive slices. Anything but a part or a 304 is handled like any response. */
export class RangeTap extends FetchTap {
  readonly #host: SliceHost;
  readonly #terms: RangeTerms;

  constructor(fetch: Fetch, services: FetchServices, host: SliceHost, terms: RangeTerms) {
    super(fetch, services, terms.known);
    this.#host = host;
    this.#terms = terms;
  }

  protected override receive(exchange: Exchange, head: ResponseHead, arrival: Arrival): TapVerdict {
    const { known } = this.#terms;
    if (head.status === 206) return this.#receivePart(exchange, head, arrival);
    if (this.#refusesChangedRange(head)) return this.#giveUp(exchange, head, 'status');
    if (!known || head.status !== 304) return super.receive(exchange, head, arrival);
    if (!this.refetchOnMismatch(known, head)) this.#renew(known, arrival);
    return INTERCEPT;
  }

  /** The file has become shorter, or the backend refuses a range that ends after the file. */
  #refusesChangedRange({ status, fields }: ResponseHead): boolean {
    if (status === 416 && this.#terms.known) return true;
    if ((status !== 400 && status !== 416) || this.fetch.isBackground || this.#isUnchanged()) return false;
    // The client's own range starts no earlier, so it would be refused too.
    const length = Number(/^bytes \*\/(\d{1,15})$/.exec(fields.get('content-range') ?? '')?.[1] ?? Infinity);
    return this.#terms.asked.first < length;
  }

  #receivePart(exchange: Exchange, head: ResponseHead, arrival: Arrival): TapVerdict {
    const { asked } = this.#terms;
    const part = contentRangeOf(head);
    if (part?.first !== asked.first || part.last >= part.length)
      return this.#isUnchanged()
        ? this.#passPart(exchange, head, 'status')
        : this.#giveUp(exchange, head, 'status');
    // A backend may limit the length of its parts.
    const isAsked = part.last === Math.min(asked.last, part.length - 1);
    const description = isAsked ? this.#describe(arrival, part) : 'status';
    if (typeof description !== 'string')
      return this.#store(exchange, { ...description, length: part.length }, part, arrival);
    if (this.#isUnchanged()) return this.#passPart(exchange, head, description);
    return this.#trim(exchange, head, part, description);
  }

  /** Slices are stored under the same rules as the whole response. */
  #describe(arrival: Arrival, { length }: ContentRange): Description | CacheReason {
    const { request } = this.fetch;
    if (length > (request.plan.policy.maxObjectBytes ?? Infinity)) return 'size';
    const fields = arrival.fields.toList();
    fields.remove('content-range');
    const description = describeResponse(request, { ...arrival, status: 200, fields });
    if (typeof description === 'string' || length <= sliceBytesOf(request.store)) return description;
    return strongValidatorOf(description) === undefined ? 'status' : description;
  }

  #store(exchange: Exchange, whole: StoredSlices['whole'], part: ByteRange, arrival: Arrival): TapVerdict {
    const { fetch } = this;
    const { request, reason, isBackground, since } = fetch;
    const slices = new StoredSlices(request, whole);
    // A request that finds the description must also find the fetch of its first slice.
    const span = this.#host.open(fetch, exchange, slices, part);
    if (!slices.isOneSlice) slices.describe(since);
    else if (!isReusable(whole, request.plan.policy)) fetch.endFlight(ALONE);
    this.services.flights.recordStored(request, fetch.requestedAtMs);
    const miss = { status: 'kmiss', cacheStatus: `fwd=${reason}; fwd-status=206; stored` } as const;
    const outcome = { ...(this.#terms.outcome ?? miss), ownFields: this.#ownFields(arrival, whole) };
    // Another version has arrived, so the stored slices that the client was to get are of no use.
    if (
      !isBackground &&
      !this.#host.respondFrom(fetch, permitConfirmed({ response: whole }), outcome, span)
    ) {
      this.#host.stopSlicing(request);
      this.#host.startOver(fetch);
    }
    return INTERCEPT;
  }

  /** A revalidation may have preceded this fetch, with cookies of its own. */
  #ownFields({ fields }: Arrival, whole: Description): readonly string[] | undefined {
    const own = [...(this.#terms.outcome?.ownFields ?? []), ...(ownFieldsOf(fields, whole) ?? [])];
    return own.length > 0 ? own : undefined;
  }

  #renew(known: StoredObject, arrival: Arrival): void {
    const { fetch } = this;
    const { request, conditions = new FieldList(), since } = fetch;
    const { response: whole } = this.confirm(known, wholeOf(known.response), arrival, (response) => {
      request.store.replace(known, slicedDescription(response), since, request.plan.policy);
      return undefined;
    });
    fetch.endFlight(STORED);
    if (fetch.hasNoClient) return;
    const permit = permitConfirmed({ response: slicedDescription(whole) });
    const outcome = { ...REVALIDATED, ownFields: ownFieldsOf(arrival.fields, whole) };
    // Missing slices need another backend request, which cannot start before this one has ended.
    queueMicrotask(() => {
      if (request.exchange.closed) return;
      request.exchange.abandonFetch();
      if (!this.services.serve(request, permit, outcome, { conditions, nowMs: arrival.receivedAtMs }))
        this.#host.startOver(fetch);
    });
  }

  /** The backend has got exactly the range that the client asked for. */
  #isUnchanged(): boolean {
    const { conditions } = this.fetch;
    return (
      conditions?.has('if-range') === false && conditions.isExactly('range', rangeFieldOf(this.#terms.asked))
    );
  }

  #passPart(exchange: Exchange, head: ResponseHead, refusal: CacheReason): TapVerdict {
    this.#host.stopSlicing(this.fetch.request);
    return this.pass(exchange, head, refusal);
  }

  /** Sends the client its range out of a part that is not stored. A link or a cookie may be valid for only one request. */
  #trim(exchange: Exchange, head: ResponseHead, part: ContentRange, refusal: CacheReason): TapVerdict {
    const { fetch, services } = this;
    const excerpt = this.#excerptOf(head, part);
    if (!excerpt) return this.#giveUp(exchange, head, refusal);
    const { range, isWhole, slices } = excerpt;
    this.#host.stopSlicing(fetch.request);
    this.decline(exchange, head, refusal);
    if (fetch.hasNoClient || this.respondsNotModified(exchange, head)) {
      exchange.abandonFetch();
      return INTERCEPT;
    }
    const length = range.last - range.first + 1;
    const fields = head.fields.toList();
    if (isWhole) fields.remove('content-range');
    else fields.set('content-range', `bytes ${range.first}-${range.last}/${part.length}`);
    new FieldList([...(this.#terms.outcome?.ownFields ?? [])]).forEach((name, value) => {
      if (!head.fields.has(name)) fields.add(name, value);
    });
    fields.set('content-length', String(length));
    const span = new Span(fetch, services, exchange, {
      range: part,
      slices: undefined,
      onWithdrawn: () => undefined,
    });
    const continueWith = (rest: ByteRange): ResponseSource | undefined =>
      slices && this.#host.continuationOf(exchange, slices, rest);
    const origins = { slices, span, ownsSpan: true, continueWith };
    new SlicedBodySource(exchange, origins, {
      head: new PlainResponseHead(isWhole ? 200 : 206, fields, length),
      parts: [range],
    }).resume();
    return INTERCEPT;
  }

  /** Returns undefined unless the part, together with the stored slices, has all that the client wants. */
  #excerptOf({ fields }: ResponseHead, part: ContentRange): Excerpt | undefined {
    const { conditions = new FieldList() } = this.fetch;
    const nowMs = this.services.now();
    const version = {
      length: part.length,
      etag: fields.get('etag'),
      lastModified: fields.get('last-modified'),
      dateMs: dateOf(fields, nowMs),
    };
    const ranges = rangesOf(version, { conditions, nowMs }, 'GET');
    const [range, ...others] = ranges ?? [{ first: 0, last: part.length - 1 }];
    if (!range || others.length > 0) return undefined;
    if (contains(part, range)) return { range, isWhole: !ranges, slices: undefined };
    const slices = this.#permittedSlices(version);
    if (!slices) return undefined;
    return contains(part, slices.missingOf(range) ?? part) ? { range, isWhole: !ranges, slices } : undefined;
  }

  /** The slices that this fetch was to complete, if they are of this version. */
  #permittedSlices(version: Version): StoredSlices | undefined {
    const { known, outcome } = this.#terms;
    const whole = known && outcome && wholeOf(known.response);
    return whole && versionOf(whole) === versionOf(version)
      ? new StoredSlices(this.fetch.request, whole)
      : undefined;
  }

  /** The response is of no use to the store or the client. */
  #giveUp(exchange: Exchange, head: ResponseHead, refusal: CacheReason): TapVerdict {
    const { fetch } = this;
    this.#host.stopSlicing(fetch.request);
    if (head.status === 416 && this.stale) fetch.request.store.remove(this.stale);
    this.decline(exchange, head, refusal);
    if (fetch.hasNoClient) exchange.abandonFetch();
    else this.#host.startOver(fetch);
    return INTERCEPT;
  }
}

function contains(outer: ByteRange, inner: ByteRange): boolean {
  return outer.first <= inner.first && inner.last <= outer.last;
}

export function rangeFieldOf({ first, last }: ByteRange): string {
  return `bytes=${first}-${last === Infinity ? '' : last}`;
}

function contentRangeOf({ fields }: ResponseHead): ContentRange | undefined {
  const match = /^bytes (\d{1,15})-(\d{1,15})\/(\d{1,15})$/.exec(fields.get('content-range') ?? '');
  const [first, last, length] = (match ?? []).slice(1).map(Number);
  return first === undefined || last === undefined || length === undefined || last < first
    ? undefined
    : { first, last, length };
}
