import type { JoinedSeries } from '../provider.js';
import type { SeriesFrame } from '../series.js';

const COMMA = Buffer.from(',');
const METRIC = Buffer.from('{"metric":');
const VALUES = Buffer.from(',"values":[');
const END = Buffer.from(']}');

/** An answer to a range query, as its backend would have written it. */
export function writeMatrix({ head, tail }: SeriesFrame, series: readonly JoinedSeries[]): readonly Buffer[] {
  const parts: Buffer[] = [Buffer.from(head)];
  for (const [index, { metric, pieces }] of series.entries()) {
    if (index > 0) parts.push(COMMA);
    parts.push(METRIC, Buffer.from(metric), VALUES);
    for (const [at, piece] of pieces.entries()) {
      if (at > 0) parts.push(COMMA);
      parts.push(piece);
    }
    parts.push(END);
  }
  parts.push(Buffer.from(tail));
  return parts;
}
