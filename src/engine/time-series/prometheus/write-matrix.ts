import type { JoinedSeries } from '../provider.js';
import type { SeriesFrame } from '../series.js';
import { HISTOGRAMS } from './matrix.js';

const COMMA = Buffer.from(',');
const METRIC = Buffer.from('{"metric":');
const NEXT_METRIC = Buffer.from(']},{"metric":');
const VALUES = Buffer.from(',"values":[');
const HISTOGRAM_VALUES = Buffer.from(',"histograms":[');
const VALUES_END = Buffer.from(']');
const END = Buffer.from(']}');

/** A response to a range query, as Prometheus writes it. */
export function writeMatrix({ head, tail }: SeriesFrame, series: readonly JoinedSeries[]): readonly Buffer[] {
  const parts: Buffer[] = [Buffer.from(head)];
  for (const [index, { metric, chunks }] of series.entries()) {
    const isHistogram = metric.endsWith(HISTOGRAMS);
    const labels = isHistogram ? metric.slice(0, -HISTOGRAMS.length) : metric;
    if (isHistogram && series[index - 1]?.metric === labels) parts.push(VALUES_END);
    else parts.push(index > 0 ? NEXT_METRIC : METRIC, Buffer.from(labels));
    parts.push(isHistogram ? HISTOGRAM_VALUES : VALUES);
    for (const [at, chunk] of chunks.entries()) {
      if (at > 0) parts.push(COMMA);
      parts.push(chunk);
    }
  }
  if (series.length > 0) parts.push(END);
  parts.push(Buffer.from(tail));
  return parts;
}
