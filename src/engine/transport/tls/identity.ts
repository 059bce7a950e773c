import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { ClientTlsOptions, PeerCertificate, TransportError } from '../transport.js';

export interface ExpectedIdentity {
  readonly serverName: string;
  /** When not empty, one of these must be in the certificate *instead of* `serverName`. */
  readonly subjectAltNames: readonly { readonly type: 'hostname' | 'uri'; readonly value: string }[];
  readonly matchesCommonName?: boolean;
}

/**
 * Checks that a verified certificate belongs to the intended server (RFC 6125, GEP-1897). The check returns the reason for a rejection.
 */
export function createIdentityCheck(
  expected: ExpectedIdentity,
): (certificate: PeerCertificate) => string | undefined {
  const names = expected.subjectAltNames;
  if (names.length === 0) {
    const { serverName, matchesCommonName = false } = expected;
    return (certificate) => {
      const parsed = new X509Certificate(certificate.raw);
      // OpenSSL's defaults, which nginx uses, match the common name if the certificate has no DNS name.
      if (hasHost(parsed, serverName) || (matchesCommonName && parsed.checkHost(serverName) !== undefined))
        return undefined;
      return `the certificate is not valid for ${serverName}${commonNameHint(parsed, [serverName])}`;
    };
  }
  const hostnames = names.flatMap(({ type, value }) => (type === 'hostname' ? [value] : []));
  const wanted = names.map(({ value }) => value).join(', ');
  return (certificate) => {
    const parsed = new X509Certificate(certificate.raw);
    const uris = urisOf(certificate.subjectAltName);
    return names.some(({ type, value }) => (type === 'uri' ? uris.includes(value) : hasHost(parsed, value)))
      ? undefined
      : `the certificate has none of the subjectAltNames ${wanted}${commonNameHint(parsed, hostnames)}`;
  };
}

/** Why the server of a connection does not have the expected identity. */
export function identityRefusal(
  certificate: PeerCertificate | undefined,
  { serverName, verify }: Pick<ClientTlsOptions, 'serverName' | 'verify'>,
): TransportError | undefined {
  const check = verify ?? createIdentityCheck({ serverName, subjectAltNames: [] });
  const reason = certificate === undefined ? 'the server sent no certificate' : check(certificate);
  return reason === undefined ? undefined : { code: 'ERR_TLS_CERT_ALTNAME_INVALID', message: reason };
}

function commonNameHint(certificate: X509Certificate, names: readonly string[]): string {
  const isCommonName = (name: string): boolean =>
    certificate.checkHost(name, { subject: 'always' }) !== undefined &&
    certificate.checkHost(name, { subject: 'never' }) === undefined;
  return names.some(isCommonName)
    ? ': a common name does not count, so add the name as a subjectAltName'
    : '';
}

function hasHost(certificate: X509Certificate, name: string): boolean {
  if (isIP(name) !== 0) return certificate.checkIP(name) !== undefined;
  return certificate.checkHost(name, { subject: 'never', partialWildcards: false }) !== undefined;
}

/** A name in a certificate: `DNS`, `URI`, `email`, `IP Address`. */
export interface AlternativeName {
  readonly type: string;
  readonly value: string;
}

/**
 * Parses the names in Node's text form. Entries are read sequentially, because a name may itself contain `, URI:`, in
 * which case Node prints it as a JSON string. Text that cannot be parsed completely yields no names.
 */
export function alternativeNamesOf(subjectAltName: string): readonly AlternativeName[] {
  const entry = /([A-Za-z ]+):("(?:[^"\\]|\\.)*"|[^",]*)(?:, |$)/y;
  const names: AlternativeName[] = [];
  while (entry.lastIndex < subjectAltName.length) {
    const match = entry.exec(subjectAltName);
    const [, type, value] = match ?? [];
    if (type === undefined || value === undefined) return [];
    names.push({ type, value: value.startsWith('"') ? String(JSON.parse(value)) : value });
  }
  return names;
}

function urisOf(subjectAltName: string): string[] {
  return alternativeNamesOf(subjectAltName).flatMap(({ type, value }) => (type === 'URI' ? [value] : []));
}
