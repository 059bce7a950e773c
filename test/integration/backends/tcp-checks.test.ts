import { expect } from 'chai';

import { StreamOrigin, StreamPeer } from '../../support/engine/stream-peer.js';
import * as k8s from '../../support/manifests.js';
import { describeNeeding } from '../../support/prerequisites.js';
import { startGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

describeNeeding('Linux', () => process.platform === 'linux')('a TCP health check', () => {
  for (const host of ['127.0.0.1', 'localhost'])
    it(`of ${host} is not accepted by the server, and still finds a closed port`, async () => {
      const origin = await StreamOrigin.echo('');
      const healthCheck = { tcp: {}, interval: '100ms', timeout: '100ms' };
      const gateway = await startGateway({
        objects: ({ http }) => [
          k8s.gatewayClass(),
          k8s.addressPool(),
          k8s.gateway('shop/gw', [{ name: 'tcp', port: http, protocol: 'TCP' }]),
          k8s.manifest('TCPRoute gateway.networking.k8s.io/v1', 'shop/db', {
            parentRefs: [{ name: 'gw' }],
            rules: [k8s.ruleTo('db')],
          }),
          k8s.serviceAt('shop/db', `${host}:${origin.port}`),
          k8s.trafficPolicy('shop/db', { kind: 'Service', name: 'db' }, { backends: { healthCheck } }),
        ],
        child: {},
      });
      const checks = async (result: string): Promise<number> => {
        const text = await (await fetch(`${gateway.metrics}/metrics`)).text();
        return Number(new RegExp(`probe\\w+_count\\{.*result="${result}".*\\} (\\d+)`).exec(text)?.[1] ?? 0);
      };
      try {
        await until(async () => (await checks('success')) >= 10);
        // The kernel sends the ACK after all if the gateway stalls for 200 ms, as it may while it starts.
        expect(origin.peers.length).to.be.below(5);
        const client = StreamPeer.connect(gateway.ports.http);
        client.socket.end('hello');
        await client.receives('hello');
        const failures = await checks('failure');
        await origin.stop();
        await until(async () => (await checks('failure')) > failures);
      } finally {
        await gateway.stop();
        await origin.stop();
      }
    });
});
