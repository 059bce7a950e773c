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
/** These look at the point before as well, so the first one of a window has no value. */
const OF_NEIGHBOURS = new Set(['derivative', 'nonnegativederivative', 'persecond']);

export type TargetReading =
  | { readonly isLocal: true; readonly looksBack: boolean }
  | { readonly isLocal: false; readonly reason: string };

const TEXTS = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g;
const CALLED = /([A-Za-z_]\w*)\s*\(/g;

/** Whether every point of a target stands for itself. */
export function readTarget(target: string): TargetReading {
  const text = target.replace(TEXTS, '0');
  if (/["']/.test(text)) return { isLocal: false, reason: 'query-not-understood' };
  const called = [...text.matchAll(CALLED)].map(([, name = '']) => name.toLowerCase());
  const unknown = called.find((name) => !LOCAL.has(name) && !OF_NEIGHBOURS.has(name));
  if (unknown !== undefined) return { isLocal: false, reason: `function-${unknown.slice(0, 40)}` };
  return { isLocal: true, looksBack: called.some((name) => OF_NEIGHBOURS.has(name)) };
}
