/** Envoy Gateway translates gRPC-Web on every listener that has a GRPCRoute, unless a ClientTrafficPolicy decides. */

import type { HttpBackendRef } from '../../../control-plane/apis/gateway/http-route.js';
import type { ConvertedListener } from '../copy-gateways.js';
import type { RuleLocation } from '../conversion.js';

/** The values of `appProtocol` for which Envoy Gateway uses HTTP/2. */
const HTTP2: ReadonlySet<string | undefined> = new Set(['kubernetes.io/h2c', 'grpc']);

interface ListenerFacts extends Pick<ConvertedListener, 'implementation' | 'enablesGrpcWeb'> {
  readonly hasGrpcRoute: boolean;
}

/** Of the HTTPRoutes that only share a listener with a GRPCRoute, those without an HTTP/2 backend cannot serve gRPC. */
export function hasGrpcWeb(
  refs: readonly HttpBackendRef[],
  { implementation, enablesGrpcWeb, hasGrpcRoute }: ListenerFacts,
  location: RuleLocation,
): boolean {
  const { kind } = location.route;
  if (kind !== 'HTTPRoute' && kind !== 'GRPCRoute') return false;
  if (enablesGrpcWeb !== undefined) return enablesGrpcWeb;
  if (implementation !== 'Envoy Gateway' || !hasGrpcRoute) return false;
  return kind === 'GRPCRoute' || refs.some((ref) => mayUseHttp2(ref, location));
}

/** Also true if the protocol is unknown, because the backend is not a Service of the input. */
function mayUseHttp2(
  { kind, namespace, name, port }: HttpBackendRef,
  { route, conversion }: RuleLocation,
): boolean {
  const key = `${namespace ?? route.metadata.namespace}/${name}`;
  const service = kind === 'Service' ? conversion.workspace.cluster.Service.get(key) : undefined;
  return !service || HTTP2.has(service.spec.ports.find((one) => one.port === port)?.appProtocol);
}
