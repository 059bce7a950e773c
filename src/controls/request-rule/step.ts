import type { CompiledControl, ControlStep } from '../../engine/access/compiled-control.js';
import type { Captures } from '../../engine/exchange/contracts/path-captures.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/exchange/contracts/step-outcome.js';
import type { Exchange } from '../../engine/exchange/exchange.js';
import { FieldList } from '../../engine/exchange/message/fields.js';
import { PlainResponseHead } from '../../engine/exchange/message/heads.js';
import { RequestRewriter } from '../request-rewriter/step.js';
import { Template } from '../request-rewriter/template.js';
import type { RequestRule, RuleOutcome } from './config.js';
import { compileInput, type InputReader } from './rule-input.js';
import { compileMatch, type RuleMatch } from './rule-match.js';

interface CompiledOutcome {
  readonly rewriter: RequestRewriter;
  readonly redirectUrl: Template | undefined;
}

interface CompiledCase extends CompiledOutcome {
  readonly matches: readonly RuleMatch[];
}

/** Rewrites or redirects requests based on their contents. */
export class RuleEvaluator implements CompiledControl {
  readonly #before: RequestRewriter;
  readonly #read: InputReader;
  readonly #cases: readonly CompiledCase[];
  readonly #otherwise: CompiledOutcome;

  constructor(rule: RequestRule) {
    const { input, operation, operand, before, cases, otherwise } = rule;
    this.#before = new RequestRewriter({ instructions: before });
    this.#read = compileInput(input);
    this.#cases = cases.map(({ matches, ...outcome }) => ({
      ...compileOutcome(outcome),
      matches: matches.map((match) => compileMatch({ operation, operand, type: input.type }, match)),
    }));
    this.#otherwise = compileOutcome(otherwise);
  }

  admit(exchange: Exchange): StepOutcome {
    this.#before.admit(exchange);
    const input = this.#read(exchange);
    if (input !== undefined)
      for (const one of this.#cases) {
        const match = one.matches.find(({ test }) => test(input));
        if (match) return settle(exchange, one, match.captures?.capture(input));
      }
    return settle(exchange, this.#otherwise);
  }
}

function compileOutcome({ instructions, redirectUrl }: RuleOutcome): CompiledOutcome {
  return {
    rewriter: new RequestRewriter({ instructions }),
    redirectUrl: redirectUrl === undefined ? undefined : new Template(redirectUrl),
  };
}

/** @param captures the groups captured from the input */
function settle(
  exchange: Exchange,
  { rewriter, redirectUrl }: CompiledOutcome,
  captures?: Captures,
): StepOutcome {
  rewriter.rewrite(exchange, captures);
  if (!redirectUrl) return CONTINUE;
  const location = redirectUrl.expand(exchange, captures) ?? '/';
  // Text captured from a request may contain any character.
  const literal = location.replace(/[^!-~]+/g, (part) => encodeURIComponent(part.toWellFormed()));
  const fields = new FieldList(['location', literal, 'content-length', '0']);
  exchange.sendResponse(new PlainResponseHead(302, fields, 0));
  return RESPONDED;
}

export const requestRuleStep: ControlStep<RequestRule> = {
  restricts: true,
  compile: (control) => new RuleEvaluator(control),
};
