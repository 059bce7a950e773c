/** Warnings about TLS connections that do not get the certificate or the policy of their Ingress. */
import { aboutField } from '../../shared/causes/problem-message.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { objectRefOf } from '../apis/object-ref.js';
import { selectedTargets } from '../graph/policies/selected-targets.js';
import { type PlannedEvent, warning } from '../planning/events.js';
import { PASSTHROUGH_FIX } from './annotations/nginx/passthrough.js';
import type { ClaimedIngress } from './claimed-ingresses.js';
import { certificatesOf } from './implied-listeners.js';
import { hostKeysOf } from './overridden-annotations.js';
import type { ServedIngress } from './served-ingress.js';

export function ignoredCertificateEvents(member: ClaimedIngress): readonly PlannedEvent[] {
  const { ingress, features, defaultCertificate } = member;
  if (features.nginxMode !== 'strict' || features.passesTls === true) return [];
  if ((ingress.spec.tls ?? []).every(({ hosts = [] }) => hosts.length > 0)) return [];
  return (certificatesOf([member]).get('') ?? [])
    .map((name) => `${ingress.metadata.namespace}/${name}`)
    .filter((key) => key !== defaultCertificate)
    .map((key) => {
      const message = `names no host, so unlisted hosts get the default certificate instead of Secret ${key}, as in ingress-nginx: list them, or set tls.default_certificate`;
      return warning(
        objectRefOf('Ingress', ingress),
        'NoEffect',
        aboutField('spec.tls', message),
        'CertificateIgnored',
      );
    });
}

/** Passthrough takes the whole host, so it also bypasses the policies of the host's other Ingresses. */
export function bypassedPolicyEvents(
  served: ReadonlyMap<string, ServedIngress>,
  cluster: ClusterSnapshot,
): readonly PlannedEvent[] {
  const passed = new Set(
    [...served.values()].filter(({ features }) => features.passesTls).flatMap(hostKeysOf),
  );
  if (passed.size === 0) return [];
  return [...cluster.TricksterTrafficPolicy.values()].flatMap(({ metadata, spec }) => {
    if ((spec.authentication ?? spec.ipACL ?? spec.waf ?? spec.rateLimits) === undefined) return [];
    const message = `ssl-passthrough bypasses TricksterTrafficPolicy ${metadata.name}. ${PASSTHROUGH_FIX}`;
    return [...(spec.targetRefs ?? []), ...selectedTargets({ metadata, spec }, cluster)]
      .filter(({ kind }) => kind === 'Ingress')
      .flatMap(({ name }) => served.get(`${metadata.namespace}/${name}`) ?? [])
      .filter((member) => hostKeysOf(member).some((key) => passed.has(key)))
      .map(({ ingress }) =>
        warning(objectRefOf('Ingress', ingress), 'UnsupportedAnnotation', message, 'AccessControlBypassed'),
      );
  });
}
