/** Decompresses a body inside the inspector, whose memory and time are limited. */
import { constants, unzipSync } from 'node:zlib';

import { isRecord } from '../../../shared/util/is-record.js';
import type { Transaction } from './protocol.js';

export interface PlainRequest {
  readonly transaction: Transaction;
  readonly body: Buffer;
  /** The body is only the beginning. */
  readonly isOversized: boolean;
  /** The size of all that was decompressed. Above {@link MEASURED_BYTES}, it is a lower bound. */
  readonly plainBytes?: number;
}

/** `tune-waf` proposes no higher limit, so it needs no exact size above this. */
const MEASURED_BYTES = 4 * 1024 * 1024;

/** What zlib returns with `info`. */
interface Unzipped {
  readonly buffer: Buffer;
  readonly engine: { readonly bytesWritten: number };
}

/**
 * Undefined if the body is too large to be inspected. A body that cannot be decompressed is returned as it is, and
 * the rules then refuse it as malformed.
 */
export function decompress(transaction: Transaction, body: Buffer): PlainRequest | undefined {
  const { decompression, headers } = transaction;
  const unchanged = { transaction, body, isOversized: false };
  const codings = headers.filter((text, index) => index % 2 === 0 && text === 'Content-Encoding');
  if (!decompression || codings.length !== 1) return unchanged;
  const { maxBytes, partialFlags } = decompression;
  const isCutOff = transaction.flags === partialFlags;
  try {
    const whole = unzip(body, maxBytes, isCutOff);
    if (whole)
      return {
        transaction: describing(whole, transaction),
        body: whole,
        isOversized: false,
        plainBytes: whole.length,
      };
    if (partialFlags === undefined) return undefined;
    const beginning = longestBeginning(body, maxBytes);
    const partial = { ...describing(beginning, transaction), flags: partialFlags };
    const plainBytes = unzip(body, MEASURED_BYTES, isCutOff)?.length ?? MEASURED_BYTES;
    return { transaction: partial, body: beginning, isOversized: true, plainBytes };
  } catch {
    return unchanged;
  }
}

/** Undefined if the result exceeds `maxBytes`. Throws if the input is malformed. */
function unzip(bytes: Buffer, maxBytes: number, isCutOff: boolean): Buffer | undefined {
  try {
    const { buffer, engine } = unzipSync(bytes, {
      info: true,
      maxOutputLength: Math.max(1, maxBytes),
      finishFlush: isCutOff ? constants.Z_SYNC_FLUSH : constants.Z_FINISH,
    }) as unknown as Unzipped;
    // Node ignores what follows the end of a stream, but a backend may skip padding and read on.
    if (engine.bytesWritten < bytes.length) throw new Error('data follows the compressed stream');
    return buffer;
  } catch (error) {
    if (isRecord(error) && error['code'] === 'ERR_BUFFER_TOO_LARGE') return undefined;
    throw error;
  }
}

/** Node's synchronous API returns nothing once the limit is passed, so this searches for the input that just fits. */
function longestBeginning(bytes: Buffer, maxBytes: number): Buffer {
  let best: Buffer = Buffer.alloc(0);
  for (let [fits, exceeds] = [0, bytes.length]; exceeds - fits > 1;) {
    const middle = Math.floor((fits + exceeds) / 2);
    const result = unzip(bytes.subarray(0, middle), maxBytes, true);
    if (result) [fits, best] = [middle, result];
    else exceeds = middle;
  }
  return best;
}

function describing(body: Buffer, transaction: Transaction): Transaction {
  const { headers } = transaction;
  const replaced = ['Content-Encoding', 'Content-Length', 'Transfer-Encoding'];
  const kept = headers.filter((_, index) => !replaced.includes(headers[index - (index % 2)] ?? ''));
  return { ...transaction, headers: [...kept, 'Content-Length', String(body.length)] };
}
