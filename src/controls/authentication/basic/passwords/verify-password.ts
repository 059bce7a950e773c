import { hash, timingSafeEqual } from 'node:crypto';
import type * as Bcrypt from 'bcryptjs';

import { passwordFormatOf } from '../../../../shared/formats/credentials/htpasswd.js';
import { lazyLibrary } from '../../../../shared/util/lazy.js';

const bcrypt = lazyLibrary<typeof Bcrypt>('bcryptjs');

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
const SHA512: Variant = { algorithm: 'sha512', groups: [...groupsOf(21, 1), [63]] };

/** The digest of `$5$…` and `$6$…`: https://www.akkadia.org/drepper/SHA-crypt.txt */
function shaCrypt(password: Buffer, salt: Buffer, { algorithm, groups }: Variant, rounds: number): string {
  const digestOf = (parts: readonly Buffer[]): Buffer => hash(algorithm, Buffer.concat(parts), 'buffer');
  const { length } = password;
  let digest = digestOf(shaCryptInput(password, salt, digestOf([password, salt, password])));
  const passwords = Buffer.alloc(length, digestOf(Array.from({ length }, () => password)));
  const salts = Buffer.alloc(
    salt.length,
    digestOf(Array.from({ length: 16 + (digest[0] ?? 0) }, () => salt)),
  );
  for (let round = 0; round < rounds; round++) digest = digestOf(roundInput(round, digest, passwords, salts));
  return crypt64(digest, groups);
}

/** The input of one round, which is the same in SHA-crypt and MD5-crypt. */
function roundInput(round: number, digest: Buffer, password: Buffer, salt: Buffer): readonly Buffer[] {
  const isOdd = round % 2 === 1;
  return [
    isOdd ? password : digest,
    ...(round % 3 === 0 ? [] : [salt]),
    ...(round % 7 === 0 ? [] : [password]),
    isOdd ? digest : password,
  ];
}

function shaCryptInput(password: Buffer, salt: Buffer, inner: Buffer): readonly Buffer[] {
  const parts = [password, salt, Buffer.alloc(password.length, inner)];
  for (let bits = password.length; bits > 0; bits >>= 1) parts.push(bits % 2 === 1 ? inner : password);
  return parts;
}

/** The minimum and maximum number of rounds that `crypt(3)` accepts. */
const LEAST_ROUNDS = 1_000;
const USUAL_ROUNDS = 5_000;

/**
 * Whether a password matches the stored one. A wrong password takes equally long. Some formats take a tenth of a
 * second.
 */
export function verifyPassword(password: string, stored: string): boolean {
  const bytes = Buffer.from(password);
  const [, , salt = '', digest = ''] = stored.split('$');
  switch (passwordFormatOf(stored)) {
    case 'bcrypt':
      return bcrypt().compareSync(password, stored);
    case 'apr1':
      return isSame(md5Crypt(bytes, Buffer.from(salt), '$apr1$'), digest);
    case 'md5-crypt':
      return isSame(md5Crypt(bytes, Buffer.from(salt), '$1$'), digest);
    case 'sha':
      return isSame(hash('sha1', bytes, 'base64'), stored.slice('{SHA}'.length));
    case 'ssha':
      return isSalted(bytes, Buffer.from(stored.slice('{SSHA}'.length), 'base64'));
    case 'sha256-crypt':
    case 'sha512-crypt':
      return isShaCrypt(bytes, stored);
    default:
      return isSame(password, stored);
  }
}

const SHA1_BYTES = 20;

function isSalted(password: Buffer, stored: Buffer): boolean {
  const salted = Buffer.concat([password, stored.subarray(SHA1_BYTES)]);
  return isSame(hash('sha1', salted, 'hex'), stored.subarray(0, SHA1_BYTES).toString('hex'));
}

function isShaCrypt(password: Buffer, stored: string): boolean {
  const [, variant, rounds, salt = '', digest = ''] =
    /^\$([56])\$(?:rounds=(\d+)\$)?([^$]*)\$(.*)$/.exec(stored) ?? [];
  const count = rounds === undefined ? USUAL_ROUNDS : Math.max(LEAST_ROUNDS, Number(rounds));
  return isSame(shaCrypt(password, Buffer.from(salt), variant === '5' ? SHA256 : SHA512, count), digest);
}

/** The digests of both have the same length, so the comparison time reveals nothing about either. */
function isSame(one: string, other: string): boolean {
  return timingSafeEqual(hash('sha256', one, 'buffer'), hash('sha256', other, 'buffer'));
}

const ROUNDS = 1_000;
const GROUPS = [[0, 6, 12], [1, 7, 13], [2, 8, 14], [3, 9, 15], [4, 10, 5], [11]];

/** The digest of `$apr1$salt$…` (Apache) and `$1$salt$…`, which differ in that word alone. */
function md5Crypt(password: Buffer, salt: Buffer, magic: '$apr1$' | '$1$'): string {
  let digest = md5(md5CryptInput(password, salt, magic));
  for (let round = 0; round < ROUNDS; round++) digest = md5(roundInput(round, digest, password, salt));
  return crypt64(digest, GROUPS);
}

function md5CryptInput(password: Buffer, salt: Buffer, magic: string): readonly Buffer[] {
  const parts = [password, Buffer.from(magic), salt];
  if (password.length > 0) parts.push(Buffer.alloc(password.length, md5([password, salt, password])));
  // Appends a zero byte for each set bit, and the first byte of the password for each clear bit.
  for (let bits = password.length; bits > 0; bits >>= 1)
    parts.push(bits % 2 === 1 ? Buffer.alloc(1) : password.subarray(0, 1));
  return parts;
}

function md5(parts: readonly Buffer[]): Buffer {
  return hash('md5', Buffer.concat(parts), 'buffer');
}

const ALPHABET = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/** The text form of `crypt(3)`: each group of up to three bytes, highest first, as base-64 digits, lowest first. */
function crypt64(digest: Buffer, groups: readonly (readonly number[])[]): string {
  let text = '';
  for (const group of groups) {
    let bits = group.reduce((value, index) => value * 256 + (digest[index] ?? 0), 0);
    for (let digits = group.length + 1; digits > 0; digits--) {
      text += ALPHABET.charAt(bits % 64);
      bits = Math.floor(bits / 64);
    }
  }
  return text;
}
