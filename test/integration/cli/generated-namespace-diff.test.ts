/** Generated teams with overlapping hosts. A result of `diff -n` that is called complete must equal the operator's. */
import { expect } from 'chai';

import type { Diff } from '../../../src/tools/diff/finding.js';
import { selfSigned } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import { describeWithLoopbackRange } from '../../support/loopback.js';
import * as k8s from '../../support/manifests.js';
import { diffAsOperator, diffAsTeam } from '../../support/namespace-diff.js';
import { Dice } from '../../support/seeded-random.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const FIRST_SEED = Number(process.env['STRESS_SEED'] ?? '1');
const SEEDS = Number(process.env['DIFF_SEEDS'] ?? '16');
const CHANGES = 3;
const ALL = { namespaces: { from: 'All' } };
const EDGE = { namespace: 'infra', name: 'edge' };
const ACL = { ipACL: { allow: ['192.0.2.0/24'] } };
const PARAMETERS = { kind: 'ConfigMap', namespace: 'infra', name: 'class' };
const CERTIFICATE = selfSigned(['shop.test', '*.test']);

interface Ports {
  readonly http: number;
  readonly https: number;
}

/** Where a route or an Ingress is served. Most changes keep it. */
type Place = { readonly host: string } & ({ readonly className: string } | { readonly parent: object });

function hostOf(team: string, dice: Dice): string {
  return dice.chance(65)
    ? `${team}.test`
    : dice.pick('shop.test', '*.test', 'blog.test', '', 'a.shop.test', '*.shop.test');
}

function placeOf(team: string, dice: Dice): Place {
  const host = hostOf(team, dice);
  if (dice.chance(45)) return { host, className: dice.pick('web', 'nginx') };
  const others = [
    { ...EDGE, sectionName: 'http' },
    { ...EDGE, name: 'two' },
    { kind: 'ListenerSet', name: 'set' },
  ];
  return { host, parent: dice.pick<object>(EDGE, EDGE, ...others) };
}

function routeAt(id: string, place: Place, dice: Dice): k8s.Manifest {
  const { host } = place;
  const [backend, value] = [dice.pick('a', 'b'), dice.pick('/', '/', '/api', '/api/v1')];
  if ('parent' in place) {
    const rules = [{ matches: [{ path: { value } }], ...k8s.ruleTo(backend) }];
    return k8s.httpRoute(id, place.parent, rules, host === '' ? {} : { hostnames: [host] });
  }
  const annotations = dice.pick<Record<string, string>>(
    {},
    {},
    { 'whitelist-source-range': '10.0.0.0/8' },
    { 'use-regex': 'true' },
    { 'server-alias': 'blog.test' },
    { 'from-to-www-redirect': 'true' },
    { canary: 'true', 'canary-weight': dice.pick('10', '50') },
  );
  const spec = {
    ingressClassName: place.className,
    rules: [{ ...k8s.ingressRule(host, backend, value), host: host || undefined }],
    ...(dice.chance(15) && { defaultBackend: { service: { name: 'b', port: { number: 80 } } } }),
    ...(host !== '' &&
      dice.chance(30) && { tls: [{ hosts: [host], ...(dice.chance(70) && { secretName: 'tls' }) }] }),
  };
  return k8s.ingress(id, spec, { annotations: k8s.nginxAnnotations(annotations) });
}

function namespaceOf(name: string, hosts: string): k8s.Manifest {
  return k8s.manifest('Namespace', name, undefined, { annotations: { 'trickstercache.org/hosts': hosts } });
}

function platform(addressing: string, { http, https }: Ports, dice: Dice): readonly k8s.Manifest[] {
  const parameters = dice.pick<object>(
    {},
    {},
    { cross_namespace_paths: 'true' },
    { hostname_grants: 'block' },
    { hostname_grants: 'detect' },
  );
  const listener = { protocol: 'HTTP', port: http };
  const target = { group: 'gateway.networking.k8s.io', kind: 'Gateway', name: dice.pick('edge', 'two') };
  return [
    k8s.gatewayClass('trickster', { parametersRef: { group: '', ...PARAMETERS } }),
    ...Object.entries({ web: 'trickstercache.org/gateway-controller', nginx: 'k8s.io/ingress-nginx' }).map(
      ([name, controller]) =>
        k8s.manifest('IngressClass', name, { controller, parameters: { ...PARAMETERS, scope: 'Namespace' } }),
    ),
    k8s.configMap('infra/class', { addressing, ...parameters }),
    k8s.configMap('infra/nginx', {}),
    k8s.addressPool('loopback', ['127.0.0.1', '127.0.0.2', '127.0.0.3', '127.0.0.4']),
    // Files record no addresses, so the first Ingress of a class would move the Gateways to other addresses of the pool.
    ...['web', 'nginx'].map((name) =>
      k8s.ingress(`infra/${name}`, {
        ingressClassName: name,
        rules: [k8s.ingressRule(`${name}.infra.example`, 'a')],
      }),
    ),
    k8s.serviceAt('infra/a', 1),
    namespaceOf('infra', `x.test, *.infra.example, :${http}, :${https}`),
    ...['edge', 'two'].map((name) =>
      k8s.gateway(
        `infra/${name}`,
        [
          { ...listener, name: 'http', allowedRoutes: ALL },
          {
            ...listener,
            name: 'x',
            hostname: dice.pick('x.test', 'x.test', '*.shop.test', '*.test'),
            allowedRoutes: dice.pick<object>(ALL, {}),
          },
        ],
        { allowedListeners: ALL },
      ),
    ),
    ...(dice.chance(15)
      ? [k8s.trafficPolicy('infra/guard', { ...target, ...(dice.chance(50) && { sectionName: 'x' }) }, ACL)]
      : []),
  ];
}

function teamOf(
  name: string,
  places: readonly Place[],
  { https }: Ports,
  dice: Dice,
): readonly k8s.Manifest[] {
  const listener = {
    name: 'https',
    protocol: 'HTTPS',
    port: https,
    hostname: hostOf(name, dice) || undefined,
    tls: { certificateRefs: [{ name: 'tls' }] },
  };
  return [
    namespaceOf(
      name,
      `${dice.pick(`${name}.test`, `${name}.test`, '*.test', '*', 'shop.test/api')}, :${https}`,
    ),
    ...['a', 'b'].map((service) => k8s.serviceAt(`${name}/${service}`, 1)),
    k8s.tlsSecret(`${name}/tls`, CERTIFICATE),
    ...(dice.chance(50)
      ? [k8s.manifest('ListenerSet', `${name}/set`, { parentRef: EDGE, listeners: [listener] })]
      : []),
    ...places.flatMap((place, index) => [
      routeAt(`${name}/r${index}`, place, dice),
      ...('parent' in place && dice.chance(40)
        ? [k8s.trafficPolicy(`${name}/guard${index}`, `r${index}`, ACL)]
        : []),
    ]),
  ];
}

function summaryOf({ findings, inconclusive }: Diff): readonly string[] {
  const lines = findings.map(({ kind, subject, message }) => `${kind} ${subject}: ${message}`);
  return [
    ...new Set([...lines, ...inconclusive.map(({ subject, reason }) => `${subject}: ${reason}`)]),
  ].sort();
}

describeWithLoopbackRange('kubectl trickster diff -n with generated teams', function () {
  this.timeout(120_000);
  let gateway: TestGateway;
  let ports: Ports;
  let complete = 0;

  before(async () => {
    ports = { http: await freePort(), https: await freePort() };
    const ingress = {
      controllers: ['k8s.io/ingress-nginx'],
      nginx_configmap: 'infra/nginx',
      http_port: ports.http,
      https_port: ports.https,
    };
    gateway = await startGateway({
      objects: ({ http }) => [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.gateway('a/b', [{ name: 'http', protocol: 'HTTP', port: http }]),
      ],
      config: { kubernetes: { ingress } },
    });
  });

  after(() => gateway.stop());

  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++)
    it(`has the operator's findings whenever it is complete (seed ${seed})`, async () => {
      const dice = new Dice(seed);
      const placesOf = (team: string) => Array.from({ length: dice.pick(1, 2) }, () => placeOf(team, dice));
      const own = placesOf('shop');
      // Age decides conflicts, so both comparisons and the gateway need the same ages.
      const live = [
        ...platform(dice.pick('shared', 'pool'), ports, dice),
        ...teamOf('shop', own, ports, dice),
        ...teamOf('blog', placesOf('blog'), ports, dice),
      ].map((one) => ({
        ...one,
        metadata: { ...one.metadata, creationTimestamp: `${2000 + dice.roll(25)}-01-01T00:00:00Z` },
      }));
      await gateway.edit(live);
      for (let change = 0; change < CHANGES; change++) {
        const index = dice.roll(own.length);
        const place = (dice.chance(85) ? own[index] : undefined) ?? placeOf('shop', dice);
        const files = [
          dice.chance(10)
            ? k8s.tlsSecret('shop/tls', selfSigned(['shop.test']))
            : routeAt(dice.pick(`shop/r${index}`, 'shop/new'), place, dice),
        ];
        const team = await diffAsTeam(gateway, 'shop', { live, files });
        if (team.inconclusive.length > 0) continue;
        complete++;
        const objects = [...live, ...files].filter(({ kind }) => kind !== 'Secret');
        expect(summaryOf(team), k8s.jsonOf(objects)).to.deep.equal(
          summaryOf(diffAsOperator(gateway, live, files)),
        );
      }
    });

  it('is complete for a good part of the changes', () => {
    expect(complete).to.be.at.least(Math.floor((SEEDS * CHANGES) / 8));
  });
});
