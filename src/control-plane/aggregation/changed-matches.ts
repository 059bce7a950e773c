/**
 * While a new route waits, its requests go where they went before. That is unsafe if a served route has just lost or gained
 * a match for them: a broader route could get requests that the old or the new route protects. So a waiting route
 *
 * - is served at once if it is only a rename: its rules were just lost, it has their policies, and no other lost match that
 *   it overlaps is still missing;
 * - otherwise refuses its requests if it overlaps a match that was just lost or gained.
 */
import { appendTo } from '../../shared/util/collections/collections.js';
import { lazy, perObject } from '../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { TricksterTrafficPolicy } from '../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { selects } from '../graph/references/label-selector.js';
import { matchesOf, overlapTest, type RouteMatch } from './route-matches.js';

type Policies = ClusterSnapshot['TricksterTrafficPolicy'];

interface Change {
  readonly match: RouteMatch;
  readonly atMs: number;
  /** The settings of the policies that a lost match had. Undefined for a gained match, and if they are unknown. */
  readonly policies: ReadonlySet<string> | undefined;
}

export interface Verdicts {
  readonly served: ReadonlySet<AnyRoute>;
  readonly refusing: ReadonlySet<AnyRoute>;
}

/** The matches that the served routes of one namespace have lost or gained. */
export class ChangedMatches {
  /** Both are by signature, oldest first. */
  readonly #lost = new Map<string, Change>();
  readonly #gained = new Map<string, Change>();

  get isEmpty(): boolean {
    return this.#lost.size + this.#gained.size === 0;
  }

  /** `old` or `next` is undefined if the route is not served then. `before` has the policies of `old`. */
  note(old: AnyRoute | undefined, next: AnyRoute | undefined, before: ClusterSnapshot, atMs: number): void {
    for (const match of onlyIn(old, next)) {
      const policies = hasForeignRestriction(match, before)
        ? undefined
        : policiesOf(match, before.TricksterTrafficPolicy);
      append(this.#lost, { match, atMs, policies });
    }
    for (const match of onlyIn(next, old)) append(this.#gained, { match, atMs, policies: undefined });
  }

  dropUntil(timeMs: number): void {
    for (const changes of [this.#lost, this.#gained])
      for (const [signature, { atMs }] of changes) {
        if (atMs > timeMs) break;
        changes.delete(signature);
      }
  }

  /** @param existing returns the served and the waiting routes of the namespace. */
  judge(waiting: readonly AnyRoute[], existing: () => readonly AnyRoute[], policies: Policies): Verdicts {
    const overlapsMissing = lazy(() => {
      const keys = new Set(existing().flatMap((route) => matchesOf(route).map(({ key }) => key)));
      return overlapTest(matchesIn(this.#lost).filter(({ key }) => !keys.has(key)));
    });
    const isRenamed = (match: RouteMatch): boolean =>
      this.#lost.get(match.signature)?.policies?.isSubsetOf(policiesOf(match, policies)) === true &&
      !overlapsMissing()(match);
    const served = new Set<AnyRoute>();
    for (const route of waiting) {
      const matches = matchesOf(route);
      if (matches.length === 0 || !matches.every(isRenamed)) continue;
      served.add(route);
      // These matches are no longer lost.
      for (const { signature } of matches) this.#lost.delete(signature);
    }
    const overlapsChange = overlapTest([...matchesIn(this.#lost), ...matchesIn(this.#gained)]);
    return { served, refusing: new Set(waiting.filter((route) => matchesOf(route).some(overlapsChange))) };
  }
}

function onlyIn(route: AnyRoute | undefined, other: AnyRoute | undefined): readonly RouteMatch[] {
  const keys = new Set(other && matchesOf(other).map(({ key }) => key));
  return route ? matchesOf(route).filter(({ key }) => !keys.has(key)) : [];
}

function append(changes: Map<string, Change>, change: Change): void {
  changes.delete(change.match.signature);
  changes.set(change.match.signature, change);
}

function matchesIn(changes: ReadonlyMap<string, Change>): readonly RouteMatch[] {
  return Array.from(changes.values(), ({ match }) => match);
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
