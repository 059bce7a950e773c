/**
 * The backend connections of a thread, and the namespace that each one works for.
 *
 * The pools enter their connections here, so a connection counts whatever made the request: a client of any protocol, a
 * mirror, an authentication subrequest or a cache refresh. A request only leaves its namespace on the connection, and
 * nothing is added up until descriptors run short.
 */
import { Roster, type RosterMember } from '../../../../shared/util/collections/roster.js';
import type { UpstreamFailure } from '../contracts/upstream.js';

export interface BackendConnection extends RosterMember {
  /** The namespace of the request in progress. Undefined while idle, and for the gateway's own requests. */
  readonly namespace: string | undefined;
  /** A body has moved lately, or waits for a slow client. Such a connection is not shed. */
  readonly isTransferring?: boolean;
  /** Closes the connection to free its descriptor, and fails its requests. */
  shed(): void;
}

/** `truncated` is never retried. */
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

/** Descriptors belong to the process, so this is not passed around, like the memory budget. */
export const backendConnections = new BackendConnections();
