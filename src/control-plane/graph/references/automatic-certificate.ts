/** Listeners that ask for a certificate from an ACME directory. */
import { ACME_KEY_PREFIX } from '../../../shared/ir/tls.js';
import type { Listener } from '../../apis/gateway/listener.js';
import type { GraphSettings } from '../settings.js';
import type { ListenerCertificate } from './certificate-node.js';
import { normalizeHostname } from './hostname.js';
import { ACME } from './tls-options.js';

export function wantsAutomaticCertificate({ tls }: Listener): boolean {
  return tls?.options?.[ACME] === 'true';
}

/** Why a listener cannot have the automatic certificate that it asks for. */
export function automaticCertificateProblem(listener: Listener, settings: GraphSettings): string | undefined {
  if (!wantsAutomaticCertificate(listener)) return undefined;
  const problem = settings.automaticCertificate
    ? listenerProblem(listener)
    : 'works only without a cluster; let cert-manager issue a Secret, and name it in tls.certificateRefs';
  return problem && `tls.options: "${ACME}" ${problem}`;
}

function listenerProblem({ hostname = '', tls }: Listener): string | undefined {
  if (hostname === '' || hostname.startsWith('*') || /^[\d.]+$/.test(hostname))
    return 'needs a hostname in the listener that is not a wildcard or an IP address';
  return (tls?.certificateRefs ?? []).length > 0
    ? 'and tls.certificateRefs are mutually exclusive'
    : undefined;
}

/** Undefined if the listener uses Secrets. */
export function automaticCertificateOf(
  listener: Listener,
  settings: GraphSettings,
): ListenerCertificate | undefined {
  if (!wantsAutomaticCertificate(listener) || !settings.automaticCertificate) return undefined;
  const hostname = normalizeHostname(listener.hostname);
  const { chain, privateKey } = settings.automaticCertificate(hostname);
  const names = [hostname];
  return { key: ACME_KEY_PREFIX + hostname, names, pair: { chain, privateKey, names } };
}
