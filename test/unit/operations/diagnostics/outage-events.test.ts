import { expect } from 'chai';

import { selectionServiceOf } from '../../../../src/control-plane/graph/nodes/backend.js';
import type { PlannedEvent } from '../../../../src/control-plane/planning/events.js';
import { translate } from '../../../../src/control-plane/translation/translate.js';
import { DRY_RUN_CONTROLS } from '../../../../src/controls/dry-run-controls.js';
import type { KnownFailure } from '../../../../src/operations/diagnostics/backend-failures.js';
import { Diagnostics, type Served } from '../../../../src/operations/diagnostics/diagnostics.js';
import type { PairResponses } from '../../../../src/operations/diagnostics/error-shares.js';
import { OutageEvents } from '../../../../src/operations/diagnostics/outage-events.js';
import type { UpstreamHealth } from '../../../../src/shared/ir/endpoint-health.js';
import * as k8s from '../../../support/manifests.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

type Manifest = Record<string, unknown>;

const PODS = {
  ready: [{ addresses: ['10.1.0.1'] }],
  unready: [{ addresses: ['10.1.0.1'], conditions: { ready: false, serving: false } }],
  terminating: [{ addresses: ['10.1.0.1'], conditions: { ready: false, serving: false, terminating: true } }],
  none: [],
};
type Pods = keyof typeof PODS;

const allowedRoutes = { namespaces: { from: 'All' } };
const EDGE = { namespace: 'infra', name: 'edge' };
const GATEWAY = [
  k8s.gatewayClass(),
  k8s.gateway('infra/edge', [
    { name: 'http', protocol: 'HTTP', port: 80, allowedRoutes },
    { name: 'tls', protocol: 'TLS', port: 443, tls: { mode: 'Passthrough' }, allowedRoutes },
    { name: 'tcp', protocol: 'TCP', port: 5432, allowedRoutes },
    { name: 'udp', protocol: 'UDP', port: 5353, allowedRoutes },
  ]),
];

function service(id: string, pods: Pods, protocol = 'TCP'): readonly Manifest[] {
  const name = id.split('/')[1]!;
  return [
    k8s.manifest('Service', id, { selector: { app: name }, ports: [{ port: 80, protocol }] }),
    k8s.endpointSlice(id, name, [{ port: 8080, protocol }], PODS[pods]),
  ];
}

const route = (id: string, rule = k8s.ruleTo('web')): Manifest =>
  k8s.httpRoute(id, EDGE, [rule], { hostnames: [`${id.replace('/', '.')}.test`] });
const site = (pods: Pods): readonly Manifest[] => [route('shop/web'), ...service('shop/web', pods)];

const responses = (backend: string, requests: number, serverErrors: number): PairResponses => ({
  ...{ route: 'HTTPRoute/shop/web', backend, requests, serverErrors },
  ...{ responded: requests, unanswered: 0, ownErrors: 0 },
});

/** The leader's diagnostics of translated objects, with the Events that it has recorded. */
class Leader {
  readonly clock = new ManualClock();
  readonly ended = new AbortController();
  events: PlannedEvent[] = [];
  isRecording = true;
  isLimited = false;
  backlog = 0;
  responses: readonly PairResponses[] = [];
  failures: readonly KnownFailure[] = [];
  impaired: readonly UpstreamHealth[] = [];
  served: Served | undefined;

  constructor() {
    const diagnostics = new Diagnostics({
      isStandalone: false,
      served: () => this.served,
      inputProblems: () => [],
      failures: () => this.failures,
      impaired: () => this.impaired,
      responses: () => this.responses,
      tiers: () => [],
      storing: () => [],
      now: () => this.clock.now(),
      controls: DRY_RUN_CONTROLS,
    });
    void new OutageEvents(() => diagnostics.outages(), this, this.clock).run(this.ended.signal);
  }

  recordOutage(event: PlannedEvent): boolean {
    return !this.isLimited && this.events.push(event) > 0;
  }

  /** Serves the objects for a time, and returns the Events of that time. */
  serve(objects: readonly Manifest[], seconds: number): Promise<readonly string[]> {
    const cluster = clusterFrom([...GATEWAY, ...objects].map((one) => objectFrom(one)));
    this.served = { ...translate(testSettings(), fakeLibraries(), testInput(cluster)), cluster };
    return this.wait(seconds);
  }

  async wait(seconds: number): Promise<readonly string[]> {
    this.events = [];
    await this.clock.advance(seconds * 1000);
    return this.events.map(({ type, reason, object }) => `${type} ${reason} ${object.kind} ${object.name}`);
  }
}

describe('the Events of outages', () => {
  const DOWN = 'Warning NoEndpoints HTTPRoute web';
  const RESOLVED = 'Normal Resolved HTTPRoute web';
  let leader: Leader;

  beforeEach(() => (leader = new Leader()));
  afterEach(() => {
    leader.ended.abort();
  });

  it('report the loss of the last endpoint within 10 s, once, and the recovery after 30 s', async () => {
    expect(await leader.serve(site('ready'), 10)).to.deep.equal([]);
    expect(await leader.serve(site('unready'), 10)).to.deep.equal([DOWN]);
    expect(leader.events[0]?.message).to.equal('No endpoint of Service shop/web:80 is ready');
    expect(await leader.wait(300)).to.deep.equal([]);
    expect(await leader.serve(site('ready'), 30)).to.deep.equal([]);
    expect(await leader.wait(300)).to.deep.equal([RESOLVED]);
    expect(leader.events[0]?.message).to.equal('NoEndpoints is resolved');
  });

  it('cover Ingresses and every kind of route', async () => {
    const rules = (name: string) => [k8s.ruleTo(name)];
    const objects = (pods: Pods) => [
      ...site(pods),
      ...service('shop/dns', pods, 'UDP'),
      k8s.ingressClass(),
      k8s.ingress('shop/web', { rules: ['a.test', 'b.test'].map((host) => k8s.ingressRule(host, 'web')) }),
      ...['GRPCRoute', 'TLSRoute'].map((kind) =>
        k8s.manifest(kind, 'shop/web', { parentRefs: [EDGE], hostnames: ['c.test'], rules: rules('web') }),
      ),
      k8s.manifest('TCPRoute', 'shop/web', { parentRefs: [EDGE], rules: rules('web') }),
      k8s.manifest('UDPRoute', 'shop/web', { parentRefs: [EDGE], rules: rules('dns') }),
    ];
    await leader.serve(objects('ready'), 10);
    expect(await leader.serve(objects('unready'), 10)).to.have.members(
      ['Ingress', 'HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'].map(
        (kind) => `Warning NoEndpoints ${kind} web`,
      ),
    );
  });

  it('ignore what only one check sees', async () => {
    await leader.serve(site('ready'), 10);
    expect(await leader.serve(site('unready'), 5)).to.deep.equal([]);
    expect(await leader.serve(site('ready'), 300)).to.deep.equal([]);
  });

  it('give the pods of a new route 30 s to start', async () => {
    await leader.serve([], 10);
    expect(await leader.serve(site('unready'), 30)).to.deep.equal([]);
    expect(await leader.wait(5)).to.deep.equal([DOWN]);
  });

  it('include no Warning for a scale to zero and back', async () => {
    await leader.serve(site('ready'), 10);
    expect(await leader.serve(site('terminating'), 10)).to.deep.equal(['Normal NoEndpoints HTTPRoute web']);
    expect(leader.events[0]?.message).to.contain('scaled to zero');
    expect(await leader.serve(site('none'), 300)).to.deep.equal([]);
    expect(await leader.serve(site('unready'), 30)).to.deep.equal([]);
    expect(await leader.serve(site('ready'), 60)).to.deep.equal([RESOLVED]);
  });

  it('warn if the first pod after a scale from zero stays unready', async () => {
    await leader.serve(site('none'), 60);
    expect(await leader.serve(site('unready'), 35)).to.deep.equal([DOWN]);
  });

  it('recognize an XBackend that is scaled to zero', async () => {
    const backend = k8s.manifest('XBackend gateway.networking.x-k8s.io/v1alpha1', 'shop/pods', {
      type: 'EndpointSelector',
      endpointSelector: { matchLabels: { app: 'web' } },
      port: { number: 80 },
    });
    const backendRefs = [{ group: 'gateway.networking.x-k8s.io', kind: 'XBackend', name: 'pods' }];
    const pods = service(`shop/${selectionServiceOf(objectFrom(backend) as never)}`, 'none');
    expect(await leader.serve([backend, route('shop/web', { backendRefs }), ...pods], 60)).to.deep.equal([
      'Normal NoEndpoints HTTPRoute web',
    ]);
  });

  it('warn of a Service without a selector and endpoints, which nothing has scaled', async () => {
    expect(await leader.serve([route('shop/web'), k8s.service('shop/web')], 60)).to.deep.equal([DOWN]);
  });

  it('report a backend that flaps as one outage', async () => {
    await leader.serve(site('ready'), 10);
    const events: string[] = [];
    for (let round = 0; round < 20; round++)
      events.push(...(await leader.serve(site('unready'), 10)), ...(await leader.serve(site('ready'), 20)));
    expect(events).to.deep.equal([DOWN]);
  });

  for (const [pods, type] of [
    ['unready', 'Warning'],
    ['none', 'Normal'],
  ] as const)
    it(`report a failover as ${type} if the pods are "${pods}", and no missing endpoint`, async () => {
      const backendRefs = [
        { name: 'web', port: 80 },
        { name: 'standby', port: 80, weight: 0 },
      ];
      const objects = (state: Pods) => [
        route('shop/web', { backendRefs }),
        k8s.trafficPolicy('shop/web', 'web', { backends: { failover: { standbys: ['standby'] } } }),
        ...service('shop/web', state),
        ...service('shop/standby', 'ready'),
      ];
      await leader.serve(objects('ready'), 10);
      expect(await leader.serve(objects(pods), 60)).to.deep.equal([`${type} FailingOver HTTPRoute web`]);
      expect(await leader.serve(objects('ready'), 60)).to.deep.equal([RESOLVED]);
    });

  it('report a high share of errors once, although its counts change', async () => {
    leader.responses = [responses('Service/shop/web/80', 1000, 50)];
    expect(await leader.serve(site('ready'), 60)).to.deep.equal([]);
    leader.responses = [responses('Service/shop/web/80', 1000, 60)];
    expect(await leader.wait(10)).to.deep.equal(['Warning HighErrorRate HTTPRoute web']);
    leader.responses = [responses('Service/shop/web/80', 1000, 900)];
    expect(await leader.wait(60)).to.deep.equal([]);
    leader.responses = [];
    expect(await leader.wait(60)).to.deep.equal([RESOLVED]);
  });

  it('warn of the errors that clients get from a route without pods', async () => {
    leader.responses = [responses('', 100, 100)];
    expect(await leader.serve(site('none'), 60)).to.have.members([
      'Normal NoEndpoints HTTPRoute web',
      'Warning HighErrorRate HTTPRoute web',
    ]);
  });

  it('report failing health checks on the route and on the Service', async () => {
    await leader.serve(site('ready'), 10);
    const upstream = leader.served!.configuration.upstreams.at(0)!.key;
    const out = [{ upstream, endpoint: '10.1.0.1:8080', inFlight: 0, ejections: 0, problem: 'status 503' }];
    leader.impaired = [{ upstream, endpoints: 1, out, isPanic: true }];
    expect(await leader.wait(10)).to.have.members([
      'Warning EndpointsFailing HTTPRoute web',
      'Warning EndpointsFailing Service web',
    ]);
    for (const { message } of leader.events)
      expect(message).to.equal('All endpoints of Service shop/web:80 are failing');
  });

  it('report a TCPRoute whose only endpoint refuses connections', async () => {
    const tcp = k8s.manifest('TCPRoute', 'shop/db', { parentRefs: [EDGE], rules: [k8s.ruleTo('web')] });
    await leader.serve([tcp, ...service('shop/web', 'ready')], 10);
    const backend = leader.served!.configuration.upstreams.at(0)!.key;
    const atMs = leader.clock.now();
    leader.failures = [{ backend, endpoint: '10.1.0.1:8080', kind: 'connect', detail: 'refused', atMs }];
    expect(await leader.wait(10)).to.deep.equal(['Warning EndpointsFailing TCPRoute db']);
  });

  it('do not name the backend of an Ingress that is in another namespace', async () => {
    const ingress = k8s.ingress('shop/web', { rules: [k8s.ingressRule('a.test', 'web')] });
    leader.responses = [{ ...responses('Service/infra/fallback/80', 100, 100), route: 'Ingress/shop/web' }];
    await leader.serve([k8s.ingressClass(), ingress, ...service('shop/web', 'ready')], 60);
    expect(leader.events.map(({ message }) => message)).to.deep.equal([
      'A high share of the requests for a backend in another namespace got a server error in the last minute',
    ]);
  });

  it('report no recovery of a route that is no longer served', async () => {
    expect(await leader.serve(site('unready'), 60)).to.deep.equal([DOWN]);
    const detached = k8s.httpRoute('shop/web', 'absent', [k8s.ruleTo('web')]);
    expect(await leader.serve([detached, ...service('shop/web', 'unready')], 300)).to.deep.equal([]);
  });

  it('report no recovery from an outage of an earlier term', async () => {
    expect(await leader.serve(site('unready'), 60)).to.deep.equal([DOWN]);
    leader.isRecording = false;
    expect(await leader.serve(site('ready'), 10)).to.deep.equal([]);
    leader.isRecording = true;
    expect(await leader.wait(300)).to.deep.equal([]);
  });

  it('are recorded late if they exceed the limit of their object', async () => {
    leader.isLimited = true;
    expect(await leader.serve(site('unready'), 60)).to.deep.equal([]);
    leader.isLimited = false;
    expect(await leader.wait(5)).to.deep.equal([DOWN]);
    leader.isLimited = true;
    expect(await leader.serve(site('ready'), 60)).to.deep.equal([]);
    leader.isLimited = false;
    expect(await leader.wait(5)).to.deep.equal([RESOLVED]);
  });

  it('are at most 50 in 5 s when 2,500 routes fail, and reach a small namespace at once [extended]', async () => {
    const objects = (pods: Pods) => [
      ...Array.from({ length: 2499 }, (_, index) => route(`big/route-${index}`)),
      ...service('big/web', pods),
      ...site(pods),
    ];
    await leader.serve(objects('ready'), 10);
    const first = await leader.serve(objects('unready'), 10);
    expect(first).to.have.length(50).and.to.include(DOWN);
    leader.backlog = 40;
    const slowed = await leader.wait(5);
    expect(slowed).to.have.length(10);
    leader.backlog = 0;
    const all = [...first, ...slowed, ...(await leader.wait(250))];
    expect([all.length, new Set(all).size]).to.deep.equal([2500, 2500]);
    expect(await leader.serve(objects('ready'), 35)).to.have.length(50);
  });
});
