import type { UpstreamEndpoint, Upstream } from '../../../shared/ir/upstream.js';
import type { EndpointReport } from './endpoint-report.js';
import type { Connector } from './balanced-upstream.js';
import { addressOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import { Reachability } from '../../pipeline/exchange/attempts/reachability.js';
import type { ClientTlsOptions } from '../../transport/transport.js';

/** A relay or a session. It is notified when its endpoint is removed. */
export interface EndpointUser {
  onEndpointGone(): void;
  /** Called when a removed endpoint returns, for example after being briefly not ready. */
  onEndpointBack(): void;
}

/** An endpoint that receives bytes or datagrams, with its current users. */
export class StreamEndpoint implements Connector {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability = new Reachability();
  readonly tls: ClientTlsOptions | undefined;
  /** Receives the outcome of each connection. */
  report: EndpointReport | undefined;
  connectTimeoutMs: number;
  readonly proxyProtocol: 1 | 2 | undefined;
  readonly #users = new Set<EndpointUser>();
  readonly #onIdle: (endpoint: StreamEndpoint) => void;
  readonly #onRetired: (endpoint: StreamEndpoint) => void;
  /** `unlisted` and `removed` get no new users, and the users of `removed` have been notified. */
  #state: 'listed' | 'unlisted' | 'removed' = 'listed';

  constructor(
    reached: Pick<StreamEndpoint, 'endpoint' | 'tls' | 'connectTimeoutMs'> & {
      readonly proxyProtocol?: 1 | 2 | undefined;
      readonly report?: EndpointReport | undefined;
    },
    hooks: {
      readonly onRetired: (endpoint: StreamEndpoint) => void;
      /** Called when a retired endpoint has no users left. */
      readonly onIdle: (endpoint: StreamEndpoint) => void;
    },
  ) {
    this.endpoint = reached.endpoint;
    this.tls = reached.tls;
    this.report = reached.report;
    this.connectTimeoutMs = reached.connectTimeoutMs;
    this.proxyProtocol = reached.proxyProtocol;
    this.#onRetired = hooks.onRetired;
    this.#onIdle = hooks.onIdle;
  }

  add(user: EndpointUser): void {
    this.#users.add(user);
    this.report?.begin();
  }

  remove(user: EndpointUser): void {
    if (this.#users.delete(user)) this.report?.end();
    if (this.#state !== 'listed' && this.#users.size === 0) this.#onIdle(this);
  }

  unlist(): boolean {
    if (this.#state === 'listed') {
      this.#state = 'unlisted';
      if (this.#users.size > 0) this.#onRetired(this);
    }
    return this.#users.size > 0;
  }

  retire(): void {
    if (this.#state === 'removed') return;
    this.unlist();
    this.#state = 'removed';
    for (const user of [...this.#users]) user.onEndpointGone();
  }

  revive(report?: EndpointReport): void {
    this.#state = 'listed';
    const before = this.report;
    this.report = report;
    for (const user of this.#users) {
      before?.end();
      report?.begin();
      user.onEndpointBack();
    }
  }

  close(): void {
    // Relays and sessions are closed by their owners, regardless of their endpoints.
    this.#state = 'removed';
  }
}

/** The endpoints of a worker. A removed endpoint that is still in use keeps its identity if it returns. */
export class StreamEndpoints {
  readonly #leaving = new Map<string, StreamEndpoint>();

  create(
    { key, connectTimeoutMs, proxyProtocol }: Upstream,
    endpoint: UpstreamEndpoint,
    tls: ClientTlsOptions | undefined,
    report?: EndpointReport,
  ): StreamEndpoint {
    const name = `${key}|${addressOf(endpoint)}`;
    const leaving = this.#leaving.get(name);
    // An endpoint with different TLS settings is not reused, because its connections were verified under other rules.
    if (leaving?.tls === tls && leaving) {
      this.#leaving.delete(name);
      leaving.connectTimeoutMs = connectTimeoutMs;
      leaving.revive(report);
      return leaving;
    }
    return new StreamEndpoint(
      { endpoint, tls, connectTimeoutMs, proxyProtocol, report },
      {
        onRetired: (retired) => this.#leaving.set(name, retired),
        onIdle: (idle) => {
          if (this.#leaving.get(name) === idle) this.#leaving.delete(name);
        },
      },
    );
  }
}
