import type { ServicePort } from '../../apis/core/service.js';
import type { BackendTlsNode } from '../policies/backend-tls-node.js';

/** How requests are sent to a port, by its `appProtocol` (GEP-1911). */
interface AppProtocol {
  /** HTTP/1.1, or HTTP/2 by prior knowledge. */
  readonly protocol: 'http' | 'h2c';
  readonly needsTls?: boolean;
}

/** The names of KEP-3726, and those without a domain that are in common use. */
const PROTOCOLS: ReadonlyMap<string, AppProtocol> = new Map<string, AppProtocol>([
  ['', { protocol: 'http' }],
  ['http', { protocol: 'http' }],
  ['tcp', { protocol: 'http' }],
  ['ws', { protocol: 'http' }],
  ['grpc-web', { protocol: 'http' }],
  ['kubernetes.io/ws', { protocol: 'http' }],
  ['grpc', { protocol: 'h2c' }],
  ['http2', { protocol: 'h2c' }],
  ['h2c', { protocol: 'h2c' }],
  ['kubernetes.io/h2c', { protocol: 'h2c' }],
  ['https', { protocol: 'http', needsTls: true }],
  ['tls', { protocol: 'http', needsTls: true }],
  ['wss', { protocol: 'http', needsTls: true }],
  ['kubernetes.io/wss', { protocol: 'http', needsTls: true }],
]);

function protocolOf({ appProtocol = '' }: ServicePort): AppProtocol | undefined {
  return PROTOCOLS.get(appProtocol.toLowerCase());
}

export function httpProtocolOf(port: ServicePort): AppProtocol['protocol'] {
  return protocolOf(port)?.protocol ?? 'http';
}

/**
 * Why no traffic may be sent to a port after TLS termination: the backend expects TLS but would get clear
 * text, no trust is configured for it, or it does not support the protocol.
 */
export function findTransportFault(
  port: ServicePort,
  carries: 'http' | 'bytes',
  policy: BackendTlsNode | undefined,
): string | undefined {
  const known = protocolOf(port);
  if (!known && carries === 'http') return `appProtocol "${port.appProtocol ?? ''}" is not supported`;
  if (policy) return policy.tls ? undefined : `BackendTLSPolicy ${policy.id}: ${policy.accepted.message}`;
  return known?.needsTls
    ? `appProtocol "${port.appProtocol ?? ''}" requires a BackendTLSPolicy for the Service`
    : undefined;
}
