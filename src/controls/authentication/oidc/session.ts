import { randomBytes } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';

import type { Signer } from '../../../engine/filters/signer.js';

/** What a session cookie holds. Times are in ms since 1970. */
export interface Session {
  /** Changes with every refresh. */
  readonly id: string;
  /** The header, the decoded payload and the signature of the ID token. The payload compresses better as text. */
  readonly idToken: readonly [header: string, payload: string, signature: string];
  readonly accessToken?: string | undefined;
  readonly refreshToken?: string | undefined;
  readonly refreshAtMs: number;
  /** The access token expires. */
  readonly expiresAtMs: number;
  /** No refresh extends the session beyond this. */
  readonly endsAtMs: number;
  /** The replica that issued the cookie. */
  readonly replica: string;
}

export function randomId(): string {
  return randomBytes(16).toString('base64url');
}

export function splitIdToken(token: string): Session['idToken'] {
  const [header = '', payload = '', signature = ''] = token.split('.');
  return [header, Buffer.from(payload, 'base64url').toString(), signature];
}

export function joinIdToken([header, payload, signature]: Session['idToken']): string {
  return [header, Buffer.from(payload).toString('base64url'), signature].join('.');
}

/** Encrypts values of one type for one policy. The purpose names the format: a new format needs a new purpose. */
export class Sealer<T> {
  readonly #signer: Signer;
  readonly #purpose: string;

  constructor(signer: Signer, purpose: string) {
    this.#signer = signer;
    this.#purpose = purpose;
  }

  seal(value: T): string {
    return this.#signer.encrypt(deflateRawSync(JSON.stringify(value)), this.#purpose);
  }

  open(text: string): T | undefined {
    const bytes = this.#signer.decrypt(text, this.#purpose);
    // Only `seal` can have written it.
    return bytes && (JSON.parse(inflateRawSync(bytes).toString()) as T);
  }
}
