import { MemoryLease } from '../../../shared/util/memory-budget.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import { type CacheRequest, freshnessContext, hasTried, hitOf, withAttempt } from '../cache-request.js';
import type { CacheResult } from '../cache-result.js';
import { conditionalResponse, rangesOf } from '../hits/conditional-response.js';
import { HitHeads } from '../hits/hit-heads.js';
import { RecentKeys } from '../keys/recent-keys.js';
import type { StoredResponse } from '../stored-response.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';
import { standsInForError } from '../semantics/usability.js';
import { variantKeyOf } from '../keys/variants.js';
import { ELSEWHERE, SliceFetches, type SliceFetchServices, type WantedSlice } from './slice-fetches.js';
import type { FetchedSlice } from './slice-tap.js';
import type { ArrivingSlice, HeldSlice } from './held-slice.js';
import { SlicedBodySource, type SliceSource } from './sliced-body-source.js';
import { isSliced, sliceAt, sliceBytesOf, sliceKeyOf, versionOf, wholeOf } from './sliced-response.js';
import { StoredSlices } from './stored-slices.js';

/** How long range requests are passed to the backend for a resource that cannot be sliced. */
const UNSLICED_MS = 60_000;
/**
 * With more slice fetches in flight, or no room for a slice in the memory budget, new requests are forwarded unchanged.
 */
const MAX_FETCHES = 128;

interface SliceServices extends SliceFetchServices {
  /** Restarts the request as if it had just arrived. */
  readonly again: (request: CacheRequest) => void;
  /** Forwards the request to the backend unchanged. */
  readonly forward: (request: CacheRequest) => void;
}

/**
 * Serves responses from slices and fetches the missing ones, each once however many requests wait for it.
 * Parts that a client skips are not fetched.
 */
export class SliceServer {
  readonly #services: SliceServices;
  readonly #heads = new HitHeads();
  readonly #fetches: SliceFetches;
  readonly #unsliced = new RecentKeys(UNSLICED_MS);

  constructor(services: SliceServices) {
    this.#services = services;
    this.#fetches = new SliceFetches(services, ({ text }) => {
      this.#unsliced.add(text, services.now());
    });
  }

  /**
   * Whether a GET without a fresh response is served from slices: `stored` is sliced, or the request has a
   * range with a start offset.
   */
  admits(request: CacheRequest, stored: StoredObject | undefined): boolean {
    const { fields } = request.exchange.request;
    const isWanted = stored
      ? isSliced(stored)
      : firstByteOf(fields.get('range')) !== undefined && !fields.has('if-range');
    return isWanted && this.#mayFetch(request);
  }

  #mayFetch({ key, store, plan }: CacheRequest): boolean {
    if (sliceBytesOf(store) === 0 || this.#fetches.size >= MAX_FETCHES) return false;
    if (this.#unsliced.has(key.text, this.#services.now())) return false;
    const memory = new MemoryLease('ranges', plan.namespace);
    const hasRoom = memory.grow(sliceBytesOf(store));
    memory.release();
    return hasRoom;
  }

  /**
   * Serves a usable sliced response. With `isStale`, it also revalidates it in the background. Returns false
   * if a part would have to be fetched and cannot be now.
   */
  serve(request: CacheRequest, stored: StoredObject, isStale: boolean): boolean {
    const whole = wholeOf(stored.response);
    const result = this.#resultOf(request, whole);
    if (result.status !== 'hit' && this.#loadFromTier(request, whole)) return true;
    if (result.status !== 'hit' && !this.#mayFetch(request)) return false;
    if (isStale) this.#fetches.fetch(request, this.#firstSlice(request, stored), () => undefined);
    this.#sendResponse(request, { whole, slice: undefined }, result);
    return true;
  }

  /** Looks in the second tier before the head is sent, so that the head can say whether this is a hit. */
  #loadFromTier(request: CacheRequest, whole: StoredResponse): boolean {
    const { exchange, store, key } = request;
    if (exchange.request.method === 'HEAD' || hasTried(request, 'recall-slices')) return false;
    return slicesOf(request, whole).loadFromTier(this.#wanted(request, whole), (isFound) => {
      const loadedFromTier = { key: key.text, from: isFound ? store.below?.name : undefined };
      if (!exchange.closed)
        this.#services.again({ ...withAttempt(request, 'recall-slices'), loadedFromTier });
    });
  }

  /** Fetches the first requested slice, and validates `stale` with the same request. */
  begin(request: CacheRequest, stale: StoredObject | undefined): void {
    const { exchange } = request;
    this.#fetches.fetch(request, this.#firstSlice(request, stale), (fetched) => {
      if (exchange.closed) return;
      if (fetched === ELSEWHERE) {
        this.#services.again(request);
        return;
      }
      if (!fetched) {
        if (!stale || !this.#standsIn(request, stale)) this.#services.forward(request);
        return;
      }
      const result: CacheResult = fetched.slice
        ? { status: 'kmiss', cacheStatus: `fwd=${stale ? 'stale' : 'uri-miss'}; fwd-status=206; stored` }
        : { status: 'rhit', cacheStatus: 'fwd=stale; fwd-status=304' };
      this.#sendResponse(request, fetched, result);
    });
  }

  #firstSlice(request: CacheRequest, stale: StoredObject | undefined): WantedSlice {
    const offset = stale
      ? this.#wanted(request, wholeOf(stale.response))[0]?.first
      : firstByteOf(request.exchange.request.fields.get('range'));
    return { slice: sliceAt(offset ?? 0, sliceBytesOf(request.store)), stale, key: request.key };
  }

  /** RFC 5861 §4: serves the stored response if the backend fails and stale-if-error allows it. */
  #standsIn(request: CacheRequest, stale: StoredObject): boolean {
    const nowMs = this.#services.now();
    if (this.#unsliced.has(request.key.text, nowMs)) return false;
    if (!standsInForError(stale.response, freshnessContext(request, nowMs))) return false;
    const result = { status: 'hit', cacheStatus: 'hit; detail=stale-if-error' } as const;
    this.#sendResponse(request, { whole: wholeOf(stale.response), slice: undefined }, result);
    return true;
  }

  #sendResponse(request: CacheRequest, { whole, slice }: FetchedSlice, result: CacheResult): void {
    const { exchange } = request;
    const { fields: conditions, method } = exchange.request;
    const hit = hitOf(request, { response: whole }, { ...result, conditions, nowMs: this.#services.now() });
    const all = method === 'HEAD' ? [] : [{ first: 0, last: whole.length - 1 }];
    const form = conditionalResponse(this.#heads, whole, hit, method) ?? {
      head: this.#heads.full(whole, hit),
      parts: all,
    };
    exchange.cacheResult = result.status;
    new SlicedBodySource(exchange, this.#sourceOf(request, whole, slice), form).resume();
  }

  /** `arriving` is a slice that is still being received, and may not fit in the store. */
  #sourceOf(request: CacheRequest, whole: StoredResponse, arriving: ArrivingSlice | undefined): SliceSource {
    const { store } = request;
    const key = variantKeyOf(request.uriKey, whole.selectors);
    let current = arriving;
    /** The start of the slice that was last looked up in the second tier. */
    let loadedFromTierAt = -1;
    return {
      take: (offset, done) => {
        const slice = sliceAt(offset, sliceBytesOf(store), whole.length);
        const isCurrent = current?.first === slice.first;
        if (isCurrent && current?.isComplete === false) return current;
        const sliceKey = sliceKeyOf(key, whole, slice);
        const [object] = store.lookup(sliceKey);
        const body = object && store.lease(object);
        if (body) return leased(store, object, { first: slice.first, body });
        // There was no room to store the slice.
        if (isCurrent) return current;
        const isNew = loadedFromTierAt !== slice.first;
        loadedFromTierAt = slice.first;
        const retry = (): void => {
          done(true);
        };
        if (isNew && slicesOf(request, whole).loadFromTier([slice], retry)) return undefined;
        this.#fetches.fetch(request, { slice, stale: undefined, key: sliceKey }, (fetched) => {
          if (fetched === ELSEWHERE) {
            done(true);
            return;
          }
          const isSame = fetched && versionOf(fetched.whole) === versionOf(whole);
          // The version has changed, or each endpoint has its own version. Slices of different versions cannot be
          // combined.
          if (fetched && !isSame) this.#unsliced.add(request.key.text, this.#services.now());
          current = isSame ? fetched.slice : undefined;
          done(current !== undefined);
        });
        return undefined;
      },
      startOver: () => {
        this.#services.forward(request);
      },
    };
  }

  /** Reports how much of the requested range is stored. */
  #resultOf(request: CacheRequest, whole: StoredResponse): CacheResult {
    const coverage = slicesOf(request, whole).coverageOf(this.#wanted(request, whole));
    const from = request.loadedFromTier?.from;
    if (coverage === 'all')
      return { status: 'hit', cacheStatus: from === undefined ? 'hit' : `hit; detail=${from}` };
    return {
      status: coverage === 'some' ? 'phit' : 'rmiss',
      cacheStatus: 'fwd=partial; fwd-status=206; stored',
    };
  }

  #wanted({ exchange }: CacheRequest, whole: StoredResponse): readonly ByteRange[] {
    const { fields: conditions, method } = exchange.request;
    const ranges = rangesOf(whole, { conditions, nowMs: this.#services.now() }, method);
    return ranges ?? [{ first: 0, last: whole.length - 1 }];
  }
}

function slicesOf({ store, uriKey }: CacheRequest, whole: StoredResponse): StoredSlices {
  return new StoredSlices(store, variantKeyOf(uriKey, whole.selectors), whole);
}

function leased(
  store: CacheStore,
  object: StoredObject,
  { first, body }: { readonly first: number; readonly body: Buffer },
): HeldSlice {
  const release = (): void => {
    store.release(object, body);
  };
  return {
    first,
    body,
    available: body.length,
    isArriving: false,
    isBroken: false,
    whenMore: () => undefined,
    release,
  };
}

/**
 * The start of a range with an explicit start. A suffix range cannot be located while the length is unknown.
 */
function firstByteOf(range: string | undefined): number | undefined {
  const first = /^bytes=(\d{1,15})-/i.exec(range ?? '')?.[1];
  return first === undefined ? undefined : Number(first);
}
