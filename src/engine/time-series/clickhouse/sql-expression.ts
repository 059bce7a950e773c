import { NotSplittable, type Token, TokenReader, tokensOf } from '../syntax/statement-tokens.js';
import { CLICKHOUSE_SQL } from './sql-tokens.js';

export interface Expression {
  /** The expression as written, without its alias. */
  readonly text: string;
  readonly alias: string | undefined;
}

/**
 * Reads up to a comma or one of the `ends` keywords outside brackets. Rejects an expression that depends on more than
 * its own rows.
 */
export function readExpression(reader: TokenReader, ends: readonly string[]): Expression {
  const start = reader.position;
  let depth = 0;
  while (reader.peek() && (depth > 0 || !isEnd(reader, ends))) {
    const token = reader.next();
    requireKnown(reader, token);
    if (token.text === '(' || token.text === '[') depth += 1;
    if (token.text === ')' || token.text === ']') depth -= 1;
    if (depth < 0) throw new NotSplittable('query-not-understood');
  }
  const text = reader.statement.slice(start, reader.lastEnd);
  if (reader.lastEnd <= start) throw new NotSplittable('query-not-understood');
  return { text, alias: reader.accept('as') ? reader.expectType('name', 'quoted').text : undefined };
}

/** Separates an alias that follows a bracket or a number without AS, as in `count() c`. */
export function withBareAlias(expression: Expression): Expression {
  const [before, last] = tokensOf(expression.text, CLICKHOUSE_SQL).slice(-2);
  const isAlias =
    (before?.text === ')' || before?.type === 'number') && (last?.type === 'name' || last?.type === 'quoted');
  return isAlias && expression.alias === undefined
    ? { text: expression.text.slice(0, before.end), alias: last.text }
    : expression;
}

function isEnd(reader: TokenReader, ends: readonly string[]): boolean {
  return [',', ';', 'as', ...ends].some((end) => reader.is(end));
}

function requireKnown(reader: TokenReader, token: Token): void {
  if (token.type === 'quoted' && reader.is('(')) throw new NotSplittable('function');
  if (token.type !== 'name') return;
  if (FORBIDDEN.test(token.text.toLowerCase())) throw new NotSplittable(`word-${token.text.toLowerCase()}`);
  if (reader.is('(') && !isKnownFunction(token.text))
    throw new NotSplittable(`function-${token.text.toLowerCase()}`);
  // The result of a lookup in a table changes with that table.
  if (token.text.toLowerCase() === 'in' && !isList(reader)) throw new NotSplittable('in-table');
}

/** Whether a list of constants follows. A name in it may be a table, as in `IN ((t))` and `in(1, t)`. */
function isList(reader: TokenReader): boolean {
  if (!reader.is('(')) return false;
  for (let ahead = 1, depth = 1; depth > 0; ahead++) {
    const token = reader.peek(ahead);
    if (!token || token.type === 'quoted') return false;
    if (token.type === 'name' && !reader.is('(', ahead + 1) && !/^(?:null|true|false)$/i.test(token.text))
      return false;
    depth += Number(token.text === '(') - Number(token.text === ')');
  }
  return true;
}

/** What `read` makes of a text. Undefined if it fails, or leaves something unread. */
export function parseWhole<T>(text: string, read: (reader: TokenReader) => T): T | undefined {
  try {
    const reader = new TokenReader(text, CLICKHOUSE_SQL);
    const value = read(reader);
    return reader.peek() ? undefined : value;
  } catch (error) {
    if (error instanceof NotSplittable) return undefined;
    throw error;
  }
}

/** A name without its quotes, to compare with others. */
export function plainName(name: string): string {
  return name.replace(/["`]/g, '');
}

/** `ts` or `m.ts`, as it was written. */
export function readColumn(reader: TokenReader): string {
  const start = reader.position;
  reader.expectType('name', 'quoted');
  while (reader.accept('.')) reader.expectType('name', 'quoted');
  return reader.statement.slice(start, reader.lastEnd);
}

const words = (list: string): ReadonlySet<string> => new Set(list.split(/\s+/));

/** The aggregates that read only the rows of their own group. */
const AGGREGATES = words(
  `any anyheavy anylast argmax argmin avg avgweighted corr count covarpop covarsamp grouparray groupbitand groupbitor
  groupuniqarray max median medianexact min quantile quantilebfloat16 quantileexact quantileexactweighted quantiles
  quantilesexact quantilestdigest quantilestiming quantiletdigest quantiletdigestweighted quantiletiming
  quantiletimingweighted skewpop stddevpop stddevsamp sum sumkahan topk uniq uniqcombined uniqcombined64 uniqexact
  uniqhll12 varpop varsamp`,
);
/** The suffixes that make another aggregate of an aggregate, as in `sumIf` and `uniqMerge`. */
const COMBINATORS = /(?:array|distinct|foreach|if|map|merge|ordefault|ornull){1,3}$/;

/**
 * The functions, and keywords that may precede a bracket, whose value depends only on their arguments, and not on the
 * time, other rows, dictionaries or randomness.
 */
const KNOWN = words(
  `abs and as assumenotnull between case ceil coalesce concat divide else endswith exp floor greatest if ifnull in intdiv
  isfinite isinfinite isnan isnotnull isnull least length like ln log log10 log2 lower match minus modulo multiif multiply
  not notempty nullif empty or plus position pow round sqrt startswith substring then trunc upper when
  arrayelement arraysort arraystringconcat cityhash64 domain extract has hasall hasany hastoken ilike ipv4numtostring
  ipv6numtostring jsonextractfloat jsonextractint jsonextractstring jsonextractuint mapcontains normalizequery path
  positioncaseinsensitive replaceall replaceone replaceregexpall replaceregexpone siphash64 splitbychar tuple
  todecimal32 todecimal64 tofloat32 tofloat64 tofloat64ornull tofloat64orzero toint16 toint32 toint64 toint64orzero toint8
  tolowcardinality tonullable tostring touint16 touint32 touint64 touint64orzero touint8
  todate todatetime todatetime64 todayofweek tohour tominute tosecond tounixtimestamp fromunixtimestamp64milli interval
  tostartofminute tostartoffiveminute tostartoffiveminutes tostartoftenminutes tostartoffifteenminutes tostartofhour
  tostartofday tostartofinterval tointervalmillisecond tointervalsecond tointervalminute tointervalhour`,
);

/** Keywords that yield a value without brackets, or begin a clause that only a complete query has. */
const FORBIDDEN =
  /^(?:current_\w*|localtime\w*|now|today|yesterday|select|join|over|with|global|offset|any_value)$/;

function isKnownFunction(name: string): boolean {
  const word = name.toLowerCase();
  return KNOWN.has(word) || isAggregate(word);
}

function isAggregate(word: string): boolean {
  const aggregate = word.replace(COMBINATORS, '');
  // The name of `groupArray` ends like a combinator.
  return AGGREGATES.has(aggregate) || AGGREGATES.has(`${aggregate}array`);
}

/** The aggregates that a text calls, in lower case. */
export function aggregatesOf(text: string): readonly string[] {
  const texts = tokensOf(text, CLICKHOUSE_SQL).map((token) => token.text.toLowerCase());
  return texts.filter((word, at) => texts[at + 1] === '(' && isAggregate(word));
}
