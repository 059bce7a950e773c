/**
 * Finds where a regular expression takes requests from a rule with other guards, without starting with that rule's path.
 * The examples are guessed from samples of the expression, and the engine's own tables decide about each.
 */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { FieldList } from '../../engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../engine/pipeline/exchange/message/heads.js';
import { type Candidate, mayGuard } from '../../engine/pipeline/routing/candidate.js';
import { neverForwards } from '../../engine/pipeline/routing/guard-readings.js';
import { protectedPathOf, startsWithPathOf } from '../../engine/pipeline/routing/names-path.js';
import { PathTable } from '../../engine/pipeline/routing/path-table.js';
import { compilePattern } from '../../engine/pipeline/routing/pattern.js';
import { followNginx, SimilarPaths } from '../../engine/pipeline/routing/similar-paths.js';
import type { HttpRule } from '../../shared/ir/http.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { lazy } from '../../shared/util/lazy.js';
import { endsOf, samplesUpTo } from './probes.js';
import { Side } from './side.js';

const MAX_SAMPLES = 32;

type Match = Candidate<HttpRule>;

export interface PatternOverlap {
  /** `exception`: the guards do not apply. `refused`: they cannot apply, so requests get 400. */
  readonly outcome: 'exception' | 'refused';
  readonly pattern: Match['source'];
  readonly guarded: Match['source'];
  readonly example: string;
}

export function patternOverlaps(
  configuration: ProxyConfiguration,
  services: ClusterSnapshot['Service'],
): readonly PatternOverlap[] {
  const side = lazy(() => new Side(configuration, services));
  const rulesOf = new Map(configuration.routes.map(({ key, rules }) => [key, rules]));
  const hosts = new Map(configuration.virtualHosts.map((host) => [host.routes.join(), host]));
  return [...hosts.values()].flatMap((host) => {
    const rules = host.routes.flatMap((key) => rulesOf.get(key) ?? []);
    const hasPattern = rules.some(({ matches }) => matches.some(({ path }) => path.type === 'regex'));
    return hasPattern && rules.some(mayGuard) ? overlapsOf(side().candidatesOf(host), side()) : [];
  });
}

function overlapsOf(matches: readonly Match[], side: Side): readonly PatternOverlap[] {
  const similar = SimilarPaths.of([matches]);
  if (!similar) return [];
  const table = new PathTable(matches);
  return matches
    .filter(({ pattern, rule }) => pattern && !neverForwards(rule))
    .flatMap((own) =>
      examplesOf(own, matches).flatMap((request) => {
        const routed = table.match(request);
        // An example has no headers or query, so it cannot meet such conditions of the expression.
        if (routed !== own && own.predicate?.(request) !== false) return [];
        const { guards, exceptions } = similar.match(request, own);
        const overlap = (outcome: PatternOverlap['outcome'], { source }: Match): PatternOverlap => ({
          outcome,
          pattern: own.source,
          guarded: source,
          example: request.path,
        });
        return [
          ...exceptions.filter((one) => isImplicit(own, one)).map((one) => overlap('exception', one)),
          ...guards
            .filter(({ source: { rule } }) => !neverForwards(rule) && !side.withGuardsOf(own.rule, [rule]))
            .map((one) => overlap('refused', one)),
        ];
      }),
    );
}

/** Whether a reader could miss that the expression is an exception. */
function isImplicit(pattern: Match, other: Match): boolean {
  return (
    !followNginx(pattern, other) && !startsWithPathOf(pattern.source.match.path, other.source.match.path)
  );
}

/** Requests that match the expression `own`, below the path of each other match. */
function examplesOf(own: Match, matches: readonly Match[]): readonly PlainRequestHead[] {
  const { path: pattern, method } = own.source.match;
  const start = protectedPathOf(pattern).toLowerCase();
  const regex = lazy(() => compilePattern(pattern.value));
  const ends = lazy(() => [...new Set(samplesUpTo(MAX_SAMPLES, pattern.value).flatMap(endsOf))]);
  return matches.flatMap((other) => {
    const { match } = other.source;
    const base = protectedPathOf(match.path);
    if (match.path.type === 'exact' || !base.toLowerCase().startsWith(start) || !isImplicit(own, other))
      return [];
    return ends()
      .filter((end) => regex().test(base + end))
      .map(
        (end) =>
          new PlainRequestHead({
            method: method ?? match.method ?? 'GET',
            scheme: 'http',
            authority: '',
            path: base + end,
            fields: new FieldList(),
          }),
      );
  });
}
