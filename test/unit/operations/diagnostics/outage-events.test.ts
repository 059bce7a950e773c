import { expect } from 'chai';

import { selectionServiceOf } from '../../../../src/control-plane/graph/nodes/backend.js';
import type { PlannedEvent } from '../../../../src/control-plane/planning/events.js';
import { translate } from '../../../../src/control-plane/translation/translate.js';
import { DRY_RUN_CONTROLS } from '../../../../src/controls/dry-run-controls.js';
import {
  FAILURE_LIFETIME_MS,
  type KnownFailure,
} from '../../../../src/operations/diagnostics/backend-failures.js';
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
const withStandby = (pods: Pods): readonly Manifest[] => [
  route('shop/web', {
    backendRefs: [
      { name: 'web', port: 80 },
      { name: 'standby', port: 80, weight: 0 },
    ],
  }),
  k8s.trafficPolicy('shop/web', 'web', { backends: { failover: { standbys: ['standby'] } } }),
  ...service('shop/web', pods),
  ...service('shop/standby', 'ready'),
];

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
  readonly diagnostics: Diagnostics;

  constructor() {
    this.diagnostics = new Diagnostics({
      isStandalone: false,
      served: () => this.served,
      inputProblems: () => [],
      failures: () => this.failures.filter(({ atMs }) => this.clock.now() - atMs < FAILURE_LIFETIME_MS),
      impaired: () => this.impaired,
      responses: () => this.responses,
      tiers: () => [],
      storing: () => [],
      now: () => this.clock.now(),
      controls: DRY_RUN_CONTROLS,
    });
    void new OutageEvents(() => this.diagnostics.outages(), this, this.clock).run(this.ended.signal);
  }

  recordOutage(event: PlannedEvent): boolean {
    return !this.isLimited && this.events.push(event) > 0;
  }

  /** Remembers a failure of the endpoint of the Service `web`. */
  fail(failure: Partial<KnownFailure> = {}): void {
    const backend = this.served!.configuration.upstreams.filter(({ key }) => key.includes('/web/'))[0]!.key;
    const refused = { kind: 'connect', detail: 'refused', isRepeated: true } as const;
    this.failures = [{ backend, endpoint: '10.1.0.1:8080', atMs: this.clock.now(), ...refused, ...failure }];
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
  const ERRORS = 'Warning HighErrorRate HTTPRoute web';
  const WEB = 'Service/shop/web/80';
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
    expect(await leader.serve(site('ready'), 60)).to.deep.equal([]);
  });

  it('give the first pod 30 s even if the scale to zero had no Event yet', async () => {
    await leader.serve(site('ready'), 10);
    expect(await leader.serve(site('none'), 5)).to.deep.equal([]);
    expect(await leader.serve(site('unready'), 30)).to.deep.equal([]);
    expect(await leader.wait(5)).to.deep.equal([DOWN]);
  });

  it('keep the Warning when an unready pod terminates, as on a lost node', async () => {
    expect(await leader.serve(site('unready'), 60)).to.deep.equal([DOWN]);
    for (const pods of ['terminating', 'none', 'unready'] as const)
      expect(await leader.serve(site(pods), 300)).to.deep.equal([]);
    expect(await leader.serve(site('ready'), 60)).to.deep.equal([RESOLVED]);
  });

  it('report a recovery before the scale to zero that follows it', async () => {
    await leader.serve(site('unready'), 60);
    await leader.serve(site('ready'), 10);
    expect(await leader.serve(site('none'), 60)).to.deep.equal([
      RESOLVED,
      'Normal NoEndpoints HTTPRoute web',
    ]);
  });

  describe('of a route with two backends', () => {
    const objects = (web: Pods, api: Pods, weight = 1) => [
      route('shop/web', {
        backendRefs: [
          { name: 'web', port: 80, weight },
          { name: 'api', port: 80 },
        ],
      }),
      ...service('shop/web', web),
      ...service('shop/api', api),
    ];

    it('report a short outage of one while the other is scaled to zero', async () => {
      await leader.serve(objects('none', 'ready'), 60);
      expect(await leader.serve(objects('none', 'unready'), 25)).to.deep.equal([DOWN]);
      expect(leader.events[0]?.message).to.equal('No endpoint of Service shop/api:80 is ready');
      expect(await leader.serve(objects('none', 'ready'), 300)).to.deep.equal([RESOLVED]);
    });

    it('name both, and are resolved when both have recovered', async () => {
      await leader.serve(objects('unready', 'ready'), 60);
      expect(await leader.serve(objects('unready', 'unready'), 10)).to.deep.equal([DOWN]);
      expect(leader.events[0]?.message).to.contain('shop/api:80 and Service shop/web:80');
      expect(await leader.serve(objects('ready', 'unready'), 60)).to.deep.equal([]);
      expect(await leader.serve(objects('ready', 'ready'), 60)).to.deep.equal([RESOLVED]);
    });

    it('end the errors of one when it loses its weight, but not with successes of the other', async () => {
      leader.responses = [responses(WEB, 100, 100)];
      expect(await leader.serve(objects('ready', 'ready'), 60)).to.deep.equal([ERRORS]);
      leader.responses = [responses('Service/shop/api/80', 100, 0)];
      expect(await leader.wait(300)).to.deep.equal([]);
      expect(await leader.serve(objects('ready', 'ready', 0), 5)).to.deep.equal([RESOLVED]);
    });
  });

  describe('that traffic has revealed', () => {
    const FAILING = 'Warning EndpointsFailing HTTPRoute web';
    beforeEach(() => leader.serve(site('ready'), 10));

    for (const backend of [WEB, ''])
      it(`stay open while the errors of "${backend}" only thin out or stop`, async () => {
        leader.responses = [responses(backend, 16, 16)];
        expect(await leader.wait(10)).to.deep.equal([ERRORS]);
        const abandoned = { ...responses(backend, 3, 0), responded: 0, unanswered: 3 };
        for (const later of [[responses(backend, 3, 3)], [responses(backend, 4, 2)], [abandoned], []]) {
          leader.responses = later;
          expect(await leader.wait(300)).to.deep.equal([]);
        }
        leader.responses = [responses(backend, 1, 0)];
        expect(await leader.wait(5)).to.deep.equal([RESOLVED]);
      });

    it('get a new Warning when the errors return after a pause', async () => {
      for (let night = 0; night < 2; night++) {
        leader.responses = [responses(WEB, 16, 16)];
        expect(await leader.wait(60)).to.deep.equal([ERRORS]);
        leader.responses = [];
        expect(await leader.wait(300)).to.deep.equal([]);
      }
    });

    it('need more than one failed request', async () => {
      leader.fail({ kind: 'timeout', isRepeated: false });
      expect(await leader.wait(900)).to.deep.equal([]);
    });

    it('end with a response, but not when the failure expires or the cache responds', async () => {
      leader.fail();
      expect(await leader.wait(900)).to.deep.equal([FAILING]);
      leader.responses = [{ ...responses(WEB, 100, 0), responded: 0 }];
      expect(await leader.wait(60)).to.deep.equal([]);
      leader.responses = [responses(WEB, 1, 0)];
      expect(await leader.wait(5)).to.deep.equal([RESOLVED]);
    });

    it('do not end when the failing endpoint becomes unready', async () => {
      leader.responses = [responses(WEB, 1000, 2)];
      leader.fail();
      expect(await leader.wait(10)).to.deep.equal([FAILING]);
      expect(await leader.serve(site('unready'), 45)).to.deep.equal([DOWN]);
    });

    it('end when a new endpoint replaces the failing one', async () => {
      leader.fail();
      await leader.wait(900);
      const slice = k8s.endpointSlice('shop/web', 'web', [{ port: 8080 }], [{ addresses: ['10.1.0.2'] }]);
      expect(await leader.serve([...site('ready').slice(0, -1), slice], 5)).to.deep.equal([RESOLVED]);
    });

    it('do not end with the time of an ejection', async () => {
      const upstream = leader.served!.configuration.upstreams.at(0)!.key;
      const out = [
        { upstream, endpoint: '10.1.0.1:8080', inFlight: 0, ejections: 1, problem: 'errors', backInMs: 9 },
      ];
      leader.impaired = [{ upstream, endpoints: 1, out, isPanic: true }];
      expect(await leader.wait(10)).to.include(FAILING);
      leader.impaired = [];
      expect(await leader.wait(300)).to.deep.equal([]);
    });

    it('keep a failover open when the failure expires', async () => {
      await leader.serve(withStandby('ready'), 10);
      leader.fail();
      expect(await leader.wait(900)).to.deep.equal(['Warning FailingOver HTTPRoute web']);
      leader.responses = [responses(WEB, 1, 0)];
      expect(await leader.wait(5)).to.deep.equal([RESOLVED]);
    });

    it('include a backend that hangs, until it responds', async () => {
      leader.responses = [{ ...responses(WEB, 10, 0), responded: 0, unanswered: 10 }];
      expect(await leader.wait(10)).to.deep.equal([FAILING]);
      leader.responses = [];
      expect(await leader.wait(300)).to.deep.equal([]);
      leader.responses = [responses(WEB, 1, 0)];
      expect(await leader.wait(5)).to.deep.equal([RESOLVED]);
    });

    it('exclude the failures of the last pod of a scale to zero', async () => {
      const last = [
        { addresses: ['10.1.0.1'], conditions: { ready: false, serving: true, terminating: true } },
      ];
      const slice = k8s.endpointSlice('shop/web', 'web', [{ port: 8080 }], last);
      leader.fail();
      expect(await leader.serve([...site('ready').slice(0, -1), slice], 60)).to.deep.equal([]);
    });
  });

  describe('of an authentication service', () => {
    const backendRef = { name: 'auth', port: 80 };
    const authentication = { service: { backendRef } };
    const filters = [{ type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', backendRef, http: {} } }];
    const cases = {
      'an ExternalAuth filter': [route('shop/web', { ...k8s.ruleTo('web'), filters })],
      'a policy': [route('shop/web'), k8s.trafficPolicy('shop/login', 'web', { authentication })],
    };

    for (const [name, objects] of Object.entries(cases))
      it(`reach the route of ${name}`, async () => {
        const all = (pods: Pods) => [
          ...objects,
          route('shop/open'),
          ...service('shop/web', 'ready'),
          ...service('shop/auth', pods),
        ];
        await leader.serve(all('ready'), 10);
        expect(await leader.serve(all('unready'), 10)).to.deep.equal([DOWN]);
        expect(leader.events[0]?.message).to.equal('No endpoint of Service shop/auth:80 is ready');
        expect(await leader.serve(all('ready'), 60)).to.deep.equal([RESOLVED]);
      });

    it('do not name the Service of a Gateway in another namespace', async () => {
      const target = { group: 'gateway.networking.k8s.io', kind: 'Gateway', name: 'edge' };
      const policy = k8s.trafficPolicy('infra/login', target, { authentication });
      await leader.serve([...site('ready'), policy, ...service('infra/auth', 'unready')], 60);
      expect(leader.events.map(({ message }) => message)).to.deep.equal([
        'No endpoint of a backend in another namespace is ready',
      ]);
    });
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
      await leader.serve(withStandby('ready'), 10);
      expect(await leader.serve(withStandby(pods), 60)).to.deep.equal([`${type} FailingOver HTTPRoute web`]);
      expect(await leader.serve(withStandby('ready'), 60)).to.deep.equal(
        type === 'Warning' ? [RESOLVED] : [],
      );
    });

  it('report a high share of errors once, although its counts change', async () => {
    leader.responses = [responses('Service/shop/web/80', 1000, 50)];
    expect(await leader.serve(site('ready'), 60)).to.deep.equal([]);
    leader.responses = [responses('Service/shop/web/80', 1000, 60)];
    expect(await leader.wait(10)).to.deep.equal(['Warning HighErrorRate HTTPRoute web']);
    leader.responses = [responses('Service/shop/web/80', 1000, 900)];
    expect(await leader.wait(60)).to.deep.equal([]);
    leader.responses = [responses(WEB, 1000, 10)];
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
      expect(message).to.equal('All endpoints of Service shop/web:80 are failing or not responding');
    leader.impaired = [];
    expect(await leader.wait(60)).to.have.members([RESOLVED, 'Normal Resolved Service web']);
  });

  it('report a TCPRoute whose only endpoint refuses connections, until a connection succeeds', async () => {
    const tcp = k8s.manifest('TCPRoute', 'shop/db', { parentRefs: [EDGE], rules: [k8s.ruleTo('web')] });
    await leader.serve([tcp, ...service('shop/web', 'ready')], 10);
    leader.fail();
    expect(await leader.wait(10)).to.deep.equal(['Warning EndpointsFailing TCPRoute db']);
    leader.failures = [];
    expect(await leader.wait(60)).to.deep.equal(['Normal Resolved TCPRoute db']);
    leader.fail();
    expect(await leader.wait(900)).to.deep.equal(['Warning EndpointsFailing TCPRoute db']);
  });

  it('do not name the backend of an Ingress that is in another namespace', async () => {
    const ingress = k8s.ingress('shop/web', { rules: [k8s.ingressRule('a.test', 'web')] });
    leader.responses = [{ ...responses('Service/infra/fallback/80', 100, 100), route: 'Ingress/shop/web' }];
    await leader.serve([k8s.ingressClass(), ingress, ...service('shop/web', 'ready')], 60);
    expect(leader.events.map(({ message }) => message)).to.deep.equal([
      'A high share of the requests for a backend in another namespace got a server error in the last minute',
    ]);
  });

  it('report a recovery whose successes have left the window before it settles', async () => {
    leader.responses = [responses(WEB, 20, 20)];
    expect(await leader.serve(site('ready'), 60)).to.deep.equal([ERRORS]);
    leader.responses = [responses(WEB, 20, 0)];
    await leader.wait(10);
    leader.responses = [];
    expect(await leader.wait(40)).to.deep.equal([RESOLVED]);
  });

  it('report no recovery while the route names a Service that was deleted', async () => {
    expect(await leader.serve(site('unready'), 60)).to.deep.equal([DOWN]);
    expect(await leader.serve([route('shop/web')], 120)).to.deep.equal([]);
    expect(await leader.serve(site('ready'), 60)).to.deep.equal([RESOLVED]);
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
