/** Lists the matches of a route as it is written, and finds those that can receive the same request. */
import { perObject } from '../../shared/util/lazy.js';
import { requiredPoliciesOf } from '../apis/ingress/required-policies-annotation.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { hostnameChain } from '../graph/references/hostname.js';

/** One match of a rule, for one parent and hostname. */
export interface RouteMatch {
  readonly route: AnyRoute;
  readonly ruleName: string | undefined;
  readonly hostname: string;
  /** The segments with which each of its paths begins, in lower case. */
  readonly segments: readonly string[];
  /** The parent, the hostname and the match. */
  readonly key: string;
  /** The key, and everything else of the rule except its name. */
  readonly signature: string;
}

interface Match {
  readonly path?: { readonly type: unknown; readonly value: string };
  readonly method?: unknown;
}

interface Rule {
  readonly name?: string;
  readonly matches?: readonly Match[];
}

export const matchesOf = perObject((route: AnyRoute): readonly RouteMatch[] => {
  const { kind, spec } = route;
  const hostnames = orDefault('hostnames' in spec ? spec.hostnames : [], '');
  const parents = orDefault<object>(spec.parentRefs ?? [], {});
  const requiresPolicy = requiredPoliciesOf(route.metadata) !== undefined;
  const others = { ...spec, parentRefs: undefined, hostnames: undefined, rules: undefined };
  const rules: readonly Rule[] = spec.rules ?? [];
  return rules.flatMap(({ name: ruleName, matches = [], ...rest }) => {
    const behavior = JSON.stringify([requiresPolicy, others, rest]);
    return orDefault(matches, {}).flatMap((match) => {
      const segments = segmentsOf(match);
      return parents.flatMap((parent) =>
        hostnames.map((hostname) => {
          const key = JSON.stringify([kind, parent, hostname, match]);
          return { route, ruleName, hostname, segments, key, signature: key + behavior };
        }),
      );
    });
  });
});

function orDefault<T>(items: readonly T[], fallback: T): readonly T[] {
  return items.length > 0 ? items : [fallback];
}

/** A regular expression counts as matching every path. */
function segmentsOf({ path }: Match): readonly string[] {
  if (!path || path.type === 'RegularExpression') return [];
  return path.value.toLowerCase().split('/').filter(Boolean);
}

/**
 * Returns a test for whether a match overlaps one of these: one hostname covers the other, and one path is a prefix of the
 * other. Parents are not compared, because different ones can share a listener.
 */
export function overlapTest(matches: readonly RouteMatch[]): (match: RouteMatch) => boolean {
  const pathsByHost = new PrefixTree<PrefixTree<true>>();
  for (const { hostname, segments } of matches)
    pathsByHost.add(hostnameChain(hostname).toReversed(), () => new PrefixTree()).add(segments, () => true);
  return ({ hostname, segments }) =>
    pathsByHost
      .overlapping(hostnameChain(hostname).toReversed())
      .some((paths) => paths.overlapping(segments).some(Boolean));
}

class PrefixTree<T> {
  readonly #children = new Map<string, PrefixTree<T>>();
  #value: T | undefined;

  add([first, ...rest]: readonly string[], create: () => T): T {
    if (first === undefined) return (this.#value ??= create());
    return this.#children.getOrInsertComputed(first, () => new PrefixTree()).add(rest, create);
  }

  /** Yields the values whose keys are a prefix of this key, or begin with it. */
  *overlapping([first, ...rest]: readonly string[]): Generator<T> {
    if (this.#value !== undefined) yield this.#value;
    if (first === undefined) for (const child of this.#children.values()) yield* child.overlapping([]);
    else yield* this.#children.get(first)?.overlapping(rest) ?? [];
  }
}
