/** A certificate as Node describes it. One that has issued itself names itself. */
export interface DescribedCertificate {
  readonly raw?: Buffer;
  readonly issuerCertificate?: DescribedCertificate;
}

/** The certificates that a peer has sent behind its own, as DER. Nobody has verified them. */
export function shownIssuers(own: DescribedCertificate): readonly Buffer[] {
  const { issuerCertificate: issuer } = own;
  return issuer?.raw === undefined || issuer === own ? [] : [issuer.raw, ...shownIssuers(issuer)];
}
