/**
 * The details that Node's `X509Certificate` does not expose (RFC 5280). They are rarely needed, so the
 * libraries load on first use.
 */
import { createRequire } from 'node:module';

import type * as Schema from '@peculiar/asn1-schema';
import type * as X509 from '@peculiar/asn1-x509';

const require = createRequire(import.meta.url);
const convert = () => (require('@peculiar/asn1-schema') as typeof Schema).AsnConvert;
const x509 = () => require('@peculiar/asn1-x509') as typeof X509;

export interface CertificateDetails {
  /** In the forms that a {@link RevocationList} has. */
  readonly issuer: string;
  readonly serialNumber: string;
  /** The maximum number of CAs below this certificate in a chain. */
  readonly pathLength: number;
  /** The certificate has name constraints, or another critical extension that is not checked here. */
  readonly hasOtherConstraints: boolean;
}

export interface RevocationList {
  readonly issuer: string;
  /** In ms since 1970. */
  readonly nextUpdateMs: number;
  readonly serialNumbers: ReadonlySet<string>;
}

/** Throws when it cannot be read. */
export function detailsOf(der: Buffer): CertificateDetails {
  const types = x509();
  const {
    issuer,
    serialNumber,
    extensions = new types.Extensions(),
  } = convert().parse(der, types.Certificate).tbsCertificate;
  const basic = extensions.find(({ extnID }) => extnID === types.id_ce_basicConstraints);
  const known = [
    types.id_ce_basicConstraints,
    types.id_ce_keyUsage,
    types.id_ce_extKeyUsage,
    types.id_ce_subjectAltName,
  ];
  return {
    issuer: nameOf(issuer),
    serialNumber: Buffer.from(serialNumber).toString('hex'),
    pathLength:
      (basic && convert().parse(basic.extnValue, types.BasicConstraints).pathLenConstraint) ?? Infinity,
    hasOtherConstraints: extensions.some(
      ({ extnID, critical }) =>
        extnID === types.id_ce_nameConstraints || (critical && !known.includes(extnID)),
    ),
  };
}

/** The lists of a PEM text; undefined when it has none, or one cannot be read. */
export function revocationListsOf(pem: string): readonly RevocationList[] | undefined {
  const [, ...blocks] = pem.split('-----BEGIN X509 CRL-----');
  try {
    return blocks.length === 0
      ? undefined
      : blocks.map((block) => toList(Buffer.from(block.split('-')[0] ?? '', 'base64')));
  } catch {
    return undefined;
  }
}

/** By default the parser stops after a few thousand entries. */
function toList(der: Buffer): RevocationList {
  const {
    issuer,
    nextUpdate,
    revokedCertificates = [],
  } = convert().parse(der, x509().CertificateList, { berOptions: { maxNodes: der.length } }).tbsCertList;
  return {
    issuer: nameOf(issuer),
    nextUpdateMs: nextUpdate?.getTime().getTime() ?? Infinity,
    serialNumbers: new Set(
      revokedCertificates.map(({ userCertificate }) => Buffer.from(userCertificate).toString('hex')),
    ),
  };
}

/** Returns the same text regardless of the string types that the name is encoded with. */
function nameOf(name: X509.Name): string {
  return JSON.stringify(
    [...name].map((part) => [...part].map(({ type, value }) => [type, value.toString()])),
  );
}
