/** `compare` between real proxies and the gateway. `make test-traefik` adds Traefik, by setting TRAEFIK to its program. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

import { expect } from 'chai';
import { stringify } from 'yaml';

import type { CompareReport } from '../../../src/tools/cli/compare/report.js';
import { runCommand } from '../../support/app/command.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { selfSigned } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { describeNeeding } from '../../support/prerequisites.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import {
  gatewayManifest,
  routeManifest,
  trafficPolicyManifest,
} from '../../support/translation/manifests.js';
import { once, until } from '../../support/until.js';

const EQUAL = ['static', 'tokens', 'flaky', 'canary', 'events', 'endless', 'limited'];
const PLANTED = ['headers', 'broken', 'admin', 'api'];
const hostOf = (name: string): string => `${name}.shop.test`;

describeNeeding('nginx', () => spawnSync('nginx', ['-v']).status === 0)(
  'compare with a real proxy [extended]',
  function () {
    this.timeout(120_000);
    let directory: TemporaryDirectory;
    const peers: ChildProcess[] = [];
    let gateway: TestGateway;
    let gatewayAddress: string;
    let backendPort: number;
    let requests = 0;
    const backend = createServer(({ headers }, response) => {
      const name = headers.host?.split('.')[0];
      const isThird = ++requests % 3 === 0;
      response.setHeader('content-type', name === 'events' ? 'text/event-stream' : 'text/html');
      if (name === 'events') response.write(`data: ${requests}\n\n`);
      else if (name === 'endless') response.write('x'.repeat(200_000));
      else if (name === 'api') response.writeHead(404).end();
      else if (name === 'flaky' && isThird) response.writeHead(500).end();
      else if (name === 'canary') response.end(`<title>${isThird ? 'new' : 'old'}</title>`);
      else if (name === 'static' || name === 'limited') response.end('page');
      else response.setHeader('set-cookie', `s=${randomUUID()}`).end(`<title>Shop</title>${randomUUID()}`);
    });

    before(async () => {
      directory = new TemporaryDirectory();
      const [http, https] = [await freePort(), await freePort()];
      backendPort = await freePort();
      gatewayAddress = `localhost:${http},${https}`;
      await once(backend.listen(backendPort, '127.0.0.1'), 'listening');
      const { certificate, privateKey } = selfSigned([hostOf('*')]);
      directory.write('tls.pem', `${certificate}\n${privateKey}`);
      const objects = k8s.yamlOf([
        ...BASIC_OBJECTS,
        k8s.tlsSecret('shop/tls', { certificate, privateKey }),
        gatewayManifest('shop/edge', {
          listeners: [
            { name: 'http', port: http, protocol: 'HTTP' },
            { name: 'https', port: https, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } },
          ],
        }),
        k8s.serviceAt('shop/web', backendPort),
        trafficPolicyManifest('shop/limit', {
          targetRefs: [{ kind: 'HTTPRoute', name: 'limited' }],
          rateLimits: [{ limit: 4, window: '1s' }],
        }),
        ...[...EQUAL, ...PLANTED].map((name) =>
          routeManifest(`shop/${name}`, hostOf(name), ['shop/edge'], {
            rules: [
              {
                matches: ['/', '/admin'].map((value) => ({ path: { value } })),
                backendRefs: [{ name: name === 'broken' ? 'missing' : 'web', port: 80 }],
              },
            ],
          }),
        ),
      ]);
      directory.write('objects.yaml', objects);
      gateway = await startGateway({ objects });
    });

    after(async () => {
      for (const peer of peers) peer.kill('SIGKILL');
      await gateway.stop();
      backend.close().closeAllConnections();
      directory.remove();
    });

    async function expectPlantedDifferences(
      program: string,
      flags: (http: number, https: number) => string[],
    ) {
      const [http, https] = [await freePort(), await freePort()];
      peers.push(spawn(program, flags(http, https), { stdio: 'ignore' }));
      await until(
        () =>
          fetch(`http://127.0.0.1:${http}/`).then(
            ({ ok }) => ok,
            () => false,
          ),
        50,
        60_000,
      );
      const { status, stdout, stderr } = await runCommand([
        'compare',
        `127.0.0.1:${http},${https}`,
        gatewayAddress,
        directory.at('objects.yaml'),
        '--rate=1000',
        '--output=json',
      ]);
      expect(status, stderr).to.equal(1);
      if (program === 'nginx') {
        const swapped = await runCommand([
          'compare',
          `127.0.0.1:${https}`,
          gatewayAddress,
          directory.at('objects.yaml'),
        ]);
        expect(swapped.stderr).to.include(`expects HTTPS on port ${https}`);
      }
      const { findings, hosts } = JSON.parse(stdout) as CompareReport;
      expect([
        ...new Set(
          findings.map(
            ({ level, host, changes }) => `${level} ${host} ${changes.flatMap(Object.values).join(' ')}`,
          ),
        ),
      ]).to.deep.equal([
        'opened admin.shop.test status 401 Basic 200',
        'opened api.shop.test status 401 Basic 404',
        'fails broken.shop.test status 200 5xx',
        'differs headers.shop.test x-frame-options DENY none',
      ]);
      expect(hosts.filter(({ result }) => result === 'same').map(({ host }) => host)).to.have.members(
        EQUAL.map(hostOf),
      );
    }

    it('finds the planted differences from nginx, and none in dynamic sites', () =>
      expectPlantedDifferences('nginx', (http, https) => {
        const pass = `proxy_pass http://127.0.0.1:${backendPort};`;
        const login = 'auth_basic shop; auth_basic_user_file /dev/null;';
        const sites = {
          others: '',
          headers: 'add_header X-Frame-Options DENY;',
          api: login,
          admin: `location /admin { ${login} ${pass} }`,
        };
        const servers = Object.entries(sites).map(
          ([name, text]) => `server { listen 127.0.0.1:${http}; listen 127.0.0.1:${https} ssl;
          server_name ${hostOf(name)}; ${text} location / { ${pass} } }`,
        );
        const configuration = `daemon off; master_process off; pid pid; events {}
        http { access_log off; ssl_certificate tls.pem; ssl_certificate_key tls.pem;
          proxy_set_header Host $host; proxy_buffering off; ${servers.join('\n')} }`;
        return ['-p', directory.path, '-e', 'stderr', '-c', directory.write('nginx.conf', configuration)];
      }));

    const traefik = process.env['TRAEFIK'];
    if (traefik !== undefined)
      it('finds the planted differences from Traefik, and none in dynamic sites', () =>
        expectPlantedDifferences(traefik, (http, https) => {
          const routers = [
            { rule: 'PathPrefix(`/`)' },
            { rule: 'Host(`headers.shop.test`)', middlewares: ['frames'] },
            {
              rule: 'Host(`api.shop.test`) || (Host(`admin.shop.test`) && PathPrefix(`/admin`))',
              middlewares: ['login'],
            },
          ].flatMap((router) => [router, { ...router, tls: {} }]);
          const configuration = {
            tls: { certificates: [{ certFile: directory.at('tls.pem'), keyFile: directory.at('tls.pem') }] },
            http: {
              routers: Object.fromEntries(
                routers.map((router, index) => [`r${index}`, { ...router, service: 'web' }]),
              ),
              middlewares: {
                frames: { headers: { frameDeny: true } },
                login: { basicAuth: { users: ['alice:x'] } },
              },
              services: { web: { loadBalancer: { servers: [{ url: `http://127.0.0.1:${backendPort}` }] } } },
            },
          };
          return [
            '--global.checkNewVersion=false',
            '--global.sendAnonymousUsage=false',
            `--entryPoints.http.address=127.0.0.1:${http}`,
            `--entryPoints.https.address=127.0.0.1:${https}`,
            `--providers.file.filename=${directory.write('traefik.yaml', stringify(configuration))}`,
          ];
        }));
  },
);
