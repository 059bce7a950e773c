import { type Series, type SeriesResponse, UncacheableResponse } from '../series.js';
import { NOTES } from './query-notes.js';

const HEAD = /^\s*\{"status":"success",(?:"isPartial":false,)?"data":\{"resultType":"matrix","result":\[/;
// Thanos says that it has analysed nothing; VictoriaMetrics how many series it has fetched, and how long that took.
const TAIL = new RegExp(
  String.raw`^\](?:,"analysis":\{\})?\}(?:,"stats":\{"seriesFetched":[^{}]*\})?${NOTES}?\}\s*$`,
);
const LONGEST_HEAD = 200;
const LONGEST_TAIL = 8192;

const METRIC = Buffer.from('{"metric":{');
const VALUES = Buffer.from(',"values":[[');
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const CLOSING_BRACE = 0x7d;

/**
 * Reads `{"status":"success","data":{"resultType":"matrix","result":[…]}}`.
 * @throws UnfitAnswer
 */
export function readMatrix(body: Buffer): SeriesResponse {
  const head = HEAD.exec(body.toString('latin1', 0, LONGEST_HEAD))?.[0];
  if (head === undefined) throw new UncacheableResponse('no-plain-matrix');
  const series: Series[] = [];
  let at = head.length;
  while (startsWith(body, METRIC, at)) {
    const metricAt = at + METRIC.length - 1;
    const metricEnd = endOfLabels(body, metricAt);
    // A series of histograms has other points.
    if (!startsWith(body, VALUES, metricEnd)) throw new UncacheableResponse('series-without-values');
    const pointsAt = metricEnd + VALUES.length - 1;
    const pointsEnd = body.indexOf(']]', pointsAt);
    if (pointsEnd < 0 || body[pointsEnd + 2] !== CLOSING_BRACE)
      throw new UncacheableResponse('points-without-an-end');
    series.push({
      metric: body.toString('utf8', metricAt, metricEnd),
      points: body.subarray(pointsAt, pointsEnd + 1),
    });
    at = pointsEnd + 3;
    if (body[at] !== 0x2c) break;
    at += 1;
  }
  const tail = body.toString('utf8', at, Math.min(body.length, at + LONGEST_TAIL));
  if (!TAIL.test(tail)) throw new UncacheableResponse('more-than-a-matrix');
  return { frame: { head, tail }, series };
}

function startsWith(body: Buffer, text: Buffer, at: number): boolean {
  return at + text.length <= body.length && text.compare(body, at, at + text.length) === 0;
}

/** Labels are texts in one object; a brace may stand in a text. */
function endOfLabels(body: Buffer, start: number): number {
  let inText = false;
  for (let at = start; at < body.length; at += 1) {
    const byte = body[at];
    if (inText && byte === BACKSLASH) at += 1;
    else if (byte === QUOTE) inText = !inText;
    else if (!inText && byte === CLOSING_BRACE) return at + 1;
  }
  throw new UncacheableResponse('labels-without-an-end');
}
