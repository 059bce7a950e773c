/** Selects how to handle an allowed request by one of its attributes. Uses Trickster's terms. */
export interface RequestRuleContent {
  readonly input: RuleInput;
  readonly operation: RuleOperation;
  /** What `modulo` divides by. */
  readonly operand: number;
  /** Changes before the input is read. */
  readonly before: readonly (readonly string[])[];
  /** The first one that matches decides. */
  readonly cases: readonly RuleCase[];
  /** Without a match. */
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
  /** Of the parameter or header. */
  readonly name: string;
  /** How the input and the matches are compared. */
  readonly type: 'string' | 'num' | 'bool';
  readonly isBase64: boolean;
  /** One of its parts, counted from 0 on, or from the end with -1; absent: all of it. */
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
  /** Changes of the request, as those of a rewriter. */
  readonly instructions: readonly (readonly string[])[];
  /** The client is sent there instead. */
  readonly redirectUrl?: string;
}

export interface RuleCase extends RuleOutcome {
  readonly matches: readonly string[];
}
