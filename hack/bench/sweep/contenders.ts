/** Starts the gateway and its peers with the scenarios that they are to serve, each with one worker. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { stringify } from 'yaml';
import { freePorts } from '../../../test/support/free-ports.js';
import { gatewayCommand } from '../../../test/support/launch-gateway.js';
import * as k8s from '../../../test/support/manifests.js';
import { MODSECURITY_MODULES } from '../../../test/support/nginx-modsecurity.js';
import { sendRequest } from '../../../test/support/send-request.js';
import { waitFor } from '../../../test/support/until.js';
import { haproxyConfiguration } from '../contenders/haproxy.js';
import { nginxConfiguration } from '../contenders/nginx.js';
import { candidateBuild, profiling, untilReady } from '../contenders/trickster.js';
import { ROOT } from '../paths.js';
import { PinnedProcess, PROXY_CORE } from '../pinned-process.js';
import { ADDRESSES, type Listeners, objectsOf, settingsOf, sharedObjects } from './objects.js';
import { hostOf, resolve, type Scenario } from './scenario.js';
import type { Site } from './site.js';
import { TRACE_FLAGS } from './v8-trace.js';

export interface Contender {
  readonly process: PinnedProcess;
  /** The ports that serve a scenario. */
  listenersOf(scenario: Scenario): Listeners;
  /** Only the gateway has one. */
  readonly metricsPort?: number;
}

export async function startGateway(
  name: string,
  scenarios: readonly Scenario[],
  site: Site,
): Promise<Contender> {
  const [http = 0, https = 0, ingressHttp = 0, ingressHttps = 0, management = 0, metricsPort = 0] =
    await freePorts(6);
  const directory = mkdtempSync(path.join(site.directory, `${name}-`));
  const listeners = { address: ADDRESSES.gateway, http, https };
  const ingresses = { address: ADDRESSES.ingresses, http: ingressHttp, https: ingressHttps };
  const source = path.join(directory, 'source');
  mkdirSync(source);
  writeFileSync(
    path.join(source, 'shared.yaml'),
    k8s.yamlOf(sharedObjects(site, listeners, scenarios.at(-1)?.gateway ?? {})),
  );
  for (const scenario of scenarios)
    writeFileSync(path.join(source, `${scenario.name}.yaml`), k8s.yamlOf(objectsOf(scenario, site)));
  const ports = {
    kubernetes: { ingress: { http_port: ingressHttp, https_port: ingressHttps } },
    mgmt: { listen_port: management },
    metrics: { listen_address: '127.0.0.1', listen_port: metricsPort },
  };
  const configuration = path.join(directory, 'trickster.yaml');
  writeFileSync(configuration, stringify(settingsOf(scenarios, site, ports)));
  const node = [process.execPath, ...TRACE_FLAGS, ...profiling()] as const;
  // An older build rejects the scenarios that it does not support, and serves the others.
  const child = await PinnedProcess.start({
    name,
    core: PROXY_CORE,
    command: gatewayCommand(['run', '--config', configuration, '--source', source, '--allow-invalid-files'], {
      dist: candidateBuild(),
      node,
    }),
    port: management,
    // The load of the sweep warms it up.
    environment: { TRICKSTER_WARM_UP: '0s' },
    deadlineMs: 60_000,
  });
  await untilReady(child, management);
  return {
    process: child,
    listenersOf: ({ annotations }) => (annotations ? ingresses : listeners),
    metricsPort,
  };
}

const NGINX_MODULES = `${MODSECURITY_MODULES} load_module modules/ngx_http_brotli_filter_module.so;`;

/** Repeated in each location, because one `proxy_set_header` there hides all of the outer blocks. */
const PROXY_HEADERS = `
      proxy_set_header Host $host;
      proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
      proxy_set_header X-Forwarded-Proto $scheme;`;

export async function startNginx(scenarios: readonly Scenario[], site: Site): Promise<Contender> {
  const [http = 0, https = 0] = await freePorts(2);
  const { ports, certificate } = site;
  const directory = mkdtempSync(path.join(site.directory, 'nginx-'));
  const upstream = (name: string, port: number): string =>
    `upstream ${name} { server 127.0.0.1:${port}; keepalive 128; keepalive_requests 100000000; }`;
  const servers = scenarios.map((scenario) => nginxServer(scenario, site, { http, https })).join('');
  const directives = `
  ${upstream('origin', ports.http)}
  ${upstream('h2c', ports.http)}
  ${upstream('tls', ports.tls)}
  upstream fastcgi { server 127.0.0.1:${ports.fastCgi}; }
  server_names_hash_bucket_size 128;
  map_hash_bucket_size 256;
  proxy_http_version 1.1;
  proxy_max_temp_file_size 0;
  proxy_buffers 16 32k;
  proxy_buffer_size 32k;
  proxy_busy_buffers_size 64k;
  proxy_request_buffering off;
  client_max_body_size 0;
  client_body_buffer_size 128k;
  proxy_cache_path ${directory}/cache keys_zone=cache:10m use_temp_path=off;
  open_file_cache max=1000 inactive=600s;
  ssl_certificate ${certificate.chainFile};
  ssl_certificate_key ${certificate.keyFile};
  ssl_protocols TLSv1.2 TLSv1.3;
${servers}`;
  const file = site.write('nginx.conf', NGINX_MODULES + nginxConfiguration(directory, directives));
  const command = ['nginx', '-c', file, '-e', path.join(directory, 'nginx.err')];
  const child = await PinnedProcess.start({ name: 'sweep-nginx', core: PROXY_CORE, command, port: http });
  return { process: child, listenersOf: () => ({ address: '127.0.0.1', http, https }) };
}

function nginxServer(scenario: Scenario, site: Site, ports: Omit<Listeners, 'address'>): string {
  const { http = '', server = '', location = '' } = resolve(scenario.nginx, site) ?? {};
  return `
  ${http}
  server {
    listen 127.0.0.1:${ports.http};
    listen 127.0.0.1:${ports.https} ssl http2;
    server_name ${hostOf(scenario)};
    # With tcp_nopush, bodies of some sizes wait for acknowledgements on the loopback interface.
    tcp_nopush off;
    ${server}
    location / {${PROXY_HEADERS}
      ${location.includes('proxy_set_header Connection') ? '' : "proxy_set_header Connection '';"}
      ${location}
      ${location.includes('_pass ') ? '' : 'proxy_pass http://origin;'}
    }
  }`;
}

export async function startHaproxy(scenarios: readonly Scenario[], site: Site): Promise<Contender> {
  const [http = 0, https = 0] = await freePorts(2);
  const backends = scenarios.map((scenario) => {
    const rules = resolve(scenario.haproxy, site) ?? '';
    const server = /^\s*server /m.test(rules) ? '' : `server origin 127.0.0.1:${site.ports.http}`;
    return `backend ${hostOf(scenario)}\n  ${rules}\n  ${server}`;
  });
  const file = site.write(
    'haproxy.cfg',
    haproxyConfiguration(`
frontend sweep
  bind 127.0.0.1:${http}
  bind 127.0.0.1:${https} ssl crt ${site.certificate.bothFile} alpn h2,http/1.1
  option forwardfor
  use_backend %[req.hdr(host)]
${backends.join('\n')}`),
  );
  const command = ['haproxy', '-db', '-f', file];
  const child = await PinnedProcess.start({ name: 'sweep-haproxy', core: PROXY_CORE, command, port: http });
  return { process: child, listenersOf: () => ({ address: '127.0.0.1', http, https }) };
}

export async function startTraefik(scenarios: readonly Scenario[], site: Site): Promise<Contender> {
  const program = execFileSync(path.join(ROOT, 'hack/install-tool.sh'), ['traefik'], { encoding: 'utf8' });
  const [http = 0, https = 0] = await freePorts(2);
  const each = (valueOf: (scenario: Scenario) => unknown): object =>
    Object.fromEntries(scenarios.map((scenario) => [scenario.name, valueOf(scenario)]));
  const routing = {
    http: {
      routers: each((scenario) => ({
        rule: `Host(\`${hostOf(scenario)}\`)`,
        middlewares: [scenario.name],
        service: 'origin',
      })),
      middlewares: each(({ traefik }) => traefik),
      services: { origin: { loadBalancer: { servers: [{ url: `h2c://127.0.0.1:${site.ports.http}` }] } } },
    },
    tls: { certificates: [{ certFile: site.certificate.chainFile, keyFile: site.certificate.keyFile }] },
  };
  const command = [
    program.trim(),
    '--global.checkNewVersion=false',
    '--global.sendAnonymousUsage=false',
    `--entryPoints.http.address=127.0.0.1:${http}`,
    `--entryPoints.https.address=127.0.0.1:${https}`,
    '--entryPoints.https.http.tls=true',
    `--providers.file.filename=${site.write('traefik.yaml', stringify(routing))}`,
  ];
  const child = await PinnedProcess.start({ name: 'sweep-traefik', core: PROXY_CORE, command, port: http });
  // Traefik listens before it has read its routers, and closes TLS connections until then.
  const serves = (host: string): Promise<boolean> =>
    sendRequest(https, { host, isSecure: true }).then(
      ({ status }) => status === 200,
      () => false,
    );
  for (const host of scenarios.map(hostOf))
    await waitFor(`Traefik's router for ${host}`, () => serves(host), 50);
  return { process: child, listenersOf: () => ({ address: '127.0.0.1', http, https }) };
}
