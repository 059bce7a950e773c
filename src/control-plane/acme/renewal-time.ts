import type { IssuedCertificate } from './issued-certificate.js';

const SHORT_LIFETIME_MS = 10 * 86_400_000;

/** When the CA wants a certificate to be renewed (RFC 9773 section 4.2), in ms since 1970. */
export interface RenewalWindow {
  readonly start: number;
  readonly end: number;
}

/**
 * A moment in the CA's window, or else after two thirds of the lifetime, and after half of a short one. The moment
 * derives from the fingerprint, so it differs between certificates, but not between restarts or instances.
 */
export function renewalTime(
  { notBefore, notAfter, leaf }: IssuedCertificate,
  window: RenewalWindow | undefined,
): number {
  const lifetime = notAfter - notBefore;
  if (!window) return notBefore + lifetime * (lifetime <= SHORT_LIFETIME_MS ? 1 / 2 : 2 / 3);
  const share = Number.parseInt(leaf.fingerprint256.replaceAll(':', '').slice(0, 8), 16) / 2 ** 32;
  // Whatever the window says, time remains for retries.
  return Math.min(window.start + (window.end - window.start) * share, notAfter - lifetime / 6);
}
