import { getCACertificates } from 'node:tls';

let known: readonly string[] | undefined;

/**
 * The authorities that are meant by `wellKnownCACertificates: System`, PEM: those that come with Node, and those of the
 * machine or container, where a company puts its own. OpenSSL's rules say where these are: `SSL_CERT_FILE`, `SSL_CERT_DIR`,
 * else the usual places. Read once, when they are first needed.
 */
export function systemAuthorities(): readonly string[] {
  known ??= [...new Set([...getCACertificates('bundled'), ...getCACertificates('system')])];
  return known;
}
