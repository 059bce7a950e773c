import type { Transform } from 'node:stream';
import * as zlib from 'node:zlib';
import type { ContentCoding } from '../../../../shared/ir/http.js';

const { constants } = zlib;

interface Encoder {
  /**
   * Creates the encoder for one streamed response. It flushes after every chunk, so that streamed events are
   * not delayed. `chunkSize` is the size of its output buffers.
   */
  readonly stream: (chunkSize?: number) => Transform;
  /** The library's operations that flush a stream, and that end it. */
  readonly flush: number;
  readonly finish: number;
  readonly decode: (body: Buffer) => Buffer;
  /** The memory that such a stream takes, with one chunk of input and output. */
  readonly streamBytes: number;
  /** Creates the encoder for a copy that is compressed once and stored in the cache. */
  readonly stored: () => Transform;
}

const KIB = 1024;
const chunkSize = 64 * KIB;

/**
 * Responses that are compressed for one client use the cheapest useful levels. Stored variants use levels that cost two to
 * three times as much; higher ones save under 1 % more. Small windows bound the memory of each stream.
 */
const GZIP = { level: 1 };
const BROTLI = { params: { [constants.BROTLI_PARAM_QUALITY]: 2, [constants.BROTLI_PARAM_LGWIN]: 18 } };
const ZSTD = { params: { [constants.ZSTD_c_compressionLevel]: 1, [constants.ZSTD_c_windowLog]: 18 } };
const STORED_GZIP = { level: 6, chunkSize };
const STORED_BROTLI = {
  params: { [constants.BROTLI_PARAM_QUALITY]: 5, [constants.BROTLI_PARAM_LGWIN]: 20 },
  chunkSize,
};
const STORED_ZSTD = {
  params: { [constants.ZSTD_c_compressionLevel]: 6, [constants.ZSTD_c_windowLog]: 20 },
  chunkSize,
};

export const ENCODERS: Readonly<Record<ContentCoding, Encoder>> = {
  gzip: {
    stream: (chunkSize) => zlib.createGzip({ ...GZIP, chunkSize, flush: constants.Z_SYNC_FLUSH }),
    flush: constants.Z_SYNC_FLUSH,
    finish: constants.Z_FINISH,
    decode: zlib.gunzipSync,
    streamBytes: 512 * KIB,
    stored: () => zlib.createGzip(STORED_GZIP),
  },
  br: {
    stream: (chunkSize) =>
      zlib.createBrotliCompress({ ...BROTLI, chunkSize, flush: constants.BROTLI_OPERATION_FLUSH }),
    flush: constants.BROTLI_OPERATION_FLUSH,
    finish: constants.BROTLI_OPERATION_FINISH,
    decode: zlib.brotliDecompressSync,
    streamBytes: 1536 * KIB,
    stored: () => zlib.createBrotliCompress(STORED_BROTLI),
  },
  zstd: {
    stream: (chunkSize) => zlib.createZstdCompress({ ...ZSTD, chunkSize, flush: constants.ZSTD_e_flush }),
    flush: constants.ZSTD_e_flush,
    finish: constants.ZSTD_e_end,
    decode: zlib.zstdDecompressSync,
    streamBytes: 1280 * KIB,
    stored: () => zlib.createZstdCompress(STORED_ZSTD),
  },
};
