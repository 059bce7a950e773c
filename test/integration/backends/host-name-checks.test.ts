import { spawnSync } from 'node:child_process';
import { createServer, type Server } from 'node:http';

import { expect } from 'chai';

import { gatewayOf, requestSite, routeOf } from '../../support/app/endpoint-sites.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { needLoopbackRange } from '../../support/loopback.js';
import * as k8s from '../../support/manifests.js';
import { skipWithout } from '../../support/prerequisites.js';
import { TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const GROUP = 'gateway.networking.x-k8s.io';
const ADDRESSES = ['127.0.0.2', '127.0.0.3'] as const;

describe('health checks of a hostname with two addresses [extended]', () => {
  const gateway = new TestGateway();
  const servers: Server[] = [];
  const sick = new Set<string>();
  const hosts = new Set<string | undefined>();
  let backendPort: number;

  /** Requests at once need several connections, and each new one takes the next address. */
  async function addressesOf(name: string): Promise<string> {
    const requests = Array.from({ length: 12 }, () => requestSite({ port: gateway.ports.http, name }));
    return [...new Set((await Promise.all(requests)).map(({ body }) => body))].sort().join();
  }

  function siteOf(name: string): object[] {
    return [
      k8s.manifest(`XBackend ${GROUP}/v1alpha1`, `shop/${name}`, {
        type: 'ExternalHostname',
        externalHostname: { hostname: 'api.example.com' },
        port: { number: backendPort },
      }),
      routeOf(name, name, { backendRefs: [{ group: GROUP, kind: 'XBackend', name }] }),
    ];
  }

  before(async function () {
    needLoopbackRange(this);
    if (spawnSync('unshare', ['-rm', 'true']).status !== 0) skipWithout(this, 'unshare and user namespaces');
    backendPort = await freePort();
    for (const address of ADDRESSES) {
      const server = createServer((request, response) => {
        if (request.url === '/health') hosts.add(request.headers.host);
        response.writeHead(sick.has(address) ? 500 : 200).end(address);
      });
      servers.push(server);
      await once(server.listen(backendPort, address), 'listening');
    }
    const file = gateway.directory.write(
      'hosts',
      ADDRESSES.map((one) => `${one} api.example.com\n`).join(''),
    );
    const healthCheck = {
      http: { path: '/health' },
      interval: '1s',
      failureThreshold: 1,
      recoveryThreshold: 1,
    };
    await gateway.start({
      objects: ({ http }) => [
        ...BASIC_OBJECTS,
        gatewayOf(http),
        ...siteOf('checked'),
        ...siteOf('unchecked'),
        k8s.trafficPolicy(
          'shop/health',
          { kind: 'HTTPRoute', name: 'checked' },
          { backends: { healthCheck } },
        ),
      ],
      config: { engine: { workers: 2 } },
      child: {
        node: [
          'unshare',
          '-rm',
          'sh',
          '-c',
          'mount --bind "$0" /etc/hosts && exec "$@"',
          file,
          process.execPath,
        ],
      },
    });
  });

  after(async () => {
    await gateway.stop();
    for (const server of servers) server.close();
  });

  for (const [unhealthy, healthy] of [ADDRESSES, ADDRESSES.toReversed()])
    it(`moves requests off ${unhealthy} while it fails, and only those of the checked backend`, async () => {
      await until(async () => {
        // An address that has recovered gets only new connections.
        for (const server of servers) server.closeIdleConnections();
        return (await addressesOf('checked')) === ADDRESSES.join();
      });
      sick.add(unhealthy);
      const logged = new RegExp(`${unhealthy}:${backendPort}.*health check failed: status 500`);
      await until(() => logged.test(gateway.child?.output ?? ''));
      await until(async () => (await addressesOf('checked')) === healthy);
      await until(async () => (await addressesOf('unchecked')) === ADDRESSES.join());
      expect(await addressesOf('checked')).to.equal(healthy);
      expect([...hosts]).to.deep.equal([`api.example.com:${backendPort}`]);
      sick.clear();
    });
});
