import { expect } from 'chai';

import type { Overview } from '../../../src/operations/management/api/overview.js';
import type { RouteDetail, RouteSummary } from '../../../src/operations/management/api/routes.js';
import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { mergeOverviews } from '../../../src/tools/cli/plugin/merged-server.js';
import { statusCommand } from '../../../src/tools/cli/status-command.js';
import { HealthSite } from '../../support/health-site.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';
import * as k8s from '../../support/manifests.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const read = async <T>({ mgmt }: TestGateway, path: string): Promise<T> =>
  (await (await fetch(`${mgmt}/trickster/${path}`)).json()) as T;

describe('health, as clients see it', function () {
  this.timeout(120_000);
  const site = new HealthSite();
  let gateway: TestGateway;
  let status = '';
  let overview: Overview;
  let explained = '';

  before(async () => {
    const objects = await site.start('gw');
    gateway = await startGateway({
      objects: ({ http: port }) => [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.gateway('default/gw', [{ name: 'http', protocol: 'HTTP', port }]),
        ...objects,
      ],
    });
    await site.sendTraffic(gateway.ports.http);
    await until(async () =>
      (status = await statusCommand(undefined, gateway)).includes('BAD Service default/dead'),
    );
    overview = await read(gateway, 'overview');
    explained = await explainCommand([`flaky.localhost:${gateway.ports.http}`], gateway);
  });

  after(async () => {
    await gateway.stop();
    site.stop();
  });

  it('reports a backend that fails every second request, and the route whose clients get the errors', () => {
    expect(status)
      .to.match(
        /BAD Service default\/flaky:80\n +47.6% of requests got a server error in the last minute \(10 of 21\)/,
      )
      .and.match(/BAD HTTPRoute default\/flaky .*\n +Its backend Service default\/flaky:80 is unhealthy/)
      .and.include('ok  HTTPRoute default/neighbor');
    expect(explained).to.include('got a server error');
  });

  it('counts failed gRPC calls', () => {
    expect(status)
      .to.match(/BAD Service default\/calls:80\n +50% of requests/)
      .and.include('BAD HTTPRoute default/calls');
  });

  it('does not blame a route for a backend with weight 0', () => {
    expect(status).to.include('BAD HTTPRoute default/dead').and.include('ok  HTTPRoute default/resting');
  });

  it('adds up the errors of replicas', () => {
    const { problems } = mergeOverviews(
      [
        { name: 'a', value: overview },
        { name: 'b', value: overview },
      ],
      [],
    );
    const causes = problems
      .filter(({ subject }) => subject === 'Service/default/calls/80')
      .map(({ cause }) => cause);
    expect(causes).to.deep.equal(['50% of requests got a server error in the last minute (20 of 40).']);
  });

  it('lists the routes of a Gateway without an address, with their hosts and the reason', async () => {
    const id = 'HTTPRoute/default/stranded';
    const listed = (await read<RouteSummary[]>(gateway, 'routes')).filter(({ notServed }) => notServed);
    expect(listed.map((one) => [one.id, one.hosts])).to.deep.equal([[id, ['stranded.localhost']]]);
    expect(listed[0]?.notServed).to.match(/^Gateway default\/lost: .*192\.0\.2\.77/);
    expect((await read<RouteDetail>(gateway, `routes?id=${id}`)).notServed?.reason).to.equal(
      listed[0]?.notServed,
    );
    expect(status).to.match(
      /BAD HTTPRoute default\/stranded .*\n +It is not served, because of Gateway default\/lost/,
    );
  });

  it('does not say that an Ingress without listeners is still served', async () => {
    const rules = [k8s.ingressRule('shop.test', 'web')];
    const withoutPool = await startGateway({
      objects: [
        k8s.ingressClass(),
        k8s.serviceAt('shop/web', 1),
        k8s.ingress('shop/web', { ingressClassName: 'nginx', rules }),
      ],
      config: ingressConfig(),
    });
    try {
      expect(await statusCommand(undefined, withoutPool))
        .to.match(/BAD Ingress shop\/web\n +The Ingress has no address/)
        .and.not.include('still served');
      const [listed] = await read<RouteSummary[]>(withoutPool, 'routes');
      expect(listed).to.deep.include({ hosts: ['shop.test'], notServed: 'The Ingress has no address.' });
    } finally {
      await withoutPool.stop();
    }
  });
});
