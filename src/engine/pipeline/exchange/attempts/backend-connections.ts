/**
 * A backend connection, with the namespace that its file descriptor is charged to.
 *
 * The pools register every connection, so it counts whatever made the request: a client of any protocol, a
 * mirror, an authentication subrequest or a cache refresh. A request only sets `namespace`. The totals are
 * computed only when descriptors run short.
 */
import { Roster, type RosterMember } from '../../../../shared/util/collections/roster.js';
import type { UpstreamFailure } from '../backend/upstream-failure.js';

export interface BackendConnection extends RosterMember {
  /** The namespace of the request in progress. Undefined while idle, and for the gateway's own requests. */
  readonly namespace: string | undefined;
  /**
   * Body data was transferred recently, or is waiting for a slow client. Such a connection is not closed to
   * free its descriptor.
   */
  readonly isTransferring?: boolean;
  /** Closes the connection to free its descriptor, and fails its requests. */
  shed(): void;
}

/**
 * The failure of a request whose connection was closed to free a descriptor. It is local, so it is never
 * retried.
 */
export const SHED: UpstreamFailure = {
  kind: 'truncated',
  cause: 'open-files-share',
  detail: 'the namespace uses more than its share of open files',
  isLocal: true,
};

export const CLOSING: UpstreamFailure = {
  kind: 'truncated',
  detail: 'the gateway is closing its connections',
  isLocal: true,
};

class BackendConnections extends Roster<BackendConnection> {
  /** Adds each connection in use to the count of its namespace. */
  countDescriptors(held: Map<string, number>): void {
    for (const { namespace } of this.list())
      if (namespace !== undefined) held.set(namespace, (held.get(namespace) ?? 0) + 1);
  }

  /** Closes up to `count` connections of a namespace that transfer nothing. */
  shed(namespace: string, count: number): void {
    let left = count;
    for (const connection of this.list()) {
      if (left === 0) return;
      if (connection.namespace !== namespace || connection.isTransferring === true) continue;
      connection.shed();
      left--;
    }
  }
}

/**
 * A module-level singleton, like the memory budget, because file descriptors are a resource of the whole
 * process.
 */
export const backendConnections = new BackendConnections();
