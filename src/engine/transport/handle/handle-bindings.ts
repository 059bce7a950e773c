/**
 * The types of libuv's handles as `process.binding` exposes them on Node 26. If Node removes or changes them,
 * {@link loadBindings} reports it and the `net` transport is used instead.
 */
import { lazy } from '../../../shared/util/lazy.js';
import { binding, functionOf, numberOf, recordOf, requireMethods } from '../native-modules.js';
import type { DescribedCertificate } from '../tls/shown-issuers.js';
import type { TransportError } from '../transport.js';

/** The callbacks through which the parts of a connection notify it. */
export interface HandleOwner {
  /** The TCP connection is established. */
  readonly isConnected: boolean;
  readonly closed: boolean;
  connectDone(status: number): void;
  writeDone(status: number): void;
  /**
   * Fails the connection, unless it stays open for reading. In that case it returns true and the write never completes.
   */
  writeFailed(status: number): boolean;
  shutdownDone(status: number): void;
  /** None of the connection's writes are left in the batch. */
  batchWritten(): void;
  /** The connection is open. With TLS, the handshake is complete and the peer is verified. */
  ready(): void;
  /** Every buffer whose write was `PENDING` may be reused. */
  drained(): void;
  /** Fails the connection with an error or a negative libuv errno. */
  fail(error: TransportError | number): void;
  /** `length` bytes are at the start of the handler's buffer. */
  received(buffer: Buffer, length: number): void;
  /** The peer sent FIN, and everything before it was received. */
  ended(): void;
  /** libuv has released the handle. */
  released(): void;
}

/** The callbacks through which libuv notifies the reading side of a connection. */
export interface StreamReader {
  /** Bytes have arrived, or the stream has ended. Returns the buffer for the next read. */
  read(): Buffer | undefined;
}

/** The callbacks through which OpenSSL notifies the TLS layer of a connection. */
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

/** The members common to TCP and TLS streams. Methods that return a number return 0 or a negative errno. */
export interface StreamHandle {
  /** Called with the handle as `this`. It may return the buffer for the next read. */
  onread: (this: StreamHandle) => Buffer | undefined;
  /** A property that the gateway adds before any callback can run. */
  connection: HandleOwner;
  /** Also added by the gateway. */
  reader: StreamReader;
  readStart(): number;
  readStop(): number;
  useUserBuffer(buffer: Buffer): number;
  writeBuffer(request: WriteRequest, bytes: Buffer): number;
  writev(request: WriteRequest, chunks: readonly Buffer[], allBuffers: true): number;
  shutdown(request: ShutdownRequest): number;
}

export interface TcpHandle extends StreamHandle {
  /** Negative once the handle is closed. */
  readonly fd?: number;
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
  setKeepAlive(on: boolean, idleSeconds: number, intervalSeconds: number, probes: number): number;
  reset(closed: (this: TcpHandle) => void): number;
  close(closed: (this: TcpHandle) => void): void;
}

/**
 * The OpenSSL layer on top of a TCP handle. After `destroySSL`, any other method would abort the process. The
 * object is weak, so its user must hold a reference.
 */
export interface TlsHandle extends StreamHandle {
  /** A property that the gateway adds. */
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
  /**
   * Do not use `getPeerX509Certificate` instead. On a client it removes the leaf from the chain, so it works only once.
   */
  getPeerCertificate(detailed: boolean): DescribedCertificate | undefined;
  destroySSL(): void;
}

export interface WriteRequest {
  oncomplete: (this: WriteRequest, status: number) => void;
  /** The owner of a plain write. */
  connection: HandleOwner | undefined;
  /** The owner of a TLS write. */
  layer: TlsOwner | undefined;
  /** Referenced until the kernel has accepted the bytes, because libuv keeps only raw pointers. */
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

/** Returns the bindings, or throws an error that names what this Node version lacks. Loaded once per thread. */
export const loadBindings = lazy(() => findBindings(Reflect.get(process, 'binding')));

/** Takes `process.binding` as a parameter, so that its absence can be tested. */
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
  // Node has no type declarations for these objects. Names were checked above, and the self-test checks behaviour.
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
  ...['getPeerCertificate', 'getPeerX509Certificate', 'destroySSL'],
];
