import { X509Certificate } from 'node:crypto';
import type { KeyPair } from './server-context.js';

/**
 * Selects the certificates of a server that match the client's SNI name. Within one context, OpenSSL selects
 * by key type alone and holds one certificate per type, so each context has only certificates for the same
 * name.
 */
export class CertificateChoice<T> {
  readonly #candidates: readonly Candidate[];
  readonly #create: (keyPairs: readonly KeyPair[]) => T;
  readonly #now: () => number;
  readonly #contexts = new Map<string, T>();
  /** The context of a server that has nothing to choose from. */
  readonly #only: T | undefined;

  /**
   * `create` makes a context. Every certificate is put into one at once, so errors surface before any client
   * connects. Further contexts are made when a certificate expires or becomes valid.
   */
  constructor(keyPairs: readonly KeyPair[], create: (keyPairs: readonly KeyPair[]) => T, now = Date.now) {
    this.#create = create;
    this.#now = now;
    this.#candidates = keyPairs.length > 1 ? keyPairs.map(toCandidate) : [];
    this.#only = keyPairs.length > 1 ? undefined : create(keyPairs);
    const used = new Set<Candidate>();
    // The `*` acts as a label that matches no other name.
    for (const name of this.#candidates.flatMap(({ names }) => ['', ...names])) {
      const suited = this.#suited(name);
      this.#contextOf(suited);
      for (const candidate of suited) used.add(candidate);
    }
    for (const candidate of this.#candidates) if (!used.has(candidate)) this.#contextOf([candidate]);
  }

  /** `serverName` is in lower case; `''` when the client names none. */
  find(serverName: string): T {
    return this.#only ?? this.#contextOf(this.#suited(serverName));
  }

  #contextOf(suited: readonly Candidate[]): T {
    const key = suited.map(({ index }) => index).join(' ');
    const context = this.#contexts.get(key) ?? this.#create(suited);
    this.#contexts.set(key, context);
    return context;
  }

  /**
   * Picks one certificate per key type. Valid certificates exclude all others. Then exact names are preferred over
   * wildcards, and ties go by configuration order. If no certificate has the name, all are considered.
   */
  #suited(serverName: string): readonly Candidate[] {
    const wildcard = `*${serverName.slice(serverName.indexOf('.'))}`;
    const withName = (name: string): readonly Candidate[] =>
      this.#candidates.filter(({ names }) => names.has(name));
    const named = serverName === '' ? [] : [...withName(serverName), ...withName(wildcard)];
    const considered = named.length > 0 ? named : this.#candidates;
    const now = this.#now();
    const valid = considered.filter(({ notBefore, notAfter }) => notBefore <= now && now <= notAfter);
    return firstOfEachType(valid.length > 0 ? valid : considered);
  }
}

interface Candidate extends KeyPair {
  readonly index: number;
  readonly keyType: string;
  /** The subjectAltName entries, in lower case. A wildcard matches one label (RFC 9525 section 6.3). */
  readonly names: ReadonlySet<string>;
  readonly notBefore: number;
  readonly notAfter: number;
}

function toCandidate({ chain, privateKey }: KeyPair, index: number): Candidate {
  const { publicKey, subjectAltName = '', validFromDate, validToDate } = new X509Certificate(chain);
  const names = [...subjectAltName.matchAll(/(?:^|, )DNS:([^,"]+)/g)].map(([, name = '']) =>
    name.toLowerCase(),
  );
  return {
    chain,
    privateKey,
    index,
    keyType: publicKey.asymmetricKeyType ?? '',
    names: new Set(names),
    notBefore: validFromDate.getTime(),
    notAfter: validToDate.getTime(),
  };
}

function firstOfEachType(candidates: readonly Candidate[]): readonly Candidate[] {
  const types = new Set<string>();
  return candidates.filter(({ keyType }) => !types.has(keyType) && types.add(keyType));
}
