/**
 * Renaming a route or a policy, or moving a rule to another route, is an edit that takes two objects. If half of it
 * waited, requests would fail or reach a broader route meanwhile. A successor therefore applies like an edit, as soon as
 * it has every kind of access control that its predecessor had.
 */
import { lazy, perObject } from '../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { keyOf } from '../apis/meta.js';
import {
  ACCESS_CONTROL_FIELDS,
  type TricksterTrafficPolicy,
} from '../apis/policy/traffic/trickster-traffic-policy.js';
import { restrictsAccess } from '../graph/checks/trickster-traffic-policy.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { selects } from '../graph/references/label-selector.js';
import type { Route } from '../translation/foreign-routes.js';

type Policies = ClusterSnapshot['TricksterTrafficPolicy'];

/** One match of a rule, for one hostname and parent. */
interface Match {
  readonly route: Route;
  readonly ruleName: string | undefined;
  /** Equal for matches of the same requests. */
  readonly requests: string;
  /** Equal if they also have the same backends. */
  readonly destination: string;
}

/** A match that a route has lost, and the policies of that moment. */
interface Lost {
  readonly match: Match;
  readonly policies: Policies;
}

/** The predecessors that a waiting route has met, by the key under which each was found. */
export type Predecessors = ReadonlyMap<string, Lost>;

export class RouteSuccessors {
  readonly #windowMs: number;
  /** By destination, oldest first. */
  readonly #lost = new Map<string, Lost & { readonly untilMs: number }>();
  /** By requests. Tools prune last, so a route that already waits may also have other backends and further rules. */
  readonly #justDeleted = new Map<string, Lost>();
  #nowMs = 0;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  beginSnapshot(nowMs: number): void {
    this.#nowMs = nowMs;
    this.#justDeleted.clear();
    for (const [key, { untilMs }] of this.#lost) {
      if (untilMs > nowMs) break;
      this.#lost.delete(key);
    }
  }

  /** Notes the matches that a served route has lost by an edit, or by its deletion if there is no `next`. */
  noteChange(old: Route, next: Route | undefined, policies: Policies): void {
    const kept = new Set((next ? matchesOf(next) : []).map(({ requests }) => requests));
    for (const match of matchesOf(old).filter(({ requests }) => !kept.has(requests))) {
      if (!next) this.#justDeleted.set(match.requests, { match, policies });
      this.#lost.delete(match.destination);
      this.#lost.set(match.destination, { match, policies, untilMs: this.#nowMs + this.#windowMs });
    }
  }

  predecessorsOf(route: AnyRoute, known: Predecessors): Predecessors {
    if (this.#lost.size === 0) return known;
    const found = matchesOf(route).flatMap((match) => {
      const deleted = this.#justDeleted.get(match.requests) ?? this.#justDeleted.get(hostOf(match));
      const lost = deleted ?? this.#lost.get(match.destination);
      return lost ? [[deleted ? match.requests : match.destination, lost] as const] : [];
    });
    return found.length === 0 ? known : new Map([...known, ...found]);
  }
}

/** Whether a waiting route replaces a deleted one, or only takes over matches, and is no less restricted. */
export function isSuccessor(
  route: AnyRoute,
  predecessors: Predecessors,
  policies: () => readonly TricksterTrafficPolicy[],
): boolean {
  if (predecessors.size === 0) return false;
  const matches = matchesOf(route);
  const current = lazy(policies);
  const takesOver =
    matches.some(({ requests }) => predecessors.has(requests)) ||
    matches.every(({ destination }) => predecessors.has(destination));
  return (
    takesOver &&
    matches.every((match) => {
      const lost = predecessors.get(match.requests) ?? predecessors.get(match.destination);
      const had = lost ? controlsOf(lost.match, policiesIn(lost.policies, route.metadata.namespace)) : [];
      return new Set(had).isSubsetOf(new Set(controlsOf(match, current())));
    })
  );
}

/** Whether a new policy takes the place of a deleted one. */
export function supersedes(next: TricksterTrafficPolicy, deleted: TricksterTrafficPolicy): boolean {
  const had = new Set(fieldsOf(deleted));
  return had.size > 0 && targetsOf(next) === targetsOf(deleted) && had.isSubsetOf(new Set(fieldsOf(next)));
}

export const targetsOf = perObject(({ spec }: TricksterTrafficPolicy) =>
  JSON.stringify([spec.targetRefs, spec.targetSelectors]),
);

export function policiesIn(policies: Policies, namespace: string): readonly TricksterTrafficPolicy[] {
  return byNamespace(policies).get(namespace) ?? [];
}

const byNamespace = perObject((policies: Policies) =>
  Map.groupBy(policies.values(), ({ metadata }) => metadata.namespace),
);

function controlsOf(
  { route, ruleName }: Match,
  policies: readonly TricksterTrafficPolicy[],
): readonly string[] {
  const { name, labels = {} } = route.metadata;
  const appliesTo = ({ spec: { targetRefs = [], targetSelectors = [] } }: TricksterTrafficPolicy): boolean =>
    targetRefs.some(
      (ref) => ref.kind === route.kind && ref.name === name && (ref.sectionName ?? ruleName) === ruleName,
    ) || targetSelectors.some((selector) => selector.kind === route.kind && selects(selector, labels));
  return policies.filter(appliesTo).flatMap(fieldsOf);
}

function fieldsOf(policy: TricksterTrafficPolicy): readonly string[] {
  return restrictsAccess(policy) ? ACCESS_CONTROL_FIELDS.filter((field) => field in policy.spec) : [];
}

/** The paths of an Ingress change their form when it is converted, so it has one match for each host. */
const matchesOf = perObject((route: Route): readonly Match[] => {
  const { namespace } = route.metadata;
  if (route.kind === 'Ingress')
    return (route.spec.rules ?? [{}]).map(({ host = '' }) => ({
      route,
      ruleName: undefined,
      requests: `${namespace} ${host}`,
      destination: `${keyOf(route)} ${host}`,
    }));
  const { spec } = route;
  const hostnames = 'hostnames' in spec && spec.hostnames.length > 0 ? spec.hostnames : [''];
  const rules: readonly Rule[] = spec.rules ?? [];
  return rules.flatMap(({ name: ruleName, matches = [], backendRefs }) =>
    hostnames.flatMap((hostname) =>
      (matches.length > 0 ? matches : [{}]).map((match) => {
        const requests = `${namespace} ${hostname} ${JSON.stringify([route.kind, spec.parentRefs, match])}`;
        return { route, ruleName, requests, destination: requests + JSON.stringify(backendRefs ?? []) };
      }),
    ),
  );
});

interface Rule {
  readonly name?: string;
  readonly matches?: readonly object[];
  readonly backendRefs?: readonly object[];
}

/** The `requests` of an Ingress with the same host. */
function hostOf({ requests }: Match): string {
  return requests.split(' ', 2).join(' ');
}
