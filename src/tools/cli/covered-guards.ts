/** Reports where a rule takes paths of a protected rule, and serves them without some of its guards or gives them 400. */
import type { FileProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { locate } from '../../control-plane/files/tracked-object.js';
import { routeId } from '../../operations/diagnostics/object-ids.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { type PatternOverlap, patternOverlaps } from '../diff/pattern-overlaps.js';
import { GuardLosses } from './guard-losses.js';

export function coveredGuards(
  { objects, cluster }: FilesState,
  configuration: ProxyConfiguration,
): readonly FileProblem[] {
  const problems = new Map<string, FileProblem>();
  const losses = new GuardLosses(configuration.accessControls);
  for (const overlap of patternOverlaps(configuration, cluster.Service, (rule) =>
    losses.concernsSpellings(rule),
  )) {
    const { outcome, own, guarded } = overlap;
    const id = routeId(guarded.route.key);
    const tracked = objects.get(id);
    const path = id.startsWith('Ingress/') ? 'spec' : `spec.rules[${guarded.rule.index}]`;
    const isPartial = outcome === 'covered' || outcome === 'spelling';
    const subject = isPartial
      ? [guarded.rule.index, own.rule.index]
      : [outcome, path, guarded.match.path.value, own.match.path.value];
    const key = [id, routeId(own.route.key), ...subject].join();
    if (!tracked || problems.has(key)) continue;
    const message = isPartial ? describeLosses(overlap, losses.of(overlap)) : describe(overlap);
    const severity = outcome === 'refused' ? 'warning' : 'note';
    if (message !== undefined) problems.set(key, { severity, ...locate(tracked, path), path, message });
  }
  return [...problems.values()];
}

function describe({ outcome, own, guarded, example }: PatternOverlap): string {
  const path = guarded.match.path.value;
  const expression = `the regular expression ${own.match.path.value} of ${routeId(own.route.key)}`;
  return outcome === 'refused'
    ? `changes requests before it authorizes them, so paths under ${path} that ${expression} takes get 400. List ExternalAuth or the TricksterFilter first, or give those paths their own rule, with a longer regular expression that starts with ${path}`
    : `does not protect ${own.match.method === 'OPTIONS' ? 'OPTIONS requests for ' : ''}paths such as ${example}, because ${expression} is an exception to ${path}. If that is not intended, give that rule the same access controls`;
}

function describeLosses({ own, example }: PatternOverlap, losses: readonly string[]): string | undefined {
  if (losses.length === 0) return undefined;
  const rule = `the rule for ${own.match.path.value || '/'} of ${routeId(own.route.key)}`;
  return `does not apply its ${new Intl.ListFormat('en').format(losses)} to paths such as ${example}, which ${rule} serves. If that is not intended, give that rule the same policy or filter`;
}
