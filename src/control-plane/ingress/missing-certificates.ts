import { collect } from '../../shared/util/collections/collections.js';
import type { ClaimedIngress } from './claimed-ingresses.js';
import type { Secrets } from './tracked-objects.js';

/** As in ingress-nginx, a host has the default certificate until its own Secret exists, for example during issuance. */
export function withMissingCertificates(
  members: readonly ClaimedIngress[],
  secrets: Secrets,
): readonly ClaimedIngress[] {
  return members.map((member) => {
    const { ingress, supportsNginx, defaultCertificate, features } = member;
    if (!supportsNginx || defaultCertificate === undefined || features.passesTls === true) return member;
    const missingSecrets = collect(ingress.spec.tls ?? [], ({ secretName }) =>
      secretName === undefined || secrets.has(`${ingress.metadata.namespace}/${secretName}`)
        ? []
        : [secretName],
    );
    return missingSecrets.length === 0 ? member : { ...member, missingSecrets };
  });
}
