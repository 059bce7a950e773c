import type { TcpRoute } from '../../apis/gateway/tcp-route.js';
import type { TlsRoute } from '../../apis/gateway/tls-route.js';
import type { UdpRoute } from '../../apis/gateway/udp-route.js';
import { findUnsupportedField } from '../nodes/rule.js';
import { type RuleFaults, ruleFaults } from './rule-faults.js';

/** Finds the rules that use a restricting field of a newer API version. Such a rule forwards nothing. */
export function checkStreamRoute(route: TlsRoute | TcpRoute | UdpRoute): RuleFaults {
  return ruleFaults(route.spec.rules, (_rule, field) => findUnsupportedField(route, field));
}
