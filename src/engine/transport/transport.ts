/**
 * The transport under every protocol: accept, connect, read into a given buffer, try-write, pause, half-close, TLS.
 *
 * In: sockets. Out: bytes to {@link ConnectionHandler}s. It must not know a protocol above TLS.
 * Three implementations pass one contract suite: `net` (documented Node API only), `handle` (libuv handles) and `epoll`
 * (system calls of Linux).
 *
 * Ownership of buffers, for all:
 * - The buffer given to {@link Connection.readInto} stays the handler's. The transport writes into it between
 *   {@link Connection.resume} and {@link Connection.pause}. Bytes are valid only during `onRead`, unless the
 *   handler owns the buffer alone; a buffer that several connections share must be consumed within `onRead`.
 * - Buffers given to {@link Connection.write} may be reused at once when the response is `WRITTEN`. When it is
 *   `PENDING` they belong to the transport until `onDrain`.
 *
 * Order of calls, for all:
 * - No callback runs within a call of a {@link Connection}'s method; `onClose` follows later, exactly once, last.
 * - After `destroy` or `reset` only `onClose` follows.
 * - When both sides have sent FIN (`onEnd` was called and `end` has been carried out) the connection closes itself.
 * - While a connection is paused only writes notice that the peer is gone.
 * - A handler that throws is reported and its connection destroyed (`ERR_HANDLER_FAULT`): no input ends the process.
 */
import type { SecureContext } from 'node:tls';
import type { DatagramHandler, DatagramSocket } from './datagrams/datagram-socket.js';
import type { ServerContext, ServerContextOptions } from './tls/server-context.js';
import type { TransportError } from './transport-error.js';

export type { TransportError };

/** Every byte was taken: it leaves by the end of this turn of the event loop. */
export const WRITTEN = 0;
/** The bytes are on their way; stop producing and wait for `onDrain`. Writes made meanwhile are queued in order. */
export const PENDING = 1;
/** The connection is gone; `onClose` has been or will be called. */
export const FAILED = 2;
export type WriteOutcome = typeof WRITTEN | typeof PENDING | typeof FAILED;

/**
 * The idle time in ms before the kernel sends TCP keep-alive probes. A peer that vanished silently is
 * detected some ten seconds later, and NAT tables on the path keep the connection.
 */
export const PROBE_AFTER_MS = 60_000;

export interface Transport {
  readonly name: 'net' | 'handle' | 'epoll';
  /** Its connections work on a handshake only after {@link Connection.secure} has returned. */
  readonly defersHandshakes?: boolean;
  /** Binds and listens. Rejects with the system's code (`EADDRINUSE`, `EACCES`, `EADDRNOTAVAIL`). */
  listen(options: ListenOptions): Promise<Acceptor>;
  /**
   * Starts to connect; `onConnect` or `onClose` follows. The address may be a name, which is resolved each time.
   * What is written before `onConnect` waits for it, and is `PENDING`.
   */
  connect(options: ConnectOptions, handler: ConnectionHandler): Connection;
  createDatagramSocket(handler: DatagramHandler): DatagramSocket;
  /** Throws what OpenSSL says when a PEM is bad or a key does not belong to its certificate. */
  createServerContext(options: ServerContextOptions): ServerContext;
  /** Why the transport must not be used although its connections work. Called while it has no connections. */
  findProblem?(): Promise<string | undefined>;
}

export interface ListenOptions {
  readonly address: string;
  /** 0 lets the system choose. */
  readonly port: number;
  readonly backlog: number;
  /** Several threads bind the same port and the kernel spreads connections over them. Else: refused when it is in use. */
  readonly reusePort: boolean;
  /** Must set the connection's handler; the connection is paused until it is resumed. */
  readonly accept: (connection: Connection) => void;
}

/** Receives errors that belong to no connection, and bugs in handlers, for the log. */
export type FaultReport = (fault: { readonly code: string; readonly error: unknown }) => void;

/** When TCP first repeats its response to SYN. */
export const SILENT_ACCEPT_MS = 1_000;

export interface Acceptor {
  readonly address: string;
  readonly port: number;
  /** From now on connections are accepted with their first bytes, silent ones after {@link SILENT_ACCEPT_MS}; or at once again. */
  deferAccept?(isDeferred: boolean): void;
  /** Stops accepting; connections that were accepted stay. */
  close(): Promise<void>;
}

export interface ConnectOptions {
  readonly address: string;
  readonly port: number;
  /** Present when a name must not resolve to a loopback or link-local address outside of these networks. */
  readonly allowedLocalNetworks?: readonly string[];
  /** Time in ms for resolving, connecting and the handshake together. */
  readonly timeoutMs: number;
  readonly tls?: ClientTlsOptions;
}

/** The chain is verified against the CAs of `context`, unless verification is disabled. */
export interface ClientTlsOptions {
  readonly context: SecureContext;
  /** Sent as SNI, unless it is an IP address (RFC 6066 section 3). */
  readonly serverName: string;
  /** Empty: ALPN is not offered. */
  readonly alpn: readonly string[];
  /**
   * Whether the leaf is the right one; the text is the reason to refuse. Absent: it must be valid for `serverName`.
   * See `createIdentityCheck`.
   */
  readonly verify?: (certificate: PeerCertificate) => string | undefined;
  readonly isUnverified?: boolean;
  /** Sessions are resumed among connections with an equal key and the same `context`. */
  readonly sessionKey: string;
}

export interface ServerTlsOptions {
  /** Made by the transport of the connection. */
  readonly context: ServerContext;
  /** Most wanted first. Empty: ALPN is ignored. No common one: the handshake fails (RFC 7301 section 3.2). */
  readonly alpn: readonly string[];
  /**
   * `none`: request no certificate. `request`: request one but accept every client; the context must have no
   * client CA, see `ServerContextOptions.clientCa`. `require`: accept only a valid certificate.
   */
  readonly clientCertificate: 'none' | 'request' | 'require';
}

export interface PeerCertificate {
  readonly subject: string;
  /** As Node prints it: `DNS:a.test, URI:spiffe://x`. */
  readonly subjectAltName: string;
  /** DER. */
  readonly raw: Buffer;
  /** Of a client: those that it has sent along, its own issuer first. A session that is resumed has none. */
  readonly issuers?: readonly Buffer[];
}

export interface TlsSession {
  /** `TLSv1.3`. */
  readonly protocol: string;
  /** As OpenSSL names it: `TLS_AES_256_GCM_SHA384`. */
  readonly cipher: string;
  readonly resumed: boolean;
}

export interface Connection {
  handler: ConnectionHandler;
  /** The descriptor, where the transport knows it; negative while there is none. */
  readonly fd?: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  /** Negotiated protocol, or `''`; set when `onSecure` is called. */
  readonly alpn: string;
  /** The peer's certificate. A client has one only if it was requested and sent. */
  peerCertificate(): PeerCertificate | undefined;
  /** What the handshake has agreed on; absent on a connection without TLS. */
  tlsSession(): TlsSession | undefined;
  /**
   * Where the next bytes land. Within `onRead` a switch is free. Elsewhere it costs the `handle` transport some 50 bytes
   * of native memory until the connection closes: keep the buffer as long as the connection, or switch in `onRead`.
   */
  readInto(buffer: Buffer): void;
  resume(): void;
  pause(): void;
  /** The peer has said that nothing more will come. That it leaves, or sends more all the same, may be noticed some ms late. */
  expectNothing?(): void;
  /** `more` follows `bytes`: together they cost one call of the system, or one TLS record where they fit into it. */
  write(bytes: Buffer, more?: Buffer): WriteOutcome;
  /** As `write`, for bytes that never change: what is `WRITTEN` may be taken later, and no copy is made. */
  writeConstant(bytes: Buffer): WriteOutcome;
  /** Takes `buffer[start, end)`, mostly as a copy, as `WRITTEN`, if that is cheap; false: nothing has happened. */
  writeCopy?(buffer: Buffer, start: number, end: number): boolean;
  /** Sends FIN (and the TLS close alert) after everything written. Reading goes on. */
  end(): void;
  /**
   * Like `end`, but closes without waiting for the peer's FIN. Use it for peers that have announced that they
   * will send nothing more. Any further data causes a reset, which may discard what the peer has not read yet
   * (RFC 9112 section 9.6).
   */
  close(): void;
  /** Ends at once, without waiting for what was `PENDING`. The peer may take it for an orderly end: see `reset`. */
  destroy(): void;
  /** As `destroy`, and `onClose` gets the error. */
  fail?(error: TransportError): void;
  /** Ends with RST: the peer cannot take what it has for the whole. */
  reset(): void;
  /**
   * Makes an accepted connection a TLS server. `received` are bytes that were already read (the ClientHello);
   * `onSecure` or `onClose` follows; a handshake that takes too long is the handler's to destroy. Only before anything
   * was written. `received` is consumed within the call.
   * Application data flows as {@link Connection.resume} and {@link Connection.pause} say, before or after.
   */
  secure(options: ServerTlsOptions, received: Buffer): void;
}

export interface ConnectionHandler {
  /**
   * For connections made by `connect`. If a write fails because the peer has closed, what the peer sent before is still
   * delivered, and the connection closes after that. Writes stay `PENDING` meanwhile. A server may reject an upload and
   * close without reading it (RFC 9112 section 9.5).
   */
  readonly readsAfterWriteFailure?: boolean;
  /** Connected (and, with TLS, the handshake has succeeded). Only for connections made by `connect`. */
  onConnect(): void;
  /** The handshake of {@link Connection.secure} has succeeded. */
  onSecure(): void;
  /** The last moment for `readInto`. A connection calls it before each of its reads, or never. */
  beforeRead?(): void;
  /** `length` bytes arrived at the start of `buffer`, the one given to `readInto`. */
  onRead(buffer: Buffer, length: number): void;
  /** Bytes arrived in a buffer of the transport's, valid within this call. False: they are wanted by `onRead`. */
  onLent?(buffer: Buffer, start: number, end: number): boolean;
  /** The peer sent FIN: no more bytes will come. */
  onEnd(): void;
  /** Everything that was `PENDING` has been taken. */
  onDrain(): void;
  /** Called exactly once, last; with the system's or TLS code when it was not an orderly end. */
  onClose(error: TransportError | undefined): void;
}
