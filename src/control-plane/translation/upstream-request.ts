import type { BackendTarget } from '../graph/references/resolved-backend.js';
import type { BackendSettings as MergedSettings } from '../graph/policies/backends/backend-settings.js';
import type { BackendSettings, Upstream } from '../../shared/ir/upstream.js';
import {
  type BackendProtocol,
  type ConfiguredHealthChecks,
  suffixOf,
  toBackendSettings,
} from './backend-settings.js';

/** An upstream that something refers to; what it consists of is found out apart from routes, so that endpoints can change alone. */
export interface UpstreamRequest {
  readonly key: string;
  readonly target: BackendTarget;
  readonly protocol: Upstream['protocol'];
  /** `service` dials the ClusterIP. */
  readonly routingMode: 'endpoint' | 'service';
  /** Whether a BackendTLSPolicy of the Service applies: not to bytes that are relayed as they are. */
  readonly allowsTls: boolean;
  /** The key of the client certificate to present over TLS. */
  readonly clientCertificate?: string;
  /** How its endpoints are chosen and watched; nothing of it is the default. */
  readonly settings?: BackendSettings;
}

/** What of a Gateway shapes the upstreams of its routes. */
export interface UpstreamFeatures {
  readonly routingMode: 'endpoint' | 'service';
  readonly clientCertificate?: string;
}

const NONE: ConfiguredHealthChecks = { healthChecks: new Map() };

interface Naming {
  readonly suffix: string;
  readonly allowsTls: boolean;
  readonly settings: MergedSettings | undefined;
  readonly followsRollouts?: boolean;
}

/** Names upstreams for one user of them and remembers which were named. */
export class UpstreamNames {
  readonly #features: UpstreamFeatures;
  readonly #healthChecks: ConfiguredHealthChecks;
  readonly #requests = new Map<string, UpstreamRequest>();

  constructor(features: UpstreamFeatures, healthChecks: ConfiguredHealthChecks = NONE) {
    this.#features = features;
    this.#healthChecks = healthChecks;
  }

  /** Sorted by key. */
  get requests(): readonly UpstreamRequest[] {
    return [...this.#requests.keys()].sort().flatMap((key) => this.#requests.get(key) ?? []);
  }

  /** For HTTPRoutes: appProtocol decides (GEP-1911), unless a policy does. */
  http(target: BackendTarget, settings?: MergedSettings, followsRollouts = false): string {
    const protocol = settings?.protocol ?? (target.protocol === 'h2c' ? 'http2' : 'http1');
    const naming = { allowsTls: true, settings, followsRollouts };
    if (protocol === 'fastcgi') return this.#name(target, protocol, { ...naming, suffix: '/fastcgi' });
    return protocol === 'http2'
      ? this.#name(target, 'h2c', { ...naming, suffix: '/h2c' })
      : this.#name(target, 'http', { ...naming, suffix: '' });
  }

  /** gRPC is HTTP/2 whatever appProtocol says. */
  grpc(target: BackendTarget, settings?: MergedSettings): string {
    return this.#name(target, 'h2c', { suffix: '/h2c', allowsTls: true, settings });
  }

  /** TLS has ended at the gateway: bytes may be encrypted again. */
  terminated(target: BackendTarget, settings?: MergedSettings): string {
    return this.#name(target, 'stream', { suffix: '/stream', allowsTls: true, settings });
  }

  /** Bytes or datagrams as they came. */
  relayed(target: BackendTarget, settings?: MergedSettings): string {
    return this.#name(target, 'stream', { suffix: '/relay', allowsTls: false, settings });
  }

  #name(target: BackendTarget, protocol: Upstream['protocol'], naming: Naming): string {
    const { suffix, allowsTls, settings: merged } = naming;
    const routingMode = merged?.routingMode ?? this.#features.routingMode;
    const clientCertificate = allowsTls && !target.backend ? this.#features.clientCertificate : undefined;
    const isUdp = target.transport === 'UDP';
    const settings = this.#settingsOf(naming, { protocol, isUdp });
    const key = [
      baseKeyOf(target),
      suffix,
      isUdp ? '/udp' : '',
      routingMode === 'service' ? '/cluster-ip' : '',
      clientCertificate === undefined ? '' : `/as/${clientCertificate}`,
      settings ? suffixOf(settings) : '',
    ].join('');
    this.#requests.set(key, {
      key,
      target,
      protocol,
      routingMode,
      allowsTls,
      ...(clientCertificate !== undefined && { clientCertificate }),
      ...(settings && { settings }),
    });
    return key;
  }

  #settingsOf({ settings, followsRollouts }: Naming, protocol: BackendProtocol): BackendSettings | undefined {
    const own = settings && toBackendSettings(settings, protocol, this.#healthChecks);
    return followsRollouts === true ? { ...own, followsRollouts } : own;
  }
}

/** The key without the suffixes that distinguish the users of a backend. */
function baseKeyOf({ namespace, service, port, backend }: BackendTarget): string {
  return backend ? `XBackend/${namespace}/${backend.name}` : `Service/${namespace}/${service}/${port}`;
}

/** The `Host` of a request that the gateway itself sends to a backend. */
export function authorityOf({ namespace, service, port, backend }: BackendTarget): string {
  return backend?.endpoint?.address ?? `${service}.${namespace}:${port}`;
}
