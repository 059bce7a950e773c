import type { JoinedSeries } from '../../provider.js';
import type { Annotation } from './flux-request.js';
import { cellsOf, type FluxTable, tableOf } from './flux-table.js';
import type { FluxBuckets } from './read-flux-response.js';

interface FluxForm extends FluxBuckets {
  readonly annotations: readonly Annotation[];
  /** The window, as it stands in each row. */
  readonly start: string;
  readonly stop: string;
}

/** Annotated CSV. A table has a head of its own where its columns differ from those of the one before. */
export function writeFluxResponse(series: readonly JoinedSeries[], form: FluxForm): readonly Buffer[] {
  let before = '';
  const texts = series.map(({ metric, chunks }, index) => {
    const table = tableOf(metric);
    const schema = JSON.stringify([table.annotations, table.columns]);
    const head = [
      ...(index > 0 ? [''] : []),
      ...form.annotations.map((name) => table.annotations[name]),
      table.columns.join(),
    ];
    const lines = [...(schema === before ? [] : head), ...rowsOf(table, index, chunks, form)];
    before = schema;
    return `${lines.join('\r\n')}\r\n`;
  });
  return [...texts, '\r\n'].map((text) => Buffer.from(text, 'latin1'));
}

function rowsOf(
  { annotations, columns, cells }: FluxTable,
  index: number,
  chunks: readonly Buffer[],
  form: FluxForm,
): readonly string[] {
  const result = form.annotations.includes('default') ? '' : cellsOf(annotations.default)?.[1];
  const same = new Map(
    Object.entries({ result, table: String(index), _start: form.start, _stop: form.stop }),
  );
  const row = columns.map((name, at) => same.get(name) ?? cells[at]);
  const [time, value] = [columns.indexOf('_time'), columns.indexOf('_value')];
  const points = chunks.flatMap((chunk) => chunk.toString('latin1').split('\n'));
  const rows: string[] = [];
  let next = 0;
  for (const [end, start] of form.starts) {
    const point = points[next] ?? '';
    const isThere = parseInt(point, 10) === start;
    if (isThere) next++;
    row[time] = end;
    row[value] = isThere ? point.slice(point.indexOf(' ') + 1) : form.empty;
    if (row[value] !== undefined) rows.push(row.join());
  }
  return rows;
}
