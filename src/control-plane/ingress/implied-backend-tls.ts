import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Service } from '../apis/core/service.js';
import type { BackendTlsPolicy } from '../apis/gateway/backend-tls-policy.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import { routeNameOf } from '../apis/ingress/implied-names.js';
import type { Ingress, IngressBackend } from '../apis/ingress/index.js';
import { parseIp } from '../../shared/formats/network/ip-range.js';
import { CLIENT_CERTIFICATE, UNVERIFIED } from '../graph/policies/backend-tls-options.js';
import type { BackendTlsFeatures, IngressFeatures } from './annotations/ingress-features.js';
import type { Services } from './tracked-objects.js';

interface TlsUser {
  readonly ingress: Ingress;
  readonly features: IngressFeatures;
}

type Target = BackendTlsPolicy['spec']['targetRefs'][number];

/**
 * A BackendTLSPolicy for each Service port that an Ingress reaches over TLS. A user's policy wins, then the first
 * Ingress.
 */
export function* impliedBackendTls(
  requesters: Iterable<TlsUser>,
  cluster: Pick<ClusterSnapshot, 'BackendTLSPolicy'> & { readonly Service: Services },
): Iterable<BackendTlsPolicy> {
  const taken = new Set(
    [...cluster.BackendTLSPolicy.values()].flatMap(({ metadata, spec }) =>
      spec.targetRefs.map(({ name }) => `${metadata.namespace}/${name}`),
    ),
  );
  for (const { ingress, features } of requesters) {
    if (!features.backendTls) continue;
    const { namespace } = ingress.metadata;
    let index = 0;
    for (const backend of backendsOf(ingress)) {
      const target = toTarget(backend, namespace, cluster.Service);
      if (!target) continue;
      const service = `${namespace}/${target.name}`;
      const key = `${service}/${target.sectionName ?? ''}`;
      if (taken.has(key) || taken.has(service)) continue;
      taken.add(key);
      yield toPolicy(ingress, {
        target,
        index: index++,
        tls: withExternalName(features.backendTls, cluster.Service.get(service)),
      });
    }
  }
}

/** A server outside of the cluster expects its own name in the handshake. */
function withExternalName(tls: BackendTlsFeatures, service: Service | undefined): BackendTlsFeatures {
  const serverName =
    service?.spec.type === 'ExternalName' ? service.spec.externalName?.replace(/\.$/, '') : undefined;
  return serverName === undefined || parseIp(serverName) ? tls : { serverName, ...tls };
}

function backendsOf({ spec }: Ingress): readonly IngressBackend[] {
  const ofPaths = (spec.rules ?? []).flatMap(({ http }) => (http?.paths ?? []).map(({ backend }) => backend));
  return spec.defaultBackend ? [...ofPaths, spec.defaultBackend] : ofPaths;
}

function toTarget({ service }: IngressBackend, namespace: string, services: Services): Target | undefined {
  if (!service) return undefined;
  const { name, port } = service;
  const ports = services.get(`${namespace}/${name}`)?.spec.ports ?? [];
  const sectionName = port.name ?? ports.find((one) => one.port === port.number)?.name;
  return { group: '', kind: 'Service', name, ...(sectionName && { sectionName }) };
}

function toPolicy(
  { metadata }: Ingress,
  {
    target,
    index,
    tls,
  }: { readonly target: Target; readonly index: number; readonly tls: BackendTlsFeatures },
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
