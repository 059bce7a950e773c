import { enclosed, lineComment, matching, quoted, whitespace } from '../syntax/scanners.js';
import type { TokenRules } from '../syntax/statement-tokens.js';

/** The tokens of ClickHouse SQL. Parameters (`{name:Type}`), lambdas and `::` casts are not supported. */
export const CLICKHOUSE_SQL: TokenRules = [
  ['skipped', whitespace],
  ['skipped', lineComment('--')],
  ['skipped', enclosed('/*', '*/')],
  ['quoted', quoted('"')],
  ['quoted', quoted('`')],
  ['text', quoted("'", { isDoubled: true })],
  ['number', matching(/(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?!\w)/y)],
  ['name', matching(/[A-Za-z_]\w*/y)],
  ['sign', matching(/<=|>=|!=|<>|==|\|\||[-+*/%=<>(),.;[\]]/y)],
];
