import { execFile } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';

import { expect } from 'chai';

import type { CompareReport } from '../../../src/tools/cli/compare/report.js';
import { MAIN, runCommand, RunningCommand } from '../../support/app/command.js';
import { FakeApiServer } from '../../support/fake-api-server.js';
import { freePort } from '../../support/free-port.js';
import { configFor } from '../../support/kube/connect.js';
import * as k8s from '../../support/manifests.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { gatewayManifest, HTTP_LISTENER } from '../../support/translation/manifests.js';
import { once } from '../../support/until.js';

const INGRESS = k8s.dated(
  'Ingress',
  'shop/web',
  {
    rules: [k8s.ingressRule('shop.test', 'web', '/admin')],
  },
  { annotations: { 'nginx.ingress.kubernetes.io/server-alias': 'alias.test' } },
);

const INGRESS_ROUTE = k8s.manifest('IngressRoute traefik.io/v1alpha1', 'shop/blog', {
  routes: [{ match: 'Host(`blog.test`) && PathPrefix(`/feed`)' }],
});

describe('trickster-gateway compare', () => {
  const directory = new TemporaryDirectory();
  const servers: Server[] = [];
  const page: RequestListener = (_request, response) => response.end('page');

  async function serve(listener: RequestListener): Promise<string> {
    const port = await freePort();
    const server = createServer(listener).listen(port, '127.0.0.1');
    servers.push(server);
    await once(server, 'listening');
    return `127.0.0.1:${port}`;
  }

  function words(before: string, after: string, ...hosts: readonly string[]): readonly string[] {
    const list = `\uFEFF# edited\r\n${hosts.map((host) => ` http://${host}.test/ \r\n`).join('')}`;
    return ['compare', before, after, '--rate', '1000', '--urls', directory.write('urls', list)];
  }

  after(() => {
    for (const server of servers) server.close().closeAllConnections();
    directory.remove();
  });

  it("lists the paths of Ingresses, of their aliases and of another controller's routes", async () => {
    const objects = [
      INGRESS,
      gatewayManifest('shop/old', {
        gatewayClassName: 'kong',
        listeners: [{ ...HTTP_LISTENER, hostname: '*.api.test' }],
      }),
      k8s.dated('HTTPRoute', 'shop/api', {
        parentRefs: [{ name: 'old' }],
        rules: [{ matches: [{ path: { type: 'RegularExpression', value: '/(v[0-9]+|admin)' } }] }],
      }),
    ];
    const { stdout } = await runCommand([
      'compare',
      'localhost',
      '::1',
      '--list',
      directory.write('a.yaml', k8s.yamlOf(objects)),
    ]);
    expect(stdout.split('\n')).to.include.members([
      'GET https://shop.test/other',
      'GET http://shop.test/admin',
      'OPTIONS https://shop.test/admin/other',
      'GET https://alias.test/admin/other',
      'GET https://other.api.test/v1',
      'GET https://other.api.test/admin',
    ]);
  });

  it('reads the cluster, also as the kubectl plugin [extended]', async () => {
    const list = JSON.stringify({ metadata: { resourceVersion: '1' }, items: [INGRESS] });
    const command = ['compare', 'localhost', '::1', '--list'];
    const api = await FakeApiServer.start();
    api.plan(({ path }) => path.endsWith('/ingresses'), { body: list }, 1);
    const routes = JSON.stringify({ metadata: { resourceVersion: '1' }, items: [INGRESS_ROUTE] });
    api.served.set('traefik.io/v1alpha1', ['ingressroutes', 'middlewares']);
    api.plan(({ path }) => path.endsWith('/ingressroutes'), { body: routes }, 1);
    api.plan(({ path }) => path.endsWith('/middlewares'), { status: 403 }, 1);
    const kubeconfig = directory.write('kubeconfig', configFor(api.url).exportConfig());
    const direct = await runCommand([...command, '--kubeconfig', kubeconfig]).finally(() => api.stop());
    expect(direct.stdout, direct.stderr).to.include('GET https://shop.test/admin\n');
    expect(direct.stdout).to.include('GET https://blog.test/feed\n');
    expect(direct.stderr).to.match(/^warning: you may not list middlewares.traefik.io [^\n]*\n$/);
    chmodSync(
      directory.write(
        'kubectl',
        `#!/bin/sh\ncase "$*" in *ingresses*) echo '${list}' ;; *ingressroutes.traefik.io*) echo '${routes}' ;; *) echo {} ;; esac`,
      ),
      0o755,
    );
    const plugin = MAIN.map((word) => word.replace('main.', 'kubectl-trickster.'));
    const { stdout } = await promisify(execFile)(process.execPath, [...plugin, ...command], {
      env: { ...process.env, PATH: directory.path },
    });
    expect(stdout).to.equal(direct.stdout);
  });

  it('compares handshakes, decompressed bodies and named origins, and warns if both addresses are one', async () => {
    const body = 'page'.repeat(100);
    const before = await serve(({ headers }, response) => {
      if (headers.origin === 'https://app.test')
        response.setHeader('access-control-allow-origin', headers.origin);
      if (headers.upgrade === 'websocket')
        response.writeHead(101, { connection: 'upgrade', upgrade: 'websocket' }).end();
      else response.setHeader('content-encoding', 'gzip').end(gzipSync(body));
    });
    const after = await serve((_request, response) => response.end(body));
    const urls = directory.write(
      'more',
      'ws://a.test/\nhttp://a.test/\nhttp://a.test/ from https://app.test',
    );
    const run = (other: string) => runCommand(['compare', before, other, '--rate=1000', '--urls', urls]);
    const [different, same] = await Promise.all([run(after), run(before.replace('127.0.0.1', 'localhost'))]);
    expect(different.stdout.split('\n').slice(0, 3)).to.deep.equal([
      'FAILS    GET ws://a.test/  101 -> 200',
      'DIFFERS  GET http://a.test/  compression: on -> none',
      'DIFFERS  GET http://a.test/ from https://app.test  access-control-allow-origin: https://app.test -> none',
    ]);
    expect([different.stderr, same.stderr]).to.deep.equal([
      '',
      'warning: the old and the new address are the same\n',
    ]);
  });

  it('refuses a list with another method, and an invalid address', async () => {
    const urls = directory.write('post', '\nPOST http://a.test/');
    expect(await runCommand(['compare', 'localhost', '::1', '--urls', urls])).to.include({
      status: 1,
      stderr: `${urls}:2: the method must be GET or OPTIONS\n`,
    });
    expect((await runCommand(words('localhost:70000', 'localhost', 'a'))).status).to.equal(2);
  });

  it('gives one error for a wrong address', async () => {
    const { status, stdout, stderr } = await runCommand(
      words(await serve(page), `127.0.0.1:${await freePort()}`, 'a', 'b'),
    );
    expect(stderr).to.match(/^The new address \S+ does not respond on port \d+ \(ECONNREFUSED\).*\n$/);
    expect([status, stdout]).to.deep.equal([3, '']);
  });

  it('reports a dropped request, but stops when the address drops all', async () => {
    let isDown = false;
    const failing = await serve((request, response) => {
      isDown ||= request.headers.host === 'last.test';
      if (isDown || request.headers.host === 'dropped.test') response.destroy();
      else page(request, response);
    });
    const { status, stdout, stderr } = await runCommand(
      words(await serve(page), failing, 'a', 'dropped', 'last'),
    );
    expect(stdout).to.include('FAILS    GET http://dropped.test/  200 -> no response\nUNSEEN   last.test');
    expect(stderr).to.include('stopped responding');
    expect(status).to.equal(3);
  });

  it('waits for a short rate limit, and calls the host behind a long one unseen', async () => {
    let requests = 0;
    const limited = await serve((request, response) => {
      if (++requests === 2) page(request, response);
      else response.writeHead(429, { 'retry-after': requests === 1 ? '1' : '3600' }).end();
    });
    const { status, stdout } = await runCommand(words(await serve(page), limited, 'short', 'long'));
    expect(stdout).to.include('UNSEEN   long.test').and.include('0 differ, 1 the same');
    expect(status).to.equal(0);
  });

  it('waits for a limit that responds with 503, and reports a 429 that it has not caused', async () => {
    let requests = 0;
    const limited = await serve((request, response) => {
      if (request.headers.host === 'closed.test') response.writeHead(429, { 'retry-after': '3600' }).end();
      else if (++requests === 2) response.writeHead(503).end();
      else page(request, response);
    });
    const { stdout } = await runCommand(words(await serve(page), limited, 'a', 'a', 'closed'));
    expect(stdout).to.equal(
      'FAILS    GET http://closed.test/  200 -> 429\n2 hosts: 1 differs, 1 the same, 0 unseen; 72 requests\n',
    );
  });

  it('does not call a host the same whose limits respond with 503 at both addresses', async () => {
    const limited = (quota: number): Promise<string> =>
      serve((_request, response) =>
        response.writeHead(quota-- > 0 ? 200 : 503, { 'retry-after': '3600' }).end(),
      );
    const { stdout } = await runCommand(words(await limited(1), await limited(1), 'a', 'a'));
    expect(stdout).to.include('UNSEEN   a.test: a rate limit');
  });

  it('follows no redirect, sends no cookie, and fails if it has seen no page', async () => {
    const seen: unknown[] = [];
    const login: RequestListener = ({ url, headers }, response) => {
      seen.push([url, headers.cookie]);
      response.writeHead(302, { location: '/login', 'set-cookie': 's=1' }).end();
    };
    expect((await runCommand(words(await serve(login), await serve(login), 'a', 'a'))).status).to.equal(1);
    expect(seen).to.deep.equal(Array(4).fill(['/', undefined]));
  });

  it('prints what it has when it is interrupted', async () => {
    const slow = await serve(({ headers }, response) => {
      if (headers.host === 'a.test') response.writeHead(403).end();
      else command.child.kill('SIGINT');
    });
    const command: RunningCommand = new RunningCommand([
      ...words(slow, await serve(page), 'a', 'b'),
      '-o',
      'json',
    ]);
    const { status, stdout } = await command.ended;
    const { complete, findings } = JSON.parse(stdout) as CompareReport;
    expect([status, complete, findings.map(({ level }) => level)]).to.deep.equal([130, false, ['opened']]);
  });
});
