/**
 * TCP, and TLS that is passed through or has ended here.
 *
 * In: client connections with what was read of them, and where their listener sends them. Out: the same bytes at an
 * endpoint and back, with ends, resets and back-pressure of each direction. It must not look at the bytes.
 */
import type { Listener } from '../../ir/listener.js';
import type { Connection } from '../transport/transport.js';
import type { RelayServices } from './relay-services.js';
import { Relay, type Arrival } from './relay.js';
import type { StreamDestination } from './stream-destination.js';

/** The relays of a worker. A new configuration does not touch them; endpoints that go do, see {@link Relay}. */
export class StreamRelays {
  readonly #services: RelayServices;
  readonly #relays = new Set<Relay>();

  constructor(services: RelayServices) {
    this.#services = services;
  }

  /** Relays that are open. */
  get size(): number {
    return this.#relays.size;
  }

  /** Takes the connection over. */
  relay(
    connection: Connection,
    { key: listener, settings }: Pick<Listener, 'key' | 'settings'>,
    destination: StreamDestination | undefined,
    arrival: Arrival,
  ): void {
    const key = destination?.next(arrival.ends.source.address);
    const upstream = key === undefined ? undefined : this.#services.upstreams.get(key);
    const onOver = (over: Relay): void => {
      this.#relays.delete(over);
    };
    const idleMs = settings.streamIdleTimeoutMs;
    const relay = new Relay(this.#services, { listener, idleMs, upstream, onOver }, connection, arrival);
    this.#relays.add(relay);
    relay.start();
  }

  /** Ends every relay at once. */
  close(): void {
    for (const relay of [...this.#relays]) relay.close();
  }
}
