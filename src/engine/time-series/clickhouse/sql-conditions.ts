import { TokenReader, type Token } from '../query/statement-tokens.js';
import { CLICKHOUSE_SQL } from './sql-tokens.js';

/** The conditions that all must hold, as they were written; brackets around several of them are taken away. */
export function conjunctionOf(where: string): readonly string[] {
  const parts = splitAtAnd(where);
  return parts.flatMap((part) => {
    const inner = withoutBrackets(part);
    return inner === undefined ? [part] : conjunctionOf(inner);
  });
}

const DEPTHS: ReadonlyMap<string, number> = new Map([
  ['(', 1],
  ['[', 1],
  [')', -1],
  [']', -1],
]);

/** Tokens outside of all brackets. */
function* outerTokens(text: string): Generator<Token> {
  const reader = new TokenReader(text, CLICKHOUSE_SQL);
  let depth = 0;
  while (reader.peek()) {
    const token = reader.next();
    depth += DEPTHS.get(token.text) ?? 0;
    if (depth === 0) yield token;
  }
}

/** One part when there is an OR, which binds weaker. */
function splitAtAnd(where: string): readonly string[] {
  const parts: string[] = [];
  let [start, isBetween] = [0, false];
  for (const token of outerTokens(where)) {
    const word = token.type === 'name' ? token.text.toLowerCase() : '';
    if (word === 'or') return [where];
    if (word === 'between') isBetween = true;
    if (word !== 'and') continue;
    // `BETWEEN a AND b` has an AND of its own.
    if (!isBetween) {
      parts.push(where.slice(start, token.start).trim());
      start = token.end;
    }
    isBetween = false;
  }
  return [...parts, where.slice(start).trim()];
}

/** What stands in brackets that hold the whole text; undefined when there are none. */
function withoutBrackets(text: string): string | undefined {
  const reader = new TokenReader(text, CLICKHOUSE_SQL);
  if (!reader.is('(')) return undefined;
  const start = reader.next().end;
  let depth = 1;
  while (reader.peek() && depth > 0) {
    const { text: sign } = reader.next();
    if (sign === '(') depth += 1;
    if (sign === ')') depth -= 1;
  }
  return depth === 0 && !reader.peek() ? text.slice(start, reader.lastEnd - 1) : undefined;
}
