/**
 * Renaming a route, or moving a rule to another route, is an edit that takes two objects. If the new route waited, its
 * requests would fail or reach a broader route meanwhile. So a new route does not wait if it takes over a match that
 * another route has just lost, and opens nothing: each match has at least as many access controls as before, and a match
 * without any had the same backends before.
 */
import { appendTo } from '../../shared/util/collections/collections.js';
import { perObject } from '../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import {
  ACCESS_CONTROL_FIELDS,
  type TricksterTrafficPolicy,
} from '../apis/policy/traffic/trickster-traffic-policy.js';
import { restrictsAccess } from '../graph/checks/trickster-traffic-policy.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { selects } from '../graph/references/label-selector.js';

type Policies = ClusterSnapshot['TricksterTrafficPolicy'];

/** A limit keeps nobody out, so it does not stand in for a login or an address list. */
const LIMIT_FIELDS = ['rateLimits', 'requestBody', 'responseRate'];
const ENTRY_FIELDS = ACCESS_CONTROL_FIELDS.filter((field) => !LIMIT_FIELDS.includes(field));

/** One match of a rule, for one hostname. */
interface Match {
  /** Equal for the matches of a namespace that select the same requests. */
  readonly key: string;
  readonly route: AnyRoute;
  readonly ruleName: string | undefined;
  readonly backends: string;
}

/** A match that a route has lost, with the policies of that moment. */
interface LostMatch {
  readonly match: Match;
  readonly policies: Policies;
  readonly untilMs: number;
}

/** The lost matches that a waiting route has too, by key. The route keeps them while it waits for its policies. */
export type Predecessors = ReadonlyMap<string, LostMatch>;

/** The matches that served routes have lost within the settle time. */
export class LostMatches {
  readonly #settleMs: number;
  /** By key, oldest first. */
  readonly #lost = new Map<string, LostMatch>();
  #nowMs = 0;

  constructor(settleMs: number) {
    this.#settleMs = settleMs;
  }

  advanceTo(nowMs: number): void {
    this.#nowMs = nowMs;
    for (const [key, { untilMs }] of this.#lost) {
      if (untilMs > nowMs) break;
      this.#lost.delete(key);
    }
  }

  /** `next` is undefined if the route was deleted. */
  noteChange(old: AnyRoute, next: AnyRoute | undefined, policies: Policies): void {
    const kept = new Set((next ? matchesOf(next) : []).map(({ key }) => key));
    for (const match of matchesOf(old).filter(({ key }) => !kept.has(key))) {
      this.#lost.delete(match.key);
      this.#lost.set(match.key, { match, policies, untilMs: this.#nowMs + this.#settleMs });
    }
  }

  predecessorsOf(route: AnyRoute, known: Predecessors): Predecessors {
    if (this.#lost.size === 0) return known;
    const found = matchesOf(route).flatMap(({ key }) => (known.has(key) ? [] : (this.#lost.get(key) ?? [])));
    return found.length === 0
      ? known
      : new Map([...known, ...found.map((one) => [one.match.key, one] as const)]);
  }
}

/** Whether a route that has predecessors opens nothing. */
export function isSuccessor(route: AnyRoute, predecessors: Predecessors, policies: Policies): boolean {
  const opensNothing = (match: Match): boolean => {
    const lost = predecessors.get(match.key);
    const controls = countControls(match, policies);
    if (!lost) return controls > 0;
    return (
      controls >= countControls(lost.match, lost.policies) &&
      (controls > 0 || match.backends === lost.match.backends)
    );
  };
  return matchesOf(route).every(opensNothing);
}

/** Whether a new policy with the same targets has every kind of access control of a deleted one. */
export function supersedes(next: TricksterTrafficPolicy, deleted: TricksterTrafficPolicy): boolean {
  const had = new Set(fieldsOf(deleted));
  return had.size > 0 && targetsOf(next) === targetsOf(deleted) && had.isSubsetOf(new Set(fieldsOf(next)));
}

export const targetsOf = perObject(({ spec }: TricksterTrafficPolicy) =>
  JSON.stringify([spec.targetRefs, spec.targetSelectors]),
);

function countControls({ route, ruleName }: Match, policies: Policies): number {
  const { namespace, name, labels = {} } = route.metadata;
  const index = byTarget(policies);
  const whole = `${namespace}/${route.kind}/${name}`;
  const selecting = (index.get(`${namespace}/${route.kind}`) ?? []).filter(({ spec }) =>
    spec.targetSelectors?.some((selector) => selector.kind === route.kind && selects(selector, labels)),
  );
  const named = [`${whole}/`, `${whole}/${ruleName ?? ''}`].flatMap((key) => index.get(key) ?? []);
  return [...new Set([...named, ...selecting])]
    .flatMap(fieldsOf)
    .filter((field) => ENTRY_FIELDS.includes(field)).length;
}

/** By `namespace/kind/name/section`, and for selectors by `namespace/kind`. */
const byTarget = perObject((policies: Policies) => {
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

const fieldsOf = perObject((policy: TricksterTrafficPolicy): readonly string[] =>
  restrictsAccess(policy) ? ACCESS_CONTROL_FIELDS.filter((field) => field in policy.spec) : [],
);

interface Rule {
  readonly name?: string;
  readonly matches?: readonly object[];
  readonly backendRefs?: readonly object[];
}

/** Of the parents, only the objects count, so that a new name can come with a `sectionName`. */
const matchesOf = perObject((route: AnyRoute): readonly Match[] => {
  const { kind, metadata, spec } = route;
  const parents = new Set(
    spec.parentRefs?.map(({ namespace = metadata.namespace, name }) => `${namespace}/${name}`),
  );
  const place = `${metadata.namespace} ${kind} ${[...parents].sort().join()}`;
  const hostnames = 'hostnames' in spec && spec.hostnames.length > 0 ? spec.hostnames : [''];
  const rules: readonly Rule[] = spec.rules ?? [];
  return rules.flatMap(({ name: ruleName, matches = [], backendRefs = [] }) => {
    const backends = JSON.stringify(backendRefs);
    return hostnames.flatMap((hostname) =>
      (matches.length > 0 ? matches : [{}]).map((match) => ({
        key: `${place} ${hostname} ${JSON.stringify(match)}`,
        route,
        ruleName,
        backends,
      })),
    );
  });
});
