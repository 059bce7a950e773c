/** What the objects of one namespace refer to outside it. */
import type { ClusterSnapshot, ObjectMaps } from '../../../../control-plane/apis/cluster-snapshot.js';
import { LEGACY_CLASS_ANNOTATION } from '../../../../control-plane/apis/ingress/index.js';
import { KINDS } from '../../../../control-plane/apis/kinds.js';
import type { FactsRequest } from '../../../../operations/namespace-view/gateway-facts.js';
import { isRecord } from '../../../../shared/util/is-record.js';
import { routesOf } from '../../missing-resources.js';

/** `cart.shop.svc` */
const SERVICE_HOST = /[a-z\d-]\.([a-z\d-]+)\.svc\b/g;
/** `http://cart.shop/`, which the search path of cluster DNS resolves to a Service. `example.com` counts as a public name. */
const SHORT_URL = /\/\/[a-z\d-]+\.(?!(?:com|org|net|edu|gov|io)(?![a-z\d-]))([a-z\d-]+)(?=[:/]|$)/g;
/** Parents are requested from the gateway, and the `from` of a ReferenceGrant is no reference. */
const SKIPPED_FIELDS: ReadonlySet<string> = new Set(['parentRef', 'parentRefs', 'from', 'status']);

export function factsRequestOf(sides: readonly ClusterSnapshot[], namespace: string): FactsRequest {
  const parents = sides
    .flatMap((side) => [
      ...routesOf(side).flatMap(({ spec }) => spec.parentRefs ?? []),
      ...[...side.ListenerSet.values()].map(({ spec }) => spec.parentRef),
    ])
    .filter((ref) => (ref.namespace ?? namespace) !== namespace)
    .map(({ kind, namespace: owner = '', name }) => `${kind}/${owner}/${name}`);
  const classes = sides.flatMap((side) => [
    ...[...side.Gateway.values()].map(({ spec }) => `GatewayClass/${spec.gatewayClassName}`),
    ...[...side.Ingress.values()].map(
      ({ metadata, spec }) =>
        `IngressClass/${metadata.annotations?.[LEGACY_CLASS_ANNOTATION] ?? spec.ingressClassName ?? ''}`,
    ),
  ]);
  return { parents: [...new Set(parents)], classes: [...new Set(classes)] };
}

interface ForeignReference {
  /** `HTTPRoute shop/cart` */
  readonly subject: string;
  readonly namespace: string;
}

/** The references other than parents, such as backends, certificates and URLs. */
export function foreignReferences(cluster: ObjectMaps, namespace: string): readonly ForeignReference[] {
  return KINDS.filter(({ kind }) => kind !== 'Secret' && kind !== 'ConfigMap' && kind !== 'Service').flatMap(
    ({ kind }) =>
      [...cluster[kind]].flatMap(([key, object]) =>
        [...new Set(namespacesIn(object))]
          .filter((other) => other !== namespace)
          .map((other) => ({ subject: `${kind} ${key}`, namespace: other })),
      ),
  );
}

function namespacesIn(value: unknown, field = ''): readonly string[] {
  if (SKIPPED_FIELDS.has(field)) return [];
  if (Array.isArray(value)) return value.flatMap((item) => namespacesIn(item, field));
  if (isRecord(value)) return Object.entries(value).flatMap(([key, item]) => namespacesIn(item, key));
  if (typeof value !== 'string') return [];
  if (field === 'namespace') return [value];
  const patterns = /(?:ur[li]|issuer)$/i.test(field) ? [SERVICE_HOST, SHORT_URL] : [SERVICE_HOST];
  return patterns.flatMap((pattern) => Array.from(value.matchAll(pattern), ([, name = '']) => name));
}
