/** How ClickHouse divides a statement into comments, strings and words. Every decision about a statement uses these rules. */
import { enclosed, lineComment, matching, quoted, type Scanner, UNTERMINATED } from '../syntax/scanners.js';
import type { TokenRules } from '../syntax/statement-tokens.js';

function blockComment(maxDepth: number): Scanner {
  return (text, start) => {
    if (!text.startsWith('/*', start)) return start;
    let depth = 0;
    for (let at = start; at < text.length && depth <= maxDepth;) {
      const change = Number(text.startsWith('/*', at)) - Number(text.startsWith('*/', at));
      depth += change;
      at += change === 0 ? 1 : 2;
      if (depth === 0) return at;
    }
    return UNTERMINATED;
  };
}

/**
 * The tokens of queries that can be split. Parameters (`{name:Type}`), lambdas and `::` casts are not supported. Neither
 * are nested comments, which old servers end earlier than current ones.
 */
export const CLICKHOUSE_SQL: TokenRules = [
  ['skipped', matching(/[\s\u0085\u180e\u200b-\u200d\u2060]+/y)],
  ['skipped', lineComment('--')],
  ['skipped', lineComment('//')],
  ['skipped', blockComment(1)],
  ['quoted', quoted('"')],
  ['quoted', quoted('`')],
  ['text', quoted("'", { isDoubled: true })],
  ['number', matching(/(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?!\w)/y)],
  ['name', matching(/[A-Za-z_]\w*/y)],
  ['sign', matching(/<=|>=|!=|<>|==|\|\||[-+*/%=<>(),.;[\]]/y)],
];

/** The tokens of any statement without nested comments. `$` begins strings that the tokenizer does not know. */
export const UNAMBIGUOUS_SQL: TokenRules = [
  ...CLICKHOUSE_SQL,
  ['skipped', lineComment('# ')],
  ['skipped', lineComment('#!')],
  ['text', enclosed('\u2018', '\u2019')],
  ['quoted', enclosed('\u201c', '\u201d')],
  ['sign', matching(/\w+|[^\s#$]/y)],
];

/** The tokens of any statement, as a current server reads it. */
export const ANY_SQL: TokenRules = [['skipped', blockComment(Infinity)], ...UNAMBIGUOUS_SQL];
