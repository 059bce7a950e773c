import { isIPv6 } from 'node:net';
import { hasReusePort } from '../../../shared/util/process/reuse-port.js';
import { acceptWith } from '../begin-connection.js';
import { hostDialer } from '../host-dialer.js';
import type { DatagramHandler, DatagramSocket } from '../datagrams/datagram-socket.js';
import { HandleDatagramSocket } from '../datagrams/handle-datagram-socket.js';
import { loadUdpBindings } from '../datagrams/datagram-bindings.js';
import { ListenError, toSystemError } from '../transport-faults.js';
import {
  type Acceptor,
  CLIENT_KEEP_ALIVE,
  type Connection,
  type ConnectionHandler,
  type ConnectOptions,
  type FaultReport,
  type ListenOptions,
  type Transport,
} from '../transport.js';
import { isUnspecified } from '../unspecified-address.js';
import { type HandleBindings, loadBindings, type SocketName, type TcpHandle } from './handle-bindings.js';
import { newWriteRequest } from './handle-callbacks.js';
import { HandleConnection, type HandleContext } from './handle-connection.js';
import { ClientSessions } from '../tls/client-sessions.js';
import { NodeServerContext } from '../tls/secure-contexts.js';
import type { ServerContext, ServerContextOptions } from '../tls/server-context.js';
import { WriteBatch } from '../write-batch.js';

/** The transport on libuv's handles: no stream objects, no allocation for a read or a write that the kernel takes at once. */
export class HandleTransport implements Transport {
  readonly name = 'handle';
  readonly batch = new WriteBatch();
  readonly #context: HandleContext;

  /** Throws if this Node version does not expose the handles. */
  constructor(report: FaultReport) {
    const bindings = loadBindings();
    // This transport always includes its UDP bindings.
    loadUdpBindings();
    this.#context = {
      bindings,
      report,
      sessions: new ClientSessions(),
      batch: this.batch,
      freeWrite: newWriteRequest(bindings),
    };
  }

  createServerContext(options: ServerContextOptions): ServerContext {
    return new NodeServerContext(options);
  }

  listen(options: ListenOptions): Promise<Acceptor> {
    return HandleListener.open(this.#context.bindings, options, (local, status, client) => {
      this.#accept(options, local, status, client);
    });
  }

  connect(options: ConnectOptions, handler: ConnectionHandler): Connection {
    const dialed = hostDialer.dial(this, options, handler, this.#context.report);
    if (dialed) return dialed;
    const connection = HandleConnection.connecting(this.#context, options, handler);
    connection.open(options.address, options.port);
    return connection;
  }

  createDatagramSocket(handler: DatagramHandler): DatagramSocket {
    return new HandleDatagramSocket(loadUdpBindings(), handler);
  }

  #accept(
    options: ListenOptions,
    local: SocketName | undefined,
    status: number,
    client: TcpHandle | undefined,
  ): void {
    if (status !== 0 || client === undefined) {
      const { code, message } = toSystemError(status);
      this.#context.report({ code, error: new Error(`accept: ${message}`) });
      return;
    }
    acceptWith(options, HandleConnection.accepted(this.#context, client, local), this.#context.report);
  }
}

/**
 * The number of sockets that listen on one port. libuv accepts one connection per socket in each event-loop
 * iteration, so several sockets handle a burst in fewer iterations. The kernel spreads connections across
 * them.
 */
const SOCKETS = hasReusePort() ? 4 : 1;

type Where = Pick<ListenOptions, 'address' | 'port'>;

/** `local` is the local address, if it is the same for all connections of the listener. */
type OnAccept = (local: SocketName | undefined, status: number, client: TcpHandle | undefined) => void;

/** The sockets of one listener. */
class HandleListener implements Acceptor {
  readonly address: string;
  readonly port: number;
  readonly #handles: readonly TcpHandle[];
  #closing: Promise<void> | undefined;

  private constructor(handles: readonly TcpHandle[], { address = '', port = 0 }: SocketName) {
    this.#handles = handles;
    this.address = address;
    this.port = port;
  }

  /** Rejects with a {@link ListenError}. */
  static async open(
    bindings: HandleBindings,
    options: ListenOptions,
    onAccept: OnAccept,
  ): Promise<HandleListener> {
    const handles: TcpHandle[] = [];
    const name: SocketName = {};
    const { idleSeconds, intervalSeconds, probes } = CLIENT_KEEP_ALIVE;
    let status = options.reusePort ? 0 : claim(bindings, options, name);
    for (let index = 0; status === 0 && index < SOCKETS; index++) {
      const handle = new bindings.TCP(bindings.serverType);
      handles.push(handle);
      const where = { ...options, port: name.port ?? options.port };
      // Accepted sockets inherit TCP_NODELAY and keep-alive from the listening socket, which saves calls per
      // connection.
      status =
        bind(handle, where, SOCKETS > 1 ? bindings.reusePortFlag : 0) ||
        handle.setNoDelay(true) ||
        handle.setKeepAlive(true, idleSeconds, intervalSeconds, probes) ||
        handle.listen(options.backlog) ||
        handle.getsockname(name);
    }
    if (status !== 0) {
      await Promise.all(handles.map(close));
      const { code, message } = toSystemError(status);
      throw new ListenError(code, `listen ${options.address} port ${options.port}: ${message}`);
    }
    const local = isUnspecified(name.address) ? undefined : name;
    for (const handle of handles) {
      handle.onconnection = (accepted, client) => {
        onAccept(local, accepted, client);
      };
    }
    return new HandleListener(handles, name);
  }

  close(): Promise<void> {
    this.#closing ??= Promise.all(this.#handles.map(close)).then(() => undefined);
    return this.#closing;
  }
}

/**
 * Returns 0 if the port is free, with the bound address in `name`. It uses a separate socket, because sockets
 * that share the port would silently join other sockets that do.
 */
function claim(bindings: HandleBindings, where: Where, name: SocketName): number {
  const handle = new bindings.TCP(bindings.serverType);
  const status = bind(handle, where, 0) || handle.getsockname(name);
  void close(handle);
  return status;
}

function bind(handle: TcpHandle, { address, port }: Where, flags: number): number {
  return isIPv6(address) ? handle.bind6(address, port, flags) : handle.bind(address, port, flags);
}

function close(handle: TcpHandle): Promise<void> {
  return new Promise((resolve) => {
    handle.close(() => {
      resolve();
    });
  });
}
