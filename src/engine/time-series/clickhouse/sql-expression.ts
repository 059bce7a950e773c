import { NotSplittable, type Token, type TokenReader } from '../syntax/statement-tokens.js';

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

function isEnd(reader: TokenReader, ends: readonly string[]): boolean {
  return [',', ';', 'as', ...ends].some((end) => reader.is(end));
}

function requireKnown(reader: TokenReader, token: Token): void {
  if (token.type === 'quoted' && reader.is('(')) throw new NotSplittable('function');
  if (token.type !== 'name') return;
  if (isForbiddenWord(token.text)) throw new NotSplittable(`word-${token.text.toLowerCase()}`);
  if (reader.is('(') && !isKnownFunction(token.text))
    throw new NotSplittable(`function-${token.text.toLowerCase()}`);
  // The result of a lookup in a table changes with that table.
  if (token.text.toLowerCase() === 'in' && !isList(reader)) throw new NotSplittable('in-table');
}

function isList(reader: TokenReader): boolean {
  const first = reader.peek(1)?.type;
  return reader.is('(') && (first === 'text' || first === 'number' || reader.is('-', 1) || reader.is('(', 1));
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

/**
 * The functions, and keywords that may precede a bracket, whose value for a group depends only on the rows of that
 * group, and not on the time, other rows, dictionaries or randomness.
 */
const KNOWN = new Set(
  `abs and any anyheavy anylast argmax argmin as assumenotnull avg avgif avgweighted between case ceil coalesce concat corr
  count countif covarpop covarsamp else endswith exp floor greatest if ifnull in intdiv isfinite isinfinite isnan isnotnull
  isnull least length like ln log log10 log2 lower match max maxif median medianexact min minif modulo multiif not notempty
  nullif empty or position pow quantile quantileexact quantiles quantiletdigest quantiletiming round skewpop sqrt startswith
  stddevpop stddevsamp substring sum sumif then tofloat32 tofloat64 toint16 toint32 toint64 toint8 tostring touint16 touint32
  touint64 touint8 trunc uniq uniqcombined uniqexact uniqhll12 upper varpop varsamp when
  todate todatetime todatetime64 todayofweek tohour tominute tosecond tounixtimestamp fromunixtimestamp64milli interval
  tostartofminute tostartoffiveminute tostartoffiveminutes tostartoftenminutes tostartoffifteenminutes tostartofhour
  tostartofinterval tointervalsecond tointervalminute tointervalhour`
    .trim()
    .split(/\s+/),
);

/** Keywords that yield a value without brackets, or begin a clause that only a complete query has. */
const FORBIDDEN =
  /^(?:current_\w*|localtime\w*|now|today|yesterday|select|join|over|with|global|offset|any_value)$/;

function isKnownFunction(name: string): boolean {
  return KNOWN.has(name.toLowerCase());
}

function isForbiddenWord(name: string): boolean {
  return FORBIDDEN.test(name.toLowerCase());
}
