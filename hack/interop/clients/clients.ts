import { readFileSync } from 'node:fs';

import type { Gateway } from '../../apps/support/gateway.js';
import type { TestRun } from '../../apps/support/test-run.js';
import type { Peers } from '../install.js';
import { proxyEndpoint, startProxy } from '../proxies.js';
import { type ClientName, stackOf } from '../stacks.js';
import { ChildClient } from './child-client.js';
import { chromiumClient } from './chromium-client.js';
import type { Client } from './client.js';
import { curlClient } from './curl-client.js';
import { firefoxClient } from './firefox-client.js';
import { nodeClient } from './node-client.js';

export type Clients = (name: ClientName) => Client;

export function startClients(run: TestRun, peers: Peers, gateway: Gateway): Clients {
  const go = new ChildClient(run, peers.go);
  const clients = {
    go,
    java: new ChildClient(run, peers.java),
    python: new ChildClient(run, peers.python),
    node: nodeClient(readFileSync(gateway.caFile)),
    curl: curlClient(gateway.caFile),
    chromium: chromiumClient(gateway),
    firefox: firefoxClient(run, gateway.caFile),
    nginx: nginxClient(run, go),
  };
  return (name) => clients[stackOf(name)];
}

/** nginx as a reverse proxy in front of the gateway. Another client drives it. */
function nginxClient(run: TestRun, driver: Client): Client {
  return {
    async open(upstream) {
      const listen = await proxyEndpoint({ protocol: upstream.protocol, tls: false });
      const nginx = await startProxy(run, 'nginx', { listen, upstream });
      const session = await driver.open(listen);
      return {
        perform: (request) => session.perform(request),
        async close() {
          await session.close();
          await nginx.stop();
        },
      };
    },
  };
}
