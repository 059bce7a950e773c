import { NotSplittable, type Token, TokenReader, tokensOf } from '../syntax/statement-tokens.js';
import { clauseSettings, type Setting, type Settings } from './settings.js';
import { aggregatesOf, type Expression, plainName, readExpression } from './sql-expression.js';
import { CLAUSES, readList, readSelect, type Select, type Span } from './sql-select.js';
import { CLICKHOUSE_SQL } from './sql-tokens.js';
import { type TimeBucket, timeBucketOf } from './time-bucket.js';
import { type TimeEnd, timeEndsOf } from './time-range.js';
import { type Fill, readFill } from './with-fill.js';

/**
 * A query of the form `SELECT … FROM … WHERE … GROUP BY bucket, … ORDER BY bucket, …`, whose rows are ordered by
 * bucket. Its source may be a subquery that has the window, and groups by the bucket or by the time column.
 */
export interface BucketQuery {
  readonly bucket: TimeBucket;
  /** How the query refers to the bucket: by its alias, or by the expression. */
  readonly bucketName: string;
  /** The text from SELECT to the last expression. */
  readonly selection: string;
  /** The text between FROM and the WHERE that has the window. */
  readonly source: string;
  /** All conditions of that WHERE, as they were written. */
  readonly where: string;
  readonly ends: readonly TimeEnd[];
  /** The conditions that do not concern the window. */
  readonly others: readonly string[];
  /** The text from the first GROUP BY to the last ORDER BY term, or to WITH FILL. */
  readonly grouping: string;
  readonly isDescending: boolean;
  readonly fill: Fill | undefined;
  /** The ORDER BY terms after WITH FILL, with their leading comma. */
  readonly afterFill: string;
  /** The GROUP BY terms that ORDER BY lacks. Without them, the rows of a bucket come in an arbitrary order. */
  readonly unordered: readonly string[];
  readonly limit: number | undefined;
  readonly settings: Settings;
  /** The format as written, or undefined if the query names none. */
  readonly format: string | undefined;
}

/**
 * Parses a query just far enough to decide whether each bucket is independent of the window. Anything unknown is
 * assumed to depend on the window.
 * @throws NotSplittable
 */
export function readBucketQuery(query: string): BucketQuery {
  const reader = new TokenReader(query, CLICKHOUSE_SQL);
  const textOf = ({ start, end }: Span): string => query.slice(start, end);
  const select = readSelect(reader);
  const { where: span, source, groupStart } = select.inner ?? select;
  if (!span) throw new NotSplittable('no-window');
  const [expression, bucket] = findTime(select, query);
  requireColumn(query, bucket.column);
  const { end, ...order } = readOrder(reader, select, expression, bucket);
  const where = textOf(span);
  const conditions = conjunctionOf(where).map((text) => ({ text, ends: timeEndsOf(text, bucket.column) }));
  const limit = readLimit(reader);
  if (order.fill && limit !== undefined) throw new NotSplittable('fill-with-limit');
  return {
    bucket,
    bucketName: expression.alias ?? expression.text,
    selection: textOf(select.selection),
    source: query.slice(select.source.start, source.end),
    where,
    ends: conditions.flatMap(({ ends }) => ends ?? []),
    others: conditions.filter(({ ends }) => !ends).map(({ text }) => text),
    grouping: query.slice(groupStart, end),
    ...order,
    limit,
    settings: clauseSettings(readSettings(reader)),
    format: readFormat(reader),
  };
}

/** The outer expression that holds each row's bucket. Every grouping must keep the buckets apart. */
function findTime(select: Select, query: string): readonly [Expression, TimeBucket] {
  const { inner } = select;
  const innerBucket = inner && findBucket(inner);
  if (!inner || !innerBucket) {
    const found = findBucket(select);
    if (!found) throw new NotSplittable('no-buckets');
    if (inner) requireGrouped(inner, found[1].column);
    return found;
  }
  const [{ alias = '' }, bucket] = innerBucket;
  // The outer query must not give that name to another value.
  requireColumn(`${query.slice(0, select.source.start)} _ ${query.slice(select.source.end)}`, alias);
  return [requireGrouped(select, alias), bucket];
}

/** The bucket that a SELECT returns and groups by. */
function findBucket(select: Select): readonly [Expression, TimeBucket] | undefined {
  for (const expression of select.expressions) {
    const bucket = timeBucketOf(expression.text);
    if (bucket) return isGrouped(select, expression) ? [expression, bucket] : undefined;
  }
  return undefined;
}

/** Requires a SELECT to return a column under its own name, and to group by it. */
function requireGrouped(select: Select, name: string): Expression {
  const column = select.expressions.find(
    ({ text, alias }) => alias === undefined && plainName(text) === plainName(name),
  );
  if (!column || !isGrouped(select, column)) throw new NotSplittable('subquery');
  return column;
}

function isGrouped(select: Select, expression: Expression): boolean {
  return select.groups.some(({ text }) => isAll(text) || refersTo(text, expression, select));
}

/** Whether a term of GROUP BY or ORDER BY repeats an expression, or has its alias or its position. */
function refersTo(term: string, expression: Expression, { expressions }: Select): boolean {
  const { alias, text } = expression;
  if (term === text || (alias !== undefined && plainName(term) === plainName(alias))) return true;
  const isCounted = !expressions.some((other) => other.text.endsWith('*'));
  return isCounted && term === String(expressions.indexOf(expression) + 1);
}

/** Keywords after which a name is not an alias. */
const BEFORE_COLUMN = /^(?:select|where|and|or|not|by|having|between|in|like|case|when|then|else|from)$/i;

/** An alias with the same name as the column would change the meaning of that name in WHERE. */
function requireColumn(query: string, column: string): void {
  const name = plainName(column).split('.').at(-1);
  const reader = new TokenReader(query, CLICKHOUSE_SQL);
  // An alias follows an expression, with or without AS.
  let before = reader.next();
  while (reader.peek()) {
    const token = reader.next();
    const isAlias = before.type === 'sign' ? /[)\]]/.test(before.text) : !BEFORE_COLUMN.test(before.text);
    if (isAlias && plainName(token.text) === name) throw new NotSplittable('alias');
    before = token;
  }
}

interface Order extends Pick<BucketQuery, 'isDescending' | 'fill' | 'afterFill' | 'unordered'> {
  /** Where the terms end, or the first one if it has WITH FILL. */
  readonly end: number;
}

/** Requires the rows to be ordered by bucket. */
function readOrder(reader: TokenReader, select: Select, expression: Expression, bucket: TimeBucket): Order {
  if (!reader.accept('order', 'by')) throw new NotSplittable('no-order');
  const first = readExpression(reader, [...CLAUSES, 'with', 'asc', 'desc']);
  if (!refersTo(first.text, expression, select)) throw new NotSplittable('order');
  const isDescending = !reader.accept('asc') && reader.accept('desc');
  const firstEnd = reader.lastEnd;
  const fill = !isDescending && reader.accept('with', 'fill') ? readFill(reader, bucket) : undefined;
  const restStart = reader.lastEnd;
  const rest = reader.accept(',') ? readList(reader, [...CLAUSES, 'interpolate']) : [];
  const ordered = new Set(rest.map(({ text }) => text.replace(/\s(?:asc|desc)$/i, '').trimEnd()));
  return {
    isDescending,
    fill,
    end: fill ? firstEnd : reader.lastEnd,
    afterFill: fill ? reader.statement.slice(restStart, reader.lastEnd) : '',
    unordered: select.groups
      .flatMap(({ text }) => (isAll(text) ? keyPositions(select, expression) : [text]))
      .filter((term) => !ordered.has(term) && !refersTo(term, expression, select)),
  };
}

/** The positions of the columns that `GROUP BY ALL` stands for, except the bucket. */
function keyPositions({ expressions }: Select, bucket: Expression): readonly string[] {
  return expressions.flatMap((expression, index) =>
    expression === bucket || aggregatesOf(expression.text).length > 0 ? [] : [String(index + 1)],
  );
}

function isAll(term: string): boolean {
  return term.toLowerCase() === 'all';
}

function readSettings(reader: TokenReader): readonly Setting[] {
  const settings: Setting[] = [];
  if (!reader.accept('settings')) return settings;
  do {
    const name = reader.expectType('name').text;
    reader.expect('=');
    settings.push([name, reader.expectType('number', 'text', 'name').text]);
  } while (reader.accept(','));
  return settings;
}

function readLimit(reader: TokenReader): number | undefined {
  if (!reader.accept('limit')) return undefined;
  const { text } = reader.expectType('number');
  if (!/^\d{1,9}$/.test(text) || Number(text) === 0) throw new NotSplittable('limit');
  return Number(text);
}

function readFormat(reader: TokenReader): string | undefined {
  const format = reader.accept('format') ? reader.expectType('name').text : undefined;
  reader.accept(';');
  const rest = reader.peek();
  if (rest) throw new NotSplittable(`clause-${rest.text.toLowerCase()}`);
  return format;
}

/** A token, or a pair of brackets with everything between them. */
interface Item extends Pick<Token, 'start' | 'end' | 'text'> {
  readonly inner?: readonly Item[];
}

/** The conditions that must all hold, as they were written, without the brackets around them. */
function conjunctionOf(where: string): readonly string[] {
  const conditions: string[] = [];
  const collect = (items: readonly Item[]): void => {
    for (const part of splitAtAnd(items)) {
      const [first] = part;
      if (part.length === 1 && first?.text === '(' && first.inner) collect(first.inner);
      else conditions.push(where.slice(first?.start ?? 0, part.at(-1)?.end ?? 0));
    }
  };
  collect(nest(tokensOf(where, CLICKHOUSE_SQL)));
  return conditions;
}

/** The tokenizer has limited the depth. */
function nest(tokens: readonly Token[]): readonly Item[] {
  const open: { readonly token: Token; readonly outer: Item[] }[] = [];
  let items: Item[] = [];
  for (const token of tokens) {
    const closed = token.text === ')' || token.text === ']' ? open.pop() : undefined;
    if (closed) {
      closed.outer.push({ ...closed.token, end: token.end, inner: items });
      items = closed.outer;
    } else if (token.text === '(' || token.text === '[') {
      open.push({ token, outer: items });
      items = [];
    } else items.push(token);
  }
  if (open.length > 0) throw new NotSplittable('query-not-understood');
  return items;
}

/** Returns a single part if there is an OR, which has lower precedence. */
function splitAtAnd(items: readonly Item[]): readonly (readonly Item[])[] {
  const parts: Item[][] = [[]];
  let isBetween = false;
  // The conditions between CASE and END need not hold.
  let cases = 0;
  for (const item of items) {
    const word = item.text.toLowerCase();
    if (word === 'or' && cases === 0) return [items];
    cases = Math.max(0, cases + Number(word === 'case') - Number(word === 'end'));
    // `BETWEEN a AND b` has an AND of its own.
    if (word === 'and' && !isBetween && cases === 0) parts.push([]);
    else parts.at(-1)?.push(item);
    if (word === 'between' || word === 'and') isBetween = word === 'between';
  }
  return parts;
}
