import { copyBytes } from '../../transport/copy-bytes.js';

/**
 * Copies bytes that outlive their request. A small buffer from Node's pool would keep its whole slab of 64 KiB alive, and
 * such slabs soon cause a full garbage collection.
 */
export function unpooledCopy(bytes: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copyBytes(bytes, copy, 0);
  return copy;
}
