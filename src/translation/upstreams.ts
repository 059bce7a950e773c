import type { EndpointSlice } from '../apis/core/endpoint-slice.js';
import type { Service } from '../apis/core/service.js';
import type { BackendTlsNode } from '../graph/policies/backend-tls-policy.js';
import type { Upstream } from '../ir/upstream.js';
import { selectEndpoints } from './endpoints.js';
import { externalEndpoints } from './external-endpoints.js';
import type { UpstreamRequest } from './upstream-request.js';

/** Time in ms to open a connection to an endpoint. */
const CONNECT_TIMEOUT_MS = 5_000;

/** What an upstream is made from. */
interface UpstreamParts {
  readonly service: Service | undefined;
  readonly slices: readonly EndpointSlice[];
  /** The BackendTLSPolicy that governs the port. */
  readonly backendTls: BackendTlsNode | undefined;
}

export function toUpstream(
  request: UpstreamRequest,
  { service, slices, backendTls }: UpstreamParts,
): Upstream {
  const { key, protocol, target } = request;
  const common = { key, protocol, connectTimeoutMs: CONNECT_TIMEOUT_MS, ...request.settings } as const;
  const endpoints = endpointsOf(request, service, slices);
  if (!request.allowsTls) return { ...common, endpoints };
  // Where TLS cannot be made as it has to be nothing may be sent, least of all in clear text.
  if (target.fault !== undefined) {
    const reason = `Service ${target.namespace}/${target.service} port ${target.port}: ${target.fault}`;
    return { ...common, endpoints, refusal: { status: 500, reason } };
  }
  if (!backendTls?.tls) return { ...common, endpoints };
  const clientCertificate = backendTls.tls.clientCertificate ?? request.clientCertificate;
  const tls = { ...backendTls.tls, ...(clientCertificate !== undefined && { clientCertificate }) };
  return { ...common, endpoints, tls };
}

function endpointsOf(
  request: UpstreamRequest,
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): Upstream['endpoints'] {
  if (service?.spec.type === 'ExternalName') return externalEndpoints(request.target, service, slices);
  return request.routingMode === 'service'
    ? toClusterIp(request, service, slices)
    : selectEndpoints(request.target, service, slices);
}

/** A headless Service has no address of its own, so its endpoints are dialled in both modes. */
function toClusterIp(
  { target }: UpstreamRequest,
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): Upstream['endpoints'] {
  const address = service?.spec.clusterIP;
  return address === undefined || address === '' || address === 'None'
    ? selectEndpoints(target, service, slices)
    : [{ address, port: target.port }];
}
