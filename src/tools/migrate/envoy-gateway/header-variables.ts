/** Envoy expands `%NAME%` in the values of header modifiers, which are literal here. */

import type { Conversion, Fields, NamespacedObject } from '../conversion.js';
import { editsOf, withoutHeader } from '../rule-filters.js';

const VARIABLE = /%[A-Z][A-Z_]+(?:\([^)]*\))?(?::\d+)?%/;
const EQUIVALENTS: ReadonlyMap<string, string> = new Map([
  ['%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%', '${client_ip}'],
  ['%REQ(x-request-id)%', '${request_id}'],
]);

/** Moves the request headers that have an equivalent to `requestRewriter`, and reports the others. */
export function withoutVariables(filter: Fields, route: NamespacedObject, conversion: Conversion): Fields {
  let rest = filter;
  for (const side of ['requestHeaderModifier', 'responseHeaderModifier'])
    for (const { operation, name, value } of editsOf(filter[side])) {
      if (!VARIABLE.test(value)) continue;
      const equivalent =
        operation === 'set' && side.startsWith('request') ? EQUIVALENTS.get(value) : undefined;
      if (equivalent === undefined) {
        conversion.workspace.report(
          route,
          `the header ${name} gets the text ${value}, which is not expanded`,
        );
        continue;
      }
      conversion.policies.push({ requestRewriter: [['header', 'expand', name, equivalent]] });
      rest = withoutHeader(rest, name.toLowerCase());
    }
  return rest;
}
