import { X509Certificate } from 'node:crypto';

/** Converts Node's lines to a distinguished name of RFC 4514, last part first. Node returns undefined for an empty name. */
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

/**
 * A bundle with an intermediate CA but without its issuer needs partial chains, which end at any certificate of the
 * bundle (RFC 5280 section 6.1.1). With other bundles, chains are verified up to their root, as in nginx.
 */
export function needsPartialChains(bundle: string): boolean {
  const all = certificatesOf(bundle);
  return all.some((one) => one.issuer !== one.subject && !all.some((issuer) => one.checkIssued(issuer)));
}
