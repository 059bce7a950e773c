import { enclosed, lineComment, matching, quoted, whitespace } from '../syntax/scanners.js';
import { type Token, type TokenRules, tokensOf } from '../syntax/statement-tokens.js';

/** A token of PromQL, in lower case. */
export type Word = Pick<Token, 'type' | 'text'>;

export const PROMQL: TokenRules = [
  ['skipped', whitespace],
  ['skipped', lineComment('#')],
  ['text', quoted('"', { forbidden: '\n' })],
  ['text', quoted("'", { forbidden: '\n' })],
  ['text', enclosed('`', '`')],
  // Numbers and durations, which may have underscores since Prometheus 3.
  [
    'number',
    matching(
      /(?:\d+(?:ms|[smhdwy]))+|0[xX][\da-fA-F_]+|(?:\d[\d_]*(?:\.[\d_]*)?|\.\d[\d_]*)(?:[eE][+-]?\d+)?/y,
    ),
  ],
  // Prometheus 3.17 and VictoriaMetrics accept dots and Unicode letters in names without quotes.
  ['name', matching(/[\p{L}_:][\p{L}\p{Nd}_:.]*/uy)],
  ['sign', matching(/[-+*/%^=!~<>(){}[\],@]/y)],
];

/**
 * The tokens of a query without its strings and comments.
 * @throws NotSplittable
 */
export function promqlWords(query: string): readonly Word[] {
  return tokensOf(query, PROMQL)
    .filter(({ type }) => type !== 'text')
    .map(({ type, text }) => ({ type, text: text.toLowerCase() }));
}
