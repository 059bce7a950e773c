import type { StepAlignment } from '../../../shared/ir/cache-policy.js';
import type { QueryRequest } from './database-request.js';
import { commentsOf, type TokenRules } from '../syntax/statement-tokens.js';

/** The cache hints in a query comment, in Trickster's syntax. */
export interface QueryHints {
  /** `trickster-backfill-tolerance:60`, in seconds. */
  readonly volatileMs?: number;
  /** `trickster-step-align:off`. */
  readonly stepAlignment?: StepAlignment;
}

const HINT = /\btrickster-([a-z-]{1,32}):[ \t]{0,32}([\w.]{1,32})/g;
const ALIGNMENTS: readonly StepAlignment[] = [
  'truncate',
  'drop',
  'partial',
  'partial_start',
  'partial_end',
  'off',
];

/** A hint in the query takes precedence over the policy. */
export function alignmentOf(
  { stepAlignment: hinted }: QueryHints,
  { stepAlignment = 'off' }: Pick<QueryRequest, 'stepAlignment'>,
): StepAlignment {
  return hinted ?? stepAlignment;
}

/** Reads the hints from a statement in a language that has comments. */
export function statementHints(statement: string, rules: TokenRules): QueryHints {
  return statement.includes('trickster-') ? readHints(commentsOf(statement, rules)) : NONE;
}

const NONE: QueryHints = {};

/** @param comments of the query; unknown content is ignored. */
function readHints(comments: string): QueryHints {
  const hints = new Map([...comments.matchAll(HINT)].map(([, name = '', value = '']) => [name, value]));
  const seconds = hints.get('volatile-window') ?? hints.get('backfill-tolerance');
  const stepAlignment = ALIGNMENTS.find((mode) => mode === hints.get('step-align'));
  return {
    ...(seconds !== undefined && /^\d{1,9}$/.test(seconds) && { volatileMs: Number(seconds) * 1000 }),
    ...(stepAlignment && { stepAlignment }),
  };
}
