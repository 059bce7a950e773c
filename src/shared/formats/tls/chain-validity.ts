/** Decides when clients accept a served chain. Problems, Events and the expiry metric all use this decision. */
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';

import { timestamp } from '../../util/text/format-text.js';
import { certificatesOf, distinguishedName, isSelfSigned } from './certificates.js';

interface Limit {
  readonly atMs: number;
  /** The name of the CA certificate that sets the limit. Absent if the leaf does. */
  readonly issuer?: string;
}

/** The period in which the leaf and all served issuers that clients need are valid. */
export interface ChainValidity {
  readonly from: Limit;
  readonly until: Limit;
}

export interface ValidityProblem {
  readonly state: 'not-yet-valid' | 'expiring' | 'expired';
  /** The name of the CA certificate that has the problem. Absent if the leaf has it. */
  readonly issuer?: string;
  /** Such as `expired at 2027-01-05T10:20:30Z`. */
  readonly text: string;
}

/** The alert TricksterCertificateExpiresSoon has the same threshold. */
const EXPIRY_WARNING_MS = 14 * 86_400_000;
/** The clock of a CA may be ahead of ours, and not every CA backdates its certificates. */
const CLOCK_SKEW_MS = 5 * 60_000;

let publicRoots: readonly X509Certificate[] | undefined;

/** @param roots those that clients trust. Default: the public roots of Node.js. */
export function chainValidity(
  leaf: X509Certificate,
  others: readonly X509Certificate[],
  roots = (): readonly X509Certificate[] =>
    (publicRoots ??= rootCertificates.map((pem) => new X509Certificate(pem))),
): ChainValidity {
  let from: Limit = { atMs: startOf(leaf) };
  let until: Limit = { atMs: endOf(leaf) };
  // Most issuers outlast their leaf, and the roots then need not be parsed.
  if (others.every((one) => startOf(one) <= from.atMs && endOf(one) >= until.atMs)) return { from, until };
  for (const { name, startMs, endMs } of issuersOf(leaf, others, roots())) {
    if (startMs > from.atMs) from = { atMs: startMs, issuer: name };
    if (endMs < until.atMs) until = { atMs: endMs, issuer: name };
  }
  return { from, until };
}

const validities = new WeakMap<object, ChainValidity | undefined>();

/** For a PEM chain with the leaf first. Undefined for a chain that TLS cannot use either, which its listener reports. */
export function validityOf(certificate: { readonly chain: string }): ChainValidity | undefined {
  return validities.getOrInsertComputed(certificate, () => {
    try {
      const [leaf, ...others] = certificatesOf(certificate.chain);
      return leaf && chainValidity(leaf, others);
    } catch {
      return undefined;
    }
  });
}

export function validityProblem({ from, until }: ChainValidity, nowMs: number): ValidityProblem | undefined {
  const problem = (state: ValidityProblem['state'], verb: string, { atMs, issuer }: Limit) => ({
    state,
    ...(issuer !== undefined && { issuer }),
    text: `${verb} ${timestamp(atMs)}`,
  });
  if (until.atMs < nowMs) return problem('expired', 'expired at', until);
  if (from.atMs > nowMs + CLOCK_SKEW_MS) return problem('not-yet-valid', 'is not valid before', from);
  return until.atMs - nowMs < EXPIRY_WARNING_MS ? problem('expiring', 'expires at', until) : undefined;
}

interface Issuer {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
}

/**
 * Clients build a path that ends at the first root that they trust (RFC 5280 section 6.1). They ignore a cross-signed
 * copy of that root, and certificates outside the path. Of several certificates for one issuer, any valid one suffices.
 */
function issuersOf(
  certificate: X509Certificate,
  served: readonly X509Certificate[],
  roots: readonly X509Certificate[],
): readonly Issuer[] {
  const versions = served.filter((one) => certificate.checkIssued(one));
  const [latest] = versions.toSorted((a, b) => endOf(b) - endOf(a));
  if (!latest || roots.some((root) => certificate.checkIssued(root))) return [];
  const issuer = {
    name: distinguishedName(latest.subject),
    startMs: Math.min(...versions.map(startOf)),
    endMs: endOf(latest),
  };
  const rest = served.filter((one) => !versions.includes(one));
  return versions.some(isSelfSigned) ? [issuer] : [issuer, ...issuersOf(latest, rest, roots)];
}

function startOf({ validFromDate }: X509Certificate): number {
  return validFromDate.getTime();
}

function endOf({ validToDate }: X509Certificate): number {
  return validToDate.getTime();
}
