import { expect } from 'chai';

import { valueAt } from '../../../src/control-plane/kube/client/json.js';
import { pathOf } from '../../support/simulation/api-paths.js';
import { MemoryCluster } from '../../support/simulation/memory-cluster.js';
import { Simulation, type Slot } from '../../support/simulation/simulation.js';
import { inVirtualTime } from '../../support/simulation/virtual-time.js';

const TEAM = 'shop-1';
const OTHER_TEAM = 'blog-1';
const USERS = { data: { users: btoa('ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=') } };
const NOT_READ = /is not read, because its namespace is not selected/;

/** One replica that reads the Secrets of labeled namespaces, and a login in each team's namespace. */
async function install(api: MemoryCluster, simulation: Simulation) {
  const { teams, release } = simulation;
  await simulation.install();
  for (const namespace of [TEAM, OTHER_TEAM]) {
    const route = await teams.addRoute(namespace, await teams.addGateway(namespace, release, false), 'open');
    await teams.apply('TricksterTrafficPolicy', namespace, 'login', {
      spec: {
        targetRefs: [{ kind: 'HTTPRoute', name: route.name }],
        authentication: { basic: { usersFrom: { name: 'users' } } },
      },
    });
  }
  const kubernetes = { secret_namespace_selector: { secrets: 'read' } };
  const slot: Slot = { name: 'selecting', release, faults: [], kubernetes };
  return {
    slot,
    simulation,
    teams,
    label: (namespace: string, secrets: string | null) =>
      api.patch(pathOf('Namespace', '', namespace), {
        type: 'merge',
        body: { metadata: { labels: { secrets } } },
      }),
    status: async (namespace: string) => {
      await simulation.pass(60_000);
      const policy = await api.get(pathOf('TricksterTrafficPolicy', namespace, 'login'));
      return JSON.stringify(valueAt(policy, 'status'));
    },
  };
}

const inCluster = (run: (cluster: Awaited<ReturnType<typeof install>>) => Promise<void>) => () =>
  inVirtualTime(1, async () => {
    const api = new MemoryCluster();
    const simulation = new Simulation({ api, id: 1, watchesByName: false });
    const cluster = await install(api, simulation);
    try {
      await run(cluster);
    } finally {
      await cluster.slot.process?.stop('crash');
      await simulation.close();
    }
  });

describe('secret_namespace_selector', function () {
  this.timeout(60_000);

  it(
    'reads the Secrets of a namespace while it has the label, without a restart',
    inCluster(async ({ simulation, teams, slot, label, status }) => {
      simulation.start(slot, 'unchecked');
      await teams.apply('Secret', OTHER_TEAM, 'users', USERS);
      expect(await status(TEAM)).to.match(NOT_READ);

      await label(TEAM, 'read');
      expect(await status(TEAM)).to.include('does not exist');
      await teams.apply('Secret', TEAM, 'users', USERS);
      expect(await status(TEAM)).not.to.include('"False"');
      expect(await status(OTHER_TEAM)).to.match(NOT_READ);

      await label(TEAM, null);
      expect(await status(TEAM)).to.match(NOT_READ);
    }),
  );

  it(
    'holds back only the namespace that lacks its RoleBinding, until it has one',
    inCluster(async ({ simulation, teams, slot, label, status }) => {
      simulation.start(slot, 'unchecked');
      for (const namespace of [TEAM, OTHER_TEAM]) await teams.apply('Secret', namespace, 'users', USERS);
      await status(TEAM);
      simulation.inject([slot], { effect: { status: 403 }, on: 'reads', plural: 'secrets', namespace: TEAM });
      await label(TEAM, 'read');
      await label(OTHER_TEAM, 'read');
      expect(await status(OTHER_TEAM)).not.to.include('"False"');
      expect(await status(TEAM)).to.include('"False"');

      slot.faults.length = 0;
      expect(await status(TEAM)).not.to.include('"False"');
    }),
  );

  it(
    'serves nothing in a new pod before the Secrets of the labeled namespaces are read',
    inCluster(async ({ simulation, slot, label }) => {
      await label(TEAM, 'read');
      simulation.inject([slot], { effect: { status: 503 }, on: 'reads', plural: 'secrets', namespace: TEAM });
      const replica = simulation.start(slot, 'unchecked');
      await simulation.pass(5_000);
      expect(replica.passes).to.equal(0);

      slot.faults.length = 0;
      await simulation.pass(60_000);
      expect(replica.readiness.ready).to.equal(true);
    }),
  );
});
