/**
 * Copies of a stored body in another content coding: compressed for clients that accept it, or decompressed (`identity`).
 *
 * A variant is an ordinary object under a key of its own. It has the URI, tags and times of its source, so purges, eviction
 * and the second tier treat it like any other. It is used only while its source is the response that it was made from.
 */
import type { ContentCoding } from '../../../shared/ir/http.js';
import { describeOtherBytes } from '../../exchange/compression/compressible-head.js';
import { FieldList } from '../../exchange/message/fields.js';
import { type FlightTable, STORED } from '../flights/flight-table.js';
import { RecentKeys } from '../keys/recent-keys.js';
import { isGzip, type StoredResponse } from '../stored-response.js';
import { type CacheKey, cacheKeyOf } from '../stores/cache-key.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';
import { transcode, type VariantCoding } from './transcode.js';

/** The maximum number of variants that one worker creates at a time. Further hits are compressed per client. */
const MAX_JOBS = 32;
/** The delay before retrying a variant that could not be created. */
const RETRY_MS = 10_000;

interface Job {
  readonly store: CacheStore;
  readonly source: StoredObject;
  readonly coding: VariantCoding;
  readonly key: CacheKey;
}

export class EncodedVariants {
  readonly #now: () => number;
  readonly #sharedTable: FlightTable;
  /** The callbacks that wait for each variant that is being created. */
  readonly #jobs = new Map<string, (() => void)[]>();
  readonly #failed = new RecentKeys(RETRY_MS);

  constructor(now: () => number, sharedTable: FlightTable) {
    this.#now = now;
    this.#sharedTable = sharedTable;
  }

  find(store: CacheStore, source: StoredObject, coding: VariantCoding): StoredObject | undefined {
    return variantOf(store, source, coding);
  }

  /**
   * Makes a variant once for all requests and workers, and then calls `done`, also if that failed. Returns false if it cannot
   * be made now.
   */
  create(store: CacheStore, source: StoredObject, coding: VariantCoding, done: () => void): boolean {
    const key = keyOf(source, coding);
    if (!key || this.#failed.has(key.text, this.#now())) return false;
    const waiting = this.#jobs.get(key.text);
    if (waiting) waiting.push(done);
    else if (this.#jobs.size >= MAX_JOBS) return false;
    else this.#start({ store, source, coding, key }, done);
    return true;
  }

  #start(job: Job, done: () => void): void {
    const { key } = job;
    const waiting = [done];
    this.#jobs.set(key.text, waiting);
    const finish = (): void => {
      this.#jobs.delete(key.text);
      // One at a time, so that a fault in one request does not leave the others waiting.
      for (const each of waiting) queueMicrotask(each);
    };
    const claim = this.#sharedTable.claim(key, finish);
    if (!claim) return;
    void this.#make(job).finally(() => {
      claim.end(STORED);
      finish();
    });
  }

  async #make({ store, source, coding, key }: Job): Promise<void> {
    const since = store.moment;
    await loadFromTier(store, key, source.response.uri);
    if (variantOf(store, source, coding)) return;
    const describe = (length: number): StoredResponse => describeVariant(source.response, coding, length);
    const outcome = await transcode({ store, source, coding, key, since, describe });
    if (outcome === 'failed') this.#failed.add(key.text, this.#now());
  }
}

interface Renewal {
  readonly stale: StoredObject;
  readonly response: StoredResponse;
  /** The value of `CacheStore.moment` when the backend request was sent. */
  readonly since: number;
  readonly codings: readonly ContentCoding[];
}

/** Gives a revalidated object and its variants their new description. Returns undefined if the object is gone. */
export function renewWithVariants(
  store: CacheStore,
  { stale, response, since, codings }: Renewal,
): StoredObject | undefined {
  const next = store.replace(stale, response, since);
  if (!next) return undefined;
  for (const coding of isGzip(response) ? (['identity'] as const) : codings) {
    const variant = variantOf(store, stale, coding);
    if (variant) store.replace(variant, describeVariant(response, coding, variant.response.length), since);
  }
  return next;
}

function variantOf(store: CacheStore, source: StoredObject, coding: VariantCoding): StoredObject | undefined {
  const key = keyOf(source, coding);
  const variant = key && store.lookup(key)[0];
  if (!variant) return undefined;
  const { arrivedAtMs, etag, status } = variant.response;
  const { response } = source;
  return arrivedAtMs === response.arrivedAtMs && etag === response.etag && status === response.status
    ? variant
    : undefined;
}

const keys = new WeakMap<StoredObject, Partial<Record<VariantCoding, CacheKey>>>();

/** No part of another key starts with `~`. */
function keyOf(source: StoredObject, coding: VariantCoding): CacheKey | undefined {
  if (!source.key) return undefined;
  let known = keys.get(source);
  if (!known) keys.set(source, (known = {}));
  return (known[coding] ??= cacheKeyOf(`${source.key.text}~${coding}`));
}

/** A compressed variant is sent with the head of its source, so only a decompressed one needs fields. */
function describeVariant(source: StoredResponse, coding: VariantCoding, length: number): StoredResponse {
  const fields = new FieldList(coding === 'identity' ? [...source.fields] : []);
  describeOtherBytes(fields);
  const others = source.selectors.filter(({ name }) => name !== 'accept-encoding');
  const selectors = [{ name: 'accept-encoding', value: coding }, ...others];
  return { ...source, fields: fields.toFlat(), selectors, length };
}

function loadFromTier({ below }: CacheStore, key: CacheKey, uri: string): Promise<unknown> {
  return new Promise((resolve) => {
    if (below?.loadFromTier({ key: key.text, uri }, resolve) !== true) resolve(false);
  });
}
