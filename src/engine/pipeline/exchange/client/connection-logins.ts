/**
 * NTLM and Negotiate authenticate a connection instead of a request (RFC 4559 section 6). A backend connection that has
 * carried such credentials therefore serves only the client connection that sent them, and ends with it.
 */
import { randomUUID } from 'node:crypto';

import { FieldNames, type Fields } from '../message/fields.js';

const AUTHORIZATION = new FieldNames(['authorization']);
const CONNECTION_SCHEME = /^(?:ntlm|negotiate)(?:\s|$)/i;
const MARK = 'connection-login ';

/** Whether a request authenticates the connection that carries it. */
export function logsInConnection(request: Fields): boolean {
  return (
    request.hasAny(AUTHORIZATION) &&
    request.getAll('authorization').some((value) => CONNECTION_SCHEME.test(value))
  );
}

/** Whether a request may reach the backend as a user without sending credentials. */
export function hasConnectionLogin(request: Fields): boolean {
  return request.removedValues('authorization').some((value) => value.startsWith(MARK));
}

/** A backend connection that belongs to one client connection. */
export interface BoundConnection {
  /** `UpstreamTarget.key`. */
  readonly upstream: string;
  /** `address:port`. */
  readonly endpoint: string;
  /** Closes the connection once it is idle. */
  retire(): void;
}

interface WeightedUpstream {
  readonly weight: number;
  readonly upstream?: { readonly key: string } | undefined;
}

/** The backend connections on which one client connection has logged in. */
export class ConnectionLogins {
  readonly #credential = `${MARK}${randomUUID()}`;
  readonly #connections = new Set<BoundConnection>();

  add(connection: BoundConnection): void {
    this.#connections.add(connection);
  }

  delete(connection: BoundConnection): void {
    this.#connections.delete(connection);
  }

  /** The backend of a rule at which the client has logged in. */
  backendAmong<T extends WeightedUpstream>(backends: readonly T[]): T | undefined {
    return backends.find(
      ({ weight, upstream }) => weight > 0 && this.#endpointOf(upstream?.key) !== undefined,
    );
  }

  #endpointOf(upstream: string | undefined): string | undefined {
    return [...this.#connections].findLast((connection) => connection.upstream === upstream)?.endpoint;
  }

  /**
   * Returns the endpoint at which the client has logged in to a backend, if it has. The login is then recorded as an
   * `Authorization` value that was removed from the request. The cache applies its rules for credentials to such a
   * request, and no other request gets a bound connection.
   */
  attach(request: Fields, upstream: string | undefined): string | undefined {
    const endpoint = this.#endpointOf(upstream);
    if (endpoint === undefined) return undefined;
    request.recordRemovals();
    request.setRemovedValues('authorization', [...request.removedValues('authorization'), this.#credential]);
    return endpoint;
  }

  isAttached(request: Fields): boolean {
    return request.removedValues('authorization').includes(this.#credential);
  }

  /** Called when the client connection has closed. */
  close(): void {
    for (const connection of [...this.#connections]) connection.retire();
  }
}
