import { expect } from 'chai';
import { Pool } from 'undici';

import { adviseCommand } from '../../../src/tools/cli/advise-command.js';
import {
  type AdviceState,
  remedyText,
  type RouteAdvice,
} from '../../../src/operations/management/api/advice.js';
import { type GeneratedRequest, seeded, type Workload, WORKLOADS } from '../../support/advice-workloads.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';
import { describeWithLoopbackRange } from '../../support/loopback.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';

type Name = keyof typeof WORKLOADS;
const NAMES = Object.keys(WORKLOADS) as Name[];
const REQUESTS: Readonly<Record<Name, number>> = {
  campaign: 1500,
  assets: 1500,
  store: 1500,
  careless: 300,
  cart: 300,
  customers: 300,
  board: 300,
  shop: 1500,
  blog: 300,
  traced: 300,
  found: 300,
  moved: 300,
  metrics: 300,
  quiet: 20,
};

function objects(port: number): object[] {
  return [
    k8s.gatewayClass(),
    k8s.addressPool('loopback', ['127.0.0.1', '127.0.0.2']),
    k8s.ingressClass('ours', 'trickstercache.org/gateway-controller'),
    k8s.gateway('shop/edge', [{ name: 'http', hostname: '*.route.test', port, protocol: 'HTTP' }], {
      addresses: [{ value: '127.0.0.2' }],
    }),
    k8s.manifest('Ingress', 'shop/assets', {
      ingressClassName: 'ours',
      rules: [k8s.ingressRule(hostOf('assets'), 'assets')],
    }),
    ...NAMES.filter((name) => name !== 'assets').map((name) =>
      k8s.httpRoute(`shop/${name}`, 'edge', [k8s.ruleTo(name)], { hostnames: [hostOf(name)] }),
    ),
  ];
}

function hostOf(name: Name): string {
  return name === 'assets' ? 'assets.ingress.test' : `${name}.route.test`;
}

/** Sends a workload, and checks that each client gets the response that the backend has for it. */
async function replay(
  { ports }: TestGateway,
  name: Name,
  seed: number,
  change = (request: GeneratedRequest) => request,
): Promise<void> {
  const workload: Workload = WORKLOADS[name];
  const random = seeded(seed);
  const requests = Array.from({ length: REQUESTS[name] }, () => change(workload.request(random))).values();
  const pool = new Pool(`http://127.0.0.${name === 'assets' ? 1 : 2}:${ports.http}`);
  const client = async (): Promise<void> => {
    for (const { path, headers } of requests) {
      const { body } = await pool.request({
        method: 'GET',
        path,
        headers: { ...headers, host: hostOf(name) },
      });
      expect(await body.text()).to.equal(workload.respond({ url: path, headers }).body);
    }
  };
  await Promise.all([client(), client(), client(), client()]).finally(() => pool.close());
}

describeWithLoopbackRange('advise', function () {
  this.timeout(120_000);
  const services = new Map(
    NAMES.map((name) => [
      name,
      new FixtureService(name, [
        (request, response) => {
          const workload: Workload = WORKLOADS[name];
          const { status = 200, headers, body } = workload.respond(request);
          response.writeHead(status, headers).end(body);
        },
      ]),
    ]),
  );
  const gateways: TestGateway[] = [];
  const advice = new Map<string, RouteAdvice>();
  const management = (index: number): string => gateways[index]!.mgmt;
  const state = async (): Promise<AdviceState> =>
    (await (await fetch(`${management(0)}/trickster/advice`)).json()) as AdviceState;

  before(async () => {
    const backends = await Promise.all([...services.values()].map((service) => service.start()));
    const start = async (policies: readonly string[]): Promise<void> => {
      gateways.push(
        await startGateway({
          objects: ({ http }) => [k8s.yamlOf([...objects(http), ...backends]), ...policies].join('---\n'),
          config: ingressConfig({ engine: { workers: 2 } }),
        }),
      );
    };
    await start([]);
    const observation = await fetch(`${management(0)}/trickster/advise?for=1h`);
    expect((await fetch(`${management(0)}/trickster/advise`)).status).to.equal(409);
    for (const name of NAMES) await replay(gateways[0]!, name, 7);
    await observation.body?.cancel();
    await until(async () => (await state()).advice !== undefined, 50, 60_000);
    for (const route of (await state()).advice!.routes) advice.set(route.route.split('/')[2]!, route);
    await start([...advice.values()].flatMap(({ policy }) => policy ?? []));
  });

  after(async () => {
    for (const gateway of gateways) await gateway.stop();
    for (const service of services.values()) service.stop();
  });

  for (const name of ['campaign', 'assets', 'store', 'shop'] as const) {
    it(`predicts the hit ratio of its policy for the ${name} workload within 5 points, and mixes up no clients`, async () => {
      const before = services.get(name)!.requests.length;
      await replay(gateways[1]!, name, 11);
      const hitRatio = 1 - (services.get(name)!.requests.length - before) / REQUESTS[name];
      expect(hitRatio).to.be.above(0.3);
      expect(advice.get(name)?.savings?.hitRatio).to.be.closeTo(hitRatio, 0.05);
    });
  }

  it('says in each policy what happens to requests with cookies', () => {
    const policies = [...advice.values()].flatMap(({ policy }) => policy ?? []);
    expect(policies).to.have.length.above(2);
    for (const policy of policies) expect(policy).to.match(/requestCookies: NeverStore|headers:\s+- cookie/);
  });

  it('names each obstacle with the gain of its remedy', () => {
    const remedies = (name: Name) =>
      advice.get(name)?.obstacles.flatMap(({ remedy, gain = 0 }) => (gain > 0.1 ? [remedy] : []));
    expect(remedies('campaign')).to.deep.equal(['strip.query']);
    expect(remedies('assets')).to.deep.equal([
      'freshness.defaultTTL',
      'bypass.setCookie: Ignore',
      'key.vary: Ignore',
    ]);
    expect(advice.get('store')?.policy).to.contain('NeverStore').and.not.contain('x-api-key');
  });

  for (const name of ['store', 'customers', 'blog', 'metrics'] as const)
    it(`prints a policy for the ${name} workload that gives no client a response that it would not get without the cache`, async () => {
      expect(advice.get(name)).to.have.property('policy');
      const random = seeded(5);
      // Clients that the observation has not seen: some lack a header, some have another value, and some are logged in.
      await replay(gateways[1]!, name, 13, ({ path, headers }) => {
        const kept = Object.entries(headers).filter(() => random() < 0.8);
        const changed = kept.map(([header, value]) => [header, random() < 0.2 ? 'other' : value] as const);
        return {
          path,
          headers: { ...Object.fromEntries(changed), ...(random() < 0.1 && { cookie: 'admin=1' }) },
        };
      });
    });

  it('lists requests with cookies as an obstacle, and predicts the saving of assetTTL', () => {
    const board = advice.get('board');
    expect(board).to.include({ verdict: 'no-gain' }).and.not.have.property('policy');
    expect(board?.obstacles.map((one) => `${one.obstacle}: ${remedyText(one)}`).join('\n')).to.match(
      /^Requests for static files have cookies: .*assetTTL.*\nRequests have cookies.*: not cached$/,
    );
    expect(board?.obstacles[0]?.share).to.be.closeTo(0.7, 0.1);
    expect(board?.assets?.manifests).to.contain('assetTTL: 5m');
    expect(board!.assets!.savedRequests / board!.requests).to.be.closeTo(0.7, 0.1);
  });

  it('predicts no hits if an unknown header gives every request its own key', () => {
    expect(advice.get('traced')).to.include({ verdict: 'no-gain' });
  });

  it('does not suggest ignoring the cookie of a page', () => {
    expect(advice.get('cart')).to.include({ verdict: 'no-gain' }).and.not.have.property('policy');
  });

  it('suggests nothing where responses differ between clients', () => {
    expect(advice.get('careless')).to.include({ verdict: 'unsafe' }).and.not.have.property('policy');
  });

  it('suggests nothing where one client gets a redirect and another gets content', () => {
    for (const name of ['found', 'moved']) {
      expect(advice.get(name)).to.include({ verdict: 'unsafe' }).and.not.have.property('policy');
      expect(advice.get(name)?.summary).to.contain('denies some clients');
    }
  });

  it('recognizes Prometheus, and keeps its tenants apart', () => {
    expect(advice.get('metrics')?.policy).to.contain('provider: prometheus').and.contain('- x-scope-orgid');
  });

  it('reports when there is too little traffic', () => {
    expect(advice.get('quiet')).to.include({ verdict: 'too-little-traffic', requests: 20 });
  });

  it('observes one route for the given time, and reports a policy that is already there', async () => {
    let traffic = Promise.resolve();
    const text = await adviseCommand(
      'shop/campaign',
      { for: '2s', output: 'text', mgmt: management(1) },
      () => {
        traffic = replay(gateways[1]!, 'quiet', 1).then(() => replay(gateways[1]!, 'campaign', 1));
      },
    );
    await traffic;
    expect(text)
      .to.match(/HTTPRoute shop\/campaign: .*\n {2}Already has a cache policy/)
      .and.not.contain('quiet');
  });

  it('refuses a bad duration or route', async () => {
    for (const query of ['for=10', 'for=2d', 'route=nope', 'route=shop/absent'])
      expect((await fetch(`${management(0)}/trickster/advise?${query}`)).status).to.equal(400);
  });
});
