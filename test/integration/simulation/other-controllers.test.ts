import { expect } from 'chai';

import { listAt, valueAt } from '../../../src/control-plane/kube/client/json.js';
import * as k8s from '../../support/manifests.js';
import { pathOf } from '../../support/simulation/api-paths.js';
import { scenario, type Stage } from '../../support/simulation/scenario.js';

const SHOP = 'shop-1';
const OTHER = 'example.net/other';

async function assignClasses({ simulation }: Stage, controller: string): Promise<void> {
  await simulation.teams.apply('GatewayClass', '', 'second', { spec: { controllerName: controller } });
  await simulation.teams.apply('IngressClass', '', 'second', {
    metadata: { annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
    spec: { controller },
  });
  await simulation.teams.apply('Gateway', SHOP, 'second', {
    spec: { gatewayClassName: 'second', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] },
  });
  await simulation.pass(5_000);
}

const SPECS = {
  HTTPRoute: (path: string) => ({
    parentRefs: [{ name: 'second' }],
    hostnames: ['route.example'],
    rules: [{ matches: [{ path: { value: path } }], backendRefs: [{ name: 'theirs', port: 80 }] }],
  }),
  Ingress: (path: string) => ({
    tls: [{ hosts: ['secure.example'], secretName: 'theirs' }],
    rules: [k8s.ingressRule('ingress.example', 'theirs', path)],
  }),
};

async function editBackend({ simulation }: Stage, nth: number): Promise<void> {
  const { teams } = simulation;
  await teams.apply('Service', SHOP, 'theirs', { spec: { ports: [{ port: 80, targetPort: nth }] } });
  await teams.apply('EndpointSlice', SHOP, 'theirs', {
    metadata: { labels: { 'kubernetes.io/service-name': 'theirs' } },
    addressType: 'IPv4',
    ports: [{ port: nth }],
    endpoints: [{ addresses: [`198.51.100.${nth}`] }],
  });
  await teams.apply('Secret', SHOP, 'theirs', {
    type: 'kubernetes.io/tls',
    data: { 'tls.crt': btoa(`${nth}`), 'tls.key': '' },
  });
  await simulation.pass(3_000);
}

for (const [kind, specOf] of Object.entries(SPECS))
  describe(`another controller's ${kind}`, () => {
    const path = pathOf(kind, SHOP, 'theirs');
    const edit = async ({ api, simulation }: Stage, nth: number): Promise<void> => {
      await simulation.teams.apply(kind, SHOP, 'theirs', { spec: specOf(`/version-${nth}`) });
      // Unlike an API server, this cluster does not record who has written a status.
      await api.patch(path, { type: 'merge', body: { metadata: { managedFields: [] } } });
      await simulation.pass(3_000);
    };
    const entries = async ({ api }: Stage): Promise<number> =>
      listAt(
        await api.get(path),
        'status',
        ...(kind === 'Ingress' ? ['loadBalancer', 'ingress'] : ['parents']),
      ).length;

    it(
      'causes no pass, except while it is ours or has our status',
      scenario(false, async (stage) => {
        const { api, simulation } = stage;
        await stage.replica.stop('graceful');
        const replica = simulation.start(simulation.slots[0], 'unchecked');
        await assignClasses(stage, OTHER);
        let { passes } = replica;
        for (const nth of [1, 2]) {
          await edit(stage, nth);
          await editBackend(stage, nth);
          // The pass that takes them along must not bring them into use.
          await simulation.teams.moveEndpoint(SHOP);
          await simulation.pass(3_000);
        }
        await edit(stage, 3);
        expect(replica.passes).to.equal(passes + 2);

        await assignClasses(stage, simulation.release.controllerName);
        await editBackend(stage, 3);
        expect(JSON.stringify(replica.served)).to.include('/version-3').and.include('198.51.100.3');
        expect(await entries(stage)).to.equal(1);
        const status = valueAt(await api.get(path), 'status');

        await assignClasses(stage, OTHER);
        expect(JSON.stringify(replica.served)).not.to.include('/version-3');
        expect(await entries(stage)).to.equal(0);
        ({ passes } = replica);
        await edit(stage, 4);
        expect(replica.passes).to.equal(passes);

        await api.replace(`${path}/status`, { ...((await api.get(path)) as object), status });
        await edit(stage, 5);
        expect(await entries(stage)).to.equal(0);
      }),
    );
  });
