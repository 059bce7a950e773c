/** The objects and options that replace what a team may not read, so that its own objects can be translated. */
import { type ClusterSnapshot, clusterOf } from '../../../../control-plane/apis/cluster-snapshot.js';
import { type Kind, KINDS } from '../../../../control-plane/apis/kinds.js';
import { keyOf } from '../../../../control-plane/apis/meta.js';
import { parseObject } from '../../../../control-plane/apis/validate.js';
import {
  HOSTS_ANNOTATION,
  parseGrants,
} from '../../../../control-plane/graph/host-grants/grant-annotation.js';
import {
  type ConfiguredNames,
  DEFAULT_CLASS_PARAMETERS,
  parseClassParameters,
} from '../../../../control-plane/graph/nodes/class-parameters.js';
import { coveredBy } from '../../../../control-plane/graph/references/hostname.js';
import type { Assumptions } from '../../../../app/translation/translate-files.js';
import type {
  GatewayFacts,
  SharedClass,
  SharedListener,
  SharedParent,
  SharedSettings,
} from '../../../../operations/namespace-view/gateway-facts.js';
import { loadOptions } from '../../../../options/parse-options.js';
import type { Options } from '../../../../options/schema.js';
import { DEFAULT_LISTENER_SETTINGS } from '../../../../shared/ir/listener.js';
import type { HealthCheck } from '../../../../shared/ir/upstream.js';
import { overlay } from '../../../diff/apply-objects.js';
import { addMissingCertificates, addMissingServices } from '../../missing-resources.js';
import { foreignReferences } from './references.js';

interface Manifest {
  readonly kind: Kind;
  readonly metadata: object;
  readonly [field: string]: unknown;
}

/** Names the objects whose real names are not known. */
const HIDDEN = 'not-shown';
/** A Gateway needs a listener, even if none of its own admits the namespace. */
const UNUSED_LISTENER: SharedListener = { name: HIDDEN, port: 65_535, protocol: 'TCP' };
const CREATED = '1970-01-01T00:00:00Z';

/** The same for both sides, so a stand-in never shows as a change. References to other namespaces resolve. */
export function standIns(
  facts: GatewayFacts,
  namespace: string,
  sides: readonly [ClusterSnapshot, ClusterSnapshot],
): ClusterSnapshot {
  const referenced = new Set(
    sides.flatMap((side) => foreignReferences(side, namespace)).map((one) => one.namespace),
  );
  const manifests = [
    ownNamespace(facts, namespace, sides[0]),
    ...[...Map.groupBy(facts.parents, (parent) => parent.namespace)].map(([name, parents]) =>
      ownerNamespace(name, parents, facts.grants),
    ),
    ...facts.parents.flatMap(parentManifests),
    ...facts.classes.flatMap(classManifests),
    ...[...referenced].map((other) => referenceGrant(other, namespace)),
  ];
  const known = clusterOf(
    (kind) =>
      new Map(
        manifests
          .filter((manifest) => manifest.kind === kind)
          .flatMap(({ metadata, ...fields }) => {
            const parsed = parseObject(kind, {
              ...fields,
              metadata: { ...metadata, creationTimestamp: CREATED },
            });
            return 'object' in parsed ? [[keyOf(parsed.object), parsed.object] as const] : [];
          }),
      ),
  );
  const completed = sides.map((side) => addMissingCertificates(addMissingServices(overlay(known, side))));
  const outside = <T>(objects: readonly ReadonlyMap<string, T>[]): ReadonlyMap<string, T> =>
    new Map(objects.flatMap((one) => [...one]).filter(([key]) => !key.startsWith(`${namespace}/`)));
  return {
    ...known,
    Service: outside(completed.map(({ Service }) => Service)),
    Secret: outside(completed.map(({ Secret }) => Secret)),
  };
}

/**
 * Adds a grant for each port of the live ListenerSets. The real Gateway may have that port, so that no grant is needed, but its
 * stand-in has only the listeners that admit the namespace.
 */
function ownNamespace({ labels, grants }: GatewayFacts, name: string, live: ClusterSnapshot): Manifest {
  const ports = [...live.ListenerSet.values()].flatMap(({ spec }) =>
    spec.listeners.map(({ port }) => `:${port}`),
  );
  return namespaceManifest(name, [grants, ...ports], labels);
}

/** The owner of a listener is assumed to have a grant for its hostname, unless that would take it from the team's `grants`. */
function ownerNamespace(name: string, parents: readonly SharedParent[], grants: string): Manifest {
  const isOfTeam = coveredBy(
    parseGrants(grants).entries.flatMap(({ subject, path }) => (path === '' ? subject : [])),
  );
  const listeners = [UNUSED_LISTENER, ...parents.flatMap((parent) => parent.listeners)];
  return namespaceManifest(
    name,
    listeners.flatMap(({ hostname = '', port }) => [isOfTeam(hostname) ? '' : hostname, `:${port}`]),
  );
}

function namespaceManifest(name: string, grants: readonly string[], labels: object = {}): Manifest {
  const annotations = { [HOSTS_ANNOTATION]: [...new Set(grants)].filter((grant) => grant !== '').join(', ') };
  return { kind: 'Namespace', metadata: { name, labels, annotations } };
}

function parentManifests(parent: SharedParent): readonly Manifest[] {
  const { kind, namespace, name, className, admitsListenerSets } = parent;
  const gateway = (gatewayName: string, listeners: readonly SharedListener[], from: string): Manifest => ({
    kind: 'Gateway',
    metadata: { namespace, name: gatewayName },
    spec: {
      gatewayClassName: className,
      listeners: (listeners.length > 0 ? listeners : [UNUSED_LISTENER]).map(listenerOf),
      allowedListeners: { namespaces: { from } },
    },
  });
  if (kind === 'Gateway') return [gateway(name, parent.listeners, admitsListenerSets ? 'All' : 'None')];
  const parentRef = { name: `${HIDDEN}-${name}` };
  return [
    gateway(parentRef.name, [], 'Same'),
    { kind, metadata: { namespace, name }, spec: { parentRef, listeners: parent.listeners.map(listenerOf) } },
  ];
}

function listenerOf({ tlsMode: mode, kinds, ...listener }: SharedListener): object {
  const certificates = mode === 'Terminate' && { certificateRefs: [{ name: HIDDEN }] };
  return {
    ...listener,
    allowedRoutes: {
      namespaces: { from: listener.name === HIDDEN ? 'Same' : 'All' },
      ...(kinds && { kinds }),
    },
    ...(mode !== undefined && { tls: { mode, ...certificates } }),
  };
}

function classManifests({ kind, name, controller, isDefault, parameters }: SharedClass): readonly Manifest[] {
  const metadata = { namespace: HIDDEN, name: `${kind.toLowerCase()}-${name}` };
  const ref = { kind: 'ConfigMap', ...metadata };
  const annotations = { 'ingressclass.kubernetes.io/is-default-class': String(isDefault) };
  return [
    { kind: 'ConfigMap', metadata, data: withoutAddresses(parameters) },
    kind === 'GatewayClass'
      ? {
          kind,
          metadata: { name },
          spec: { controllerName: controller, parametersRef: { group: '', ...ref } },
        }
      : { kind, metadata: { name, annotations }, spec: { controller, parameters: ref } },
  ];
}

/** A team cannot read AddressPools, so `service` replaces `pool`. Both modes give each Gateway a separate address. */
function withoutAddresses(parameters: SharedClass['parameters']): SharedClass['parameters'] {
  const isPooled = parameters['addressing']?.trim() === 'pool';
  return { ...parameters, address_fallback: 'true', ...(isPooled && { addressing: 'service' }) };
}

function referenceGrant(owner: string, namespace: string): Manifest {
  const kinds = KINDS.map(({ group, kind }) => ({ group, kind }));
  return {
    kind: 'ReferenceGrant',
    metadata: { namespace: owner, name: HIDDEN },
    spec: { from: kinds.map((one) => ({ ...one, namespace })), to: kinds },
  };
}

export function standInOptions(settings: SharedSettings): {
  readonly options: Options;
  readonly assumptions: Assumptions;
} {
  const { defaults, ingress, listeners, names: listed, ingressClass, ...kubernetes } = settings;
  const names: ConfiguredNames = {
    caches: new Set(listed.caches),
    negativeCaches: new Set(listed.negativeCaches),
    tracers: new Set(listed.tracers),
    healthChecks: new Set(listed.healthChecks),
    geoDatabases: listed.geoDatabases,
    controls: new Set(),
  };
  const parsed = parseClassParameters(withoutAddresses(defaults), DEFAULT_CLASS_PARAMETERS, names);
  const base = loadOptions(undefined).options;
  return {
    options: {
      ...base,
      classDefaults: parsed.ok ? parsed.parameters : base.classDefaults,
      kubernetes: {
        ...base.kubernetes,
        ...kubernetes,
        ...(ingressClass !== undefined && { ingressClass }),
        ingress: { ...base.kubernetes.ingress, ...ingress, allowsPublicAddress: true },
      },
      listeners: Object.fromEntries(
        Object.entries(listeners).map(([port, { hasTrustedProxies, ...known }]) => [
          port,
          {
            ...DEFAULT_LISTENER_SETTINGS,
            ...known,
            trustedProxies: hasTrustedProxies ? ['192.0.2.0/24'] : [],
          },
        ]),
      ),
    },
    assumptions: {
      names,
      allowedLocalNetworks: settings.allowedLocalNetworks,
      healthChecks: new Map(listed.healthChecks.map((name) => [name, healthCheckOf(name)])),
    },
  };
}

/** Differs for each name, so that a policy that selects another health check shows as a change. */
function healthCheckOf(name: string): HealthCheck {
  const path = `(health check ${name})`;
  return {
    ...{ intervalMs: 0, timeoutMs: 0, failureThreshold: 0, recoveryThreshold: 0 },
    probe: { type: 'http', method: 'GET', path, headers: [], statuses: [], answerHeaders: [] },
  };
}
