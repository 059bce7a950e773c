import { expect } from 'chai';

import { listAt, textAt } from '../../../src/control-plane/kube/client/json.js';
import { Dice } from '../../support/seeded-random.js';
import { pathOf } from '../../support/simulation/api-paths.js';
import { eventsIn, type MemoryCluster } from '../../support/simulation/memory-cluster.js';
import { type Access, accessOf } from '../../support/simulation/model.js';
import { scenario, type Stage } from '../../support/simulation/scenario.js';
import type { TeamRoute } from '../../support/simulation/teams.js';

const [SHOP, BLOG] = ['shop-1', 'blog-1'];
const FIRST_SEED = Number(process.env['STRESS_SEED'] ?? 1);
const STEP_MS = 10;

/** The states that each of the routes goes through while time passes. */
async function watch(
  { simulation }: Stage,
  routes: readonly Pick<TeamRoute, 'name'>[],
  forMs: number,
): Promise<Access[][]> {
  const seen = routes.map(() => new Set<Access>());
  for (let ms = 0; ms < forMs; ms += STEP_MS) {
    await simulation.pass(STEP_MS);
    for (const [index, route] of routes.entries())
      seen[index]!.add(accessOf(simulation.slots[0].process!.served, route));
  }
  return seen.map((states) => [...states]);
}

async function acceptedOf(api: MemoryCluster, { namespace, name }: TeamRoute): Promise<unknown> {
  const [parent] = listAt(await api.get(pathOf('HTTPRoute', namespace, name)), 'status', 'parents');
  return listAt(parent, 'conditions').find((one) => textAt(one, 'type') === 'Accepted');
}

describe('the settle time', () => {
  it(
    'keeps a new route from being served for 2 s, and says why without a warning',
    scenario(false, async (stage) => {
      const { api, simulation, gateway } = stage;
      const route = await simulation.teams.addRoute(SHOP, gateway, 'open');
      expect(await watch(stage, [route], 1_950)).to.deep.equal([['closed']]);
      const pending = await acceptedOf(api, route);
      expect(pending).to.include({ status: 'Unknown', reason: 'Pending' });
      expect(textAt(pending, 'message')).to.contain('kubernetes.settle_time');
      expect(await watch(stage, [route], 150)).to.deep.equal([['closed', 'open']]);
      await simulation.pass(1_000);
      expect(await acceptedOf(api, route)).to.include({ status: 'True' });
      const kinds = (await eventsIn(api)).map((event) => textAt(event, 'involvedObject', 'kind'));
      expect(kinds).to.include('Gateway').and.not.include('HTTPRoute');
    }),
  );

  it(
    'applies edits, endpoints, new policies, deleted routes and other namespaces at once',
    scenario(false, async (stage) => {
      const { simulation, replica, gateway, open, guarded } = stage;
      const { teams } = simulation;
      const other = await teams.addRoute(BLOG, gateway, 'open');
      await simulation.pass(1_900);
      const added = await teams.addRoute(SHOP, gateway, 'open');
      await teams.addPolicy(open);
      await teams.deleteRoute(guarded);
      await teams.moveEndpoint(SHOP);
      await teams.apply('HTTPRoute', SHOP, open.name, { spec: { hostnames: [`new.${gateway.name}.test`] } });
      await simulation.pass(200);
      const states = [added, open, guarded, other].map((route) => accessOf(replica.served, route));
      expect(states).to.deep.equal(['closed', 'guarded', 'closed', 'open']);
      expect(JSON.stringify([...replica.served.upstreams])).to.contain(teams.endpoints.get(SHOP));
      expect(replica.served.virtualHosts.some(({ hostname }) => hostname.startsWith('new.'))).to.equal(true);
    }),
  );

  it(
    'still opens a route whose policy is deleted on purpose',
    scenario(false, async (stage) => {
      await stage.simulation.teams.deletePolicy(stage.guarded);
      expect(await watch(stage, [stage.guarded], 1_950)).to.deep.equal([['guarded']]);
      expect(await watch(stage, [stage.guarded], 150)).to.deep.equal([['guarded', 'open']]);
    }),
  );

  it(
    'gives each change at most 30 s of its own in a namespace that never settles',
    scenario(false, async (stage) => {
      const { simulation, replica, gateway, guarded } = stage;
      await simulation.teams.deletePolicy(guarded);
      const routes: TeamRoute[] = [];
      for (let second = 0; second < 35; second++) {
        routes.push(await simulation.teams.addRoute(SHOP, gateway, 'open'));
        await simulation.pass(500);
        const served = routes.filter((route) => accessOf(replica.served, route) === 'open');
        expect(served).to.deep.equal(routes.slice(0, Math.max(0, second - 29)));
        expect(accessOf(replica.served, guarded)).to.equal(second < 30 ? 'guarded' : 'open');
        await simulation.pass(500);
      }
    }),
  );

  it(
    'is turned off by 0s, and does not apply to the routes that exist at the start',
    scenario(false, async ({ simulation, gateway, guarded }) => {
      const earlier = await simulation.teams.addRoute(SHOP, gateway, 'open');
      const started = simulation.start(simulation.slots[1]);
      const eager = simulation.restart(
        { ...simulation.slots[0], kubernetes: { settle_time: '0s' } },
        'crash',
      );
      while (started.passes === 0) await simulation.pass(1);
      expect(accessOf(started.served, earlier)).to.equal('open');
      await simulation.pass(1_000);
      const added = await simulation.teams.addRoute(SHOP, gateway, 'open');
      await simulation.teams.deletePolicy(guarded);
      await simulation.pass(100);
      expect([added, guarded].map((route) => accessOf(eager.served, route))).to.deep.equal(['open', 'open']);
      await eager.stop('crash');
    }),
  );

  it(
    'lets nothing settle while policies cannot be read',
    scenario(false, async (stage) => {
      const { simulation, gateway } = stage;
      const route = await simulation.teams.addRoute(SHOP, gateway, 'open');
      await simulation.pass(500);
      const fault = { effect: { status: 403 }, on: 'reads', plural: 'trickstertrafficpolicies' } as const;
      simulation.inject(simulation.slots, fault, 5_000);
      await simulation.teams.addPolicy(route);
      expect(await watch(stage, [route], 60_000)).to.deep.equal([['closed', 'guarded']]);
    }),
  );

  it(
    "keeps another implementation's policy until its route is deleted too",
    scenario(false, async (stage) => {
      const { simulation, open } = stage;
      const targetRefs = [{ kind: 'HTTPRoute', name: open.name }];
      await simulation.teams.apply('SecurityPolicy', SHOP, 'login', { spec: { targetRefs, basicAuth: {} } });
      await simulation.pass(5_000);
      await simulation.teams.delete('SecurityPolicy', { namespace: SHOP, name: 'login' });
      expect(await watch(stage, [open], 1_900)).to.deep.equal([['closed']]);
      expect(await watch(stage, [open], 3_000)).to.deep.equal([['closed', 'open']]);
    }),
  );

  it(
    'says why a route that replaces a protected one refuses requests, and serves it after the wait',
    scenario(false, async (stage) => {
      const { api, simulation, gateway, guarded } = stage;
      const successor = await simulation.teams.addRoute(SHOP, gateway, 'open');
      const hostnames = [guarded, successor].map(({ name }) => `${name}.${gateway.name}.test`);
      await simulation.teams.apply('HTTPRoute', SHOP, successor.name, { spec: { hostnames } });
      await simulation.teams.deleteRoute(guarded);
      expect(await watch(stage, [successor], 1_900)).to.deep.equal([['closed']]);
      expect(JSON.stringify([...stage.replica.served.routes])).to.contain('kubernetes.settle_time');
      expect(await acceptedOf(api, successor)).to.include({ status: 'Unknown', reason: 'Pending' });
      expect(await watch(stage, [successor], 1_000)).to.deep.equal([['closed', 'open']]);
      expect(await acceptedOf(api, successor)).to.include({ status: 'True' });
    }),
  );

  it(
    'refuses the requests of a protected match whose successor comes late in a long apply',
    scenario(false, async (stage) => {
      const { simulation, replica, gateway, guarded } = stage;
      await simulation.teams.deleteRoute(guarded);
      for (let second = 0; second < 4; second++) {
        await simulation.teams.addRoute(SHOP, gateway, 'open');
        await simulation.pass(1_000);
      }
      const hostname = `${guarded.name}.${gateway.name}.test`;
      const isHeld = () => replica.served.virtualHosts.some((host) => host.hostname === hostname);
      expect(isHeld()).to.equal(false);
      const successor = await simulation.teams.addRoute(SHOP, gateway, 'open');
      await simulation.teams.apply('HTTPRoute', SHOP, successor.name, { spec: { hostnames: [hostname] } });
      expect(await watch(stage, [successor], 1_000)).to.deep.equal([['closed']]);
      expect(isHeld()).to.equal(true);
    }),
  );

  for (let seed = FIRST_SEED; seed < FIRST_SEED + 5; seed++)
    it(
      `opens no route while a tool creates and deletes routes and policies in any order (seed ${seed})`,
      scenario(seed % 2 === 0, async (stage) => {
        const { simulation, replica, gateway } = stage;
        const { teams } = simulation;
        const dice = new Dice(seed);
        const routes: TeamRoute[] = [];
        const inAnyOrder = async (steps: (() => Promise<void>)[]): Promise<void> => {
          while (steps.length > 0) {
            await steps.splice(dice.roll(steps.length), 1)[0]!();
            const states = await watch(stage, routes, dice.pick(10, 100, 1_900));
            expect(states.flat()).not.to.include('open');
          }
          expect((await watch(stage, routes, 2_500)).flat()).not.to.include('open');
        };
        const steps: (() => Promise<void>)[] = [];
        const addRoute = async (): Promise<void> => {
          const route = await teams.addRoute(SHOP, gateway, dice.pick('open', 'open', 'guarded'));
          routes.push(route);
          if (!route.policy) steps.push(() => teams.addPolicy(route));
        };
        steps.push(...Array.from({ length: 7 }, () => addRoute));
        await inAnyOrder(steps);
        expect(routes.map((route) => accessOf(replica.served, route))).to.deep.equal(
          routes.map(() => 'guarded'),
        );
        await inAnyOrder(
          routes.flatMap((route) => [
            () => teams.deletePolicy(route),
            () => teams.delete('HTTPRoute', route),
          ]),
        );
        expect(routes.map((route) => accessOf(replica.served, route))).to.deep.equal(
          routes.map(() => 'closed'),
        );
      }),
    );
});
