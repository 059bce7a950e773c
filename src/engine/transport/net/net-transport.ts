import { createServer, connect, type Server, type Socket } from 'node:net';
import type { DatagramHandler, DatagramSocket } from '../datagrams/datagram-socket.js';
import { NetDatagramSocket } from '../datagrams/net-datagram-socket.js';
import { acceptWith } from '../begin-connection.js';
import { hostDialer } from '../host-dialer.js';
import { ClientSessions } from '../tls/client-sessions.js';
import { NodeServerContext } from '../tls/secure-contexts.js';
import type { ServerContext, ServerContextOptions } from '../tls/server-context.js';
import { NetConnection } from './net-connection.js';
import { codeOf, ListenError } from '../transport-faults.js';
import {
  BACKEND_KEEP_ALIVE,
  CLIENT_KEEP_ALIVE,
  type Acceptor,
  type Connection,
  type ConnectionHandler,
  type ConnectOptions,
  type FaultReport,
  type KeepAlive,
  type ListenOptions,
  type Transport,
} from '../transport.js';

function keepAlive(socket: Socket, { idleSeconds, intervalSeconds, probes }: KeepAlive): void {
  socket.setKeepAlive(true, idleSeconds * 1000, intervalSeconds * 1000, probes);
}

type OpenSocket = (options: ConnectOptions) => number | undefined;

/** The transport that uses only Node's documented API. It is slower than `handle`, but relies on no internals. */
export class NetTransport implements Transport {
  readonly name = 'net';
  readonly defersHandshakes = true;
  readonly #report: FaultReport;
  readonly #openSocket: OpenSocket | undefined;
  readonly #sessions = new ClientSessions();

  /** `openSocket` may supply the descriptor of a new connection, with options that Node.js cannot set. */
  constructor(report: FaultReport, openSocket?: OpenSocket) {
    this.#report = report;
    this.#openSocket = openSocket;
  }

  createServerContext(options: ServerContextOptions): ServerContext {
    return new NodeServerContext(options);
  }

  listen(options: ListenOptions): Promise<Acceptor> {
    const { address, port, backlog, reusePort } = options;
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true });
    server.on('connection', (socket) => {
      keepAlive(socket, CLIENT_KEEP_ALIVE);
      acceptWith(options, NetConnection.accepted(socket, this.#report), this.#report);
    });
    return new Promise((resolve, reject) => {
      const refuse = (error: Error): void => {
        reject(new ListenError(codeOf(error), error.message, { cause: error }));
      };
      server.once('error', refuse);
      server.listen({ host: address, port, backlog, reusePort, exclusive: true }, () => {
        server.off('error', refuse);
        server.on('error', (error) => {
          this.#report({ code: codeOf(error), error });
        });
        resolve(new NetAcceptor(server));
      });
    });
  }

  connect(options: ConnectOptions, handler: ConnectionHandler): Connection {
    const dialed = hostDialer.dial(this, options, handler, this.#report);
    if (dialed) return dialed;
    return NetConnection.connecting(
      (onread) =>
        connect({
          fd: this.#openSocket?.(options),
          host: options.address,
          port: options.port,
          allowHalfOpen: true,
          noDelay: true,
          onread,
        }).once('connect', function (this: Socket) {
          keepAlive(this, BACKEND_KEEP_ALIVE);
        }),
      options,
      { handler, report: this.#report, sessions: this.#sessions },
    );
  }

  createDatagramSocket(handler: DatagramHandler): DatagramSocket {
    return new NetDatagramSocket(handler);
  }
}

class NetAcceptor implements Acceptor {
  readonly address: string;
  readonly port: number;
  readonly #server: Server;

  constructor(server: Server) {
    const bound = server.address();
    this.#server = server;
    this.address = typeof bound === 'object' ? (bound?.address ?? '') : '';
    this.port = typeof bound === 'object' ? (bound?.port ?? 0) : 0;
  }

  close(): Promise<void> {
    // The callback of Server.close waits for accepted connections, which live on; the socket itself closes now.
    this.#server.close();
    return Promise.resolve();
  }
}
