import { UncacheableResponse } from '../series.js';
import type { ResponseFormat } from './response-format.js';
import { STAMP } from './stamped-rows.js';

interface LinesOptions {
  readonly contentType: string;
  readonly comma: string;
  /** The endings of the column name and column type lines when the last column is the bucket time. */
  readonly headings: readonly string[];
  readonly lastCell: RegExp;
}

/** One row on each line. */
function linesFormat({ contentType, comma, headings, lastCell }: LinesOptions): ResponseFormat {
  return {
    contentType,
    read: (body) => {
      const lines = body.split('\n');
      // A truncated response ends within a line, or with an error message.
      if (lines.pop() !== '') throw new UncacheableResponse('line-without-an-end');
      const head = headings.map((heading) => {
        const line = lines.shift() ?? '';
        if (!line.endsWith(`${comma}${heading}`)) throw new UncacheableResponse('no-plain-answer');
        return `${line.slice(0, -comma.length - heading.length)}\n`;
      });
      const rows = lines.map((line) => {
        const [matched, seconds] = lastCell.exec(line) ?? [];
        // A quoted string may continue on the next line. Tab-separated formats have no such strings.
        const isOpen = comma === ',' && line.split('"').length % 2 === 0;
        if (matched === undefined || seconds === undefined || isOpen)
          throw new UncacheableResponse('row-without-its-time');
        return { seconds, text: line.slice(0, -matched.length) };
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

export const TABS = tabs([]);
export const TABS_WITH_NAMES = tabs([STAMP]);
export const TABS_WITH_TYPES = tabs([STAMP, 'UInt32']);
export const COMMAS = commas('absent', []);
export const COMMAS_WITH_NAMES = commas('present', [`"${STAMP}"`]);
