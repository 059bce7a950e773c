/** The patterns of users. Only this module may import a matcher, and it charges every match to the CPU meter. */
import type * as Re2 from 're2js';

import { CHECK_STEPS, cpuMeter, MAX_CPU_MS } from '../../util/cpu-meter.js';
import { hasLookaround, LookaroundRegex } from './lookaround-regex.js';
import { lazyLibrary } from '../../util/lazy.js';

const re2 = lazyLibrary<typeof Re2>('re2js');

/** Returns the value of a group by number or name, or `''`. */
type Groups = (group: string) => string;

/** A user's pattern that has to match a whole text. Matching takes linear time. */
export interface WholeTextRegex {
  /** Instructions of the compiled program. */
  readonly size: number;
  test(text: string): boolean;
  capture(text: string): Groups | undefined;
}

export interface PatternMatch {
  /** The whole match, then the numbered groups. */
  readonly groups: readonly string[];
  readonly names: ReadonlyMap<string, number>;
}

/** Finds the leftmost match anywhere in a text. */
export type Search = (text: string) => PatternMatch | undefined;

/** Compiles RE2 syntax, extended by lookarounds. Throws if the pattern is invalid. */
export function compileWholeText(source: string): WholeTextRegex {
  const { size, test, match } = compile(source, true);
  return {
    size,
    test: metered(test),
    capture: metered((text) => {
      const found = match(text);
      return found && ((group) => found.groups[found.names.get(group) ?? Number(group)] ?? '');
    }),
  };
}

/** Like {@link compileWholeText}, for a pattern that may match any part of a text. */
export function compileSearch(source: string): Search {
  return metered(compile(source, false).match);
}

/** Throws unless the pattern is RE2 syntax, without lookarounds. */
export function checkRe2Syntax(source: string): void {
  re2().RE2JS.compile(source);
}

/**
 * Compiles RE2 patterns into one automaton, which returns the positions of those that match a whole text. Throws if a
 * pattern is invalid, or if together they are too large.
 */
export function compileWholeTextSet(sources: readonly string[]): (text: string) => number[] {
  const { RE2Set } = re2();
  const set = new RE2Set(RE2Set.ANCHOR_BOTH);
  for (const source of sources) set.add(source);
  set.compile();
  const size = set.prog.numInst();
  return metered((text) => set.match(interruptible(text, size)));
}

interface Matcher {
  readonly size: number;
  /** Only for an anchored pattern. */
  readonly test: (text: string) => boolean;
  readonly match: Search;
}

function compile(source: string, isAnchored: boolean): Matcher {
  return hasLookaround(source) ? withLookarounds(source, isAnchored) : withRe2(source, isAnchored);
}

function withRe2(source: string, isAnchored: boolean): Matcher {
  const regex = re2().RE2JS.compile(source);
  const size = regex.programSize();
  const names = new Map(Object.entries<number>(regex.namedGroups()));
  const length = regex.groupCount() + 1;
  let hasMatchedLast = false;
  return {
    size,
    test: (text) => regex.testExact(interruptible(text, size)),
    match: (text) => {
      // Without groups, re2js uses its automaton, which rules out a text several times as fast.
      if (!isAnchored && !hasMatchedLast && !regex.test(interruptible(text, size))) return undefined;
      const matcher = regex.matcher(interruptible(text, size));
      hasMatchedLast = isAnchored ? matcher.matches() : matcher.find();
      if (!hasMatchedLast) return undefined;
      const groups: string[] = [];
      while (groups.length < length) groups.push(matcher.group(groups.length) ?? '');
      return { groups, names };
    },
  };
}

/** This matcher charges the meter itself. */
function withLookarounds(source: string, isAnchored: boolean): Matcher {
  const regex = new LookaroundRegex(source, { isAnchored });
  return {
    size: regex.size,
    test: (text) => regex.exec(text) !== undefined,
    match: (text) => {
      const groups = regex.exec(text);
      return groups && { groups, names: regex.groupNames };
    },
  };
}

/** The limit for one match outside an exchange, such as in `explain`. */
const UNATTRIBUTED_MS = 1_000;

function metered<T>(match: (text: string) => T): (text: string) => T {
  return (text) =>
    cpuMeter.isActive
      ? match(text)
      : cpuMeter.run({ cpuMs: MAX_CPU_MS - UNATTRIBUTED_MS }, () => match(text));
}

/**
 * re2js has no way to interrupt a match, except through the text that it reads by `charCodeAt`. From 2.13 on, it unwraps
 * the text first, so a later version would remove the CPU limit.
 */
function interruptible(text: string, size: number): string {
  if (size * text.length < CHECK_STEPS) {
    cpuMeter.charge(size * text.length);
    return text;
  }
  const charCodeAt = (index: number): number => {
    cpuMeter.charge(size);
    return text.charCodeAt(index);
  };
  // Not a subclass of String: that makes V8 keep `String.prototype` as a dictionary, which slows every string method.
  return Object.assign(new String(text), { charCodeAt }) as unknown as string;
}
