import { createHash } from 'node:crypto';

import type { RequestRuleContent, RuleInput } from './config.js';
import type { PathCaptures } from '../../engine/exchange/contracts/path-captures.js';
import { compilePattern, PathPattern } from '../../engine/routing/pattern.js';

/** Tests whether an input matches, and provides the groups that a pattern captured. */
export interface RuleMatch {
  readonly test: (input: string) => boolean;
  readonly captures?: PathCaptures;
}

type Rule = Pick<RequestRuleContent, 'operation' | 'operand'> & { readonly type: RuleInput['type'] };

export function compileMatch({ operation, operand, type }: Rule, match: string): RuleMatch {
  const same = normalizerOf(type);
  const wanted = same(match);
  switch (operation) {
    case 'eq':
      return { test: (input) => same(input) === wanted };
    case 'prefix':
      return { test: (input) => input.startsWith(match) };
    case 'suffix':
      return { test: (input) => input.endsWith(match) };
    case 'contains':
      return { test: (input) => input.includes(match) };
    case 'rmatch': {
      // As in Trickster a match may be anywhere in the input.
      const source = `(?s:.*?)(?:${match})(?s:.*)`;
      const pattern = compilePattern(source);
      return { test: (input) => pattern.test(input), captures: new PathPattern(source) };
    }
    case 'md5':
    case 'sha1':
      return { test: (input) => createHash(operation).update(input).digest('hex') === match.toLowerCase() };
    case 'modulo':
      return { test: (input) => numberOf(input) % operand === numberOf(match) };
    default: {
      const compare = COMPARISONS[operation];
      return { test: (input) => compare(numberOf(input), numberOf(match)) };
    }
  }
}

const COMPARISONS = {
  lt: (input: number, match: number) => input < match,
  le: (input: number, match: number) => input <= match,
  gt: (input: number, match: number) => input > match,
  ge: (input: number, match: number) => input >= match,
};

/** Normalizes texts so that equivalent ones compare equal. NaN equals nothing. */
function normalizerOf(type: RuleInput['type']): (text: string) => string | number | boolean {
  if (type === 'num') return numberOf;
  if (type === 'bool') return (text) => /^(1|t|true)$/i.test(text);
  return (text) => text;
}

function numberOf(text: string): number {
  return text.trim() === '' ? NaN : Number(text);
}
