import { NotSplittable, type Token, TokenReader, tokensOf } from '../syntax/statement-tokens.js';
import { type Expression, plainName, readColumn, readExpression } from './sql-expression.js';
import { CLICKHOUSE_SQL } from './sql-tokens.js';
import { type TimeBucket, timeBucketOf } from './time-bucket.js';
import { type TimeEnd, timeEndsOf } from './time-range.js';

/**
 * A query of the form `SELECT … FROM … WHERE … GROUP BY bucket, … ORDER BY bucket, …`, whose rows are ordered by
 * bucket.
 */
export interface BucketQuery {
  readonly bucket: TimeBucket;
  /** How the query refers to the bucket: by its alias, or by the expression. */
  readonly bucketName: string;
  /** The text from SELECT to the last expression. */
  readonly selection: string;
  /** The table, with FINAL. */
  readonly source: string;
  /** All conditions, as they were written. */
  readonly where: string;
  readonly ends: readonly TimeEnd[];
  /** The conditions that do not concern the window. */
  readonly others: readonly string[];
  /** The text from GROUP BY to the last ORDER BY term. */
  readonly grouping: string;
  readonly limit: number | undefined;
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
  const start = reader.position;
  if (!reader.accept('select')) throw new NotSplittable('statement');
  if (reader.is('distinct')) throw new NotSplittable('distinct');
  const expressions = readList(reader, ['from']);
  const selection = query.slice(start, reader.lastEnd);
  const source = readSource(reader);
  if (!reader.accept('where')) throw new NotSplittable('no-window');
  const where = readExpression(reader, ['group']).text;
  const [expression, bucket] = findBucket(expressions);
  requireColumn(query, bucket.column);
  const grouping = readGrouping(reader, expression);
  const conditions = conjunctionOf(where).map((text) => ({ text, ends: timeEndsOf(text, bucket.column) }));
  return {
    bucket,
    bucketName: expression.alias ?? expression.text,
    selection,
    source,
    where,
    ends: conditions.flatMap(({ ends }) => ends ?? []),
    others: conditions.filter(({ ends }) => !ends).map(({ text }) => text),
    grouping,
    limit: readLimit(reader),
    format: readFormat(reader),
  };
}

function readList(reader: TokenReader, ends: readonly string[]): readonly Expression[] {
  const expressions = [readExpression(reader, ends)];
  while (reader.accept(',')) expressions.push(readExpression(reader, ends));
  return expressions;
}

function readSource(reader: TokenReader): string {
  if (!reader.accept('from')) throw new NotSplittable('no-table');
  if (reader.is('(')) throw new NotSplittable('subquery');
  const start = reader.position;
  readColumn(reader);
  reader.accept('final');
  return reader.statement.slice(start, reader.lastEnd);
}

function findBucket(expressions: readonly Expression[]): readonly [Expression, TimeBucket] {
  for (const expression of expressions) {
    const bucket = timeBucketOf(expression.text);
    if (bucket) return [expression, bucket];
  }
  throw new NotSplittable('no-buckets');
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

/** Requires the grouping to include the bucket, and the rows to be ordered by bucket. */
function readGrouping(reader: TokenReader, bucket: Expression): string {
  const start = reader.position;
  if (!reader.accept('group', 'by')) throw new NotSplittable('no-buckets');
  const groups = readList(reader, ['having', 'order', 'limit', 'format', 'settings', 'union']);
  if (!groups.some((group) => isSame(group.text, bucket))) throw new NotSplittable('no-buckets');
  if (reader.accept('having')) readExpression(reader, ['order']);
  if (!reader.accept('order', 'by')) throw new NotSplittable('no-order');
  const [first] = readList(reader, ['limit', 'format', 'settings', 'union']);
  if (!first || !isSame(first.text.replace(/\sasc$/i, '').trimEnd(), bucket))
    throw new NotSplittable('order');
  return reader.statement.slice(start, reader.lastEnd);
}

function isSame(text: string, { alias, text: expression }: Expression): boolean {
  return text === expression || (alias !== undefined && plainName(text) === plainName(alias));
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
  for (const item of items) {
    const word = item.text.toLowerCase();
    if (word === 'or') return [items];
    // `BETWEEN a AND b` has an AND of its own.
    if (word === 'and' && !isBetween) parts.push([]);
    else parts.at(-1)?.push(item);
    if (word === 'between' || word === 'and') isBetween = word === 'between';
  }
  return parts;
}
