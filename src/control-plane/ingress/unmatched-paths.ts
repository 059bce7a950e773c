/** With `nginx_strict`, decides which Ingress and backend get the requests that match no path of a host. */
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { compareText } from '../../shared/util/collections/collections.js';
import type { HttpBackendRef } from '../apis/gateway/index.js';
import { CHALLENGE_PREFIX } from '../apis/ingress/implied-names.js';
import type { Ingress } from '../apis/ingress/index.js';
import { keyOf } from '../apis/meta.js';
import { createdAtOf } from '../graph/conflicts/precedence.js';
import type { IngressFeatures } from './annotations/ingress-features.js';
import { firstPortOf } from './error-services.js';
import type { IngressHost } from './ingress-hosts.js';
import type { ServedIngress } from './served-ingress.js';
import type { Services } from './tracked-objects.js';

/**
 * Oldest first. Among Ingresses created in the same second, ingress-nginx prefers the name that sorts last.
 */
export function inNginxOrder<T extends ServedIngress>(members: readonly T[]): readonly T[] {
  return members.toSorted(
    ({ ingress: a }, { ingress: b }) => createdAtOf(a) - createdAtOf(b) || compareText(keyOf(b), keyOf(a)),
  );
}

export function oldestByHost(members: readonly ServedIngress[]): ReadonlyMap<string, Ingress> {
  return new Map(
    inNginxOrder(members)
      .toReversed()
      .flatMap(({ hosts, ingress }) =>
        hosts
          .filter(({ paths }) => paths.some(({ path }) => !path.startsWith(CHALLENGE_PREFIX)))
          .map(({ host }) => [host, ingress] as const),
      ),
  );
}

/**
 * Whether the annotations of an Ingress can apply to the unmatched paths of a host. For a rule without a host, they
 * cannot.
 */
export function getsUnmatched({ unmatched }: IngressFeatures, { host }: IngressHost): boolean {
  return unmatched !== undefined && host !== '';
}

/** Empty if there is no default backend. As in ingress-nginx, a missing Service counts as none. */
export function defaultBackendRefs(
  { unmatched }: IngressFeatures,
  services: Services,
): readonly HttpBackendRef[] {
  if (unmatched?.service === undefined) return [];
  const port = firstPortOf(services.get(unmatched.service));
  return port === undefined
    ? []
    : [{ group: '', kind: 'Service', ...parseNamespacedName(unmatched.service), port, weight: 1 }];
}
