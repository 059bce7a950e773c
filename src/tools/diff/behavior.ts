/**
 * What a rule does, free of the names of the objects that configure it.
 *
 * Everything that a request can reach is described, including fields that this file does not know. Only the fields
 * that do not matter are listed.
 */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { CACHE_EFFECTS, descriptionOf, titleOf } from '../../controls/definitions.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import { FILTER_TITLES, type HttpFilter } from '../../shared/ir/http-filter.js';
import { type HttpRoute, type HttpRule, standbysOf, type WeightedBackend } from '../../shared/ir/http.js';
import { withServerBlocks } from '../../shared/ir/printed-snippets.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { digestOf, memoized, type Resolver, type Settings, settingsOf } from './settings.js';
import { pathsOf } from '../../shared/ir/merge-guards.js';
import { isRequestModifier, type RuleControl } from '../../shared/ir/request-order.js';
import type { OrderedStep } from './compare-order.js';
import type { CachedBackends } from './compare-sharing.js';
import { bypassMatchesOf, cacheOwnerOf, type ControlLookup } from '../../shared/ir/cache-owner.js';

export interface Target {
  /** For people: the backends with their shares, a redirect, or the gateway's own status. */
  readonly target: string;
  /** `failed` if every request gets an error from the gateway. */
  readonly outcome: 'forwarded' | 'responded' | 'failed';
  /** The share of requests that go to an invalid backend. */
  readonly failingShare?: number;
}

export interface Behavior extends Target {
  readonly guards: readonly Guard[];
  /** The steps that check or change a request, in order. Backends with filters of their own have a list each. */
  readonly orders: readonly (readonly OrderedStep[])[];
  readonly cached: CachedBackends;
  /** The cache and the owner of each cached backend's entries, by the backend's name. */
  readonly cacheOwners: ReadonlyMap<string, string>;
  readonly caching: Settings;
  /** Where each backend's requests go, by the backend's name. */
  readonly destinations: ReadonlyMap<string, Settings>;
  /** By the name that a user knows the group by. */
  readonly groups: Readonly<Record<string, Settings>>;
  /** The fields that belong to no group, so that the effect of a change is unknown. */
  readonly unexplained: Settings;
}

/** An access control that may deny a request. */
export interface Guard {
  readonly name: string;
  readonly settings: Settings;
  readonly digest: string;
  readonly control?: AccessControl;
}

export function guardOf(name: string, settings: Settings): Guard {
  return { name, settings, digest: digestOf(settings) };
}

/** Equal for equal behavior. */
export function digestOfBehavior({
  target,
  guards,
  orders,
  caching,
  cacheOwners,
  destinations,
  groups,
  unexplained,
}: Behavior): string {
  const named = [...destinations, ...Object.entries(groups)].filter(([, settings]) => settings.size > 0);
  const parts = [...guards.map(({ digest }) => digest), ...named.map(([name, one]) => name + digestOf(one))];
  const guarded = orders.filter((steps) => steps.some(({ protects }) => protects));
  parts.push(...new Set(guarded.map((steps) => steps.map(({ digest }) => digest).join())));
  return [target, digestOf(caching), digestOf(unexplained), ...cacheOwners.values(), ...parts.sort()].join();
}

const NONE: Settings = new Map();

interface DescribedControl extends Guard {
  readonly protects: boolean;
}

/** Describes the rules of one configuration. */
export class Behaviors {
  readonly ofRule = memoized((rule: HttpRule) => this.#describe(rule));
  readonly #upstream: (key: string) => object;
  readonly #destination: (key: string) => object;
  readonly #control: (key: string) => DescribedControl;
  readonly #policy: (key: string | undefined) => CachePolicy | undefined;
  readonly #controlLookup: ControlLookup;
  readonly #routes: ReadonlyMap<HttpRule, HttpRoute>;

  constructor(
    { routes, upstreams, accessControls, policies, certificates }: ProxyConfiguration,
    services: ClusterSnapshot['Service'],
  ) {
    const upstreamOf = byKey(upstreams);
    const controlOf = byKey(accessControls);
    const policyOf = byKey(policies);
    const certificateOf = byKey(certificates);
    this.#upstream = memoized((key) => {
      const upstream = upstreamOf.get(key);
      const clientCertificate = certificateOf.get(upstream?.tls?.clientCertificate ?? '')?.chain;
      return {
        ...upstream,
        key: undefined,
        endpoints: undefined,
        tls: upstream?.tls && { ...upstream.tls, clientCertificate },
      };
    });
    this.#destination = memoized((key) => {
      const [, id = '', port] = /^Service\/([^/]+\/[^/]+)\/(\d+)/.exec(key) ?? [];
      const spec = services.get(id)?.spec;
      return {
        endpoints: upstreamOf.get(key)?.endpoints.map(({ address, port: own }) => `${address}:${own}`),
        // A cluster derives the endpoints from these, so they differ only after the change is applied.
        selector: Object.entries(spec?.selector ?? {})
          .map((pair) => pair.join('='))
          .sort(),
        externalName: spec?.externalName,
        targetPort: spec?.ports
          .filter((one) => String(one.port) === port)
          .map((one) => one.targetPort ?? one.port),
      };
    });
    this.#control = memoized((key) => {
      const control = controlOf.get(key);
      if (!control) return { ...guardOf('a missing access control', NONE), protects: true };
      const description = descriptionOf(control);
      const settings = this.#settings({
        ...withServerBlocks(control, (one) => controlOf.get(one)),
        snippets: undefined,
        name: undefined,
        setting: undefined,
        revision: undefined,
      });
      return { ...guardOf(titleOf(control), settings), control, protects: description.protects(control) };
    });
    this.#controlLookup = { controlOf: (key) => controlOf.get(key), effects: CACHE_EFFECTS };
    this.#routes = new Map([...routes].flatMap((route) => route.rules.map((rule) => [rule, route] as const)));
    this.#policy = (key) => policyOf.get(key ?? '');
  }

  /** Of a TCP, TLS or UDP route. `others` are the remaining settings of its listener. */
  ofStream(stream: Pick<HttpRule, 'backends' | 'accessControls' | 'refusal'>, others: object): Behavior {
    const behavior = this.#describe({ index: 0, matches: [], filters: [], timeouts: {}, ...stream });
    return { ...behavior, groups: { ...behavior.groups, 'stream settings': settingsOf(others) } };
  }

  /** The guards and the other effects of the filters that run before routing. */
  readonly ofListenerFilters = memoized((filters: readonly HttpFilter[]) => ({
    guards: filters.filter(isAuthorization).map((filter) => this.#authorization(filter)),
    order: this.#orders({ index: 0, matches: [], filters, timeouts: {}, backends: [] }).flat(),
    settings: this.#settings({ filters: filters.filter((filter) => !isAuthorization(filter)) }),
  }));

  /** Keys and session scopes name objects, and a refusal's reason quotes them. */
  readonly #withoutNames: Resolver = (field, value) => {
    // An Ingress and its converted policy differ only in how they write non-ASCII certificate names.
    if (field === 'hasNginxNames') return undefined;
    if (typeof value !== 'string') return value;
    // The upstream of a URL is named after its control, which also has the address.
    if (field === 'upstream' && !/^[A-Z]/.test(value)) return undefined;
    if (field === 'upstream')
      return { backend: backendName(value), ...this.#upstream(value), ...this.#destination(value) };
    return field === 'reason' || field === 'scope' || (field === 'key' && value.includes('/'))
      ? undefined
      : value;
  };

  #settings(value: object): Settings {
    return settingsOf(value, this.#withoutNames);
  }

  #authorization(filter: object): Guard {
    return guardOf('external authentication', this.#settings(filter));
  }

  #describe(rule: HttpRule): Behavior {
    const {
      accessControls = [],
      filters,
      timeouts,
      retry,
      compression,
      grpcWeb,
      skipsGrpcWeb: _skipsGrpcWeb,
      sessionPersistence,
      balancingKey,
      isUnlogged,
      matchesDecodedPath,
      trustLevels = {},
      ...rest
    } = rule;
    const controls = accessControls.map(this.#control);
    const own = ownResponseOf(rule, controls);
    const backends = own ? [] : reachableBackends(rule, controls);
    const policyOf = ({ policy = rule.policy }: WeightedBackend): CachePolicy | undefined =>
      this.#policy(policy);
    return {
      ...(own ?? targetOf(backends.filter(({ weight }) => weight > 0))),
      guards: [
        ...controls.filter(({ protects }) => protects),
        ...filters.filter(isAuthorization).map((filter) => this.#authorization(filter)),
        ...this.#backendGuards(backends),
      ],
      orders: this.#orders({ ...rule, backends }),
      cached: cachedBackends(backends, policyOf),
      cacheOwners: this.#cacheOwners(rule, backends),
      caching: this.#perBackend(own ? [{ weight: 1, upstream: '', filters: [] }] : backends, (backend) => ({
        ...policyOf(backend),
        key: undefined,
      })),
      destinations: this.#destinations(backends),
      groups: {
        filters: new Map([
          ...this.#settings({ filters: filters.flatMap(withoutPathAndGuard) }),
          ...this.#perBackend(backends, (backend) => ({
            backendFilters: backend.filters.flatMap(withoutPathAndGuard),
          })),
        ]),
        'traffic policy': mergedSettings(controls.filter(({ protects }) => !protects)),
        timeouts: this.#settings(timeouts),
        retries: new Map([...this.#settings({ ...retry }), ...this.#perBackend(backends, budgetOf)]),
        failover: this.#settings({ failover: rule.failover && standbyNamesOf(rule) }),
        compression: this.#settings({ ...compression }),
        'gRPC-Web': this.#settings({ grpcWeb: grpcWeb && { isTranslated: true, ...grpcWeb.cors } }),
        'session persistence': this.#settings({ sessionPersistence, balancingKey }),
        'backend settings': this.#perBackend(backends, ({ upstream = '' }) => this.#upstream(upstream)),
        // The keys name policies, so only the levels are compared.
        'owners of authentication': this.#settings({ type: Object.values(trustLevels).sort() }),
        'path matching': this.#settings({ matchesDecodedPath }),
        'access log': this.#settings({ isUnlogged }),
      },
      unexplained: new Map([
        ...this.#settings(without(rest, EXPLAINED_OF_RULE)),
        ...this.#perBackend(backends, (backend) => without(backend, EXPLAINED_OF_BACKEND)),
      ]),
    };
  }

  #cacheOwners(rule: HttpRule, backends: readonly WeightedBackend[]): Behavior['cacheOwners'] {
    const route = this.#routes.get(rule) ?? { key: '', rules: [] };
    return new Map(
      backends.flatMap((backend) => {
        const policy = this.#policy(backend.policy ?? rule.policy);
        if (policy?.handler !== 'proxycache') return [];
        const bypassMatches = bypassMatchesOf(route, { rule, backend, policy }, this.#policy);
        const owner = cacheOwnerOf(
          { route: route.key, rule, backend, policy, bypassMatches },
          this.#controlLookup,
        );
        return [[backendName(backend.upstream ?? ''), policy.cacheName + owner] as const];
      }),
    );
  }

  #destinations(backends: readonly WeightedBackend[]): Behavior['destinations'] {
    return new Map(
      backends.flatMap(({ upstream }) =>
        upstream === undefined
          ? []
          : [[backendName(upstream), settingsOf(this.#destination(upstream))] as const],
      ),
    );
  }

  #orders(rule: HttpRule): Behavior['orders'] {
    return pathsOf(rule).map((path) =>
      path.flatMap((step, position): readonly OrderedStep[] => {
        if (step.type === 'control') {
          const { name, digest, protects } = this.#control(step.key);
          const isReadOnly = step.role === 'check' || step.role === 'limit';
          const isInert = step.counts === 'identified' || (step.role === 'edit' && step.stage === 'access');
          if (isInert) return [];
          const listing = listingOf(step, path.slice(position));
          return [
            {
              name,
              digest: digest + listing,
              protects,
              isReadOnly,
              listing,
              hasPhase: step.phase !== undefined,
            },
          ];
        }
        const protects = isAuthorization(step);
        if (!protects && !isRequestModifier(step)) return [];
        return [
          {
            name: FILTER_TITLES[step.type],
            digest: digestOf(this.#settings(step)),
            protects,
            isReadOnly: false,
          },
        ];
      }),
    );
  }

  /** A filter on a backendRef protects all requests of the rule only if every backend has it. */
  #backendGuards(backends: readonly WeightedBackend[]): readonly Guard[] {
    const served = backends.filter(({ upstream }) => upstream !== undefined);
    const lists = served.map(({ filters }) =>
      filters.filter(isAuthorization).map((filter) => this.#authorization(filter)),
    );
    if (new Set(lists.map((guards) => guards.map(({ digest }) => digest).join())).size <= 1)
      return lists[0] ?? [];
    return served.flatMap(({ upstream = '', filters }) =>
      filters.filter(isAuthorization).map((filter) =>
        this.#authorization({
          ...filter,
          backend: backendName(upstream),
          share: shareOf(served, upstream, filters),
        }),
      ),
    );
  }

  #perBackend(
    backends: readonly WeightedBackend[],
    describe: (backend: WeightedBackend) => object,
  ): Settings {
    return perBackend(backends, (backend) => this.#settings(describe(backend)));
  }
}

function cachedBackends(
  backends: readonly WeightedBackend[],
  policyOf: (backend: WeightedBackend) => CachePolicy | undefined,
): CachedBackends {
  return new Map(
    backends.flatMap((backend) => {
      const policy = policyOf(backend);
      return policy?.handler === 'proxycache' ? [[backendName(backend.upstream ?? ''), policy] as const] : [];
    }),
  );
}

/** How a TricksterFilter is attached decides whether a later ExternalAuth sees its edits. */
function listingOf(step: RuleControl, later: readonly (RuleControl | HttpFilter)[]): string {
  if (step.phase) return `in the phase ${step.phase}`;
  return step.isListed === true && later.some(({ type }) => type === 'external-auth')
    ? 'as an ExtensionRef, so ExternalAuth sees its edits'
    : '';
}

function mergedSettings(others: readonly Guard[]): Settings {
  return new Map(
    others.flatMap(({ name, settings }, index) =>
      [...settings].map(
        ([path, one]) => [`${name}${index > 0 ? ` ${index + 1}` : ''}: ${path}`, one] as const,
      ),
    ),
  );
}

/** Where all backends agree, the result does not depend on which backends they are. */
export function perBackend(
  backends: readonly WeightedBackend[],
  describe: (backend: WeightedBackend) => Settings,
): Settings {
  const served = backends.filter(({ upstream }) => upstream !== undefined);
  const described = served.map((backend) => ({ backend, settings: describe(backend) }));
  const [first] = described;
  if (described.length <= 1) return first?.settings ?? NONE;
  const sorted = described
    .map((one) => ({ ...one, digest: digestOf(one.settings) }))
    .sort((a, b) => (a.digest < b.digest ? -1 : 1));
  if (sorted.every(({ digest }) => digest === sorted[0]?.digest)) return first?.settings ?? NONE;
  const byName = Map.groupBy(sorted, ({ backend }) => backendName(backend.upstream ?? ''));
  return new Map(
    [...byName].flatMap(([name, group]) =>
      group.flatMap(({ backend, settings }, index) => {
        // One Service can be listed twice, and the weights then decide between its two treatments.
        const label = group.length === 1 ? name : `${name} #${index + 1}`;
        const share =
          group.length === 1
            ? NONE
            : settingsOf({ share: shareOf(served, backend.upstream, backend.filters) });
        return [...settings, ...share].map(([path, one]) => [`${label}: ${path}`, one] as const);
      }),
    ),
  );
}

/** The share of one backendRef among those that name the same backend. */
function shareOf(
  backends: readonly WeightedBackend[],
  upstream: string | undefined,
  filters: readonly HttpFilter[],
): string {
  const same = backends.filter((one) => backendName(one.upstream ?? '') === backendName(upstream ?? ''));
  return percentOf(totalWeight(same.filter((one) => one.filters === filters)), totalWeight(same));
}

/** They name the rule, select its requests, or are described elsewhere in its behavior. */
const EXPLAINED_OF_RULE: readonly (keyof HttpRule)[] = [
  'index',
  'location',
  'name',
  'matches',
  'backends',
  'failover',
  'policy',
  'refusal',
  'sessionIdentity',
  'steps',
];
const EXPLAINED_OF_BACKEND: readonly (keyof WeightedBackend)[] = [
  'weight',
  'upstream',
  'refusal',
  'unresolved',
  'filters',
  'policy',
];

export function without(value: object, fields: readonly string[]): object {
  return Object.fromEntries(Object.entries(value).filter(([name]) => !fields.includes(name)));
}

export function byKey<V extends { readonly key: string }>(elements: Iterable<V>): ReadonlyMap<string, V> {
  return new Map([...elements].map((element) => [element.key, element]));
}

function isAuthorization({ type }: HttpFilter): boolean {
  return type === 'external-auth';
}

/** The effect of a path modifier depends on the request, so it is compared for each request. */
function withoutPathAndGuard(filter: HttpFilter): readonly object[] {
  if (isAuthorization(filter) || (filter.type === 'rewrite' && filter.hostname === undefined)) return [];
  return filter.type === 'rewrite' || filter.type === 'redirect'
    ? [{ ...filter, path: undefined }]
    : [filter];
}

/** `Service shop/cart:80`: the key of an upstream without what stands for its protocol and settings. */
function backendName(upstream: string): string {
  const match = /^(\w+)\/([^/]+\/[^/]+)\/(\d+)/.exec(upstream);
  return match
    ? `${match[1] ?? ''} ${match[2] ?? ''}:${match[3] ?? ''}`
    : (upstream.split('~')[0] ?? upstream);
}

/** The response of a rule that contacts no backend. */
function ownResponseOf({ refusal, filters }: HttpRule, controls: readonly Guard[]): Target | undefined {
  if (refusal) return { target: `status ${refusal.status}`, outcome: 'failed' };
  const direct = controls.map(({ control }) => control).find((control) => control?.type === 'fixed-answer');
  if (direct) return { target: `a direct response (${direct.status})`, outcome: 'responded' };
  const redirect = filters.find((filter) => filter.type === 'redirect');
  return redirect && { target: `a redirect (${redirect.status})`, outcome: 'responded' };
}

/** Weights are relative, so only the shares count. */
function budgetOf({ retryBudget }: WeightedBackend): object {
  return { budget: retryBudget && { ...retryBudget, service: undefined } };
}

function targetOf(backends: readonly WeightedBackend[]): Target {
  const byName = Map.groupBy(backends, ({ upstream, refusal }) =>
    upstream === undefined ? `status ${refusal?.status ?? 500}` : backendName(upstream),
  );
  const shares = [...byName].map(([name, group]) =>
    byName.size === 1 ? name : `${name} (${percentOf(totalWeight(group), totalWeight(backends))})`,
  );
  return {
    target: shares.length === 0 ? 'status 500' : shares.sort().join(', '),
    outcome: backends.some(({ upstream }) => upstream !== undefined) ? 'forwarded' : 'failed',
    failingShare:
      totalWeight(backends.filter(({ upstream }) => upstream === undefined)) / totalWeight(backends),
  };
}

/** A filter can choose a backend without a weight. */
function reachableBackends(rule: HttpRule, controls: readonly Guard[]): readonly WeightedBackend[] {
  const hasFilter = controls.some(({ control }) => control?.type === 'filter');
  return rule.backends.filter((one) => one.weight > 0 || hasFilter || standbysOf(rule).includes(one));
}

function standbyNamesOf(rule: HttpRule): string {
  const names = standbysOf(rule).map(({ upstream = 'an invalid reference' }) => backendName(upstream));
  return ['by weight', ...names].join(', then ');
}

function totalWeight(backends: readonly WeightedBackend[]): number {
  return backends.reduce((sum, { weight }) => sum + weight, 0);
}

function percentOf(part: number, total: number): string {
  return `${Number(((100 * part) / total).toPrecision(6))}%`;
}
