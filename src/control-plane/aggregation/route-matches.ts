/** Lists the matches of a route as it is written, and finds those that can receive the same request. */
import { literalStartOf } from '../../shared/formats/regex/pattern-structure.js';
import { perObject } from '../../shared/util/lazy.js';
import type { GrpcMethodMatch } from '../apis/gateway/grpc-route.js';
import { requiredPoliciesOf } from '../apis/ingress/required-policies-annotation.js';
import type { UnsupportedValue } from '../apis/unsupported-value.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { hostnameChain } from '../graph/references/hostname.js';

/** One match of a rule, for one parent and hostname. */
export interface RouteMatch {
  readonly route: AnyRoute;
  readonly ruleName: string | undefined;
  /** `HTTP`, which includes gRPC, or the kind of any other route. */
  readonly protocol: string;
  readonly hostname: string;
  /** The segments with which each of its paths begins, in lower case. An empty one ends an exact path. */
  readonly segments: readonly string[];
  /** The parent, the hostname and the match. */
  readonly key: string;
  /** The key, and everything else of the rule except its name. */
  readonly signature: string;
}

interface Match {
  readonly path?: { readonly type: unknown; readonly value: string };
  readonly method?: string | UnsupportedValue | GrpcMethodMatch;
}

interface Rule {
  readonly name?: string;
  readonly matches?: readonly Match[];
}

export const matchesOf = perObject((route: AnyRoute): readonly RouteMatch[] => {
  const { kind, spec } = route;
  const protocol = kind === 'HTTPRoute' || kind === 'GRPCRoute' ? 'HTTP' : kind;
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
          return { route, ruleName, protocol, hostname, segments, key, signature: key + behavior };
        }),
      );
    });
  });
});

function orDefault<T>(items: readonly T[], fallback: T): readonly T[] {
  return items.length > 0 ? items : [fallback];
}

function segmentsOf({ path, method }: Match): readonly string[] {
  const split = (text: string): readonly string[] => text.toLowerCase().split('/');
  if (typeof method === 'object' && 'service' in method && method.type === 'Exact')
    return split(method.service);
  if (!path) return [];
  // The last segment of an expression's literal start may be incomplete.
  if (path.type === 'RegularExpression')
    return split(literalStartOf(path.value, true)).slice(0, -1).filter(Boolean);
  return [...split(path.value).filter(Boolean), ...(path.type === 'Exact' ? [''] : [])];
}

/**
 * Returns a test for whether a match overlaps one of these: one hostname covers the other, and one path is a prefix of the
 * other. Parents are not compared, because different ones can share a listener.
 */
export function overlapTest(matches: readonly RouteMatch[]): (match: RouteMatch) => boolean {
  const pathsByHost = new PrefixTree<PrefixTree<true>>();
  const hostOf = ({ protocol, hostname }: RouteMatch): readonly string[] => [
    protocol,
    ...hostnameChain(hostname).toReversed(),
  ];
  for (const match of matches)
    pathsByHost.add(hostOf(match), () => new PrefixTree()).add(match.segments, () => true);
  return (match) =>
    pathsByHost.overlapping(hostOf(match)).some((paths) => paths.overlapping(match.segments).some(Boolean));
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
