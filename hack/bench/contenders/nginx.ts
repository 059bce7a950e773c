import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { freePorts } from '../../../test/support/free-ports.js';
import { MODSECURITY_MODULES, modSecurityDirectives } from '../../../test/support/nginx-modsecurity.js';
import { LOAD_CORE, PinnedProcess, proxyCores } from '../pinned-process.js';
import { SITE_CACHE_MIB } from '../site-origin.js';
import { backendAddress, hostName, HSTS, PREFIXES, type Contender, type Setup } from './contender.js';

/** 10,000 server blocks take nginx several seconds. */
const START_DEADLINE_MS = 120_000;

const SCRIPT_MODULES = ['ndk_http', 'ngx_http_lua', 'ngx_http_js']
  .map((name) => `load_module modules/${name}_module.so;`)
  .join(' ');
const NJS_SCRIPT = `export default { team: (r) => (r.headersIn['X-Bench'] === 'yes' ? 'blue' : 'green') };`;

/** njs cannot set a request header, so it computes a variable. A `proxy_set_header` hides those of the outer block. */
function scriptLocations(directory: string): string {
  return `
    js_import ${directory}/team.js;
    js_set $team team.team;
    location /njs/ {
      proxy_pass http://origin;
      proxy_set_header X-Team $team;
      proxy_set_header Host $host;
      proxy_set_header Connection $connection_field;
      proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
    }
    location /lua/ {
      proxy_pass http://origin;
      access_by_lua_block { ngx.req.set_header('X-Team', ngx.var.http_x_bench == 'yes' and 'blue' or 'green') }
    }`;
}

/** Its cache stays in the page cache and is sent with sendfile. */
export async function startNginx(setup: Setup): Promise<Contender> {
  const [http = 0, https = 0] = await freePorts(2);
  const file = path.join(setup.directory, 'nginx.conf');
  if (setup.hasScripts) writeFileSync(path.join(setup.directory, 'team.js'), NJS_SCRIPT);
  writeFileSync(file, frame(setup, sectionOf(setup, http, https)));
  const process = await PinnedProcess.start({
    name: 'nginx',
    core: proxyCores(setup.workers),
    command: ['nginx', '-c', file, '-e', path.join(setup.directory, 'nginx.err')],
    port: http,
    deadlineMs: START_DEADLINE_MS,
  });
  return {
    name: 'nginx',
    transport: null,
    origin: setup.origin,
    http,
    https,
    process,
    shutDown: () => wait(setup.shutdownDelayMs).then(() => process.shutDown('SIGQUIT')),
    change: () => {
      globalThis.process.kill(process.pid, 'SIGHUP');
    },
  };
}

/** The origin of `backend-tls`, which responds with 1 KB. */
export async function startTlsOrigin(
  parent: string,
  certificate: Setup['certificate'],
): Promise<{ readonly port: number; readonly process: PinnedProcess }> {
  const [port = 0] = await freePorts(1);
  const directory = mkdtempSync(path.join(parent, 'origin-'));
  const setup: Setup = { directory, certificate, traffic: 'backend-tls', origin: port, hosts: 0 };
  const server = `
  server {
    listen 127.0.0.1:${port} ssl;
    ssl_certificate ${certificate.chainFile};
    ssl_certificate_key ${certificate.keyFile};
    ssl_protocols TLSv1.3;
    return 200 ${'x'.repeat(1024)};
  }`;
  const file = path.join(directory, 'nginx.conf');
  writeFileSync(file, frame(setup, httpSection(setup, server)));
  const command = ['nginx', '-c', file, '-e', path.join(directory, 'nginx.err')];
  return { port, process: await PinnedProcess.start({ name: 'tls-origin', core: LOAD_CORE, command, port }) };
}

function sectionOf(setup: Setup, http: number, https: number): string {
  switch (setup.traffic) {
    case 'backend-tls':
      return httpSection(setup, backendTlsServer(setup, http));
    case 'grpc':
      return httpSection(setup, grpcServers(setup, http));
    case 'streams':
      return streamSection(setup, http);
    case 'site':
      return httpSection(setup, siteServer(setup, http, https));
    case 'production':
      return httpSection(setup, productionServers(setup, http, https));
    case 'waf':
      return httpSection(setup, httpServers(setup, http, https) + wafServer(setup, http));
    default:
      return httpSection(setup, httpServers(setup, http, https));
  }
}

/** A whole configuration for one worker, around directives of the `http` block. */
export function nginxConfiguration(directory: string, directives: string): string {
  return frame({ directory, traffic: 'http' }, httpSection({ directory }, directives));
}

type Frame = Pick<Setup, 'directory' | 'traffic' | 'workers' | 'hasScripts'>;

function frame({ directory, traffic, workers = 1, hasScripts }: Frame, section: string): string {
  return `
${traffic === 'streams' ? 'load_module modules/ngx_stream_module.so;' : ''}
${traffic === 'waf' ? MODSECURITY_MODULES : ''}
${hasScripts ? SCRIPT_MODULES : ''}
worker_processes ${workers};
daemon off;
user root;
pid ${directory}/nginx.pid;
error_log ${directory}/nginx.err;
worker_rlimit_nofile 40000;
events { worker_connections 20000; }
${section}
`;
}

function streamSection({ origin }: Setup, port: number): string {
  return `
stream {
  server { listen 127.0.0.1:${port}; proxy_pass 127.0.0.1:${origin}; }
  server { listen 127.0.0.1:${port} udp; proxy_pass 127.0.0.1:${origin}; }
}`;
}

function httpSection({ directory }: Pick<Setup, 'directory'>, servers: string): string {
  return `
http {
  access_log off;
  server_tokens off;
  sendfile on;
  tcp_nopush on;
  tcp_nodelay on;
  keepalive_timeout 300s;
  keepalive_requests 100000000;
  client_body_temp_path ${directory}/body;
  proxy_temp_path ${directory}/proxy;
  fastcgi_temp_path ${directory}/fastcgi;
  uwsgi_temp_path ${directory}/uwsgi;
  scgi_temp_path ${directory}/scgi;
${servers}
}`;
}

function httpServers(setup: Setup, http: number, https: number): string {
  const { directory, origin, certificate, hosts } = setup;
  return `
  map $http_upgrade $connection_field { default upgrade; '' ''; }
  upstream origin { server 127.0.0.1:${origin}; keepalive 512; keepalive_requests 100000000; }
  proxy_http_version 1.1;
  proxy_set_header Host $host;
  proxy_set_header Upgrade $http_upgrade;
  proxy_set_header Connection $connection_field;
  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
  proxy_max_temp_file_size 0;
  proxy_buffers 16 32k;
  proxy_buffer_size 32k;
  proxy_busy_buffers_size 64k;
  proxy_cache_path ${directory}/cache levels=1:2 keys_zone=c:10m max_size=512m use_temp_path=off;
  open_file_cache max=1000 inactive=600s;
  open_file_cache_valid 600s;
  ssl_certificate ${certificate.chainFile};
  ssl_certificate_key ${certificate.keyFile};
  ssl_session_cache shared:S:10m;
  ssl_protocols TLSv1.2 TLSv1.3;
  server {
    listen 127.0.0.1:${http} default_server deferred;
    listen 127.0.0.1:${https} ssl http2 default_server deferred;
    location / { proxy_pass http://origin; }
    ${setup.hasScripts ? scriptLocations(directory) : ''}
    # With tcp_nopush bodies of this size wait for acknowledgements on the loopback interface.
    location = /c/100k { tcp_nopush off; proxy_pass http://origin; proxy_cache c; proxy_cache_valid 200 1h; }
    location /c/ { proxy_pass http://origin; proxy_cache c; proxy_cache_valid 200 1h; }
  }
${virtualHosts(hosts, http)}`;
}

/**
 * nginx enforces `max_size` lazily, and under this load its cache would grow by gigabytes. A key zone of 1 MB has room for
 * about 8,000 keys, which makes it evict at about 160 MB.
 */
function siteServer({ directory, origin, certificate, tier }: Setup, http: number, https: number): string {
  const size = tier ? 'levels=1:2 keys_zone=c:32m max_size=4g' : `keys_zone=c:1m max_size=${SITE_CACHE_MIB}m`;
  return `
  upstream origin { server 127.0.0.1:${origin}; keepalive 512; keepalive_requests 100000000; }
  proxy_http_version 1.1;
  proxy_set_header Host $host;
  proxy_set_header Connection '';
  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
  proxy_buffers 16 32k;
  proxy_buffer_size 32k;
  proxy_busy_buffers_size 64k;
  proxy_cache_path ${directory}/cache ${size} use_temp_path=off;
  gzip on;
  gzip_proxied any;
  gzip_vary on;
  ssl_certificate ${certificate.chainFile};
  ssl_certificate_key ${certificate.keyFile};
  ssl_protocols TLSv1.2 TLSv1.3;
  server {
    listen 127.0.0.1:${http};
    listen 127.0.0.1:${https} ssl http2;
    tcp_nopush off;
    location / { proxy_pass http://origin; proxy_cache c; }
    location /plain/ { proxy_pass http://origin; }
  }`;
}

/** The access log goes to the standard output, as in a container. */
function productionServers(setup: Setup, http: number, https: number): string {
  const { directory, origin, certificate, hosts } = setup;
  const servers = Array.from(
    { length: hosts },
    (_, index) => `
  upstream b${index} {
    server ${backendAddress(index)}:${origin};
    keepalive 32;
    keepalive_requests 100000000;
    keepalive_timeout 300s;
  }
  server {
    listen 127.0.0.1:${https} ssl http2;
    server_name ${hostName(index)};
    access_log /dev/stdout combined;
    tcp_nopush off;
    location /image { proxy_pass http://b${index}; proxy_cache c; }
    location / { proxy_pass http://b${index}; add_header ${HSTS.name} ${HSTS.value}; }
  }`,
  );
  return `
  proxy_http_version 1.1;
  proxy_set_header Host $host;
  proxy_set_header Connection '';
  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
  proxy_set_header X-Forwarded-Proto $scheme;
  proxy_cache_path ${directory}/cache keys_zone=c:8m use_temp_path=off;
  ssl_certificate ${certificate.chainFile};
  ssl_certificate_key ${certificate.keyFile};
  ssl_protocols TLSv1.2 TLSv1.3;
  server_names_hash_max_size 8192;
  server { listen 127.0.0.1:${http}; return 404; }
${servers.join('')}`;
}

function backendTlsServer({ origin, certificate }: Setup, http: number): string {
  return `
  upstream origin { server 127.0.0.1:${origin}; keepalive 512; keepalive_requests 100000000; }
  proxy_http_version 1.1;
  proxy_set_header Host $host;
  proxy_set_header Connection '';
  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
  proxy_ssl_protocols TLSv1.3;
  proxy_ssl_verify on;
  proxy_ssl_trusted_certificate ${certificate.authorityFile};
  proxy_ssl_server_name on;
  proxy_ssl_name bench.test;
  server {
    listen 127.0.0.1:${http} deferred;
    location / { proxy_pass https://origin; }
  }`;
}

function wafServer({ directory }: Setup, http: number): string {
  return `
  server {
    listen 127.0.0.1:${http};
    server_name waf.bench.test;
    ${modSecurityDirectives(directory)}
    location / { proxy_pass http://origin; }
    location /c/ { proxy_pass http://origin; proxy_cache c; proxy_cache_valid 200 1h; }
  }`;
}

function virtualHosts(count: number, port: number): string {
  if (count === 0) return '';
  const locations = PREFIXES.map((prefix) => `location ${prefix} { proxy_pass http://origin; }`).join(' ');
  const servers = Array.from(
    { length: count },
    (_, index) => `  server { listen 127.0.0.1:${port}; server_name ${hostName(index)}; ${locations} }`,
  );
  return ['  server_names_hash_max_size 65536;', '  server_names_hash_bucket_size 128;', ...servers].join(
    '\n',
  );
}

function grpcServers({ origin }: Setup, http: number): string {
  return `
  upstream origin { server 127.0.0.1:${origin}; keepalive 512; keepalive_requests 100000000; }
  server {
    listen 127.0.0.1:${http} http2;
    http2_max_concurrent_streams 256;
    location / { grpc_pass grpc://origin; grpc_set_header Host $host; }
  }`;
}
