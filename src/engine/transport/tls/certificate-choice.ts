import { X509Certificate } from 'node:crypto';
import type { KeyPair } from './server-context.js';

/**
 * Selects the certificates of a server that match the client's SNI name. Within one context, OpenSSL selects
 * by key type alone and holds one certificate per type, so each context has only certificates for the same
 * name.
 */
export class CertificateChoice<T> {
  readonly #candidates: readonly Candidate[];
  readonly #byIndexes: ReadonlyMap<string, T>;
  readonly #fallback: T;

  /**
   * `create` makes a context. All contexts are created at once, so errors surface before any client connects.
   */
  constructor(keyPairs: readonly KeyPair[], create: (keyPairs: readonly KeyPair[]) => T) {
    this.#candidates = keyPairs.length > 1 ? keyPairs.map(toCandidate) : [];
    this.#fallback = create(keyPairs.length > 1 ? firstOfEachType(this.#candidates) : keyPairs);
    const byIndexes = new Map<string, T>();
    for (const name of this.#candidates.flatMap(({ names }) => [...names])) {
      // The `*` acts as a label that matches no other name.
      const suited = this.#suited(name);
      const key = keyOf(suited);
      if (!byIndexes.has(key)) byIndexes.set(key, create(suited));
    }
    this.#byIndexes = byIndexes;
  }

  /** `serverName` is in lower case; `''` when the client names none. */
  find(serverName: string): T {
    if (this.#candidates.length === 0 || serverName === '') return this.#fallback;
    return this.#byIndexes.get(keyOf(this.#suited(serverName))) ?? this.#fallback;
  }

  /**
   * Picks one certificate per key type. Exact names are preferred over wildcards, and ties go by configuration order.
   */
  #suited(serverName: string): readonly Candidate[] {
    const wildcard = `*${serverName.slice(serverName.indexOf('.'))}`;
    const exact = this.#candidates.filter(({ names }) => names.has(serverName));
    return firstOfEachType([...exact, ...this.#candidates.filter(({ names }) => names.has(wildcard))]);
  }
}

interface Candidate extends KeyPair {
  readonly index: number;
  readonly keyType: string;
  /** The subjectAltName entries, in lower case. A wildcard matches one label (RFC 9525 section 6.3). */
  readonly names: ReadonlySet<string>;
}

function toCandidate({ chain, privateKey }: KeyPair, index: number): Candidate {
  const { publicKey, subjectAltName = '' } = new X509Certificate(chain);
  const names = [...subjectAltName.matchAll(/(?:^|, )DNS:([^,"]+)/g)].map(([, name = '']) =>
    name.toLowerCase(),
  );
  return { chain, privateKey, index, keyType: publicKey.asymmetricKeyType ?? '', names: new Set(names) };
}

function firstOfEachType(candidates: readonly Candidate[]): readonly Candidate[] {
  const types = new Set<string>();
  return candidates.filter(({ keyType }) => !types.has(keyType) && types.add(keyType));
}

function keyOf(candidates: readonly Candidate[]): string {
  return candidates.map(({ index }) => index).join(' ');
}
