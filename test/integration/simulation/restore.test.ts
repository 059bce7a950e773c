import { expect } from 'chai';

import { type JsonObject, textAt, valueAt } from '../../../src/control-plane/kube/client/json.js';
import { Dice } from '../../support/seeded-random.js';
import { pathOf } from '../../support/simulation/api-paths.js';
import type { MemoryCluster } from '../../support/simulation/memory-cluster.js';
import { accessOf } from '../../support/simulation/model.js';
import type { Replica } from '../../support/simulation/replica.js';
import { scenario, type Stage } from '../../support/simulation/scenario.js';
import type { TeamGateway, TeamRoute } from '../../support/simulation/teams.js';

const FIRST_SEED = Number(process.env['STRESS_SEED'] ?? 1);
const SEQUENCES = Number(process.env['STRESS_SEQUENCES'] ?? 4);
const [SHOP, BLOG, DATA] = ['shop-1', 'blog-1', 'data-1'];
const POLICY = 'TricksterTrafficPolicy';
const RECORD = 'trickster-gateway-hostnames';
const RECORD_PATH = pathOf('ConfigMap', 'system-1', RECORD);

interface Saved {
  readonly kind: string;
  readonly metadata: { readonly namespace?: string; readonly name: string };
}

interface Site {
  readonly owner: TeamRoute;
  /** Claims the owner's hostname. */
  readonly rival: TeamRoute;
  readonly dedicated: TeamGateway;
}

/** A contested hostname below a later wildcard, three Gateways in two pools, and one with a load balancer. */
async function populate({ simulation, gateway }: Stage): Promise<Site> {
  const { teams, release } = simulation;
  const claim = async (namespace: string, host: string): Promise<TeamRoute> => {
    const route = await teams.addRoute(namespace, gateway, 'open');
    await teams.apply('HTTPRoute', namespace, route.name, {
      spec: { hostnames: [`${host}.${gateway.name}.test`] },
    });
    await simulation.pass(2_000);
    return route;
  };
  const [owner, rival] = [await claim(SHOP, 'www.shop'), await claim(BLOG, 'www.shop')];
  await claim(DATA, '*.shop');
  await teams.apply('AddressPool', '', 'a', { spec: { addresses: ['192.0.2.1-192.0.2.2'] } });
  await teams.apply('AddressPool', '', 'b', { spec: { addresses: ['192.0.2.3-192.0.2.9'] } });
  await teams.apply('ConfigMap', teams.system, 'pool', { data: { addressing: 'pool' } });
  const parametersRef = { group: '', kind: 'ConfigMap', namespace: teams.system, name: 'pool' };
  await teams.apply('GatewayClass', '', 'pool', {
    spec: { controllerName: release.controllerName, parametersRef },
  });
  for (const namespace of [SHOP, BLOG, DATA]) {
    const pooled = await teams.addGateway(namespace, release, false);
    const listeners = [{ name: 'http', port: 8080, protocol: 'HTTP' }];
    await teams.apply('Gateway', namespace, pooled.name, { spec: { gatewayClassName: 'pool', listeners } });
    await teams.addRoute(namespace, pooled, 'open');
    await simulation.pass(2_000);
  }
  const dedicated = await teams.addGateway(BLOG, release, true);
  await teams.addRoute(BLOG, dedicated, 'open');
  await simulation.pass(5_000);
  return { owner, rival, dedicated };
}

/** Stops the replica, deletes the release's objects, and returns them without UIDs, times and status. */
async function backUpAndLose({ api, replica }: Stage): Promise<Saved[]> {
  await replica.stop('graceful');
  const backup: Saved[] = [];
  for (const kind of ['ConfigMap', 'Service', 'AddressPool', 'GatewayClass', 'Gateway', 'HTTPRoute', POLICY])
    for (const item of (await api.list(pathOf(kind), {})).items) {
      const [name = '', namespace = ''] = ['name', 'namespace'].map((field) =>
        textAt(item, 'metadata', field),
      );
      if (name !== RECORD && JSON.stringify(item).includes('other-1')) continue;
      const metadata = {
        name,
        ...(namespace && { namespace }),
        annotations: valueAt(item, 'metadata', 'annotations'),
      };
      const { status: _status, ...object } = item as JsonObject;
      backup.push({ ...object, kind, metadata });
      await api.delete(pathOf(kind, namespace, name), { uid: undefined });
    }
  return backup;
}

/** As `kubectl apply` does. */
async function restore(api: MemoryCluster, body: Saved): Promise<void> {
  const { kind, metadata } = body;
  await api
    .create(pathOf(kind, metadata.namespace), body)
    .catch(() => api.patch(pathOf(kind, metadata.namespace, metadata.name), { type: 'merge', body }));
}

/** The routes of each address, port and hostname. */
function ownersOf({ served }: Replica): readonly string[] {
  return [...served.virtualHosts].map(({ key, routes }) => `${key} ${routes.join()}`);
}

describe('a restore from a backup', () => {
  it(
    'lets no wildcard serve a recorded hostname whose route is not back yet',
    scenario(false, async (stage) => {
      const { api, simulation } = stage;
      const { owner } = await populate(stage);
      const backup = await backUpAndLose(stage);
      const isOwner = ({ metadata }: Saved): boolean => metadata.name === owner.name;
      for (const object of backup.filter((one) => !isOwner(one))) await restore(api, object);
      const [slot] = simulation.slots;
      simulation.start(slot);
      const routesFor = (prefix: string) =>
        slot.process!.served.virtualHosts.find(({ hostname }) => hostname.startsWith(prefix))?.routes;
      await simulation.pass(5_000);
      expect(routesFor('*.shop')).to.have.length(1);
      expect(routesFor('www.shop')).to.deep.equal([]);
      await restore(api, backup.find(isOwner)!);
      await simulation.pass(5_000);
      expect(routesFor('www.shop')?.join()).to.contain(`/${owner.name}@`);
    }),
  );

  it(
    'keeps a route closed until its policy is back, also after the hour and a restart',
    scenario(false, async (stage) => {
      const { api, simulation, open, guarded } = stage;
      const backup = await backUpAndLose(stage);
      for (const object of backup.filter(({ kind }) => kind !== POLICY)) await restore(api, object);
      const [slot] = simulation.slots;
      const states = () => [open, guarded].map((route) => accessOf(slot.process!.served, route));
      for (const ms of [5_000, 3_700_000, 5_000]) {
        simulation.restart(slot, 'graceful');
        await simulation.pass(ms);
        expect(states()).to.deep.equal(['open', 'closed']);
      }
      expect(JSON.stringify(await api.get(RECORD_PATH))).not.to.contain('restored');
      const route = JSON.stringify(await api.get(pathOf('HTTPRoute', SHOP, guarded.name)));
      expect(route).to.contain(`TricksterTrafficPolicy ${SHOP}/${guarded.name} is missing since`);
      await restore(
        api,
        backup.find(({ kind }) => kind === POLICY)!,
      );
      await simulation.pass(100);
      expect(states()).to.deep.equal(['open', 'guarded']);
      await simulation.settle(5_000);
    }),
  );

  it(
    'opens a route whose policy is deleted on purpose while others are still missing',
    scenario(false, async (stage) => {
      const { api, simulation, gateway, guarded } = stage;
      const missing = await simulation.teams.addRoute(BLOG, gateway, 'guarded');
      await simulation.pass(5_000);
      for (const object of await backUpAndLose(stage))
        if (object.kind !== POLICY || object.metadata.name === guarded.name) await restore(api, object);
      const replica = simulation.start(simulation.slots[0]);
      const states = () => [guarded, missing].map((route) => accessOf(replica.served, route));
      await simulation.pass(5_000);
      await simulation.teams.deletePolicy(guarded);
      await simulation.pass(5_000);
      expect(states()).to.deep.equal(['open', 'closed']);
      const data = valueAt(await api.get(RECORD_PATH), 'data') as Record<string, string>;
      const edited = Object.entries(data).map(
        ([key, text]) => [key, text.replace(/^awaited .*\n/m, '')] as const,
      );
      await api.patch(RECORD_PATH, { type: 'merge', body: { data: Object.fromEntries(edited) } });
      await simulation.pass(5_000);
      expect(states()).to.deep.equal(['open', 'open']);
    }),
  );

  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEQUENCES; seed++)
    it(
      `keeps the owners of hostnames, pool addresses and load balancers in any order (seed ${seed})${seed > FIRST_SEED ? ' [extended]' : ''}`,
      scenario(seed % 2 === 1, async (stage) => {
        const { api, simulation } = stage;
        const dice = new Dice(seed);
        const { owner, rival } = await populate(stage);
        const before = ownersOf(stage.replica);
        expect(before.join()).to.contain('192.0.2.3').and.contain(`/${owner.name}@`);
        const backup = await backUpAndLose(stage);
        for (const slot of simulation.slots) simulation.start(slot);
        const replicas = (): readonly Replica[] => simulation.slots.flatMap(({ process }) => process ?? []);
        let recordedMs = Infinity;
        while (backup.length > 0) {
          const [object] = backup.splice(dice.roll(backup.length), 1);
          await restore(api, object!);
          if (object!.metadata.name === RECORD) recordedMs = Date.now();
          if (dice.chance(5)) simulation.restart(dice.pick(...simulation.slots), 'graceful');
          // The model fails if the Service of a Gateway is deleted.
          await simulation.pass(dice.pick(1, 100, 2_000, 5_000));
          if (Date.now() > recordedMs + 1_000)
            for (const { served } of replicas()) {
              expect(accessOf(served, rival)).to.equal('closed');
              expect(accessOf(served, stage.guarded)).not.to.equal('open');
            }
        }
        await simulation.pass(30_000);
        for (const replica of replicas()) expect(ownersOf(replica)).to.deep.equal(before);
        // The restore is over, so a deletion hands the hostname on.
        await simulation.teams.deleteRoute(owner);
        await simulation.pass(5_000);
        expect(JSON.stringify(await api.get(RECORD_PATH))).not.to.match(/restored|shop-1 www/);
      }),
    );

  it(
    'waits an hour for owners that are not restored [extended]',
    scenario(false, async (stage) => {
      const { api, simulation } = stage;
      const { owner, dedicated } = await populate(stage);
      for (const object of await backUpAndLose(stage))
        if (![owner.name, dedicated.name].includes(object.metadata.name)) await restore(api, object);
      dedicated.isDeleted = true;
      simulation.start(simulation.slots[0]);
      const kept = async (): Promise<readonly boolean[]> => [
        JSON.stringify(await api.get(RECORD_PATH)).includes('shop-1 www'),
        JSON.stringify(await api.list(pathOf('Service'), {})).includes(dedicated.name),
      ];
      await simulation.pass(3_540_000);
      expect(await kept()).to.deep.equal([true, true]);
      await simulation.pass(120_000);
      expect(await kept()).to.deep.equal([false, false]);
    }),
  );
});
