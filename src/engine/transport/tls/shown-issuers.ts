/** A certificate as Node describes it. A self-signed certificate names itself as its issuer. */
export interface DescribedCertificate {
  readonly raw?: Buffer;
  readonly issuerCertificate?: DescribedCertificate;
}

/** The unverified certificates that a peer sent after its own, as DER. */
export function shownIssuers(own: DescribedCertificate): readonly Buffer[] {
  const { issuerCertificate: issuer } = own;
  return issuer?.raw === undefined || issuer === own ? [] : [issuer.raw, ...shownIssuers(issuer)];
}
