import { type Series, type SeriesResponse, UncacheableResponse } from '../series.js';

/** Between the rows of a series: `[[1700000000,1],[1700000060,2]]`. */
export const ROW_SEPARATOR = Buffer.from('],[');

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const VALUES = Buffer.from(',"values":[[');
const ROWS_END = Buffer.from(']]');
/** What stands before the rows of a series, and nothing else does: a response that is cut has `partial` after them. */
const SERIES_HEAD = /^\{"name":"(?:[^"\\]|\\.)*"(?:,"tags":\{[^]*\})?,"columns":\["time",[^\]]*\]$/;

/**
 * Reads `{"results":[{"statement_id":0,"series":[…]}]}`. The `metric` of a series is the number of its statement and what
 * stands before its rows.
 * @throws UnfitAnswer
 */
export function readInfluxResponse(body: Buffer, statements: number): SeriesResponse {
  const reader = new SeriesResponseReader(body);
  const series: Series[] = [];
  reader.expect('{"results":[');
  for (let statement = 0; statement < statements; statement++) {
    reader.expect(`${statement > 0 ? ',' : ''}{"statement_id":${String(statement)}`);
    if (reader.accept(',"series":[')) {
      do series.push(reader.readSeries(statement));
      while (reader.accept(','));
      reader.expect(']');
    }
    reader.expect('}');
  }
  reader.expect(']}');
  return { frame: { head: '', tail: reader.readEnd() }, series };
}

class SeriesResponseReader {
  readonly #body: Buffer;
  #at = 0;

  constructor(body: Buffer) {
    this.#body = body;
  }

  accept(text: string): boolean {
    const isThere = this.#body.toString('latin1', this.#at, this.#at + text.length) === text;
    if (isThere) this.#at += text.length;
    return isThere;
  }

  expect(text: string): void {
    if (!this.accept(text)) throw new UncacheableResponse('no-plain-answer');
  }

  readSeries(statement: number): Series {
    const headEnd = this.#body.indexOf(VALUES, this.#at);
    const head = this.#body.toString('utf8', this.#at, Math.max(headEnd, this.#at));
    if (!SERIES_HEAD.test(head)) throw new UncacheableResponse('series-without-rows');
    const start = headEnd + VALUES.length;
    const end = endOfRows(this.#body, start);
    this.#at = end + ROWS_END.length;
    this.expect('}');
    return { metric: `${String(statement)}${head}`, points: this.#body.subarray(start, end) };
  }

  /** White space, or nothing. */
  readEnd(): string {
    const rest = this.#body.toString('latin1', this.#at);
    if (rest.trim() !== '') throw new UncacheableResponse('more-than-an-answer');
    return rest;
  }
}

/** A text with a bracket in it could be taken for the end of a row later on. */
function endOfRows(body: Buffer, start: number): number {
  let at = start;
  for (;;) {
    const end = body.indexOf(ROWS_END, at);
    if (end < 0) throw new UncacheableResponse('rows-without-an-end');
    const quote = body.indexOf(QUOTE, at);
    if (quote < 0 || quote > end) return end;
    at = endOfText(body, quote) + 1;
    if (body.subarray(quote, at).includes(']')) throw new UncacheableResponse('bracket-in-a-text');
  }
}

function endOfText(body: Buffer, quote: number): number {
  for (let at = quote + 1; at < body.length; at++) {
    if (body[at] === BACKSLASH) at += 1;
    else if (body[at] === QUOTE) return at;
  }
  throw new UncacheableResponse('text-without-an-end');
}
