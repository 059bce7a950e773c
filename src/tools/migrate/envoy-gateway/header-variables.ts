/** Envoy expands `%NAME%` in the values of header modifiers, which are literal here. Many implementations run on Envoy. */

import type { Fields, RuleLocation } from '../conversion.js';
import { editsOf, type HeaderEdit, withoutHeader } from '../rule-filters.js';

/** The first words of Envoy's variables. Any name in upper case would also match text such as `%EF%BB%BF`. */
const FIRST_WORDS =
  `ACCESS BYTES CEL CLUSTER COALESCE COMMON CONNECTION CUSTOM DOWNSTREAM DURATION DYNAMIC EMIT ENVIRONMENT
  FILTER GRPC HOSTNAME METADATA PATH PER PROTOCOL QUERY REQ REQUEST REQUESTED RESP RESPONSE ROUNDTRIP ROUTE SPAN START
  STREAM TLS TRACE TRAILER UNIQUE UPSTREAM VIRTUAL`.split(/\s+/);
const VARIABLE = new RegExp(String.raw`%(?:${FIRST_WORDS.join('|')})(?:_[A-Z\d_]+)?(?:\(.*?\))?(?::\d+)?%`);
const MODIFIERS = ['requestHeaderModifier', 'responseHeaderModifier'] as const;
const EQUIVALENTS: ReadonlyMap<string, string> = new Map([
  ['%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%', '${client_ip}'],
  ['%REQ(x-request-id)%', '${request_id}'],
]);

export interface VariableUse extends HeaderEdit {
  /** The field of the filter. */
  readonly modifier: (typeof MODIFIERS)[number];
  /** The position in the list of its operation. */
  readonly index: number;
  readonly variable: string;
}

/** The edits of a filter whose values contain one of Envoy's variables. */
export function variablesIn(
  filter: Partial<Record<VariableUse['modifier'], unknown>>,
): readonly VariableUse[] {
  return MODIFIERS.flatMap((modifier) => {
    const edits = editsOf(filter[modifier]);
    return edits.flatMap((edit, position) => {
      const variable = VARIABLE.exec(edit.value)?.[0];
      const index = position - edits.findIndex(({ operation }) => operation === edit.operation);
      return variable === undefined ? [] : { ...edit, modifier, index, variable };
    });
  });
}

/** Moves the request headers that have an equivalent to `requestRewriter`, and reports the others. */
export function withoutVariables(filter: Fields, location: RuleLocation): Fields {
  let rest = filter;
  for (const use of variablesIn(filter)) {
    const { modifier, operation, name, value } = use;
    const equivalent =
      operation === 'set' && modifier === 'requestHeaderModifier' ? EQUIVALENTS.get(value) : undefined;
    if (equivalent === undefined) {
      reportVariable(use, location);
      continue;
    }
    location.conversion.policies.push({ requestRewriter: [['header', 'expand', name, equivalent]] });
    rest = withoutHeader(rest, name.toLowerCase());
  }
  return rest;
}

export function reportVariable({ name, value }: VariableUse, { route, conversion }: RuleLocation): void {
  conversion.workspace.report(route, `the header ${name} gets the text ${value}, which is not expanded`);
}
