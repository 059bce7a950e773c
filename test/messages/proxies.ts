/** Starts the gateway and the other proxies, each with its defaults. */
import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RawClient } from '../support/engine/raw-client.js';
import { freePort } from '../support/free-port.js';
import { type GatewayProcess, launchGateway } from '../support/launch-gateway.js';
import { once, waitFor } from '../support/until.js';

export interface Ports {
  readonly http1: number;
  /** By prior knowledge, without TLS. */
  readonly http2: number;
}

export interface Gateway extends Ports {
  /** The series of a counter, by their labels. */
  counts(metric: string): Promise<Map<string, number>>;
}

/** A proxy in front of the gateway adds this header to each request that it has read, and shares its connections. */
export const FRONT_HEADER = 'X-Front';

export class Proxies {
  readonly #directory = mkdtempSync(join(tmpdir(), 'messages-'));
  readonly #children: ChildProcess[] = [];
  #gateway: GatewayProcess | undefined;

  async gateway(backend: number): Promise<Gateway> {
    const [port, management, metrics] = [await freePort(), await freePort(), await freePort()];
    const config = this.#write(
      'gateway.yaml',
      JSON.stringify({
        engine: { workers: 1 },
        mgmt: { listen_address: '127.0.0.1', listen_port: management },
        metrics: { listen_address: '127.0.0.1', listen_port: metrics },
      }),
    );
    const words = [
      'proxy',
      '--to',
      `http://127.0.0.1:${backend}`,
      '--port',
      String(port),
      '--config',
      config,
    ];
    this.#gateway = await launchGateway(words, management, { dist: process.env['DIST'] });
    const counts = async (metric: string): Promise<Map<string, number>> => {
      const text = await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text();
      const series = text.matchAll(new RegExp(`^${metric}\\{\\w+="([^"]*)"\\} (\\d+)$`, 'gm'));
      return new Map(Array.from(series, ([, label = '', count]) => [label, Number(count)]));
    };
    return { http1: port, http2: port, counts };
  }

  async nginx(backend: number, isFront = false): Promise<Ports> {
    const [http1, http2] = [await freePort(), await freePort()];
    const directory = this.#directory;
    const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (kind) => `${kind}_temp_path ${directory};`,
    );
    const front = `proxy_set_header Connection ""; proxy_set_header ${FRONT_HEADER} 1; proxy_request_buffering off;`;
    const file = this.#write(
      `nginx-${http1}.conf`,
      `daemon off; master_process off; pid ${directory}/${http1}.pid; error_log /dev/null; events {}
      http {
        access_log off; proxy_http_version 1.1; ${temporary.join(' ')}
        upstream backend { server 127.0.0.1:${backend}; ${isFront ? 'keepalive 1;' : ''} }
        server {
          listen 127.0.0.1:${http1}; listen 127.0.0.1:${http2} http2;
          location / { proxy_pass http://backend; ${isFront ? front : ''} }
        }
      }`,
    );
    await this.#start('nginx', ['-p', directory, '-e', 'stderr', '-c', file], http1);
    return { http1, http2 };
  }

  async haproxy(backend: number, isFront = false): Promise<Ports> {
    const port = await freePort();
    const lines = [
      ...['global', 'nbthread 1', 'maxconn 100', 'listen proxy', 'mode http', `bind 127.0.0.1:${port}`],
      ...[
        'timeout connect 60s',
        'timeout client 60s',
        'timeout server 60s',
        `server one 127.0.0.1:${backend}`,
      ],
      ...(isFront ? ['http-reuse always', `http-request set-header ${FRONT_HEADER} 1`] : []),
    ];
    await this.#start(
      'haproxy',
      ['-db', '-f', this.#write(`haproxy-${port}.cfg`, `${lines.join('\n')}\n`)],
      port,
    );
    return { http1: port, http2: port };
  }

  async varnishInFront(backend: number): Promise<number> {
    const port = await freePort();
    const file = this.#write(
      'front.vcl',
      `vcl 4.1;
      backend gateway { .host = "127.0.0.1"; .port = "${backend}"; }
      sub vcl_recv { set req.http.${FRONT_HEADER} = "1"; return (pass); }`,
    );
    chmodSync(this.#directory, 0o755);
    const words = ['-F', '-j', 'none', '-T', 'none', '-s', 'malloc,8m', '-p', 'thread_pool_min=10'];
    await this.#start(
      'varnishd',
      [...words, '-n', join(this.#directory, 'varnish'), '-f', file, '-a', `127.0.0.1:${port}`],
      port,
    );
    return port;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#children.filter((child) => child.kill()).map((child) => once(child, 'exit')));
    await this.#gateway?.stop();
    rmSync(this.#directory, { recursive: true });
  }

  #write(name: string, text: string): string {
    const file = join(this.#directory, name);
    writeFileSync(file, text);
    return file;
  }

  async #start(program: string, words: readonly string[], port: number): Promise<void> {
    const child = spawn(program, words, { stdio: ['ignore', 'ignore', 'pipe'] });
    let errors = '';
    child.stderr.on('data', (bytes: Buffer) => (errors += bytes.toString()));
    await once(child, 'spawn').catch((cause: unknown) => {
      throw new Error(`${program} is missing: install the Debian packages nginx, haproxy and varnish`, {
        cause,
      });
    });
    this.#children.push(child);
    const listens = async (): Promise<boolean> => {
      if (child.exitCode !== null) throw new Error(`${program} has exited:\n${errors}`);
      const client = await RawClient.open(port).catch(() => undefined);
      client?.destroy();
      return client !== undefined;
    };
    await waitFor(`${program} to listen`, listens, 50, 60_000);
  }
}
