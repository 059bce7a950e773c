import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Service } from '../apis/core/service.js';
import type { BackendTlsPolicy } from '../apis/gateway/backend-tls-policy.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import { routeNameOf } from '../apis/ingress/implied-names.js';
import type { Ingress, IngressBackend } from '../apis/ingress/index.js';
import { parseIp } from '../../shared/formats/network/ip-range.js';
import { CLIENT_CERTIFICATE, UNVERIFIED } from '../graph/policies/backend-tls-options.js';
import type { BackendTlsFeatures } from './annotations/ingress-features.js';
import type { ServedIngress } from './served-ingress.js';
import type { Services } from './tracked-objects.js';
import { servicePortOf } from './backend-reference.js';
import { type CanaryTlsInputs, inheritingCanaries } from './canary-tls.js';
import type { Canary } from './ingress-hosts.js';

type TlsUser = Pick<ServedIngress, 'ingress' | 'features' | 'hosts'>;

type Target = BackendTlsPolicy['spec']['targetRefs'][number];

export type BackendTlsInputs = Pick<ClusterSnapshot, 'BackendTLSPolicy'> & CanaryTlsInputs;

/**
 * An Ingress's request to reach a Service port over TLS. A port has only one set of TLS settings. An explicit
 * BackendTLSPolicy takes precedence, and then the first Ingress that claims the port.
 */
interface Claim<T> {
  readonly user: T;
  readonly target: Target;
  /** The name of an explicit BackendTLSPolicy for the Service, which takes precedence. */
  readonly policy: string | undefined;
  /** The Ingress that has claimed the port earlier. That can be the same Ingress, for an earlier path. */
  readonly earlier: T | undefined;
}

export function* backendTlsClaims<T extends TlsUser>(
  users: readonly T[],
  cluster: BackendTlsInputs,
): Iterable<Claim<T>> {
  const policies = new Map<string, string>(
    [...cluster.BackendTLSPolicy.values()]
      .flatMap(({ metadata, spec }) =>
        spec.targetRefs.map(({ name }) => [`${metadata.namespace}/${name}`, metadata.name] as const),
      )
      .sort(([, a], [, b]) => b.localeCompare(a, 'en')),
  );
  const inheriting = inheritingCanaries(users, cluster);
  const taken = new Map<string, T>();
  for (const user of users) {
    const { namespace } = user.ingress.metadata;
    for (const backend of user.features.backendTls ? backendsOf(user, inheriting) : []) {
      const target = toTarget(backend, namespace, cluster.Service);
      if (!target) continue;
      const service = `${namespace}/${target.name}`;
      const key = `${service}/${target.sectionName ?? ''}`;
      const earlier = taken.get(key);
      if (!earlier) taken.set(key, user);
      yield { user, target, policy: policies.get(service), earlier };
    }
  }
}

/**
 * Yields a BackendTLSPolicy for the first claim of each Service port, unless the Service has an explicit one.
 *
 * @example
 * // in:  Ingress shop/web with backend-protocol: HTTPS and a path to the Service api
 * // out: BackendTLSPolicy ingress:web for api, with the hostname api.shop.svc and without verification
 */
export function* impliedBackendTls(
  users: readonly TlsUser[],
  cluster: BackendTlsInputs,
): Iterable<BackendTlsPolicy> {
  const counts = new Map<TlsUser, number>();
  for (const { user, target, policy, earlier } of backendTlsClaims(users, cluster)) {
    const { ingress, features } = user;
    if (!features.backendTls || policy !== undefined || earlier) continue;
    const index = counts.get(user) ?? 0;
    counts.set(user, index + 1);
    const service = cluster.Service.get(`${ingress.metadata.namespace}/${target.name}`);
    yield toPolicy(ingress, target, index, withExternalName(features.backendTls, service));
  }
}

/** A server outside of the cluster expects its own name in the handshake. */
function withExternalName(tls: BackendTlsFeatures, service: Service | undefined): BackendTlsFeatures {
  const serverName =
    service?.spec.type === 'ExternalName' ? service.spec.externalName?.replace(/\.$/, '') : undefined;
  return serverName === undefined || parseIp(serverName) ? tls : { serverName, ...tls };
}

function backendsOf(
  { ingress: { spec }, hosts }: TlsUser,
  inheriting: ReadonlySet<Canary>,
): readonly IngressBackend[] {
  const ofPaths = (spec.rules ?? []).flatMap(({ http }) => (http?.paths ?? []).map(({ backend }) => backend));
  const ofCanaries = hosts.flatMap(({ paths }) =>
    paths.flatMap(({ canary }) => (canary && inheriting.has(canary) ? [canary.backend] : [])),
  );
  return [...ofPaths, ...(spec.defaultBackend ? [spec.defaultBackend] : []), ...ofCanaries];
}

function toTarget({ service }: IngressBackend, namespace: string, services: Services): Target | undefined {
  if (!service) return undefined;
  const { name, port } = service;
  const sectionName = servicePortOf(port, services.get(`${namespace}/${name}`))?.name ?? port.name;
  return { group: '', kind: 'Service', name, ...(sectionName && { sectionName }) };
}

function toPolicy(
  { metadata }: Ingress,
  target: Target,
  index: number,
  tls: BackendTlsFeatures,
): BackendTlsPolicy {
  const { isVerified, serverName, secret } = tls;
  const options = {
    ...tls.options,
    ...(!isVerified && { [UNVERIFIED]: 'true' }),
    ...(secret !== undefined && { [CLIENT_CERTIFICATE]: secret }),
  };
  return {
    apiVersion: `${GATEWAY_GROUP}/v1`,
    kind: 'BackendTLSPolicy',
    metadata: { ...metadata, name: routeNameOf(metadata.name, index) },
    spec: {
      targetRefs: [target],
      validation: {
        hostname: serverName ?? `${target.name}.${metadata.namespace}.svc`,
        ...(isVerified && secret !== undefined
          ? { caCertificateRefs: [{ group: '', kind: 'Secret', name: secret }] }
          : { wellKnownCACertificates: 'System' }),
      },
      ...(Object.keys(options).length > 0 && { options }),
    },
  };
}
