/**
 * Finds the other rules whose guards a request must pass.
 *
 * Many backends take `/Admin/` for `/admin`, so these are the rules that it matches without regard to case or a final slash,
 * and that are more specific than its own. A rule for `/.*\.php` does not mean to open `/admin`, so they are also the rules
 * whose path its own regular expression covers without naming it.
 */
import { comparePatterns } from '../../../shared/formats/http/location-pattern.js';
import { foldCase } from '../../../shared/formats/http/path-readings.js';
import {
  forOtherSpellings,
  guardNamesOf,
  redirectingSnippetsOf,
  withoutLimits,
} from '../../../shared/ir/borrow-guards.js';
import type { HttpRule } from '../../../shared/ir/http.js';
import { lazy } from '../../../shared/util/lazy.js';
import type { RequestHead } from '../exchange/message/heads.js';
import { type Candidate, matchesDecodedPath, mayGuard } from './candidate.js';
import { byPath, firstOf, type Leaf, longestFirst, pathOf } from './leaf.js';
import { isExpression, namesPath } from './names-path.js';
import { compilePatternSet } from './pattern.js';
import { PrefixSet } from './prefix-set.js';

type Candidates<R> = readonly Candidate<R>[];

interface SimilarMatches<R> {
  /** The matches whose guards apply. `source.rule` has only those guards. */
  readonly guards: Candidate<R>[];
  /** The matches whose guards do not apply, because a regular expression is an exception to them. */
  readonly exceptions: Candidate<R>[];
}

/** The rules of a host whose guards differ. */
export class SimilarPaths<R> {
  readonly #groups: () => readonly FoldedTable<R>[];

  private constructor(groups: readonly Candidates<R>[], stricter: ReadonlySet<HttpRule>) {
    // Compiled on demand, because many hosts get no request from one revision to the next.
    this.#groups = lazy(() => groups.map((candidates) => new FoldedTable(candidates, stricter)));
  }

  /**
   * Returns undefined if no rule has a guard that another lacks.
   *
   * @param groups each group is matched only if those before it have no match.
   */
  static of<R>(groups: readonly Candidates<R>[]): SimilarPaths<R> | undefined {
    const rules = [...new Set(groups.flat().map(({ source }) => source.rule))];
    const guarding = rules.filter(mayGuard);
    if (guarding.length === 0 || rules.length === 1) return undefined;
    const common = rules
      .map(guardNamesOf)
      .reduce((shared, own) => shared.filter((guard) => own.includes(guard)));
    const stricter = guarding.filter((rule) => addsProtection(rule, common));
    return stricter.length > 0 ? new SimilarPaths(groups, new Set(stricter)) : undefined;
  }

  /** @param own the match that routes the request. */
  match(request: RequestHead, own: Candidate<R> | undefined): SimilarMatches<R> {
    const found: SimilarMatches<R> = { guards: [], exceptions: [] };
    for (const group of this.#groups()) {
      group.collect(request, own, found);
      if (own && group.has(own)) break;
    }
    return found;
  }
}

/** A redirect, by a filter or a snippet, protects its paths only if it leads to their HTTPS form, where a login may apply. */
function movesContent(rule: HttpRule): boolean {
  return redirectingSnippetsOf(rule).length > 0 || hasMovingFilter(rule);
}

/** Whether a rule has a guard besides the `common` ones of its host, and besides a redirect that moves content. */
function addsProtection(rule: HttpRule, common: readonly string[]): boolean {
  const ignored = [...common, ...redirectingSnippetsOf(rule)];
  return !hasMovingFilter(rule) && guardNamesOf(rule).some((guard) => !ignored.includes(guard));
}

function hasMovingFilter({ filters }: HttpRule): boolean {
  return filters.some(
    (one) =>
      one.type === 'redirect' &&
      (one.path !== undefined || one.hostname !== undefined || one.scheme !== 'https'),
  );
}

function respondsDirectly({ source: { rule } }: Candidate<unknown>): boolean {
  return rule.steps?.some((step) => step.type === 'control' && step.role === 'responder') === true;
}

const NAMED_CAPITALS = /\[\[:upper:\]\]|\\p\{Lu\}/;

/** Whether a pattern has a character class with upper-case letters and no lower-case ones. */
function hasClassOfCapitals(pattern: string): boolean {
  if (NAMED_CAPITALS.test(pattern)) return true;
  return pattern.split(']').some((part) => {
    const afterLowerCase = part.slice(part.lastIndexOf('a-z') + 1);
    const opening = afterLowerCase.search(/\[(?!\^)/);
    return opening >= 0 && afterLowerCase.includes('A-Z', opening);
  });
}

function blocksCapitals(candidate: Candidate<unknown>): boolean {
  return respondsDirectly(candidate) && hasClassOfCapitals(candidate.source.match.path.value);
}

/** The leaves whose paths are equal without regard to case. */
type FoldedLeaves<R> = readonly [folded: string, leaves: readonly Leaf<R>[]];

/** Like a `PathTable`, but it finds every match, without regard to case or a final slash. */
class FoldedTable<R> {
  readonly #candidates: ReadonlySet<Candidate<R>>;
  readonly #stricter: ReadonlySet<HttpRule>;
  readonly #exact: ReadonlyMap<string, readonly Leaf<R>[]>;
  /** Only those of stricter rules. */
  readonly #patterns: PatternMatcher<R> | undefined;
  readonly #patternsAsWritten: () => PatternMatcher<R>;
  readonly #prefixes: PrefixSet;
  /** By position in the prefixes. */
  readonly #prefixLeaves: readonly FoldedLeaves<R>[];
  readonly #texts: readonly FoldedLeaves<R>[];

  constructor(candidates: Candidates<R>, stricter: ReadonlySet<HttpRule>) {
    const {
      exact = [],
      regex = [],
      prefix = [],
      text = [],
    } = Object.groupBy(candidates, ({ source: { match } }) => (match.path.isText ? 'text' : match.path.type));
    this.#candidates = new Set(candidates);
    this.#stricter = stricter;
    this.#exact = new Map(foldedLeaves(exact, (path) => withoutFinalSlash(foldCase(path))));
    const patterns = [...byPath(regex)].sort(([a], [b]) => comparePatterns(a, b));
    const guarded = patterns
      .filter(([, leaf]) => [leaf].flat().some(({ source }) => stricter.has(source.rule)))
      .map(([source, leaf]) => [`(?i:${source})`, leaf] as const);
    this.#patterns = guarded.length > 0 ? patternMatcher(guarded) : undefined;
    this.#patternsAsWritten = lazy(() => patternMatcher(patterns));
    this.#prefixLeaves = foldedLeaves(prefix, foldCase);
    this.#prefixes = new PrefixSet(this.#prefixLeaves.map(([path]) => path));
    this.#texts = foldedLeaves(text, foldCase);
  }

  has(candidate: Candidate<R>): boolean {
    return this.#candidates.has(candidate);
  }

  collect(request: RequestHead, own: Candidate<R> | undefined, found: SimilarMatches<R>): void {
    // Every rule of a more specific hostname is more specific than the request's own.
    const rival = own && this.has(own) ? own : undefined;
    if (rival?.source.match.path.type === 'exact') return;
    const folded = foldCase(pathOf(request));
    const patterns = this.#patterns ? foldedMatches(this.#patterns, request) : [];
    const closer = this.#exactMatches(request, folded);
    if (rival && isPattern(rival)) {
      closer.push(...patterns.filter((one) => valueOf(one).length > valueOf(rival).length));
      const shorter = patterns.filter((one) => valueOf(one).length <= valueOf(rival).length);
      this.#collectCovered(request, rival, [...shorter, ...this.#prefixMatches(request, folded, -1)], found);
    } else {
      const toBeat = rival ? foldCase(valueOf(rival)).length : -1;
      closer.push(...patterns, ...this.#prefixMatches(request, folded, toBeat));
    }
    for (const one of closer) {
      const rule = forOtherSpellings(one.source.rule);
      if (this.#addsGuard(one, own, rule)) found.guards.push(withRule(one, rule));
    }
  }

  /**
   * Follows the matches that the regular expression `own` takes precedence over, in the order in which they would route the
   * request. Each applies unless an earlier one is an exception to it, as an open `/admin/public` is to `/admin`.
   */
  #collectCovered(
    request: RequestHead,
    own: Candidate<R>,
    covered: Candidates<R>,
    found: SimilarMatches<R>,
  ): void {
    const protects = (one: Candidate<R>): boolean =>
      this.#addsGuard(one, own, withoutLimits(one.source.rule));
    if (!covered.some((one) => !followNginx(own, one) && protects(one))) return;
    const path = pathOf(request);
    const asWritten = this.#patternsAsWritten()(path, request);
    const patterns = [...new Set([...asWritten, ...covered.filter(isPattern)])]
      .filter((one) => one !== own)
      .sort((a, b) => comparePatterns(valueOf(a), valueOf(b)));
    const earlier = [own];
    for (const one of [...patterns, ...covered.filter((other) => !isPattern(other))]) {
      if (protects(one)) {
        if (earlier.some((exception) => isException(exception, one, path))) {
          found.exceptions.push(one);
          continue;
        }
        found.guards.push(withRule(one, withoutLimits(one.source.rule)));
      }
      if (asWritten.includes(one) && !movesContent(one.source.rule)) earlier.push(one);
      else if (!isPattern(one) && path.startsWith(valueOf(one))) return;
    }
  }

  /** @param guarded the rule of `other`, or the part of it that would apply. */
  #addsGuard(other: Candidate<R>, own: Candidate<R> | undefined, guarded: HttpRule): boolean {
    if (!this.#stricter.has(other.source.rule)) return false;
    const passed = own ? guardNamesOf(own.source.rule) : [];
    return guardNamesOf(guarded).some((guard) => !passed.includes(guard));
  }

  #exactMatches(request: RequestHead, folded: string): Candidate<R>[] {
    return this.#exact.size > 0 ? firstOfEach(this.#exact.get(withoutFinalSlash(folded)) ?? [], request) : [];
  }

  /** Longest first. Of prefixes that differ only in case, the one that matches as written hides the others. */
  #prefixMatches(request: RequestHead, folded: string, toBeat: number): Candidates<R> {
    const found: Candidate<R>[] = [];
    for (const [prefix, leaves] of this.#prefixesOf(folded)) {
      if (prefix.length <= toBeat) break;
      const matches = firstOfEach(leaves, request);
      const asWritten = matches.find((one) => request.path.startsWith(valueOf(one)));
      found.push(...(asWritten ? [asWritten] : matches));
    }
    return found;
  }

  /** Longest first. */
  #prefixesOf(folded: string): readonly FoldedLeaves<R>[] {
    const matching = this.#texts.filter(([text]) => `${folded}/`.startsWith(text));
    const hasTexts = matching.length > 0;
    for (let at = this.#prefixes.longest(folded); at >= 0; at = this.#prefixes.shorter(at)) {
      const leaves = this.#prefixLeaves[at];
      if (leaves) matching.push(leaves);
    }
    return hasTexts ? matching.sort(longestFirst) : matching;
  }
}

/** In nginx, a regular expression replaces the other locations. */
export function followNginx(pattern: Candidate<unknown>, other: Candidate<unknown>): boolean {
  return matchesDecodedPath(pattern) && matchesDecodedPath(other);
}

function isException(pattern: Candidate<unknown>, other: Candidate<unknown>, path: string): boolean {
  if (followNginx(pattern, other)) return true;
  const { rule, match } = pattern.source;
  return (
    rule.matches.every(({ method }) => method === 'OPTIONS') ||
    namesPath(match.path, other.source.match.path, path)
  );
}

function withRule<R>(match: Candidate<R>, rule: HttpRule): Candidate<R> {
  return rule === match.source.rule ? match : { ...match, source: { ...match.source, rule } };
}

function isPattern({ source: { match } }: Candidate<unknown>): boolean {
  return isExpression(match.path);
}

function valueOf({ source }: Candidate<unknown>): string {
  return source.match.path.value;
}

/** Returns the matches for a spelling of the request's path. */
type PatternMatcher<R> = (path: string, request: RequestHead) => Candidates<R>;

function patternMatcher<R>(leaves: readonly (readonly [source: string, leaf: Leaf<R>])[]): PatternMatcher<R> {
  const patterns = compilePatternSet(leaves.map(([source]) => source));
  return (path, request) =>
    patterns.matching(path).flatMap((position) => firstOf(leaves[position]?.[1], request) ?? []);
}

/**
 * A direct response for any directory, or for `[A-Z]`, blocks one spelling in order to serve the other. So it covers a
 * path without the slash only if it singles out that name, and no path without capitals if it asks for one.
 */
function foldedMatches<R>(matcher: PatternMatcher<R>, request: RequestHead): Candidates<R> {
  const path = pathOf(request);
  const blocksAnyName = (one: Candidate<R>): boolean =>
    respondsDirectly(one) && matcher(`${path}x/`, request).includes(one);
  const toggled = path.endsWith('/')
    ? matcher(path.slice(0, -1), request)
    : matcher(`${path}/`, request).filter((one) => !blocksAnyName(one));
  return [...matcher(path, request), ...toggled].filter((one) => !blocksCapitals(one) || /[A-Z]/.test(path));
}

function firstOfEach<R>(leaves: readonly Leaf<R>[], request: RequestHead): Candidate<R>[] {
  return leaves.flatMap((leaf) => firstOf(leaf, request) ?? []);
}

/** Longest first. */
function foldedLeaves<R>(
  candidates: Candidates<R>,
  fold: (path: string) => string,
): readonly FoldedLeaves<R>[] {
  const groups = Map.groupBy(byPath(candidates), ([path]) => fold(path));
  return [...groups]
    .map(([folded, paths]): FoldedLeaves<R> => [folded, paths.map(([, leaf]) => leaf)])
    .sort(longestFirst);
}

function withoutFinalSlash(path: string): string {
  return path.endsWith('/') ? path.slice(0, -1) : path;
}
