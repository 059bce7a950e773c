import { hash } from 'node:crypto';
import { crypt64, repeated } from './crypt64.js';

const ROUNDS = 1_000;
const GROUPS = [[0, 6, 12], [1, 7, 13], [2, 8, 14], [3, 9, 15], [4, 10, 5], [11]];

/** The digest of `$apr1$salt$…` (Apache) and `$1$salt$…`, which differ in that word alone. */
export function md5Crypt(password: Buffer, salt: Buffer, magic: '$apr1$' | '$1$'): string {
  let digest = md5(first(password, salt, magic));
  for (let round = 0; round < ROUNDS; round++) {
    const isOdd = round % 2 === 1;
    digest = md5([
      isOdd ? password : digest,
      ...(round % 3 === 0 ? [] : [salt]),
      ...(round % 7 === 0 ? [] : [password]),
      isOdd ? digest : password,
    ]);
  }
  return crypt64(digest, GROUPS);
}

function first(password: Buffer, salt: Buffer, magic: string): readonly Buffer[] {
  const parts = [password, Buffer.from(magic), salt];
  if (password.length > 0) parts.push(repeated(md5([password, salt, password]), password.length));
  // Appends a zero byte for each set bit, and the first byte of the password for each clear bit.
  for (let bits = password.length; bits > 0; bits >>= 1)
    parts.push(bits % 2 === 1 ? Buffer.alloc(1) : password.subarray(0, 1));
  return parts;
}

function md5(parts: readonly Buffer[]): Buffer {
  return hash('md5', Buffer.concat(parts), 'buffer');
}
