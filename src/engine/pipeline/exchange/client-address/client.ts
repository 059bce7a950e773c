/**
 * The sender of a request and the origin that it addressed. It is resolved once per request from the socket,
 * the PROXY header and trusted proxies. Features read it from the exchange instead of parsing `X-Forwarded-*`
 * themselves, so that they all agree.
 */
export interface Client {
  /** The client IP in canonical form. An IPv4-mapped IPv6 address is converted to IPv4. */
  readonly address: string;
  readonly scheme: 'http' | 'https';
  /** `host` or `host:port` in the client's URL. Routing uses `Host`, which differs if a trusted proxy rewrote it. */
  readonly authority: string;
  /** The port that the client connected to. */
  readonly port: number;
  /** A trusted proxy stated `port` in `X-Forwarded-Port`. */
  readonly isPortForwarded?: boolean;
  /**
   * The scheme, host and port that forwarding headers report to the backend, if they differ from the
   * connection and `Host`. Otherwise `''`. A response may depend on them, so they are part of cache keys.
   */
  readonly forwardedOrigin: string;
}
