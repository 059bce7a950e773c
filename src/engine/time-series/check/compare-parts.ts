import type { RangeQuery } from '../provider.js';
import { commonSteps, type StepRange } from '../step-grid.js';
import { cropPart, type SeriesPart } from '../store/series-part.js';

type Format = Pick<RangeQuery, 'grid' | 'points'>;

/** The earliest of some steps in which two parts differ. The order of series does not matter. */
export function firstDifference(
  part: SeriesPart,
  other: SeriesPart,
  query: Format,
  within: StepRange = part,
): number | undefined {
  const shared = commonSteps(part, other);
  const steps = shared && commonSteps(shared, within);
  const isSame = (range: StepRange): boolean =>
    haveSamePoints(cropPart(part, range, query), cropPart(other, range, query));
  if (!steps || isSame(steps)) return undefined;
  let { from, to } = steps;
  while (from < to) {
    const middle = Math.floor((from + to) / 2);
    if (isSame({ from, to: middle })) from = middle + 1;
    else to = middle;
  }
  return from;
}

function haveSamePoints({ series }: SeriesPart, { series: others }: SeriesPart): boolean {
  if (series.length !== others.length) return false;
  const byMetric = new Map(others.map(({ metric, points }) => [metric, points]));
  return series.every(({ metric, points }) => {
    const counterpart = byMetric.get(metric);
    return counterpart !== undefined && (points.equals(counterpart) || differInRounding(points, counterpart));
  });
}

const NUMBER = /(-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)/;
/** Databases add floats in a varying order, which changes the last digits. No timestamp has such a long fraction. */
const ROUNDED = /^-?(?=[\d.]{15})\d+\.\d/;
const TOLERANCE = 1e-9;

function differInRounding(points: Buffer, others: Buffer): boolean {
  const [texts = [], counterparts = []] = [points, others].map((each) =>
    each.toString('latin1').split(NUMBER),
  );
  return (
    texts.length === counterparts.length &&
    texts.every((text, index) => {
      const other = counterparts[index] ?? '';
      if (text === other) return true;
      const isClose = Math.abs(Number(text) - Number(other)) <= TOLERANCE * Math.abs(Number(text));
      return isClose && (ROUNDED.test(text) || ROUNDED.test(other));
    })
  );
}
