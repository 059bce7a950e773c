import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';

import type { DatagramHandler, DatagramSocket } from './datagrams/datagram-socket.js';
import type { ServerContext, ServerContextOptions } from './tls/server-context.js';
import type {
  Acceptor,
  Connection,
  ConnectionHandler,
  ConnectOptions,
  ListenOptions,
  Transport,
} from './transport.js';
import { codeOf, isExhaustion } from './transport-faults.js';

const NO_DESCRIPTOR = { code: 'EMFILE', message: 'too many open files' };

/** A transport that requests permission to keep the descriptor of each new connection. */
export class GuardedTransport implements Transport {
  readonly name: Transport['name'];
  readonly defersHandshakes: boolean;
  readonly #transport: Transport;
  readonly #admits: (descriptor: number) => boolean;

  constructor(transport: Transport, admits: (descriptor: number) => boolean) {
    this.name = transport.name;
    this.defersHandshakes = transport.defersHandshakes ?? false;
    this.#transport = transport;
    this.#admits = admits;
  }

  listen(options: ListenOptions): Promise<Acceptor> {
    const accept = (connection: Connection): void => {
      if (this.#admits(descriptorOf(connection))) options.accept(connection);
      else connection.destroy();
    };
    return this.#transport.listen({ ...options, accept });
  }

  connect(options: ConnectOptions, handler: ConnectionHandler): Connection {
    const connection = this.#transport.connect(options, handler);
    if (!this.#admits(descriptorOf(connection))) connection.fail?.(NO_DESCRIPTOR);
    return connection;
  }

  createDatagramSocket(handler: DatagramHandler): DatagramSocket {
    return this.#transport.createDatagramSocket(handler);
  }

  createServerContext(options: ServerContextOptions): ServerContext {
    return this.#transport.createServerContext(options);
  }
}

/** Returns the connection's file descriptor, or else the next free one. Either shows how many descriptors are in use. */
function descriptorOf({ fd = -1 }: Connection): number {
  if (fd >= 0) return fd;
  try {
    const next = openSync(devNull, 'r');
    closeSync(next);
    return next;
  } catch (error) {
    return isExhaustion({ code: codeOf(error) }) ? Infinity : 0;
  }
}
