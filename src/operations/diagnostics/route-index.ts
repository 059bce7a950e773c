import { splitRouteKey } from '../../shared/formats/object-keys.js';
import { descriptionOf, titleOf } from '../../controls/definitions.js';
import { type Closure, closureOf } from '../../controls/ip-acl/config.js';
import { type HttpRoute, type HttpRule, type VirtualHost } from '../../shared/ir/http.js';
import type { Listener, Server } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { Refusal, Upstream } from '../../shared/ir/upstream.js';
import { appendTo, defined } from '../../shared/util/collections/collections.js';
import { lazy } from '../../shared/util/lazy.js';
import type { Problem } from '../management/api/overview.js';
import {
  type BackendView,
  type ListenerView,
  MAX_ENDPOINTS,
  type ObjectSummary,
  type PolicyView,
  type RouteAttachment,
  type RouteDetail,
  type RouteSummary,
  type RuleView,
} from '../management/api/routes.js';
import type { EndpointStates } from './endpoint-states.js';
import { type Backends, distributionOf, servingBackendsOf } from './failover-view.js';
import { matchText, pathText } from './match-text.js';
import { backendId, listenerName, routeId } from './object-ids.js';
import type { PolicyIndex } from './policy-index.js';
import { ruleSettings } from './settings.js';
import { type ControlRole, stepsOf } from '../../shared/ir/request-order.js';
import { stepTitles } from './step-titles.js';

interface Location {
  readonly listener: Listener;
  readonly server: Server;
}

interface RoutedRequest {
  readonly method: string;
  /** The key of the one that the request has reached. */
  readonly virtualHost: string | undefined;
}

interface Failover extends Pick<Problem, 'subject' | 'cause' | 'atMs'> {
  /** The ids of the backends whose requests go elsewhere. */
  readonly replaced: readonly string[];
}

/** Keys of access controls that come from the configuration file start with their section, such as `ip_acls/`. */
const CONFIGURED_CONTROL = /^[a-z_]+s\/[^/]+$/;

/** Describes the routes of one configuration in the terms of the objects that users wrote. */
export class RouteIndex {
  readonly #policies: PolicyIndex;
  readonly #configuration: ProxyConfiguration;
  readonly #routes: ReadonlyMap<string, readonly HttpRoute[]>;
  /** TCP, TLS and UDP routes, by id. */
  readonly #streams: ReadonlyMap<string, readonly Location[]>;
  /** By route key. */
  readonly #hosts: ReadonlyMap<string, readonly VirtualHost[]>;
  readonly #upstreams: ReadonlyMap<string, Upstream>;
  /** Cache names by policy key. */
  readonly #caches: ReadonlyMap<string, string>;
  readonly #closedControls: ReadonlyMap<string, Closure | undefined>;
  /** By control key. */
  readonly #controlTitles: ReadonlyMap<string, string>;
  #refusals: readonly { readonly id: string; readonly text: string }[] | undefined;
  #summaries: readonly RouteSummary[] | undefined;
  /** By key. */
  readonly #controls = lazy(
    () => new Map(this.#configuration.accessControls.map((one) => [one.key, one] as const)),
  );
  /** Route ids by the id of their authentication service. */
  readonly #authenticated = lazy(() => {
    const ids = new Map<string, string[]>();
    for (const id of this.#routes.keys())
      for (const service of this.#servicesOf(id, 'authenticator')) appendTo(ids, service, id);
    return ids;
  });

  constructor(configuration: ProxyConfiguration, policies: PolicyIndex) {
    const { routes, virtualHosts, upstreams } = configuration;
    this.#policies = policies;
    this.#closedControls = new Map(
      configuration.accessControls.flatMap((one) =>
        one.type === 'ip-acl' ? [[one.key, closureOf(one)] as const] : [],
      ),
    );
    this.#controlTitles = new Map(
      configuration.accessControls.map((control) => [control.key, titleOf(control)] as const),
    );
    this.#configuration = configuration;
    this.#routes = Map.groupBy(routes, ({ key }) => routeId(key));
    const streams = this.#locations().filter(({ server }) => streamRouteOf(server) !== '');
    this.#streams = Map.groupBy(streams, ({ server }) => routeId(streamRouteOf(server)));
    const hosts = virtualHosts.flatMap((host) => host.routes.map((route) => ({ ...host, route })));
    this.#hosts = Map.groupBy(hosts, ({ route }) => route);
    this.#upstreams = new Map(upstreams.map((upstream) => [upstream.key, upstream] as const));
    const caching = configuration.policies.filter(({ handler }) => handler === 'proxycache');
    this.#caches = new Map(caching.map(({ key, cacheName }) => [key, cacheName] as const));
  }

  /** Sorted by id. */
  summaries(): readonly RouteSummary[] {
    return (this.#summaries ??= distinct([...this.#routes.keys(), ...this.#streams.keys()])
      .sort()
      .map((id) => this.#summary(id)));
  }

  policies(): readonly ObjectSummary[] {
    return this.#policies.summaries();
  }

  /** The first rule of each route that fails closed. */
  refusals(): readonly { readonly id: string; readonly text: string }[] {
    return (this.#refusals ??= [...this.#routes].flatMap(([id, routes]) => {
      const rule = routes.flatMap(({ rules }) => rules).find((each) => this.#refusalOf(each));
      const refusal = rule && this.#refusalOf(rule);
      return refusal
        ? { id, text: `Rule ${rule.name ?? rule.index} responds with ${refusal.status}: ${refusal.reason}` }
        : [];
    }));
  }

  /** The routes that are failing over, each with what replaces what. */
  failovers(states: EndpointStates): readonly Failover[] {
    return [...this.#routes.keys(), ...this.#streams.keys()].flatMap((id) => {
      const found = this.#rulesOf(id).flatMap((rule): readonly Failover[] => {
        if (!rule.failover) return [];
        const distribution = distributionOf({ rule, upstreams: this.#upstreams, states });
        const { failover: cause, failoverAtMs: atMs } = distribution;
        const replaced = distribution.replaced?.map(({ upstream = '' }) => backendId(upstream)) ?? [];
        return cause === undefined ? [] : [{ subject: id, cause, replaced, ...defined({ atMs }) }];
      });
      return [...new Map(found.map((one) => [one.cause, one])).values()];
    });
  }

  #rulesOf(id: string): readonly Backends[] {
    const { rules, servers } = this.#partsOf(id);
    return [...rules, ...servers.map(streamRuleOf)];
  }

  detail(id: string, states: EndpointStates): RouteDetail | undefined {
    const attachments = [
      ...(this.#routes.get(id) ?? []).map((route) => this.#attachment(route, states)),
      ...(this.#streams.get(id) ?? []).map((location) => this.#streamAttachment(location, states)),
    ];
    return attachments.length > 0 ? { id, attachments } : undefined;
  }

  rule(route: HttpRoute, rule: HttpRule, states: EndpointStates, request?: RoutedRequest): RuleView {
    const { index, name, matches, filters, backends, policy } = rule;
    const refusal = this.#refusalOf(rule);
    const settings = ruleSettings(rule);
    const steps = [
      ...this.#listenerSteps(route, request?.virtualHost),
      ...stepTitles(stepsOf(rule), this.#controlTitles),
      ...backends.flatMap((backend) =>
        backend.upstream === undefined
          ? []
          : stepTitles(stepsOf(backend), this.#controlTitles, `backendRef ${backendId(backend.upstream)}`),
      ),
    ];
    return {
      index,
      ...(name !== undefined && { name }),
      matches: matches.map((match) => matchText(match, route)),
      filters: filters.map(({ type }) => type),
      ...(steps.length > 0 && { steps }),
      ...(settings.length > 0 && { settings }),
      policies: this.#rulePolicies(route, rule),
      ...(rule.accessControls && {
        controls: rule.accessControls.flatMap((key) => this.#controlTitles.get(key) ?? []),
      }),
      ...(refusal && { refusal: `Responds with ${refusal.status}: ${refusal.reason}` }),
      ...this.#backends(rule, policy, states, request?.method),
    };
  }

  #listenerSteps(route: HttpRoute, virtualHost: string | undefined): readonly string[] {
    const hosts = (this.#hosts.get(route.key) ?? []).filter(({ key }) => key === (virtualHost ?? key));
    const byListener = new Map(hosts.map(({ listenerFilters: one }) => [one?.listener, one]));
    return [...byListener.values()].flatMap((one) =>
      one
        ? stepTitles(
            stepsOf(one),
            this.#controlTitles,
            one.listener.split(',').map(listenerName).join(' and '),
          )
        : [],
    );
  }

  #refusalOf({ refusal, accessControls = [] }: HttpRule): Refusal | Closure | undefined {
    const [closure] = accessControls.flatMap((key) => this.#closedControls.get(key) ?? []);
    return refusal ?? closure;
  }

  has(id: string): boolean {
    return this.#routes.has(id) || this.#streams.has(id);
  }

  /** Whether a backend gets requests of a route at present. One with weight 0, or one that failover replaces, gets none. */
  sendsTo(id: string, backend: string, states: EndpointStates): boolean {
    return this.#rulesOf(id)
      .flatMap((rule) => servingBackendsOf({ rule, upstreams: this.#upstreams, states }))
      .some(({ upstream }) => upstream !== undefined && backendId(upstream) === backend);
  }

  /** Whether a route names a backend, with any weight. */
  hasBackend(id: string, backend: string): boolean {
    return this.#partsOf(id).backends.some(({ upstream = '' }) => backendId(upstream) === backend);
  }

  /** Like {@link sendsTo}, but includes a backend that failover replaces or that does not exist, and the services of the route's controls. */
  uses(id: string, backend: string, states: EndpointStates): boolean {
    return (
      this.#partsOf(id).backends.some(
        ({ upstream, unresolved, weight }) =>
          weight > 0 && (upstream === undefined ? unresolved : backendId(upstream)) === backend,
      ) ||
      this.sendsTo(id, backend, states) ||
      this.#servicesOf(id).includes(backend)
    );
  }

  /** The ids of the routes whose authentication calls a backend. */
  authenticatedBy(backend: string): readonly string[] {
    return this.#authenticated().get(backend) ?? [];
  }

  /** The ids of the services that a route's ExternalAuth filters call, and its controls, or only those with `role`. */
  #servicesOf(id: string, role?: ControlRole): readonly string[] {
    const { routes, rules } = this.#partsOf(id);
    const ofListeners = routes
      .flatMap(({ key }) => this.#hosts.get(key) ?? [])
      .flatMap((host) => host.listenerFilters ?? []);
    const ofFilters = [...ofListeners, ...rules, ...rules.flatMap(({ backends }) => backends)]
      .flatMap(({ filters }) => filters)
      .flatMap((filter) => (filter.type === 'external-auth' ? (filter.upstream ?? []) : []));
    const ofControls = rules
      .flatMap(({ accessControls = [] }) => accessControls)
      .flatMap((key) => this.#controls().get(key) ?? [])
      .filter((control) => role === undefined || descriptionOf(control).role === role)
      .flatMap((control) => descriptionOf(control).services?.(control) ?? [])
      .map(({ upstream }) => upstream);
    return distinct([...ofFilters, ...ofControls].map(backendId));
  }

  #partsOf(id: string) {
    const routes = this.#routes.get(id) ?? [];
    const servers = (this.#streams.get(id) ?? []).map(({ server }) => server);
    const rules = routes.flatMap((route) => route.rules);
    const backends = [...rules, ...servers.map(streamRuleOf)].flatMap((rule) => rule.backends);
    return { routes, servers, rules, backends };
  }

  #summary(id: string): RouteSummary {
    const { routes, servers, rules, backends } = this.#partsOf(id);
    return {
      id,
      hosts: hostsOf([...routes.flatMap(({ key }) => this.#hosts.get(key) ?? []), ...servers]),
      paths: distinct(rules.flatMap(({ matches }) => matches.map(pathText))),
      backends: distinct(
        backends.flatMap(({ upstream }) => (upstream === undefined ? [] : backendId(upstream))),
      ),
      isCached: [...rules, ...backends].some(({ policy = '' }) => this.#caches.has(policy)),
    };
  }

  #attachment(route: HttpRoute, states: EndpointStates): RouteAttachment {
    const hosts = this.#hosts.get(route.key) ?? [];
    const locations = this.#locations().filter(
      ({ server: { application } }) =>
        application.type === 'http' && hosts.some(({ key }) => application.virtualHosts.includes(key)),
    );
    return {
      listeners: locations.flatMap(({ listener, server }) => listenerViews(listener, server.listeners)),
      hosts: hostsOf(hosts),
      rules: route.rules.map((rule) => this.rule(route, rule, states)),
    };
  }

  #streamAttachment({ listener, server }: Location, states: EndpointStates): RouteAttachment {
    const backends = this.#backends(streamRuleOf(server), undefined, states);
    const matches = [listener.protocol === 'udp' ? 'all datagrams' : 'all connections'];
    return {
      listeners: listenerViews(listener, server.listeners, 'tls'),
      hosts: hostsOf([server]),
      rules: [{ index: 0, matches, filters: [], policies: [], ...backends }],
    };
  }

  #rulePolicies({ key }: HttpRoute, { name, accessControls = [] }: HttpRule): readonly PolicyView[] {
    const id = routeId(key);
    const { gateway } = splitRouteKey(key);
    const isIngress = id.startsWith('Ingress/');
    return [
      ...accessControls
        .filter((control) => CONFIGURED_CONTROL.test(control))
        .map((control) => ({ id: control, attachedTo: 'class' })),
      ...this.#policies.attachedTo(gateway, 'Gateway'),
      ...this.#policies.attachedTo(id, isIngress ? 'Ingress' : 'route'),
      ...(name === undefined ? [] : this.#policies.attachedTo(`${id}/${name}`, 'rule')),
      ...(isIngress && accessControls.some((control) => routeId(control) === id)
        ? [{ id: 'annotations', attachedTo: 'Ingress' }]
        : []),
    ];
  }

  #backends(
    rule: Backends,
    rulePolicy: string | undefined,
    states: EndpointStates,
    method?: string,
  ): Pick<RuleView, 'backends' | 'failover' | 'failoverAtMs'> {
    const { shares, failover, failoverAtMs } = distributionOf(
      { rule, upstreams: this.#upstreams, states },
      method,
    );
    const standbys = rule.failover?.standbys ?? [];
    const backends = rule.backends.map(
      ({ upstream: key = '', refusal: own, policy = rulePolicy }, index): BackendView => {
        const upstream = this.#upstreams.get(key);
        const refusal = own ?? upstream?.refusal;
        const cache = this.#caches.get(policy ?? '');
        const endpoints = upstream ? states.of(upstream) : [];
        return {
          ...(upstream && { id: backendId(key) }),
          share: shares[index] ?? 0,
          ...(standbys.includes(index) && { isStandby: true }),
          ...(refusal && { refusal: `Responds with ${refusal.status}: ${refusal.reason}` }),
          ...(cache !== undefined && { cache }),
          policies: this.#policies.ofBackend(backendId(key)),
          endpointCount: endpoints.length,
          endpoints: endpoints
            .toSorted((a, b) => Number(a.state === 'ready') - Number(b.state === 'ready'))
            .slice(0, MAX_ENDPOINTS)
            .map(({ address, state, problem, failure }) => ({
              address,
              state,
              ...defined({ problem, atMs: failure?.atMs }),
            })),
        };
      },
    );
    return { backends, ...defined({ failover, failoverAtMs }) };
  }

  #locations(): readonly Location[] {
    return this.#configuration.listeners.flatMap((listener) =>
      listener.servers.map((server) => ({ listener, server })),
    );
  }
}

export function listenerViews(
  { protocol, address, port }: Listener,
  keys: readonly string[],
  overTls = 'https',
): readonly ListenerView[] {
  const text = `${protocol === 'tls' ? overTls : protocol}://${boundHost(address)}:${port}`;
  return distinct(keys.map(listenerName)).map((name) => ({ name, address: text }));
}

/** `*` for all addresses, as `ss` prints it. */
function boundHost(address: string): string {
  if (address === '' || address === '::') return '*';
  return address.includes(':') ? `[${address}]` : address;
}

function streamRouteOf({ application }: Server): string {
  return application.type === 'stream' ? (application.route ?? '') : '';
}

function streamRuleOf({ application }: Server): Backends {
  return application.type === 'stream' ? application : { backends: [] };
}

function hostsOf(hosts: readonly { readonly hostname: string }[]): readonly string[] {
  return distinct(hosts.map(({ hostname }) => hostname || '*'));
}

function distinct(texts: readonly string[]): string[] {
  return [...new Set(texts)];
}
