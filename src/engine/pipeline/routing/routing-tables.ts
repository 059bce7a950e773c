import type { Listener, Server } from '../../../shared/ir/listener.js';
import { hostnameOf } from '../exchange/message/heads.js';
import type { HostTable } from './host-table.js';
import type { VirtualHosts } from './virtual-hosts.js';

/** A server of a listener: the hostname tier chosen by SNI or Host, with its virtual hosts. */
export interface ServerTable<R> {
  readonly server: Server;
  /** Empty for servers that relay bytes. */
  readonly hosts: VirtualHosts<R>;
}

/** A listener's servers by hostname. */
export interface ListenerTable<R> {
  readonly listener: Listener;
  readonly servers: HostTable<ServerTable<R>>;
}

/**
 * The compiled routing of one revision: listener → server by hostname → virtual host by hostname → path → predicates.
 * `RoutingCompiler` builds it from the IR, and it yields the target of a request. It is immutable and swapped by
 * reference, so a request that holds one is unaffected by the next. It depends on no codec and does no I/O.
 */
export class RoutingTables<R> {
  readonly #listeners: ReadonlyMap<string, ListenerTable<R>>;

  constructor(listeners: ReadonlyMap<string, ListenerTable<R>>) {
    this.#listeners = listeners;
  }

  listener(key: string): ListenerTable<R> | undefined {
    return this.#listeners.get(key);
  }

  /** Every listener, in the order of their keys. */
  listeners(): Iterable<ListenerTable<R>> {
    return this.#listeners.values();
  }
}

/** Returns the server for a ClientHello. Without SNI, only a server for any hostname matches. */
export function serverBySni<R>(table: ListenerTable<R>, sni: string | undefined): ServerTable<R> | undefined {
  return table.servers.find(sni === undefined ? '' : hostnameOf(sni));
}
