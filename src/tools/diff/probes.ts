/**
 * Probes: a finite set of requests that stands for all requests to a host.
 *
 * Paths that satisfy the same path matches are routed alike, so one path stands for each such class. The other conditions
 * only require things to be present. So if any request is won by match A before and by match B after, then so is the
 * smallest request that satisfies A and B, and probing each pair of matches is enough. Regular expressions are sampled.
 */
import { compilePattern } from '../../engine/pipeline/routing/pattern.js';
import type { HttpMatch, PathMatch, ValueMatch } from '../../shared/ir/http.js';
import { memoized } from './settings.js';

/** Limits the samples of one pattern, and of each of its parts. */
const MAX_SAMPLES = 8;
const MAX_REPEAT = 64;
const MAX_DEPTH = 32;
/** Tried in this order for a character class. All are safe in a path, a header and a query. */
const CHARACTERS = 'x1Xa0A-_./bcdefghijklmnopqrstuvwyzBCDEFGHIJKLMNOPQRSTUVWYZ23456789~';

/**
 * Some texts that a pattern is likely to match. They are only guesses: the caller routes each with the real matcher, so a
 * wrong guess costs a missed example and never a wrong finding.
 */
export function samplesOf(pattern: string): readonly string[] {
  return samplesUpTo(MAX_SAMPLES, pattern);
}

export function samplesUpTo(limit: number, pattern: string): readonly string[] {
  return new SampleReader(pattern, limit).alternatives(0);
}

class SampleReader {
  #rest: string;
  readonly #limit: number;

  constructor(pattern: string, limit: number) {
    this.#limit = limit;
    this.#rest = pattern;
  }

  alternatives(depth: number): readonly string[] {
    const samples = [...this.#sequence(depth)];
    while (this.#take(/^\|/) !== undefined) samples.push(...this.#sequence(depth));
    return samples.slice(0, this.#limit);
  }

  #sequence(depth: number): readonly string[] {
    let samples: readonly string[] = [''];
    while (/^[^|)]/.test(this.#rest)) {
      const parts = this.#repeated(this.#atom(depth));
      samples = parts.flatMap((part) => samples.map((start) => start + part)).slice(0, this.#limit);
    }
    return samples;
  }

  #atom(depth: number): readonly string[] {
    if (this.#take(/^(?:\(\?[a-zA-Z-]+\)|[$^]|\\[AzbB])/) !== undefined) return [''];
    const group = depth < MAX_DEPTH ? this.#take(/^\((?:\?(?:!|P?<\w+>|[a-zA-Z-]*:))?/) : undefined;
    if (group !== undefined) {
      const inner = this.alternatives(depth + 1);
      this.#take(/^\)/);
      return group === '(?!' ? [''] : inner;
    }
    const set = this.#take(/^(?:\[(?:\\.|[^\\\]])+\]|\\[dDwWsS]|\.)/);
    if (set !== undefined) return [memberOf(set)];
    return [this.#take(/^\\?[^]/)?.slice(-1) ?? ''];
  }

  #repeated(samples: readonly string[]): readonly string[] {
    const quantifier = this.#take(/^(?:[*+?]|\{\d+(?:,\d*)?\})\??/) ?? '+';
    const least = quantifier.startsWith('{')
      ? Number.parseInt(quantifier.slice(1), 10)
      : Number(quantifier.startsWith('+'));
    return least === 0
      ? [...samples, '']
      : samples.map((sample) => sample.slice(0, 256).repeat(Math.min(least, MAX_REPEAT)));
  }

  #take(pattern: RegExp): string | undefined {
    const taken = pattern.exec(this.#rest)?.[0];
    this.#rest = this.#rest.slice(taken?.length ?? 0);
    return taken;
  }
}

function memberOf(set: string): string {
  const pattern = compilePattern(set);
  return CHARACTERS.split('').find((character) => pattern.test(character)) ?? 'x';
}

/** The most different sets of conditions on one path whose pairs are probed. */
export const MAX_CONDITION_SETS = 200;
const METHODS = ['GET', 'POST', 'PUT', 'DELETE', 'PATCH', 'HEAD', 'OPTIONS', 'PROPFIND'];

export interface PathProbe {
  readonly path: string;
  /** The class of paths that it stands for. */
  readonly label: string;
  /** Whether the class has more than this one path, and is not that of a regular expression. */
  readonly isOpenEnded: boolean;
}

export interface Conditions {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string>>;
}

type Sampler = typeof samplesOf;

export function pathProbes(matches: readonly HttpMatch[], sample: Sampler = samplesOf): readonly PathProbe[] {
  const other = unusedWord(matches.map(({ path }) => path.value));
  const root: PathMatch = { type: 'prefix', value: '' };
  const probes = [root, ...matches.map(({ path }) => path)].flatMap((path) => probesOf(path, other, sample));
  probes.push(...overlapProbes(matches, sample));
  const byPath = new Map<string, PathProbe>();
  for (const probe of probes) if (!byPath.has(probe.path)) byPath.set(probe.path, probe);
  return [...byPath.values()];
}

/** Limits the paths that are tried where a pattern may overlap a prefix. */
const MAX_OVERLAPS = 5000;

/** A pattern takes precedence over a prefix, so it can take requests away from the prefix's access controls. */
function overlapProbes(matches: readonly HttpMatch[], sample: Sampler): readonly PathProbe[] {
  const valuesOf = (wanted: PathMatch['type']): readonly string[] => [
    ...new Set(matches.filter(({ path }) => path.type === wanted).map(({ path }) => path.value)),
  ];
  const patterns = valuesOf('regex');
  const prefixes = valuesOf('prefix');
  return patterns.slice(0, MAX_OVERLAPS / Math.max(1, prefixes.length)).flatMap((pattern) =>
    prefixes.flatMap((prefix) =>
      sample(pattern)
        .flatMap((text) => [text, ...endsOf(text)])
        .map((text) => prefix + text)
        .filter((path) => path.startsWith('/') && patternOf(pattern).test(path))
        .slice(0, 1)
        .map((path) => ({ path, label: `~${pattern}`, isOpenEnded: false })),
    ),
  );
}

/** The sample without its first segments, for each number of them. */
export function endsOf(sample: string): readonly string[] {
  const segments = sample.replace(/^\//, '').split('/');
  return [...segments.map((_, index) => `/${segments.slice(index).join('/')}`), ''];
}

function probesOf(
  { type, value, isText = false }: PathMatch,
  other: string,
  sample: Sampler,
): readonly PathProbe[] {
  if (type === 'regex') {
    return sample(value)
      .filter((path) => path.startsWith('/'))
      .map((path) => ({ path, label: `~${value}`, isOpenEnded: false }));
  }
  const itself = { path: value === '' ? '/' : value, label: value === '' ? '/' : value, isOpenEnded: false };
  if (type === 'exact') return [itself];
  const below = isText ? value : `${value}/`;
  return [{ path: below + other, label: `${below}*`, isOpenEnded: true }, itself];
}

/** A word that none of the texts contains. */
export function unusedWord(texts: readonly string[]): string {
  const all = texts.join(' ');
  let word = 'other';
  for (let number = 2; all.includes(word); number++) word = `other${number}`;
  return word;
}

const patternOf = memoized(compilePattern);

/** The matches with conditions beyond the path that a path satisfies, without duplicates. */
export function conditionalMatches(matches: readonly HttpMatch[], path: string): readonly HttpMatch[] {
  const satisfied = matches.filter((match) => satisfies(path, match.path));
  return [
    ...new Map(
      satisfied.map((match) => [JSON.stringify([match.method, match.headers, match.queryParams]), match]),
    ).values(),
  ];
}

export function hasConditions({ method, headers, queryParams }: HttpMatch): boolean {
  return method !== undefined || headers.length > 0 || queryParams.length > 0;
}

function satisfies(path: string, { type, value, isText }: PathMatch): boolean {
  if (type === 'regex') return patternOf(value).test(path);
  return path === value || (type === 'prefix' && path.startsWith(isText ? value : `${value}/`));
}

/** The smallest requests that satisfy none, one or two of the matches, simplest first. */
export function conditionProbes(matches: readonly HttpMatch[]): readonly Conditions[] {
  const otherMethod =
    METHODS.find((method) => matches.every((match) => match.method !== method)) ?? 'PROPFIND';
  const pairs =
    matches.length > MAX_CONDITION_SETS
      ? []
      : matches.flatMap((a, index) => matches.slice(index + 1).map((b) => [a, b]));
  return [[], ...matches.map((match) => [match]), ...pairs].map((chosen) => ({
    method: chosen.find(({ method }) => method !== undefined)?.method ?? otherMethod,
    headers: valuesFor(chosen.flatMap(({ headers }) => headers)),
    query: valuesFor(chosen.flatMap(({ queryParams }) => queryParams)),
  }));
}

function valuesFor(matches: readonly ValueMatch[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    matches.map(({ name, type, value }) => [name, type === 'exact' ? value : (samplesOf(value)[0] ?? '')]),
  );
}
