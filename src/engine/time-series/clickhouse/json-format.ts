import { UncacheableResponse } from '../series.js';
import type { ResponseFormat } from './response-format.js';
import { STAMP, type StampedRow } from './stamped-rows.js';

/** The text after the rows. It must contain nothing that summarises all rows, such as totals. */
const TAIL = /^\n\t\],\n\n\t"rows": (\d+)(?:,\n\n\t"statistics":\n\t\{\n[^{}]*\n\t\})?\n\}\n$/;
const DATA = '\n\t"data":\n\t[\n';
const BETWEEN = ',\n';
const META = `,\n\t\t{\n\t\t\t"name": "${STAMP}",\n\t\t\t"type": "UInt32"\n\t\t}\n\t],\n`;

/** A JSON string contains no raw line break, so line breaks separate the parts of a response. */
function jsonFormat(rowEnd: string, lastCell: RegExp): ResponseFormat {
  return {
    contentType: 'application/json; charset=UTF-8',
    read: (body) => {
      const dataAt = body.indexOf(DATA) + DATA.length;
      const endAt = body.lastIndexOf('\n\t],\n\n\t"rows": ');
      const head = body.slice(0, dataAt);
      const count = TAIL.exec(body.slice(endAt))?.[1];
      if (dataAt < DATA.length || endAt < dataAt - 1 || count === undefined || !head.includes(META))
        throw new UncacheableResponse('no-plain-answer');
      const rows = readRows(body.slice(dataAt, endAt), rowEnd, lastCell);
      if (rows.length !== Number(count)) throw new UncacheableResponse('another-number-of-rows');
      return { frame: { head: head.replace(META, '\n\t],\n'), tail: body.slice(endAt) }, rows };
    },
    write: ({ head, tail }, rows, found) => {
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

export const JSON_OBJECTS = jsonFormat('\n\t\t}', /,\n\t\t\t"trickster_bucket": (\d+)\n\t\t\}$/);
export const JSON_ARRAYS = jsonFormat(']', /, (\d+)\]$/);
