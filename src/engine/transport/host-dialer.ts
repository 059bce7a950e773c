import { isIP } from 'node:net';

import { isForbiddenLocalAddress } from '../../shared/formats/network/local-address.js';
import { NameResolver, REFRESH_MS, resolveBySystem } from '../../shared/formats/network/name-resolver.js';
import { AddressGrants } from './address-grants.js';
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

type Destination = Pick<
  ConnectOptions,
  'address' | 'port' | 'allowedLocalNetworks' | 'referrer' | 'fallbackAddresses'
>;

interface Host {
  readonly connections: Map<DialedConnection, Pick<ConnectOptions, 'healthKey' | 'referrer' | 'port'>>;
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
  readonly grants = new AddressGrants();
  readonly #hosts = new Map<string, Host>();
  /** By `address port`. */
  readonly #failedAt = new Map<string, number>();
  /** The names whose refresh is waiting or running. */
  readonly #refreshing = new Set<string>();
  /** See `avoid`. */
  #unhealthy: ReadonlyMap<string | undefined, readonly string[]> = new Map();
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
    // An address in a URL takes the way of a name, which checks its owner.
    const isName = isIP(host) === 0 || options.referrer !== undefined;
    if (!isName && !fallbackAddresses) return undefined;
    const dial: Dial = {
      report,
      connect: (address, attempt) =>
        transport.connect({ address, port, timeoutMs, ...(tls && { tls }) }, attempt),
      onFailure: (address) => this.#failedAt.set(`${address} ${port}`, performance.now()),
      ...(isName && {
        recheck: async () =>
          this.#usable(
            this.#healthy(
              await this.grants.filter((await this.resolver.recheck(host)).addresses, options),
              options,
            ),
            options,
          ),
      }),
    };
    const connection = new DialedConnection(options, dial, handler);
    this.#startTimer();
    if (isName) void this.#resolveFor(connection, options);
    else connection.start(this.#inOrder([host, ...(fallbackAddresses ?? [])], port));
    return connection;
  }

  /**
   * The addresses that connections to a name use in turn, sorted. Those of the other family are their fallbacks. The name
   * counts as being in use.
   */
  async endpointsOf(name: Destination): Promise<readonly Destination[]> {
    this.#use(name.address);
    const { addresses: resolved } = await this.resolver.resolve(name.address, 0);
    const addresses = allowedOf(await this.grants.filter(resolved, name), name);
    const preferred = preferredOf(addresses);
    const fallbackAddresses = addresses.filter((address) => !preferred.includes(address)).sort();
    return preferred.map((address) => ({
      address,
      port: name.port,
      ...(fallbackAddresses.length > 0 && { fallbackAddresses }),
    }));
  }

  /** Sets each `address:port` that fails its health check, by `healthKey`. Their connections end as if DNS had dropped them. */
  avoid(unhealthy: ReadonlyMap<string, readonly string[]>): void {
    this.#unhealthy = unhealthy;
    for (const { connections } of this.#hosts.values())
      for (const [connection, { healthKey }] of connections)
        connection.avoid(this.#unhealthy.get(healthKey) ?? []);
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
        if (!addresses) return;
        for (const [connection, options] of [...host.connections])
          connection.checkAddress(await this.grants.filter(addresses, options));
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

  #startTimer(): void {
    this.#timer ??= setInterval(() => void this.refresh(), REFRESH_MS).unref();
  }

  #use(name: string, now = performance.now()): Host {
    this.#startTimer();
    const host: Host = this.#hosts.get(name) ?? { connections: new Map(), usedAt: now, refreshedAt: now };
    this.#hosts.set(name, host);
    host.usedAt = now;
    return host;
  }

  async #resolveFor(connection: DialedConnection, options: ConnectOptions): Promise<void> {
    const { address: name } = options;
    const now = performance.now();
    const host = this.#use(name, now);
    host.connections.set(connection, options);
    connection.onClosed = () => host.connections.delete(connection);
    if (now - host.refreshedAt >= MIN_REFRESH_MS) void this.#follow(name, host);
    // If DNS is silent, the other half of the time is left for the known addresses.
    const maxWaitMs = Math.min(options.timeoutMs, options.requestTimeoutMs ?? Infinity) / 2;
    const { addresses, error } = await this.resolver.resolve(name, maxWaitMs);
    const granted = options.referrer ? await this.grants.filter(addresses, options) : addresses;
    const ordered = following(host.latest, this.#healthy(granted, options));
    [host.latest] = ordered;
    const usable = this.#usable(ordered, options);
    if (usable.length > 0) connection.start(usable);
    else if (granted.length < addresses.length) connection.fail(grantError(name, addresses));
    else connection.fail(lookupError(name, addresses[0], error));
  }

  #healthy(addresses: readonly string[], { healthKey, port }: ConnectOptions): readonly string[] {
    const unhealthy = this.#unhealthy.get(healthKey);
    const healthy = addresses.filter((address) => !unhealthy?.includes(`${address}:${port}`));
    return healthy.length > 0 ? healthy : addresses;
  }

  #usable(addresses: readonly string[], options: ConnectOptions): readonly string[] {
    return this.#inOrder(allowedOf(addresses, options), options.port);
  }

  #inOrder(addresses: readonly string[], port: number): readonly string[] {
    const failedAt = (address: string): number => this.#failedAt.get(`${address} ${port}`) ?? 0;
    return addresses.toSorted((one, other) => failedAt(one) - failedAt(other));
  }
}

/** The check is on the addresses that are then dialed, so DNS rebinding cannot get around it. */
function allowedOf(
  addresses: readonly string[],
  { allowedLocalNetworks: networks }: Destination,
): readonly string[] {
  return addresses.filter((address) => !networks || !isForbiddenLocalAddress(address, networks));
}

function preferredOf(addresses: readonly string[]): readonly string[] {
  return addresses.filter((address) => isIP(address) === isIP(addresses[0] ?? '')).sort();
}

/** Connections use the addresses of the preferred family in turn. They are sorted, because DNS may rotate them too. */
function following(latest: string | undefined, addresses: readonly string[]): readonly string[] {
  if (latest === undefined) return addresses;
  const preferred = preferredOf(addresses);
  return [...new Set([...preferred.filter((address) => address > latest), ...preferred, ...addresses])];
}

function grantError(host: string, addresses: readonly string[]): TransportError {
  const message = `${host} resolves to ${addresses.join(', ')} in another namespace, whose Service needs a ReferenceGrant`;
  return { code: 'EACCES', message };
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
