import { sign, X509Certificate } from 'node:crypto';

import { AsnConvert } from '@peculiar/asn1-schema';
import { Certificate, CertificateList, RevokedCertificate, TBSCertList, Time } from '@peculiar/asn1-x509';

import type { IssuedCertificate, TestAuthority } from './certificates.js';

const read = ({ certificate }: IssuedCertificate) =>
  AsnConvert.parse(new X509Certificate(certificate).raw, Certificate).tbsCertificate;

/** PEM; good for an hour. */
export function revocationList(authority: TestAuthority, ...revoked: readonly IssuedCertificate[]): string {
  return datedRevocationList(authority, revoked, 3_600_000);
}

export function datedRevocationList(
  { self }: TestAuthority,
  revoked: readonly IssuedCertificate[],
  leftMs: number,
): string {
  const { subject: issuer, signature: signatureAlgorithm } = read(self);
  const now = new Time(new Date());
  const numbers = new Map([...new Set(revoked)].map((one) => [one, read(one).serialNumber]));
  const tbsCertList = new TBSCertList({
    signature: signatureAlgorithm,
    issuer,
    thisUpdate: now,
    nextUpdate: new Time(new Date(Date.now() + leftMs)),
    revokedCertificates: revoked.map(
      (one) => new RevokedCertificate({ userCertificate: numbers.get(one)!, revocationDate: now }),
    ),
  });
  const signature = new Uint8Array(
    sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertList)), self.privateKey),
  ).buffer;
  const der = AsnConvert.serialize(new CertificateList({ tbsCertList, signatureAlgorithm, signature }));
  return `-----BEGIN X509 CRL-----\n${Buffer.from(der).toString('base64')}\n-----END X509 CRL-----\n`;
}
