import { expect } from 'chai';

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
      }
      expect(replica.passes).to.equal(passes);
      await teams.apply('Service', SHOP, 'origin', { spec: { ports: [{ port: 80, name: 'renamed' }] } });
      await simulation.pass(2_000);
      expect(replica.passes).to.be.above(passes);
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
});
