import { expect } from 'chai';

import { serviceNameOf } from '../../../src/control-plane/graph/addresses/address-services.js';
import { listAt, textAt } from '../../../src/control-plane/kube/client/json.js';
import { refusal } from '../../../src/control-plane/kube/client/kube-api-error.js';
import { selfSigned } from '../../support/certificates.js';
import { pathOf } from '../../support/simulation/api-paths.js';
import type { MemoryCluster } from '../../support/simulation/memory-cluster.js';
import { accessOf, servedRoutes } from '../../support/simulation/model.js';
import { announce, asDeploymentPod, OLDER_POD, probe, SIBLING_POD } from '../../support/simulation/pods.js';
import { scenario } from '../../support/simulation/scenario.js';
import type { TeamGateway, TeamRoute } from '../../support/simulation/teams.js';

const [SHOP, BLOG, DATA] = ['shop-1', 'blog-1', 'data-1'];
const POLICIES = 'trickstertrafficpolicies';
const FORBIDDEN = { effect: { status: 403 }, on: 'reads' } as const;

async function statusOf(
  api: MemoryCluster,
  kind: string,
  { namespace, name }: TeamRoute | TeamGateway,
): Promise<string> {
  return JSON.stringify(Reflect.get(Object(await api.get(pathOf(kind, namespace, name))), 'status') ?? {});
}

async function sourcesCondition(api: MemoryCluster, { namespace, name }: TeamGateway): Promise<unknown> {
  const conditions = listAt(await api.get(pathOf('Gateway', namespace, name)), 'status', 'conditions');
  return conditions.find((one) => textAt(one, 'type') === 'SourcesCurrent');
}

describe('a replica whose view of the cluster is incomplete', () => {
  asDeploymentPod();

  for (const [status, reason] of [
    [429, 'Stale'],
    [403, 'Unreadable'],
  ] as const)
    it(
      `opens nothing while policies get ${status}, keeps endpoints current, and names the source`,
      scenario(false, async ({ api, simulation, replica, gateway, open, guarded }) => {
        const { teams } = simulation;
        simulation.inject(simulation.slots, { effect: { status }, on: 'reads', plural: POLICIES });
        await simulation.pass(100);
        const added = await teams.addRoute(SHOP, gateway, 'guarded');
        await teams.moveEndpoint(SHOP);
        await simulation.pass(80_000);
        expect([open, guarded, added].map((route) => accessOf(replica.served, route))).to.deep.equal([
          'open',
          'guarded',
          'closed',
        ]);
        expect(servedRoutes(replica.served)[0]?.endpoints).to.equal(teams.endpoints.get(SHOP));
        expect(await sourcesCondition(api, gateway))
          .to.include({ status: 'False', reason })
          .and.have.property('message')
          .that.contains('TricksterTrafficPolicy');
        expect(await statusOf(api, 'HTTPRoute', added)).to.equal('{}');
        simulation.endFaults();
        await simulation.settle(5_000);
      }),
    );

  it(
    'catches up within seconds of a restart of the API server, however long it was away',
    scenario(false, async ({ simulation, replica, gateway }) => {
      simulation.inject(simulation.slots, { effect: { status: 0 }, on: 'all' }, 120_000);
      simulation.inject(
        simulation.slots,
        { effect: { status: 503 }, on: 'reads', plural: POLICIES },
        123_000,
      );
      await simulation.pass(120_000);
      const added = await simulation.teams.addRoute(SHOP, gateway, 'guarded');
      await simulation.pass(9_000);
      expect(accessOf(replica.served, added)).to.equal('guarded');
    }),
  );

  it(
    'keeps the policy of a route whose deletion it cannot see',
    scenario(false, async ({ simulation, replica, guarded }) => {
      simulation.inject(simulation.slots, { ...FORBIDDEN, plural: 'httproutes' });
      await simulation.pass(100);
      await simulation.teams.deleteRoute(guarded);
      await simulation.pass(10_000);
      expect(accessOf(replica.served, guarded)).to.equal('guarded');
    }),
  );

  it(
    'still applies new restrictions and the deletion of routes',
    scenario(false, async ({ simulation, replica, open, guarded }) => {
      simulation.inject(simulation.slots, { ...FORBIDDEN, plural: 'referencegrants' });
      await simulation.pass(100);
      await simulation.teams.addPolicy(open);
      await simulation.teams.deleteRoute(guarded);
      await simulation.pass(1_000);
      expect([open, guarded].map((route) => accessOf(replica.served, route))).to.deep.equal([
        'guarded',
        'closed',
      ]);
    }),
  );

  it(
    'holds back only the affected namespace and the routes of its Gateways',
    scenario(true, async ({ simulation, replica, gateway }) => {
      const { teams, release } = simulation;
      simulation.inject(simulation.slots, { ...FORBIDDEN, plural: POLICIES, namespace: SHOP });
      await simulation.pass(100);
      const independent = await teams.addRoute(BLOG, await teams.addGateway(BLOG, release, false), 'open');
      const attached = await teams.addRoute(BLOG, gateway, 'open');
      await simulation.pass(5_000);
      expect([independent, attached].map((route) => accessOf(replica.served, route))).to.deep.equal([
        'open',
        'closed',
      ]);
    }),
  );

  it(
    'waits for its role, says so, and then respects the policies of other implementations',
    scenario(false, async ({ simulation, open }) => {
      const targetRefs = [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: open.name }];
      await simulation.teams.apply('SecurityPolicy', SHOP, 'login', { spec: { targetRefs, jwt: {} } });
      simulation.inject([simulation.slots[1]], FORBIDDEN, 15_000);
      const replica = simulation.start(simulation.slots[1]);
      await simulation.pass(10_000);
      expect(replica.readiness.state).to.match(/^not programmed, waiting for:\n.*: unreadable \(/);
      for (let elapsed = 0; elapsed < 40_000; elapsed += 10) {
        await simulation.pass(10);
        expect(accessOf(replica.served, open)).to.equal('closed');
      }
      expect(replica.readiness.state).to.equal('ready');
    }),
  );

  it(
    'starts although a foreign kind that restricts nothing cannot be listed',
    scenario(false, async ({ simulation, open }) => {
      simulation.inject(simulation.slots, {
        effect: { status: 500 },
        on: 'reads',
        plural: 'ratelimitpolicies',
      });
      const replica = simulation.start(simulation.slots[1]);
      await simulation.pass(1_000);
      expect([replica.readiness.state, accessOf(replica.served, open)]).to.deep.equal(['ready', 'open']);
    }),
  );

  it(
    'resumes when the CRD of a foreign kind is deleted',
    scenario(false, async ({ simulation, replica, gateway }) => {
      simulation.inject(simulation.slots, {
        effect: { status: 404 },
        on: 'reads',
        plural: 'securitypolicies',
      });
      const added = await simulation.teams.addRoute(SHOP, gateway, 'open');
      await simulation.pass(60_000);
      expect(accessOf(replica.served, added)).to.equal('open');
    }),
  );

  it(
    'resumes when a foreign product is removed together with the permission to read its kind',
    scenario(false, async ({ api, simulation, replica, gateway }) => {
      simulation.inject(simulation.slots, { ...FORBIDDEN, plural: 'securitypolicies' });
      await simulation.pass(100);
      const added = await simulation.teams.addRoute(SHOP, gateway, 'open');
      await simulation.pass(90_000);
      expect(accessOf(replica.served, added)).to.equal('closed');
      api.uninstalled.add('securitypolicies');
      replica.client.outages.clear();
      await simulation.pass(120_000);
      expect(accessOf(replica.served, added)).to.equal('open');
    }),
  );

  it(
    'treats a deleted namespace as empty, also during a rollout',
    scenario(true, async ({ api, simulation, gateway, open }) => {
      await announce(simulation, [OLDER_POD]);
      await simulation.deleteNamespace(BLOG);
      const replica = simulation.restart(simulation.slots[0], 'graceful');
      await simulation.pass(5_000);
      expect([replica.readiness.state, accessOf(replica.served, open)]).to.deep.equal(['ready', 'open']);
      expect(await sourcesCondition(api, gateway)).to.equal(undefined);
    }),
  );

  it(
    'pauses a rollout for an unreadable namespace, but not scaling, and leaves its objects alone',
    scenario(true, async ({ api, simulation, open }) => {
      const { teams, release } = simulation;
      const route = await teams.addRoute(BLOG, await teams.addGateway(BLOG, release, true), 'guarded');
      await announce(simulation, [OLDER_POD]);
      await simulation.pass(5_000);
      const status = await statusOf(api, 'HTTPRoute', route);
      simulation.inject(simulation.slots, { ...FORBIDDEN, plural: POLICIES, namespace: BLOG });
      const replica = simulation.restart(simulation.slots[0], 'graceful');
      await simulation.pass(30_000);
      expect([open, route].map((one) => accessOf(replica.served, one))).to.deep.equal(['open', 'closed']);
      expect(await probe(simulation, replica)).to.contain(
        `TricksterTrafficPolicy in namespace ${BLOG}: unreadable`,
      );
      expect([replica.isLeading, await statusOf(api, 'HTTPRoute', route)]).to.deep.equal([true, status]);
      await announce(simulation, [SIBLING_POD]);
      expect(await probe(simulation, replica)).to.equal('ready');
    }),
  );

  it(
    'pauses a rollout for a deleted certificate, but not scaling',
    scenario(false, async ({ simulation }) => {
      const { teams, release } = simulation;
      const { certificate, privateKey } = selfSigned(['blog.test']);
      await teams.apply('Secret', BLOG, 'tls', {
        type: 'kubernetes.io/tls',
        data: { 'tls.crt': btoa(certificate), 'tls.key': btoa(privateKey) },
      });
      const listeners = [
        { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } },
      ];
      await teams.apply('Gateway', BLOG, 'secure', { spec: { gatewayClassName: release.name, listeners } });
      teams.gateways.push({
        namespace: BLOG,
        name: 'secure',
        release,
        isDedicated: false,
        createdMs: 0,
        isDeleted: false,
      });
      await simulation.pass(5_000);
      await teams.delete('Secret', { namespace: BLOG, name: 'tls' });
      await announce(simulation, [OLDER_POD]);
      const replica = simulation.start(simulation.slots[1]);
      await simulation.pass(5_000);
      expect(await probe(simulation, replica)).to.contain(`Secret ${BLOG}/tls does not exist`);
      await announce(simulation, [SIBLING_POD]);
      expect(await probe(simulation, replica)).to.equal('ready');
    }),
  );

  for (const [title, request, missing] of [
    ['cluster-internal', { addresses: [{ routability: 'Cluster' }] }, 'the type ClusterIP'],
    [
      'private',
      { infrastructure: { annotations: { 'example.com/scheme': 'internal' } } },
      'the annotation example.com/scheme',
    ],
  ] as const)
    it(
      `does not serve a Gateway that became ${title} while its Service is still public`,
      scenario(false, async ({ api, simulation, replica }) => {
        const { teams, release } = simulation;
        const gateway = await teams.addGateway(BLOG, release, true);
        await simulation.pass(5_000);
        simulation.inject(simulation.slots, { effect: { status: 403 }, on: 'writes', plural: 'services' });
        await teams.apply('Gateway', BLOG, gateway.name, { spec: request });
        const route = await teams.addRoute(BLOG, gateway, 'open');
        await simulation.pass(5_000);
        expect(accessOf(replica.served, route)).to.equal('closed');
        expect(await statusOf(api, 'Gateway', gateway)).to.contain(`has ${missing}`);
        const path = pathOf('Service', teams.system, serviceNameOf(`${BLOG}/${gateway.name}`));
        await api.patch(path, { type: 'merge', body: { spec: { clusterIP: '198.51.100.9' } } });
        simulation.endFaults();
        await simulation.pass(70_000);
        expect(accessOf(replica.served, route)).to.equal('open');
      }),
    );

  it(
    'invariant 11: keeps the policies of a kind that the API server stops serving',
    scenario(false, async ({ api, simulation, replica, gateway, guarded }) => {
      api.uninstalled.add(POLICIES);
      simulation.inject(simulation.slots, { effect: { status: 404 }, on: 'reads', plural: POLICIES });
      await simulation.pass(100);
      const added = await simulation.teams.addRoute(SHOP, gateway, 'guarded');
      const access = () => [guarded, added].map((route) => accessOf(replica.served, route));
      await simulation.pass(120_000);
      expect(access()).to.deep.equal(['guarded', 'closed']);
      expect(await sourcesCondition(api, gateway)).to.include({ status: 'False' });
      api.uninstalled.clear();
      simulation.endFaults();
      await simulation.pass(60_000);
      expect(access()).to.deep.equal(['guarded', 'guarded']);
    }),
  );

  it(
    'waits at its start for the kind of traffic policies, but not for ever',
    scenario(false, async ({ api, simulation, open, guarded }) => {
      api.uninstalled.add(POLICIES);
      const early = simulation.start(simulation.slots[1]);
      await simulation.pass(4_000);
      expect(early.readiness.state).to.contain('TricksterTrafficPolicy');
      api.uninstalled.clear();
      await simulation.pass(3_000);
      expect(accessOf(early.served, guarded)).to.equal('guarded');
      await simulation.teams.deleteRoute(guarded);
      await simulation.pass(1_000);
      api.uninstalled.add(POLICIES);
      const without = simulation.restart(simulation.slots[1], 'graceful');
      await simulation.pass(20_000);
      expect(accessOf(without.served, open)).to.equal('open');
    }),
  );

  for (const [status, plural] of [
    [500, 'secrets'],
    [429, 'httproutes'],
    [0, 'configmaps'],
  ] as const)
    it(
      `starts without a namespace whose ${plural} keep failing with status ${status}`,
      scenario(true, async ({ simulation, open }) => {
        const { teams, release } = simulation;
        const route = await teams.addRoute(BLOG, await teams.addGateway(BLOG, release, true), 'open');
        simulation.inject([simulation.slots[1]], {
          effect: { status },
          on: 'reads',
          plural,
          namespace: BLOG,
        });
        const replica = simulation.start(simulation.slots[1]);
        const access = () => [open, route].map((one) => accessOf(replica.served, one));
        await simulation.pass(10_000);
        expect(access()).to.deep.equal(['closed', 'closed']);
        await simulation.pass(40_000);
        expect(access()).to.deep.equal(['open', 'closed']);
        simulation.endFaults();
        await simulation.pass(40_000);
        expect(access()).to.deep.equal(['open', 'open']);
      }),
    );

  for (const lagging of ['configmaps', 'gatewayclasses'])
    it(
      `invariant 14: keeps the Service of a Gateway that changes its class while ${lagging} lag`,
      scenario(false, async ({ api, simulation }) => {
        const { teams, release } = simulation;
        const parameters = (name: string, addressing: string) =>
          teams.apply('ConfigMap', teams.system, name, { data: { addressing } });
        const useParameters = (name: string) =>
          teams.apply('GatewayClass', '', 'next', {
            spec: {
              controllerName: release.controllerName,
              parametersRef: { group: '', kind: 'ConfigMap', namespace: teams.system, name },
            },
          });
        await parameters('a', 'shared');
        await parameters('b', 'service');
        await useParameters('a');
        const gateway = await teams.addGateway(BLOG, release, true);
        await simulation.pass(5_000);
        const path = pathOf('Service', teams.system, serviceNameOf(`${BLOG}/${gateway.name}`));
        const uid = textAt(await api.get(path), 'metadata', 'uid');
        simulation.inject(simulation.slots, { effect: { lagMs: 2_000 }, on: 'reads', plural: lagging });
        await (lagging === 'configmaps' ? parameters('a', 'service') : useParameters('b'));
        await teams.apply('Gateway', BLOG, gateway.name, { spec: { gatewayClassName: 'next' } });
        await simulation.pass(10_000);
        expect(textAt(await api.get(path), 'metadata', 'uid')).to.equal(uid);
      }),
    );

  it(
    'deletes the Service of a deleted Gateway while another namespace is unreadable',
    scenario(true, async ({ api, simulation }) => {
      const { teams, release } = simulation;
      const gateway = await teams.addGateway(SHOP, release, true);
      await simulation.pass(5_000);
      const query = { fieldSelector: `metadata.name=${serviceNameOf(`${SHOP}/${gateway.name}`)}` };
      const services = async () => (await api.list(pathOf('Service', teams.system), query)).items;
      expect(await services()).to.have.length(1);
      simulation.inject(simulation.slots, { ...FORBIDDEN, namespace: BLOG });
      await simulation.pass(5_000);
      await teams.deleteGateway(gateway);
      await simulation.pass(5_000);
      expect(await services()).to.have.length(0);
    }),
  );

  it(
    'invariant 12: opens no listener in the range of pod ports while Services are stale',
    scenario(false, async ({ simulation, replica, gateway }) => {
      const { teams, release } = simulation;
      simulation.inject(simulation.slots, { effect: { status: 429 }, on: 'reads', plural: 'services' });
      await simulation.pass(100);
      const listeners = [{ name: 'http', port: 25_000, protocol: 'HTTP' }];
      const high = await teams.addGateway(BLOG, release, false);
      await teams.apply('Gateway', BLOG, high.name, { spec: { listeners } });
      const other = await teams.addRoute(SHOP, gateway, 'open');
      await simulation.pass(10_000);
      const ports = () => replica.served.listeners.map(({ port }) => port);
      expect(ports()).not.to.include(25_000);
      expect(accessOf(replica.served, other)).to.equal('open');
      simulation.endFaults();
      await simulation.pass(10_000);
      expect(ports()).to.include(25_000);
    }),
  );

  it(
    'invariant 12: opens only published ports in the range of pod ports before Services were read',
    scenario(true, async ({ simulation }) => {
      const { teams, release } = simulation;
      const high = await teams.addGateway(BLOG, release, false);
      const published = [80, 25_565].map((port) => ({ name: `p${port}`, port, protocol: 'TCP' }));
      await teams.apply('Service', teams.system, release.name, { spec: { ports: published } });
      const listeners = [8080, 25_000, 25_565].map((port) => ({ name: `p${port}`, port, protocol: 'HTTP' }));
      await teams.apply('Gateway', BLOG, high.name, { spec: { listeners } });
      const replica = simulation.start(simulation.slots[1]);
      const list = replica.client.list.bind(replica.client);
      replica.client.list = (path, query, ...rest) =>
        path === pathOf('Service', teams.system) && !query.fieldSelector
          ? Promise.reject(refusal(path, 500, {}))
          : list(path, query, ...rest);
      await simulation.pass(40_000);
      const ports = () => replica.served.listeners.map(({ port }) => port);
      expect(ports()).to.have.members([80, 8080, 25_565]);
      replica.client.list = list;
      await simulation.pass(60_000);
      expect(ports()).to.have.members([80, 8080, 25_000, 25_565]);
    }),
  );

  for (const lacks of ['Gateway', 'class parameters'])
    it(
      `invariant 16: keeps a route's hostname while a new leader cannot read its ${lacks}`,
      scenario(true, async ({ simulation }) => {
        const { teams, release } = simulation;
        const unread = lacks === 'Gateway' ? DATA : teams.system;
        await teams.apply('ConfigMap', teams.system, 'tuned', { data: { addressing: 'shared' } });
        const parametersRef = { group: '', kind: 'ConfigMap', namespace: teams.system, name: 'tuned' };
        await teams.apply('GatewayClass', '', 'tuned', {
          spec: { controllerName: release.controllerName, parametersRef },
        });
        const listeners = [
          { name: 'http', port: 80, protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } },
        ];
        const [ofData, ofBlog] = [
          await teams.addGateway(DATA, release, false),
          await teams.addGateway(BLOG, release, false),
        ];
        await teams.apply('Gateway', DATA, ofData.name, { spec: { gatewayClassName: 'tuned', listeners } });
        await teams.apply('Gateway', BLOG, ofBlog.name, { spec: { listeners } });
        const claim = async (namespace: string, gateway: TeamGateway, host: string) => {
          const route = await teams.addRoute(namespace, gateway, 'open');
          const spec = { hostnames: [host] };
          await teams.apply('HTTPRoute', namespace, route.name, { spec });
          await simulation.pass(5_000);
          return route;
        };
        const routes = [
          await claim(SHOP, ofData, 'shop.example'),
          await claim(BLOG, ofBlog, 'shop.example'),
          await claim(BLOG, ofBlog, 'blog.example'),
        ];
        simulation.inject(simulation.slots, {
          effect: { status: 500 },
          on: 'reads',
          plural: 'httproutes',
          namespace: unread,
        });
        const replica = simulation.restart(simulation.slots[0], 'graceful');
        const access = () => routes.map((route) => accessOf(replica.served, route));
        await simulation.pass(60_000);
        expect([replica.isLeading, ...access()]).to.deep.equal([true, 'closed', 'closed', 'open']);
        simulation.endFaults();
        await simulation.pass(60_000);
        expect(access()).to.deep.equal(['open', 'closed', 'open']);
      }),
    );

  it(
    'does not call a Service missing that it cannot know',
    scenario(false, async ({ api, simulation, gateway }) => {
      await simulation.teams.delete('Service', { namespace: BLOG, name: 'origin' });
      await simulation.pass(100);
      simulation.inject(simulation.slots, { ...FORBIDDEN, plural: 'services' });
      const route = await simulation.teams.addRoute(BLOG, gateway, 'open');
      await simulation.pass(5_000);
      expect(await statusOf(api, 'HTTPRoute', route)).to.contain(
        `Service ${BLOG}/origin is unknown, because its source is unreadable`,
      );
    }),
  );
});
