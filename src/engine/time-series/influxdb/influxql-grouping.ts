import { NotSplittable, type TokenReader } from '../syntax/statement-tokens.js';
import { nanosecondsOf } from './influxql-tokens.js';

/** How empty buckets are filled: no row, null, or an integer. */
export type Fill = 'none' | 'null' | number;

export interface Grouping {
  readonly intervalMs: number;
  readonly offsetMs: number;
  /** The text from GROUP BY to the last tag. */
  readonly groupBy: string;
  readonly fill: Fill;
  /** `tz('Europe/Berlin')`, or ''. */
  readonly zone: string;
}

const NS_PER_MS = 1_000_000n;
/** Since 1973, every time zone offset is a multiple of this, so buckets that divide it are the same in all zones. */
const ZONE_MS = 900_000;

/** Reads the clauses after WHERE. */
export function readGrouping(reader: TokenReader): Grouping {
  const start = reader.position;
  if (!reader.accept('group', 'by')) throw new NotSplittable('no-buckets');
  const buckets = readDimensions(reader);
  if (!buckets) throw new NotSplittable('no-buckets');
  const groupBy = reader.statement.slice(start, reader.lastEnd);
  const fill = readFill(reader);
  if (reader.accept('order', 'by', 'time')) reader.accept('asc');
  const zone = readZone(reader);
  if (reader.peek() && !reader.is(';')) throw new NotSplittable(`clause-${reader.next().text.toLowerCase()}`);
  if (zone !== '' && ZONE_MS % buckets.intervalMs !== 0) throw new NotSplittable('time-zone');
  return { ...buckets, groupBy, fill, zone };
}

type Buckets = Pick<Grouping, 'intervalMs' | 'offsetMs'>;

function readDimensions(reader: TokenReader): Buckets | undefined {
  let buckets: Buckets | undefined;
  do {
    if (reader.accept('time', '(')) {
      if (buckets) throw new NotSplittable('query-not-understood');
      buckets = readBuckets(reader);
    } else {
      // Patterns and `*` expand to the tags that are present in the window.
      if (!reader.acceptType('name', 'quoted')) throw new NotSplittable('tags-by-pattern');
      if (reader.accept('::')) reader.expectType('name');
    }
  } while (reader.accept(','));
  return buckets;
}

/** `1m)` or `1m, -15s)` */
function readBuckets(reader: TokenReader): Buckets {
  const intervalMs = readMs(reader);
  if (intervalMs === 0) throw new NotSplittable('interval');
  let offsetMs = 0;
  if (reader.accept(',')) offsetMs = reader.accept('-') ? -readMs(reader) : readMs(reader);
  reader.expect(')');
  return { intervalMs, offsetMs };
}

function readMs(reader: TokenReader): number {
  const ns = nanosecondsOf(reader.expectType('duration').text);
  if (ns % NS_PER_MS !== 0n) throw new NotSplittable('interval');
  const ms = Number(ns / NS_PER_MS);
  if (!Number.isSafeInteger(ms)) throw new NotSplittable('interval');
  return ms;
}

function readFill(reader: TokenReader): Fill {
  if (!reader.accept('fill', '(')) return 'null';
  const sign = reader.accept('-') ? '-' : '';
  const { text } = reader.expectType('name', 'number');
  reader.expect(')');
  const word = `${sign}${text.toLowerCase()}`;
  if (word === 'none' || word === 'null') return word;
  // `linear` and `previous` depend on neighbouring buckets. A fraction is formatted differently in each type of column.
  if (!/^(?:0|-?[1-9]\d{0,8})$/.test(word)) throw new NotSplittable(`fill-${word.replace('.', '-')}`);
  return Number(word);
}

function readZone(reader: TokenReader): string {
  const start = reader.position;
  if (!reader.accept('tz', '(')) return '';
  reader.expectType('text');
  reader.expect(')');
  return reader.statement.slice(start, reader.lastEnd);
}
