/** nginx and HAProxy in front of one upstream: as the controls, and nginx also as a client and as a backend. */
import { freePort } from '../../test/support/free-port.js';
import type { Server, TestRun } from '../apps/support/test-run.js';
import type { Endpoint, Transport } from './stacks.js';

export type ProxyName = 'haproxy' | 'nginx';

export interface ProxySetup {
  readonly listen: Endpoint;
  readonly upstream: Endpoint;
  readonly compress?: boolean | undefined;
}

/** Listens on a new port. Neither program has HTTP/3, so they serve HTTP/2 in its place. */
export async function proxyEndpoint({ protocol, tls }: Transport): Promise<Endpoint> {
  return { protocol: protocol === 'h3' ? 'h2' : protocol, tls, port: await freePort() };
}

export function startProxy(run: TestRun, name: ProxyName, setup: ProxySetup): Promise<Server> {
  const { port } = setup.listen;
  const configure = name === 'nginx' ? nginxConfiguration : haproxyConfiguration;
  const file = run.directory.write(
    `${name}-${port}/config`,
    configure(setup, run.directory.at('server.pem')),
  );
  const prefix = run.directory.at(`${name}-${port}`);
  const args = name === 'nginx' ? ['-p', prefix, '-e', 'stderr', '-c', file] : ['-db', '-f', file];
  return run.start(name, args, { port });
}

/** The defaults, except that bodies may be large and streams quiet, and that connections to the upstream are kept. */
function nginxConfiguration({ listen, upstream, compress }: ProxySetup, certificate: string): string {
  const pass =
    upstream.protocol === 'h1'
      ? `proxy_pass http${upstream.tls ? 's' : ''}://upstream`
      : `grpc_pass grpc${upstream.tls ? 's' : ''}://upstream`;
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  return `
    daemon off;
    ${process.getuid?.() === 0 ? 'user root;' : ''}
    pid nginx.pid;
    events { worker_connections 2048; }
    http {
      access_log off;
      ${temporary.map((name) => `${name}_temp_path ${name};`).join(' ')}
      upstream upstream { server 127.0.0.1:${upstream.port}; keepalive 32; }
      server {
        listen 127.0.0.1:${listen.port} ${listen.tls ? 'ssl' : ''} ${listen.protocol === 'h1' ? '' : 'http2'};
        ssl_protocols TLSv1.2 TLSv1.3;
        ssl_certificate ${certificate};
        ssl_certificate_key ${certificate};
        client_max_body_size 0;
        gzip ${compress ? 'on' : 'off'};
        gzip_types text/plain;
        proxy_http_version 1.1;
        proxy_set_header Connection '';
        proxy_set_header Host localhost;
        proxy_pass_header X-Accel-Buffering;
        grpc_set_header Host localhost;
        proxy_ssl_server_name on;
        proxy_ssl_name localhost;
        proxy_read_timeout 1h;
        grpc_read_timeout 1h;
        location / { ${pass}; }
      }
    }`;
}

/** Like the gateway, HAProxy shares its backend connections between clients. It has no default timeouts. */
function haproxyConfiguration({ listen, upstream, compress }: ProxySetup, certificate: string): string {
  const options = ({ protocol, tls }: Transport, secure: string): string => {
    if (protocol === 'h1') return tls ? secure : '';
    return tls ? `${secure} alpn h2` : 'proto h2';
  };
  return `
    global
      nbthread 1
      maxconn 2000
    listen proxy
      mode http
      timeout connect 5s
      timeout client 1h
      timeout server 1h
      http-reuse always
      ${compress ? 'compression algo gzip\ncompression type text/plain' : ''}
      bind 127.0.0.1:${listen.port} ${options(listen, `ssl crt ${certificate}`)}
      server upstream 127.0.0.1:${upstream.port} ${options(upstream, 'ssl verify none')}
`;
}
