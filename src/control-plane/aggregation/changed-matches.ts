/**
 * While a new route waits, its requests go where they went before. That is unsafe if what serves them has just changed: a
 * broader route could get requests that the old or the new route protects. So a waiting route
 *
 * - is served at once if it is only a rename: its rules were just lost, it has their policies, and no other lost match that
 *   it overlaps is still missing;
 * - otherwise refuses its requests if it overlaps a rule that was just removed, added or edited, or that has lost a policy.
 */
import { appendTo } from '../../shared/util/collections/collections.js';
import { lazy, perObject } from '../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { TricksterTrafficPolicy } from '../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { hostnameChain } from '../graph/references/hostname.js';
import { selects } from '../graph/references/label-selector.js';
import { sameValue } from '../kube/watch/same-value.js';
import { matchesOf, overlapTest, type RouteMatch } from './route-matches.js';

interface Policies {
  values(): Iterable<TricksterTrafficPolicy>;
}

interface Change {
  readonly match: RouteMatch;
  readonly atMs: number;
  /** The settings of the policies that a lost match had. Undefined for a gained match, and if they are unknown. */
  readonly policies: ReadonlySet<string> | undefined;
}

export interface NamespaceRoutes {
  readonly waiting: readonly AnyRoute[];
  readonly served: readonly AnyRoute[];
}

export interface Verdicts {
  readonly renamed: ReadonlySet<AnyRoute>;
  readonly refusing: ReadonlySet<AnyRoute>;
}

/** What has just changed about the served routes of one namespace. An edited rule is both lost and gained. */
export class ChangedMatches {
  /** All three are oldest first. Matches are by signature. */
  readonly #lost = new Map<string, Change>();
  readonly #gained = new Map<string, Change>();
  readonly #formerPolicies = new Map<TricksterTrafficPolicy, { readonly atMs: number }>();

  get isEmpty(): boolean {
    return this.#lost.size + this.#gained.size + this.#formerPolicies.size === 0;
  }

  /** `old` or `next` is undefined if the route is not served then. `before` has the policies of `old`. */
  noteRoute(
    old: AnyRoute | undefined,
    next: AnyRoute | undefined,
    before: ClusterSnapshot,
    atMs: number,
  ): void {
    const { TricksterTrafficPolicy: all } = before;
    for (const match of changedIn(old, next, all)) {
      const policies = hasForeignRestriction(match, before) ? undefined : policiesOf(match, all);
      append(this.#lost, { match, atMs, policies });
    }
    for (const match of changedIn(next, old, all)) append(this.#gained, { match, atMs, policies: undefined });
  }

  /** Notes the version of a policy that was edited or deleted. */
  notePolicy(policy: TricksterTrafficPolicy, atMs: number): void {
    this.#formerPolicies.set(policy, { atMs });
  }

  dropUntil(timeMs: number): void {
    const all: readonly Map<unknown, { readonly atMs: number }>[] = [
      this.#lost,
      this.#gained,
      this.#formerPolicies,
    ];
    for (const changes of all)
      for (const [key, { atMs }] of changes) {
        if (atMs > timeMs) break;
        changes.delete(key);
      }
  }

  judge({ waiting, served }: NamespaceRoutes, policies: Policies): Verdicts {
    const renamed = this.#takeRenamed({ waiting, served }, policies);
    const current = [...served, ...renamed].flatMap(matchesOf);
    const former = new Set(this.#formerPolicies.keys());
    const lost = matchesIn(this.#lost);
    const hasLostPolicy = (match: RouteMatch): boolean =>
      !policiesOf(match, former).isSubsetOf(policiesOf(match, policies));
    const overlapsChange = overlapTest([
      ...lost,
      ...matchesIn(this.#gained),
      ...(former.size === 0
        ? []
        : current.filter(overlapTest(waiting.flatMap(matchesOf))).filter(hasLostPolicy)),
    ]);
    const hasLostHostname = lostHostnameTest(hostnamesOf(lost), hostnamesOf(current));
    const refuses = (match: RouteMatch): boolean => hasLostHostname(match) || overlapsChange(match);
    return { renamed, refusing: new Set(waiting.filter((route) => matchesOf(route).some(refuses))) };
  }

  /** The matches of these routes are then no longer lost. */
  #takeRenamed({ waiting, served }: NamespaceRoutes, policies: Policies): ReadonlySet<AnyRoute> {
    const overlapsMissing = lazy(() => {
      const keys = new Set([...waiting, ...served].flatMap(matchesOf).map(({ key }) => key));
      return overlapTest(matchesIn(this.#lost).filter(({ key }) => !keys.has(key)));
    });
    const isRenamed = (match: RouteMatch): boolean =>
      this.#lost.get(match.signature)?.policies?.isSubsetOf(policiesOf(match, policies)) === true &&
      !overlapsMissing()(match);
    const renamed = new Set<AnyRoute>();
    for (const route of waiting) {
      const matches = matchesOf(route);
      if (matches.length === 0 || !matches.every(isRenamed)) continue;
      renamed.add(route);
      for (const { signature } of matches) this.#lost.delete(signature);
    }
    return renamed;
  }
}

/** The matches of `route` that `other` does not have with the same rule, and with their policies. */
function changedIn(
  route: AnyRoute | undefined,
  other: AnyRoute | undefined,
  policies: Policies,
): readonly RouteMatch[] {
  const others = new Map(other && matchesOf(other).map((match) => [match.signature, match]));
  return (route ? matchesOf(route) : []).filter((match) => {
    const same = others.get(match.signature);
    if (!same) return true;
    const isSameTarget =
      same.ruleName === match.ruleName && sameValue(same.route.metadata.labels, match.route.metadata.labels);
    return !isSameTarget && !policiesOf(match, policies).isSubsetOf(policiesOf(same, policies));
  });
}

function append(changes: Map<string, Change>, change: Change): void {
  changes.delete(change.match.signature);
  changes.set(change.match.signature, change);
}

function matchesIn(changes: ReadonlyMap<string, Change>): readonly RouteMatch[] {
  return Array.from(changes.values(), ({ match }) => match);
}

/** A hostname that has lost its last route leaves all its paths to a wildcard. The test finds the matches that could serve it. */
function lostHostnameTest(
  lost: ReadonlySet<string>,
  served: ReadonlySet<string>,
): (match: RouteMatch) => boolean {
  const gone = lost.difference(served);
  const covering = new Set(gone.values().flatMap(hostnameChain));
  return ({ hostname }) => {
    const closest = hostnameChain(hostname).find((one) => served.has(one) || gone.has(one));
    return (closest !== undefined && gone.has(closest)) || (covering.has(hostname) && !served.has(hostname));
  };
}

function hostnamesOf(matches: readonly RouteMatch[]): ReadonlySet<string> {
  return new Set(matches.filter(({ protocol }) => protocol === 'HTTP').map(({ hostname }) => hostname));
}

/** The settings of other implementations' policies are not known, so they cannot be compared. */
function hasForeignRestriction({ route }: RouteMatch, { foreignPolicies = [] }: ClusterSnapshot): boolean {
  return foreignPolicies.some(
    (one) => one.restriction && one.metadata.namespace === route.metadata.namespace,
  );
}

/** The settings of each traffic policy that targets the rule or its route. */
function policiesOf({ route, ruleName = '' }: RouteMatch, policies: Policies): ReadonlySet<string> {
  const { namespace, name, labels = {} } = route.metadata;
  const index = policiesByTarget(policies);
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
const policiesByTarget = perObject((policies: Policies) => {
  const index = new Map<string, TricksterTrafficPolicy[]>();
  for (const policy of policies.values()) {
    const { namespace } = policy.metadata;
    const { targetRefs = [], targetSelectors = [] } = policy.spec;
    for (const { kind, name, sectionName = '' } of targetRefs)
      appendTo(index, `${namespace}/${kind}/${name}/${sectionName}`, policy);
    for (const { kind } of targetSelectors) appendTo(index, `${namespace}/${kind}`, policy);
  }
  return index;
});
