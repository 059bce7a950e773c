import { X509Certificate } from 'node:crypto';

export type { X509Certificate };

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

/** A peer's certificate may be named like its CA, so the signature decides for those. */
export function isSelfSigned(certificate: X509Certificate): boolean {
  return (
    certificate.issuer === certificate.subject &&
    (certificate.ca || certificate.verify(certificate.publicKey))
  );
}

export function dnsNames(leaf: X509Certificate): string[] {
  const names = (leaf.subjectAltName ?? '').split(', ');
  return names.flatMap((name) => (name.startsWith('DNS:') ? [name.slice('DNS:'.length).toLowerCase()] : []));
}
