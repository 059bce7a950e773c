/** The built gateway as a process of its own, with a route for every feature that touches a body. */

import { freePorts } from '../free-ports.js';
import * as k8s from '../manifests.js';
import { TestGateway } from '../start-gateway.js';
import type { ServiceName } from './backends.js';
import { HOSTNAME } from './clients.js';
import { BACKENDS, isCached, type RouteName, ROUTES } from './plan.js';
import { REPLACEMENT, SEARCH_TEXT } from './transfer.js';

const MIB = 1024 * 1024;

export type Ports = Readonly<Record<'http' | 'https' | 'tcp' | 'passthrough' | 'terminate', number>>;

export interface ProductOptions {
  readonly transport: string;
  readonly checksOwnership: boolean;
  readonly services: ReadonlyMap<ServiceName, number>;
  /** Without Redis, its routes use the memory cache. */
  readonly redisPort: number | undefined;
  readonly identity: { readonly cert: string; readonly key: string; readonly ca: string };
}

export class Product {
  readonly ports: Ports;
  readonly #options: ProductOptions;
  readonly #gateway = new TestGateway();
  #revision = 0;

  private constructor(options: ProductOptions, ports: Ports) {
    this.#options = options;
    this.ports = ports;
  }

  static async start(options: ProductOptions): Promise<Product> {
    const [http = 0, https = 0, tcp = 0, passthrough = 0, terminate = 0] = await freePorts(5);
    const product = new Product(options, { http, https, tcp, passthrough, terminate });
    const env = { TRICKSTER_DEBUG_BUFFERS: options.checksOwnership ? '1' : '0' };
    const child = { dist: process.env['INTEGRITY_DIST'], env };
    await product.#gateway.start({ objects: product.#objects(), config: product.#configuration(), child });
    return product;
  }

  /** Errors in the log, and an unexpected exit. */
  get faults(): readonly string[] {
    const { output, errors, isRunning } = this.#gateway.child!;
    const misuses = output.split('\n').filter((line) => /OwnershipError|FetchStateError/.test(line));
    return [...new Set([...errors, ...misuses]), ...(isRunning ? [] : ['exited'])].map(
      (line) => `gateway: ${line.slice(0, 1500)}`,
    );
  }

  /** Changes every route that is not cached. */
  reload(): void {
    this.#revision++;
    this.#gateway.write(this.#objects());
  }

  stop(): Promise<void> {
    return this.#gateway.stop();
  }

  /** The caches are small, so that objects are evicted, read from disk or Redis, and stored in slices. */
  #configuration(): object {
    const sizes = { memory: { max_size_bytes: 12 * MIB }, max_object_size_bytes: 2 * MIB };
    const filesystem = {
      cache_path: this.#gateway.directory.at('cache'),
      max_size_bytes: 32 * MIB,
      read_timeout: '20s',
    };
    const { redisPort } = this.#options;
    const redis = redisPort !== undefined && {
      provider: 'redis',
      redis: { endpoint: `127.0.0.1:${redisPort}`, read_timeout: '20s' },
    };
    return {
      logging: { log_level: 'warn' },
      engine: { workers: 2, transport: this.#options.transport },
      caches: {
        default: sizes,
        disk: { memory: { max_size_bytes: MIB }, provider: 'filesystem', filesystem },
        redis: { memory: { max_size_bytes: MIB / 2 }, max_object_size_bytes: MIB / 4, ...redis },
      },
    };
  }

  #objects(): readonly object[] {
    return [
      ...gatewayObjects(this.ports, this.#options),
      ...serviceObjects(this.#options.services),
      ...ROUTES.flatMap((route) => [httpRoute(route, this.#revision), ...policies(route)]),
      ...seriesObjects(),
    ];
  }
}

const service = (name: ServiceName): object => ({ name, port: 80 });
const listener = (sectionName: string): object => ({ name: 'integrity', sectionName });

function gatewayObjects(ports: Ports, { identity, transport }: ProductOptions): readonly object[] {
  const { cert, key, ca } = identity;
  // The fallback transports serve TLS 1.3 streams only with session tickets, which these clients read.
  const options = transport === 'auto' ? {} : { 'trickstercache.org/session-resumption': 'true' };
  const tls = { mode: 'Terminate', certificateRefs: [{ name: 'identity' }] };
  const listeners = [
    { name: 'http', port: ports.http, protocol: 'HTTP' },
    { name: 'https', port: ports.https, protocol: 'HTTPS', tls },
    { name: 'tcp', port: ports.tcp, protocol: 'TCP' },
    { name: 'passthrough', port: ports.passthrough, protocol: 'TLS', tls: { mode: 'Passthrough' } },
    { name: 'terminate', port: ports.terminate, protocol: 'TLS', tls: { ...tls, options } },
  ];
  const relay = (name: string, to: ServiceName): object => ({
    parentRefs: [listener(name)],
    rules: [{ backendRefs: [service(to)] }],
    ...(name !== 'tcp' && { hostnames: [HOSTNAME] }),
  });
  return [
    k8s.gatewayClass('integrity'),
    k8s.addressPool(),
    k8s.encoded(k8s.tlsSecret('identity', { certificate: cert, privateKey: key })),
    k8s.configMap('ca', { 'ca.crt': ca }),
    k8s.gateway('integrity', listeners, { gatewayClassName: 'integrity' }),
    k8s.manifest('TCPRoute gateway.networking.k8s.io/v1alpha2', 'tcp', relay('tcp', 'tcp')),
    k8s.manifest('TLSRoute', 'passthrough', relay('passthrough', 'tls')),
    k8s.manifest('TLSRoute', 'terminate', relay('terminate', 'tcp')),
  ];
}

function serviceObjects(services: ProductOptions['services']): readonly object[] {
  const targetRefs = (name: string): object[] => [{ group: '', kind: 'Service', name }];
  const validation = {
    hostname: HOSTNAME,
    caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }],
  };
  return [
    ...[...services].map(([name, port]) =>
      k8s.serviceAt(name, port, name.includes('h2') ? { appProtocol: 'kubernetes.io/h2c' } : {}),
    ),
    ...['h1-tls', 'h2-tls'].map((name) =>
      k8s.manifest('BackendTLSPolicy', name, { targetRefs: targetRefs(name), validation }),
    ),
    k8s.trafficPolicy('fastcgi', { kind: 'Service', name: 'fastcgi' }, { backends: { protocol: 'fastcgi' } }),
  ];
}

function httpRoute(route: RouteName, revision: number): object {
  const externalAuth = {
    protocol: 'HTTP',
    http: {},
    backendRef: service('auth'),
    forwardBody: { maxSize: 8 * MIB },
  };
  const responseHeaderModifier = { set: [{ name: 'x-revision', value: String(revision) }] };
  const rules = BACKENDS.map((backend, index) => ({
    matches: [{ path: { value: `/${route}/${backend}` } }],
    backendRefs: [service(backend)],
    ...(route.includes('retry') && { retry: { codes: [503], attempts: 2, backoff: '5ms' } }),
    filters: [
      route.includes('auth') && { type: 'ExternalAuth', externalAuth },
      route.includes('mirror') && {
        type: 'RequestMirror',
        requestMirror: { backendRef: service(index % 2 === 0 ? 'mirror-h2' : 'mirror-h1') },
      },
      revision % 2 === 1 && !isCached(route) && { type: 'ResponseHeaderModifier', responseHeaderModifier },
    ].filter(Boolean),
  }));
  return k8s.manifest('HTTPRoute', route, { parentRefs: ['http', 'https'].map(listener), rules });
}

function seriesObjects(): readonly object[] {
  const rules = [{ matches: [{ path: { value: '/series' } }], backendRefs: [service('prometheus')] }];
  const targetRefs = [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'series' }];
  return [
    k8s.manifest('HTTPRoute', 'series', { parentRefs: ['http', 'https'].map(listener), rules }),
    k8s.manifest('TricksterCachePolicy', 'series', {
      targetRefs,
      handler: 'proxycache',
      provider: 'prometheus',
      cacheName: 'redis',
    }),
  ];
}

function policies(route: RouteName): readonly object[] {
  const targetRefs = [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: route }];
  const locationSnippet = `sub_filter '${SEARCH_TEXT}' '${REPLACEMENT}'; sub_filter_once off;`;
  const traffic = {
    ...(route.includes('compress') && {
      compression: { codings: ['gzip', 'br', 'zstd'], contentTypes: ['text/html'] },
    }),
    ...(route.includes('rate') && { responseRate: { maxPerSecond: '512Ki', after: '4Ki' } }),
    ...(route.includes('sub') && { nginx: { locationSnippet } }),
  };
  const [cacheName] = /disk|redis/.exec(route) ?? [];
  const cache = cacheName === undefined ? { collapse: { mode: 'progressive' } } : { cacheName };
  return [
    ...(Object.keys(traffic).length > 0
      ? [k8s.manifest('TricksterTrafficPolicy', route, { targetRefs, ...traffic })]
      : []),
    ...(isCached(route)
      ? [
          k8s.manifest('TricksterCachePolicy', route, {
            targetRefs,
            handler: 'proxycache',
            bypass: { requestCookies: 'Allow' },
            ...cache,
          }),
        ]
      : []),
  ];
}
