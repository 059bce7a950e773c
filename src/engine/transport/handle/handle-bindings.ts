/**
 * The shapes of libuv's handles as `process.binding` gives them on Node 24. When Node takes it away or changes it,
 * {@link loadBindings} says so and the `net` transport serves.
 */
import { binding, functionOf, numberOf, recordOf, requireMethods } from '../native-modules.js';
import type { DescribedCertificate } from '../tls/shown-issuers.js';
import type { TransportError } from '../transport.js';

/** A connection, as what it hangs on calls it. */
export interface HandleOwner {
  /** The TCP connection is there. */
  readonly isConnected: boolean;
  readonly closed: boolean;
  connectDone(status: number): void;
  writeDone(status: number): void;
  /** Fails the connection, unless it stays open for reading: then it returns true and the write never completes. */
  writeFailed(status: number): boolean;
  shutdownDone(status: number): void;
  /** Nothing of it waits for the end of the turn any more. */
  batchWritten(): void;
  /** The connection is open. With TLS, the handshake is complete and the peer is verified. */
  ready(): void;
  /** Every buffer that was `PENDING` is free. */
  drained(): void;
  /** With an error, or with a negative errno of libuv. */
  fail(error: TransportError | number): void;
  /** `length` bytes are at the start of the handler's buffer. */
  received(buffer: Buffer, length: number): void;
  /** The peer sent FIN, and everything before it was received. */
  ended(): void;
  /** libuv has let go of the handle. */
  released(): void;
}

/** The reading side of a connection, as libuv calls it. */
export interface StreamReader {
  /** Bytes have arrived, or the stream has ended. Returns the buffer for the next read. */
  read(): Buffer | undefined;
}

/** The TLS layer of a connection, as OpenSSL calls it. */
export interface TlsOwner {
  handshakeDone(): void;
  newSession(session: Buffer): void;
  written(status: number): void;
}

export interface SocketName {
  address?: string;
  family?: string;
  port?: number;
}

/** What TCP and TLS streams share. Numbers that are returned are 0 or a negative errno. */
export interface StreamHandle {
  /** Called with `this` = the handle; may return the buffer that the next bytes shall land in. */
  onread: (this: StreamHandle) => Buffer | undefined;
  /** Ours: set before any callback can come. */
  connection: HandleOwner;
  /** Ours, likewise. */
  reader: StreamReader;
  readStart(): number;
  readStop(): number;
  useUserBuffer(buffer: Buffer): number;
  writeBuffer(request: WriteRequest, bytes: Buffer): number;
  writev(request: WriteRequest, chunks: readonly Buffer[], allBuffers: true): number;
  shutdown(request: ShutdownRequest): number;
}

export interface TcpHandle extends StreamHandle {
  onconnection: (this: TcpHandle, status: number, client: TcpHandle | undefined) => void;
  bind(address: string, port: number, flags: number): number;
  bind6(address: string, port: number, flags: number): number;
  /** Takes over a descriptor. */
  open(fd: number): number;
  listen(backlog: number): number;
  connect(request: ConnectRequest, address: string, port: number): number;
  connect6(request: ConnectRequest, address: string, port: number): number;
  getsockname(name: SocketName): number;
  getpeername(name: SocketName): number;
  setNoDelay(on: boolean): number;
  setKeepAlive(on: boolean, afterSeconds: number): number;
  reset(closed: (this: TcpHandle) => void): number;
  close(closed: (this: TcpHandle) => void): void;
}

/**
 * The OpenSSL layer on top of a TCP handle. After `destroySSL`, any other method would abort the process. The
 * object is weak, so its user must hold a reference.
 */
export interface TlsHandle extends StreamHandle {
  /** Ours. */
  layer: TlsOwner;
  onhandshakedone: (this: TlsHandle) => void;
  onerror: (this: TlsHandle, error: unknown) => void;
  onnewsession: (this: TlsHandle, id: Buffer, session: Buffer) => void;
  setVerifyMode(request: boolean, reject: boolean): void;
  setALPNProtocols(protocols: Buffer): void;
  setServername(name: string): void;
  setSession(session: Buffer): void;
  enableSessionCallbacks(): void;
  receive(bytes: Buffer): void;
  /** Clients only: sends the ClientHello. */
  start(): void;
  verifyError(): unknown;
  getALPNNegotiatedProtocol(): string | false;
  getProtocol(): string;
  getCipher(): { readonly name: string };
  isSessionReused(): boolean;
  /** Never `getPeerX509Certificate`: on a client that one takes the leaf out of the chain, so it works once. */
  getPeerCertificate(detailed: boolean): DescribedCertificate | undefined;
  destroySSL(): void;
}

export interface WriteRequest {
  oncomplete: (this: WriteRequest, status: number) => void;
  /** The owner of a plain write. */
  connection: HandleOwner | undefined;
  /** The owner of a TLS write. */
  layer: TlsOwner | undefined;
  /** Held until the kernel has them: libuv keeps bare pointers. */
  bytes: Buffer | undefined;
  more: Buffer | undefined;
}

export interface ConnectRequest {
  oncomplete: (this: ConnectRequest, status: number) => void;
  connection: HandleOwner;
}

export interface ShutdownRequest {
  oncomplete: (this: ShutdownRequest, status: number) => void;
  connection: HandleOwner;
}

export interface HandleBindings {
  readonly TCP: new (type: number) => TcpHandle;
  readonly TCPConnectWrap: new () => ConnectRequest;
  readonly WriteWrap: new () => WriteRequest;
  readonly ShutdownWrap: new () => ShutdownRequest;
  readonly wrapTls: (stream: TcpHandle, context: unknown, isServer: boolean, writing: boolean) => TlsHandle;
  readonly socketType: number;
  readonly serverType: number;
  readonly reusePortFlag: number;
  /** Results of the last call, at the indexes below. */
  readonly state: Int32Array;
  readonly readBytesOrError: number;
  readonly lastWriteWasAsync: number;
}

/** libuv's end of file. */
export const UV_EOF = -4095;

let loaded: HandleBindings | undefined;

/** The bindings, or an error that names what is missing on this Node. Loaded once for each thread. */
export function loadBindings(): HandleBindings {
  loaded ??= findBindings(Reflect.get(process, 'binding'));
  return loaded;
}

/** Takes what they come from, `process.binding`, so that its absence can be tested. */
export function findBindings(get: unknown): HandleBindings {
  const tcp = binding(get, 'tcp_wrap');
  const stream = binding(get, 'stream_wrap');
  const tls = binding(get, 'tls_wrap');
  const constants = recordOf(tcp, 'constants');
  const TCP = functionOf(tcp, 'TCP');
  const TLSWrap = functionOf(tls, 'TLSWrap');
  requireMethods(TCP, [...STREAM_METHODS, ...TCP_METHODS]);
  requireMethods(TLSWrap, [...STREAM_METHODS, ...TLS_METHODS]);
  const state = stream['streamBaseState'];
  if (!(state instanceof Int32Array)) throw new Error('stream_wrap.streamBaseState is not an Int32Array');

  const bindings = {
    TCP,
    TCPConnectWrap: functionOf(tcp, 'TCPConnectWrap'),
    WriteWrap: functionOf(stream, 'WriteWrap'),
    ShutdownWrap: functionOf(stream, 'ShutdownWrap'),
    wrapTls: functionOf(tls, 'wrap'),
    socketType: numberOf(constants, 'SOCKET'),
    serverType: numberOf(constants, 'SERVER'),
    reusePortFlag: numberOf(constants, 'UV_TCP_REUSEPORT'),
    state,
    readBytesOrError: numberOf(stream, 'kReadBytesOrError'),
    lastWriteWasAsync: numberOf(stream, 'kLastWriteWasAsync'),
  };
  // Node does not describe these objects: names were checked above, behaviour is checked by the self-test.
  return bindings as unknown as HandleBindings;
}

const STREAM_METHODS = ['readStart', 'readStop', 'useUserBuffer', 'writeBuffer', 'writev', 'shutdown'];
const TCP_METHODS = [
  ...['bind', 'bind6', 'listen', 'connect', 'connect6', 'getsockname', 'getpeername', 'setNoDelay'],
  ...['setKeepAlive', 'open', 'reset', 'close'],
];
const TLS_METHODS = [
  ...[
    'setVerifyMode',
    'setALPNProtocols',
    'setServername',
    'setSession',
    'enableSessionCallbacks',
    'receive',
  ],
  ...['start', 'verifyError', 'getALPNNegotiatedProtocol', 'getProtocol', 'getCipher', 'isSessionReused'],
  ...['getPeerCertificate', 'destroySSL'],
];
