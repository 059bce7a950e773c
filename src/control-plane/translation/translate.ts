/**
 * Translation: converts the objects of the cluster into the engine's configuration and their statuses.
 *
 * It takes a `TranslationInput` and returns a `Translation`. It reads nothing else and never throws on bad
 * input. A translator remembers the previous pass and returns the same objects (`===`) for unchanged parts,
 * which is how the engine and the status writer find the changes. The result equals that of a fresh
 * translator.
 */
import { descriptionOf, onlyDetects } from '../../controls/definitions.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { ListenerSettings } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { HealthCheck, Upstream } from '../../shared/ir/upstream.js';
import { sortedBy } from '../../shared/util/collections/collections.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import type { List } from '../../shared/util/collections/list.js';
import { updateSorted } from '../../shared/util/collections/update-sorted.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Kind } from '../apis/kinds.js';
import type { PublishedPorts } from '../graph/addresses/address-outcome.js';
import type { PublishedAddresses } from '../graph/addresses/gateway-address.js';
import { allListeners } from '../graph/all-listeners.js';
import { GraphBuilder } from '../graph/build-graph.js';
import { LeavingObjects } from '../graph/conflicts/leaving-objects.js';
import type { Graph } from '../graph/graph.js';
import type { Libraries } from '../graph/libraries.js';
import { Memo, StableValues } from '../graph/memory/memo.js';
import { serviceKeysOf } from '../graph/policies/backends/backend-settings-resolver.js';
import { controlsOfClass } from '../graph/nodes/class-controls.js';
import { SelectedTargets } from '../graph/policies/selected-targets.js';
import {
  addressPoliciesOf,
  hasOwnPolicies,
} from '../graph/policies/trickster-traffic/trickster-traffic-resolver.js';
import type { GraphSettings } from '../graph/settings.js';
import type { DefaultCertificate } from '../ingress/default-certificate.js';
import { IngressTranslation } from '../ingress/ingress-translation.js';
import type { IngressSettings } from '../ingress/settings.js';
import { EventSet } from '../planning/event-set.js';
import { ObsoleteServices } from '../planning/obsolete-services.js';
import { HostRecordPlanner } from '../planning/plan-host-record.js';
import { InfrastructurePlanner } from '../planning/plan-infrastructure.js';
import type { PlannedStatuses } from '../planning/plan-policy-statuses.js';
import { StatusPlanner } from '../planning/plan-statuses.js';
import type { PlannedService } from '../planning/status-plan.js';
import { AttachedRoutes, type RoutesByHostname } from './attached-routes.js';
import { CertificateWriter } from './certificate-writer.js';
import { DefaultServers } from './default-certificate.js';
import { GatewayFeatureTable } from './gateway-features.js';
import { GrantedHosts, grantsAt } from './granted-hosts.js';
import { HttpsOnlyHosts } from './https-only-hosts.js';
import { InstallationRecord } from './installation-record.js';
import { CacheWarnings } from './cache-warnings.js';
import { OrderConditions, orderEvents } from './order-reports.js';
import { ListenerWriter } from './listeners.js';
import type { ReplicaIdentity } from './locality.js';
import { ownershipOf } from './narrowed-listeners.js';
import { withRestoredHosts } from './restored-hosts.js';
import { RouteWriter } from './routes.js';
import { SocketCollector } from './sockets.js';
import type { FilterCompilations } from '../../shared/ir/filter-program.js';
import type { Translation } from './translation.js';
import type { UpstreamRequest } from './upstream-request.js';
import { UpstreamWriter } from './upstream-writer.js';
import { nginxAddressHeader, SocketSettings } from './socket-settings.js';
import { CONNECT_TIMEOUT_MS } from './upstreams.js';

export interface TranslationSettings extends GraphSettings {
  /** Tuning of the sockets of a port; the same object for the same port. */
  readonly listenerSettings: (port: number) => ListenerSettings;
  readonly defaultCertificate?: DefaultCertificate;
  /** Stands in for the default certificate, for classes of ingress-nginx only. */
  readonly fallbackCertificate?: DefaultCertificate;
  /** `healthchecks` of the configuration file, by name. */
  readonly healthChecks: ReadonlyMap<string, HealthCheck>;
  /** `healthcheck` of the configuration file. */
  readonly defaultHealthCheck?: HealthCheck;
  readonly ingress: IngressSettings;
  /** For zone-aware routing; absent: all endpoints are equally near. */
  readonly replica?: ReplicaIdentity;
}

export interface TranslationInput {
  readonly cluster: ClusterSnapshot;
  /** Of the published Service; undefined when none is configured. */
  readonly publishedAddresses: PublishedAddresses;
  readonly publishedPorts?: PublishedPorts;
  /** The text of the record of hostnames. Absent where none is kept: age then decides. */
  readonly hostRecord?: string;
  /** What the previous pass has reported as passed. The record may not have it yet. */
  readonly passedChecks?: readonly string[];
  /** If present, translation compiles no filter itself, and lists the missing ones in `uncompiled`. */
  readonly compilations?: FilterCompilations;
  /** Kinds whose CRD is there. */
  readonly installedKinds: ReadonlySet<Kind>;
  /** Those of the configuration file, by key; what has not changed is the same object. */
  readonly accessControls: ReadonlyMap<string, AccessControl>;
}

/** Translates one input after the other; remembers what it can use again. */
export type Translator = (input: TranslationInput) => Translation;

export function createTranslator(settings: TranslationSettings, libraries: Libraries): Translator {
  const state = new TranslatorState(settings, libraries);
  const ingresses = new IngressTranslation(settings, libraries);
  const leaving = new LeavingObjects();
  const selected = new SelectedTargets(settings.controllerName);
  const plans = new Memo<() => string>((_, plan) => plan);
  let stored = new InstallationRecord('');
  return (input) => {
    const { hostRecord, passedChecks = [] } = input;
    const cluster = selected.addTo(leaving.mark(input.cluster));
    if (stored.text !== (hostRecord ?? '')) stored = new InstallationRecord(hostRecord ?? '', stored);
    const record = stored;
    const { planHostnames, ...translation } = ingresses.translate(
      { ...input, cluster, hostRecord: record.hostnames },
      { record, passedChecks },
      (expanded) => state.translate(expanded),
    );
    if (hostRecord === undefined) return translation;
    const { passed } = translation.classChecks;
    const inputs = [planHostnames, record, passed, cluster.TricksterTrafficPolicy];
    const planHostRecord = plans.get(
      'all',
      inputs,
      () => () => record.plan(planHostnames(), passed, cluster),
    );
    return { ...translation, planHostRecord };
  };
}

/** One pass without a memory. */
export function translate(
  settings: TranslationSettings,
  libraries: Libraries,
  input: TranslationInput,
): Translation {
  return createTranslator(settings, libraries)(input);
}

function uncompiledOf({ filters }: Graph): NonNullable<Translation['uncompiled']> {
  return filters.flatMap(({ ref, uncompiled }) => (uncompiled ? [{ filter: ref, program: uncompiled }] : []));
}

const NO_ROUTES: RoutesByHostname = new Map();

/** What one graph came to. */
interface Written {
  readonly planned: PlannedStatuses;
  readonly configuration: Omit<ProxyConfiguration, 'upstreams' | 'certificates'>;
  readonly requests: List<UpstreamRequest>;
  readonly infrastructure: readonly PlannedService[];
  readonly obsoleteServices: Translation['obsoleteServices'];
  readonly planHostnames: () => string;
}

class TranslatorState {
  readonly #settings: TranslationSettings;
  readonly #graph: GraphBuilder;
  readonly #statuses: StatusPlanner;
  readonly #orderConditions = new OrderConditions();
  readonly #infrastructure = new InfrastructurePlanner();
  readonly #obsoleteServices = new ObsoleteServices();
  readonly #hostRecord = new HostRecordPlanner();
  readonly #features = new GatewayFeatureTable();
  readonly #routes: RouteWriter;
  readonly #attached = new AttachedRoutes();
  readonly #httpsOnly = new HttpsOnlyHosts();
  readonly #granted = new GrantedHosts();
  readonly #sockets = new SocketCollector();
  readonly #socketSettings: SocketSettings;
  readonly #listeners: ListenerWriter;
  readonly #upstreams: UpstreamWriter;
  readonly #outside = new OutsideUpstreams();
  readonly #stableControls = new StableValues<AccessControl>();
  readonly #events = new EventSet();
  readonly #cacheWarnings = new CacheWarnings();
  readonly #certificates: CertificateWriter;
  readonly #defaultServers: DefaultServers;
  readonly #written = new Memo<Written>((_, written) => written);

  constructor(settings: TranslationSettings, libraries: Libraries) {
    this.#settings = settings;
    this.#socketSettings = new SocketSettings(settings.listenerSettings);
    this.#listeners = new ListenerWriter(settings);
    this.#upstreams = new UpstreamWriter(settings.replica);
    this.#graph = new GraphBuilder(settings, libraries);
    this.#certificates = new CertificateWriter(this.#graph.certificateOf);
    this.#statuses = new StatusPlanner(settings);
    this.#defaultServers = new DefaultServers(
      settings.defaultCertificate ?? settings.fallbackCertificate,
      libraries,
    );
    this.#routes = new RouteWriter(libraries, settings);
  }

  translate(input: TranslationInput): Omit<Translation, 'classChecks'> & Pick<Written, 'planHostnames'> {
    const graph = this.#graph.build(input);
    const { Secret: secrets } = input.cluster;
    const addressHeader = nginxAddressHeader(input.cluster, this.#settings.ingress);
    const ofClasses = this.#operatorControls(graph, input.accessControls);
    const detecting = ofClasses.filter(onlyDetects).map(({ key }) => key);
    const inputs = [
      graph,
      addressHeader,
      input.installedKinds,
      this.#defaultServers.certificateIn(secrets),
      detecting.join(),
    ];
    const written = this.#written.get('all', inputs, () =>
      this.#write(graph, input, addressHeader, detecting),
    );
    const certificates = this.#certificates.write(
      graph,
      secrets,
      this.#defaultServers.of(secrets)?.certificate,
    );
    const { configuration, planned, requests, infrastructure, obsoleteServices } = written;
    const { listeners, virtualHosts, routes, policies } = configuration;
    const accessControls = withElements(configuration.accessControls, ofClasses);
    const services = this.#upstreams.write(requests, input.cluster, graph.policies.backendTls.winners);
    const upstreams = withElements(services, this.#outside.of(accessControls));
    this.#events.set(
      'caching',
      this.#cacheWarnings.eventsOf({ routes, policies, accessControls }, this.#routes),
    );
    return {
      configuration: {
        listeners,
        virtualHosts,
        routes,
        upstreams,
        certificates,
        policies,
        accessControls,
      },
      statuses: planned.statuses,
      events: this.#events.events,
      infrastructure,
      obsoleteServices,
      ...(input.compilations && { uncompiled: uncompiledOf(graph) }),
      ...(graph.hostGrants && { grantsAt: (keys, host) => grantsAt(graph, keys, host) }),
      planHostnames: written.planHostnames,
    };
  }

  /** Everything but upstreams and certificates, which can change while the graph stays the same. */
  #write(
    graph: Graph,
    { installedKinds, cluster, publishedPorts }: TranslationInput,
    addressHeader: string,
    detecting: readonly string[],
  ): Written {
    const features = this.#features.of(graph, detecting);
    const { attached: claimed, events: lostHosts } = this.#httpsOnly.protect(
      graph,
      this.#attached.collect(graph),
    );
    const attached = this.#granted.restrict(graph, claimed);
    const defaultServer = this.#defaultServers.of(cluster.Secret);
    const sockets = this.#sockets.collect(graph);
    const listeners = this.#listeners.write({
      sockets,
      unserved: allListeners(graph)
        .filter(
          ({ node, served }) => !served && node.tls?.mode === 'terminate' && node.tls.carries === 'stream',
        )
        .map(({ node }) => node),
      routesOf: ({ key, isClosed }) => (isClosed ? undefined : attached.get(key)) ?? NO_ROUTES,
      isTargeted: (listener) => hasOwnPolicies(listener, graph.policies.tricksterTraffic.byTarget),
      addressPoliciesOf: (listener) => addressPoliciesOf(listener, graph.policies.tricksterTraffic.byTarget),
      ...ownershipOf(graph),
      featuresOf: (gateway) => features.get(gateway) ?? { routingMode: 'endpoint' },
      settingsOf: (socket) => this.#socketSettings.of(socket, addressHeader),
      defaultServer: defaultServer?.server,
      ...(this.#settings.fallbackCertificate && { defaultServerPort: this.#settings.ingress.httpsPort }),
      backends: graph.policies.backends.rules,
      services: graph.policies.backends.byTarget,
    });
    const hosts = withRestoredHosts(listeners, sockets, graph);
    const routes = this.#routes.write(listeners.hosts, {
      settings: graph.policies.cacheSettings,
      traffic: graph.policies.tricksterTraffic.rules,
      backends: graph.policies.backends.rules,
      services: graph.policies.backends.byTarget,
      features,
    });
    const ofListeners = listeners.requests
      .filter(({ protocol }) => protocol !== 'stream')
      .flatMap(serviceKeysOf);
    const calledTargets = [...routes.calledTargets.keys(), ...ofListeners];
    const planned = this.#statuses.plan(graph, { installedKinds, calledTargets });
    this.#events.follow('plan', planned.events);
    const obsolete = this.#obsoleteServices.find(graph, cluster, publishedPorts);
    this.#events.set('retained services', obsolete.events);
    this.#events.set('step order', orderEvents(routes.misordered));
    this.#events.set('https only', lostHosts);
    this.#events.set('listeners', listeners.events);
    this.#events.set('default certificate', this.#defaultServers.events(cluster.Secret, graph.classes));
    return {
      planned: { ...planned, statuses: this.#orderConditions.addTo(planned.statuses, routes.misordered) },
      configuration: {
        listeners: hosts.listeners,
        virtualHosts: hosts.virtualHosts,
        routes: routes.routes,
        policies: routes.policies,
        accessControls: withElements(routes.controls, this.#streamControls(listeners.controls)),
      },
      requests: withElements(routes.requests, listeners.requests),
      infrastructure: this.#infrastructure.plan(graph),
      obsoleteServices: obsolete.services,
      planHostnames: () => this.#hostRecord.plan(graph, cluster),
    };
  }

  /** Each once, and the same object while it is unchanged, whichever listeners use it. */
  #streamControls(used: readonly AccessControl[]): readonly AccessControl[] {
    const distinct = new Map(used.map((control) => [control.key, control]));
    const controls = [...distinct].map(([key, control]) => this.#stableControls.keep(key, control));
    this.#stableControls.endGeneration();
    return controls;
  }

  /** Only the controls that a class selects, so that a long unused list is not sent to the workers. */
  #operatorControls(
    { gateways }: Graph,
    configured: TranslationInput['accessControls'],
  ): readonly AccessControl[] {
    const chosen = new Set(gateways.flatMap(({ node }) => controlsOfClass(node.parameters)));
    return [...chosen].flatMap((key) => configured.get(key) ?? []);
  }
}

/** Some more in a list that is sorted by key, without a look at the others. */
function withElements<V extends { readonly key: string }>(list: List<V>, more: readonly V[]): List<V> {
  return updateSorted(
    list,
    more.map((element) => [element.key, element] as const),
    ({ key }) => key,
  );
}

/** Upstreams for the external hosts that access controls call, which are not Services. */
class OutsideUpstreams {
  readonly #stable = new StableValues<Upstream>();
  readonly #calling = new Set<AccessControl>();
  #controls: List<AccessControl> = [];

  of(controls: List<AccessControl>): readonly Upstream[] {
    const { removed, added } = listDifference(this.#controls, controls);
    this.#controls = controls;
    for (const control of removed) this.#calling.delete(control);
    const servicesOf = (control: AccessControl) => descriptionOf(control).services?.(control) ?? [];
    for (const control of added)
      if (servicesOf(control).some(({ outside }) => outside)) this.#calling.add(control);
    const upstreams = sortedBy(this.#calling, ({ key }) => key)
      .flatMap(servicesOf)
      .flatMap(({ upstream: key, outside }) => {
        if (!outside) return [];
        const upstream: Upstream = {
          key,
          protocol: 'http',
          ...outside,
          connectTimeoutMs: CONNECT_TIMEOUT_MS,
        };
        return [this.#stable.keep(key, upstream)];
      });
    this.#stable.endGeneration();
    return upstreams;
  }
}
