/**
 * Gives the matches of one host the order of Traefik's priorities. The gateway tries exact paths, then patterns from the
 * longest, then prefixes. Where that order differs, a match becomes a pattern that is longer than those it outranks.
 */

import { isPattern, type Match, PADDING, precedes } from '../precedence.js';
import { compileUsable, type Paths } from './selector.js';

export interface Candidate {
  readonly match: Match;
  readonly paths: Paths;
}

/** Two candidates count as overlapping unless they are known not to. */
export function mayOverlap(a: Candidate, b: Candidate): boolean {
  if ((a.match.method ?? b.match.method) !== (b.match.method ?? a.match.method)) return false;
  if (a.paths.type === 'exact') return b.paths.has(a.paths.start);
  if (b.paths.type === 'exact') return a.paths.has(b.paths.start);
  return a.paths.start.startsWith(b.paths.start) || b.paths.start.startsWith(a.paths.start);
}

/** Whether `outer` is known to match every request of `inner`. */
export function covers(outer: Candidate, inner: Candidate): boolean {
  const { type, start, pattern } = outer.paths;
  const hasPaths =
    pattern === inner.paths.pattern ||
    (inner.paths.type === 'exact'
      ? outer.paths.has(inner.paths.start)
      : type === 'prefix' && (start === '/' || inner.paths.start.startsWith(start)));
  return (
    hasPaths &&
    (['method', 'headers', 'queryParams'] as const).every(
      (key) =>
        outer.match[key] === undefined ||
        JSON.stringify(outer.match[key]) === JSON.stringify(inner.match[key]),
    )
  );
}

/**
 * `candidates` start with the highest priority. Returns their matches, and the candidates that still take requests from
 * an earlier one, because its pattern would get too long.
 */
export function inOrder<C extends Candidate>(
  candidates: readonly C[],
): { readonly matches: ReadonlyMap<C, Match>; readonly misordered: ReadonlySet<C> } {
  const matches = new Map<C, Match>();
  const misordered = new Set<C>();
  const current = (one: C): Match => matches.get(one) ?? one.match;
  const withPattern = ({ match }: C, value: string): Match => ({
    ...match,
    path: { type: 'RegularExpression', value },
  });
  // No pattern outranks an exact path, so an exact path that has to lose becomes a pattern first.
  for (const [index, one] of candidates.entries()) {
    const takesFrom = (higher: C): boolean =>
      mayOverlap(higher, one) && !precedes(current(higher), one.match);
    if (one.paths.type === 'exact' && candidates.slice(0, index).some(takesFrom))
      matches.set(one, withPattern(one, one.paths.pattern));
  }
  for (const [index, one] of [...candidates.entries()].reverse()) {
    const lower = candidates.slice(index + 1).filter((other) => mayOverlap(one, other));
    const ahead = lower.filter((other) => !precedes(current(one), current(other)));
    if (ahead.length === 0) continue;
    const lengths = lower.map(current).map((match) => (isPattern(match) ? match.path.value.length : 0));
    const missing = Math.max(...lengths) + 1 - one.paths.pattern.length;
    const pattern = one.paths.pattern + PADDING.repeat(Math.max(0, Math.ceil(missing / PADDING.length)));
    if (compileUsable(pattern)) matches.set(one, withPattern(one, pattern));
    else for (const other of ahead) misordered.add(other);
  }
  return { matches: new Map(candidates.map((one) => [one, current(one)])), misordered };
}
