import { createPublicKey } from 'node:crypto';
import { messageOf } from '../../util/errors.js';
import { isRecord } from '../../util/is-record.js';

/** A JSON Web Key (RFC 7517) without private parts. */
export type PublicKey = Readonly<Record<string, unknown>>;

const ASYMMETRIC: ReadonlySet<unknown> = new Set(['RSA', 'EC', 'OKP']);
/** RFC 7517 section 4.2 allows further values. SPIFFE bundles mark their token keys with `jwt-svid`. */
const SIGNING_USES: ReadonlySet<unknown> = new Set([undefined, 'sig', 'jwt-svid']);
/** RFC 7518 section 6: any of these members would allow signing. */
const PRIVATE_PARTS: ReadonlySet<string> = new Set(['d', 'p', 'q', 'dp', 'dq', 'qi', 'oth', 'k', 'priv']);

/**
 * The public keys in a JSON Web Key Set, or in PEM (keys or certificates). A string result is the reason why
 * there are none, and never quotes the input. Keys that cannot verify signatures are omitted.
 */
export function publicKeysOf(text: string): readonly PublicKey[] | string {
  const keys = text.trimStart().startsWith('-----BEGIN') ? keysOfPem(text) : keysOfSet(text);
  if (typeof keys === 'string') return keys;
  return keys.length > 0 ? keys : 'no RSA, EC or OKP key found';
}

/** Whether the text is a well-formed key set in which no key can verify signatures. */
export function isEmptyKeySet(text: string): boolean {
  const keys = keysOfSet(text);
  return typeof keys !== 'string' && keys.length === 0;
}

function keysOfSet(text: string): readonly PublicKey[] | string {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    return 'not a JSON Web Key Set or PEM';
  }
  const keys: unknown = isRecord(parsed) ? parsed['keys'] : undefined;
  if (!Array.isArray(keys)) return 'the key set has no "keys" list';
  return keys
    .filter(isRecord)
    .filter(({ kty, use }) => ASYMMETRIC.has(kty) && SIGNING_USES.has(use))
    .map((key) => Object.fromEntries(Object.entries(key).filter(([name]) => !PRIVATE_PARTS.has(name))));
}

function keysOfPem(text: string): readonly PublicKey[] | string {
  const blocks = text.match(/-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----/g) ?? [];
  try {
    return blocks.map((block) => ({ ...createPublicKey(block).export({ format: 'jwk' }) }));
  } catch (error) {
    return `invalid PEM: ${messageOf(error)}`;
  }
}
