import type { Upstream, UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type { EndpointReport } from './endpoint-report.js';
import type { Connector } from './balanced-upstream.js';
import { Reachability } from '../../pipeline/exchange/attempts/reachability.js';
import type { ClientTlsOptions } from '../../transport/transport.js';

/**
 * What the configuration says about the server at an endpoint. `in-use`: it can get new connections. `listed`: it gets
 * none, but still belongs to the backend, for example because it is only unready. `removed`: it has left the backend.
 */
export type Membership = 'in-use' | 'listed' | 'removed';

/** A relay or a session. */
export interface EndpointUser {
  /** The endpoint that counts this user. It changes when an edit replaces the endpoint with one for the same server. */
  countedBy: StreamEndpoint | undefined;
  onMembership(membership: Membership): void;
}

/** An endpoint that receives bytes or datagrams, with its current users. */
export class StreamEndpoint implements Connector {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability = new Reachability();
  readonly tls: ClientTlsOptions | undefined;
  /** Receives the outcome of each connection. */
  report: EndpointReport | undefined;
  readonly connectTimeoutMs: number;
  readonly proxyProtocol: 1 | 2 | undefined;
  readonly #users = new Set<EndpointUser>();
  readonly #onRetired: (() => void) | undefined;
  #membership: Membership = 'in-use';

  constructor(
    { connectTimeoutMs, proxyProtocol }: Upstream,
    { endpoint, tls, report }: Pick<StreamEndpoint, 'endpoint' | 'tls' | 'report'>,
    onRetired?: () => void,
  ) {
    this.endpoint = endpoint;
    this.tls = tls;
    this.report = report;
    this.connectTimeoutMs = connectTimeoutMs;
    this.proxyProtocol = proxyProtocol;
    this.#onRetired = onRetired;
  }

  get hasUsers(): boolean {
    return this.#users.size > 0;
  }

  add(user: EndpointUser): void {
    this.#users.add(user);
    user.countedBy = this;
    this.report?.begin();
  }

  remove(user: EndpointUser): void {
    if (this.#users.delete(user)) this.report?.end();
    user.countedBy = undefined;
  }

  /** The users keep their connections. Load balancing counts them for the successor from now on. */
  handOverTo(successor: StreamEndpoint): void {
    for (const user of this.#users) {
      this.remove(user);
      successor.add(user);
      user.onMembership('in-use');
    }
  }

  setMembership(membership: Membership): void {
    if (membership === this.#membership) return;
    this.#membership = membership;
    for (const user of this.#users) user.onMembership(membership);
  }

  retire(): void {
    this.#onRetired?.();
  }

  close(): void {
    // Relays and sessions are closed by their owners, regardless of their endpoints.
  }
}
