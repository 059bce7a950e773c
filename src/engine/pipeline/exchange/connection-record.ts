import type { CauseId } from '../../../shared/causes/causes.js';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type { Termination } from './exchange-record.js';

/**
 * The facts about a TCP or TLS connection or a UDP session that has ended or was refused. HTTP connections have no
 * record. Times come from `performance.now()`, in ms.
 */
export interface ConnectionRecord {
  /** `TLS` is passthrough as well as a terminated TLSRoute. */
  readonly protocol: 'TCP' | 'TLS' | 'UDP';
  /** `Listener.key` */
  readonly listener: string;
  /** The client IP, from the PROXY header if there is one. */
  readonly client: string;
  /** The address and port that the client connected to. */
  readonly local: { readonly address: string; readonly port: number };
  /** The SNI name, or `''`. The client chooses it, so it must be escaped. */
  readonly serverName: string;
  /** The key of the route, such as `TCPRoute/shop/db`. Undefined if the listener has none. */
  readonly route: string | undefined;
  /** The namespace of the route. */
  readonly namespace: string | undefined;
  /** The last backend that was selected, such as `Service/shop/db/5432`. */
  readonly backend: string | undefined;
  /** The key of that backend's upstream. */
  readonly upstream: string | undefined;
  /** The endpoint of the last attempt. */
  readonly endpoint: UpstreamEndpoint | undefined;
  readonly attempts: number;
  /** The payload from the client and to it, without PROXY headers. It is decrypted if the gateway terminates TLS. */
  readonly bytesReceived: number;
  readonly bytesSent: number;
  /** After the PROXY header and the gateway's part of the TLS handshake. */
  readonly startedAt: number;
  readonly endedAt: number;
  readonly termination: Termination;
  /** Set if the gateway has refused or ended the connection. Every UDP session has one, which is usually routine. */
  readonly cause: CauseId | undefined;
  /** Adds to the text of the cause, or names the error of a socket. `''` if there is nothing to add. */
  readonly detail: string;
  /** The controls in detect mode that would have refused the connection, such as `shop/office:ipACL`. */
  readonly wouldDeny: readonly string[] | undefined;
  /** The access log skips it, because it is part of a flood of refused datagrams. */
  readonly isUnlogged?: boolean;
}

/** What the access controls read and write of a new connection or UDP session. */
export interface CheckedConnection extends Pick<ConnectionRecord, 'client' | 'route'> {
  /** Only `DenialRecorder` sets it. */
  wouldDeny: string[] | undefined;
}

export interface ConnectionObserver {
  /** Called once for each connection or session. It must not throw. The record does not change afterwards. */
  onConnectionEnd(record: ConnectionRecord): void;
}

/** The codes of `$status` in nginx's stream module. Any other cause ends a connection that was relayed, which has 200. */
const STATUS_BY_CAUSE: Readonly<Partial<Record<CauseId, number>>> = {
  'proxy-header-invalid': 400,
  'proxy-header-timeout': 400,
  'tls-handshake-failed': 400,
  'tls-handshake-timeout': 400,
  'address-denied': 403,
  'address-list-invalid': 500,
  'tls-no-listener': 502,
  'tcp-no-backend': 502,
  'tcp-connect-failed': 502,
  'udp-no-endpoint': 502,
  'udp-endpoint-unreachable': 502,
  'connections-limit': 503,
  'memory-limit': 503,
  'open-files-share': 503,
  'udp-sessions-limit': 503,
  'udp-no-socket': 503,
};

export function statusOfConnection({ cause }: Pick<ConnectionRecord, 'cause'>): number {
  return (cause && STATUS_BY_CAUSE[cause]) ?? 200;
}
