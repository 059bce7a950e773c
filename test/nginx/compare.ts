/**
 * Sends the same requests to nginx and to the gateway, with the same directives, and compares the responses. Needs the
 * Debian packages nginx and libnginx-mod-http-headers-more-filter. `UPDATE_GOLDEN=1` records the responses of nginx for
 * the test that runs without it.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { freePorts } from '../support/free-ports.js';
import {
  observeSnippets,
  otherBackend,
  snippetBackend,
  startSnippetFixture,
  type Observations,
} from '../support/ingress/snippets/observe-snippets.js';
import { SNIPPET_CASES, type SnippetCase } from '../support/ingress/snippets/snippet-cases.js';
import { until } from '../support/until.js';

const RECORD = join(import.meta.dirname, '../support/ingress/snippets/nginx-responses.json');

/** The structure that ingress-nginx gives a server: the snippet first, then a location for each path. */
function serverOf(
  name: string,
  { server = '', location = '', path = '/' }: SnippetCase,
  port: number,
): string {
  const body = `{ proxy_set_header Host $http_host; ${location}\n proxy_pass http://upstream_balancer; }`;
  const paths =
    path === '/'
      ? `location / ${body}`
      : `location = ${path} ${body} location ${path}/ ${body} location / { return 404; }`;
  return `server { listen 127.0.0.1:${port}; server_name ${name}.test; ${server}\n ${paths} }`;
}

/** nginx's default key has no host, so the cases must not share a zone. */
function withOwnZone(name: string, server: string): string {
  if (!server.includes('proxy_cache pages')) return server;
  return `proxy_cache_path ${name} keys_zone=${name}:1m; ${server.replaceAll('proxy_cache pages', `proxy_cache ${name}`)}`;
}

function configurationOf(directory: string, port: number, backendPort: number, otherPort: number): string {
  const cases = Object.entries(SNIPPET_CASES);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${directory};`,
  );
  return `load_module /usr/lib/nginx/modules/ngx_http_headers_more_filter_module.so;
    daemon off; master_process off; pid ${directory}/pid; error_log stderr crit; events {}
    http {
      include /etc/nginx/mime.types; default_type text/html; root ${directory}; access_log off; port_in_redirect off;
      server_names_hash_bucket_size 128; proxy_http_version 1.1; ${temporary.join(' ')}
      upstream upstream_balancer { server 127.0.0.1:${backendPort}; }
      upstream other.shop.svc.cluster.local { server 127.0.0.1:${otherPort}; }
      ${cases.map(([name, one]) => `${one.http ?? ''}\n${withOwnZone(name, serverOf(name, one, port))}`).join('\n')}
    }`;
}

async function observeNginx(): Promise<Observations> {
  const [port = 0, backendPort = 0, otherPort = 0] = await freePorts(3);
  const other = createServer(otherBackend).listen(otherPort, '127.0.0.1');
  const backend = createServer(snippetBackend).listen(backendPort, '127.0.0.1');
  const directory = mkdtempSync(join(tmpdir(), 'nginx-snippets-'));
  const file = join(directory, 'nginx.conf');
  writeFileSync(file, configurationOf(directory, port, backendPort, otherPort));
  const nginx = spawn('nginx', ['-p', directory, '-c', file], { stdio: 'inherit' });
  try {
    await once(nginx, 'spawn');
    await until(
      () =>
        fetch(`http://127.0.0.1:${port}/`).then(
          () => true,
          () => false,
        ),
      50,
      20_000,
    );
    return await observeSnippets(port);
  } finally {
    nginx.kill();
    backend.close().closeAllConnections();
    other.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  }
}

const expected = await observeNginx();
if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(RECORD, JSON.stringify(expected));
const fixture = await startSnippetFixture();
const actual = await observeSnippets(fixture.ports.http).finally(() => fixture.stop());
const results = Object.entries(expected).flatMap(([name, responses]) =>
  Object.entries(responses).map(([request, want]) => ({ name, request, want, got: actual[name]?.[request] })),
);
const failed = results.filter(({ want, got }) => !isDeepStrictEqual(want, got));
for (const { name, request, want, got } of failed)
  console.log(`${name}: ${request}\n  nginx:   ${JSON.stringify(want)}\n  gateway: ${JSON.stringify(got)}`);
console.log(`${results.length - failed.length} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;
