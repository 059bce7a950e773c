import { constants, gzip, gzipSync, zstdCompress, zstdCompressSync } from 'node:zlib';

import type { Coding } from '../query/accepted-codings.js';

/** Fewer bytes are compressed at once: another thread would cost more than it takes. */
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
    // Without memory for it in the other thread there is this one.
    done(error ? gzipSync(body, GZIP) : compressed);
  };
  if (coding === 'gzip') gzip(body, GZIP, receive);
  else zstdCompress(body, ZSTD, receive);
}
