import type { TcpRoute, TlsRoute, UdpRoute } from '../../apis/gateway/stream-route.js';
import { findUnsupportedField } from '../nodes/rule.js';
import { type RuleFaults, ruleFaults } from './rule-faults.js';

/** Finds the rules that use a restricting field of a newer API version. Such a rule forwards nothing. */
export function checkStreamRoute(route: TlsRoute | TcpRoute | UdpRoute): RuleFaults {
  return ruleFaults(route.spec.rules, (_rule, field) => findUnsupportedField(route, field));
}
