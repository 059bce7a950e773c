/** The regular expressions of purges. They are searched anywhere in a URL's path and query, as in a Varnish ban. */
import { rejectHugePattern } from '../../../shared/formats/regex/pattern-size.js';
import { compileWholeText, type WholeTextRegex } from '../../../shared/formats/regex/metered-regex.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { messageOf } from '../../../shared/util/errors.js';
import { cpuMeter } from '../../../shared/util/cpu-meter.js';

const MAX_INSTRUCTIONS = 200;
/** Percent-encoding makes a pattern longer than it was written. */
const MAX_ENCODED_INSTRUCTIONS = 400;
/** Matching holds the lock of the store. A URL for which the written pattern could take more steps is purged without a check. */
const MAX_STEPS = 40_000;
const MAX_COMPILED = 512;
const MAX_LITERALS = 32_768;

/** Each pattern's expression, or what is wrong with it. */
export type CompiledPatterns = BoundedMap<WholeTextRegex | string>;

const recent: CompiledPatterns = new BoundedMap(MAX_COMPILED);
const literals = new BoundedMap<string>(MAX_LITERALS);

/** Text that every match contains, or `''`. Most bans start with a path, so most URLs are ruled out without the expression. */
export function literalOf(pattern: string): string {
  let literal = literals.get(pattern);
  if (literal !== undefined) return literal;
  const [, escaped = '', rest = ''] =
    /^\^?(?:\.\*)?((?:[\w/%,=&~-]|\\[-/.?=:+&,%~])*)(.{0,2})/s.exec(pattern) ?? [];
  const start = pattern.includes('|') ? '' : escaped.replaceAll('\\', '');
  // A quantifier makes the last character optional. It may also follow flags or an escape that matches nothing.
  literal = /^(?:$|[.$[]|\([^?])/.test(rest) ? start : start.slice(0, -1);
  literals.set(pattern, literal);
  return literal;
}

/** Returns the expression, or what is wrong with it. */
function compile(pattern: string, compiled = recent): WholeTextRegex | string {
  let result = compiled.get(pattern);
  if (result !== undefined) return result;
  try {
    rejectHugePattern(pattern);
    const regex = compileWholeText(`.*(?:${pattern}).*`);
    result =
      regex.size > MAX_ENCODED_INSTRUCTIONS
        ? `it compiles to more than ${MAX_ENCODED_INSTRUCTIONS} instructions after percent-encoding`
        : regex;
  } catch (error) {
    result = messageOf(error);
  }
  compiled.set(pattern, result);
  return result;
}

/** `written` is the pattern before its text was percent-encoded. */
export function patternProblem(pattern: string, written = pattern): string | undefined {
  const regex = compile(pattern);
  if (typeof regex === 'string') return regex;
  const fits = (one: WholeTextRegex | string): boolean =>
    typeof one !== 'string' && one.size <= MAX_INSTRUCTIONS;
  return fits(regex) || fits(compile(written))
    ? undefined
    : `it compiles to more than ${MAX_INSTRUCTIONS} instructions`;
}

/** If in doubt, a URI matches: purging too much costs a fetch, and purging too little serves outdated content. */
export function matchesPattern(pattern: string, uri: string, compiled?: CompiledPatterns): boolean {
  if (!uri.includes(literalOf(pattern))) return false;
  const regex = compile(pattern, compiled);
  const target = uri.slice(uri.indexOf('/', uri.indexOf('://') + 3));
  if (typeof regex === 'string' || Math.min(regex.size, MAX_INSTRUCTIONS) * target.length > MAX_STEPS)
    return true;
  // Each URL has its own account, because the CPU limit of the request must not interrupt a purge.
  return cpuMeter.run({ cpuMs: -Infinity }, () => regex.test(target));
}
