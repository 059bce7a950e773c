import { randomBytes } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';

import type { Signer } from '../../../engine/pipeline/filters/signer.js';

/** What a session cookie holds (`oidc session 2`). Times are in ms since 1970. */
export interface Session {
  /** Changes with every refresh. */
  readonly id: string;
  /** The host of the login. A session of format 1 has none until its first refresh. */
  readonly host?: string | undefined;
  /** A trusted proxy replaced `Host` at the login, so only its forwarded host is compared. */
  readonly isHostRewritten?: boolean | undefined;
  /** A JSON object. As text, it keeps numbers that a double cannot hold. */
  readonly claims: string;
  /** Identifies the claim settings for which `claims` were selected. Absent if `claims` is a whole ID token. */
  readonly rules?: string | undefined;
  /** The lists of which only the required values are stored. */
  readonly partialClaims?: readonly string[] | undefined;
  /** The claims that came from UserInfo and not from the ID token. */
  readonly userInfoClaims?: readonly string[] | undefined;
  /** Only a session that began in format 1 has it. Others keep it in a cookie for the logout path. */
  readonly idToken?: SplitToken | undefined;
  readonly accessToken?: string | undefined;
  readonly refreshToken?: string | undefined;
  /** The time of the login. */
  readonly createdAtMs: number;
  /** The time of the login or the last refresh. */
  readonly issuedAtMs: number;
  readonly refreshAtMs: number;
  /** The access token expires. */
  readonly expiresAtMs: number;
  /** No refresh extends the session beyond this. */
  readonly endsAtMs: number;
  /** The replica that issued the cookie. */
  readonly replica: string;
}

/** The format `oidc session 1`, which is still read. */
export interface SessionV1 extends Pick<
  Session,
  'id' | 'accessToken' | 'refreshToken' | 'refreshAtMs' | 'expiresAtMs' | 'endsAtMs' | 'replica'
> {
  readonly idToken: SplitToken;
}

/** The unknown times count as long ago, so every logout and restart applies to the session. */
export function upgradeSession(session: SessionV1): Session {
  return { ...session, claims: session.idToken[1], createdAtMs: 0, issuedAtMs: 0 };
}

/** A JWT with its payload decoded, because the payload compresses better as text. */
export type SplitToken = readonly [header: string, payload: string, signature: string];

export function splitIdToken(token: string): SplitToken {
  const [header = '', payload = '', signature = ''] = token.split('.');
  return [header, Buffer.from(payload, 'base64url').toString(), signature];
}

export function joinIdToken([header, payload, signature]: SplitToken): string {
  return [header, Buffer.from(payload).toString('base64url'), signature].join('.');
}

export function randomId(): string {
  return randomBytes(16).toString('base64url');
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
