import type { Certificate, UpstreamTls } from '../../../shared/ir/tls.js';
import type { Upstream } from '../../../shared/ir/upstream.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { EndpointConnector } from '../../pipeline/exchange/backend/upstream.js';
import { createIdentityCheck } from '../../transport/tls/identity.js';
import type { SecureContexts } from '../../transport/tls/secure-contexts.js';
import type { ClientTlsOptions } from '../../transport/transport.js';
import { EndpointStates } from './endpoint-states.js';
import {
  BalancedUpstream,
  type Connector,
  type ConnectorFactory,
  type UpstreamState,
} from './balanced-upstream.js';

interface RegisteredUpstream<C extends Connector> {
  readonly upstream: Upstream;
  readonly certificate: Certificate | undefined;
  readonly state: UpstreamState;
  readonly target: BalancedUpstream<C>;
}

/** The differences between a revision and the previous one. */
export interface UpstreamChanges {
  readonly upserts: readonly Upstream[];
  /** The keys of the removed upstreams. */
  readonly removals: readonly string[];
}

/**
 * The upstreams of a worker by key.
 *
 * It takes the `upstreams` and `certificates` sections of a configuration, and provides the targets that compiled rules
 * reference. A key keeps its target as long as it is configured, so a change of endpoints touches no rule.
 */
export class UpstreamRegistry<C extends Connector = EndpointConnector> {
  readonly #contexts: SecureContexts;
  readonly #create: ConnectorFactory<C>;
  readonly #states: EndpointStates;
  readonly #entries = new Map<string, RegisteredUpstream<C>>();

  constructor(
    contexts: SecureContexts,
    create: ConnectorFactory<C>,
    states: EndpointStates = new EndpointStates(undefined),
  ) {
    this.#contexts = contexts;
    this.#create = create;
    this.#states = states;
  }

  /** Replaces all upstreams. Unchanged elements must be the same objects (`===`) as before, and are skipped. */
  apply(upstreams: readonly Upstream[], certificates: ReadonlyMap<string, Certificate>): void {
    const keys = new Set(upstreams.map(({ key }) => key));
    const removals = [...this.#entries.keys()].filter((key) => !keys.has(key));
    this.update({ upserts: upstreams, removals }, certificates);
  }

  /** Applies the changes, and leaves all other upstreams as they are. */
  update({ upserts, removals }: UpstreamChanges, certificates: ReadonlyMap<string, Certificate>): void {
    for (const upstream of upserts) {
      const certificate = certificates.get(upstream.tls?.clientCertificate ?? '');
      const known = this.#entries.get(upstream.key);
      if (known?.upstream === upstream && known.certificate === certificate) continue;
      const state = this.#stateOf(upstream, certificate, known);
      const target = known?.target ?? new BalancedUpstream(state, this.#create, this.#states);
      this.#entries.set(upstream.key, { upstream, certificate, state, target });
      known?.target.update(state);
    }
    for (const key of removals) {
      this.#entries.get(key)?.target.retire();
      this.#entries.delete(key);
    }
  }

  get(key: string): BalancedUpstream<C> | undefined {
    return this.#entries.get(key)?.target;
  }

  /** Ends every connection at once. */
  close(): void {
    for (const { target } of this.#entries.values()) target.close();
    this.#entries.clear();
  }

  #stateOf(
    upstream: Upstream,
    certificate: Certificate | undefined,
    known: RegisteredUpstream<C> | undefined,
  ): UpstreamState {
    const { tls } = upstream;
    if (!tls) return { upstream, tls: undefined, fault: undefined };
    if (tls.clientCertificate !== undefined && !certificate) {
      return { upstream, tls: undefined, fault: `client certificate ${tls.clientCertificate} is missing` };
    }
    // Endpoints change often and TLS settings rarely. Equal settings keep the connections.
    if (known?.state.tls && known.certificate === certificate && isSameTls(known.upstream, upstream)) {
      return { upstream, tls: known.state.tls, fault: undefined };
    }
    try {
      return { upstream, tls: this.#clientTls(upstream, tls, certificate), fault: undefined };
    } catch (error) {
      return {
        upstream,
        tls: undefined,
        fault: `cannot set up TLS to ${upstream.key}: ${messageOf(error)}`,
      };
    }
  }

  #clientTls(upstream: Upstream, tls: UpstreamTls, certificate: Certificate | undefined): ClientTlsOptions {
    const context = this.#contexts.client({
      parameters: tls.parameters,
      ...(tls.caBundle !== undefined && { ca: tls.caBundle }),
      ...(certificate && {
        keyPair: { chain: certificate.chain, privateKey: certificate.privateKey.reveal() },
      }),
    });
    return {
      context,
      serverName: tls.serverName,
      alpn: upstream.protocol === 'h2c' ? ['h2'] : upstream.protocol === 'http' ? ['http/1.1'] : [],
      verify: createIdentityCheck(tls),
      ...(tls.isUnverified && { isUnverified: true }),
      sessionKey: sessionKeyOf(upstream.key, tls, certificate),
    };
  }
}

function isSameTls(a: Upstream, b: Upstream): boolean {
  return a.protocol === b.protocol && JSON.stringify(a.tls) === JSON.stringify(b.tls);
}

/** A session represents a completed verification, so it is resumed only under the same verification rules. */
function sessionKeyOf(key: string, tls: UpstreamTls, certificate: Certificate | undefined): string {
  return JSON.stringify([key, tls, certificate?.chain]);
}
