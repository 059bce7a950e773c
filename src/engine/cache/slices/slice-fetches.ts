import { MemoryLease } from '../../../shared/util/memory-budget.js';
import type { BackgroundFetcher } from '../../exchange/contracts/response-cache.js';
import type { PlainRequestHead } from '../../exchange/message/heads.js';
import { addValidators, type CacheRequest, unconditionalGet } from '../cache-request.js';
import { ALONE, type FlightOutcome, type FlightTable, STORED } from '../flights/flight-table.js';
import { claimAmongReplicas, mayAwaitReplicas } from '../flights/replica-flight.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import { type CacheKey, cacheKeyOf } from '../stores/cache-key.js';
import type { StoredObject } from '../stores/cache-store.js';
import type { EndFetch } from '../tiers/lower-tier.js';
import { type FetchedSlice, SliceTap } from './slice-tap.js';

export interface SliceFetchServices {
  readonly now: () => number;
  readonly background: BackgroundFetcher;
  readonly sharedTable: FlightTable;
}

export interface WantedSlice {
  readonly slice: ByteRange;
  /** The sliced response that the same request validates. */
  readonly stale: StoredObject | undefined;
  /** The key of the slice, or that of the response while its current version is unknown. */
  readonly key: CacheKey;
}

/** Another thread or replica has fetched the slice, so the store has to be checked. */
export const ELSEWHERE = 'elsewhere';
type SliceCallback = (fetched: FetchedSlice | typeof ELSEWHERE | undefined) => void;

/** A slice that was requested from the backend and is not in the store yet. */
class OpenFetch {
  readonly #waiting: SliceCallback[] = [];
  #fetched: FetchedSlice | undefined;

  join(onFetched: SliceCallback): void {
    if (this.#fetched) onFetched(this.#fetched);
    else this.#waiting.push(onFetched);
  }

  readonly notify: SliceCallback = (fetched) => {
    if (fetched !== ELSEWHERE) this.#fetched = fetched;
    for (const each of this.#waiting.splice(0)) each(fetched);
  };
}

/** Makes one backend request for all concurrent requests for a slice, in all workers and in all replicas that share Redis. */
export class SliceFetches {
  readonly #services: SliceFetchServices;
  readonly #onUnsliceable: (key: CacheKey) => void;
  readonly #open = new Map<string, OpenFetch>();

  constructor(services: SliceFetchServices, onUnsliceable: (key: CacheKey) => void) {
    this.#services = services;
    this.#onUnsliceable = onUnsliceable;
  }

  get size(): number {
    return this.#open.size;
  }

  fetch(request: CacheRequest, wanted: WantedSlice, onFetched: SliceCallback): void {
    // Other clients may come to depend on the fetch, so a request that may yet be refused starts none.
    if (!wanted.stale && request.exchange.awaitChecks(this.fetch.bind(this, request, wanted, onFetched)))
      return;
    // A request that needs the bytes cannot share a revalidation, which may return only a 304.
    const name = `${request.key.text}/${wanted.stale ? 'validated' : 'fetched'}/${wanted.slice.first}`;
    const known = this.#open.get(name);
    const fetch = known ?? new OpenFetch();
    fetch.join(onFetched);
    if (known) return;
    this.#open.set(name, fetch);
    const forget = (outcome: FlightOutcome): void => {
      this.#open.delete(name);
      if (outcome === ALONE) this.#onUnsliceable(request.key);
    };
    const claim = this.#services.sharedTable.claim(cacheKeyOf(name), (outcome) => {
      forget(outcome);
      fetch.notify(outcome === ALONE ? undefined : ELSEWHERE);
    });
    if (!claim) return;
    // The client may have left, with its request, when the other replicas have been consulted.
    const head = sliceRequest(request, wanted);
    const proceed = (end?: EndFetch | 'found'): void => {
      const onEnd = (outcome: FlightOutcome): void => {
        forget(outcome);
        claim.end(outcome);
        if (end !== 'found') end?.(outcome === ALONE);
      };
      if (end === 'found') {
        onEnd(STORED);
        fetch.notify(ELSEWHERE);
      } else this.#send(request, { ...wanted, head }, { onResponse: fetch.notify, onEnd });
    };
    const claiming = claimSlice(request, name, wanted);
    if (claiming) void claiming.then(proceed);
    else proceed();
  }

  #send(
    request: CacheRequest,
    { slice, stale, head }: WantedSlice & { readonly head: PlainRequestHead },
    {
      onResponse,
      onEnd,
    }: { readonly onResponse: SliceCallback; readonly onEnd: (outcome: FlightOutcome) => void },
  ): void {
    const { now, background } = this.#services;
    // A response that has started needs its slices, even if the memory budget is now exhausted.
    const memory = new MemoryLease('ranges', request.plan.namespace);
    memory.force(slice.last - slice.first + 1);
    const what = { request, slice, stale, requestedAtMs: now(), since: request.store.moment };
    const tap = new SliceTap(what, now, {
      onResponse,
      onEnd: (outcome) => {
        memory.release();
        onEnd(outcome);
      },
    });
    background.fetch(request.exchange, head, tap);
  }
}

/** Another replica has done the work if something newer appears under the key. */
function claimSlice(
  request: CacheRequest,
  name: string,
  { key, stale }: WantedSlice,
): ReturnType<typeof claimAmongReplicas> {
  if (!mayAwaitReplicas(request, stale)) return undefined;
  const newestMs = (): number =>
    Math.max(-1, ...request.store.lookup(key).map(({ response }) => response.arrivedAtMs));
  const beforeMs = newestMs();
  return claimAmongReplicas(request, { name, key, isSatisfied: () => newestMs() > beforeMs });
}

function sliceRequest({ exchange }: CacheRequest, { slice, stale }: WantedSlice): PlainRequestHead {
  const head = unconditionalGet(exchange);
  head.fields.set('range', `bytes=${slice.first}-${slice.last}`);
  if (stale) addValidators(head.fields, stale.response, exchange);
  return head;
}
