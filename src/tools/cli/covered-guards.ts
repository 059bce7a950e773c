/** Reports where a regular expression takes paths of a protected rule, and serves them without its guards or gives them 400. */
import type { FileProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { locate } from '../../control-plane/files/tracked-object.js';
import { routeId } from '../../operations/diagnostics/object-ids.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { type PatternOverlap, patternOverlaps } from '../diff/pattern-overlaps.js';

export function coveredGuards(
  { objects, cluster }: FilesState,
  configuration: ProxyConfiguration,
): readonly FileProblem[] {
  const problems = new Map<string, FileProblem>();
  for (const overlap of patternOverlaps(configuration, cluster.Service)) {
    const { outcome, pattern, guarded } = overlap;
    const id = routeId(guarded.route.key);
    const tracked = objects.get(id);
    const path = id.startsWith('Ingress/') ? 'spec' : `spec.rules[${guarded.rule.index}]`;
    const key = [
      outcome,
      id,
      path,
      guarded.match.path.value,
      routeId(pattern.route.key),
      pattern.match.path.value,
    ].join();
    if (!tracked || problems.has(key)) continue;
    const severity = outcome === 'refused' ? 'warning' : 'note';
    problems.set(key, { severity, ...locate(tracked, path), path, message: describe(overlap) });
  }
  return [...problems.values()];
}

function describe({ outcome, pattern, guarded, example }: PatternOverlap): string {
  const path = guarded.match.path.value;
  const expression = `the regular expression ${pattern.match.path.value} of ${routeId(pattern.route.key)}`;
  return outcome === 'refused'
    ? `changes requests before it authorizes them, so paths under ${path} that ${expression} takes get 400. List ExternalAuth or the TricksterFilter first, or add a longer expression that names the path`
    : `does not protect ${pattern.match.method === 'OPTIONS' ? 'OPTIONS requests for ' : ''}paths such as ${example}, because ${expression} is an exception to ${path}. If that is not intended, give that rule the same access controls`;
}
