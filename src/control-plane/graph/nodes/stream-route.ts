import type { TcpRoute, TlsRoute, UdpRoute } from '../../apis/gateway/stream-route.js';
import type { WithProxyHeader } from '../../apis/ingress/implied-names.js';
import type { Checked } from '../checks/checked.js';
import { checkStreamRoute, type RuleFaults } from '../checks/route-rules.js';
import type { Scope } from '../context.js';
import type { BackendNode, RulesVerdict } from './http-rule.js';
import { evaluateRules, resolveBackends } from './rule.js';

/** The rules of a TLSRoute, TCPRoute or UDPRoute: there is exactly one, and it only has backends. */
export interface StreamRulesNode extends RulesVerdict, WithProxyHeader {
  /** Empty if the rule uses something that cannot be supported. */
  readonly backends: readonly BackendNode[];
}

export function resolveStreamRules(
  route: Checked<TlsRoute | TcpRoute | UdpRoute, RuleFaults> & WithProxyHeader,
  kind: 'TLSRoute' | 'TCPRoute' | 'UDPRoute',
  scope: Scope,
): StreamRulesNode {
  const { namespace } = route.metadata;
  const faults = route.check ?? checkStreamRoute(route);
  const nodes = route.spec.rules.map((rule, index) => {
    const field = `spec.rules[${index}]`;
    const fault = faults[index];
    const backends = resolveBackends(rule.backendRefs, { kind, namespace, field }, scope);
    return { index, filters: [], backends, ...(fault && { fault }) };
  });
  const asTheyCome = nodes.map((node) => ({ ...node, backends: node.backends.map(withoutFault) }));
  const { unresolved } = evaluateRules(nodes);
  return {
    backends: nodes.flatMap(({ backends, fault }) => (fault ? [] : backends)),
    ...evaluateRules(asTheyCome),
    ...(route.sendsProxyHeader === true && { sendsProxyHeader: true }),
    ...(unresolved && { unresolvedAfterTls: unresolved }),
  };
}

/** Backend TLS settings are irrelevant to bytes that the client has encrypted. */
function withoutFault(node: BackendNode): BackendNode {
  return 'target' in node.backend ? { ...node, backend: { target: node.backend.target } } : node;
}
