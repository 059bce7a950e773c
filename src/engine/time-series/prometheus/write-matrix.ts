import type { JoinedSeries } from '../provider.js';
import type { SeriesFrame } from '../series.js';

const COMMA = Buffer.from(',');
const METRIC = Buffer.from('{"metric":');
const VALUES = Buffer.from(',"values":[');
const END = Buffer.from(']}');

/** A response to a range query, as its backend would have written it. */
export function writeMatrix({ head, tail }: SeriesFrame, series: readonly JoinedSeries[]): readonly Buffer[] {
  const parts: Buffer[] = [Buffer.from(head)];
  for (const [index, { metric, chunks }] of series.entries()) {
    if (index > 0) parts.push(COMMA);
    parts.push(METRIC, Buffer.from(metric), VALUES);
    for (const [at, chunk] of chunks.entries()) {
      if (at > 0) parts.push(COMMA);
      parts.push(chunk);
    }
    parts.push(END);
  }
  parts.push(Buffer.from(tail));
  return parts;
}
