/**
 * Renaming a route, or moving a rule to another route, takes two objects. While the new route waits, the requests that the
 * old one has lost would go to a broader route, without their access policies.
 *
 * A waiting route therefore refuses its requests if a protected match of its hostname was lost. It is served at once only
 * if that serves nothing new: each of its rules existed a moment ago, with no access policy that it lacks now.
 */
import { appendTo } from '../../shared/util/collections/collections.js';
import { perObject } from '../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { requiredPoliciesOf } from '../apis/ingress/required-policies-annotation.js';
import type { TricksterTrafficPolicy } from '../apis/policy/traffic/trickster-traffic-policy.js';
import { restrictsAccess } from '../graph/checks/trickster-traffic-policy.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { hostnameChain } from '../graph/references/hostname.js';
import { selects } from '../graph/references/label-selector.js';

type Policies = Pick<ClusterSnapshot, 'TricksterTrafficPolicy' | 'foreignPolicies'>;

/** One match of a rule, for one parent and hostname. */
interface Match {
  readonly route: AnyRoute;
  readonly ruleName: string | undefined;
  readonly hostname: string;
  /** Whether the rule has a filter that can refuse, or its route requires a policy. */
  readonly hasGuard: boolean;
  /** The parent, the hostname and the match. */
  readonly key: string;
  /** The key, and everything else of the rule except its name. */
  readonly signature: string;
}

interface LostMatch extends Match {
  /** Those of the moment before the loss. */
  readonly policies: Policies;
  readonly lostAtMs: number;
}

export interface WaitingRoute {
  readonly route: AnyRoute;
  /** Of earlier losses, only a protected match that the route has too concerns it. */
  readonly sinceMs: number;
}

export type Verdict = 'serves' | 'refuses' | 'waits';

/** The matches that the served routes of one namespace have lost. */
export class LostMatches {
  /** By signature, oldest first. */
  readonly #lost = new Map<string, LostMatch>();

  get isEmpty(): boolean {
    return this.#lost.size === 0;
  }

  /** `next` is undefined if the route was deleted. */
  noteChange(old: AnyRoute, next: AnyRoute | undefined, policies: Policies, lostAtMs: number): void {
    const { TricksterTrafficPolicy, foreignPolicies = [] } = policies;
    const kept = new Set((next ? matchesOf(next) : []).map(({ key }) => key));
    for (const match of matchesOf(old).filter(({ key }) => !kept.has(key))) {
      this.#lost.delete(match.signature);
      this.#lost.set(match.signature, {
        ...match,
        policies: { TricksterTrafficPolicy, foreignPolicies },
        lostAtMs,
      });
    }
  }

  dropUntil(timeMs: number): void {
    for (const [signature, { lostAtMs }] of this.#lost) {
      if (lostAtMs > timeMs) break;
      this.#lost.delete(signature);
    }
  }

  /** Returns a verdict for each waiting route of the namespace. A route that serves takes its matches back. */
  judge(waiting: readonly WaitingRoute[], policies: Policies): readonly Verdict[] {
    const held = new Set(waiting.flatMap(({ route }) => matchesOf(route)).map(({ key }) => key));
    const protectedMatches = [...this.#lost.values()].filter(isProtected);
    const protectedKeys = new Set(protectedMatches.map(({ key }) => key));
    const protectedLostAt = latestLosses(protectedMatches);
    // A route that is served now could get the requests of a protected match that no waiting route refuses.
    const unheldLostAt = latestLosses(protectedMatches.filter(({ key }) => !held.has(key)));
    return waiting.map(({ route, sinceMs }) => {
      const matches = matchesOf(route);
      const isUnchanged = (match: Match): boolean => {
        const lost = this.#lost.get(match.signature);
        if (!lost || lost.lostAtMs < sinceMs || hasForeignRestriction(lost)) return false;
        return (
          unheldLostAt(match) < sinceMs && accessOf(lost, lost.policies).isSubsetOf(accessOf(match, policies))
        );
      };
      if (matches.length === 0 || !matches.every(isUnchanged))
        return matches.some((match) => protectedKeys.has(match.key) || protectedLostAt(match) >= sinceMs)
          ? 'refuses'
          : 'waits';
      for (const { signature } of matches) this.#lost.delete(signature);
      return 'serves';
    });
  }
}

/** Returns when the latest of these matches with an overlapping hostname was lost. They are given oldest first. */
function latestLosses(matches: readonly LostMatch[]): (match: Match) => number {
  const exact = new Map(matches.map(({ hostname, lostAtMs }) => [hostname, lostAtMs]));
  const below = new Map(
    matches.flatMap(({ hostname, lostAtMs }) =>
      hostnameChain(hostname).map((one) => [one, lostAtMs] as const),
    ),
  );
  return ({ hostname }) =>
    Math.max(
      below.get(hostname) ?? -Infinity,
      ...hostnameChain(hostname).flatMap((one) => exact.get(one) ?? []),
    );
}

function isProtected(lost: LostMatch): boolean {
  return lost.hasGuard || accessOf(lost, lost.policies).size > 0 || hasForeignRestriction(lost);
}

/** The settings of other implementations' policies are not known, so they cannot be compared. */
function hasForeignRestriction({ route, policies }: LostMatch): boolean {
  const { foreignPolicies = [] } = policies;
  return foreignPolicies.some(
    (one) => one.restriction && one.metadata.namespace === route.metadata.namespace,
  );
}

/** The settings of each access policy that targets the rule or its route. */
function accessOf(
  { route, ruleName = '' }: Match,
  { TricksterTrafficPolicy }: Policies,
): ReadonlySet<string> {
  const { namespace, name, labels = {} } = route.metadata;
  const index = accessPoliciesByTarget(TricksterTrafficPolicy);
  const kind = `${namespace}/${route.kind}`;
  const selecting = (index.get(kind) ?? []).filter(({ spec }) =>
    spec.targetSelectors?.some((selector) => selector.kind === route.kind && selects(selector, labels)),
  );
  const named = ['', ruleName].flatMap((section) => index.get(`${kind}/${name}/${section}`) ?? []);
  return new Set([...named, ...selecting].map(settingsOf));
}

const settingsOf = perObject(({ spec }: TricksterTrafficPolicy) =>
  JSON.stringify({ ...spec, targetRefs: undefined, targetSelectors: undefined }),
);

/** By `namespace/kind/name/section`, and for selectors by `namespace/kind`. */
const accessPoliciesByTarget = perObject((policies: Policies['TricksterTrafficPolicy']) => {
  const index = new Map<string, TricksterTrafficPolicy[]>();
  for (const policy of policies.values().filter(restrictsAccess)) {
    const { namespace } = policy.metadata;
    const { targetRefs = [], targetSelectors = [] } = policy.spec;
    for (const { kind, name, sectionName = '' } of targetRefs)
      appendTo(index, `${namespace}/${kind}/${name}/${sectionName}`, policy);
    for (const { kind } of targetSelectors) appendTo(index, `${namespace}/${kind}`, policy);
  }
  return index;
});

interface Filtered {
  readonly filters?: readonly { readonly type: unknown }[];
}

interface Rule extends Filtered {
  readonly name?: string;
  readonly matches?: readonly object[];
  readonly backendRefs?: readonly (Filtered & { readonly name: string })[];
}

const matchesOf = perObject((route: AnyRoute): readonly Match[] => {
  const { kind, spec } = route;
  const hostnames = 'hostnames' in spec && spec.hostnames.length > 0 ? spec.hostnames : [''];
  const parents = orDefault(spec.parentRefs ?? []).map((parent) => JSON.stringify(parent));
  const requiresPolicy = requiredPoliciesOf(route.metadata) !== undefined;
  const others = { ...spec, parentRefs: undefined, hostnames: undefined, rules: undefined };
  const rules: readonly Rule[] = spec.rules ?? [];
  return rules.flatMap(({ name: ruleName, matches = [], ...rest }) => {
    const behavior = JSON.stringify([requiresPolicy, others, rest]);
    const hasGuard = requiresPolicy || [rest, ...(rest.backendRefs ?? [])].some(canRefuse);
    const places = parents.flatMap((parent) =>
      orDefault(matches).map((match) => parent + JSON.stringify(match)),
    );
    return hostnames.flatMap((hostname) =>
      places.map((place) => {
        const key = `${kind} ${hostname} ${place}`;
        return { route, ruleName, hostname, hasGuard, key, signature: key + behavior };
      }),
    );
  });
});

function orDefault(items: readonly object[]): readonly object[] {
  return items.length > 0 ? items : [{}];
}

function canRefuse({ filters = [] }: Filtered): boolean {
  return filters.some(({ type }) => type === 'ExternalAuth' || type === 'ExtensionRef');
}
