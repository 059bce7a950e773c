import { hash } from 'node:crypto';
import { crypt64, repeated } from './crypt64.js';

interface Variant {
  readonly algorithm: 'sha256' | 'sha512';
  readonly groups: readonly (readonly number[])[];
}

/** Groups three bytes that are a third of the digest apart, rotated by one position from group to group. */
function groupsOf(third: number, turn: 1 | 2): number[][] {
  return Array.from({ length: third }, (_, at) => {
    const group = [at, at + third, at + 2 * third];
    const start = (at * turn) % 3;
    return [...group.slice(start), ...group.slice(0, start)];
  });
}

export const SHA256: Variant = { algorithm: 'sha256', groups: [...groupsOf(10, 2), [31, 30]] };
export const SHA512: Variant = { algorithm: 'sha512', groups: [...groupsOf(21, 1), [63]] };

/** The digest of `$5$…` and `$6$…`: https://www.akkadia.org/drepper/SHA-crypt.txt */
export function shaCrypt(
  password: Buffer,
  salt: Buffer,
  { algorithm, groups }: Variant,
  rounds: number,
): string {
  const digestOf = (parts: readonly Buffer[]): Buffer => hash(algorithm, Buffer.concat(parts), 'buffer');
  const { length } = password;
  let digest = digestOf(first(password, salt, digestOf([password, salt, password])));
  const passwords = repeated(digestOf(Array.from({ length }, () => password)), length);
  const salts = repeated(digestOf(Array.from({ length: 16 + (digest[0] ?? 0) }, () => salt)), salt.length);
  for (let round = 0; round < rounds; round++) {
    const isOdd = round % 2 === 1;
    digest = digestOf([
      isOdd ? passwords : digest,
      ...(round % 3 === 0 ? [] : [salts]),
      ...(round % 7 === 0 ? [] : [passwords]),
      isOdd ? digest : passwords,
    ]);
  }
  return crypt64(digest, groups);
}

function first(password: Buffer, salt: Buffer, inner: Buffer): readonly Buffer[] {
  const parts = [password, salt, repeated(inner, password.length)];
  for (let bits = password.length; bits > 0; bits >>= 1) parts.push(bits % 2 === 1 ? inner : password);
  return parts;
}
