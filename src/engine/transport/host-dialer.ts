import { isIP } from 'node:net';

import { isForbiddenLocalAddress } from '../../shared/formats/network/local-address.js';
import { NameResolver, REFRESH_MS, resolveBySystem } from '../../shared/formats/network/name-resolver.js';
import { type Dial, DialedConnection } from './dialed-connection.js';
import type {
  Connection,
  ConnectionHandler,
  ConnectOptions,
  FaultReport,
  Transport,
  TransportError,
} from './transport.js';
import { toTransportError } from './transport-faults.js';

/** For how long an address that failed is tried last. */
const PENALTY_MS = 30_000;

/**
 * Connects to backends that have several addresses: host names, and the endpoints of ExternalName Services. It looks a
 * name up for each new connection and periodically while connections are open, and tells those whose address is gone.
 */
export class HostDialer {
  readonly #resolver: NameResolver;
  /** The open connections, by host name. A name stays until a refresh finds it unused. */
  readonly #connections = new Map<string, Set<DialedConnection>>();
  /** By `address port`. */
  readonly #failedAt = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(resolver = new NameResolver(resolveBySystem)) {
    this.#resolver = resolver;
  }

  /** Returns undefined for a single IP address, which the transport connects to itself. */
  dial(
    transport: Pick<Transport, 'connect'>,
    options: ConnectOptions,
    handler: ConnectionHandler,
    report: FaultReport,
  ): Connection | undefined {
    const { address: host, port, fallbackAddresses, timeoutMs, tls } = options;
    const isName = isIP(host) === 0;
    if (!isName && !fallbackAddresses) return undefined;
    const dial: Dial = {
      report,
      connect: (address, attempt) =>
        transport.connect({ address, port, timeoutMs, ...(tls && { tls }) }, attempt),
      onFailure: (address) => this.#failedAt.set(`${address} ${port}`, performance.now()),
    };
    const connection = new DialedConnection(options, dial, handler);
    this.#timer ??= setInterval(() => void this.refresh(), REFRESH_MS).unref();
    if (isName) void this.#resolveFor(connection, options);
    else connection.start(this.#inOrder([host, ...(fallbackAddresses ?? [])], port));
    return connection;
  }

  /** Looks up the names that are in use, and drops what has expired. */
  async refresh(): Promise<void> {
    for (const [key, at] of this.#failedAt)
      if (performance.now() - at > PENALTY_MS) this.#failedAt.delete(key);
    for (const [host, connections] of this.#connections)
      if (connections.size === 0) this.#connections.delete(host);
    this.#resolver.retain(this.#connections);
    await Promise.all(
      [...this.#connections].map(([host, connections]) => this.#follow(host, [...connections])),
    );
  }

  async #follow(host: string, connections: readonly DialedConnection[]): Promise<void> {
    const { addresses, error } = await this.#resolver.resolve(host);
    if (error === undefined) for (const connection of connections) connection.checkAddress(addresses);
  }

  /** The check is on the addresses that are then dialed, so DNS rebinding cannot get around it. */
  async #resolveFor(connection: DialedConnection, options: ConnectOptions): Promise<void> {
    const { address: host, port, allowedLocalNetworks: networks } = options;
    const connections = this.#connections.get(host) ?? new Set();
    this.#connections.set(host, connections.add(connection));
    connection.onClosed = () => connections.delete(connection);
    const { addresses, error } = await this.#resolver.resolve(host);
    const allowed = addresses.filter((address) => !networks || !isForbiddenLocalAddress(address, networks));
    if (allowed.length > 0) connection.start(this.#inOrder(allowed, port));
    else connection.fail(lookupError(host, addresses[0], error));
  }

  #inOrder(addresses: readonly string[], port: number): readonly string[] {
    const failedAt = (address: string): number => this.#failedAt.get(`${address} ${port}`) ?? 0;
    return addresses.toSorted((one, other) => failedAt(one) - failedAt(other));
  }
}

function lookupError(host: string, forbidden: string | undefined, error: unknown): TransportError {
  if (forbidden !== undefined) {
    const message = `${host} resolves to the loopback or link-local address ${forbidden}, which kubernetes.allowed_local_networks does not list`;
    return { code: 'EACCES', message };
  }
  return error === undefined
    ? { code: 'ENOTFOUND', message: `getaddrinfo ENOTFOUND ${host}` }
    : toTransportError(error);
}

/** Shared by the transports of a thread. */
export const hostDialer = new HostDialer();
