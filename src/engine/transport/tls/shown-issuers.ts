import type { X509Certificate } from 'node:crypto';

/** A certificate as Node describes it. A self-signed certificate names itself as its issuer. */
export interface DescribedCertificate {
  readonly raw?: Buffer;
  readonly issuerCertificate?: DescribedCertificate;
}

/**
 * The unverified certificates that a client sent after its own, as DER, followed by their issuers among the listener's
 * CAs. Only `described` has the latter, and only `sent` is complete if the client's order is wrong.
 */
export function shownIssuers(
  described: DescribedCertificate,
  sent: X509Certificate | undefined,
): readonly Buffer[] {
  const issuers = sent ? issuersOf(sent) : [];
  return [...issuers, ...issuersOf(described).filter((der) => !issuers.some((one) => one.equals(der)))];
}

function issuersOf(certificate: {
  readonly issuerCertificate?: DescribedCertificate | X509Certificate | undefined;
}): readonly Buffer[] {
  const { issuerCertificate: issuer } = certificate;
  return issuer?.raw === undefined || issuer === certificate ? [] : [issuer.raw, ...issuersOf(issuer)];
}
