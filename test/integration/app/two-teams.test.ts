/** Two generated teams share a Gateway and a hostname. Everything that a team writes or requests has its name in it. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import type { TricksterQuery } from '../../../src/control-plane/apis/infra/trickster-query.js';
import type { Advice } from '../../../src/operations/management/api/advice.js';
import type { CacheReport } from '../../../src/operations/management/api/cache.js';
import type { Detection } from '../../../src/operations/management/api/detections.js';
import type { TailBatch } from '../../../src/operations/management/api/tail.js';
import type { ReplicaTop } from '../../../src/operations/management/api/top.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { diffAsTeam } from '../../support/namespace-diff.js';
import { Dice } from '../../support/seeded-random.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const HOST = 'shared.test';
const GROUP = 'gateway.networking.k8s.io';
const FIRST_SEED = Number(process.env['STRESS_SEED'] ?? '1');
const SEEDS = Number(process.env['TEAM_SEEDS'] ?? '6');

interface Team {
  readonly name: string;
  readonly namespace: string;
  /** The ports of its working and its failing endpoint. */
  readonly ports: readonly [number, number];
}

/** What a team adds to its routes, by chance. Each one makes the gateway say something about the team. */
function extrasOf({ name, namespace }: Team, other: Team, parent: object): readonly (readonly object[])[] {
  const id = (suffix: string) => `${namespace}/${name}-${suffix}`;
  const route = (suffix: string, rule: object, path = `/${name}/${suffix}`) =>
    k8s.httpRoute(id(suffix), parent, [{ matches: [{ path: { value: path } }], ...rule }], {
      hostnames: [HOST],
    });
  const from = [{ group: GROUP, kind: 'HTTPRoute', namespace: other.namespace }];
  const foreign = (service: string) => ({
    backendRefs: [{ namespace: other.namespace, name: service, port: 80 }],
  });
  const listener = { name, protocol: 'HTTP', hostname: 'contested.test' };
  return [
    // The nearest name is that of the other team's Service.
    [
      route('typo', k8s.ruleTo('orders')),
      k8s.serviceAt(`${namespace}/${name === 'alpha' ? 'unused' : 'orders'}`, 1),
    ],
    [route('borrowed', foreign('common')), route('borrowed-down', foreign('common-down'))],
    [k8s.manifest('ReferenceGrant', id('grant'), { from, to: [{ group: '', kind: 'Service' }] })],
    [
      k8s.manifest('ReferenceGrant', id('narrow'), {
        from,
        to: [{ group: '', kind: 'Service', name: `${name}-x` }],
      }),
    ],
    [route('contested', k8s.ruleTo(`${name}-web`), '/contested')],
    [route('catch-all', k8s.ruleTo(`${name}-web`), '/')],
    [k8s.trafficPolicy(id('broken'), `${name}-down`, { ipACL: { allowFrom: [{ name: `${name}-list` }] } })],
    [
      k8s.manifest('XBackendTrafficPolicy gateway.networking.x-k8s.io/v1alpha1', id('retries'), {
        targetRefs: [{ group: '', kind: 'Service', name: 'common' }],
        retryConstraint: { budget: { percent: 10 } },
      }),
    ],
    [k8s.manifest('ListenerSet', id('set'), { parentRef: parent, listeners: [{ ...listener, port: 1 }] })],
  ];
}

function objectsOf(team: Team, other: Team, parent: object, dice: Dice): readonly object[] {
  const { name, namespace, ports } = team;
  const id = (suffix: string) => `${namespace}/${name}-${suffix}`;
  const route = (suffix: string, matches: readonly object[]) =>
    k8s.httpRoute(id(suffix), parent, [{ name, matches, ...k8s.ruleTo(`${name}-${suffix}`) }], {
      hostnames: [HOST],
    });
  // Both teams cache the same URL, and a header selects the team.
  const sameUrl = { path: { value: '/same' }, headers: [{ name: `x-${name}`, value: '1' }] };
  return [
    // The history begins when the namespace was created.
    k8s.manifest('Namespace', namespace, undefined, { creationTimestamp: '2020-01-01T00:00:00Z' }),
    route('web', [{ path: { value: `/${name}/web` } }, sameUrl]),
    route('plain', [{ path: { value: `/${name}/plain` } }]),
    route('down', [{ path: { value: `/${name}/down` } }]),
    ...[id('web'), id('plain'), `${namespace}/common`].map((service) => k8s.serviceAt(service, ports[0])),
    ...[id('down'), `${namespace}/common-down`].map((service) => k8s.serviceAt(service, ports[1])),
    k8s.cachePolicy(id('cache'), `${name}-web`, {
      handler: 'proxycache',
      bypass: { requestCookies: 'Allow' },
    }),
    k8s.trafficPolicy(id('trial'), `${name}-plain`, { ipACL: { deny: ['127.0.0.1'], mode: 'detect' } }),
    ...extrasOf(team, other, parent).flatMap((objects) => (dice.chance(60) ? objects : [])),
  ];
}

function gatewayOf(
  { name, namespace }: Pick<Team, 'name' | 'namespace'>,
  port: number,
  dice: Dice,
): readonly object[] {
  const all = { namespaces: { from: 'All' } };
  const target = { group: GROUP, kind: 'Gateway', name: 'edge' };
  const rules = dice.pick<object>(
    { ipACL: { deny: ['198.51.100.7'] } },
    { ipACL: { deny: ['127.0.0.1'], mode: 'detect' } },
    { rateLimits: [{ limit: 100_000, window: '1m' }] },
  );
  return [
    k8s.gateway(`${namespace}/edge`, [{ name: 'http', protocol: 'HTTP', port, allowedRoutes: all }], {
      allowedListeners: all,
    }),
    k8s.trafficPolicy(`${namespace}/${name}-everyone`, target, rules),
  ];
}

describe('two teams on one Gateway and one hostname', function () {
  this.timeout(120_000);
  const origins: Server[] = [];
  const ports = new Map<string, readonly [number, number]>();
  let gateway: TestGateway;
  let ended = new AbortController();

  before(async () => {
    for (const name of ['alpha', 'omega']) {
      const origin = createServer(({ url = '' }, response) =>
        response
          .writeHead(200, {
            'cache-control': url.includes('private') ? 'private' : 'max-age=600',
            'cache-tag': name,
          })
          .end(name),
      );
      await once(origin.listen(0, '127.0.0.1'), 'listening');
      origins.push(origin);
      ports.set(name, [(origin.address() as AddressInfo).port, await freePort()]);
    }
    gateway = await startGateway({
      objects: ({ http }) => [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.gateway('a/b', [{ name: 'http', protocol: 'HTTP', port: http }]),
      ],
      config: { kubernetes: { defaults: { cross_namespace_paths: true } } },
    });
  });

  afterEach(() => {
    ended.abort();
    ended = new AbortController();
  });

  after(async () => {
    await gateway.stop();
    for (const origin of origins) origin.close().closeAllConnections();
  });

  /** Returns a function that collects the bodies which the replica would write into the status. */
  async function open({ namespace }: Team, command: TricksterQuery['spec']['command'], parameters = {}) {
    const spec = { command, parameters: new URLSearchParams(parameters).toString(), ttlSeconds: 60 };
    const next = await gateway.responder.start(
      { metadata: { namespace }, spec } as TricksterQuery,
      ended.signal,
    );
    const bodies: string[] = [];
    return (): readonly string[] => {
      const response = next!(256 * 1024);
      if (response) bodies.push(response.body);
      return bodies;
    };
  }

  const ask = async (...request: Parameters<typeof open>) => (await open(...request))()[0]!;
  const urlOf = (path: string) => `http://${HOST}:${gateway.ports.http}${path}`;
  const pathsOf = ({ name }: Team) => [
    ...['web/a?key=secret', 'web/private', 'plain', 'down', 'typo', 'borrowed', 'borrowed-down'].map(
      (end) => `/${name}/${end}`,
    ),
    '/same',
  ];

  async function serve(seed: number, more: (teams: readonly Team[]) => readonly object[] = () => []) {
    const dice = new Dice(seed);
    const teamOf = (name: string): Team => ({ name, namespace: `${name}-${seed}`, ports: ports.get(name)! });
    const [alpha, omega] = [teamOf('alpha'), teamOf('omega')];
    const owner = [{ name: 'platform', namespace: 'infra' }, alpha, omega][seed % 3]!;
    const parent = { namespace: owner.namespace, name: 'edge' };
    const live = [
      k8s.gatewayClass(),
      k8s.addressPool(),
      ...gatewayOf(owner, gateway.ports.http, dice),
      ...objectsOf(alpha, omega, parent, dice),
      ...objectsOf(omega, alpha, parent, dice),
      ...more([alpha, omega]),
    ];
    await gateway.edit(live);
    return { alpha, omega, dice, live };
  }

  async function send(team: Team, rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round++)
      for (const path of pathsOf(team).filter((one) => served.has(`${team.name} ${one}`)))
        await sendRequest(gateway.ports.http, {
          host: `${HOST}:${gateway.ports.http}`,
          path,
          headers: { [`x-${team.name}`]: '1' },
        });
  }

  /** The paths that the teams' routes serve, according to the operators' `explain`. */
  const served = new Set<string>();

  async function findServed(team: Team): Promise<number> {
    let count = 0;
    for (const path of pathsOf(team)) {
      const query = new URLSearchParams({ url: urlOf(path), header: `x-${team.name}:1` });
      const { body } = await sendRequest(gateway.ports.mgmt, {
        path: `/trickster/explain?${query.toString()}`,
      });
      const isOwn = new RegExp(`"routeId": "HTTPRoute/${team.namespace}/`).test(body);
      served[isOwn ? 'add' : 'delete'](`${team.name} ${path}`);
      count += Number(isOwn);
    }
    return count;
  }

  async function reportsOf(team: Team, other: Team): Promise<readonly string[]> {
    const reports = [await ask(team, 'status'), await ask(team, 'cache', { most: '1000' })];
    reports.push(await ask(team, 'detections'));
    for (const path of [...pathsOf(team), ...pathsOf(other), '/contested', '/none']) {
      const url = urlOf(path);
      reports.push(
        await ask(team, 'cache', { url }),
        await ask(team, 'explain', { url, client: '127.0.0.1' }),
      );
      reports.push(await ask(team, 'explain', { url, header: `x-${other.name}:1` }));
    }
    // An explanation repeats the request that the user has typed.
    return reports.map((report) => report.replace(/"request": {[^}]*},/, ''));
  }

  async function detectionsOf(team: Team, suffix: string): Promise<Detection | undefined> {
    const all = JSON.parse(await ask(team, 'detections')) as readonly Detection[];
    return all.find(({ policy }) => policy.endsWith(`-${suffix}`));
  }

  /** A team may see the names that it wrote into its own references. */
  function expectNothingOf(other: Team, reports: readonly string[]): void {
    const written = new RegExp(`${other.namespace}(/(edge|common(-down)?)\\b|(?=[",. ]))`, 'g');
    // The team's own conditions and Events name the winner of a conflict.
    const conflict =
      /(duplicates one of the older HTTPRoute|is already used by listener \w+ of ListenerSet) [\w/-]+/g;
    for (const report of reports.map((one) => one.replaceAll(conflict, ''))) {
      const [leak] = new RegExp(`.{0,200}${other.name}.{0,80}`).exec(report.replaceAll(written, '')) ?? [];
      expect(leak, leak).to.equal(undefined);
      expect(report).not.to.match(new RegExp(`:(${other.ports.join('|')})\\b|secret`));
    }
  }

  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++)
    it(`shows neither team a name, path, address or count of the other (seed ${seed})`, async () => {
      const { alpha, omega, dice, live } = await serve(seed);
      const sides = [];
      for (const [team, other] of [
        [alpha, omega],
        [omega, alpha],
      ] as const)
        sides.push({
          team,
          other,
          rounds: 2 + dice.roll(4),
          paths: await findServed(team),
          tail: await open(team, 'tail'),
        });
      // The workers have the filters of the tails once they have responded to a later call.
      await ask(alpha, 'cache');
      for (const { team, rounds } of sides) await send(team, rounds);
      for (const { team, other, rounds, paths, tail } of sides) {
        const last = () => JSON.parse(tail().at(-1)!) as TailBatch;
        await until(() => last().matched >= rounds * paths);
        expect(last().matched).to.equal(rounds * paths);
        expect(tail().join())
          .to.contain(`/${team.name}/web/a?key=…`)
          .and.to.contain(`127.0.0.1:${team.ports[0]}`);
        await until(async () => (await detectionsOf(team, 'trial'))?.detected === rounds);
        const reports = await reportsOf(team, other);
        expect(reports[0]).to.contain(`${team.name}-web`);
        expect(reports.join()).to.contain(`"address": "127.0.0.1:${team.ports[0]}"`);
        const past = [await ask(team, 'history'), await ask(team, 'top')] as const;
        expect(past[0]).to.contain(`"path":"/${team.name}/down"`);
        const [{ pairs }] = JSON.parse(past[1]) as [ReplicaTop];
        expect(pairs.reduce((sum, { requests }) => sum + requests, 0)).to.equal(rounds * paths);
        expectNothingOf(other, [...reports, ...tail(), ...past]);
        const files = [k8s.service(`${team.name}-web`, [{ port: 81 }])];
        const { response, findings, inconclusive } = await diffAsTeam(gateway, team.namespace, {
          live,
          files,
        });
        expect(findings.map(({ kind }) => kind)).to.include('unreachable');
        expect(inconclusive.map(({ subject }) => subject).join()).to.contain(HOST);
        expectNothingOf(other, [response, JSON.stringify([findings, inconclusive])]);
        const { total, routes, misses, tiers } = JSON.parse(reports[1]!) as CacheReport;
        // `saved` counts all namespaces.
        expect(reports[1]).not.to.contain('"saved"');
        expect([total.objects, total.hits, tiers]).to.deep.equal([2, 2 * (rounds - 1), []]);
        expect(routes.map(({ requests }) => requests)).to.deep.equal([3 * rounds]);
        expect(misses.reduce((sum, { requests }) => sum + requests, 0)).to.be.within(1, rounds + 2);
        const { stored } = JSON.parse(await ask(team, 'cache', { url: urlOf('/same') })) as {
          stored: object[];
        };
        expect(stored).to.have.length(1);
        expect(await ask(team, 'cache', { url: urlOf(`/${other.name}/web/private`) })).to.equal(
          await ask(team, 'cache', { url: urlOf('/never-requested') }),
        );
      }
    });

  it("shows a Gateway's owner only the detections on its own routes, and the other team none", async () => {
    const target = { group: GROUP, kind: 'Gateway', name: 'edge' };
    const { alpha, omega } = await serve(901, ([owner]) => [
      k8s.trafficPolicy(`${owner!.namespace}/alpha-wide`, target, {
        denyHeaders: ['x-alpha', 'x-omega'].map((name) => ({ name, patterns: ['.*'], mode: 'detect' })),
      }),
    ]);
    for (const { name } of [omega, alpha, omega, alpha, omega])
      await sendRequest(gateway.ports.http, {
        host: HOST,
        path: `/${name}/plain`,
        headers: { [`x-${name}`]: '1' },
      });
    await until(async () => {
      const all = (await (await fetch(`${gateway.mgmt}/trickster/detections`)).json()) as Detection[];
      return all.find(({ policy }) => policy.endsWith('-wide'))?.detected === 5;
    });
    expect(await detectionsOf(alpha, 'wide')).to.deep.include({
      checked: 2,
      detected: 2,
      clients: [{ name: '127.0.0.1', count: 2 }],
      keys: [{ name: 'x-alpha', count: 2 }],
    });
    // The team's own policy names the other team's header.
    expectNothingOf(omega, [(await ask(alpha, 'detections')).replace('"value":"x-omega"', '')]);
    expectNothingOf(alpha, [await ask(omega, 'detections')]);
  });

  it('advises both teams at once, each on its own requests', async () => {
    const { alpha, omega } = await serve(900);
    const sides = [];
    for (const [team, other, rounds] of [
      [alpha, omega, 3],
      [omega, alpha, 5],
    ] as const) {
      await findServed(team);
      sides.push({ team, other, rounds, advice: await open(team, 'advise', { for: '10m' }) });
    }
    expect(await ask(alpha, 'advise')).to.contain('already observing');
    await ask(alpha, 'cache');
    for (const { team, rounds } of sides) await send(team, rounds);
    // An operator's observation takes precedence, and ends those of the teams.
    const operator = await sendRequest(gateway.ports.mgmt, { path: '/trickster/advise?for=1s' });
    expect(operator.status).to.equal(200);
    for (const { team, other, rounds, advice } of sides) {
      await until(() => advice().length === 2);
      const { routes } = JSON.parse(advice()[1]!) as Advice;
      expect(routes.find(({ route }) => route.endsWith(`${team.name}-plain`))?.requests).to.equal(rounds);
      expectNothingOf(other, advice());
    }
  });

  it("says that a shared Gateway's invalid policy closes a route, but not what the policy contains", async () => {
    const target = { group: GROUP, kind: 'Gateway', name: 'edge' };
    const { alpha, omega } = await serve(902, ([, owner]) => [
      k8s.trafficPolicy(`${owner!.namespace}/omega-closed`, target, {
        ipACL: { allowFrom: [{ name: 'omega-list' }] },
      }),
    ]);
    const tail = await open(alpha, 'tail');
    await findServed(alpha);
    await ask(alpha, 'cache');
    await send(alpha, 1);
    await until(() => tail().join().includes('"status":500'));
    const reports = await reportsOf(alpha, omega);
    expect(reports.join()).to.contain('Responds with 500: The details concern another namespace');
    expectNothingOf(omega, [...reports, ...tail(), await ask(alpha, 'history')]);
  });

  it("says that the other team's route takes precedence, and refuses to filter by it", async () => {
    const { alpha, omega } = await serve(903, ([team]) => [
      k8s.httpRoute(
        `${team!.namespace}/wide`,
        { namespace: 'infra', name: 'edge' },
        [k8s.ruleTo('alpha-web')],
        { hostnames: [HOST] },
      ),
    ]);
    expect(await ask(alpha, 'explain', { url: urlOf('/omega/web') })).to.contain(
      'another namespace takes precedence',
    );
    for (const command of ['tail', 'advise'] as const)
      expect(await ask(alpha, command, { route: `${omega.namespace}/omega-web` })).to.contain(
        'The route must be NAME',
      );
  });

  it("says that the other team's guards apply to a similar path", async () => {
    const { alpha, omega } = await serve(906, ([team, other]) => [
      k8s.httpRoute(
        `${team!.namespace}/upper`,
        { namespace: 'infra', name: 'edge' },
        [{ matches: [{ path: { value: '/' } }], ...k8s.ruleTo('alpha-web') }],
        { hostnames: [HOST] },
      ),
      k8s.httpRoute(
        `${other!.namespace}/omega-staff`,
        { namespace: 'infra', name: 'edge' },
        [{ matches: [{ path: { value: '/staff' } }], ...k8s.ruleTo('omega-web') }],
        { hostnames: [HOST] },
      ),
      k8s.trafficPolicy(`${other!.namespace}/omega-staff`, 'omega-staff', {
        ipACL: { allow: ['192.0.2.0/24'] },
      }),
    ]);
    const { status } = await sendRequest(gateway.ports.http, { host: HOST, path: '/STAFF' });
    const explained = await ask(alpha, 'explain', { url: urlOf('/STAFF'), client: '127.0.0.1' });
    expect(status).to.be.within(400, 403);
    expect(explained).to.contain('whose guards apply too').and.not.to.contain(`"status": ${status}`);
    expectNothingOf(omega, [explained]);
  });

  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++)
    it(`responds alike whatever the other team's names, addresses and namespace are (seed ${seed})`, async () => {
      const team: Team = { name: 'alpha', namespace: `alike-${seed}`, ports: ports.get('alpha')! };
      const parent = { namespace: 'infra', name: 'edge' };
      const route = (id: string, path: string, rule: object) =>
        k8s.httpRoute(id, parent, [{ matches: [{ path: { value: path } }], ...rule }], { hostnames: [HOST] });
      const redirect = { filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] };
      const guesses = 'omega/x,sigma/x,a.omega.svc,infra/omega-all,Service/sigma/sigma-web';

      async function responsesBeside(name: string, cidr: string): Promise<readonly string[]> {
        const dice = new Dice(seed);
        const other: Team = { name, namespace: name, ports: ports.get('omega')! };
        const acl = () => ({ ipACL: dice.pick<object>({ allow: [cidr] }, { deny: [cidr] }) });
        await gateway.edit([
          k8s.gatewayClass(),
          k8s.addressPool(),
          ...gatewayOf({ name, namespace: 'infra' }, gateway.ports.http, dice).slice(0, 1),
          ...(seed % 2
            ? [k8s.trafficPolicy(`infra/${name}-all`, { group: GROUP, kind: 'Gateway', name: 'edge' }, acl())]
            : []),
          route(`${team.namespace}/all`, '/', k8s.ruleTo('web')),
          route(`${team.namespace}/moved`, '/moved', redirect),
          k8s.serviceAt(`${team.namespace}/web`, team.ports[0]),
          k8s.trafficPolicy(`${team.namespace}/own`, 'all', { ipACL: { deny: ['203.0.113.9'] } }),
          ...objectsOf(other, team, parent, dice).filter((one) => !JSON.stringify(one).includes('catch-all')),
          route(`${name}/${name}-staff`, '/staff', k8s.ruleTo(`${name}-web`)),
          k8s.trafficPolicy(`${name}/${name}-staff`, `${name}-staff`, acl()),
        ]);
        const responses = [await ask(team, 'status'), await ask(team, 'cache')];
        responses.push(await ask(team, 'detections'));
        for (const guess of [
          'Gateway/infra/edge',
          'ListenerSet/omega/omega-set',
          'ListenerSet/sigma/sigma-set',
        ])
          responses.push(await ask(team, 'diff', { parent: guess }));
        for (const path of ['/', '/staff', '/STAFF', `/moved?${guesses}`])
          for (const client of ['198.51.100.63', '198.51.100.64', '203.0.113.9'])
            responses.push(await ask(team, 'explain', { url: urlOf(path), client }));
        return responses.map((response) => response.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, ''));
      }

      const first = await responsesBeside('omega', '198.51.100.0/26');
      expect(await responsesBeside('sigma', '198.51.100.64/27')).to.deep.equal(first);
      expect(first.join())
        .to.contain('whose guards apply too')
        .and.to.contain('takes precedence')
        .and.to.contain('The client 203.0.113.9 is refused')
        .and.to.match(/redirects to \S+omega\/x,sigma\/x/);
    });

  it('says that its patterns exceed the CPU limit', async () => {
    const headers = [{ type: 'RegularExpression', name: 'x-long', value: '[ab]*a[ab]{200}c' }];
    const { alpha } = await serve(909, ([team]) => [
      k8s.httpRoute(
        `${team!.namespace}/slow`,
        { namespace: 'infra', name: 'edge' },
        [{ matches: [{ headers }], ...k8s.ruleTo('alpha-web') }],
        { hostnames: ['slow.test'] },
      ),
    ]);
    const dice = new Dice(1);
    const header = `x-long:${Array.from({ length: 11_000 }, () => dice.pick('a', 'b')).join('')}`;
    const url = `http://slow.test:${gateway.ports.http}/`;
    expect(await ask(alpha, 'explain', { url, header })).to.contain('responds with 503');
  });

  it("says that the other team's Gateway does not serve a route, but not why", async () => {
    const listener = {
      name: 'omega',
      protocol: 'HTTPS',
      port: gateway.ports.https,
      allowedRoutes: { namespaces: { from: 'All' } },
      tls: { certificateRefs: [{ name: 'omega-tls' }] },
    };
    await gateway.edit([
      k8s.gatewayClass(),
      k8s.addressPool(),
      k8s.gateway('omega-0/edge', [listener]),
      k8s.httpRoute('alpha-0/web', { namespace: 'omega-0', name: 'edge' }, [k8s.ruleTo('web')]),
      k8s.serviceAt('alpha-0/web', ports.get('alpha')![0]),
    ]);
    const status = await ask({ namespace: 'alpha-0' } as Team, 'status');
    expect(status).to.contain('routes of this namespace are not served');
    expectNothingOf({ name: 'omega', namespace: 'omega-0', ports: ports.get('omega')! }, [status]);
  });

  it('limits the tails of a namespace, and leaves those of operators and other teams alone', async () => {
    const teamOf = (namespace: string) => ({ namespace }) as Team;
    for (const namespace of ['a', 'b', 'c', 'd', 'e'])
      for (let count = 0; count < 2; count++)
        expect(await ask(teamOf(namespace), 'tail')).to.contain('"matched":0');
    expect(await ask(teamOf('a'), 'tail')).to.contain('has 2 tails open');
    const response = await fetch(`${gateway.mgmt}/trickster/tail`);
    await response.body?.cancel();
    expect(response.status).to.equal(200);
  });
});
