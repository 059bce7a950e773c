import type { JoinedSeries } from '../../provider.js';
import type { Annotation } from './flux-request.js';
import { cellsOf, type FluxTable, tableOf } from './flux-table.js';
import type { FluxBuckets } from './read-flux-response.js';

interface FluxForm extends FluxBuckets {
  readonly annotations: readonly Annotation[];
  /** The window, as it is written in each row. */
  readonly start: string;
  readonly stop: string;
}

/** Writes annotated CSV. A table gets its own header if its columns differ from those of the previous table. */
export function writeFluxResponse(series: readonly JoinedSeries[], form: FluxForm): readonly Buffer[] {
  let before = '';
  const ends = new Map([...form.starts].map(([end, start]) => [start, end]));
  const texts = series.map(({ metric, chunks }, index) => {
    const table = tableOf(metric);
    const schema = JSON.stringify([table.annotations, table.columns]);
    const head = [
      ...(index > 0 ? [''] : []),
      ...form.annotations.map((name) => table.annotations[name]),
      table.columns.join(),
    ];
    const lines = [...(schema === before ? [] : head), ...rowsOf(table, index, chunks, { ...form, ends })];
    before = schema;
    return `${lines.join('\r\n')}\r\n`;
  });
  return [...texts, '\r\n'].map((text) => Buffer.from(text, 'latin1'));
}

function rowsOf(
  { annotations, columns, cells }: FluxTable,
  index: number,
  chunks: readonly Buffer[],
  form: FluxForm & { readonly ends: ReadonlyMap<number, string> },
): readonly string[] {
  const result = form.annotations.includes('default') ? '' : cellsOf(annotations.default)?.[1];
  const same = new Map(
    Object.entries({ result, table: String(index), _start: form.start, _stop: form.stop }),
  );
  const row = columns.map((name, at) => same.get(name) ?? cells[at]);
  const [time, value] = [columns.indexOf('_time'), columns.indexOf('_value')];
  const points = chunks.flatMap((chunk) => chunk.toString('latin1').split('\n'));
  const values = new Map(points.map((point) => [parseInt(point, 10), point.slice(point.indexOf(' ') + 1)]));
  // Without rows for empty buckets, a sparse table does not cost the length of the window.
  const starts = form.empty === undefined ? values.keys() : form.ends.keys();
  return Array.from(starts, (start) => {
    row[time] = form.ends.get(start);
    row[value] = values.get(start) ?? form.empty;
    return row.join();
  });
}
