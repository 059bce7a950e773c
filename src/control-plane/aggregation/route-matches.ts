/** Lists the matches of a route as it is written, and finds those that can receive the same request. */
import { decodedPath } from '../../shared/formats/http/path-readings.js';
import { literalStartOf } from '../../shared/formats/regex/pattern-structure.js';
import { appendTo } from '../../shared/util/collections/collections.js';
import { perObject } from '../../shared/util/lazy.js';
import type { GrpcMethodMatch } from '../apis/gateway/grpc-route.js';
import { requiredPoliciesOf } from '../apis/ingress/required-policies-annotation.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { hostnameChain } from '../graph/references/hostname.js';

/** One match of a rule, for one parent and hostname. */
export interface RouteMatch {
  readonly route: AnyRoute;
  readonly ruleName: string | undefined;
  /** `HTTP`, which includes gRPC, or the kind of any other route. */
  readonly protocol: string;
  readonly hostname: string;
  /** The text with which each of its paths begins, decoded, in lower case and with a final slash. `?` ends an exact path. */
  readonly pathStart: string;
  /** The parent, the hostname and the match. */
  readonly key: string;
  /** The key, and everything else of the rule except its name. */
  readonly signature: string;
}

interface Match {
  readonly path?: { readonly type: unknown; readonly value: string };
  readonly method?: string | GrpcMethodMatch;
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
      const pathStart = pathStartOf(match);
      return parents.flatMap((parent) =>
        hostnames.map((hostname) => {
          const key = JSON.stringify([kind, parent, hostname, match]);
          return { route, ruleName, protocol, hostname, pathStart, key, signature: key + behavior };
        }),
      );
    });
  });
});

function orDefault<T>(items: readonly T[], fallback: T): readonly T[] {
  return items.length > 0 ? items : [fallback];
}

function pathStartOf({ path, method }: Match): string {
  const directory = (text: string): string => text.toLowerCase().replace(/\/?$/, '/');
  if (typeof method === 'object' && 'service' in method && method.type === 'Exact')
    return directory(`/${method.service}/${method.method ?? ''}`);
  if (!path) return '';
  if (path.type === 'RegularExpression') return decodedPath(literalStartOf(path.value, true)).toLowerCase();
  return directory(decodedPath(path.value)) + (path.type === 'Exact' ? '?' : '');
}

/**
 * Returns a test for whether a match overlaps one of these: one hostname covers the other, and one path is a prefix of the
 * other. Parents are not compared, because different ones can share a listener.
 */
export function overlapTest(matches: readonly RouteMatch[]): (match: RouteMatch) => boolean {
  const byHostname = Map.groupBy(matches, ({ hostname }) => hostname);
  const byWildcard = new Map<string, RouteMatch[]>();
  for (const match of matches)
    for (const wildcard of hostnameChain(match.hostname).slice(1)) appendTo(byWildcard, wildcard, match);
  return ({ protocol, hostname, pathStart }) => {
    const sharesPath = (other: RouteMatch): boolean =>
      other.protocol === protocol &&
      (other.pathStart.startsWith(pathStart) || pathStart.startsWith(other.pathStart));
    const groups = [byWildcard.get(hostname), ...hostnameChain(hostname).map((one) => byHostname.get(one))];
    return groups.some((group) => group?.some(sharesPath));
  };
}
