import { enclosed, lineComment, matching, quoted, whitespace } from '../syntax/scanners.js';
import type { TokenRules } from '../syntax/statement-tokens.js';

/** What ClickHouse's SQL is made of. Parameters (`{name:Type}`), lambdas and casts by `::` are not among it. */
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
