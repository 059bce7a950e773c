import { enclosed, lineComment, matching, quoted, regexLiteral, whitespace } from '../syntax/scanners.js';
import type { TokenRules } from '../syntax/statement-tokens.js';

/** The tokens of InfluxQL. Bound parameters (`$name`) and patterns in place of a name are not supported. */
export const INFLUXQL: TokenRules = [
  ['skipped', whitespace],
  ['skipped', lineComment('--')],
  ['skipped', enclosed('/*', '*/')],
  ['quoted', quoted('"', { escapes: '"\\n', forbidden: '\n' })],
  ['text', quoted("'", { escapes: "'\\n", forbidden: '\n' })],
  ['regex', regexLiteral],
  ['duration', matching(/(?:\d+(?:ns|ms|[uµsmhdw]))+(?!\w)/y)],
  ['number', matching(/(?:\d+(?:\.\d+)?|\.\d+)(?!\w)/y)],
  ['name', matching(/[A-Za-z_]\w*/y)],
  ['sign', matching(/::|[<>!]=|<>|[=!]~|[-+*/%=<>(),.;]/y)],
];

const NANOSECONDS: Readonly<Record<string, bigint>> = {
  ns: 1n,
  u: 1_000n,
  µ: 1_000n,
  ms: 1_000_000n,
  s: 1_000_000_000n,
  m: 60_000_000_000n,
  h: 3_600_000_000_000n,
  d: 86_400_000_000_000n,
  w: 604_800_000_000_000n,
};

/** `1h30m` in ns. */
export function nanosecondsOf(duration: string): bigint {
  let total = 0n;
  for (const [, count = '0', unit = 'ns'] of duration.matchAll(/(\d{1,64})(ns|ms|[uµsmhdw])/g))
    total += BigInt(count) * (NANOSECONDS[unit] ?? 0n);
  return total;
}
