/** The gateway and its peers, all with round-robin, three attempts and the same timeouts. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

import { gatewayOf, policyOf, routeOf, serviceOf } from '../../../test/support/app/endpoint-sites.js';
import { BASIC_OBJECTS } from '../../../test/support/basic-objects.js';
import { startGateway } from '../../../test/support/start-gateway.js';
import type { TemporaryDirectory } from '../../../test/support/temporary-directory.js';
import { POD_PORT } from './pod.js';

export const SITE = 'app';
const CONNECT_MS = 500;
const RESPONSE_MS = 1_000;
const RETRIES = 2;

export interface Proxy {
  readonly name: string;
  readonly port: number;
  /** Each position of the list keeps its meaning. */
  setEndpoints(addresses: readonly string[]): Promise<void> | void;
  stop(): Promise<unknown>;
}

export async function startTrickster(port: number, initial: readonly string[]): Promise<Proxy> {
  const objectsOf = (addresses: readonly string[]): object[] => [
    ...BASIC_OBJECTS,
    gatewayOf(port),
    ...serviceOf(
      SITE,
      addresses.map((address) => ({ address, port: POD_PORT })),
    ),
    routeOf(SITE, SITE, { retry: { attempts: RETRIES }, timeouts: { backendRequest: `${RESPONSE_MS}ms` } }),
    policyOf('Service', SITE, { backends: { connectTimeout: `${CONNECT_MS}ms` } }),
  ];
  const gateway = await startGateway({ objects: objectsOf(initial) });
  return {
    name: 'gateway',
    port,
    setEndpoints: (addresses) => {
      gateway.write(objectsOf(addresses));
    },
    stop: () => gateway.stop(),
  };
}

export function run(command: string, args: readonly string[]): { reload(): void; stop(): Promise<unknown> } {
  const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  const exit = once(child, 'exit');
  return {
    reload: () => child.kill('SIGHUP'),
    stop: () => {
      child.kill();
      return exit;
    },
  };
}

/** `maxFails` is 1 by default. With 0, nginx remembers no failures, as in ingress-nginx. */
export function startNginx(
  port: number,
  initial: readonly string[],
  directory: TemporaryDirectory,
  maxFails: number,
): Proxy {
  const write = (addresses: readonly string[]): string =>
    directory.write(
      `nginx-${port}.conf`,
      `daemon off; pid ${directory.at(`nginx-${port}.pid`)}; error_log stderr emerg;
events { worker_connections 4096; }
http {
  access_log off;
  upstream pods { ${addresses.map((address) => `server ${address}:${POD_PORT} max_fails=${maxFails};`).join(' ')} keepalive 256; }
  server {
    listen 127.0.0.1:${port};
    location / {
      proxy_pass http://pods; proxy_http_version 1.1; proxy_set_header Connection "";
      proxy_connect_timeout ${CONNECT_MS}ms; proxy_read_timeout ${RESPONSE_MS}ms; proxy_next_upstream_tries ${RETRIES + 1};
    }
  }
}`,
    );
  const nginx = run('nginx', ['-c', write(initial)]);
  return {
    name: `nginx max_fails=${maxFails}`,
    port,
    setEndpoints: (addresses) => {
      write(addresses);
      nginx.reload();
    },
    stop: () => nginx.stop(),
  };
}

export function startHaproxy(port: number, initial: readonly string[], directory: TemporaryDirectory): Proxy {
  const socket = directory.at('haproxy.sock');
  const file = directory.write(
    'haproxy.cfg',
    `global
  nbthread 1
  maxconn 4096
  stats socket ${socket} level admin
listen pods
  mode http
  bind 127.0.0.1:${port}
  balance roundrobin
  timeout client 60s
  timeout connect ${CONNECT_MS}ms
  timeout server ${RESPONSE_MS}ms
  retries ${RETRIES}
  option redispatch 1
  retry-on conn-failure empty-response response-timeout
  http-request disable-l7-retry if METH_POST
${initial.map((address, index) => `  server pod${index} ${address}:${POD_PORT}\n`).join('')}`,
  );
  const haproxy = run('haproxy', ['-q', '-db', '-f', file]);
  return {
    name: 'HAProxy',
    port,
    setEndpoints: async (addresses) => {
      const commands = addresses.map((address, index) => `set server pods/pod${index} addr ${address}`);
      await text(connect(socket).end(`${commands.join('; ')}\n`));
    },
    stop: () => haproxy.stop(),
  };
}
