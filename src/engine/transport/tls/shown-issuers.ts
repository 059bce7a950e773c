import type { X509Certificate } from 'node:crypto';

/** A certificate as Node describes it. A self-signed certificate names itself as its issuer. */
export interface DescribedCertificate {
  readonly raw?: Buffer;
  readonly valid_to?: string;
  readonly issuerCertificate?: DescribedCertificate;
}

/**
 * Returns the unverified certificates that a client sent after its leaf, as DER, followed by their issuers among the
 * listener's CAs. Node's description follows only one path, which may not be the verified one. `readChain` is called
 * only in that case, because it leaks the certificates that it returns.
 */
export function shownIssuers(
  described: DescribedCertificate,
  isVerified: boolean,
  readChain: () => X509Certificate | undefined,
): readonly Buffer[] {
  const path = issuersOf(described);
  const leaf = isVerified && !reachesRoot(described) ? readChain() : undefined;
  const issuers = leaf ? issuersOf(leaf) : [];
  return [...issuers, ...path.filter((der) => !issuers.some((one) => one.equals(der)))];
}

/** Whether the path ends at a self-signed certificate, and none on it has expired. */
function reachesRoot(certificate: DescribedCertificate): boolean {
  const { issuerCertificate: issuer, valid_to: end = '' } = certificate;
  return (
    issuer !== undefined && Date.now() <= Date.parse(end) && (issuer === certificate || reachesRoot(issuer))
  );
}

function issuersOf(certificate: {
  readonly issuerCertificate?: DescribedCertificate | X509Certificate | undefined;
}): readonly Buffer[] {
  const { issuerCertificate: issuer } = certificate;
  return issuer?.raw === undefined || issuer === certificate ? [] : [issuer.raw, ...issuersOf(issuer)];
}
