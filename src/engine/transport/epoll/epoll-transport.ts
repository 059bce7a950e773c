import { acceptWith } from '../begin-connection.js';
import { hostDialer } from '../host-dialer.js';
import type { DatagramHandler, DatagramSocket } from '../datagrams/datagram-socket.js';
import { loadBindings } from '../handle/handle-bindings.js';
import { HandleTransport } from '../handle/handle-transport.js';
import { loadOpenSsl } from '../openssl/library.js';
import { OpenSslContext } from '../openssl/openssl-context.js';
import { RECORD_BYTES, RecordQueues } from '../openssl/record-queues.js';
import type { Overload } from '../overload.js';
import type { ServerContext, ServerContextOptions } from '../tls/server-context.js';
import { NO_HANDLER } from '../transport-faults.js';
import type {
  Acceptor,
  Connection,
  ConnectionHandler,
  ConnectOptions,
  FaultReport,
  ListenOptions,
  Transport,
} from '../transport.js';
import { DescriptorSet } from './descriptor-set.js';
import { EpollConnection } from './epoll-connection.js';
import { EpollDatagramSocket } from './epoll-datagram-socket.js';
import { EpollListener } from './epoll-listener.js';
import { loadLibuvLoop } from './libuv-loop.js';
import { Reactor } from './reactor.js';
import type { SecuredServices } from './secured-stream.js';
import { loadSystemCalls, type SystemCalls } from './system-calls.js';

/**
 * The transport that makes Linux system calls directly, without a native object for each socket. TLS to backends is
 * delegated to the `handle` transport.
 */
export class EpollTransport implements Transport {
  readonly name = 'epoll';
  readonly #handles: HandleTransport;
  readonly #reactor: Reactor;
  readonly #services: SecuredServices;

  /** Throws if epoll is unavailable. */
  constructor(report: FaultReport, descriptors = new DescriptorSet()) {
    this.#handles = new HandleTransport(report);
    const { batch } = this.#handles;
    const system = loadSystemCalls();
    growDescriptorTable(system);
    this.#reactor = new Reactor({
      system,
      loop: loadLibuvLoop(),
      bindings: loadBindings(),
      batch,
      descriptors,
      report,
    });
    const openssl = loadOpenSsl();
    this.#services = {
      reactor: this.#reactor,
      openssl,
      queues: new RecordQueues(openssl),
      readBuffer: Buffer.allocUnsafeSlow(4 * RECORD_BYTES),
    };
  }

  get overload(): Overload {
    return this.#reactor.overload;
  }

  async findProblem(): Promise<string | undefined> {
    return (await loadLibuvLoop().letsWait()) ? undefined : 'the event loop never has time to wait';
  }

  createServerContext(options: ServerContextOptions): ServerContext {
    return new OpenSslContext(this.#services.openssl, options);
  }

  listen(options: ListenOptions): Promise<Acceptor> {
    const reactor = this.#reactor;
    return new Promise((resolve) => {
      const listener = new EpollListener(reactor, options, (fd, remote, local) => {
        const connection = new EpollConnection(this.#services, remote, NO_HANDLER);
        connection.accepted(fd, local);
        acceptWith(options, connection, reactor.report);
      });
      resolve(listener);
    });
  }

  connect(options: ConnectOptions, handler: ConnectionHandler): Connection {
    const dialed = hostDialer.dial(this, options, handler, this.#reactor.report);
    if (dialed) return dialed;
    if (options.tls !== undefined) return this.#handles.connect(options, handler);
    const connection = new EpollConnection(this.#services, options, handler);
    connection.limit(options.timeoutMs);
    connection.open(options.address, options.port);
    return connection;
  }

  createDatagramSocket(handler: DatagramHandler): DatagramSocket {
    return new EpollDatagramSocket(this.#reactor, handler);
  }
}

/** A table of this size takes half a megabyte of kernel memory. */
const DESCRIPTORS = 65_536;

/**
 * Linux doubles a full descriptor table. If threads share the table, a thread that opens a descriptor
 * meanwhile sleeps for 5 to 25 ms, repeatedly during the first burst of connections. The table never shrinks,
 * so one high descriptor makes room permanently.
 */
function growDescriptorTable(system: SystemCalls): void {
  const fd = system.createEpoll();
  if (fd < 0) return;
  let high = -1;
  // The call fails for a number above the descriptor limit of the process.
  for (let lowest = DESCRIPTORS / 2; high < 0 && lowest > fd; lowest >>= 1)
    high = system.duplicate(fd, lowest);
  if (high >= 0) system.close(high);
  system.close(fd);
}
