import type { Certificate } from '../../../shared/ir/tls.js';
import {
  dialsClusterIp,
  streamPortOf,
  type Upstream,
  type UpstreamEndpoint,
} from '../../../shared/ir/upstream.js';
import { addressOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import type { SecureContexts } from '../../transport/tls/secure-contexts.js';
import type { BalancedUpstream, ConnectorFactory } from './balanced-upstream.js';
import type { EndpointStates } from './endpoint-states.js';
import { StreamEndpoint } from './stream-endpoint.js';
import { type UpstreamChanges, UpstreamRegistry } from './upstream-registry.js';

/** One use of a backend's port. Routes with different settings or certificates use the same port through different upstreams. */
interface Use {
  upstream: Upstream;
  /** By address and port. */
  readonly endpoints: Map<string, StreamEndpoint>;
}

/**
 * The upstreams of the TCP, TLS and UDP routes of a worker. It also decides how long their connections and sessions last:
 * while any use of the Service port lists the server. Settings and certificates apply only to new connections.
 */
export class StreamUpstreams {
  readonly #registry: UpstreamRegistry<StreamEndpoint>;
  /** By `streamPortOf`, then by the key of the upstream. */
  readonly #uses = new Map<string, Map<string, Use>>();
  /** The endpoints that get no new connections but still have some, each with the upstream that had it last. */
  readonly #retired = new Map<StreamEndpoint, Upstream>();

  constructor(contexts: SecureContexts, states?: EndpointStates) {
    this.#registry = new UpstreamRegistry(contexts, this.#createEndpoint, states);
  }

  get(key: string): BalancedUpstream<StreamEndpoint> | undefined {
    return this.#registry.get(key);
  }

  /** Replaces all upstreams, and ignores those of other protocols. */
  apply(upstreams: readonly Upstream[], certificates: ReadonlyMap<string, Certificate>): void {
    const keys = new Set(upstreams.map(({ key }) => key));
    const known = [...this.#uses.values()].flatMap((uses) => [...uses.keys()]);
    this.update({ upserts: upstreams, removals: known.filter((key) => !keys.has(key)) }, certificates);
  }

  /** Like `apply`, but leaves all other upstreams unchanged. */
  update(changes: UpstreamChanges, certificates: ReadonlyMap<string, Certificate>): void {
    const upserts = changes.upserts.filter(({ protocol }) => protocol === 'stream');
    const removals = changes.removals.filter((key) => this.get(key));
    this.#registry.update({ upserts, removals }, certificates);
    for (const upstream of upserts) this.#useOf(upstream).upstream = upstream;
    for (const key of removals) this.#forget(key);
    const ports = new Set([...upserts.map(({ key }) => key), ...removals].map(streamPortOf));
    for (const [endpoint, former] of this.#retired) {
      if (ports.has(streamPortOf(former.key))) this.#review(endpoint, former);
      if (!endpoint.hasUsers) this.#retired.delete(endpoint);
    }
  }

  close(): void {
    this.#registry.close();
    this.#uses.clear();
    this.#retired.clear();
  }

  readonly #createEndpoint: ConnectorFactory<StreamEndpoint> = (upstream, endpoint, tls, report) => {
    const use = this.#useOf(upstream);
    const address = addressOf(endpoint);
    const created = new StreamEndpoint(upstream, { endpoint, tls, report }, () => {
      if (use.endpoints.get(address) === created) use.endpoints.delete(address);
      if (created.hasUsers) this.#retired.set(created, use.upstream);
    });
    use.endpoints.set(address, created);
    return created;
  };

  #review(retired: StreamEndpoint, former: Upstream): void {
    const uses = this.#uses.get(streamPortOf(former.key)) ?? new Map<string, never>();
    const address = addressOf(retired.endpoint);
    const successor = [uses.get(former.key), ...uses.values()]
      .map((use) => use?.endpoints.get(address))
      .find((endpoint) => endpoint !== undefined);
    const upstreams = [...uses.values()].map(({ upstream }) => upstream);
    if (successor) retired.handOverTo(successor);
    else retired.setMembership(isListed(retired.endpoint, former, upstreams) ? 'listed' : 'removed');
  }

  #useOf(upstream: Upstream): Use {
    const port = streamPortOf(upstream.key);
    const uses = this.#uses.get(port) ?? new Map<string, Use>();
    const use = uses.get(upstream.key) ?? { upstream, endpoints: new Map<string, StreamEndpoint>() };
    this.#uses.set(port, uses.set(upstream.key, use));
    return use;
  }

  #forget(key: string): void {
    const port = streamPortOf(key);
    const uses = this.#uses.get(port);
    uses?.delete(key);
    if (uses?.size === 0) this.#uses.delete(port);
  }
}

/** Whether the server that `former` had at an endpoint still belongs to the port that these upstreams use. */
function isListed({ address, port }: UpstreamEndpoint, former: Upstream, uses: readonly Upstream[]): boolean {
  // A cluster IP and the addresses of pods say nothing about each other, so a change of the routing mode removes no server.
  if (uses.length > 0 && uses.every((use) => dialsClusterIp(use) !== dialsClusterIp(former))) return true;
  return uses.some(
    ({ endpoints, unreadyAddresses = [], externalName }) =>
      endpoints.some((one) => one.address === address && one.port === port) ||
      unreadyAddresses.includes(address) ||
      // The server behind an address that DNS no longer returns usually keeps running.
      (externalName !== undefined && externalName === former.externalName),
  );
}
