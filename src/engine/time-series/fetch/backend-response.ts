import type { Transform } from 'node:stream';
import { constants, createGunzip, createZstdDecompress, gunzipSync } from 'node:zlib';

import type { SharedResult } from '../../cache/sharing/verdicts.js';
import { zlibOutput } from '../zlib-output.js';

/** A complete response of a backend, without content coding, that the gate permits sharing. */
export interface BackendResponse extends SharedResult {
  readonly status: number;
  readonly body: Buffer;
}

/** Up to this decoded size, a stream and another thread would cost more than the decoding itself. */
const SMALL_BYTES = 128 * 1024;
const OPTIONS = { chunkSize: 64 * 1024 };
/** A window of 8 MB (RFC 9659 §3). */
const ZSTD_OPTIONS = { ...OPTIONS, params: { [constants.ZSTD_d_windowLogMax]: 23 } };

const DECODERS: ReadonlyMap<string, () => Transform> = new Map<string, () => Transform>([
  ['gzip', () => createGunzip(OPTIONS)],
  ['x-gzip', () => createGunzip(OPTIONS)],
  ['zstd', () => createZstdDecompress(ZSTD_OPTIONS)],
]);

/** Removes a content coding. Calls back with undefined if it is unknown, the data is invalid, or `mayGrow` refuses the next bytes. */
export function decodeBody(
  coding: string,
  chunks: readonly Buffer[],
  mayGrow: (bytes: number) => boolean,
  done: (decoded: readonly Buffer[] | undefined) => void,
): void {
  const encoded = Buffer.concat(chunks);
  const small = coding === 'gzip' ? gunzipSmall(encoded) : undefined;
  if (small) {
    done(mayGrow(small.length) ? [small] : undefined);
    return;
  }
  const decoder = DECODERS.get(coding)?.();
  if (!decoder) {
    done(undefined);
    return;
  }
  const decoded: Buffer[] = [];
  decoder.on('data', (chunk: Buffer) => {
    if (mayGrow(chunk.length)) decoded.push(chunk);
    else decoder.destroy(new Error('the decoded body is too large'));
  });
  decoder.on('error', () => undefined);
  decoder.on('close', () => {
    done(decoder.readableEnded && !decoder.errored ? decoded : undefined);
  });
  decoder.end(encoded);
}

/** Returns undefined for a body that is too large to decode in this thread, or invalid. */
function gunzipSmall(encoded: Buffer): Buffer | undefined {
  try {
    // The trailer states the decoded size (RFC 1952 §2.3.1). The limit applies even if that is wrong.
    const size = encoded.readUInt32LE(encoded.length - 4);
    return Math.max(size, encoded.length) > SMALL_BYTES
      ? undefined
      : zlibOutput(gunzipSync, encoded, { maxOutputLength: SMALL_BYTES });
  } catch {
    return undefined;
  }
}
