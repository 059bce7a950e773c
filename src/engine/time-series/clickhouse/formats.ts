import { isUtf8 } from 'node:buffer';

import { limitRows, MAX_DECODED_ROWS } from '../row-limit.js';
import { UncacheableResponse } from '../series.js';
import type { ResponseFormat } from './response-format.js';
import { STAMP, type StampedRow } from './stamped-rows.js';

interface LinesOptions {
  readonly contentType: string;
  readonly comma: string;
  /** The endings of the column name and column type lines when the last column is the bucket time. */
  readonly headings: readonly string[];
  readonly lastCell: RegExp;
  /** What closes a row after its last cell. */
  readonly rowEnd?: string;
}

function textOf(body: Buffer): string {
  // String columns may contain arbitrary bytes.
  if (!isUtf8(body)) throw new UncacheableResponse('no-text');
  return body.toString();
}

function linesFormat({ contentType, comma, headings, lastCell, rowEnd = '' }: LinesOptions): ResponseFormat {
  return {
    contentType,
    read: (body) => {
      limitRows(body, '\n', MAX_DECODED_ROWS);
      const lines = textOf(body).split('\n');
      // A truncated response ends within a line, or with an error message.
      if (lines.pop() !== '') throw new UncacheableResponse('line-without-an-end');
      const head = headings.map((heading) => {
        const line = lines.shift() ?? '';
        if (!line.endsWith(`${comma}${heading}`)) throw new UncacheableResponse('no-plain-answer');
        return `${line.slice(0, -comma.length - heading.length)}\n`;
      });
      const rows = lines.map((line) => {
        const [matched, seconds] = lastCell.exec(line) ?? [];
        // A quoted string may continue on the next line. Only CSV has such strings.
        const isOpen = contentType.startsWith('text/csv') && line.split('"').length % 2 === 0;
        if (matched === undefined || seconds === undefined || isOpen)
          throw new UncacheableResponse('row-without-its-time');
        return { seconds, text: line.slice(0, -matched.length) + rowEnd };
      });
      return { frame: { head: head.join(''), tail: '' }, rows };
    },
    write: ({ head }, rows) => [Buffer.from(head), ...rows.flatMap((row) => [row, LINE_END])],
  };
}

const LINE_END = Buffer.from('\n');

function tabs(headings: readonly string[]): ResponseFormat {
  const contentType = 'text/tab-separated-values; charset=UTF-8';
  return linesFormat({ contentType, comma: '\t', headings, lastCell: /\t(\d+)$/ });
}

function commas(presence: string, headings: readonly string[]): ResponseFormat {
  const contentType = `text/csv; charset=UTF-8; header=${presence}`;
  return linesFormat({ contentType, comma: ',', headings, lastCell: /,(\d+)$/ });
}

const TABS = tabs([]);
const TABS_WITH_NAMES = tabs([STAMP]);
const TABS_WITH_TYPES = tabs([STAMP, 'UInt32']);
const COMMAS = commas('absent', []);
const COMMAS_WITH_NAMES = commas('present', [`"${STAMP}"`]);

/** The text after the rows. It must contain nothing that summarises all rows, such as totals. */
const TAIL = /^\n\t\],\n\n\t"rows": (\d+)(?:,\n\n\t"statistics":\n\t\{\n[^{}]*\n\t\})?\n\}\n$/;
/** Describes the limit of the subquery, and not that of the client's query. */
const BEFORE_LIMIT = /,\n\n\t"rows_before_limit_at_least": \d+/;
const DATA = '\n\t"data":\n\t[\n';
const BETWEEN = ',\n';
const META = `,\n\t\t{\n\t\t\t"name": "${STAMP}",\n\t\t\t"type": "UInt32"\n\t\t}\n\t],\n`;

/** A JSON string contains no raw line break, so line breaks separate the parts of a response. */
function jsonFormat(rowEnd: string, lastCell: RegExp): ResponseFormat {
  return {
    contentType: 'application/json; charset=UTF-8',
    read: (bytes) => {
      limitRows(bytes, rowEnd + BETWEEN, MAX_DECODED_ROWS);
      const body = textOf(bytes);
      const dataAt = body.indexOf(DATA) + DATA.length;
      const endAt = body.lastIndexOf('\n\t],\n\n\t"rows": ');
      const head = body.slice(0, dataAt);
      const tail = body.slice(endAt).replace(BEFORE_LIMIT, '');
      const count = TAIL.exec(tail)?.[1];
      if (dataAt < DATA.length || endAt < dataAt - 1 || count === undefined || !head.includes(META))
        throw new UncacheableResponse('no-plain-answer');
      const rows = readRows(body.slice(dataAt, endAt), rowEnd, lastCell);
      if (rows.length !== Number(count)) throw new UncacheableResponse('another-number-of-rows');
      return { frame: { head: head.replace(META, '\n\t],\n'), tail }, rows };
    },
    write: ({ head, tail }, rows, { found }) => {
      const parts = rows.flatMap((row, index) => (index > 0 ? [Buffer.from(BETWEEN), row] : [row]));
      const before = found === undefined ? '' : `,\n\n\t"rows_before_limit_at_least": ${String(found)}`;
      const end = tail.replace(/"rows": \d+/, `"rows": ${String(rows.length)}${before}`);
      return [Buffer.from(head), ...parts, Buffer.from(end)];
    },
  };
}

function readRows(data: string, rowEnd: string, lastCell: RegExp): readonly StampedRow[] {
  if (data.trim() === '') return [];
  return data.split(`${rowEnd}${BETWEEN}`).map((text, index, all) => {
    const row = index < all.length - 1 ? `${text}${rowEnd}` : text;
    const [matched, seconds] = lastCell.exec(row) ?? [];
    if (matched === undefined || seconds === undefined) throw new UncacheableResponse('row-without-its-time');
    return { seconds, text: `${row.slice(0, -matched.length)}${rowEnd}` };
  });
}

const JSON_OBJECTS = jsonFormat('\n\t\t}', /,\n\t\t\t"trickster_bucket": (\d+)\n\t\t\}$/);
const JSON_ARRAYS = jsonFormat(']', /, (\d+)\]$/);

const JSON_LINES = linesFormat({
  contentType: 'application/x-ndjson; charset=UTF-8',
  comma: ',',
  headings: [],
  lastCell: /,"trickster_bucket":(\d+)\}$/,
  rowEnd: '}',
});

/** The text formats by their names in queries, in lower case. */
export const FORMATS: ReadonlyMap<string, ResponseFormat> = new Map([
  ['json', JSON_OBJECTS],
  ['jsoncompact', JSON_ARRAYS],
  ['jsoneachrow', JSON_LINES],
  ['tsv', TABS],
  ['tabseparated', TABS],
  ['tsvwithnames', TABS_WITH_NAMES],
  ['tabseparatedwithnames', TABS_WITH_NAMES],
  ['tsvwithnamesandtypes', TABS_WITH_TYPES],
  ['tabseparatedwithnamesandtypes', TABS_WITH_TYPES],
  ['csv', COMMAS],
  ['csvwithnames', COMMAS_WITH_NAMES],
]);
