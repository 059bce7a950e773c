import type { KeyedControl } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'request-rule': RequestRule;
  }
}

/** Decides how to handle requests that passed access control. */
export interface RequestRule extends KeyedControl, RequestRuleContent {
  readonly type: 'request-rule';
}

/** Selects how to handle an allowed request by one of its attributes. Uses Trickster's terms. */
export interface RequestRuleContent {
  readonly input: RuleInput;
  readonly operation: RuleOperation;
  /** The divisor for `modulo`. */
  readonly operand: number;
  /** Rewrites applied before the input is read. */
  readonly before: readonly (readonly string[])[];
  /** The first one that matches decides. */
  readonly cases: readonly RuleCase[];
  /** The outcome if no case matches. */
  readonly otherwise: RuleOutcome;
}

export const RULE_SOURCES = [
  'url',
  'url_no_params',
  'scheme',
  'host',
  'hostname',
  'port',
  'path',
  'params',
  'param',
  'header',
  'user',
] as const;

export interface RuleInput {
  readonly source: (typeof RULE_SOURCES)[number];
  /** The name of the parameter or header. */
  readonly name: string;
  /** How the input and the matches are compared. */
  readonly type: 'string' | 'num' | 'bool';
  readonly isBase64: boolean;
  /** Selects one part of the input, counted from 0, or from the end with -1. Default: the whole input. */
  readonly part?: { readonly delimiter: string; readonly index: number };
}

export const RULE_OPERATIONS = [
  'eq',
  'prefix',
  'suffix',
  'contains',
  'rmatch',
  'md5',
  'sha1',
  'modulo',
  'lt',
  'le',
  'gt',
  'ge',
] as const;
export type RuleOperation = (typeof RULE_OPERATIONS)[number];

export interface RuleOutcome {
  /** Changes to the request, in the format of a rewriter. */
  readonly instructions: readonly (readonly string[])[];
  /** Redirects the client to this URL instead. */
  readonly redirectUrl?: string;
}

export interface RuleCase extends RuleOutcome {
  readonly matches: readonly string[];
}
