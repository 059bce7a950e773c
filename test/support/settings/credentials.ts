/** The clients of the settings tests, and the objects that identify them. */
import { createHash, generateKeyPairSync, sign } from 'node:crypto';

import { TestAuthority } from '../certificates.js';

/** Requests come from `ALLOWED` by default, and no setting denies it. `test/support/geoip/loopback.mmdb` locates both. */
export const [ALLOWED, STRANGER] = ['127.0.0.2', '127.0.0.4'];

export const AUTHORITY = new TestAuthority();
export const OTHER_AUTHORITY = new TestAuthority('Other CA');
export const SERVER = AUTHORITY.server(['*.corp.test']);
export const ANN = AUTHORITY.client('ann', { dnsNames: ['ann.users.test'] });
export const EVE = AUTHORITY.client('eve', { dnsNames: ['eve.users.test'] });
export const OUTSIDER = OTHER_AUTHORITY.client('outsider');

export const PASSWORD = 'a password for tests';
export const PASSWORD_HASH = `{SHA}${createHash('sha1').update(PASSWORD).digest('base64')}`;
export const BASIC = { authorization: `Basic ${btoa(`ann:${PASSWORD}`)}` };
export const API_KEY = 'a-key-that-is-long-enough-for-tests';

export const md5 = (text: string): string => createHash('md5').update(text).digest('hex');
export const DIGEST_HASH = md5(`ann:staff:${PASSWORD}`);

export const ISSUER = 'http://login.test';
const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
export const KEY_SET = JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'one' }] });

export function tokenWith(claims: object = {}): string {
  const now = Math.floor(Date.now() / 1_000);
  const payload = { iss: ISSUER, aud: 'shop', sub: 'ann', iat: now - 7_200, exp: now + 7_200, ...claims };
  const signed = [{ alg: 'ES256', kid: 'one' }, payload]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' });
  return `${signed}.${signature.toString('base64url')}`;
}
