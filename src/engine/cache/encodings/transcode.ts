import type { Transform } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { ContentCoding } from '../../../shared/ir/http.js';
import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { ENCODERS } from '../../exchange/compression/encoders.js';
import type { StoredResponse } from '../stored-response.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { BodyWriter, CacheStore, StoredObject } from '../stores/cache-store.js';

/** `identity` is the decompressed form of a gzip body. */
export type VariantCoding = ContentCoding | 'identity';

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
export async function transcode(work: Transcoding): Promise<'stored' | 'skipped' | 'failed'> {
  const { store, source, coding, key, since, describe } = work;
  const body = store.lease(source);
  if (!body) return 'skipped';
  const memory = new MemoryLease('compression', source.response.namespace);
  try {
    if (!memory.grow(CODEC_BYTES[coding])) return 'skipped';
    const writer = store.begin(key, { length: undefined, since });
    if (!writer) return 'failed';
    const codec = coding === 'identity' ? createGunzip({ chunkSize: 64 * 1024 }) : ENCODERS[coding].stored();
    const length = await pour(codec.end(body), writer);
    if (length === undefined) return 'failed';
    return writer.commit(describe(length)) ? 'stored' : 'skipped';
  } finally {
    memory.release();
    store.release(source, body);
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
