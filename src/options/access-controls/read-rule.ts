import { RE2JS } from 're2js';

import type { RequestRule } from '../../ir/access-control.js';
import type { RuleOutcome } from '../../ir/request-rule.js';
import type { RewriteInstruction } from '../../formats/http/rewrite-instruction.js';
import type { RuleOptions } from '../sections/rules.js';
import { readRewriter } from './read-rewriter.js';

/** Reads a rule and inlines the rewriters that it names. Throws if the rule is invalid. */
export function readRule(
  key: string,
  { beforeName, afterName, noMatchName, redirectUrl, cases, ...rule }: RuleOptions,
  rewriters: Readonly<Record<string, readonly RewriteInstruction[]>>,
): RequestRule {
  const named = (name: string | undefined): readonly RewriteInstruction[] =>
    name === undefined ? [] : readRewriter(key, [['chain', 'exec', name]], rewriters).instructions;
  const after = named(afterName);
  const outcome = (name: string | undefined, url: string | undefined): RuleOutcome => ({
    instructions: [...named(name), ...after],
    ...(url !== undefined && { redirectUrl: url }),
  });
  const matches = Object.values(cases).flatMap((one) => one.matches);
  if (rule.operation === 'rmatch') for (const match of matches) RE2JS.compile(match);
  return {
    key,
    type: 'request-rule',
    ...rule,
    before: named(beforeName),
    cases: Object.values(cases).map((one) => ({
      matches: one.matches,
      ...outcome(one.rewriterName, one.redirectUrl),
    })),
    otherwise: outcome(noMatchName, redirectUrl),
  };
}
