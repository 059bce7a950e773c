import { RE2JS } from 're2js';
import { hasLookaround, LookaroundRegex } from './lookaround-regex.js';
import { matchMeter } from './match-meter.js';

/** Returns the value of a group by number or name, or `''`. */
type Groups = (group: string) => string;

/** A user's pattern that has to match a whole text. Matching takes linear time. */
export interface WholeTextRegex {
  /** Instructions of the compiled program. */
  readonly size: number;
  test(text: string): boolean;
  capture(text: string): Groups | undefined;
}

/** Compiles RE2 syntax, extended by lookarounds. Throws if the pattern is invalid. */
export function compileWholeText(source: string): WholeTextRegex {
  return hasLookaround(source) ? withLookarounds(source) : withRe2(RE2JS.compile(source));
}

function withRe2(regex: RE2JS): WholeTextRegex {
  const size = regex.programSize();
  return {
    size,
    test: (text) => regex.testExact(matchMeter.metered(text, size)),
    capture: (text) => {
      matchMeter.charge(size * text.length);
      const matcher = regex.matcher(text);
      if (!matcher.matches()) return undefined;
      return (group) => {
        const isNumber = /^[0-9]+$/.test(group);
        const exists = isNumber
          ? Number(group) <= matcher.groupCount()
          : Object.hasOwn(regex.namedGroups(), group);
        return exists ? (matcher.group(isNumber ? Number(group) : group) ?? '') : '';
      };
    },
  };
}

function withLookarounds(source: string): WholeTextRegex {
  const regex = new LookaroundRegex(source, { isAnchored: true });
  return {
    size: regex.size,
    test: (text) => regex.exec(text) !== undefined,
    capture: (text) => {
      const groups = regex.exec(text);
      return groups && ((group) => groups[regex.groupNames.get(group) ?? Number(group)] ?? '');
    },
  };
}
