import { matching, quoted, whitespace } from '../syntax/scanners.js';
import { NotSplittable, type TokenRules, tokensOf } from '../syntax/statement-tokens.js';

/** Functions whose value at a time depends on the series at that time only, and that keep every series. */
const LOCAL = new Set(
  `absolute add aggregate aggregatewithwildcards alias aliasbymetric aliasbynode aliasbytags aliassub alpha aspercent
  averageseries averageserieswithwildcards avg color consolidateby cumulative dashed diffseries
  divideseries group groupbynode groupbynodes groupbytags invert isnonnull linewidth log logarithm
  maxseries minseries multiplyseries multiplyserieswithwildcards offset percentileofseries pow rangeofseries round scale
  scaletoseconds secondyaxis seriesbytag sortbyname squareroot stacked stddevseries substr sum sumseries
  sumserieswithwildcards transformnull`
    .trim()
    .split(/\s+/),
);
/** These functions also read the previous point, so the first point of a window has no value. */
const OF_NEIGHBOURS = new Set(['derivative', 'nonnegativederivative', 'persecond']);

/** Only function calls matter here. Metric paths are split into names and other characters. */
const TARGET: TokenRules = [
  ['skipped', whitespace],
  ['text', quoted('"')],
  ['text', quoted("'")],
  ['name', matching(/[A-Za-z_]\w*/y)],
  ['sign', matching(/\d+|\S/y)],
];

/**
 * Whether a point of a target needs the point before it.
 * @throws NotSplittable if a point may depend on more than that.
 */
export function looksBack(target: string): boolean {
  const tokens = tokensOf(target, TARGET);
  const called = tokens
    .filter(({ type }, index) => type === 'name' && tokens[index + 1]?.text === '(')
    .map(({ text }) => text.toLowerCase());
  const unknown = called.find((name) => !LOCAL.has(name) && !OF_NEIGHBOURS.has(name));
  if (unknown !== undefined) throw new NotSplittable(`function-${unknown.slice(0, 40)}`);
  return called.some((name) => OF_NEIGHBOURS.has(name));
}
