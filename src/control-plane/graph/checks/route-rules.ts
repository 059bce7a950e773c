import type { GrpcRoute, GrpcRouteRule } from '../../apis/gateway/grpc-route.js';
import type { HttpRoute, HttpRouteRule } from '../../apis/gateway/http-route.js';
import type { TcpRoute, TlsRoute, UdpRoute } from '../../apis/gateway/stream-route.js';
import type { Libraries } from '../libraries.js';
import type { RuleFault } from '../nodes/http-rule.js';
import { findGrpcMatchFault, findHttpMatchFault } from '../nodes/match-faults.js';
import { findFiltersFault, findTimeoutsFault, findUnsupportedField } from '../nodes/rule.js';
import { findSessionFault } from '../nodes/session-fault.js';

/** The first fault of each rule of a route, by the index of the rule. */
export type RuleFaults = readonly (RuleFault | undefined)[];

/** Most routes are valid, and all of those share one result. */
const NO_FAULTS: RuleFaults = [];

export function ruleFaults<Rule>(
  rules: readonly Rule[],
  findFault: (rule: Rule, field: string) => RuleFault | undefined,
): RuleFaults {
  const faults = rules.map((rule, index) => findFault(rule, `spec.rules[${index}]`));
  return faults.some((fault) => fault !== undefined) ? faults : NO_FAULTS;
}

/** Finds the rules that use a restricting field of a newer API version. Such a rule forwards nothing. */
export function checkStreamRoute(route: TlsRoute | TcpRoute | UdpRoute): RuleFaults {
  return ruleFaults(route.spec.rules, (_rule, field) => findUnsupportedField(route, field));
}

/** Finds the rules that cannot be served as written. Requests that match such a rule get 500. */
export function checkGrpcRoute(route: GrpcRoute, libraries: Libraries): RuleFaults {
  return ruleFaults(
    route.spec.rules ?? [],
    (rule, field) => findGrpcFault(rule, libraries) ?? findUnsupportedField(route, field),
  );
}

function findGrpcFault(rule: GrpcRouteRule, libraries: Libraries): RuleFault | undefined {
  for (const [index, match] of (rule.matches ?? []).entries()) {
    const fault = findGrpcMatchFault(match, `matches[${index}]`, libraries);
    if (fault) return fault;
  }
  return (
    findFiltersFault(rule.filters ?? [], rule.backendRefs ?? [], false) ??
    findSessionFault(rule.sessionPersistence)
  );
}

/** Finds the rules that cannot be served as written. Requests that match such a rule get 500. */
export function checkHttpRoute(route: HttpRoute, libraries: Libraries): RuleFaults {
  return ruleFaults(
    route.spec.rules,
    (rule, field) => findHttpFault(rule, libraries) ?? findUnsupportedField(route, field),
  );
}

function findHttpFault(rule: HttpRouteRule, libraries: Libraries): RuleFault | undefined {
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
