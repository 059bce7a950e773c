import type { ListenerSettings } from '../../../../shared/ir/listener.js';
import type { FileSpan, PeerCertificate, WriteOutcome } from '../../../transport/transport.js';
import type { Failure } from '../gateway-responses/failure.js';
import type { Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import type { BodyChunk } from '../body/body-chunk.js';
import type { ConnectionLogins } from '../authentication/connection-logins.js';
import type { TunnelEnd } from '../tunnel.js';
import type { Handshake } from './handshake.js';

/** The properties that all requests of one client connection share. */
export interface DownstreamContext {
  /** The `Listener.key` of the listener that accepted the connection. */
  readonly listener: string;
  readonly settings: ListenerSettings;
  /** TLS terminated here, so the scheme is `https`. */
  readonly secure: boolean;
  /** A load balancer has terminated TLS, which is inferred from the destination port in its PROXY header. */
  readonly isTlsOffloaded?: boolean;
  readonly handshake?: Handshake | undefined;
  /**
   * Hostname of the `Server` that SNI selects (`''` is the one for any name); undefined without TLS. Only
   * `followListener` changes it.
   */
  sniServer: string | undefined;
  /**
   * The address of the TCP peer, or the source address in its PROXY header. It may be a proxy's address, so
   * use `Client.address` for the client IP.
   */
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  /** The port that the client connected to, which may differ from the bound port. */
  readonly publicPort: number;
  /** The peer is in `trustedProxies`, so its `Forwarded` and `X-Forwarded-*` headers are trusted. */
  readonly trusted: boolean;
  /** The certificate that the client presented. Undefined if none was requested or sent. */
  readonly clientCertificate: PeerCertificate | undefined;
  /** Such as `TLSv1.3`. Undefined without TLS, and if it is first read after the connection has closed. */
  readonly tlsVersion?: string | undefined;
  /** Whether the handshake verified the certificate. An unverified certificate may be forged. */
  readonly isClientVerified: boolean;
  /**
   * Returns whether the listener accepts QUIC now, for `Alt-Svc`. Set only on TCP connections of a server
   * with HTTP/3.
   */
  readonly offersHttp3?: (() => boolean) | undefined;
  /** Set once the client has sent NTLM or Negotiate credentials to a backend. */
  logins?: ConnectionLogins | undefined;
  /** How long the connection has made no progress in sending, in ms. See `SocketProgress.stalledMs`. */
  stalledMs?(): number;
  /** Adds `X-Forwarded-*` to a request to this authority. */
  addForwarded(fields: Fields, authority: string): void;
}

/** The size of a response as the codec writes it: after compression, and without the framing of the body. */
export interface WrittenBytes {
  readonly headBytes: number;
  readonly bodyBytes: number;
}

/**
 * The client-facing side of one request in a codec. The exchange calls it.
 *
 * The response ends with a chunk that is marked `last`, with `sendTrailers` or with `abort`. However it ends,
 * the exchange finally calls `release`. With status 101 the stream becomes a tunnel: chunks are relayed
 * without framing in both directions, and `last` closes only that direction.
 */
export interface DownstreamStream {
  readonly context: DownstreamContext;
  readonly written?: WrittenBytes | undefined;
  /**
   * Sends 103 and other interim responses except 100 and 101. The codec drops the response if it or the
   * client does not support interim responses.
   */
  sendInformational(head: ResponseHead): void;
  /** Returns the error to send if the client's protocol has no form for this response. */
  failureInsteadOf?(head: ResponseHead): Failure | undefined;
  /**
   * The final head with the first part of the body, in one write where possible. The codec adds its own framing
   * and connection fields; it sends no body for HEAD, 204 and 304 whatever is given.
   */
  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome;
  sendData(chunk: BodyChunk): WriteOutcome;
  /**
   * Sends part of a file as body data, without ending the response; see `Connection.sendFile`. A stream that
   * must frame or transform the bytes omits this method or returns undefined.
   */
  sendFile?(span: FileSpan): WriteOutcome | undefined;
  /** Ends the response. If the client does not support trailers, they are dropped and the response ends normally. */
  sendTrailers(fields: Fields): void;
  /**
   * The response cannot be completed: the client must notice (connection closed, RST_STREAM). A codec may instead end
   * the response with `errorTrailers`, which report the failure in the client's own protocol.
   */
  abort(errorTrailers?: Fields): void;
  /** Lets the request body flow (again); sends `100 Continue` when the client waits for it. */
  resumeBody(): void;
  /** Pauses the request body. Chunks that were already read may still arrive. */
  pauseBody(): void;
  /**
   * After a 101, returns the client's connection so that the tunnel can bypass the codec. Returns undefined
   * while the codec still has buffered bytes, or if other streams share the connection.
   */
  tunnelEnd(): TunnelEnd | undefined;
  /**
   * The exchange calls this last, after it has been logged. The codec may then reuse the request head and
   * begin the connection's next request.
   */
  release(): void;
}
