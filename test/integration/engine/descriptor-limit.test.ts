import { readdirSync } from 'node:fs';

import { expect } from 'chai';

import { configurationDelta } from '../../../src/engine/runtime/data-plane/configuration-delta.js';
import { DataPlane } from '../../../src/engine/runtime/data-plane/data-plane.js';
import { BusNode } from '../../../src/engine/base/threads/message-bus.js';
import { OPENING_GRACE_MS } from '../../../src/engine/base/time/idle-connections.js';
import { transportFactories } from '../../../src/engine/transport/select-transport.js';
import { EMPTY_CONFIGURATION, type ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { TrafficCounters } from '../../../src/shared/telemetry/traffic-counters.js';
import { descriptorLimit } from '../../../src/shared/util/process/process-limits.js';
import { RawClient } from '../../support/engine/raw-client.js';
import { ok, RawOrigin } from '../../support/engine/raw-origin.js';
import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import {
  STREAM_OPTIONS,
  streamListener,
  streamServer,
  streamUpstream,
} from '../../support/engine/stream-fixture.js';
import { freePort } from '../../support/free-port.js';
import { reportedCauses } from '../../support/reported-causes.js';
import { TRANSPORT_NAMES } from '../../support/transports.js';
import { until, waitFor } from '../../support/until.js';
import { CACHE_EFFECTS } from '../../../src/controls/definitions.js';
import { CONTROL_REGISTRY } from '../../../src/controls/steps.js';
import { skipWithout } from '../../support/prerequisites.js';

const RELAYED = 'Service/other/db/80/relay';

/** `/silent` belongs to another namespace. */
function twoNamespaces(simple: ProxyConfiguration): ProxyConfiguration {
  const [route] = simple.routes;
  const matches = [{ path: { type: 'prefix', value: '/silent' }, headers: [], queryParams: [] }] as const;
  const other = { ...route!, key: 'other', namespace: 'other', rules: [{ ...route!.rules[0]!, matches }] };
  const virtualHosts = simple.virtualHosts.map((host) => ({ ...host, routes: [...host.routes, other.key] }));
  return { ...simple, virtualHosts, routes: [route!, other] };
}

for (const name of TRANSPORT_NAMES) {
  describe(`near the descriptor limit, over the ${name} transport`, function () {
    this.timeout(30_000);

    const clients: RawClient[] = [];
    let counters: TrafficCounters;
    let plane: DataPlane;
    let origin: RawOrigin;
    let port: number;
    let relayPort: number;
    const causes = reportedCauses();

    async function open(at = port): Promise<RawClient> {
      clients.push(await RawClient.open(at));
      return clients.at(-1)!;
    }

    before(function () {
      if (descriptorLimit() === Infinity) skipWithout(this, 'a limit on file descriptors');
    });

    beforeEach(async () => {
      origin = await RawOrigin.start((connection) => {
        connection.onRequest((head) => {
          if (!head.includes('/silent')) connection.send(ok('fine'));
        });
      });
      port = await freePort();
      counters = new TrafficCounters();
      plane = new DataPlane({
        controls: CONTROL_REGISTRY,
        cacheEffects: CACHE_EFFECTS,
        transport: transportFactories()[name](() => undefined),
        options: STREAM_OPTIONS,
        counters,
        logger: createLogger('silent'),
        bus: new BusNode(),
        descriptorLimit: readdirSync('/proc/self/fd').length + 300,
      });
      const configuration = twoNamespaces(
        simpleConfiguration({ port, origins: [{ address: '127.0.0.1', port: origin.port }] }),
      );
      relayPort = await freePort();
      const listeners = [
        ...configuration.listeners,
        streamListener({ protocol: 'tcp', port: relayPort, servers: [streamServer([RELAYED])] }),
      ];
      const upstreams = [...configuration.upstreams, streamUpstream(RELAYED, [origin.port])];
      await plane.prepare(
        1,
        [configurationDelta(EMPTY_CONFIGURATION, { ...configuration, listeners, upstreams })],
        [],
      );
      await plane.commit(1);
    });

    afterEach(async () => {
      for (const client of clients.splice(0)) client.destroy();
      await plane.close();
      await origin.stop();
    });

    const openUntilEviction = (): Promise<void> =>
      until(async () => {
        expect((await (await open()).get('/')).status).to.equal(200);
        return counters.read('connectionsEvicted') > 0;
      }, 0);

    it('closes the longest idle connections and serves new clients', async () => {
      const first = await open();
      await first.get('/');
      await new Promise((resolve) => setTimeout(resolve, 400));
      await openUntilEviction();
      await first.closed();
      expect(causes).to.include('open-files-idle');
      expect(clients.at(-1)?.ended).to.equal(false);
    });

    it('closes a connection whose upload has stalled after its response', async () => {
      const stalled = (await open()).send('PUT / HTTP/1.1\r\nHost: app.test\r\nContent-Length: 9\r\n\r\nx');
      expect((await stalled.response()).status).to.equal(200);
      await new Promise((resolve) => setTimeout(resolve, OPENING_GRACE_MS + 400));
      expect(stalled.ended).to.equal(false);
      await openUntilEviction();
      await stalled.closed();
    });

    it('closes new TCP connections of the namespace that holds the descriptors, and serves the other', async () => {
      await waitFor(
        'a new connection to be closed',
        async () => {
          const seen = origin.connections.length;
          // The reset may arrive before the client has noticed that it is connected.
          const client = await open(relayPort).catch(() => ({ ended: true }));
          await until(() => origin.connections.length > seen || client.ended, 1);
          return client.ended;
        },
        0,
      );
      expect(counters.read('connectionsShed')).to.equal(0);
      expect((await (await open()).get('/')).status).to.equal(200);
    });

    it('rejects new requests of the namespace that holds the descriptors, and serves the other', async () => {
      // The clients and the origin are in this process, and take half of its descriptors.
      await waitFor(
        'a new request to be rejected',
        async () => {
          const seen = origin.requests;
          const client = (await open()).send('GET /silent HTTP/1.1\r\nHost: app.test\r\n\r\n');
          await until(() => origin.requests > seen || client.text !== '', 1);
          return client.text !== '';
        },
        0,
      );
      expect((await clients.at(-1)!.response()).status).to.equal(503);
      expect((await (await open()).get('/')).status).to.equal(200);
    });
  });
}
