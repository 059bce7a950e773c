import type { Message } from '../../../shared/causes/problem-message.js';
import type { SessionPersistence } from '../../apis/gateway/session-persistence.js';
import type { BackendTlsSettings } from '../policies/backend-tls-node.js';
import type { Condition } from '../../apis/meta.js';
import type { NamedEndpoint } from './named-endpoint.js';

/** What is sent to a target with a problem is refused. */
export type ResolvedBackend =
  { readonly target: BackendTarget; readonly problem?: Condition } | { readonly problem: Condition };

/** A port of a Service that a route may send to. */
export interface BackendTarget {
  readonly namespace: string;
  readonly service: string;
  readonly port: number;
  /** `''` when the only port has none: EndpointSlices name their ports alike. */
  readonly portName: string;
  /** The Service has further ports. */
  readonly hasSiblings?: boolean;
  readonly transport: 'TCP' | 'UDP';
  /** What HTTPRoutes are sent as: HTTP/1.1, or HTTP/2 by prior knowledge. */
  readonly protocol: 'http' | 'h2c';
  /** Why nothing may be sent to it, except bytes whose TLS does not end at the gateway. */
  readonly fault?: Message;
  /** Its `appProtocol` is a fault for other routes, so it needs an upstream of its own. */
  readonly ignoresAppProtocol?: boolean;
  /** Present for an XBackend. `service` is then the generated Service that lists its pods. */
  readonly backend?: XBackendSettings;
}

/** What an XBackend says itself, and no policy of a Service can change. */
interface XBackendSettings {
  readonly name: string;
  /** Of type ExternalHostname. */
  readonly endpoint?: NamedEndpoint;
  readonly tls?: BackendTlsSettings;
  readonly sessionPersistence?: SessionPersistence;
}
