import { Links } from '../../../shared/util/collections/links.js';
import type { ListenerNode } from '../nodes/listener-node.js';
import { hostnameChain } from '../references/hostname.js';

/** The listeners of each Gateway and port. Only the most specific one serves a host. */
export class Isolation {
  /** Their keys by Gateway, port and hostname. */
  readonly #listeners = new Links();

  add(listener: ListenerNode): void {
    this.#listeners.add(portKeyOf(listener), listener.key);
  }

  remove(listener: ListenerNode): void {
    this.#listeners.remove(portKeyOf(listener), listener.key);
  }

  /** Whether the listener serves some host of `hostname`, rather than being fully shadowed by another. */
  serves(listener: ListenerNode, hostname: string): boolean {
    return (
      hostnameChain(hostname).find((one) => this.#listeners.has(portKeyOf(listener, one))) ===
      listener.hostname
    );
  }

  /** The keys of the listeners that it may shadow. */
  above(listener: ListenerNode): readonly string[] {
    return hostnameChain(listener.hostname).flatMap((one) => [
      ...this.#listeners.of(portKeyOf(listener, one)),
    ]);
  }
}

function portKeyOf(listener: ListenerNode, hostname = listener.hostname): string {
  return `${listener.gateway}:${listener.port}:${hostname}`;
}
