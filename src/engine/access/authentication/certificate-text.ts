import { X509Certificate } from 'node:crypto';

/** A distinguished name as RFC 4514 writes it, last part first, out of the lines that Node gives. */
export function distinguishedName(lines: string): string {
  return lines
    .split('\n')
    .toReversed()
    .map((part) => part.replaceAll(' + ', '+'))
    .join(',');
}

/** `clientAuth` of RFC 5280 section 4.2.1.12. */
const FOR_CLIENTS = '1.3.6.1.5.5.7.3.2';

/** Why a certificate is not one of these CAs'; undefined when it is. Certificates between them are looked for in the bundle. */
export function issuerProblem(
  certificate: X509Certificate,
  authorities: readonly X509Certificate[],
  nowMs: number,
): string | undefined {
  if (nowMs < Date.parse(certificate.validFrom)) return 'certificate is not yet valid';
  if (nowMs > Date.parse(certificate.validTo)) return 'certificate has expired';
  // A server must not pass for a client of the same CA.
  const uses = certificate.keyUsage as readonly string[] | undefined;
  if (uses && !uses.includes(FOR_CLIENTS)) return 'unsupported certificate purpose';
  const isOurs = authorities.some(
    (authority) =>
      authority.ca &&
      nowMs <= Date.parse(authority.validTo) &&
      certificate.checkIssued(authority) &&
      certificate.verify(authority.publicKey),
  );
  return isOurs ? undefined : 'unable to verify the first certificate';
}

/** The certificates of a PEM bundle. Throws when one cannot be read. */
export function certificatesOf(bundle: string): readonly X509Certificate[] {
  const blocks = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}
