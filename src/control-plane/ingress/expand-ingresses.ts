/**
 * Expresses Ingresses as Gateway API objects, so that both are processed by the same code.
 *
 * It takes a snapshot, and adds *implied* objects that are equivalent to the Ingresses, under names that no real object
 * can have. Unchanged objects keep their identity from the previous pass. `test/golden` has complete inputs and
 * outputs.
 *
 * @example
 * // in:  Ingress shop/web of the class nginx, with a rule and a certificate for a.test, and limit-rps
 * // out: a GatewayClass and a Gateway for the class, a ListenerSet for the namespace shop,
 * //      HTTPRoutes for a.test over HTTPS and HTTP, and a TricksterTrafficPolicy with the rate limit
 */
import { collect } from '../../shared/util/collections/collections.js';
import { type ClusterSnapshot, withForeignPolicies } from '../apis/cluster-snapshot.js';
import type { ConfigMap } from '../apis/core/config-map.js';
import type { Secret } from '../apis/core/secret.js';
import type { Service } from '../apis/core/service.js';
import { type ForeignPolicy, isBackendConfig } from '../apis/foreign-policy.js';
import { keyOf } from '../apis/meta.js';
import { GenerationCache, sameItems, StableValues } from '../graph/memory/memo.js';
import type { PlannedEvent } from '../planning/events.js';
import type { SnippetSupport } from '../snippets/vocabulary.js';
import { type List, joinLists } from '../../shared/util/collections/list.js';
import type { ClassProblems } from './adopted-classes.js';
import type { KnownNames } from './annotations/dialect.js';
import { annotationPolicies, withForeignRestrictions } from './annotations/unapplied-annotations.js';
import { withAuthServices } from './auth-services.js';
import { backendConfigPolicies } from './backend-configs.js';
import { withCanaries } from './canaries.js';
import { IdleCanaries } from './idle-canaries.js';
import { type ClaimedIngress, ClaimedIngresses } from './claimed-ingresses.js';
import { withClientCertificates } from './client-certificates.js';
import { copiedSecrets } from './copied-secrets.js';
import { grantForDefault } from './default-certificate.js';
import { withErrorServices } from './error-services.js';
import { HostTeams, type HostTeamsResolver } from './host-teams.js';
import { hostUses } from './host-uses.js';
import { ignoredSettingEvents } from './ignored-settings.js';
import { impliedBackendTls } from './implied-backend-tls.js';
import { withClientValidation, authoritiesOf, authorityGrants } from './implied-client-certificates.js';
import { impliedClass, impliedGateway } from './implied-listeners.js';
import { type ImpliedObject, ImpliedObjects } from './implied-objects.js';
import { impliedPassthrough } from './implied-passthrough.js';
import { impliedHeaders } from './implied-policies.js';
import { hostOwnersOf } from './ingress-routes.js';
import { type CertificateNames, NamespaceExpander, type ExpandedNamespace } from './namespace-expander.js';
import { withOtherNames } from './other-names.js';
import { withOverrides } from './overridden-annotations.js';
import type { IngressSettings } from './settings.js';
import { HostSnippets } from './snippets/host-snippets.js';
import { classForStreams, streamServices } from './stream-services.js';
import { ignoredCertificateEvents } from './tls-warnings.js';
import { type Secrets, TrackedObjects } from './tracked-objects.js';
import { routedCanaryPorts } from './canary-tls.js';
import { withSharedAffinity } from './shared-affinity.js';
import { serviceGrants } from './service-grants.js';

export interface ExpandedCluster {
  readonly cluster: ClusterSnapshot;
  /** The Ingresses that this controller serves, sorted by `namespace/name`. */
  readonly ingresses: readonly ClaimedIngress[];
  /** The objects that were added to `cluster`. */
  readonly implied: List<ImpliedObject>;
  /** Events about the ConfigMaps of ingress-nginx, and about ignored certificates. */
  readonly events: readonly PlannedEvent[];
}

export interface ExpanderOptions extends SnippetSupport {
  readonly controllerName: string;
  readonly names?: KnownNames;
  readonly certificateNames?: CertificateNames;
  /** Absent for `migrate`, which reads Ingresses as ingress-nginx does. */
  readonly teams?: HostTeamsResolver;
  /**
   * Set by `migrate`, whose output must not depend on temporary state such as missing endpoints and
   * certificates. It also skips shared affinity and the access restrictions of other controllers.
   */
  readonly ignoresState?: boolean;
  /** Every canary gets its share, even without a ready endpoint. */
  readonly assumesEndpoints?: boolean;
}

/** Most changes of these kinds concern no Ingress, so an expansion remembers which objects it has read. */
interface Tracked {
  readonly services: TrackedObjects<Service>;
  readonly secrets: TrackedObjects<Secret>;
  readonly configMaps: TrackedObjects<ConfigMap>;
}

interface ClusterState {
  readonly idle: ReadonlySet<string>;
  readonly routedPorts: readonly string[];
  readonly classProblems: ClassProblems;
  readonly teams: HostTeams;
}

interface Expansion extends Omit<ExpandedCluster, 'cluster'> {
  readonly inputs: readonly unknown[];
  readonly tracked: Tracked;
  readonly guards: readonly ForeignPolicy[];
}

const NO_PROBLEMS: ClassProblems = new Map();
const NO_INGRESSES = { ingresses: [], implied: [], events: [] } as const;

export class IngressExpander {
  readonly #settings: IngressSettings;
  readonly #options: ExpanderOptions;
  readonly #claimed: ClaimedIngresses;
  readonly #snippets: HostSnippets<ClaimedIngress>;
  readonly #idleCanaries = new IdleCanaries();
  readonly #namespaces = new GenerationCache<NamespaceExpander>();
  readonly #others = new StableValues<ImpliedObject>();
  readonly #implied = new ImpliedObjects();
  #routed: { readonly inputs: readonly unknown[]; readonly ports: readonly string[] } = {
    inputs: [],
    ports: [],
  };
  #last: Expansion | undefined;

  constructor(settings: IngressSettings, options: ExpanderOptions) {
    this.#settings = settings;
    this.#options = options;
    this.#claimed = new ClaimedIngresses(settings, options.names);
    this.#snippets = new HostSnippets(options);
  }

  expand(cluster: ClusterSnapshot, classProblems = NO_PROBLEMS): ExpandedCluster {
    const { nginxConfigMap, tcpServicesConfigMap, udpServicesConfigMap } = this.#settings;
    const hasConfigMaps = (nginxConfigMap ?? tcpServicesConfigMap ?? udpServicesConfigMap) !== undefined;
    if (cluster.Ingress.size === 0 && !hasConfigMaps) return { cluster, ...NO_INGRESSES };
    const claimed = this.#claimed.of(cluster, classProblems);
    const idle = this.#idleCanariesOf(claimed, cluster);
    const routedPorts = this.#routedPortsOf(claimed, cluster);
    const teams = this.#teamsOf(claimed, cluster);
    const inputs = [
      claimed,
      teams,
      classProblems,
      cluster.BackendTLSPolicy,
      cluster.IngressClass,
      idle.join(),
      routedPorts.join(),
      ...this.#backendConfigsOf(cluster),
    ];
    if (!this.#last || !sameItems(this.#last.inputs, inputs) || !isCurrent(this.#last.tracked, cluster)) {
      this.#last = {
        inputs,
        ...this.#expand(claimed, { idle: new Set(idle), routedPorts, classProblems, teams }, cluster),
      };
      this.#namespaces.endGeneration();
      this.#others.endGeneration();
    }
    const { ingresses, implied, events, guards } = this.#last;
    const guarded =
      guards.length === 0
        ? cluster
        : withForeignPolicies(cluster, [...(cluster.foreignPolicies ?? []), ...guards]);
    return { cluster: this.#implied.addTo(guarded, implied), ingresses, implied, events };
  }

  #teamsOf(claimed: readonly ClaimedIngress[], cluster: ClusterSnapshot): HostTeams {
    return this.#options.teams?.of(claimed, cluster) ?? HostTeams.SHARED;
  }

  #idleCanariesOf(claimed: readonly ClaimedIngress[], { EndpointSlice }: ClusterSnapshot): readonly string[] {
    const { ignoresState, assumesEndpoints } = this.#options;
    return ignoresState === true || assumesEndpoints === true
      ? []
      : this.#idleCanaries.of(claimed, EndpointSlice);
  }

  /** Empty for `migrate`, which handles BackendConfigs itself. */
  #backendConfigsOf({ foreignPolicies = [] }: ClusterSnapshot): readonly ForeignPolicy[] {
    return this.#options.ignoresState === true ? [] : foreignPolicies.filter(isBackendConfig);
  }

  #routedPortsOf(claimed: readonly ClaimedIngress[], cluster: ClusterSnapshot): readonly string[] {
    const inputs = [claimed, cluster.HTTPRoute, cluster.GRPCRoute, cluster.ReferenceGrant];
    if (!sameItems(this.#routed.inputs, inputs))
      this.#routed = { inputs, ports: routedCanaryPorts(claimed, cluster) };
    return this.#routed.ports;
  }

  #expand(
    claimed: readonly ClaimedIngress[],
    { idle, routedPorts, classProblems, teams }: ClusterState,
    cluster: ClusterSnapshot,
  ): Omit<Expansion, 'inputs'> {
    const settings = this.#settings;
    const services = new TrackedObjects(cluster.Service);
    const secrets = new TrackedObjects(cluster.Secret);
    const configMaps = new TrackedObjects(cluster.ConfigMap);
    // `migrate` skips these steps. It knows the former controller, so it handles that controller's annotations itself.
    const certified =
      this.#options.ignoresState === true
        ? claimed
        : withForeignRestrictions(withMissingCertificates(withSharedAffinity(claimed), secrets), services);
    const guarded = withClientCertificates(withAuthServices(certified, services, teams), teams);
    const ofBackendTls = { BackendTLSPolicy: cluster.BackendTLSPolicy, Service: services, routedPorts };
    const ingresses = this.#snippets.applyTo(
      withOverrides(
        withOtherNames(withCanaries(withErrorServices(guarded, services), idle), teams),
        ofBackendTls,
      ),
      teams,
    );
    const streamClass = classForStreams(cluster.IngressClass, settings);
    // The ConfigMap of ingress-nginx does not restrict streams, but its Service does.
    const streams =
      classProblems.get(streamClass?.className ?? '')?.service === undefined
        ? streamServices(settings, { configMaps, services, className: streamClass?.className })
        : { objects: [], events: [] };
    const shared = [
      // The Ingresses of the class may replace this Gateway by one that requests client certificates.
      ...(streamClass && streams.objects.length > 0
        ? [impliedClass(streamClass, this.#options.controllerName), impliedGateway(streamClass, settings)]
        : []),
      ...streams.objects,
      ...copiedSecrets(ingresses, secrets),
      ...ingresses.flatMap(serviceGrants),
      ...impliedBackendTls(ingresses, ofBackendTls),
      ...impliedPassthrough(ingresses, settings.httpsPort, services),
    ];
    const implied = this.#imply(ingresses, shared, { services, secrets, configMaps }, teams);
    const outsideNginx = ingresses.flatMap((one) => (one.wasServedByNginx ? [] : one.ingress));
    return {
      tracked: { services, secrets, configMaps },
      ingresses,
      implied,
      guards: [
        ...annotationPolicies(ingresses, implied),
        ...backendConfigPolicies(this.#backendConfigsOf(cluster), outsideNginx, implied, services),
      ],
      events: [
        ...ignoredSettingEvents(settings, configMaps),
        ...streams.events,
        ...claimed.flatMap(ignoredCertificateEvents),
      ],
    };
  }

  #imply(
    claimed: readonly ClaimedIngress[],
    shared: readonly ImpliedObject[],
    { services, secrets, configMaps }: Tracked,
    teams: HostTeams,
  ): List<ImpliedObject> {
    const namespaces: ExpandedNamespace[] = [];
    const others: (ImpliedObject | undefined)[] = [...shared];
    const nginx = configMaps.get(this.#settings.nginxConfigMap ?? '')?.data ?? {};
    for (const ofClass of Map.groupBy(claimed, ({ className }) => className).values()) {
      const [first] = ofClass;
      if (!first) continue;
      const authorities = authoritiesOf(ofClass.filter((member) => teams.mayBeServed(member)));
      const gateway = withClientValidation(impliedGateway(first, this.#settings), authorities);
      others.push(
        impliedClass(first, this.#options.controllerName),
        ...authorityGrants(gateway, authorities),
        gateway,
      );
      if (first.supportsNginx) others.push(impliedHeaders(gateway, nginx, this.#settings));
      for (const expanded of this.#expandNamespaces(ofClass, first.className, { services, secrets }, teams)) {
        const { listenerSet } = expanded;
        namespaces.push(expanded);
        if (listenerSet) others.push(listenerSet, grantForDefault(listenerSet, first.defaultCertificate));
      }
    }
    // Several Ingresses or classes can need the same object.
    const distinct = new Map(
      others.flatMap((one) => (one ? [[`${one.kind}/${keyOf(one)}`, one] as const] : [])),
    );
    return joinLists([
      ...namespaces.map(({ policies }) => policies),
      ...namespaces.map(({ routes }) => routes),
      [...distinct].map(([key, one]) => this.#others.keep(key, one)),
    ]);
  }

  #expandNamespaces(
    ofClass: readonly ClaimedIngress[],
    className: string,
    tracked: Omit<Tracked, 'configMaps'>,
    teams: HostTeams,
  ): readonly ExpandedNamespace[] {
    const usesOf = hostUses(ofClass, teams);
    const namespaces = new Map(
      [...Map.groupBy(ofClass, ({ ingress }) => ingress.metadata.namespace)].map(([namespace, members]) => {
        const key = `${namespace}/${className}`;
        const expander =
          this.#namespaces.find(key) ?? new NamespaceExpander(this.#settings, this.#options.certificateNames);
        this.#namespaces.set(key, expander);
        const team = { className, namespace };
        const environment = { ...usesOf(team), ...tracked };
        return [
          namespace,
          { expander, members, team, environment, rules: expander.rulesOf(members, environment) },
        ];
      }),
    );
    const namesOfSecret = (key: string): readonly string[] =>
      this.#options.certificateNames?.(key, tracked.secrets.get(key)) ?? [];
    return [...namespaces.values()].map(({ expander, members, team, environment, rules }) => {
      const owners = hostOwnersOf(team, teams, (owner) => namespaces.get(owner)?.rules, namesOfSecret);
      return expander.expand(members, rules, { ...environment, ...owners });
    });
  }
}

function isCurrent({ services, secrets, configMaps }: Tracked, cluster: ClusterSnapshot): boolean {
  return (
    services.areSameIn(cluster.Service) &&
    secrets.areSameIn(cluster.Secret) &&
    configMaps.areSameIn(cluster.ConfigMap)
  );
}

/** As in ingress-nginx, a host has the default certificate until its own Secret exists, for example during issuance. */
function withMissingCertificates(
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
