/** Prometheus with the policy of the time-series guide, behind a proxy that gives each tenant its own series. */
import assert from 'node:assert/strict';
import { get, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';

import { freePort } from '../../test/support/free-port.js';
import { checkCaching } from './cache-check/check-caching.js';
import { Gateway } from './support/gateway.js';
import { serveHttp } from './support/http-server.js';
import { fromManual } from './support/manifests.js';
import { installDebian } from './support/packages.js';
import { withEndpoints } from './support/php-site.js';
import type { Application } from './support/test-run.js';
import { Visitor } from './support/visitor.js';

const CREDENTIALS = { authorization: 'Bearer ', cookie: 'session=', 'x-scope-orgid': '' };
const END = Math.floor(Date.now() / 60_000) * 60 - 7200;
const VARIANTS = {
  'the recipe': {},
  'with RequirePublic': { '  key:': '  bypass: { requestCookies: RequirePublic }\n  key:' },
};

export const prometheus: Application = {
  name: 'prometheus',
  async test(run) {
    installDebian('prometheus');
    const port = await freePort();
    const flags = [
      `--config.file=${run.directory.write('prometheus.yaml', '{}')}`,
      `--storage.tsdb.path=${run.directory.at('data')}`,
      `--web.listen-address=127.0.0.1:${port}`,
    ];
    await run.start('prometheus', flags, {
      port,
      isReady: async () => (await fetch(`http://127.0.0.1:${port}/-/ready`)).ok,
    });
    const backendPort = await serveHttp(run, (request, response) => {
      forwardAsTenant(port, request, response);
    });
    const recipe = fromManual('guides/time-series.md', 'Create a route and a policy', {
      'prometheus.example.com': 'localhost',
    });
    await checkCaching(run, {
      backendPort,
      recipes: { recipe: { objects: withEndpoints(recipe, {}) } },
      logIn: (site, name) => new Visitor(site, { session: name }),
      work: async ({ alice, bob }) => {
        await alice.visit(range(1));
        await bob.visit(`/api/v1/query?query=vector(1)&time=${END}`);
      },
    });
    const gateway = await Gateway.create(run);
    for (const [variant, edits] of Object.entries(VARIANTS)) {
      await gateway.start({
        backendPort,
        objects: fromManual('guides/time-series.md', 'Create a route and a policy', edits),
      });
      /** Returns the cache status, after comparing the response with the direct one. */
      const compare = async (target: string, headers: readonly string[]): Promise<string> => {
        const [through, direct] = await Promise.all([
          query(gateway.ports.http, target, headers),
          query(backendPort, target, headers),
        ]);
        assert.deepEqual(through.result, direct.result, headers.join());
        return through.cacheStatus;
      };
      for (const [name, prefix] of Object.entries(CREDENTIALS))
        await run.check(`${variant}: tenants in ${name} get their own series, and hits`, async () => {
          const visitors = [['alice'], ['bob'], [], [''], ['', 'alice'], ['alice', 'bob'], ['ali', 'ce']].map(
            (values) => values.flatMap((value) => [name, prefix + value]),
          );
          for (const target of [range(1), `/api/v1/query?query=vector(1)&time=${END}`])
            for (const headers of visitors) await compare(target, headers);
          await Promise.all(visitors.map((headers) => compare(range(2), headers)));
          const viewer = [name, `${prefix}alice`, 'x-grafana-user', 'carol', 'x-grafana-id', '1'];
          assert.match(await compare(range(1, 600), viewer), /status=phit/);
        });
    }
  },
};

function range(factor: number, shift = 0): string {
  return `/api/v1/query_range?query=vector(time()*${factor})&step=60&start=${END + shift - 3600}&end=${END + shift}`;
}

/** Labels the result with the tenants in the request's headers. Without one, the response is 401. */
function forwardAsTenant(port: number, request: IncomingMessage, response: ServerResponse): void {
  const tenant = request.rawHeaders
    .join()
    .match(/alice|bob/g)
    ?.join();
  if (tenant === undefined) {
    response.writeHead(401).end();
    return;
  }
  const url = new URL(`http://127.0.0.1:${port}${request.url}`);
  url.searchParams.set(
    'query',
    `label_replace(${url.searchParams.get('query')}, "tenant", "${tenant}", "", "")`,
  );
  get(url, (result) => result.pipe(response.writeHead(result.statusCode ?? 502, result.headers)));
}

async function query(
  port: number,
  path: string,
  headers: readonly string[],
): Promise<{ readonly result: unknown; readonly cacheStatus: string }> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(
      { host: '127.0.0.1', port, path, headers: ['host', 'prometheus.example.com', ...headers] },
      resolve,
    ).on('error', reject);
  });
  const body = await text(response);
  return {
    result: response.statusCode === 200 ? JSON.parse(body) : response.statusCode,
    cacheStatus: String(response.headers['x-trickster-result']),
  };
}
