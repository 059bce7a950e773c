/** Finds the time range in a statement of SQL or InfluxQL that is otherwise not understood. */
import { largestSize, type QuerySize, sizeBetween, UNKNOWN_SIZE } from '../query/query-size.js';
import type { TokenReader } from './statement-tokens.js';

export interface Moment {
  /** In ms since 1970. */
  readonly ms: number;
  /** A plain number, which is taken for a time only if its column has both bounds. */
  readonly isPlain?: boolean;
}

export interface TimeSyntax {
  readonly nowMs: number;
  readonly stepMs?: number | undefined;
  /** Reads what a column is compared with. Returns undefined if that is no time. */
  readonly readMoment: (reader: TokenReader, column: string) => Moment | undefined;
}

interface Bound extends Moment {
  readonly column: string;
  readonly side: 'from' | 'to';
}

/** Conditions that all hold. */
interface Conjunction {
  readonly bounds: Bound[];
  /** The sizes of the alternatives and subqueries among the conditions. */
  readonly inner: QuerySize[];
}

/** The longest range that the statement or one of its subqueries selects. */
export function conditionRange(reader: TokenReader, syntax: TimeSyntax): QuerySize {
  const subqueries: QuerySize[] = [];
  const size = largestSize(readAlternatives(reader, syntax, subqueries).map((each) => sizeOf(each, syntax)));
  return { ...largestSize([size, ...subqueries]), isUnbounded: size.isUnbounded === true };
}

/** Reads up to the closing bracket. The tokenizer has limited the depth. */
function readAlternatives(
  reader: TokenReader,
  syntax: TimeSyntax,
  subqueries: QuerySize[],
): readonly Conjunction[] {
  let current: Conjunction = { bounds: [], inner: [] };
  const alternatives = [current];
  let column = '';
  while (reader.peek() && !reader.accept(')')) {
    if (reader.accept('or') || reader.accept('union')) {
      alternatives.push((current = { bounds: [], inner: [] }));
    } else if (reader.accept('(')) {
      addBracket(current, reader, syntax, subqueries);
    } else {
      const { type, text } = reader.next();
      const bounds = readBounds(reader, text.toLowerCase(), column, syntax);
      current.bounds.push(...bounds);
      if (type === 'name' || type === 'quoted') column = text.replace(/["`]/g, '');
    }
  }
  return alternatives;
}

function addBracket(
  outer: Conjunction,
  reader: TokenReader,
  syntax: TimeSyntax,
  subqueries: QuerySize[],
): void {
  const isSubquery = reader.is('select') || reader.is('with');
  const alternatives = readAlternatives(reader, syntax, subqueries);
  const [first] = alternatives;
  if (first && alternatives.length === 1 && !isSubquery) {
    outer.bounds.push(...first.bounds);
    outer.inner.push(...first.inner);
    return;
  }
  const size = largestSize(alternatives.map((each) => sizeOf(each, syntax)));
  outer.inner.push(size);
  if (isSubquery) subqueries.push(size);
}

const SIDES: ReadonlyMap<string, readonly Bound['side'][]> = new Map([
  ['>', ['from']],
  ['>=', ['from']],
  ['<', ['to']],
  ['<=', ['to']],
  ['=', ['from', 'to']],
]);

function readBounds(
  reader: TokenReader,
  operator: string,
  column: string,
  { readMoment }: TimeSyntax,
): readonly Bound[] {
  const read = (sides: readonly Bound['side'][]): readonly Bound[] => {
    const moment = readMoment(reader, column);
    // An ID that equals a number is no range.
    if (!moment || (moment.isPlain && sides.length > 1)) return [];
    return sides.map((side) => ({ ...moment, column, side }));
  };
  if (operator === 'between') return [...read(['from']), ...(reader.accept('and') ? read(['to']) : [])];
  const sides = SIDES.get(operator);
  return sides ? read(sides) : [];
}

/** The narrowest condition decides. */
function sizeOf({ bounds, inner }: Conjunction, { nowMs, stepMs }: TimeSyntax): QuerySize {
  const own = [...Map.groupBy(bounds, ({ column }) => column).values()].map((all) => {
    const starts = all.filter(({ side }) => side === 'from');
    const ends = all.filter(({ side }) => side === 'to').map(({ ms }) => ms);
    if (starts.length === 0 || (ends.length === 0 && starts.every(({ isPlain }) => isPlain)))
      return UNKNOWN_SIZE;
    return sizeBetween(
      Math.max(...starts.map(({ ms }) => ms)),
      ends.length > 0 ? Math.min(...ends) : nowMs,
      stepMs,
    );
  });
  const sizes = [...own, ...inner];
  const [narrowest] = sizes.filter(({ isUnbounded }) => !isUnbounded).sort((a, b) => a.rangeMs - b.rangeMs);
  return narrowest ?? largestSize([UNKNOWN_SIZE, ...sizes]);
}

/** `2024-01-31`, with an optional time. A date without a zone is taken as UTC, which matters little for a length. */
export function dateMs(text: string): number | undefined {
  const [, date, time = '00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?)(Z|[+-]\d\d:\d\d)?)?$/.exec(text) ?? [];
  const ms = date === undefined ? NaN : Date.parse(`${date}T${time}${zone}`);
  return Number.isNaN(ms) ? undefined : ms;
}
