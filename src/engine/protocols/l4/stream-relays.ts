/**
 * Relays TCP, and TLS that is passed through or terminated here.
 *
 * It takes client connections, with the bytes already read and their listener's destination. It relays the
 * bytes in both directions, including half-closes, resets and backpressure. It must not inspect the bytes.
 */
import { parseObjectKey } from '../../../shared/formats/object-keys.js';
import type { Listener } from '../../../shared/ir/listener.js';
import type { Throttle } from '../../pipeline/exchange/throttle.js';
import type { Connection } from '../../transport/transport.js';
import type { StreamRefusal } from './address-check.js';
import { ConnectionRecorder } from './connection-recorder.js';
import type { RelayServices } from './relay-services.js';
import { Relay, type Arrival } from './relay.js';
import type { StreamDestination } from './stream-destination.js';

/**
 * The relays of a worker. A new configuration does not affect them, but removing an endpoint does. See `StreamUpstreams`.
 */
export class StreamRelays {
  readonly #services: RelayServices;
  /** Maps each relay to the namespace of its backend. */
  readonly #relays = new Map<Relay, string | undefined>();
  /** New connections to the backends of a throttled namespace are closed. */
  throttle: Throttle | undefined = undefined;

  constructor(services: RelayServices) {
    this.#services = services;
  }

  /** The number of open relays. */
  get size(): number {
    return this.#relays.size;
  }

  /** Adds the two descriptors of each relay to the count of its namespace. */
  countDescriptors(held: Map<string, number>): void {
    for (const namespace of this.#relays.values())
      if (namespace !== undefined) held.set(namespace, (held.get(namespace) ?? 0) + 2);
  }

  /** Takes the connection over. */
  relay(
    connection: Connection,
    { key: listener, settings }: Pick<Listener, 'key' | 'settings'>,
    destination: StreamDestination | undefined,
    arrival: Arrival,
  ): void {
    const recorder = this.#recorderOf(listener, destination, arrival);
    const denial = destination?.checkAddress?.(recorder);
    const { upstream: key, failover } =
      destination && !denial ? destination.choose(recorder.client, this.#services) : {};
    recorder.upstream = key;
    const namespace = key === undefined ? undefined : parseObjectKey(key).namespace;
    const refusal = denial ?? unmatchedName(destination, arrival) ?? this.#shortageOf(namespace ?? '');
    const upstream = key === undefined ? undefined : this.#services.upstreams.get(key);
    const onOver = (over: Relay): void => {
      this.#relays.delete(over);
    };
    const idleMs = settings.streamIdleTimeoutMs;
    const relay = new Relay(
      this.#services,
      { recorder, idleMs, upstream, failover, refusal, onOver },
      connection,
      arrival,
    );
    this.#relays.set(relay, namespace);
    relay.start();
  }

  /** Records a connection that its listener closes before it can be relayed. */
  recordRefusal(
    listener: string,
    destination: StreamDestination,
    arrival: Omit<Arrival, 'received'>,
    { cause, detail }: StreamRefusal,
  ): void {
    this.#recorderOf(listener, destination, arrival).endWith(cause, detail);
  }

  #recorderOf(
    listener: string,
    destination: StreamDestination | undefined,
    { ends, serverName }: Omit<Arrival, 'received'>,
  ): ConnectionRecorder {
    const protocol = serverName === undefined ? 'TCP' : 'TLS';
    return new ConnectionRecorder(
      this.#services.observer,
      {
        protocol,
        listener,
        client: ends.source.address,
        local: ends.destination,
        serverName: serverName ?? '',
      },
      destination,
    );
  }

  #shortageOf(namespace: string): StreamRefusal | undefined {
    const shortage = this.throttle?.(namespace);
    return shortage && { cause: shortage === 'memory' ? 'memory-limit' : 'open-files-share' };
  }

  /** Ends every relay at once. */
  close(): void {
    for (const relay of [...this.#relays.keys()]) relay.close('shutdown-timeout');
  }
}

function unmatchedName(
  destination: StreamDestination | undefined,
  { serverName }: Arrival,
): StreamRefusal | undefined {
  return serverName === undefined || destination?.hasRoute
    ? undefined
    : { cause: 'tls-no-listener', detail: serverName };
}
