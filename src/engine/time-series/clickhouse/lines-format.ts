import { UncacheableResponse } from '../series.js';
import type { ResponseFormat } from './response-format.js';
import { STAMP } from './stamped-rows.js';

interface LinesOptions {
  readonly contentType: string;
  readonly comma: string;
  /** What the names and types of the columns end with when the last one is the time of the bucket. */
  readonly headings: readonly string[];
  readonly lastCell: RegExp;
}

/** One row on each line. */
function linesFormat({ contentType, comma, headings, lastCell }: LinesOptions): ResponseFormat {
  return {
    contentType,
    read: (body) => {
      const lines = body.split('\n');
      // A response that was cut ends within a line, or with the words of an error.
      if (lines.pop() !== '') throw new UncacheableResponse('line-without-an-end');
      const head = headings.map((heading) => {
        const line = lines.shift() ?? '';
        if (!line.endsWith(`${comma}${heading}`)) throw new UncacheableResponse('no-plain-answer');
        return `${line.slice(0, -comma.length - heading.length)}\n`;
      });
      const rows = lines.map((line) => {
        const [matched, seconds] = lastCell.exec(line) ?? [];
        // A text in quotes may go on in the next line; where a tab parts columns there are no such texts.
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
