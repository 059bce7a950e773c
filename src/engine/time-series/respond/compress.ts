import { constants, gzip, gzipSync, zstdCompress, zstdCompressSync } from 'node:zlib';

import type { Coding } from '../query/accepted-codings.js';

/** Smaller bodies are compressed synchronously, because using another thread would cost more than the work itself. */
const SMALL_BYTES = 128 * 1024;
// Points are compressed nearly as well by the fastest levels.
const GZIP = { level: 1 } as const;
const ZSTD = { params: { [constants.ZSTD_c_compressionLevel]: 1 } } as const;

/** Calls back, at once for a small body. */
export function compress(body: Buffer, coding: Coding, done: (compressed: Buffer) => void): void {
  if (body.length < SMALL_BYTES) {
    done(coding === 'gzip' ? gzipSync(body, GZIP) : zstdCompressSync(body, ZSTD));
    return;
  }
  const receive = (error: Error | null, compressed: Buffer): void => {
    // If the other thread has no memory for the work, it is done in this thread.
    done(error ? gzipSync(body, GZIP) : compressed);
  };
  if (coding === 'gzip') gzip(body, GZIP, receive);
  else zstdCompress(body, ZSTD, receive);
}
