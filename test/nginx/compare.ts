/**
 * Sends the same requests to nginx and to the gateway, with the same snippets and with the manual's `server` block, and
 * compares the responses. Needs the Debian packages nginx and libnginx-mod-http-headers-more-filter. `UPDATE_GOLDEN=1`
 * records nginx's responses to the snippets for the test that runs without it.
 */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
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
import { compareServerBlock } from './server-block.js';
import { withNginx } from './with-nginx.js';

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

function httpBlockOf(port: number, backendPort: number, otherPort: number): string {
  const cases = Object.entries(SNIPPET_CASES);
  return `include /etc/nginx/mime.types; default_type text/html; server_names_hash_bucket_size 128; proxy_http_version 1.1;
    upstream upstream_balancer { server 127.0.0.1:${backendPort}; }
    upstream other.shop.svc.cluster.local { server 127.0.0.1:${otherPort}; }
    ${cases.map(([name, one]) => `${one.http ?? ''}\n${withOwnZone(name, serverOf(name, one, port))}`).join('\n')}`;
}

async function observeNginx(): Promise<Observations> {
  const [port = 0, backendPort = 0, otherPort = 0] = await freePorts(3);
  const other = createServer(otherBackend).listen(otherPort, '127.0.0.1');
  const backend = createServer(snippetBackend).listen(backendPort, '127.0.0.1');
  try {
    return await withNginx(httpBlockOf(port, backendPort, otherPort), port, () => observeSnippets(port));
  } finally {
    backend.close().closeAllConnections();
    other.close().closeAllConnections();
  }
}

const expected = await observeNginx();
if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(RECORD, JSON.stringify(expected));
const fixture = await startSnippetFixture();
const actual = await observeSnippets(fixture.ports.http).finally(() => fixture.stop());
const snippets = Object.entries(expected).flatMap(([name, responses]) =>
  Object.entries(responses).map(([request, want]) => ({ name, request, want, got: actual[name]?.[request] })),
);
const results = [...snippets, ...(await compareServerBlock())];
const failed = results.filter(({ want, got }) => !isDeepStrictEqual(want, got));
for (const { name, request, want, got } of failed)
  console.log(`${name}: ${request}\n  expected: ${JSON.stringify(want)}\n  actual:   ${JSON.stringify(got)}`);
console.log(`${results.length - failed.length} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;
