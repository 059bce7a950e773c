import type { ListenerCertificate } from './certificate-node.js';
import { coversHostname } from './hostname.js';

/**
 * Whether clients accept one of the certificates for a hostname. A wildcard in a certificate matches exactly
 * one label (RFC 9525 section 6.3), whereas those of listeners and routes match any number. A wildcard
 * hostname is covered if some host below it is.
 */
export function isCertified(hostname: string, certificates: readonly ListenerCertificate[]): boolean {
  return certificates.some(({ names }) =>
    names.some(
      (name) =>
        name === hostname ||
        (name.startsWith('*.') && parentDomain(hostname) === name.slice(2)) ||
        (hostname.startsWith('*.') && coversHostname(hostname, name)),
    ),
  );
}

function parentDomain(hostname: string): string {
  return hostname.slice(hostname.indexOf('.') + 1);
}
