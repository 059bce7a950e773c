import { X509Certificate } from 'node:crypto';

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
