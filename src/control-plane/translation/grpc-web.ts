import type { HttpRule } from '../../shared/ir/http.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';

export interface RouteBackends {
  readonly isGrpcRoute: boolean;
  /** Whether the upstream with this key speaks HTTP/2. */
  readonly isHttp2: (upstream: string) => boolean;
}

/**
 * Applies `grpcWeb` of the most specific policy as a whole, so that its origins never get the credentials that another
 * policy allows. A rule that fails closed gets it too, because its refusal must reach browsers.
 */
export function withGrpcWeb(
  rule: HttpRule,
  policies: readonly TricksterTrafficNode[],
  { isGrpcRoute, isHttp2 }: RouteBackends,
): HttpRule {
  const policy = policies.findLast(({ settings }) => settings.grpcWeb);
  if (!policy) return rule;
  // gRPC needs HTTP/2. Any other backend may speak gRPC-Web itself, and so may the rule to which a rewrite leads.
  const serving = rule.backends.filter(({ weight }) => weight > 0);
  const upstreams = serving.flatMap(({ upstream }) => upstream ?? []);
  const hasBackends = rule.backends.length > 0 || rule.refusal !== undefined;
  if (!isGrpcRoute && !(hasBackends && upstreams.every(isHttp2))) {
    const isIntended = upstreams.some(isHttp2) || policy.targets.some(({ kind }) => kind === 'HTTPRoute');
    return isIntended && hasBackends ? { ...rule, skipsGrpcWeb: true } : rule;
  }
  const { allowOrigins, allowCredentials = false } = policy.settings.grpcWeb ?? {};
  return { ...rule, grpcWeb: allowOrigins ? { cors: { allowOrigins, allowCredentials } } : {} };
}
