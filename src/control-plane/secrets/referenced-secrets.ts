import { secretsOfPolicy } from '../../controls/definitions.js';
import { collect } from '../../shared/util/collections/collections.js';
import { perObject } from '../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { backendCertificateRef } from '../apis/gateway/gateway.js';
import { keyOf } from '../apis/meta.js';
import type { ObjectsByKind } from '../apis/objects.js';
import { stickySecrets } from './class-session-keys.js';
import { secretsOfFilter } from '../apis/policy/trickster-filter.js';

export const NAMING_KINDS = [
  'GatewayClass',
  'ConfigMap',
  'Gateway',
  'ListenerSet',
  'BackendTLSPolicy',
  'XBackend',
  'TricksterTrafficPolicy',
  'TricksterFilter',
] as const;

/**
 * The Secrets (`namespace/name`) that managed Gateways, their ListenerSets and policies refer to. All Secrets
 * of type kubernetes.io/tls are watched anyway, and the others are watched by name.
 */
export function referencedSecrets(
  cluster: Pick<ClusterSnapshot, (typeof NAMING_KINDS)[number]>,
  controllerName: string,
): ReadonlySet<string> {
  const gateways = [...cluster.Gateway.values()].filter(
    ({ spec }) => cluster.GatewayClass.get(spec.gatewayClassName)?.spec.controllerName === controllerName,
  );
  const ours = new Set(gateways.map(keyOf));
  const listenerSets = [...cluster.ListenerSet.values()].filter(({ metadata, spec }) =>
    ours.has(`${spec.parentRef.namespace ?? metadata.namespace}/${spec.parentRef.name}`),
  );
  return new Set([
    ...stickySecrets(cluster, controllerName),
    ...gateways.flatMap((gateway) => keysOf(gateway.metadata.namespace, backendCertificateRef(gateway).ref)),
    ...collect([...gateways, ...listenerSets], listenerSecrets),
    ...gateways.flatMap(({ metadata, spec }) => {
      const { default: usual, perPort = [] } = spec.tls?.frontend ?? {};
      const configs = [usual, ...perPort.map(({ tls }) => tls)];
      return configs.flatMap((config) =>
        caSecrets(metadata.namespace, config?.validation?.caCertificateRefs),
      );
    }),
    ...[...cluster.BackendTLSPolicy.values()].flatMap(({ metadata, spec }) =>
      caSecrets(metadata.namespace, spec.validation.caCertificateRefs),
    ),
    ...[...cluster.XBackend.values()].flatMap(({ metadata: { namespace }, spec: { tls } }) => [
      ...keysOf(namespace, tls.clientCertificateRef),
      ...caSecrets(namespace, tls.validation?.caCertificateRefs),
    ]),
    ...[...cluster.TricksterFilter.values()].flatMap((filter) =>
      secretsOfFilter(filter).map((name) => `${filter.metadata.namespace}/${name}`),
    ),
    ...[...cluster.TricksterTrafficPolicy.values()].flatMap(({ metadata, spec }) =>
      secretsOfPolicy(spec).map((name) => `${metadata.namespace}/${name}`),
    ),
  ]);
}

const listenerSecrets = perObject(({ metadata, spec }: ObjectsByKind['Gateway' | 'ListenerSet']) =>
  spec.listeners.flatMap(({ tls }) => keysOf(metadata.namespace, ...(tls?.certificateRefs ?? []))),
);

/** Mostly CAs are in ConfigMaps. */
function caSecrets(
  namespace: string,
  references: readonly (Reference & { readonly group: string; readonly kind: string })[] = [],
): readonly string[] {
  return keysOf(namespace, ...references.filter(({ group, kind }) => group === '' && kind === 'Secret'));
}

function keysOf(namespace: string, ...references: readonly (Reference | undefined)[]): string[] {
  return references.flatMap((reference) =>
    reference ? [`${reference.namespace ?? namespace}/${reference.name}`] : [],
  );
}

interface Reference {
  readonly namespace?: string;
  readonly name: string;
}
