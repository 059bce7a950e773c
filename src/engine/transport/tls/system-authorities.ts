import { getCACertificates } from 'node:tls';

let known: readonly string[] | undefined;

/**
 * The CAs for `wellKnownCACertificates: System`, in PEM: those bundled with Node, and those of the machine or
 * container, where an organisation adds its own. They are located by OpenSSL's rules: `SSL_CERT_FILE`,
 * `SSL_CERT_DIR`, or else the usual paths. Read once, on first use.
 */
export function systemAuthorities(): readonly string[] {
  known ??= [...new Set([...getCACertificates('bundled'), ...getCACertificates('system')])];
  return known;
}
