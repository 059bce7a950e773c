/**
 * NTLM and Negotiate authenticate a connection instead of a request (RFC 4559 section 6). A backend
 * connection that has carried such credentials therefore serves only the client that sent them, and closes
 * with that client's connection. A client is identified by its connection and its IP, because a trusted proxy
 * may send the requests of many clients on one connection.
 *
 * Anyone can send such a header, so requests without credentials are pinned to the backend connection only
 * after the backend has confirmed that it uses the scheme.
 */
import { randomUUID } from 'node:crypto';

import type { Fields } from '../message/fields.js';
import type { Client } from '../client-address/client.js';

const CONNECTION_SCHEME = /^(?:ntlm|negotiate)(?:\s|$)/i;
const CONNECTION_CHALLENGE = /(?:^|,)[ \t]*(?:ntlm|negotiate)(?:[ \t,]|$)/i;
const MARK = 'connection-login ';
/** The most backend connections that one client connection keeps. The oldest is closed first. */
const MAX_CONNECTIONS = 256;

/** Whether the request carries NTLM or Negotiate credentials, which authenticate its connection. */
export function logsInConnection(request: Fields): boolean {
  return (
    request.has('authorization') &&
    request.getAll('authorization').some((value) => CONNECTION_SCHEME.test(value))
  );
}

/** Whether a response shows that the backend uses NTLM or Negotiate. */
export function confirmsLogin(response: Fields): boolean {
  return (
    response.getAll('www-authenticate').some((value) => CONNECTION_CHALLENGE.test(value)) ||
    response.get('persistent-auth')?.toLowerCase() === 'true'
  );
}

/**
 * Whether the request is pinned to an authenticated backend connection, and so acts as a user without sending
 * credentials.
 */
export function hasConnectionLogin(request: Fields): boolean {
  return request.removedValues('authorization').some((value) => value.startsWith(MARK));
}

/** A backend connection that belongs to one client. */
export interface BoundConnection {
  /** The client's IP (`Client.address`). */
  readonly client: string;
  /** The backend has confirmed that it uses NTLM or Negotiate. See `confirmsLogin`. */
  readonly isConfirmed: boolean;
  /** The backend's `UpstreamTarget.key`. */
  readonly upstream: string;
  /** The endpoint's `address:port`. */
  readonly endpoint: string;
  /** Closes the connection once it is idle. */
  retire(): void;
}

interface WeightedUpstream {
  readonly weight: number;
  readonly upstream?: { readonly key: string } | undefined;
}

interface Requester {
  readonly client: Pick<Client, 'address'>;
  readonly request: { readonly fields: Fields };
}

/** The backend connections on which the clients of one connection have logged in. */
export class ConnectionLogins {
  readonly #id = randomUUID();
  readonly #connections = new Set<BoundConnection>();

  add(connection: BoundConnection): void {
    this.#connections.add(connection);
    const [oldest] = this.#connections;
    if (!oldest || this.#connections.size <= MAX_CONNECTIONS) return;
    this.#connections.delete(oldest);
    oldest.retire();
  }

  delete(connection: BoundConnection): void {
    this.#connections.delete(connection);
  }

  /** The backend of a rule at which the client has logged in. */
  backendAmong<T extends WeightedUpstream>(backends: readonly T[], requester: Requester): T | undefined {
    return backends.find(
      ({ weight, upstream }) => weight > 0 && this.#endpointOf(requester, upstream?.key) !== undefined,
    );
  }

  #endpointOf({ client, request }: Requester, upstream: string | undefined): string | undefined {
    return [...this.#connections].findLast(
      (connection) =>
        connection.upstream === upstream &&
        connection.client === client.address &&
        (connection.isConfirmed || logsInConnection(request.fields)),
    )?.endpoint;
  }

  /**
   * Returns the endpoint where this client has an NTLM or Negotiate connection to the backend, if any. Also adds a
   * marker to the request's record of removed `Authorization` values, so that the cache treats the request as
   * authenticated and the request may use that connection.
   */
  attach(requester: Requester, upstream: string | undefined): string | undefined {
    const endpoint = this.#endpointOf(requester, upstream);
    if (endpoint === undefined) return undefined;
    const { fields } = requester.request;
    const credential = this.#credentialOf(requester.client.address);
    fields.recordRemovals();
    fields.setRemovedValues('authorization', [...fields.removedValues('authorization'), credential]);
    return endpoint;
  }

  isAttached(request: Fields, client: string): boolean {
    return request.removedValues('authorization').includes(this.#credentialOf(client));
  }

  #credentialOf(client: string): string {
    return `${MARK}${this.#id} ${client}`;
  }

  /** Called when the client connection has closed. */
  close(): void {
    for (const connection of [...this.#connections]) connection.retire();
  }
}
