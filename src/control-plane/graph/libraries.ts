import type { CompiledFilter, FilterProgram } from '../../shared/ir/filter-program.js';

/**
 * The library functions that graph and translation need, injected so that both layers stay pure. Each must
 * return the same result for the same argument. Memoise the expensive ones.
 */
export interface Libraries {
  /** Whether a PEM chain, in any order, and a PEM key are a pair that TLS can serve. */
  checkCertificate(chain: string, privateKey: string): CertificateCheck;
  /** Whether the text holds at least one usable CA certificate. */
  checkCaBundle(pem: string): CaBundleCheck;
  /** Undefined if RE2 (linear time) accepts the pattern, otherwise the problem. */
  regexProblem(pattern: string): string | undefined;
  /** Instructions that the pattern compiles to; 0 if it has a problem. */
  regexSize(pattern: string): number;
  /** If the problem of a pattern is its size: the phrase that says so, which does not quote the pattern. */
  regexSizeProblem(pattern: string): string | undefined;
  /** Removes the types from a filter of this namespace, and runs its top level once. It blocks, so only commands use it. */
  compileFilter(program: FilterProgram, namespace: string): CompiledFilter;
  /** Parses a CIDR, a range `first-last` or a single address. Undefined if the text is invalid. */
  parseAddressRange(text: string): AddressRange | undefined;
  /** The canonical form of an IP address, for comparisons. Undefined if the text is not an IP address. */
  canonicalAddress(text: string): string | undefined;
  /**
   * The last usable key pair of this Secret (`namespace/name`). It stays in service while its successor is
   * invalid or missing. If this function is absent, none is kept.
   */
  lastGoodCertificate?(secret: string): CertificatePair | undefined;
  /** Whether a Unix time in milliseconds has passed. A running gateway translates again at that time. */
  hasExpired?(atMs: number): boolean;
  /** Whether the gateway reads the namespace of this Secret (`namespace/name`). Absent: all are read. */
  readonly isSecretRead?: ((secret: string) => boolean) | undefined;
}

export interface CertificatePair {
  readonly chain: string;
  readonly privateKey: string;
  /** When it was put into service, RFC 3339. */
  readonly since: string;
}

export type CertificateCheck =
  | {
      readonly ok: true;
      /** DNS names of the leaf, lower case. */
      readonly names: readonly string[];
      /** The chain with the leaf first, when it was given in another order. */
      readonly chain?: string;
      /** A human-readable identity that distinguishes it from earlier and later versions. */
      readonly identity: string;
      /** A problem that does not prevent serving, for example that the certificate has expired. */
      readonly warning?: string;
    }
  | { readonly ok: false; readonly problem: string };

export type CaBundleCheck =
  | {
      readonly ok: true;
      /** The usable certificates of the bundle. */
      readonly pem: string;
    }
  | { readonly ok: false; readonly problem: string };

export interface AddressRange {
  contains(address: string): boolean;
  /** Canonical addresses in order; lazy, because a range may be huge. */
  addresses(): Iterable<string>;
}
