/**
 * Verifies tokens against one set of keys.
 *
 * jose verifies signatures with WebCrypto, whose trip to the thread pool costs several times the arithmetic. An issuer's
 * tokens share their header, so once jose has accepted a header with a key, `crypto.verify` checks the signatures of
 * further tokens with that key. jose still checks all claims, and decides about every token that fails this shortcut.
 */
import { constants, KeyObject, verify, type VerifyKeyObjectInput } from 'node:crypto';
import type { CryptoKey, errors, JWTVerifyOptions, JWTVerifyResult } from 'jose';

import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { jose, type SigningKeys } from './signing-keys.js';

type Scheme = readonly [digest: string | null, options: Omit<VerifyKeyObjectInput, 'key'>];

const PSS = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };

/** RFC 7518 section 3 and RFC 8037. ES384 and ES512 stay on the thread pool, because each takes about a millisecond. */
const SCHEMES: ReadonlyMap<string, Scheme> = new Map<string, Scheme>([
  ['RS256', ['sha256', {}]],
  ['RS384', ['sha384', {}]],
  ['RS512', ['sha512', {}]],
  ['PS256', ['sha256', PSS]],
  ['PS384', ['sha384', PSS]],
  ['PS512', ['sha512', PSS]],
  ['ES256', ['sha256', { dsaEncoding: 'ieee-p1363' }]],
  ['EdDSA', [null, {}]],
  ['Ed25519', [null, {}]],
]);

/** `{"alg":"none"}`, with which jose checks the claims alone. */
const UNSECURED_HEADER = 'eyJhbGciOiJub25lIn0';
const MAX_HEADERS = 64;

interface AcceptedHeader {
  readonly protectedHeader: JWTVerifyResult['protectedHeader'];
  readonly digest: string | null;
  readonly key: VerifyKeyObjectInput;
  /** The revision of the keys that `key` is known to belong to. */
  readonly revision: number;
}

type KeyedResult = JWTVerifyResult & { readonly key: CryptoKey | Uint8Array };

export class TokenVerifier {
  readonly #keys: SigningKeys;
  readonly #options: JWTVerifyOptions;
  /** By their encoded text. */
  readonly #headers = new BoundedMap<AcceptedHeader>(MAX_HEADERS);

  constructor(keys: SigningKeys, options: JWTVerifyOptions) {
    this.#keys = keys;
    this.#options = options;
  }

  /** Returns undefined unless the token has an accepted header and a valid signature. Throws jose's error for a claim. */
  verifyAtOnce(token: string): JWTVerifyResult | undefined {
    const payloadAt = token.indexOf('.');
    const signatureAt = token.indexOf('.', payloadAt + 1);
    const header = signatureAt < 0 ? undefined : this.#headers.get(token.slice(0, payloadAt));
    if (header?.revision !== this.#keys.revision) return undefined;
    const text = token.slice(signatureAt + 1);
    const signature = Buffer.from(text, 'base64url');
    // Node's decoder skips what it does not understand.
    if (signature.toString('base64url') !== text) return undefined;
    if (!isSigned(Buffer.from(token.slice(0, signatureAt)), signature, header)) return undefined;
    const unsecured = UNSECURED_HEADER + token.slice(payloadAt, signatureAt + 1);
    const { payload } = jose().UnsecuredJWT.decode(unsecured, this.#options);
    return { payload, protectedHeader: header.protectedHeader };
  }

  async verify(token: string): Promise<JWTVerifyResult> {
    // The keys may change meanwhile, and a withdrawn key must not be kept.
    const { revision } = this.#keys;
    const { payload, protectedHeader, key } = await this.#verified(token);
    const scheme = SCHEMES.get(protectedHeader.alg);
    if (scheme && !(key instanceof Uint8Array)) {
      const [digest, options] = scheme;
      const accepted = { protectedHeader, digest, key: { ...options, key: KeyObject.from(key) }, revision };
      this.#headers.set(token.slice(0, token.indexOf('.')), accepted);
    }
    return { payload, protectedHeader };
  }

  async #verified(token: string): Promise<KeyedResult> {
    try {
      return await jose().jwtVerify(token, this.#keys.find, this.#options);
    } catch (error) {
      if (error instanceof jose().errors.JWKSMultipleMatchingKeys) return this.#verifiedByAny(token, error);
      throw error;
    }
  }

  /** The token names no key, so every suitable key is tried. */
  async #verifiedByAny(token: string, keys: errors.JWKSMultipleMatchingKeys): Promise<KeyedResult> {
    for await (const key of keys) {
      try {
        return { ...(await jose().jwtVerify(token, key, this.#options)), key };
      } catch (fault) {
        if (!(fault instanceof jose().errors.JWSSignatureVerificationFailed)) throw fault;
      }
    }
    throw new (jose().errors.JWSSignatureVerificationFailed)();
  }
}

function isSigned(input: Buffer, signature: Buffer, { digest, key }: AcceptedHeader): boolean {
  try {
    return verify(digest, input, key, signature);
  } catch {
    // Node throws for an ECDSA signature of the wrong length.
    return false;
  }
}
