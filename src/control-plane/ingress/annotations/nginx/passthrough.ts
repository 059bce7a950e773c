import { hasAccessRestriction } from '../../../snippets/directive-kinds.js';
import { type AnnotationReader, readFlag } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { IngressFeatures } from '../ingress-features.js';

/** The annotations and ConfigMap keys that protect requests. */
const GUARDS = [
  'allowlist-source-range',
  'auth-secret',
  'auth-tls-secret',
  'auth-url',
  'block-cidrs',
  'block-referers',
  'block-user-agents',
  'denylist-source-range',
  'enable-modsecurity',
  'global-rate-limit',
  'limit-connections',
  'limit-rpm',
  'limit-rps',
  'whitelist-source-range',
];
const SNIPPETS = ['configuration-snippet', 'location-snippet', 'server-snippet'];

const PLAIN_ONLY = 'applies only to plain HTTP, because ssl-passthrough hands TLS connections to the backend';
export const PASSTHROUGH_FIX =
  'If ingress-nginx has no --enable-ssl-passthrough, set kubernetes.ingress.ssl_passthrough: false';

/**
 * `ssl-passthrough`. The gateway cannot read the requests of a connection that it passes through.
 *
 * @example
 * // in:  ssl-passthrough: "true"
 * // out: passesTls: true
 */
export function readTlsPassthrough(
  annotations: AnnotationReader,
  { settings }: ReadingContext,
): IngressFeatures {
  if (annotations.flag('ssl-passthrough') !== true || settings.allowsPassthrough === false) return {};
  for (const name of [...GUARDS, ...SNIPPETS]) {
    const text = annotations.text(name);
    if (text === undefined || readFlag(text) === false) continue;
    if (GUARDS.includes(name) || hasAccessRestriction(text))
      annotations.report({
        ...annotations.originOf(name),
        type: 'unsupported',
        message: `${PLAIN_ONLY}. ${PASSTHROUGH_FIX}`,
        isGuard: false,
        isBypassed: true,
      });
    else if (annotations.has(name)) annotations.unsupported(name, PLAIN_ONLY);
  }
  return { passesTls: true };
}
