import { descriptionOf } from '../../controls/definitions.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { HttpFilter } from '../../shared/ir/http-filter.js';
import type { HttpRule, WeightedBackend } from '../../shared/ir/http.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { digestOf, memoized, type Resolver } from './canonical.js';
import { backendName, ownResponseOf, type Target, targetOf } from './target.js';

/** What a rule does, free of the names of the objects that configure it. Digests are only compared. */
export interface Behavior extends Target {
  readonly guards: readonly Guard[];
  readonly isCached: boolean;
  readonly caching: string;
  /** Digests by the name that a user knows the setting by. */
  readonly settings: Readonly<Record<string, string>>;
}

/** An access control that may refuse a request. */
export interface Guard {
  readonly name: string;
  readonly digest: string;
}

/** Describes the rules of one configuration. */
export class Behaviors {
  readonly ofRule = memoized((rule: HttpRule) => this.#describe(rule));
  readonly #upstreamSettings: (key: string) => string;
  readonly #control: (key: string) => {
    readonly control: AccessControl | undefined;
    readonly digest: string;
  };
  readonly #policy: (key: string | undefined) => { readonly isCached: boolean; readonly digest: string };

  constructor({ upstreams, accessControls, policies, certificates }: ProxyConfiguration) {
    const [upstreamOf, controlOf, policyOf, certificateOf] = [
      byKey(upstreams),
      byKey(accessControls),
      byKey(policies),
      byKey(certificates),
    ];
    // Endpoints come and go without a change of any manifest.
    this.#upstreamSettings = memoized((key) =>
      digestOf({ ...upstreamOf.get(key), key: undefined, endpoints: undefined }, (field, value) =>
        field === 'clientCertificate' && typeof value === 'string' ? certificateOf.get(value)?.chain : value,
      ),
    );
    this.#control = memoized((key) => {
      const control = controlOf.get(key);
      return { control, digest: digestOf({ ...control, name: undefined }, this.#withoutNames) };
    });
    this.#policy = memoized((key) => {
      const policy = key === undefined ? undefined : policyOf.get(key);
      return { isCached: policy?.handler === 'proxycache', digest: digestOf({ ...policy, key: undefined }) };
    });
  }

  /** Of a TCP, TLS or UDP route. */
  ofStream(backends: readonly WeightedBackend[], isByClient: boolean): Behavior {
    const used = backends.filter(({ weight }) => weight > 0);
    const settings = {
      'backend settings': this.#perBackend(
        used,
        ({ upstream }) => upstream && this.#upstreamSettings(upstream),
      ),
      'load balancing': String(isByClient),
    };
    return { ...targetOf(used), guards: [], isCached: false, caching: '', settings };
  }

  /** Keys and session scopes name objects, and a refusal's reason quotes them. */
  readonly #withoutNames: Resolver = (field, value) => {
    if (typeof value !== 'string') return value;
    if (field === 'upstream') return backendName(value) + this.#upstreamSettings(value);
    return field === 'reason' || field === 'scope' || (field === 'key' && value.includes('/'))
      ? undefined
      : value;
  };

  #describe(rule: HttpRule): Behavior {
    const controls = (rule.accessControls ?? []).map(this.#control);
    const own = ownResponseOf(
      rule,
      controls.map(({ control }) => control),
    );
    const backends = own ? [] : rule.backends.filter(({ weight }) => weight > 0);
    const policies = backends.map(({ policy = rule.policy }) => this.#policy(policy));
    const digest = (value: unknown): string => digestOf(value, this.#withoutNames);
    const filters = (list: readonly HttpFilter[]): string => digest(list.flatMap(withoutPathAndGuard));
    const { timeouts, retry, compression, sessionPersistence, balancingKey, isUnlogged } = rule;
    return {
      ...(own ?? targetOf(backends)),
      guards: [
        ...controls.flatMap(({ control, digest: same }) =>
          guardNameOf(control).map((name) => ({ name, digest: same })),
        ),
        ...externalAuthOf(rule, backends).map((filter) => ({
          name: 'external authentication',
          digest: digest(filter),
        })),
      ],
      isCached: policies.some(({ isCached }) => isCached),
      caching: this.#perBackend(backends, ({ policy = rule.policy }) => this.#policy(policy).digest),
      settings: {
        filters: filters(rule.filters) + this.#perBackend(backends, (backend) => filters(backend.filters)),
        'traffic policy': controls
          .flatMap(({ control, digest: same }) => (guardNameOf(control).length > 0 ? [] : same))
          .join(),
        timeouts: digest(timeouts),
        retries: digest(retry),
        compression: digest(compression),
        'session persistence': digest([sessionPersistence, balancingKey]),
        'backend settings': this.#perBackend(
          backends,
          ({ upstream }) => upstream && this.#upstreamSettings(upstream),
        ),
        'access log': digest(isUnlogged),
      },
    };
  }

  /** Where all backends agree, the result does not depend on which backends they are. */
  #perBackend(
    backends: readonly WeightedBackend[],
    describe: (backend: WeightedBackend) => string | undefined,
  ): string {
    const described = backends.flatMap((backend) =>
      backend.upstream === undefined
        ? []
        : [[backendName(backend.upstream), describe(backend) ?? ''] as const],
    );
    const values = new Set(described.map(([, value]) => value));
    return values.size <= 1
      ? [...values].join()
      : [...new Set(described.map((pair) => pair.join()))].sort().join();
  }
}

function byKey<V extends { readonly key: string }>(elements: Iterable<V>): ReadonlyMap<string, V> {
  return new Map([...elements].map((element) => [element.key, element]));
}

/** A filter on a backendRef protects the rule only if every backend has one. */
function externalAuthOf({ filters }: HttpRule, backends: readonly WeightedBackend[]): readonly HttpFilter[] {
  const isAuth = ({ type }: HttpFilter): boolean => type === 'external-auth';
  const isOnAll = backends.every((backend) => backend.filters.some(isAuth));
  return [...filters, ...(isOnAll ? (backends[0]?.filters ?? []) : [])].filter(isAuth);
}

/** The effect of a path modifier depends on the request, so it is compared for each request. */
function withoutPathAndGuard(filter: HttpFilter): readonly object[] {
  if (filter.type === 'external-auth') return [];
  if (filter.type === 'rewrite' && filter.hostname === undefined) return [];
  return filter.type === 'rewrite' || filter.type === 'redirect'
    ? [{ ...filter, path: undefined }]
    : [filter];
}

function guardNameOf(control: AccessControl | undefined): readonly string[] {
  return control && descriptionOf(control).protects(control) ? [descriptionOf(control).title] : [];
}
