import { isIP } from 'node:net';

import { isForbiddenLocalAddress } from '../../shared/formats/network/local-address.js';
import { NameResolver, REFRESH_MS, resolveBySystem } from '../../shared/formats/network/name-resolver.js';
import { lookUpInTurn } from './background-lookups.js';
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
/** For how long a name is refreshed after its last connection. A name that fails may no longer be configured. */
const IN_USE_MS = 3_600_000;
const FAILING_IN_USE_MS = 60_000;
/** The system's resolver reports no TTL, so a new connection starts a refresh of addresses that are this old. */
const MIN_REFRESH_MS = 1_000;

interface Host {
  readonly connections: Set<DialedConnection>;
  usedAt: number;
  refreshedAt: number;
  /** Whether the latest refresh has failed. */
  isFailing?: boolean;
  /** The address that the latest connection has tried first. */
  latest?: string | undefined;
}

/**
 * Connects to backends that have several addresses: host names, and the endpoints of ExternalName Services. It
 * refreshes the names in use in the background, and notifies the connections whose address is gone.
 */
export class HostDialer {
  readonly resolver: NameResolver;
  readonly #hosts = new Map<string, Host>();
  /** By `address port`. */
  readonly #failedAt = new Map<string, number>();
  /** The names whose refresh is waiting or running. */
  readonly #refreshing = new Set<string>();
  #timer: NodeJS.Timeout | undefined;

  constructor(resolver = new NameResolver(resolveBySystem)) {
    this.resolver = resolver;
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
      ...(isName && {
        recheck: async () => this.#usable((await this.resolver.recheck(host)).addresses, options),
      }),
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
    for (const [name, host] of this.#hosts) {
      if (host.connections.size > 0) host.usedAt = performance.now();
      else if (performance.now() - host.usedAt > (host.isFailing ? FAILING_IN_USE_MS : IN_USE_MS)) {
        this.#hosts.delete(name);
        this.resolver.expire(name);
      }
    }
    await Promise.all(
      [...this.#hosts].map(async ([name, host]) => {
        const addresses = await this.#follow(name, host);
        // Only here, because the replacement of a closed connection would start the next refresh.
        if (addresses) for (const connection of host.connections) connection.checkAddress(addresses);
      }),
    );
  }

  /** Returns the addresses, unless the lookup has failed or another one is running. */
  async #follow(name: string, host: Host): Promise<readonly string[] | undefined> {
    if (this.#refreshing.has(name)) return undefined;
    this.#refreshing.add(name);
    const { addresses, error } = await lookUpInTurn(() => this.resolver.refresh(name));
    this.#refreshing.delete(name);
    host.refreshedAt = performance.now();
    host.isFailing = error !== undefined;
    return host.isFailing ? undefined : addresses;
  }

  async #resolveFor(connection: DialedConnection, options: ConnectOptions): Promise<void> {
    const { address: name } = options;
    const now = performance.now();
    const host: Host = this.#hosts.get(name) ?? { connections: new Set(), usedAt: now, refreshedAt: now };
    this.#hosts.set(name, host);
    host.connections.add(connection);
    host.usedAt = now;
    connection.onClosed = () => host.connections.delete(connection);
    if (now - host.refreshedAt >= MIN_REFRESH_MS) void this.#follow(name, host);
    // If DNS is silent, the other half of the time is left for the known addresses.
    const maxWaitMs = Math.min(options.timeoutMs, options.requestTimeoutMs ?? Infinity) / 2;
    const { addresses, error } = await this.resolver.resolve(name, maxWaitMs);
    const ordered = following(host.latest, addresses);
    [host.latest] = ordered;
    const usable = this.#usable(ordered, options);
    if (usable.length > 0) connection.start(usable);
    else connection.fail(lookupError(name, addresses[0], error));
  }

  /** The check is on the addresses that are then dialed, so DNS rebinding cannot get around it. */
  #usable(
    addresses: readonly string[],
    { port, allowedLocalNetworks: networks }: ConnectOptions,
  ): readonly string[] {
    const allowed = addresses.filter((address) => !networks || !isForbiddenLocalAddress(address, networks));
    return this.#inOrder(allowed, port);
  }

  #inOrder(addresses: readonly string[], port: number): readonly string[] {
    const failedAt = (address: string): number => this.#failedAt.get(`${address} ${port}`) ?? 0;
    return addresses.toSorted((one, other) => failedAt(one) - failedAt(other));
  }
}

/** Connections use the addresses of the preferred family in turn. They are sorted, because DNS may rotate them too. */
function following(latest: string | undefined, addresses: readonly string[]): readonly string[] {
  if (latest === undefined) return addresses;
  const preferred = addresses.filter((address) => isIP(address) === isIP(addresses[0] ?? '')).sort();
  return [...new Set([...preferred.filter((address) => address > latest), ...preferred, ...addresses])];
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
