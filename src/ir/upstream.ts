import type { UpstreamTls } from './tls.js';

/** One port of a backend with its endpoints. Changes of endpoints touch this and nothing else. */
export interface Upstream extends BackendSettings {
  /**
   * `Service/ns/name/port`, with a suffix where TLS or protocol of its users differ; unique. What follows a `~` stands for
   * the settings, see {@link backendNameOf}: the settings of a key never change.
   */
  readonly key: string;
  /** `http`: HTTP/1.1. `h2c`: HTTP/2 by prior knowledge, or by ALPN when `tls` is given. `stream`: bytes. */
  readonly protocol: 'http' | 'h2c' | 'fastcgi' | 'stream';
  /** Sorted by address, then port. Empty: 503. */
  readonly endpoints: readonly UpstreamEndpoint[];
  readonly tls?: UpstreamTls;
  /**
   * Set if no request may be sent, for example because the BackendTLSPolicy is unusable. Requests get this
   * response instead.
   */
  readonly refusal?: Refusal;
  /** Time in ms to open a connection. */
  readonly connectTimeoutMs: number;
}

export interface UpstreamEndpoint {
  readonly address: string;
  readonly port: number;
  /** It is about to end: only sessions and connections that it has already stay with it. */
  readonly isLeaving?: true;
  /** Zone-aware routing: it is used only when no endpoint at a smaller distance is healthy. Absent: 0. */
  readonly distance?: number;
  /** Present when `address` must not resolve to a loopback or link-local address outside of these networks. */
  readonly allowedLocalNetworks?: readonly string[];
}

/** A response that the gateway generates because part of the configuration cannot be supported. */
export interface Refusal {
  readonly status: 500 | 502 | 503;
  /** One sentence for the access log and `explain`; never sent to the client. */
  readonly reason: string;
}

/** How endpoints are chosen and watched. Absent: in turn, and believed to be as their source says. */
export interface BackendSettings {
  /** Time in ms to open a connection. */
  readonly connectTimeoutMs?: number;
  /** Time in ms that an endpoint may take no more of a body; 0 or absent: any. */
  readonly sendTimeoutMs?: number;
  /** A connection of HTTP/1.1 carries one request. */
  readonly isSingleUse?: boolean;
  readonly balancing?: Balancing;
  readonly health?: HealthCheck;
  readonly ejection?: Ejection;
  /** Time in ms in which an endpoint that comes (back) gets its full share. */
  readonly slowStartMs?: number;
  /** Version of the PROXY header that each relayed connection begins with. */
  readonly proxyProtocol?: 1 | 2;
  /** With a smaller share of usable endpoints, in percent, all of them are used. With none they always are. */
  readonly panicPercent?: number;
  readonly fastCgi?: FastCgi;
}

/** The parameters passed to a FastCGI application in addition to the request. */
export interface FastCgi {
  /** The script for paths that end with a slash. */
  readonly index?: string;
  /** They win over the variables of the request, for which `${NAME}` stands in them. */
  readonly params?: Readonly<Record<string, string>>;
}

/**
 * - `rr`: in turn
 * - `p2c`: of two, drawn by lot, the one with fewer requests in flight
 * - `lc`: fewest requests in flight
 * - `lt`: shortest time to answer, times requests in flight
 * - `hrw`: the same one for the same key; the key's next one when it is gone
 */
export interface Balancing {
  readonly method: 'rr' | 'p2c' | 'lc' | 'lt' | 'hrw';
  /** For `hrw`; absent: the client's address. */
  readonly key?: RequestKey;
  /** For `hrw`: so many endpoints share the requests of a key. */
  readonly subsetSize?: number;
}

/**
 * The key that distinguishes clients. If the header is missing, or the protocol has no headers, the client IP
 * is used.
 */
export type RequestKey =
  | { readonly source: 'client-ip' | 'host' | 'uri' }
  | { readonly source: 'header' | 'cookie' | 'query'; readonly name: string };

/** Sends the same probe to every endpoint periodically. */
export interface HealthCheck {
  readonly probe: HttpProbe | TcpProbe | GrpcProbe;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Failures in a row after which an endpoint is out, and successes after which it is back. The first probe decides alone. */
  readonly failureThreshold: number;
  readonly recoveryThreshold: number;
}

export interface HttpProbe {
  readonly type: 'http';
  readonly method: string;
  /** With the query. */
  readonly path: string;
  /** Absent: the endpoint's address and port. */
  readonly host?: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body?: string;
  /** Of good responses: from the first to the last of each. */
  readonly statuses: readonly (readonly [first: number, last: number])[];
  /** Each must be there with this value. */
  readonly answerHeaders: readonly (readonly [name: string, value: string])[];
  /** What a good response contains. */
  readonly answerBody?: string;
}

/** A connection can be made, TLS included. */
export interface TcpProbe {
  readonly type: 'tcp';
}

/** The health protocol of gRPC. */
export interface GrpcProbe {
  readonly type: 'grpc';
  /** `''` is the whole server. */
  readonly service: string;
}

/** Takes endpoints out for a time that fail while they serve. */
export interface Ejection {
  /** Errors in a row: 5xx, no connection, no response in time. */
  readonly errors: number;
  /** A response that takes longer to begin is an error. */
  readonly slowMs?: number;
  /** The first time out; each further one is twice as long, up to `maxMs`. */
  readonly baseMs: number;
  readonly maxMs: number;
  /** Share of the endpoints that may be out at a time; one always may when there are others. */
  readonly maxPercent: number;
}

/** The key without what stands for its settings: the same backend, however it is balanced. */
export function backendNameOf(upstream: string): string {
  const end = upstream.indexOf('~');
  return end < 0 ? upstream : upstream.slice(0, end);
}

/** Whether anything has to be known of its endpoints besides their addresses. */
export function isWatched({ balancing, health, ejection, slowStartMs }: BackendSettings): boolean {
  return (balancing !== undefined && balancing.method !== 'rr') || !!health || !!ejection || !!slowStartMs;
}
