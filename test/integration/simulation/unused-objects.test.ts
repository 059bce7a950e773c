import { expect } from 'chai';

import { textAt } from '../../../src/control-plane/kube/client/json.js';
import { accessOf } from '../../support/simulation/model.js';
import type { Replica } from '../../support/simulation/replica.js';
import { scenario, type Stage } from '../../support/simulation/scenario.js';

const SHOP = 'shop-1';

/** A ConfigMap whose data is dropped while nothing uses it. */
async function writePage({ simulation }: Stage, text: string): Promise<void> {
  await simulation.teams.apply('ConfigMap', SHOP, 'sorry', { data: { page: text, more: 'x'.repeat(5_000) } });
  await simulation.pass(2_000);
}

function usePage({ simulation, open }: Stage): Promise<void> {
  return simulation.teams.apply('TricksterTrafficPolicy', SHOP, 'pages', {
    spec: {
      targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: open.name }],
      errorPages: [{ statuses: ['503'], bodyFrom: { name: 'sorry', key: 'page' } }],
    },
  });
}

const pageOf = ({ served }: Replica): string | undefined => /\w+ page/.exec(JSON.stringify(served))?.[0];

describe('objects that nothing uses', () => {
  it(
    'cause no pass',
    scenario(false, async (stage) => {
      const { simulation, replica } = stage;
      const { teams } = simulation;
      const { passes } = replica;
      for (const port of [81, 82]) {
        const labels = { 'kubernetes.io/service-name': 'elsewhere', port: `${port}` };
        await teams.apply('Namespace', '', 'elsewhere', { metadata: { labels } });
        await teams.apply('Service', SHOP, 'elsewhere', { spec: { ports: [{ port }] } });
        await teams.apply('EndpointSlice', SHOP, 'elsewhere', {
          metadata: { labels },
          addressType: 'IPv4',
          endpoints: [],
          ports: [{ port }],
        });
        await teams.apply('Secret', SHOP, 'elsewhere', {
          type: 'kubernetes.io/tls',
          data: { 'tls.crt': btoa(`${port}`), 'tls.key': '' },
        });
        await writePage(stage, `${port}`);
        // The pass that takes them along must not bring them into use.
        await teams.moveEndpoint(SHOP);
        await simulation.pass(2_000);
      }
      expect(replica.passes).to.equal(passes + 2);
      await teams.apply('Service', SHOP, 'origin', { spec: { ports: [{ port: 80, name: 'renamed' }] } });
      await simulation.pass(2_000);
      expect(replica.passes).to.be.above(passes + 2);
    }),
  );

  for (const watchesByName of [false, true])
    it(
      `a large ConfigMap is read before the pass that first needs it, ${watchesByName ? 'with' : 'without'} watch_namespaces`,
      scenario(watchesByName, async (stage) => {
        const { simulation, replica } = stage;
        await writePage(stage, 'first page');
        const { passes } = replica;
        await usePage(stage);
        await simulation.pass(2_000);
        expect([pageOf(replica), replica.passes]).to.deep.equal(['first page', passes + 1]);
        const fresh = simulation.start(simulation.slots[1]);
        await simulation.pass(2_000);
        expect(pageOf(fresh)).to.equal('first page');
        await writePage(stage, 'second page');
        expect([replica, fresh].map(pageOf)).to.deep.equal(['second page', 'second page']);
      }),
    );

  it(
    'invariant 11: a ConfigMap whose data cannot be read holds back new routes until it can',
    scenario(false, async (stage) => {
      const { simulation, replica, gateway } = stage;
      await writePage(stage, 'first page');
      // Unlike `inject`, this leaves the open watch alone.
      simulation.slots[0].faults.push({
        effect: { status: 500 },
        on: 'reads',
        plural: 'configmaps',
        untilMs: Infinity,
      });
      await usePage(stage);
      const added = await simulation.teams.addRoute(SHOP, gateway, 'open');
      await simulation.pass(5_000);
      expect([pageOf(replica), accessOf(replica.served, added)]).to.deep.equal([undefined, 'closed']);
      simulation.endFaults();
      await simulation.pass(15_000);
      expect([pageOf(replica), accessOf(replica.served, added)]).to.deep.equal(['first page', 'open']);
    }),
  );

  it(
    'advance the time of the last sync',
    scenario(false, async (stage) => {
      const gauge = stage.replica.metrics.registry.getSingleMetric(
        'trickster_kgw_last_successful_sync_time_seconds',
      )!;
      await stage.simulation.pass(5_000);
      const [{ passes }, now] = [stage.replica, Math.floor(Date.now() / 1000)];
      await writePage(stage, 'first page');
      expect((await gauge.get()).values[0]?.value).to.be.at.least(now);
      expect(stage.replica.passes).to.equal(passes);
    }),
  );

  it(
    'do not include generated Services and their endpoints',
    scenario(false, async ({ api, simulation, replica, gateway, open }) => {
      const { teams, release } = simulation;
      await teams.apply('Gateway', SHOP, gateway.name, {
        spec: {
          gatewayClassName: release.name,
          infrastructure: { labels: { team: 'shop' } },
          listeners: [{ name: 'http', port: 80, protocol: 'HTTP', hostname: `*.${gateway.name}.test` }],
        },
      });
      await teams.apply('XBackend', SHOP, open.name, {
        spec: {
          type: 'EndpointSelector',
          endpointSelector: { matchLabels: { app: 'cart' } },
          port: { number: 8080 },
        },
      });
      const backendRefs = [{ group: 'gateway.networking.x-k8s.io', kind: 'XBackend', name: open.name }];
      await teams.apply('HTTPRoute', SHOP, open.name, {
        spec: { parentRefs: [{ name: gateway.name }], rules: [{ backendRefs }] },
      });
      const generated = async (): Promise<string[]> => {
        await simulation.pass(3_000);
        const { items } = await api.list(`/api/v1/namespaces/${SHOP}/services`, {});
        return items
          .map((one) => textAt(one, 'metadata', 'name')!)
          .filter((name) => name !== 'origin')
          .sort();
      };
      const names = await generated();
      expect(names.join()).to.match(/^gateway-g\d+-\w+,xbackend-\w+$/);
      for (const address of ['203.0.113.2', '203.0.113.3']) {
        await teams.apply('EndpointSlice', SHOP, 'pods', {
          metadata: { labels: { 'kubernetes.io/service-name': names[1] } },
          addressType: 'IPv4',
          ports: [{ name: 'backend', port: 8080, protocol: 'TCP' }],
          endpoints: [{ addresses: [address], conditions: { ready: true } }],
        });
        await simulation.pass(2_000);
        expect(JSON.stringify(replica.served.upstreams)).to.include(address);
      }
      for (const name of names) {
        await teams.delete('Service', { namespace: SHOP, name });
        expect(await generated()).to.deep.equal(names);
      }
    }),
  );
});
