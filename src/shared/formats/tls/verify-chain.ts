import { X509Certificate } from 'node:crypto';

import { detailsOf, type RevocationList } from './x509-details.js';

/** The settings that determine which certificates are trusted. */
export interface Trust {
  readonly authorities: readonly X509Certificate[];
  /** The maximum number of intermediate certificates between the client's and a CA. Default: 0. */
  readonly intermediates?: number;
  /**
   * If revocation lists are given, every issuer must have a current one. They are trusted like the CAs configured with
   * them.
   */
  readonly revocations?: readonly RevocationList[] | undefined;
}

/** `clientAuth` of RFC 5280 section 4.2.1.12. */
const FOR_CLIENTS = '1.3.6.1.5.5.7.3.2';
const REVOKED = 'certificate revoked';
const UNVERIFIED = 'unable to verify the first certificate';

/**
 * Returns why a client's chain does not lead to a trusted CA (RFC 5280 section 6.1), or undefined if it does.
 * @param shown DER certificates: the client's own first, each followed by its issuer.
 */
export function chainProblem(shown: readonly Buffer[], trust: Trust, nowMs: number): string | undefined {
  const chain = shown.slice(0, 1 + (trust.intermediates ?? 0)).map((der) => new X509Certificate(der));
  const path = pathOf(chain, trust, nowMs);
  if (!path) return UNVERIFIED;
  try {
    const problems = path
      .slice(0, -1)
      .map((one) => ownProblem(one, nowMs) ?? revocationProblem(one, trust, nowMs));
    // One configured CA may have issued another, and revoked it since.
    if (path.slice(-1).some((one) => revocationProblem(one, trust, nowMs) === REVOKED)) return REVOKED;
    return problems.find((problem) => problem !== undefined) ?? constraintProblem(path.slice(1));
  } catch {
    return 'a certificate cannot be read';
  }
}

/** Builds the path from the client's certificate to a CA, in which each certificate is signed by the next. */
function pathOf(
  chain: readonly X509Certificate[],
  { authorities }: Trust,
  nowMs: number,
): readonly X509Certificate[] | undefined {
  for (const [index, certificate] of chain.entries()) {
    const authority = authorities.find(
      (one) => nowMs <= Date.parse(one.validTo) && isIssuer(one, certificate),
    );
    if (authority) return [...chain.slice(0, index + 1), authority];
    const next = chain[index + 1];
    if (!next || !isIssuer(next, certificate)) break;
  }
  return undefined;
}

function isIssuer(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return issuer.ca && certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function ownProblem(certificate: X509Certificate, nowMs: number): string | undefined {
  if (nowMs < Date.parse(certificate.validFrom)) return 'certificate is not yet valid';
  if (nowMs > Date.parse(certificate.validTo)) return 'certificate has expired';
  // A server certificate must not be accepted as a client certificate of the same CA.
  const uses = certificate.keyUsage as readonly string[] | undefined;
  return uses && !uses.includes(FOR_CLIENTS) ? 'unsupported certificate purpose' : undefined;
}

function revocationProblem(
  { raw }: X509Certificate,
  { revocations }: Trust,
  nowMs: number,
): string | undefined {
  if (!revocations) return undefined;
  const { issuer, serialNumber } = detailsOf(raw);
  const lists = revocations.filter((list) => list.issuer === issuer);
  if (lists.length === 0) return 'unable to get certificate CRL';
  if (lists.some(({ serialNumbers }) => serialNumbers.has(serialNumber))) return REVOKED;
  return lists.every(({ nextUpdateMs }) => nextUpdateMs < nowMs) ? 'CRL has expired' : undefined;
}

/**
 * Checks the constraints that CAs place on the certificates below them. A lone CA is exempt, because the policy's owner
 * chose it.
 */
function constraintProblem(issuers: readonly X509Certificate[]): string | undefined {
  if (issuers.length === 1) return undefined;
  const details = issuers.map(({ raw }) => detailsOf(raw));
  if (details.some(({ pathLength }, below) => below > pathLength)) return 'path length constraint exceeded';
  return details.some((one) => one.hasOtherConstraints) ? 'unhandled critical extension' : undefined;
}

/** A distinguished name as RFC 4514 writes it, last part first, from the lines that Node gives. Node gives undefined for an empty name. */
export function distinguishedName(lines = ''): string {
  return lines
    .split('\n')
    .toReversed()
    .map((part) => part.replaceAll(' + ', '+'))
    .join(',');
}

/** The certificates of a PEM bundle. Throws when one cannot be read. */
export function certificatesOf(bundle: string): readonly X509Certificate[] {
  const blocks = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}
