import { RE2JS } from 're2js';
import { LookaroundRegex, hasLookaround } from '../../shared/formats/regex/lookaround-regex.js';
import { matchMeter } from '../../shared/formats/regex/match-meter.js';

interface PatternMatch {
  /** The whole match, then the numbered groups. */
  readonly groups: readonly string[];
  readonly names: Iterable<readonly [name: string, group: number]>;
}

type Search = (text: string) => PatternMatch | undefined;

const compiled = new WeakMap<object, Search>();

/** Finds a pattern anywhere in a text, in linear time. The compiled pattern lives as long as its `owner`. */
export function search(owner: object, pattern: string, text: string): PatternMatch | undefined {
  let find = compiled.get(owner);
  if (!find) {
    find = hasLookaround(pattern) ? withLookarounds(pattern) : withRe2(pattern);
    compiled.set(owner, find);
  }
  return find(text);
}

function withLookarounds(pattern: string): Search {
  const regex = new LookaroundRegex(pattern);
  return (text) => {
    const groups = regex.exec(text);
    return groups && { groups, names: regex.groupNames };
  };
}

function withRe2(pattern: string): Search {
  const regex = RE2JS.compile(pattern);
  const names = Object.entries<number>(regex.namedGroups());
  const length = regex.groupCount() + 1;
  return (text) => {
    matchMeter.charge(regex.programSize() * text.length);
    const matcher = regex.matcher(text);
    if (!matcher.find()) return undefined;
    return { groups: Array.from({ length }, (_, group) => matcher.group(group) ?? ''), names };
  };
}
