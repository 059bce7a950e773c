import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { BenchCertificate } from '../bench-certificate.js';
import { freePorts } from '../../../test/support/free-ports.js';
import { ENVOY } from '../paths.js';
import { PinnedProcess, PROXY_CORE } from '../pinned-process.js';
import { backendAddress, type Contender, hostName, HSTS, type Setup } from './contender.js';

const EXTENSIONS = 'type.googleapis.com/envoy.extensions';
const MANAGER = 'filters.network.http_connection_manager.v3.HttpConnectionManager';
const MANY = 100_000;
const START_DEADLINE_MS = 15_000;

const ACCESS_LOG = {
  name: 'stdout',
  typed_config: { '@type': `${EXTENSIONS}.access_loggers.stream.v3.StdoutAccessLog` },
};

/** A virtual host and its cluster. */
interface Site {
  readonly name: string;
  readonly domain: string;
  readonly address: string;
}

function sitesOf({ traffic, hosts }: Setup): readonly Site[] {
  if (traffic !== 'production') return [{ name: 'origin', domain: '*', address: '127.0.0.1' }];
  return Array.from({ length: hosts }, (_, index) => ({
    name: `host-${index}`,
    domain: hostName(index),
    address: backendAddress(index),
  }));
}

/** One worker, circuit breakers out of the way. Only `production` has an access log. */
export async function startEnvoy(setup: Setup): Promise<Contender> {
  const [http = 0, https = 0] = await freePorts(2);
  const file = path.join(setup.directory, 'envoy.json');
  writeFileSync(
    file,
    JSON.stringify({
      static_resources: {
        listeners: [listener(setup, http, undefined), listener(setup, https, setup.certificate)],
        clusters: sitesOf(setup).map((site) => cluster(setup, site)),
      },
    }),
  );
  const process = await PinnedProcess.start({
    name: 'envoy',
    core: PROXY_CORE,
    command: [ENVOY, '-c', file, '--concurrency', '1', '--log-level', 'error', '--use-dynamic-base-id'],
    port: http,
  });
  await process.listens(https, START_DEADLINE_MS);
  return { name: 'envoy', transport: null, origin: setup.origin, http, https, process };
}

function listener(setup: Setup, port: number, certificate: BenchCertificate | undefined): object {
  const manager = {
    '@type': `${EXTENSIONS}.${MANAGER}`,
    stat_prefix: 'bench',
    codec_type: 'AUTO',
    use_remote_address: true,
    upgrade_configs: [{ upgrade_type: 'websocket' }],
    route_config: { virtual_hosts: sitesOf(setup).map((site) => virtualHost(setup, site)) },
    ...(setup.traffic === 'production' && { access_log: [ACCESS_LOG] }),
    http_filters: [
      {
        name: 'router',
        typed_config: { '@type': `${EXTENSIONS}.filters.http.router.v3.Router` },
      },
    ],
  };
  return {
    name: `listener-${port}`,
    address: { socket_address: { address: '127.0.0.1', port_value: port } },
    filter_chains: [
      {
        filters: [{ name: 'manager', typed_config: manager }],
        ...(certificate && { transport_socket: transportSocket(certificate) }),
      },
    ],
  };
}

function virtualHost({ traffic }: Setup, { name, domain }: Site): object {
  const route = { cluster: name, timeout: '0s' };
  const rest = { match: { prefix: '/' }, route };
  if (traffic !== 'production') return { name, domains: [domain], routes: [rest] };
  const headers = { response_headers_to_add: [{ header: { key: HSTS.name, value: HSTS.value } }] };
  return {
    name,
    domains: [domain],
    routes: [
      { match: { prefix: '/image' }, route },
      { ...rest, ...headers },
    ],
  };
}

function transportSocket({ chainFile, keyFile }: BenchCertificate): object {
  return {
    name: 'tls',
    typed_config: {
      '@type': `${EXTENSIONS}.transport_sockets.tls.v3.DownstreamTlsContext`,
      common_tls_context: {
        alpn_protocols: ['h2', 'http/1.1'],
        tls_certificates: [
          { certificate_chain: { filename: chainFile }, private_key: { filename: keyFile } },
        ],
      },
    },
  };
}

function cluster({ origin, traffic }: Setup, { name, address }: Site): object {
  const options = {
    '@type': `${EXTENSIONS}.upstreams.http.v3.HttpProtocolOptions`,
    explicit_http_config: traffic === 'grpc' ? { http2_protocol_options: {} } : { http_protocol_options: {} },
  };
  return {
    name,
    type: 'STATIC',
    connect_timeout: '5s',
    circuit_breakers: {
      thresholds: [{ max_connections: MANY, max_pending_requests: MANY, max_requests: MANY }],
    },
    typed_extension_protocol_options: { 'envoy.extensions.upstreams.http.v3.HttpProtocolOptions': options },
    load_assignment: {
      cluster_name: name,
      endpoints: [
        {
          lb_endpoints: [
            {
              endpoint: { address: { socket_address: { address, port_value: origin } } },
            },
          ],
        },
      ],
    },
  };
}
