import type { HttpRoute, HttpRouteRule } from '../../apis/gateway/http-route.js';
import type { RuleFault } from '../nodes/http-rule.js';
import { findHttpMatchFault } from '../nodes/match-faults.js';
import { findSessionFault } from '../nodes/session-fault.js';
import { findFiltersFault, findTimeoutsFault, findUnsupportedField } from '../nodes/rule.js';
import type { Libraries } from '../libraries.js';
import { type RuleFaults, ruleFaults } from './rule-faults.js';

/** Finds the rules that cannot be served as written. Requests that match such a rule get 500. */
export function checkHttpRoute(route: HttpRoute, libraries: Libraries): RuleFaults {
  return ruleFaults(
    route.spec.rules,
    (rule, field) => findFault(rule, libraries) ?? findUnsupportedField(route, field),
  );
}

function findFault(rule: HttpRouteRule, libraries: Libraries): RuleFault | undefined {
  for (const [index, match] of rule.matches.entries()) {
    const fault = findHttpMatchFault(match, `matches[${index}]`, libraries);
    if (fault) return fault;
  }
  const prefixOnly = rule.matches.every(({ path }) => path.type === 'PathPrefix');
  return (
    findFiltersFault(rule.filters ?? [], rule.backendRefs ?? [], prefixOnly) ??
    findTimeoutsFault(rule.timeouts ?? {}) ??
    findSessionFault(rule.sessionPersistence)
  );
}
