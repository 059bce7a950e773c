/** The clauses of a SELECT that groups the rows of a table, or those of a subquery. */
import { NotSplittable, type TokenReader } from '../syntax/statement-tokens.js';
import { type Expression, readColumn, readExpression, withBareAlias } from './sql-expression.js';

/** A part of the statement. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** A SELECT up to its ORDER BY. */
export interface Select {
  readonly expressions: readonly Expression[];
  /** From SELECT to the last expression. */
  readonly selection: Span;
  /** What follows FROM. */
  readonly source: Span;
  /** The subquery that supplies the rows. It has no subquery of its own. */
  readonly inner: Select | undefined;
  readonly where: Span | undefined;
  /** Where GROUP BY begins. */
  readonly groupStart: number;
  readonly groups: readonly Expression[];
}

/** The words that end an expression of GROUP BY, HAVING or ORDER BY. */
export const CLAUSES = [')', 'having', 'order', 'limit', 'format', 'settings', 'union', 'fetch', 'into'];

/** @throws NotSplittable */
export function readSelect(reader: TokenReader, isInner = false): Select {
  const start = reader.position;
  if (!reader.accept('select')) throw new NotSplittable(isInner ? 'subquery' : 'statement');
  if (reader.is('distinct')) throw new NotSplittable('distinct');
  if (reader.is('top') && reader.peek(1)?.type === 'number') throw new NotSplittable('limit');
  const expressions = readList(reader, ['from']).map(withBareAlias);
  const selection = { start, end: reader.lastEnd };
  if (!reader.accept('from')) throw new NotSplittable('no-table');
  const sourceStart = reader.position;
  const inner = readSource(reader, isInner);
  const source = { start: sourceStart, end: reader.lastEnd };
  const where = readWhere(reader);
  if (!where && !inner) throw new NotSplittable(isInner ? 'subquery' : 'no-window');
  const groupStart = reader.position;
  return { expressions, selection, source, inner, where, groupStart, groups: readGroups(reader) };
}

export function readList(reader: TokenReader, ends: readonly string[]): readonly Expression[] {
  const expressions = [readExpression(reader, ends)];
  while (reader.accept(',')) expressions.push(readExpression(reader, ends));
  return expressions;
}

/** Returns the subquery, if the source is one. */
function readSource(reader: TokenReader, isInner: boolean): Select | undefined {
  if (!reader.accept('(')) {
    readTable(reader);
    reader.accept('final');
    return undefined;
  }
  if (isInner) throw new NotSplittable('subquery');
  const inner = readSelect(reader, true);
  if (reader.accept('order', 'by')) readList(reader, CLAUSES);
  if (!reader.accept(')')) throw new NotSplittable('subquery');
  return inner;
}

/** The table functions that only combine tables of the database. */
const UNIONS = ['merge', 'cluster', 'clusterAllReplicas'];

function readTable(reader: TokenReader): void {
  if (!UNIONS.some((name) => reader.accept(name, '('))) {
    readColumn(reader);
    return;
  }
  do {
    if (!reader.acceptType('text') && !reader.accept('currentDatabase', '(', ')')) readTable(reader);
  } while (reader.accept(','));
  if (!reader.accept(')')) throw new NotSplittable('table-function');
}

function readWhere(reader: TokenReader): Span | undefined {
  if (!reader.accept('where')) return undefined;
  const start = reader.position;
  readExpression(reader, ['group', ')']);
  return { start, end: reader.lastEnd };
}

function readGroups(reader: TokenReader): readonly Expression[] {
  if (!reader.accept('group', 'by')) throw new NotSplittable('no-buckets');
  const groups = readList(reader, CLAUSES);
  if (reader.accept('having')) readExpression(reader, CLAUSES);
  return groups;
}
