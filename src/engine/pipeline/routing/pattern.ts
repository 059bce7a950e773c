import {
  type WholeTextRegex,
  compileWholeText,
  compileWholeTextSet,
} from '../../../shared/formats/regex/metered-regex.js';
import { WeakCache } from '../../../shared/util/collections/weak-cache.js';
import { hashText } from '../../../shared/util/hash.js';
import type { Captures, PathCaptures } from '../exchange/route/path-captures.js';
import { mergeSlashes } from '../../../shared/formats/http/paths.js';
import { nginxPathOf } from '../../../shared/formats/http/path-readings.js';

/** A pattern of the Gateway API (RE2, linear time) that has to match the whole text. */
export interface Pattern {
  test(text: string): boolean;
}

/** A compiled pattern takes tens of kilobytes, and thousands of hosts repeat a few patterns. */
const regexes = new WeakCache<WholeTextRegex>();
const groups = new WeakCache<PatternSet>();

/** Translation rejects patterns that do not compile. If one gets here anyway, it matches nothing. */
export function compilePattern(source: string): Pattern {
  try {
    return regexes.get(source, compileWholeText);
  } catch {
    return { test: () => false };
  }
}

/** A pattern whose capture groups are needed. */
export class PathPattern implements PathCaptures {
  readonly source: string;
  #compiled: WholeTextRegex | undefined;
  #excludes: Pattern['test'] | undefined;

  constructor(source: string) {
    this.source = source;
  }

  capture(text: string): Captures {
    // Compiled on demand, because few rules need it.
    const compiled = (this.#compiled ??= regexes.get(this.source, compileWholeText));
    return (
      compiled.capture(text) ??
      compiled.capture(mergeSlashes(text)) ??
      compiled.capture(nginxPathOf(text)) ??
      (() => '')
    );
  }

  /** Whether only a negative lookaround or a negated class prevents a match, as in `/(?!internal).*` for `/internal`. */
  excludes(path: string): boolean {
    return (this.#excludes ??= compileExclusions(this.source))(path);
  }
}

/** `[^/]` describes a segment and excludes no name, so it stays. */
function compileExclusions(source: string): Pattern['test'] {
  const widened = source.replace(/\\.|\[(?:\\.|[^\\\]])*\]?|\(\?<?!/g, (token) => {
    if (token.startsWith('(')) return '(?:|';
    if (!token.startsWith('[^')) return token;
    return token.includes('/') ? '[^/]' : '.';
  });
  if (widened === source) return () => false;
  const written = compilePattern(source);
  const wide = compilePattern(widened);
  return (path) => !written.test(path) && wide.test(path);
}

/** Tests many patterns in one pass over the text. */
export interface PatternSet {
  /** Positions of the patterns that match the whole text, ascending. */
  matching(text: string): readonly number[];
}

const NONE: readonly number[] = [];

/** Up to this many patterns are tested one by one, because their automaton would save little time for much memory. */
const FEW_PATTERNS = 3;
/** The patterns in one automaton, which compiles in a few ms. */
const GROUP_SIZE = { min: 48, spread: 48, max: 160 };

/** The next version of a long list reuses all automata but those around its changes. */
export function compilePatternSet(sources: readonly string[]): PatternSet {
  const starts = groupStarts(sources);
  if (starts.length === 1) return sharedGroup(sources);
  const parts = starts.map((start, index) => ({
    start,
    group: sharedGroup(sources.slice(start, starts[index + 1])),
  }));
  return {
    matching: (text) => {
      const positions: number[] = [];
      for (const { start, group } of parts)
        for (const position of group.matching(text)) positions.push(start + position);
      return positions;
    },
  };
}

/** Content-defined chunking: the text of a pattern decides whether it starts a group, so an insertion moves few boundaries. */
function groupStarts(sources: readonly string[]): readonly number[] {
  const { min, spread, max } = GROUP_SIZE;
  const starts = [0];
  for (const [index, source] of sources.entries()) {
    const size = index - (starts.at(-1) ?? 0);
    if (size >= max || (size >= min && hashText(source) % spread === 0)) starts.push(index);
  }
  return starts;
}

function sharedGroup(sources: readonly string[]): PatternSet {
  return groups.get(JSON.stringify(sources), () => compileGroup(sources));
}

function compileGroup(sources: readonly string[]): PatternSet {
  if (sources.length > FEW_PATTERNS) {
    try {
      return combined(sources);
    } catch {
      // A pattern does not compile, or together they are too large for one automaton, so they are tested one by one.
    }
  }
  const patterns = sources.map(compilePattern);
  const positions = [...patterns.keys()];
  return { matching: (text) => positions.filter((position) => patterns[position]?.test(text)) };
}

function combined(sources: readonly string[]): PatternSet {
  const match = compileWholeTextSet(sources);
  return {
    matching: (text) => {
      const found = match(text);
      return found.length === 0 ? NONE : found.sort((a, b) => a - b);
    },
  };
}
