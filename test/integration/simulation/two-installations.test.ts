import { expect } from 'chai';

import { listAt, textAt, valueAt } from '../../../src/control-plane/kube/client/json.js';
import { pathOf } from '../../support/simulation/api-paths.js';
import { MemoryCluster } from '../../support/simulation/memory-cluster.js';
import type { Replica } from '../../support/simulation/replica.js';
import { Simulation } from '../../support/simulation/simulation.js';
import { inVirtualTime } from '../../support/simulation/virtual-time.js';

const TEAM = 'shop-1';
const FILTERS = { defaults: { filters: true } };
const WITHOUT_SECRETS = { secret_namespaces: ['blog-1'] };
const SOURCE = { source: 'export function onRequest() {}' };
const LOGIN = { authentication: { basic: { usersFrom: { name: 'users' } } } };
const controllerOf = (name: string): string => `trickstercache.org/${name}`;
const conditionsOf = (status: unknown): string[] =>
  listAt(status, 'conditions').map((one) => `${textAt(one, 'type')}: ${textAt(one, 'reason')}`);

/** Installations that watch all namespaces. Each has a Gateway of its own name in the team's namespace. */
class Cluster {
  readonly api = new MemoryCluster();
  readonly simulation = new Simulation({ api: this.api, id: 1, watchesByName: false });
  readonly replicas: Replica[] = [];

  async install(name: string, kubernetes: object = {}): Promise<void> {
    const release = { name, controllerName: controllerOf(name) };
    await this.simulation.teams.install(release);
    const listeners = [{ name: 'http', port: 80, protocol: 'HTTP' }];
    await this.apply('Gateway', name, { gatewayClassName: name, listeners });
    const slot = { name, release, faults: [], kubernetes: { watch_namespaces: undefined, ...kubernetes } };
    const replica = this.simulation.start(slot, 'unchecked');
    this.replicas.push(replica);
    await this.simulation.pass(5_000);
  }

  async apply(kind: string, name: string, spec: object): Promise<void> {
    await this.simulation.teams.apply(kind, TEAM, name, { spec });
    if (kind !== 'TricksterFilter') return;
    // Unlike an API server, this cluster does not record who has written a status.
    await this.api.patch(pathOf(kind, TEAM, name), {
      type: 'merge',
      body: { metadata: { managedFields: [] } },
    });
  }

  route(gateways: readonly string[], filter?: string): Promise<void> {
    const extensionRef = { group: 'trickstercache.org', kind: 'TricksterFilter', name: filter };
    const filters = filter === undefined ? [] : [{ type: 'ExtensionRef', extensionRef }];
    return this.apply('HTTPRoute', 'web', {
      parentRefs: gateways.map((name) => ({ name })),
      rules: [{ backendRefs: [{ name: 'origin', port: 80 }], filters }],
    });
  }

  /** The status once writes have stopped. */
  async settled(kind: string, name: string): Promise<{ conditions: string[]; writers: string[] }> {
    const read = (): Promise<unknown> => this.api.get(pathOf(kind, TEAM, name));
    await this.simulation.pass(10_000);
    const before = await read();
    await this.simulation.pass(60_000);
    expect(await read(), 'writes continue').to.deep.equal(before);
    const status = valueAt(before, 'status');
    return {
      conditions: conditionsOf(status),
      writers: listAt(status, 'ancestors').map((one) => textAt(one, 'controllerName') ?? ''),
    };
  }

  /** The compiler runs in real time, so no virtual duration is sure to be enough. */
  async expectFilter(conditions: readonly string[], when: string): Promise<void> {
    const read = async (): Promise<string[]> =>
      conditionsOf(valueAt(await this.api.get(pathOf('TricksterFilter', TEAM, 'sign')), 'status'));
    const deadline = performance.now() + 20_000;
    while ((await read()).join() !== conditions.join() && performance.now() < deadline)
      await this.simulation.pass(1_000);
    expect((await this.settled('TricksterFilter', 'sign')).conditions, when).to.deep.equal(conditions);
    // Argo CD and Flux wait for this, also if nobody uses the filter.
    const filter = await this.api.get(pathOf('TricksterFilter', TEAM, 'sign'));
    expect(valueAt(filter, 'status', 'observedGeneration'), when).to.equal(
      valueAt(filter, 'metadata', 'generation'),
    );
  }

  async warningsAbout(name: string): Promise<readonly unknown[]> {
    const { items } = await this.api.list(`/api/v1/namespaces/${TEAM}/events`, {});
    return items.filter(
      (one) => textAt(one, 'involvedObject', 'name') === name && textAt(one, 'type') === 'Warning',
    );
  }
}

const inCluster = (run: (cluster: Cluster) => Promise<void>) => (): Promise<void> =>
  inVirtualTime(1, async () => {
    const cluster = new Cluster();
    try {
      await cluster.simulation.install();
      const data = { users: btoa('ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=') };
      await cluster.simulation.teams.apply('Secret', TEAM, 'users', { data });
      await run(cluster);
    } finally {
      await Promise.all(cluster.replicas.map((one) => one.stop('crash')));
      await cluster.simulation.close();
    }
  });

const HEALTHY = ['Accepted: Accepted', 'Healthy: Healthy'];
const failed = (reason: string): string[] => [`Accepted: ${reason}`, `Stalled: ${reason}`];
const onRoute = (spec: object, name = 'web'): object => ({
  targetRefs: [{ kind: 'HTTPRoute', name }],
  ...spec,
});

describe('two installations', function () {
  this.timeout(60_000);

  it(
    'leave the status of a filter to the one that uses it',
    inCluster(async (cluster) => {
      await cluster.install('first');
      await cluster.apply('TricksterFilter', 'sign', SOURCE);
      await cluster.expectFilter(failed('FiltersDisabled'), 'a single one reports on it');

      await cluster.install('second', FILTERS);
      await cluster.expectFilter([], 'unused');
      await cluster.apply('TricksterFilter', 'sign', { source: `${SOURCE.source};` });
      await cluster.expectFilter([], 'edited while unused');
      await cluster.route(['second'], 'sign');
      await cluster.expectFilter(HEALTHY, 'named by a route');
      await cluster.route(['second']);
      await cluster.expectFilter([], 'unused again');
      await cluster.apply('TricksterTrafficPolicy', 'signed', onRoute({ filters: [{ name: 'sign' }] }));
      await cluster.expectFilter(HEALTHY, 'named by a policy');
      await cluster.apply('TricksterFilter', 'sign', { source: 'export {' });
      await cluster.expectFilter(failed('Invalid'), 'broken');
    }),
  );

  it(
    'show the failure of a filter that both use, until the failing one no longer does',
    inCluster(async (cluster) => {
      await cluster.install('first');
      await cluster.install('second', FILTERS);
      await cluster.apply('TricksterFilter', 'sign', SOURCE);
      await cluster.expectFilter([], 'created unused');
      await cluster.route(['second'], 'sign');
      await cluster.expectFilter(HEALTHY, 'compiled');
      const read = (): Promise<unknown> => cluster.api.get(pathOf('TricksterFilter', TEAM, 'sign'));
      const before = await read();
      await cluster.install('third');
      expect(await read(), 'a new installation leaves the verdict').to.deep.equal(before);
      await cluster.route(['first', 'second'], 'sign');
      await cluster.expectFilter(failed('FiltersDisabled'), 'used by both');
      await cluster.route(['second'], 'sign');
      await cluster.expectFilter(HEALTHY, 'used by the second');
    }),
  );

  it(
    'do not report a login as failed because one may not read its Secret',
    inCluster(async (cluster) => {
      await cluster.install('first', WITHOUT_SECRETS);
      await cluster.install('second');
      await cluster.route(['second']);
      await cluster.apply('TricksterTrafficPolicy', 'login', onRoute(LOGIN));
      const status = (): Promise<object> => cluster.settled('TricksterTrafficPolicy', 'login');
      expect(await status()).to.deep.equal({ conditions: [], writers: [controllerOf('second')] });
      expect(await cluster.warningsAbout('login')).to.deep.equal([]);

      await cluster.route(['first']);
      expect(await status()).to.deep.equal({
        conditions: ['Stalled: Invalid'],
        writers: [controllerOf('first')],
      });
      expect(await cluster.warningsAbout('login')).not.to.deep.equal([]);
    }),
  );

  it(
    'leave an invalid policy to the one that serves its target, and both report a missing target',
    inCluster(async (cluster) => {
      await cluster.install('first');
      await cluster.install('second');
      await cluster.route(['second']);
      await cluster.apply('TricksterCachePolicy', 'named', onRoute({ cacheName: 'undefined' }));
      await cluster.apply('TricksterCachePolicy', 'lost', onRoute({ handler: 'proxycache' }, 'wep'));
      expect(await cluster.settled('TricksterCachePolicy', 'named')).to.deep.equal({
        conditions: ['Stalled: Invalid'],
        writers: [controllerOf('second')],
      });
      const { writers } = await cluster.settled('TricksterCachePolicy', 'lost');
      expect(writers).to.have.members(['first', 'second'].map(controllerOf));
    }),
  );
});
