import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

/** The annotations that protect requests. The gateway cannot read the requests of a connection that it passes through. */
const GUARDS = [
  'allowlist-source-range',
  'auth-secret',
  'auth-tls-secret',
  'auth-url',
  'configuration-snippet',
  'denylist-source-range',
  'global-rate-limit',
  'limit-connections',
  'limit-rpm',
  'limit-rps',
  'server-snippet',
  'whitelist-source-range',
];

/** `ssl-passthrough`. */
export function readTlsPassthrough(annotations: AnnotationReader): IngressFeatures {
  if (annotations.flag('ssl-passthrough') !== true) return {};
  for (const name of GUARDS.filter((one) => annotations.own(one) !== undefined))
    annotations.unsupported(
      name,
      'applies only to plain HTTP, because ssl-passthrough hands TLS connections to the backend',
    );
  return { passesTls: true };
}
