import {
  type WholeTextRegex,
  compileWholeText,
  compileWholeTextSet,
} from '../../../shared/formats/regex/metered-regex.js';
import type { Captures, PathCaptures } from '../exchange/contracts/path-captures.js';
import { mergeSlashes } from '../../../shared/formats/http/paths.js';
import { nginxPathOf } from '../../../shared/formats/http/path-readings.js';

/** A pattern of the Gateway API (RE2, linear time) that has to match the whole text. */
export interface Pattern {
  test(text: string): boolean;
}

/** Translation rejects patterns that do not compile. If one gets here anyway, it matches nothing. */
export function compilePattern(source: string): Pattern {
  try {
    return compileWholeText(source);
  } catch {
    return { test: () => false };
  }
}

/** A pattern whose capture groups are needed. */
export class PathPattern implements PathCaptures {
  readonly source: string;
  #compiled: WholeTextRegex | undefined;

  constructor(source: string) {
    this.source = source;
  }

  capture(text: string): Captures {
    // Compiled on demand, because few rules need it.
    const compiled = (this.#compiled ??= compileWholeText(this.source));
    return (
      compiled.capture(text) ??
      compiled.capture(mergeSlashes(text)) ??
      compiled.capture(nginxPathOf(text)) ??
      (() => '')
    );
  }
}

/** Tests many patterns in one pass over the text. */
export interface PatternSet {
  /** Positions of the patterns that match the whole text, ascending. */
  matching(text: string): readonly number[];
}

const NONE: readonly number[] = [];

export function compilePatternSet(sources: readonly string[]): PatternSet {
  if (sources.length > 1) {
    try {
      return combined(sources);
    } catch {
      // A pattern does not compile, or together they are too large for one automaton, so they are tested one by one.
    }
  }
  const patterns = sources.map(compilePattern);
  return {
    matching: (text) => patterns.flatMap((pattern, index) => (pattern.test(text) ? [index] : [])),
  };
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
