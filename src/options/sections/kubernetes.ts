import { Type } from '@sinclair/typebox';

import { DEFAULT_NAMESPACE_PATTERN_SIZE } from '../../control-plane/graph/conflicts/namespace-patterns.js';
import { list, named, section, value } from '../../shared/formats/options/fields.js';
import {
  atLeast,
  integerWithin,
  readAddressRange,
  type Reader,
  readFlag,
  readName,
  readTimeLimit,
  readWait,
  textMatching,
} from '../../shared/formats/options/readers.js';
import { type IngressOptions, ingressSection } from './ingress.js';

interface LeaderElectionOptions {
  readonly enabled: boolean;
  /** Defaults to the namespace of the pod. */
  readonly namespace?: string;
  readonly name: string;
  readonly leaseDurationMs: number;
  readonly renewDeadlineMs: number;
  readonly retryPeriodMs: number;
}

const leaderElectionSection = section(
  {
    enabled: value(readFlag, {
      default: true,
      meaning: 'Only the replica that holds the Lease writes to the cluster.',
    }),
    namespace: Type.Optional(
      value(readName, { otherwise: "the pod's namespace", meaning: 'The namespace of the Lease.' }),
    ),
    name: value(readName, { default: 'trickster-gateway-controller', meaning: 'The name of the Lease.' }),
    lease_duration: value(readWait, {
      default: '15s',
      meaning: 'How long other replicas wait before taking over an unrenewed Lease.',
    }),
    renew_deadline: value(readWait, {
      default: '10s',
      meaning: 'A leader that cannot renew the Lease for this long stops writing.',
    }),
    retry_period: value(atLeast(readWait, 10, '10ms'), {
      default: '2s',
      meaning: 'The interval between attempts to acquire or renew the Lease.',
    }),
  },
  ({ lease_duration, renew_deadline, retry_period, ...same }): LeaderElectionOptions => ({
    ...same,
    leaseDurationMs: lease_duration,
    renewDeadlineMs: renew_deadline,
    retryPeriodMs: retry_period,
  }),
);

export interface KubernetesOptions {
  readonly connection: { readonly inCluster?: boolean; readonly kubeconfig?: string };
  /** The `spec.controllerName` of the GatewayClasses that this controller serves. */
  readonly controllerName: string;
  /** Only Ingresses of this class are served. */
  readonly ingressClass?: string;
  readonly ingress: IngressOptions;
  readonly watchNamespaces?: readonly string[];
  readonly namespaceSelector?: Readonly<Record<string, string>>;
  readonly secretNamespaces?: readonly string[] | undefined;
  readonly secretNamespaceSelector?: Readonly<Record<string, string>> | undefined;
  readonly allowedLocalNetworks: readonly string[];
  /** Each Service is given as `namespace/name`. */
  readonly sharedServices: readonly string[];
  readonly allowsExternalNames: boolean;
  /** Overrides the zone that is read from this pod's own endpoint. */
  readonly zone?: string;
  readonly resyncMs: number;
  readonly debounceMs: number;
  readonly settleMs: number;
  readonly maxNamespacePatternSize: number;
  readonly isReadOnly: boolean;
  readonly leaderElection: LeaderElectionOptions;
  readonly publishedService?: { readonly namespace: string; readonly name: string };
  /** The same Service as `namespace/name`, also with `read_only`, which publishes nothing. */
  readonly ownService?: string;
  /** The unvalidated content of `defaults`, in the format of a GatewayClass's ConfigMap. */
  readonly classParameters: Readonly<Record<string, string>>;
  /**
   * The file with the secret for session persistence. It applies to the whole process, and a class cannot override it.
   */
  readonly stickySecretFile?: string;
}

const connectionSection = section(
  {
    in_cluster: Type.Optional(value(readFlag, { meaning: "Connects with the pod's service account." })),
    kubeconfig: Type.Optional(
      value(readName, {
        meaning:
          'The kubeconfig file. If neither this nor `in_cluster` is set, the standard locations are tried.',
      }),
    ),
  },
  ({ in_cluster: inCluster, kubeconfig }): KubernetesOptions['connection'] => ({
    ...(inCluster !== undefined && { inCluster }),
    ...(kubeconfig !== undefined && { kubeconfig }),
  }),
);

const publishedServiceSection = section(
  {
    namespace: value(readName, { meaning: 'The namespace of the published Service.' }),
    name: value(readName, {
      meaning: 'The published Service, whose addresses Gateways get with `addressing: shared`.',
    }),
  },
  (given) => given,
  {},
);

const readControllerName = textMatching(
  /^[^/\s]+\/.+$/,
  'must be a domain and a path, such as example.com/gateway-controller',
);

const readNamespace = textMatching(/^[a-z0-9-]{1,63}$/, 'must be the name of a namespace, such as shop');

const readServiceKey = textMatching(
  /^[a-z0-9-]+\/[a-z0-9-]+$/,
  'must be a namespace and a name, such as auth/oauth2-proxy',
);

const readParameter: Reader<string> = (given) =>
  ['string', 'number', 'boolean'].includes(typeof given)
    ? { value: String(given) }
    : { problem: 'must be a string, a number, true or false' };

export const kubernetesSection = section(
  {
    connection: connectionSection,
    gateway_class_controller_name: value(readControllerName, {
      default: 'trickstercache.org/gateway-controller',
      meaning: 'The controller name of the GatewayClasses and IngressClasses to serve.',
    }),
    ingress_class: Type.Optional(
      value(readName, {
        otherwise: 'all classes of the controller',
        meaning:
          'Serves only Ingresses of this class, including those that name it in the annotation `kubernetes.io/ingress.class`.',
      }),
    ),
    ingress: ingressSection,
    watch_namespaces: Type.Optional(
      list(value(readName, { meaning: '' }), {
        minItems: 1,
        otherwise: 'all',
        meaning: 'The namespaces to watch.',
      }),
    ),
    namespace_selector: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'label',
        meaning: 'Labels that select the namespaces to watch. Mutually exclusive with `watch_namespaces`.',
      }),
    ),
    secret_namespaces: Type.Optional(
      list(value(readNamespace, { meaning: '' }), {
        otherwise: 'all watched namespaces',
        meaning: "Secrets are read only in these namespaces and the gateway's own.",
      }),
    ),
    secret_namespace_selector: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'label',
        meaning:
          "Secrets are read only in namespaces with these labels, in `secret_namespaces` and in the gateway's own. Labeling a namespace needs no restart.",
      }),
    ),
    allowed_local_networks: Type.Optional(
      list(value(readAddressRange, { meaning: '' }), {
        otherwise: 'none',
        meaning:
          'Loopback and link-local addresses or CIDRs that a `url`, an XBackend or an ExternalName Service in a cluster can point to.',
      }),
    ),
    external_names: value(readFlag, {
      default: false,
      meaning: 'Whether Services of type ExternalName can be backends of routes and Ingresses.',
    }),
    shared_services: Type.Optional(
      list(value(readServiceKey, { meaning: '' }), {
        otherwise: 'none',
        meaning:
          'Services (`namespace/name`) that a `url` in any namespace can reference without a ReferenceGrant.',
      }),
    ),
    zone: Type.Optional(
      value(readName, {
        otherwise: "the zone of the pod's own endpoint",
        meaning: 'The zone of this replica, for zone-aware routing.',
      }),
    ),
    resync_interval: value(readTimeLimit, {
      default: '10m',
      meaning: 'The interval between full relists of all objects. `0s` means the longest interval.',
    }),
    max_namespace_pattern_size: value(integerWithin(0, Number.MAX_SAFE_INTEGER), {
      default: DEFAULT_NAMESPACE_PATTERN_SIZE,
      meaning:
        'Instructions that all regular expressions of one namespace may compile to. A character or a class is about one instruction.',
    }),
    debounce_window: value(readWait, {
      default: '5ms',
      meaning:
        'Changes within this window are reconciled together. For files, it is at least `10ms`, so that writes can finish.',
    }),
    settle_time: value(readWait, {
      default: '2s',
      meaning:
        'A new route, and the deletion of an access policy, wait until no route or policy of the namespace has been created or deleted for this long. No change waits more than 30 s, unless this time is longer. `0s` applies both at once.',
    }),
    read_only: value(readFlag, {
      default: false,
      meaning: 'Writes no statuses, Events or Leases, and ignores `published_service`.',
    }),
    leader_election: leaderElectionSection,
    published_service: Type.Optional(publishedServiceSection),
    defaults: named(value(readParameter, { meaning: '' }), {
      named: 'parameter',
      default: {},
      isLive: true,
      fixed: ['sticky_secret_file'],
      meaning: 'Default [class parameters](class-parameters.md), and `sticky_secret_file`.',
    }),
  },
  ({
    defaults: { sticky_secret_file: stickySecretFile, ...classParameters },
    ...given
  }): KubernetesOptions => ({
    connection: given.connection,
    controllerName: given.gateway_class_controller_name,
    ...(given.ingress_class !== undefined && { ingressClass: given.ingress_class }),
    ingress: given.ingress,
    ...(given.watch_namespaces && { watchNamespaces: given.watch_namespaces }),
    ...(given.namespace_selector && { namespaceSelector: given.namespace_selector }),
    secretNamespaces: given.secret_namespaces,
    secretNamespaceSelector: given.secret_namespace_selector,
    allowedLocalNetworks: given.allowed_local_networks ?? [],
    sharedServices: given.shared_services ?? [],
    allowsExternalNames: given.external_names,
    ...(given.zone !== undefined && { zone: given.zone }),
    resyncMs: given.resync_interval,
    debounceMs: given.debounce_window,
    settleMs: given.settle_time,
    maxNamespacePatternSize: given.max_namespace_pattern_size,
    isReadOnly: given.read_only,
    leaderElection: given.leader_election,
    ...(given.published_service && !given.read_only && { publishedService: given.published_service }),
    ...(given.published_service && {
      ownService: `${given.published_service.namespace}/${given.published_service.name}`,
    }),
    classParameters,
    ...(stickySecretFile !== undefined && { stickySecretFile }),
  }),
);
