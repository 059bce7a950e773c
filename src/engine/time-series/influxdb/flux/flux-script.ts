/** Reads the one form of Flux whose buckets provably do not depend on the window: from, range, filters, aggregateWindow, yield. */
import { lineComment, matching, quoted, regexLiteral, whitespace } from '../../syntax/scanners.js';
import { NotSplittable, type Token, TokenReader, type TokenRules } from '../../syntax/statement-tokens.js';
import type { TimeBounds } from '../influxql-time.js';
import { durationOf, momentOf } from './flux-time.js';

/** Strings with `${…}` interpolation are not supported. */
export const FLUX: TokenRules = [
  ['skipped', whitespace],
  ['skipped', lineComment('//')],
  ['text', quoted('"', { escapes: '"\\nrt', forbidden: '${' })],
  ['regex', regexLiteral],
  ['duration', matching(/(?:\d+(?:ns|us|ms|[smhdw]))+(?!\w)/y)],
  ['number', matching(/\d{4}-\d\d-\d\dT[\d:.]{1,32}Z|\d+(?:\.\d+)?(?!\w)/y)],
  ['name', matching(/[A-Za-z_]\w*/y)],
  ['sign', matching(/\|>|=>|[<>!=]=|[=!]~|[-<>(),.:[\]]/y)],
];

const AGGREGATES = new Set(['mean', 'median', 'sum', 'count', 'min', 'max', 'first', 'last', 'spread']);
const OPERATORS = new Set(['and', 'or', 'not', 'exists', 'true', 'false']);
const OF_THE_WINDOW = /^"?_(start|stop)"?$/;

export interface FluxScript {
  /** The script text before and after the `range` call. */
  readonly before: string;
  readonly after: string;
  readonly bounds: TimeBounds;
  readonly intervalMs: number;
  readonly offsetMs: number;
  /** The value of empty buckets, or undefined if they have no row. */
  readonly empty: string | undefined;
}

/** @throws NotSplittable */
export function readScript(text: string, nowMs: number): FluxScript {
  const reader = new TokenReader(text, FLUX);
  readNamed(reader, 'from', 'bucket');
  reader.expect('|>');
  const before = text.slice(0, reader.position);
  const { start = [], stop } = readCall(reader, 'range', ['start', 'stop']);
  const bounds = {
    lower: momentOf(textOf(start), nowMs),
    upper: momentOf(stop ? textOf(stop) : 'now()', nowMs) - 1n,
  };
  const after = text.slice(reader.lastEnd);
  while (reader.is('filter', 1) && reader.accept('|>'))
    requireOfRow(readCall(reader, 'filter', ['fn']).fn ?? []);
  const buckets = readBuckets(reader);
  if (reader.accept('|>')) readNamed(reader, 'yield', 'name');
  if (reader.peek()) throw new NotSplittable('several-pipelines');
  return { before, after, bounds, ...buckets };
}

function readBuckets(reader: TokenReader): Pick<FluxScript, 'intervalMs' | 'offsetMs' | 'empty'> {
  if (!reader.accept('|>')) throw new NotSplittable('no-buckets');
  const {
    every = [],
    fn = [],
    createEmpty,
  } = readCall(reader, 'aggregateWindow', ['every', 'fn', 'createEmpty']);
  const aggregate = textOf(fn);
  if (!AGGREGATES.has(aggregate)) throw new NotSplittable(`function-${aggregate}`);
  const intervalMs = Number(durationOf(textOf(every))) / 1e6;
  if (!Number.isSafeInteger(intervalMs) || intervalMs <= 0) throw new NotSplittable('interval');
  const creates = createEmpty ? textOf(createEmpty) : 'true';
  if (creates === 'false') return { intervalMs, offsetMs: 0, empty: undefined };
  if (creates !== 'true') throw new NotSplittable('parameter-createEmpty');
  return { intervalMs, offsetMs: 0, empty: aggregate === 'count' ? '0' : '' };
}

/** Reads a call with at most one string argument. */
function readNamed(reader: TokenReader, name: string, parameter: string): void {
  const tokens = readCall(reader, name, [parameter])[parameter] ?? [];
  if (tokens.some(({ type }) => type !== 'text')) throw new NotSplittable(`parameter-${parameter}`);
}

/**
 * A predicate may read literals and the columns of its row, except those that hold the window. It must not call
 * functions.
 */
function requireOfRow(tokens: readonly Token[]): void {
  for (const [index, { type, text }] of tokens.entries()) {
    const isForeign =
      type === 'name' && text !== 'r' && !OPERATORS.has(text) && tokens[index - 1]?.text !== '.';
    if (isForeign || OF_THE_WINDOW.test(text)) throw new NotSplittable(`filter-${text}`);
  }
}

function readCall<Name extends string>(
  reader: TokenReader,
  name: string,
  parameters: readonly Name[],
): Partial<Record<Name, readonly Token[]>> {
  const called = reader.next().text;
  if (called !== name) throw new NotSplittable(`function-${called}`);
  reader.expect('(');
  const given: Partial<Record<Name, readonly Token[]>> = {};
  while (!reader.accept(')')) {
    const { text } = reader.next();
    const parameter = parameters.find((one) => one === text);
    if (parameter === undefined || given[parameter]) throw new NotSplittable(`parameter-${text}`);
    reader.expect(':');
    given[parameter] = readArgument(reader);
    reader.accept(',');
  }
  return given;
}

function readArgument(reader: TokenReader): readonly Token[] {
  const tokens: Token[] = [];
  for (let depth = 0; depth > 0 || !(reader.is(',') || reader.is(')'));) {
    if (reader.is('(')) depth++;
    else if (reader.is(')')) depth--;
    tokens.push(reader.next());
  }
  return tokens;
}

/** Words are separated by spaces, but punctuation is not. */
function textOf(tokens: readonly Token[]): string {
  return tokens
    .map(({ text }) => text)
    .join(' ')
    .replace(/ ?([-()]) ?/g, '$1');
}
