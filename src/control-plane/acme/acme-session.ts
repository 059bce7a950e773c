import { createPublicKey, type KeyObject } from 'node:crypto';

import { calculateJwkThumbprint, exportJWK, FlattenedSign } from 'jose';

import { AcmeError } from './acme-error.js';
import { type AcmeResponse, sendToCa, type TransportOptions } from './acme-transport.js';

/** A CA may reject any nonce, and sends a fresh one with the error (RFC 8555 section 6.5). */
const MAX_NONCE_RETRIES = 10;
/**
 * A CA may require a binding even to look up an account (section 7.1.1). Registering a known key returns its account
 * (section 7.3.1).
 */
const NEEDS_REGISTRATION = new Set(['accountDoesNotExist', 'externalAccountRequired']);

export interface Account {
  /** P-256. */
  readonly key: KeyObject;
  readonly email: string | undefined;
  /** Only called to register, because some CAs accept these credentials once. */
  readonly binding: () => Promise<{ readonly keyId: string; readonly hmacKey: Buffer } | undefined>;
}

/** Fetches the directory (RFC 8555 section 7.1.1). */
export async function readDirectory(transport: TransportOptions): Promise<AcmeResponse['json']> {
  const { json } = successful(await sendToCa(transport, 'GET', transport.directory));
  if (typeof json['newOrder'] === 'string') return json;
  throw new AcmeError('local:protocol', `${transport.directory} is not an ACME directory`);
}

export function successful(response: AcmeResponse): AcmeResponse {
  const { status, json, retryAfterMs } = response;
  if (status >= 200 && status < 300) return response;
  const otherwise = `the CA responded with status ${status}`;
  const error = AcmeError.of(json, otherwise, retryAfterMs);
  if (error.type === 'local:protocol' && (status >= 500 || status === 429))
    throw new AcmeError(status === 429 ? 'rateLimited' : 'serverInternal', otherwise, retryAfterMs);
  throw error;
}

/** The signed requests of one account (RFC 8555 section 6), one at a time. */
export class AcmeSession {
  readonly directory: AcmeResponse['json'];
  readonly #transport: TransportOptions;
  readonly #key: KeyObject;
  #accountUrl: string | undefined;
  #nonce: string | undefined;

  /** Finds the account of the key, or registers it. Its URL is not stored, so a CA that lost it gets a new one. */
  static async open(transport: TransportOptions, account: Account): Promise<AcmeSession> {
    const session = new AcmeSession(transport, await readDirectory(transport), account.key);
    await session.#logIn(account);
    return session;
  }

  private constructor(transport: TransportOptions, directory: AcmeResponse['json'], key: KeyObject) {
    this.#transport = transport;
    this.directory = directory;
    this.#key = key;
  }

  /** Without a payload, this is a POST-as-GET (section 6.3). */
  async post(url: unknown, payload?: object): Promise<AcmeResponse> {
    for (let retries = 0; ; retries += 1) {
      const response = await sendToCa(this.#transport, 'POST', url, await this.#sign(String(url), payload));
      this.#nonce = nonceOf(response);
      const isBadNonce = response.json['type'] === 'urn:ietf:params:acme:error:badNonce';
      if (!isBadNonce || retries === MAX_NONCE_RETRIES) return successful(response);
    }
  }

  /** Section 8.1. */
  async keyAuthorization(token: string): Promise<string> {
    return `${token}.${await calculateJwkThumbprint(createPublicKey(this.#key))}`;
  }

  async #logIn(account: Account): Promise<void> {
    const contact = account.email === undefined ? undefined : [`mailto:${account.email}`];
    const { headers, json } = await this.post(this.directory['newAccount'], {
      onlyReturnExisting: true,
    }).catch((error: unknown) => {
      if (!(error instanceof AcmeError) || !NEEDS_REGISTRATION.has(error.type)) throw error;
      return this.#register(account, contact);
    });
    if (headers.location === undefined) throw new AcmeError('local:protocol', 'the CA sent no account URL');
    this.#accountUrl = headers.location;
    // Let's Encrypt does not keep contacts, and returns none.
    if (
      contact &&
      json['contact'] !== undefined &&
      JSON.stringify(json['contact']) !== JSON.stringify(contact)
    )
      await this.post(this.#accountUrl, { contact });
  }

  async #register({ binding }: Account, contact: readonly string[] | undefined): Promise<AcmeResponse> {
    const url = String(this.directory['newAccount']);
    const external = await binding();
    // Section 7.3.4.
    const externalAccountBinding =
      external &&
      (await new FlattenedSign(Buffer.from(JSON.stringify(await this.#publicKey())))
        .setProtectedHeader({ alg: 'HS256', kid: external.keyId, url })
        .sign(external.hmacKey));
    try {
      return await this.post(url, { termsOfServiceAgreed: true, contact, externalAccountBinding });
    } catch (error) {
      // CAs report a wrong binding with general types, which would suggest another fix.
      if (external && error instanceof AcmeError && ['unauthorized', 'malformed'].includes(error.type))
        throw new AcmeError('externalAccountRequired', error.message, error.retryAfterMs);
      throw error;
    }
  }

  async #sign(url: string, payload: object | undefined): Promise<string> {
    const nonce =
      this.#nonce ?? nonceOf(successful(await sendToCa(this.#transport, 'HEAD', this.directory['newNonce'])));
    if (nonce === undefined) throw new AcmeError('local:protocol', 'the CA sent no nonce');
    const signer =
      this.#accountUrl === undefined ? { jwk: await this.#publicKey() } : { kid: this.#accountUrl };
    const signed = await new FlattenedSign(Buffer.from(payload ? JSON.stringify(payload) : ''))
      .setProtectedHeader({ alg: 'ES256', nonce, url, ...signer })
      .sign(this.#key);
    return JSON.stringify(signed);
  }

  #publicKey(): ReturnType<typeof exportJWK> {
    return exportJWK(createPublicKey(this.#key));
  }
}

function nonceOf({ headers }: AcmeResponse): string | undefined {
  const nonce = headers['replay-nonce'];
  return typeof nonce === 'string' ? nonce : undefined;
}
