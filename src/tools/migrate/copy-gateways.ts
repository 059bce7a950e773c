/** Copies the Gateways and ListenerSets of another implementation, with their ClientTrafficPolicies and EnvoyProxies. */

import { HTTP3_ANNOTATION, type Gateway } from '../../control-plane/apis/gateway/gateway.js';
import type { LocalObjectReference } from '../../control-plane/apis/gateway/references.js';
import { roleOfKey } from '../../control-plane/graph/addresses/load-balancer-keys.js';
import { isPrivate, reachesOf } from '../../control-plane/graph/addresses/load-balancer-reach.js';
import { type Attachments, copyName, type OwnedListener, type Parent } from './attachments.js';
import {
  Conversion,
  ENVOY_GROUP,
  type Fields,
  nonEmpty,
  type SourceObject,
  type Workspace,
} from './conversion.js';
import {
  convertClientTrafficPolicy,
  type ListenerConversion,
} from './envoy-gateway/client-traffic-policy.js';
import { withoutTargets } from './envoy-gateway/effective-policies.js';
import { type Implementation, implementationOf } from './source-gateway.js';
import { SpecReader } from './spec-reader.js';
import { applyEntryPoint } from './traefik/installation/gateway-listeners.js';
import type { Installation } from './traefik/installation/installations.js';

export interface ConvertedListener extends OwnedListener, ListenerConversion {
  /** The filters and blockers for every rule on the listener. */
  readonly conversion: Conversion;
  readonly policy: SourceObject | undefined;
  readonly implementation: Implementation | undefined;
  /** Those of Traefik's entry point, which precede the Middlewares of every rule. */
  readonly middlewares?: readonly SourceObject[];
}

export const WITHOUT_POLICY: ListenerConversion = { tlsOptions: {}, hasHttp3: false, detection: {} };

export function copyGateways(
  workspace: Workspace,
  attachments: Attachments,
  installations: readonly Installation[],
): readonly ConvertedListener[] {
  const converted = attachments.listeners.map((owned): ConvertedListener => {
    const conversion = new Conversion(workspace, owned.gateway.metadata.namespace);
    const [policy] = attachments.sourcesOf('ClientTrafficPolicy', attachments.ofListener(owned));
    const settings = policy
      ? SpecReader.read(withoutTargets(policy), conversion, (spec) =>
          convertClientTrafficPolicy(spec, owned.listener),
        )
      : WITHOUT_POLICY;
    const implementation = implementationOf(owned.gateway, workspace);
    const middlewares = implementation === 'Traefik' ? applyEntryPoint(owned, installations, conversion) : [];
    return { ...owned, ...settings, conversion, policy, implementation, middlewares };
  });
  for (const [gateway, listeners] of Map.groupBy(converted, (one) => one.gateway)) {
    copyGateway(workspace, gateway, listeners);
    for (const [owner, members] of Map.groupBy(listeners, (one) => one.owner))
      if (owner.kind === 'ListenerSet') {
        const parentRef = { ...owner.spec.parentRef, name: copyName(gateway) };
        workspace.add({ ...headOf(owner), spec: { parentRef, listeners: members.map(copyListener) } });
      }
  }
  return converted;
}

/** Annotations are not copied: cert-manager and external-dns would manage the same names for two objects. */
function headOf(original: Parent, annotations?: Readonly<Record<string, string>>) {
  const { apiVersion, kind, metadata } = original;
  const { namespace, labels } = metadata;
  return {
    apiVersion,
    kind,
    metadata: {
      name: copyName(original),
      namespace,
      ...(labels && { labels }),
      ...(annotations && { annotations }),
    },
  };
}

function copyListener({ listener, tlsOptions }: ConvertedListener): Fields {
  const { tls } = listener;
  if (!tls || tls.mode === 'Passthrough' || Object.keys(tlsOptions).length === 0) return listener;
  return { ...listener, tls: { ...tls, options: { ...tls.options, ...tlsOptions } } };
}

function copyGateway(workspace: Workspace, gateway: Gateway, listeners: readonly ConvertedListener[]): void {
  const { metadata, spec } = gateway;
  const report = (message: string): void => {
    workspace.report(gateway, message);
  };
  report('the copy gets its own load balancer: if the old one is private, check that the new one is too');
  if (spec.addresses) report('spec.addresses is not copied, because the old Gateway still has them');
  if (spec.defaultScope === 'All') report('spec.defaultScope is not copied: routes must name the copy');
  if (Object.keys(metadata.annotations ?? {}).some((key) => key.startsWith('cert-manager.io/')))
    report('the cert-manager annotations are not copied: move them before you delete this Gateway');
  if (spec.listeners.some(({ port }) => port === 8000 || port === 8443))
    report(
      "clients connect to the listeners' ports: if the old Service mapped 80 and 443 to 8000 and 8443, change them",
    );
  const perPort = clientValidations(gateway, listeners);
  const { frontend } = spec.tls ?? {};
  workspace.add({
    ...headOf(
      gateway,
      listeners.some(({ hasHttp3 }) => hasHttp3) ? { [HTTP3_ANNOTATION]: 'true' } : undefined,
    ),
    spec: {
      ...spec,
      gatewayClassName: workspace.settings.gatewayClass,
      addresses: undefined,
      defaultScope: undefined,
      infrastructure: infrastructureOf(workspace, gateway),
      listeners: listeners.filter(({ owner }) => owner === gateway).map(copyListener),
      tls: perPort && !frontend ? { ...spec.tls, frontend: { default: {}, perPort } } : spec.tls,
    },
  });
}

/** The Gateway API verifies client certificates by port, and Envoy Gateway by listener. */
function clientValidations(
  gateway: Gateway,
  listeners: readonly ConvertedListener[],
): readonly Fields[] | undefined {
  const secure = listeners.filter(({ listener }) => listener.protocol === 'HTTPS');
  const validations = [...Map.groupBy(secure, ({ listener }) => listener.port)].flatMap(([port, members]) => {
    const caCertificateRefs = members[0]?.clientAuthorities;
    const isUniform =
      new Set(members.map(({ clientAuthorities }) => JSON.stringify(clientAuthorities))).size === 1;
    if (isUniform && !gateway.spec.tls?.frontend)
      return caCertificateRefs ? [{ port, tls: { validation: { caCertificateRefs } } }] : [];
    for (const { clientAuthorities, conversion, policy } of members)
      if (clientAuthorities && policy)
        conversion.close(
          policy,
          `spec.tls.clientValidation is converted only if it applies to all listeners of port ${port}, and the Gateway has no spec.tls.frontend`,
        );
    return [];
  });
  return nonEmpty(validations);
}

/**
 * Takes the settings of the load balancer from the EnvoyProxy. If they are unknown or cannot be expressed, the copy might
 * be public where the original was not. It then keeps a `parametersRef`, with which it is not served.
 */
function infrastructureOf(workspace: Workspace, gateway: Gateway): Fields | undefined {
  const { annotations: explicit = {}, labels } = gateway.spec.infrastructure ?? {};
  const { namespace } = gateway.metadata;
  const refs = parametersOf(workspace, gateway);
  const conversion = new Conversion(workspace, namespace);
  const inherited = refs.flatMap((ref) => {
    const proxy = workspace.find(ENVOY_GROUP, ref.kind, ref.namespace ?? namespace, ref.name);
    if (proxy) return SpecReader.read(proxy, conversion, serviceAnnotations);
    const what = `${ref.kind} ${ref.name} may make its load balancer private, but is not an EnvoyProxy in the input`;
    conversion.close(gateway, what);
    return [];
  });
  const kept = copiedAnnotations(workspace, gateway, [...inherited, ...Object.entries(explicit)]);
  const blocker = conversion.blockers.size > 0 ? refs.at(-1) : undefined;
  if (blocker)
    workspace.reportClosed(
      gateway,
      'the copy is not served: set up its load balancer, then remove spec.infrastructure.parametersRef',
    );
  if (kept.length === 0 && !labels && !blocker) return undefined;
  return {
    labels,
    annotations: kept.length > 0 ? Object.fromEntries(kept) : undefined,
    parametersRef: blocker && { group: blocker.group, kind: blocker.kind, name: blocker.name },
  };
}

function copiedAnnotations(
  workspace: Workspace,
  gateway: Gateway,
  all: readonly (readonly [string, string])[],
): readonly (readonly [string, string])[] {
  const kept = all.filter(([key]) => roleOfKey(key) === 'setting');
  const advice = isPrivate(reachesOf(Object.fromEntries(kept)))
    ? ''
    : '. If it kept the load balancer private, the copy is not';
  for (const [key] of all) {
    const role = roleOfKey(key);
    if (role === 'setting') continue;
    const reason =
      role === 'unclear'
        ? 'is unknown, and may identify the old load balancer'
        : 'belongs to the old Service';
    workspace.report(
      gateway,
      `the Service annotation ${key} is not copied, because it ${reason}${role === 'bookkeeping' ? '' : advice}`,
    );
  }
  return kept;
}

/** Those of the Gateway come last, because they override those of its class. */
function parametersOf(
  { cluster }: Workspace,
  { spec }: Gateway,
): readonly (LocalObjectReference & { readonly namespace?: string })[] {
  const ofClass = cluster.GatewayClass.get(spec.gatewayClassName)?.spec.parametersRef;
  return [ofClass?.kind === 'EnvoyProxy' ? ofClass : [], spec.infrastructure?.parametersRef ?? []].flat();
}

function serviceAnnotations(spec: SpecReader): readonly (readonly [string, string])[] {
  const provider = spec.restricts(false).child('provider');
  provider?.skip('type');
  const service = provider?.child('kubernetes')?.child('envoyService')?.restricts(true);
  if (!service) return [];
  service.drop('name', 'labels', 'externalTrafficPolicy', 'allocateLoadBalancerNodePorts', 'loadBalancerIP');
  if ((service.text('type') ?? 'LoadBalancer') !== 'LoadBalancer')
    service.reject('type', 'is not converted, and a LoadBalancer could be reached by more clients');
  return service.entries('annotations');
}
