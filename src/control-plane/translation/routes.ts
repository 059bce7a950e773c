import type { AccessControl } from '../../shared/ir/access-control.js';
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import type { HttpRoute, HttpRule } from '../../shared/ir/http.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { changedKeys, listDifference } from '../../shared/util/collections/differences.js';
import { fingerprint } from '../../shared/util/collections/fingerprint.js';
import { Interner } from '../../shared/util/collections/interner.js';
import { Links } from '../../shared/util/collections/links.js';
import type { List } from '../../shared/util/collections/list.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { updateSorted } from '../../shared/util/collections/update-sorted.js';
import type { ObjectRef } from '../apis/object-ref.js';
import { isChallengeSolver } from '../graph/conflicts/challenge-routes.js';
import type { Libraries } from '../graph/libraries.js';
import { sameItems } from '../graph/memory/memo.js';
import { CountedKeys, type KeySet } from '../graph/policies/counted-keys.js';
import type {
  BackendCoverage,
  RuleBackendSettings,
} from '../graph/policies/backends/backend-settings-resolver.js';
import { type CacheSettings, handlerOf } from '../graph/policies/cache-settings.js';
import { type CacheSettingsByGateway, servedKey, servedRouteKey } from '../graph/policies/policies.js';
import type { RuleCacheSettings } from '../graph/policies/route-cache-settings.js';
import type {
  RuleTraffic,
  TricksterTraffic,
} from '../graph/policies/trickster-traffic/trickster-traffic-resolver.js';
import { closeRule, guardRules } from './access-controls.js';
import { cacheHeaderProblems, type OrderProblem } from './order-problems.js';
import type { ConfiguredHealthChecks } from './backend-settings.js';
import type { GatewayFeatures } from './gateway-features.js';
import { type HttpCarryingRoute, toRules } from './http-rules.js';
import { withMissingServicesReplaced } from './missing-services.js';
import type { HostWithRoutes } from './http-server-writer.js';
import { UpstreamNames, type UpstreamRequest } from './upstream-request.js';

const DEFAULTS = {
  cacheName: 'default',
  keyHeaders: [],
  requestHeaders: [],
  responseHeaders: [],
  collapsedForwarding: 'basic',
  resultHeader: 'expose',
} as const;

/** Heuristic freshness is opt-in. A policy that sets only `heuristicMax` gets the share that RFC 9111 §4.2.2 suggests. */
const USUAL_HEURISTIC_PERCENT = 10;

/** Converts merged settings to their IR form. */
export function toCachePolicy(settings: CacheSettings): CachePolicy {
  const content: Omit<CachePolicy, 'key'> = {
    ...DEFAULTS,
    heuristicPercent: settings.heuristicMaxMs === undefined ? 0 : USUAL_HEURISTIC_PERCENT,
    handler: handlerOf(settings),
    ...settings,
    ...(settings.corsHeaders && { corsMode: settings.corsMode ?? 'merge' }),
  };
  const text = JSON.stringify(Object.entries(content).sort(([a], [b]) => compareText(a, b)));
  return { key: `${content.handler}-${fingerprint(text)}`, ...content };
}

interface AffectedRules {
  readonly rules: readonly HttpRule[];
  /** The policies that the rules refer to. One may occur several times. */
  readonly policies: readonly CachePolicy[];
}

/** Rules with the keys of the policies that the settings make. */
function applyToRules(rules: readonly HttpRule[], settings: readonly RuleCacheSettings[]): AffectedRules {
  const policies: CachePolicy[] = [];
  const name = (merged: CacheSettings): string => {
    const policy = toCachePolicy(merged);
    policies.push(policy);
    return policy.key;
  };
  const byIndex = new Map(settings.map((one) => [one.index, one]));
  const affected = rules.map((rule): HttpRule => {
    const own = byIndex.get(rule.index);
    // A refusal does not come from an origin, so it is not cached.
    if (!own || rule.refusal) return rule;
    const keys = new Map(own.backends.map((one) => [one.index, name(one.settings)]));
    const backends = rule.backends.map((backend, index) => {
      const policy = keys.get(index);
      return policy === undefined ? backend : { ...backend, policy };
    });
    return { ...rule, backends, ...(own.rule && { policy: name(own.rule) }) };
  });
  return { rules: affected, policies };
}

/** A route as one Gateway serves it, and what it needs. */
export interface WrittenRoute {
  readonly ref: ObjectRef;
  readonly route: HttpRoute;
  readonly requests: readonly UpstreamRequest[];
  readonly policies: readonly CachePolicy[];
  readonly controls: readonly AccessControl[];
  /** See `UpstreamNames.calledTargets`. */
  readonly calledTargets: readonly string[];
  readonly orderProblems: readonly OrderProblem[];
}

/** All parts of a configuration that come from routes. Each list is sorted by key. */
interface WrittenRoutes {
  readonly routes: List<HttpRoute>;
  readonly requests: List<UpstreamRequest>;
  readonly policies: List<CachePolicy>;
  readonly controls: List<AccessControl>;
  readonly calledTargets: KeySet;
  /** The routes that have `orderProblems`. */
  readonly misordered: readonly WrittenRoute[];
}

/** The inputs of a route's translation other than the route itself. */
interface Shaping {
  readonly section: string | undefined;
  readonly gatewayFeatures: GatewayFeatures;
  readonly settings: readonly RuleCacheSettings[];
  readonly traffic: readonly RuleTraffic[];
  readonly backends: readonly RuleBackendSettings[] | undefined;
}

/** The inputs of route translation other than the routes themselves, by Gateway. */
interface PolicyCoverage {
  readonly settings: CacheSettingsByGateway;
  readonly traffic: TricksterTraffic['rules'];
  readonly backends: BackendCoverage['rules'];
  readonly services: BackendCoverage['byTarget'];
  readonly features: ReadonlyMap<string, GatewayFeatures>;
}

/** A route at a Gateway, used by at least one host. */
interface ServedRoute {
  readonly gateway: string;
  readonly section: string | undefined;
  readonly route: HttpCarryingRoute;
  /** The number of hosts that use the route. */
  readonly hostCount: number;
  readonly inputs: readonly unknown[];
  readonly written?: WrittenRoute;
}

const NO_SETTINGS: readonly RuleCacheSettings[] = [];
const NO_TRAFFIC: readonly RuleTraffic[] = [];

const NO_FEATURES: GatewayFeatures = { routingMode: 'endpoint' };

/**
 * Translates each route once per Gateway that serves it. The routes that hosts start or stop using determine
 * which ones to revisit.
 */
export class RouteWriter {
  readonly #libraries: Libraries;
  readonly #healthChecks: ConfiguredHealthChecks;
  /** By key of the written route. */
  readonly #served = new Map<string, ServedRoute>();
  /** Keys of the routes that are written for one listener, by the key of the route at its Gateway. */
  readonly #ofListeners = new Links();
  /** Keys of the written routes, by the policy targets of the Services that they call. */
  readonly #callers = new Links();
  readonly #misordered = new Map<string, WrittenRoute>();
  readonly #called = new CountedKeys();
  readonly #requests = new SharedElements<UpstreamRequest>();
  readonly #policies = new SharedElements<CachePolicy>();
  readonly #controls = new SharedElements<AccessControl>();
  readonly #interner = new Interner();
  #hosts: List<HostWithRoutes> = [];
  #coverage: PolicyCoverage = {
    settings: new Map(),
    traffic: new Map(),
    backends: new Map(),
    services: new Map(),
    features: new Map(),
  };
  #routes: List<HttpRoute> = [];

  constructor(libraries: Libraries, healthChecks: ConfiguredHealthChecks) {
    this.#libraries = libraries;
    this.#healthChecks = healthChecks;
  }

  /** All routes that virtual hosts use, sorted by key. Upstream requests are deduplicated. */
  write(hosts: List<HostWithRoutes>, coverage: PolicyCoverage): WrittenRoutes {
    const touched = this.#follow(hosts);
    for (const key of this.#changedCoverage(coverage))
      for (const one of [key, ...this.#ofListeners.of(key)]) touched.add(one);
    for (const target of changedKeys(this.#coverage.services, coverage.services))
      for (const key of this.#callers.of(target)) {
        const served = this.#served.get(key);
        if (served) this.#served.set(key, { ...served, inputs: [] });
        touched.add(key);
      }
    this.#coverage = coverage;
    const changes = new Map<string, HttpRoute | undefined>();
    for (const key of touched) {
      const before = this.#served.get(key);
      if (before && this.#renew(key, before, coverage))
        changes.set(key, this.#served.get(key)?.written?.route);
    }
    this.#routes = updateSorted(this.#routes, changes, ({ key }) => key);
    return {
      routes: this.#routes,
      requests: this.#requests.settle(),
      policies: this.#policies.settle(),
      controls: this.#controls.settle(),
      calledTargets: this.#called.keys,
      misordered: [...this.#misordered.values()],
    };
  }

  /** The routes that have a cache policy. */
  usersOfPolicy(policy: string): readonly WrittenRoute[] {
    return [...this.#policies.usersOf(policy)].flatMap((key) => this.#served.get(key)?.written ?? []);
  }

  /** The keys of the routes that a host starts or stops using. */
  #follow(hosts: List<HostWithRoutes>): Set<string> {
    const { removed, added } = listDifference(this.#hosts, hosts);
    this.#hosts = hosts;
    const touched = new Set<string>();
    const count = (host: HostWithRoutes, amount: number): void => {
      for (const {
        listener: { gateway },
        features,
        routes,
      } of host.hostRoutes) {
        const section = features?.section;
        for (const route of routes) {
          if (route.kind !== 'HTTPRoute' && route.kind !== 'GRPCRoute') continue;
          const key = servedRouteKey(route, gateway, section);
          if (section !== undefined) this.#ofListeners.add(servedRouteKey(route, gateway), key);
          const known = this.#served.get(key) ?? { gateway, section, route, hostCount: 0, inputs: [] };
          this.#served.set(key, { ...known, route, hostCount: known.hostCount + amount });
          touched.add(key);
        }
      }
    };
    for (const host of removed) count(host, -1);
    for (const host of added) count(host, 1);
    return touched;
  }

  /** The keys of the routes whose effective settings changed. */
  #changedCoverage(coverage: PolicyCoverage): readonly string[] {
    const { features } = coverage;
    const affected = (['settings', 'traffic', 'backends'] as const).flatMap((part) => {
      const [was, is]: readonly AffectedRoutes[] = [this.#coverage[part], coverage[part]];
      return was && is && was !== is ? changedRoutes(was, is) : [];
    });
    const gateways = changedKeys(this.#coverage.features, features);
    if (gateways.size === 0) return affected;
    const ofGateways = [...this.#served].filter(([, { gateway }]) => gateways.has(gateway));
    return [...affected, ...ofGateways.map(([key]) => key)];
  }

  /** Returns whether the translation of the route changed. */
  #renew(key: string, served: ServedRoute, coverage: PolicyCoverage): boolean {
    const { written: before, hostCount, route, gateway, section } = served;
    if (hostCount === 0) {
      this.#served.delete(key);
      if (section !== undefined) this.#ofListeners.remove(servedRouteKey(route, gateway), key);
      this.#exchange(key, before, undefined);
      return before !== undefined;
    }
    const gatewayFeatures = coverage.features.get(gateway) ?? NO_FEATURES;
    const settings = coverage.settings.get(gateway)?.get(route.key) ?? NO_SETTINGS;
    const traffic = coverage.traffic.get(gateway)?.get(route.key) ?? NO_TRAFFIC;
    const backends = coverage.backends.get(gateway)?.get(route.key);
    const inputs = [
      route.rules,
      route.ref.uid,
      route.createdAt,
      gatewayFeatures,
      settings,
      traffic,
      backends,
    ];
    if (sameItems(served.inputs, inputs)) return false;
    const written = shareStructure(
      before,
      this.#write(route, key, {
        gatewayFeatures,
        settings,
        traffic: traffic.filter((one) => one.section === section),
        backends,
        section,
      }),
    );
    this.#served.set(key, { ...served, inputs, written });
    this.#exchange(key, before, written);
    return written !== before;
  }

  #exchange(user: string, before: WrittenRoute | undefined, after: WrittenRoute | undefined): void {
    this.#linkCaller(user, before, after);
    this.#noteOrderProblems(user, after);
    this.#requests.exchange(user, before?.requests, after?.requests);
    this.#policies.exchange(user, before?.policies, after?.policies);
    this.#controls.exchange(user, before?.controls, after?.controls);
  }

  #linkCaller(user: string, before: WrittenRoute | undefined, after: WrittenRoute | undefined): void {
    for (const target of before?.calledTargets ?? []) this.#callers.remove(target, user);
    for (const target of after?.calledTargets ?? []) this.#callers.add(target, user);
    this.#called.exchange(before?.calledTargets, after?.calledTargets);
  }

  #noteOrderProblems(user: string, route: WrittenRoute | undefined): void {
    if (route && route.orderProblems.length > 0) this.#misordered.set(user, route);
    else this.#misordered.delete(user);
  }

  #write(route: HttpCarryingRoute, key: string, shaping: Shaping): WrittenRoute {
    const { gatewayFeatures, settings, traffic, backends, section } = shaping;
    const ofRoute = { ...gatewayFeatures, isGrpc: route.kind === 'GRPCRoute' };
    const upstreams = new UpstreamNames(ofRoute, this.#healthChecks, this.#coverage.services);
    // A control is shared by all Gateways, so no Gateway setting affects the upstreams that it calls.
    const ofControls = new UpstreamNames(NO_FEATURES, this.#healthChecks, this.#coverage.services);
    const { kind, namespace, name, createdAt } = route;
    const features = {
      ...gatewayFeatures,
      section,
      cacheSettings: settings,
      regexProblem: (pattern: string) => this.#libraries.regexProblem(pattern),
      ...(backends && { backendSettings: new Map(backends.map((one) => [one.index, one])) }),
    };
    const affected = applyToRules(toRules(route, features, upstreams), settings);
    const { rules, controls, requests, orderProblems } = guardRules(
      affected.rules,
      {
        ofClass: gatewayFeatures.accessControls,
        detecting: gatewayFeatures.detectingControls,
        ofPolicies: traffic,
        isChallengeSolver: isChallengeSolver(route),
        optionalTelemetry: gatewayFeatures.optionalTelemetry,
        allowsFilters: gatewayFeatures.allowsFilters,
        ofRules: route.rules.rules,
        isGrpcRoute: ofRoute.isGrpc,
        isHttp2: upstreams.isHttp2,
      },
      ofControls,
    );
    const problems = [
      ...orderProblems,
      ...rules.flatMap((rule) => {
        const { headerEditors } = settings.find(({ index }) => index === rule.index) ?? {};
        return headerEditors ? cacheHeaderProblems(rule, affected.policies, headerEditors) : [];
      }),
    ];
    const served = rules.map((rule) => {
      const problem = problems.find((one) => one.rule === rule.index);
      if (problem) return closeRule(rule, problem.message);
      return withMissingServicesReplaced(rule, route.rules.rules[rule.index]?.backends ?? []);
    });
    return {
      ref: route.ref,
      route: { key, kind, namespace, name, createdAt, rules: this.#interner.of(served) },
      requests: this.#interner.of([...upstreams.requests, ...requests]),
      policies: affected.policies,
      controls,
      calledTargets: this.#interner.of([...upstreams.calledTargets, ...ofControls.calledTargets]),
      orderProblems: this.#interner.of(problems),
    };
  }
}

/** By Gateway, then key of the route. */
type AffectedRoutes = ReadonlyMap<string, ReadonlyMap<string, unknown>>;

const NONE: ReadonlyMap<string, unknown> = new Map();

function changedRoutes(before: AffectedRoutes, after: AffectedRoutes): readonly string[] {
  return [...changedKeys(before, after)].flatMap((gateway) => {
    const changed = changedKeys(before.get(gateway) ?? NONE, after.get(gateway) ?? NONE);
    return [...changed].map((route) => servedKey(route, gateway));
  });
}

interface Keyed {
  readonly key: string;
}

/**
 * Elements that several routes share, deduplicated, sorted by key, and kept while any route uses them.
 * Incremental updates avoid scanning thousands of routes for their common elements.
 */
class SharedElements<V extends Keyed> {
  readonly #users = new Links();
  readonly #elements = new Map<string, V>();
  readonly #touched = new Map<string, V | undefined>();
  #sorted: List<V> = [];

  /**
   * Replaces the elements that a user needed with those that it needs now. The newest element of each key
   * wins.
   */
  exchange(user: string, before: readonly V[] = [], after: readonly V[] = []): void {
    if (before === after) return;
    for (const { key } of before) {
      this.#users.remove(key, user);
      if (!this.#touched.has(key)) this.#touched.set(key, undefined);
    }
    for (const element of after) {
      this.#users.add(element.key, user);
      this.#touched.set(element.key, element);
    }
  }

  /** An element that equals its predecessor keeps its identity. */
  settle(): List<V> {
    const changes = new Map<string, V | undefined>();
    for (const [key, newest] of this.#touched) {
      const before = this.#elements.get(key);
      const after = this.#users.has(key) ? shareStructure(before, newest ?? before) : undefined;
      if (after === before) continue;
      changes.set(key, after);
      if (after) this.#elements.set(key, after);
      else this.#elements.delete(key);
    }
    this.#touched.clear();
    return (this.#sorted = updateSorted(this.#sorted, changes, ({ key }) => key));
  }

  usersOf(key: string): Iterable<string> {
    return this.#users.of(key);
  }
}
