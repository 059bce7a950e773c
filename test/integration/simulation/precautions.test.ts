import { inspect } from 'node:util';

import { expect } from 'chai';

import { textAt } from '../../../src/control-plane/kube/client/json.js';
import { pathOf } from '../../support/simulation/api-paths.js';
import { eventsIn } from '../../support/simulation/memory-cluster.js';
import { announce, asDeploymentPod, OLDER_POD, probe, SIBLING_POD } from '../../support/simulation/pods.js';
import type { Replica } from '../../support/simulation/replica.js';
import { scenario, type Stage } from '../../support/simulation/scenario.js';

const [SHOP, NGINX] = ['shop-1', 'ingress-nginx'];
const CONFIG_MAP = 'ingress-nginx-controller';
const RECORD = 'trickster-gateway-hostnames';
const KEY = 'v1.example.test_main-1';
const LABELS = { 'app.kubernetes.io/name': NGINX, 'app.kubernetes.io/component': 'controller' };
const INTERNAL = { 'networking.gke.io/load-balancer-type': 'Internal' };
const SERVICES = {
  public: { type: 'LoadBalancer', annotations: {} },
  internal: { type: 'LoadBalancer', annotations: INTERNAL },
  tunnel: { type: 'ClusterIP', annotations: {} },
};
type ServiceName = keyof typeof SERVICES;

/** An ingress-nginx with one Ingress, and the replicas that adopt its class. */
class Site {
  readonly #stage: Stage;
  #replica: Replica;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#replica = stage.replica;
  }

  async install(...services: readonly ServiceName[]): Promise<this> {
    const { teams } = this.#stage.simulation;
    await teams.apply('Namespace', '', NGINX, {});
    for (const name of services) await this.addService(name);
    await teams.apply('ConfigMap', NGINX, CONFIG_MAP, { data: {} });
    await teams.apply('IngressClass', '', 'nginx', { spec: { controller: 'k8s.io/ingress-nginx' } });
    await this.addIngress();
    return this;
  }

  addService(name: ServiceName): Promise<void> {
    const { type, annotations } = SERVICES[name];
    return this.#stage.simulation.teams.apply('Service', NGINX, name, {
      metadata: { labels: LABELS, annotations },
      spec: { type, ports: [{ name: 'http', port: 80, protocol: 'TCP' }] },
    });
  }

  addIngress(): Promise<void> {
    const backend = { service: { name: 'origin', port: { number: 80 } } };
    const rules = [{ host: 'shop.test', http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
    const spec = { ingressClassName: 'nginx', rules };
    return this.#stage.simulation.teams.apply('Ingress', SHOP, 'web', { spec });
  }

  async delete(kind: string, name: string, namespace = NGINX): Promise<void> {
    await this.#stage.simulation.teams.delete(kind, { namespace, name });
    await this.#stage.simulation.pass(3_000);
  }

  /** Replaces the only process, which so knows only what is stored. */
  async restart(ingress: object = {}, more: object = {}): Promise<Replica> {
    const { simulation } = this.#stage;
    const kubernetes = { ingress: { controllers: ['k8s.io/ingress-nginx'], ...ingress }, ...more };
    await this.#replica.stop('graceful');
    const slot = { ...simulation.slots[0], kubernetes };
    simulation.slots[0].process = this.#replica = simulation.start(slot, 'unchecked');
    await simulation.pass(20_000);
    return this.#replica;
  }

  get state(): 'served' | 'closed' {
    const served = inspect(this.#replica.served, { depth: Infinity });
    expect(served).to.include('shop.test');
    return served.includes('closedBy') ? 'closed' : 'served';
  }

  /** Removes the lines that 0.14.0 did not write. */
  async toEarlierRecord(): Promise<void> {
    const { api, simulation } = this.#stage;
    await this.#replica.stop('graceful');
    const path = pathOf('ConfigMap', simulation.teams.system, RECORD);
    const text = textAt(await api.get(path), 'data', KEY)!.replace(/^classes[^]*/m, '');
    await api.patch(path, { type: 'merge', body: { data: { [KEY]: text } } });
  }
}

function permutations<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, index) =>
    permutations(items.toSpliced(index, 1)).map((rest) => [item, ...rest]),
  );
}

describe('a precaution', () => {
  asDeploymentPod();
  const NAMED = { nginx_configmap: `${NGINX}/${CONFIG_MAP}` };

  for (const order of permutations(['public', 'internal', 'tunnel']))
    it(
      `closes no class whose former controller loses its Services in the order ${order.join()}`,
      scenario(false, async (stage) => {
        const site = await new Site(stage).install('public', 'internal', 'tunnel');
        await announce(stage.simulation, [OLDER_POD]);
        await site.restart(NAMED);
        for (const name of order) {
          await site.delete('Service', name);
          expect(site.state).to.equal('served');
          const replica = await site.restart(NAMED);
          expect([site.state, await probe(stage.simulation, replica)]).to.deep.equal(['served', 'ready']);
        }
      }),
    );

  for (const name of ['internal', 'tunnel'] as const) {
    it(
      `lets a class with only the Service "${name}" start, and continue, only with allow_public_address`,
      scenario(false, async (stage) => {
        const site = await new Site(stage).install(name);
        await announce(stage.simulation, [OLDER_POD]);
        const states: string[] = [];
        for (const settings of [{}, {}, { allow_public_address: true }, {}]) {
          expect(await probe(stage.simulation, await site.restart(settings))).to.equal('ready');
          states.push(site.state);
        }
        expect(states).to.deep.equal(['closed', 'closed', 'served', 'closed']);
      }),
    );

    it(
      `leaves a class with only the Service "${name}" as the previous release has served it`,
      scenario(false, async (stage) => {
        const site = await new Site(stage).install(name);
        await site.restart();
        await site.toEarlierRecord();
        for (let start = 0; start < 2; start++) {
          await site.restart();
          expect(site.state).to.equal(name === 'tunnel' ? 'served' : 'closed');
        }
      }),
    );
  }

  it(
    'keeps a class closed that is adopted together with an upgrade',
    scenario(false, async (stage) => {
      const site = await new Site(stage).install('tunnel');
      await site.toEarlierRecord();
      await site.restart();
      expect(site.state).to.equal('closed');
    }),
  );

  it(
    'checks a class that has served nothing yet',
    scenario(false, async (stage) => {
      const site = await new Site(stage).install();
      await site.delete('Ingress', 'web', SHOP);
      await site.restart();
      await site.addService('internal');
      await site.addIngress();
      await stage.simulation.pass(1_000);
      expect(site.state).to.equal('closed');
    }),
  );

  it(
    "checks a class again when the gateway's own Service becomes more public",
    scenario(false, async (stage) => {
      const { teams, release } = stage.simulation;
      const expose = (type: string) => teams.apply('Service', teams.system, release.name, { spec: { type } });
      await expose('ClusterIP');
      const site = await new Site(stage).install('tunnel');
      await site.restart();
      expect(site.state).to.equal('served');
      await expose('LoadBalancer');
      await stage.simulation.pass(1_000);
      expect(site.state).to.equal('closed');
    }),
  );

  it(
    'only warns of a restriction that an unnamed ConfigMap gets later, but not if its name is removed',
    scenario(false, async (stage) => {
      const { api, simulation } = stage;
      const site = await new Site(stage).install('public');
      await site.restart();
      const data = { 'whitelist-source-range': '192.0.2.0/24' };
      await simulation.teams.apply('ConfigMap', NGINX, CONFIG_MAP, { data });
      await simulation.pass(5_000);
      expect(JSON.stringify(await eventsIn(api))).to.contain('the gateway does not read this ConfigMap');
      const states = [site.state];
      for (const settings of [{}, NAMED, {}]) {
        await site.restart(settings);
        states.push(site.state);
      }
      expect(states).to.deep.equal(['served', 'served', 'served', 'closed']);
    }),
  );

  it(
    'pauses a rollout for a deleted ConfigMap, but not scaling',
    scenario(false, async (stage) => {
      const { simulation } = stage;
      const site = await new Site(stage).install('public');
      await site.restart(NAMED);
      await site.delete('ConfigMap', CONFIG_MAP);
      expect(site.state).to.equal('served');
      await announce(simulation, [OLDER_POD]);
      const restored = await site.restart(NAMED);
      expect(await probe(simulation, restored)).to.contain(`ConfigMap ${NGINX}/${CONFIG_MAP} does not exist`);
      await simulation.teams.apply('ConfigMap', NGINX, CONFIG_MAP, {});
      await simulation.pass(1_000);
      expect([site.state, await probe(simulation, restored)]).to.deep.equal(['served', 'ready']);
      await site.delete('ConfigMap', CONFIG_MAP);
      await announce(simulation, [SIBLING_POD]);
      expect(await probe(simulation, await site.restart(NAMED))).to.equal('ready');
    }),
  );

  it(
    'pauses no rollout for a ConfigMap that no Ingress needs',
    scenario(false, async (stage) => {
      await announce(stage.simulation, [OLDER_POD]);
      expect(await probe(stage.simulation, await new Site(stage).restart(NAMED))).to.equal('ready');
    }),
  );

  for (const isReadOnly of [true, false])
    it(
      `pauses a rollout from read-only to ${isReadOnly ? 'read-only' : 'writing'} replicas that would close a class`,
      scenario(false, async (stage) => {
        const site = await new Site(stage).install('public', 'internal');
        await site.restart({}, { read_only: true });
        const record = pathOf('ConfigMap', stage.simulation.teams.system, RECORD);
        await stage.api.patch(record, { type: 'merge', body: { data: { [KEY]: '' } } });
        await site.delete('Service', 'public');
        expect(site.state).to.equal('served');
        await announce(stage.simulation, [OLDER_POD]);
        for (let start = 0; start < 2; start++) {
          const replica = await site.restart({}, { read_only: isReadOnly });
          expect(await probe(stage.simulation, replica)).to.match(
            /IngressClass nginx: .*allow_public_address/,
          );
        }
        const allowed = await site.restart({ allow_public_address: true }, { read_only: isReadOnly });
        expect([site.state, await probe(stage.simulation, allowed)]).to.deep.equal(['served', 'ready']);
      }),
    );

  it(
    'pauses no rollout for a class that is closed since the installation',
    scenario(false, async (stage) => {
      const { api, simulation } = stage;
      const site = await new Site(stage).install('internal');
      await stage.replica.stop('graceful');
      await api.delete(pathOf('ConfigMap', simulation.teams.system, RECORD), { uid: undefined });
      expect(await probe(simulation, await site.restart())).to.equal('ready');
      await simulation.pass(5_000);
      await announce(simulation, [OLDER_POD]);
      expect([await probe(simulation, await site.restart()), site.state]).to.deep.equal(['ready', 'closed']);
    }),
  );

  it(
    'serves a class again whose IngressClass is deleted and created again',
    scenario(false, async (stage) => {
      const site = await new Site(stage).install('public', 'internal');
      await site.restart();
      await site.delete('Service', 'public');
      await site.delete('IngressClass', 'nginx', '');
      await site.install();
      await site.restart();
      expect(site.state).to.equal('served');
    }),
  );
});
