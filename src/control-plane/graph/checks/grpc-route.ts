import type { GrpcRoute, GrpcRouteRule } from '../../apis/gateway/grpc-route.js';
import type { RuleFault } from '../nodes/http-rule.js';
import { findGrpcMatchFault } from '../nodes/match-faults.js';
import { findSessionFault } from '../nodes/session-fault.js';
import { findFiltersFault, findUnsupportedField } from '../nodes/rule.js';
import type { Libraries } from '../libraries.js';
import { type RuleFaults, ruleFaults } from './rule-faults.js';

/** Finds the rules that cannot be served as written. Requests that match such a rule get 500. */
export function checkGrpcRoute(route: GrpcRoute, libraries: Libraries): RuleFaults {
  return ruleFaults(
    route.spec.rules ?? [],
    (rule, field) => findFault(rule, libraries) ?? findUnsupportedField(route, field),
  );
}

function findFault(rule: GrpcRouteRule, libraries: Libraries): RuleFault | undefined {
  for (const [index, match] of (rule.matches ?? []).entries()) {
    const fault = findGrpcMatchFault(match, `matches[${index}]`, libraries);
    if (fault) return fault;
  }
  return (
    findFiltersFault(rule.filters ?? [], rule.backendRefs ?? [], false) ??
    findSessionFault(rule.sessionPersistence)
  );
}
