/**
 * Copies of a stored body in another content coding: compressed for clients that accept it, or decompressed (`identity`).
 *
 * A variant is an ordinary object under a key of its own. It has the URI, tags and times of its source, so purges, eviction
 * and the second tier treat it like any other. It is used only while its source is the response that it was made from.
 */
import { pipeline, type Transform } from 'node:stream';
import { createGunzip } from 'node:zlib';

import type { ContentCoding } from '../../../shared/ir/http.js';
import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { describeOtherBytes } from '../../pipeline/exchange/compression/compressible-head.js';
import { ENCODERS } from '../../pipeline/exchange/compression/encoders.js';
import { FieldList } from '../../pipeline/exchange/message/fields.js';
import type { CachePlan } from '../cache-plan.js';
import { type FlightTable, STORED } from '../flights/flight-table.js';
import { RecentKeys } from '../keys/recent-keys.js';
import { isGzip, type StoredResponse } from '../stored-response.js';
import { type CacheKey, cacheKeyOf } from '../stores/cache-key.js';
import type { BodyWriter, CacheStore, StoredObject } from '../stores/cache-store.js';
import { MAX_VIEW_BYTES } from '../stores/limits.js';
import { BodyReference, COMPLETE } from '../tiers/files/body-reference.js';

/** `identity` is the decompressed form of a gzip body. */
type VariantCoding = ContentCoding | 'identity';

interface Transcoding {
  readonly store: CacheStore;
  readonly source: StoredObject;
  readonly coding: VariantCoding;
  /** Where the result is stored. */
  readonly key: CacheKey;
  readonly since: number;
  readonly describe: (length: number) => StoredResponse;
}

const MIB = 1024 * 1024;
/** The working memory of each codec. Input and output are in the store and are not counted here. */
const CODEC_BYTES: Readonly<Record<VariantCoding, number>> = {
  identity: MIB / 4,
  gzip: MIB / 2,
  br: 8 * MIB,
  zstd: 6 * MIB,
};

/**
 * Writes a stored body into the store in another coding, on the thread pool. `failed`: the input is invalid, or the result
 * does not fit. `skipped`: the source is gone or the memory budget is used up, so a later attempt may succeed.
 */
async function transcode(work: Transcoding): Promise<'stored' | 'skipped' | 'failed'> {
  const { store, source, coding, key, since, describe } = work;
  const body = store.hold(source);
  if (!body) return 'skipped';
  const memory = new MemoryLease('compression', source.response.namespace);
  try {
    if (source.placement === 'disk' && new BodyReference(body).state !== COMPLETE) return 'skipped';
    if (!memory.grow(CODEC_BYTES[coding])) return 'skipped';
    const writer = store.begin(key, { length: undefined, since });
    if (!writer) return 'failed';
    const codec = coding === 'identity' ? createGunzip({ chunkSize: 64 * 1024 }) : ENCODERS[coding].stored();
    if (source.placement !== 'disk') codec.end(body);
    // A failure also ends the codec, where `pour` sees it.
    else pipeline(readBody(store, new BodyReference(body)), codec, () => undefined);
    const length = await pour(codec, writer);
    if (length === undefined) return 'failed';
    return writer.commit(describe(length)) ? 'stored' : 'skipped';
  } finally {
    memory.release();
    store.release(source, body);
  }
}

async function* readBody(
  { files }: CacheStore,
  { file: id, offset, available }: BodyReference,
): AsyncIterable<Buffer> {
  const use = files?.acquire(id);
  try {
    const file = await use?.opened;
    for (let at = 0; at < available;) {
      const buffer = Buffer.allocUnsafeSlow(Math.min(MAX_VIEW_BYTES, available - at));
      const length = await file?.read(buffer, offset + at, buffer.length);
      if (!length) throw new Error('the cached body cannot be read');
      at += length;
      yield buffer.subarray(0, length);
    }
  } finally {
    if (use) files?.release(use);
  }
}

/** Returns the number of bytes written, or undefined if the writer was discarded. The store's size limit ends a gzip bomb. */
async function pour(codec: Transform, writer: BodyWriter): Promise<number | undefined> {
  let length = 0;
  try {
    for await (const bytes of codec as AsyncIterable<Buffer>) {
      if (!writer.write(bytes)) return undefined;
      length += bytes.length;
    }
    return length;
  } catch {
    writer.discard();
    return undefined;
  }
}

/** The maximum number of variants that one worker creates at a time. Further hits are compressed per client. */
const MAX_JOBS = 32;
/** The delay before retrying a variant that could not be created. */
const RETRY_MS = 10_000;

type Job = Omit<Transcoding, 'since' | 'describe'>;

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
    if (!key || source.response.length > store.maxObjectBytes || this.#failed.has(key.text, this.#now()))
      return false;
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
  readonly plan: Pick<CachePlan, 'codings' | 'policy'>;
}

/** Gives a revalidated object and its variants their new description. Returns undefined if the object is gone. */
export function renewWithVariants(
  store: CacheStore,
  { stale, response, since, plan: { codings = [], policy } }: Renewal,
): StoredObject | undefined {
  const next = store.replace(stale, response, since, policy);
  if (!next) return undefined;
  for (const coding of isGzip(response) ? (['identity'] as const) : codings) {
    const variant = variantOf(store, stale, coding);
    if (variant)
      store.replace(variant, describeVariant(response, coding, variant.response.length), since, policy);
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
