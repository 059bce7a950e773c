import { NotSplittable, type Token, tokensOf } from '../syntax/statement-tokens.js';
import { CLICKHOUSE_SQL } from './sql-tokens.js';

/** A token, or a pair of brackets with everything between them. */
interface Item extends Pick<Token, 'start' | 'end' | 'text'> {
  readonly inner?: readonly Item[];
}

/** The conditions that must all hold, as they were written, without the brackets around them. */
export function conjunctionOf(where: string): readonly string[] {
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
