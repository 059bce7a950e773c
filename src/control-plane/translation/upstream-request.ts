import { sortedBy } from '../../shared/util/collections/collections.js';
import type { BackendTarget } from '../graph/references/resolved-backend.js';
import type { BackendSettings as MergedSettings } from '../graph/policies/backends/backend-settings.js';
import {
  serviceKeysOf,
  type SettingsByTarget,
  settingsOfService,
} from '../graph/policies/backends/backend-settings-resolver.js';
import type { BackendSettings, Upstream } from '../../shared/ir/upstream.js';
import {
  type BackendProtocol,
  type ConfiguredHealthChecks,
  suffixOf,
  toBackendSettings,
  toRetryOfPolicy,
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

/** What of a Gateway and of a route shapes the route's upstreams. */
export interface UpstreamFeatures {
  readonly routingMode: 'endpoint' | 'service';
  readonly clientCertificate?: string;
  /** The route is a GRPCRoute. */
  readonly isGrpc?: boolean;
}

const NONE: ConfiguredHealthChecks = { healthChecks: new Map() };

interface Naming {
  readonly suffix: string;
  readonly allowsTls: boolean;
  readonly settings: MergedSettings | undefined;
  /** Settings that come from the use of the backend. */
  readonly added?: BackendSettings | undefined;
}

/** Names upstreams for one user of them and remembers which were named. */
export class UpstreamNames {
  readonly #features: UpstreamFeatures;
  readonly #healthChecks: ConfiguredHealthChecks;
  readonly #requests = new Map<string, UpstreamRequest>();
  readonly #policies: SettingsByTarget;
  /** The policy targets that `called` has looked up. The names are outdated when the settings of one change. */
  readonly calledTargets = new Set<string>();

  constructor(
    features: UpstreamFeatures,
    healthChecks: ConfiguredHealthChecks = NONE,
    policies: SettingsByTarget = new Map(),
  ) {
    this.#policies = policies;
    this.#features = features;
    this.#healthChecks = healthChecks;
  }

  /** Sorted by key. */
  get requests(): readonly UpstreamRequest[] {
    return sortedBy(this.#requests.values(), ({ key }) => key);
  }

  /** Whether an upstream that was named here speaks HTTP/2. */
  readonly isHttp2 = (key: string): boolean => this.#requests.get(key)?.protocol === 'h2c';

  /** For HTTPRoutes: appProtocol decides (GEP-1911), unless a policy does. */
  http(target: BackendTarget, settings?: MergedSettings, added?: BackendSettings): string {
    const protocol = settings?.protocol ?? (target.protocol === 'h2c' ? 'http2' : 'http1');
    const naming = { allowsTls: true, settings, added };
    if (protocol === 'fastcgi') return this.#name(target, protocol, { ...naming, suffix: '/fastcgi' });
    return protocol === 'http2'
      ? this.#name(target, 'h2c', { ...naming, suffix: '/h2c' })
      : this.#name(target, 'http', { ...naming, suffix: '' });
  }

  /** For authentication services, mirrors and trace collectors, with the settings of their Service. */
  called(target: BackendTarget, isGrpc = false): string {
    const settings = this.#settingsOfCalled(target);
    if (Object.keys(settings).length === 0) return isGrpc ? this.grpc(target) : this.http(target);
    const { retry } = settings;
    const added = retry?.statuses?.length ? { callRetry: toRetryOfPolicy(retry) } : undefined;
    return this.http(target, isGrpc ? { ...settings, protocol: 'http2' } : settings, added);
  }

  /** Like its backends, the mirror of a GRPCRoute uses HTTP/2 whatever appProtocol says. */
  mirror(target: BackendTarget): string {
    return this.called(target, this.#features.isGrpc);
  }

  /** An error page has the status that the gateway asks for, which is no reason for a retry or an ejection. */
  errorPages(target: BackendTarget): string {
    const { ejection: _ejection, ...settings } = this.#settingsOfCalled(target);
    return this.http(target, Object.keys(settings).length === 0 ? undefined : settings);
  }

  #settingsOfCalled(target: BackendTarget): MergedSettings {
    for (const key of serviceKeysOf({ target })) this.calledTargets.add(key);
    return settingsOfService(target, this.#policies);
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

  #settingsOf({ settings, added }: Naming, protocol: BackendProtocol): BackendSettings | undefined {
    const own = settings && toBackendSettings(settings, protocol, this.#healthChecks);
    return added ? { ...own, ...added } : own;
  }
}

/** The key without the suffixes that distinguish the users of a backend. */
function baseKeyOf({ namespace, service, port, backend, ignoresAppProtocol }: BackendTarget): string {
  if (ignoresAppProtocol) return `Service/${namespace}/${service}/${port}/any-protocol`;
  return backend ? `XBackend/${namespace}/${backend.name}` : `Service/${namespace}/${service}/${port}`;
}

/** The `Host` of a request that the gateway itself sends to a backend. */
export function authorityOf({ namespace, service, port, backend }: BackendTarget): string {
  return backend?.endpoint?.address ?? `${service}.${namespace}:${port}`;
}
