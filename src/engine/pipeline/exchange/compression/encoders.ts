import type { Transform } from 'node:stream';
import * as zlib from 'node:zlib';
import type { ContentCoding } from '../../../../shared/ir/http.js';

const { constants } = zlib;

interface Encoder {
  /** Compresses a small, complete body on the event loop, which costs less than a round trip to the thread pool. */
  readonly whole: (body: Buffer) => Buffer;
  /**
   * Creates the encoder for one streamed response. It flushes after every chunk, so that streamed events are
   * not delayed.
   */
  readonly stream: () => Transform;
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
    whole: (body) => zlib.gzipSync(body, { ...GZIP, chunkSize: outputBytesOf(body) }),
    stream: () => zlib.createGzip({ ...GZIP, flush: constants.Z_SYNC_FLUSH }),
    streamBytes: 512 * KIB,
    stored: () => zlib.createGzip(STORED_GZIP),
  },
  br: {
    whole: (body) => zlib.brotliCompressSync(body, { ...BROTLI, chunkSize: outputBytesOf(body) }),
    stream: () => zlib.createBrotliCompress({ ...BROTLI, flush: constants.BROTLI_OPERATION_FLUSH }),
    streamBytes: 1536 * KIB,
    stored: () => zlib.createBrotliCompress(STORED_BROTLI),
  },
  zstd: {
    whole: (body) => zlib.zstdCompressSync(body, { ...ZSTD, chunkSize: outputBytesOf(body) }),
    stream: () => zlib.createZstdCompress({ ...ZSTD, flush: constants.ZSTD_e_flush }),
    streamBytes: 1280 * KIB,
    stored: () => zlib.createZstdCompress(STORED_ZSTD),
  },
};

/** The largest body that is compressed synchronously (`Encoder.whole`), which blocks the event loop for 1 to 2 ms. */
export const MAX_WHOLE_BYTES = 128 * KIB;

/** Most text fits into one output buffer of this size, so it need not be concatenated. */
function outputBytesOf({ length }: Buffer): number {
  return KIB + (length >> 1);
}
