import { Type } from '@sinclair/typebox';

import { RULE_OPERATIONS, RULE_SOURCES, type RequestRuleContent } from '../../ir/request-rule.js';
import { list, named, section, value } from '../fields.js';
import { integerWithin, oneOf, readName, type Reader } from '../readers.js';

/** A rule as the configuration file has it: rewriters are names. */
export interface RuleOptions extends Pick<RequestRuleContent, 'input' | 'operation' | 'operand'> {
  readonly beforeName?: string;
  readonly afterName?: string;
  readonly noMatchName?: string;
  readonly redirectUrl?: string;
  readonly cases: Readonly<Record<string, RuleCaseOptions>>;
}

interface RuleCaseOptions {
  readonly matches: readonly string[];
  readonly rewriterName?: string;
  readonly redirectUrl?: string;
}

const readMatch: Reader<string> = (given) =>
  typeof given === 'string' || typeof given === 'number' || typeof given === 'boolean'
    ? { value: String(given) }
    : { problem: 'must be a text or a number' };

const rewriterName = (meaning: string) => Type.Optional(value(readName, { meaning }));
const redirectUrl = (meaning: string) => Type.Optional(value(readName, { meaning }));

const ruleCaseSection = section(
  {
    matches: list(value(readMatch, { meaning: '' }), { minItems: 1, meaning: 'one of them has to match' }),
    req_rewriter_name: rewriterName('one of `request_rewriters`, for requests that match'),
    redirect_url: redirectUrl('where clients are sent (302) whose requests match'),
  },
  ({ matches, req_rewriter_name: name, redirect_url: url }): RuleCaseOptions => ({
    matches,
    ...(name !== undefined && { rewriterName: name }),
    ...(url !== undefined && { redirectUrl: url }),
  }),
);

const ruleSection = section(
  {
    input_source: value(oneOf(RULE_SOURCES), {
      meaning: `what is looked at: \`${RULE_SOURCES.join('`, `')}\` (who has signed in)`,
    }),
    input_key: Type.Optional(value(readName, { meaning: 'name of the `param` or `header`' })),
    input_type: value(oneOf(['string', 'num', 'bool']), { default: 'string', meaning: 'how `eq` compares' }),
    input_delimiter: Type.Optional(value(readName, { meaning: 'what separates the parts of the input' })),
    input_index: value(integerWithin(-100, 100), {
      default: 0,
      meaning: 'which part, from 0 on; -1 is the last one',
    }),
    input_encoding: value(oneOf(['none', 'base64']), {
      default: 'none',
      meaning: 'of the input or its part',
    }),
    operation: value(oneOf(RULE_OPERATIONS), {
      meaning: `how input and matches are compared: \`${RULE_OPERATIONS.join('`, `')}\``,
    }),
    operation_arg: value(integerWithin(1, 1_000_000_000), {
      default: 1,
      meaning: 'what `modulo` divides by',
    }),
    cases: named(ruleCaseSection, { named: 'case', default: {} }),
    ingress_req_rewriter_name: rewriterName(
      'one of `request_rewriters`, for all requests, before they are looked at',
    ),
    egress_req_rewriter_name: rewriterName('likewise, behind everything else'),
    nomatch_req_rewriter_name: rewriterName('likewise, for requests that no case matches'),
    redirect_url: redirectUrl('where clients are sent (302) whose requests no case matches'),
  },
  (given): RuleOptions => ({
    input: {
      source: given.input_source,
      name: given.input_key ?? '',
      type: given.input_type,
      isBase64: given.input_encoding === 'base64',
      ...(given.input_delimiter !== undefined && {
        part: { delimiter: given.input_delimiter, index: given.input_index },
      }),
    },
    operation: given.operation,
    operand: given.operation_arg,
    cases: given.cases,
    ...(given.ingress_req_rewriter_name !== undefined && { beforeName: given.ingress_req_rewriter_name }),
    ...(given.egress_req_rewriter_name !== undefined && { afterName: given.egress_req_rewriter_name }),
    ...(given.nomatch_req_rewriter_name !== undefined && { noMatchName: given.nomatch_req_rewriter_name }),
    ...(given.redirect_url !== undefined && { redirectUrl: given.redirect_url }),
  }),
);

export const rulesSection = named(ruleSection, { named: 'name', isLive: true, default: {} });
