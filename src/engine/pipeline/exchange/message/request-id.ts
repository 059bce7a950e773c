import { randomFillSync } from 'node:crypto';

const LENGTH = 32;
const bytes = Buffer.alloc(4096);
let digits = '';
let used = 0;

/** 16 random bytes in hexadecimal, like nginx's `$request_id`. They are drawn in batches, because most requests need one. */
export function newRequestId(): string {
  if (used === digits.length) {
    digits = randomFillSync(bytes).toString('hex');
    used = 0;
  }
  used += LENGTH;
  return digits.slice(used - LENGTH, used);
}
