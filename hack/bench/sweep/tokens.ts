import { createPrivateKey, createPublicKey, generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BUILD } from '../paths.js';

export const ISSUER = 'https://login.bench.test';
export const AUDIENCE = 'shop';

/** More than the gateway remembers, so that each is new when its turn comes again. */
const NEW_TOKENS = 25_000;
const YEAR_2100 = 4_102_444_800;

/** Signing takes a quarter of a minute, so the key and its tokens are kept between runs. */
function kept(name: string, create: () => string): string {
  const file = path.join(BUILD, 'tokens', name);
  if (!existsSync(file)) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, create());
  }
  return readFileSync(file, 'utf8');
}

function privateKey(): string {
  return kept('key.pem', () =>
    generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs8', format: 'pem' }),
  );
}

export function publicKey(): string {
  return createPublicKey(privateKey()).export({ type: 'spki', format: 'pem' });
}

/** Values of `Authorization`, each with an RS256 token of another user. */
export function bearerTokens(count = NEW_TOKENS): readonly string[] {
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');
  const create = (): string => {
    const key = createPrivateKey(privateKey());
    return Array.from({ length: count }, (_, index) => {
      const claims = { iss: ISSUER, aud: AUDIENCE, sub: `user${index}`, jti: randomUUID(), exp: YEAR_2100 };
      const signed = `${encode({ alg: 'RS256', typ: 'JWT' })}.${encode(claims)}`;
      return `Bearer ${signed}.${sign('sha256', Buffer.from(signed), key).toString('base64url')}`;
    }).join('\n');
  };
  return kept(`${count}.txt`, create).split('\n');
}
