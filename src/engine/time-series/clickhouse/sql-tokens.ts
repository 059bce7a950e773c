import type { TokenRules } from '../query/statement-tokens.js';

/** What ClickHouse's SQL is made of. Parameters (`{name:Type}`), lambdas and casts by `::` are not among it. */
export const CLICKHOUSE_SQL: TokenRules = [
  ['skipped', /(?:\s+|--[^\n]*|\/\*[^]*?\*\/)+/y],
  ['quoted', /"(?:[^"\\]|\\[^])*"|`(?:[^`\\]|\\[^])*`/y],
  ['text', /'(?:[^'\\]|\\[^]|'')*'/y],
  ['number', /(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?!\w)/y],
  ['name', /[A-Za-z_]\w*/y],
  ['sign', /<=|>=|!=|<>|==|\|\||[-+*/%=<>(),.;[\]]/y],
];
