import { expect } from 'chai';
import { issueCertificate } from '../../../../src/shared/formats/tls/issue-certificate.js';
import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import * as k8s from '../../../support/manifests.js';
import {
  FROM_ALL,
  HTTP_LISTENER,
  OUR_CLASS,
  TranslatedManifests,
  gatewayManifest,
  routeManifest,
} from '../../../support/translation/manifests.js';

type Manifest = Readonly<Record<string, unknown>>;

const NGINX = k8s.ingressClass();
const TOKEN = '/.well-known/acme-challenge/LoqXcYV8q5ONbJQxbmR7SCTNo3tiAXDfowyjxAjEuX0';
const alias = (pattern: string) => ({
  annotations: {
    'nginx.ingress.kubernetes.io/server-alias': pattern,
    'nginx.ingress.kubernetes.io/ssl-redirect': 'false',
  },
});

function ingress(
  id: string,
  host: string,
  metadata: Manifest = {},
  { path = '/', ...spec }: Manifest & { path?: string } = {},
): Manifest {
  return k8s.dated(
    'Ingress',
    id,
    {
      ingressClassName: 'nginx',
      rules: [k8s.ingressRule(host, 'web', path, 'ImplementationSpecific')],
      ...spec,
    },
    metadata,
  );
}

describe('hosts in a class of ingress-nginx', () => {
  function expectServers(objects: readonly Manifest[], servers: Readonly<Record<string, string>>): void {
    const served = new TranslatedManifests([NGINX, ...objects]);
    for (const scheme of ['http', 'https'])
      expect(
        Object.fromEntries(Object.keys(servers).map((url) => [url, served.serverOf(`${scheme}://${url}`)])),
        scheme,
      ).to.deep.equal(servers);
  }

  it('an exact host wins over the older wildcard of another namespace', () => {
    expectServers([ingress('a/old', '*.example.com'), ingress('b/shop', 'shop.example.com')], {
      'shop.example.com': 'b/shop',
      'x.example.com': 'a/old',
    });
  });

  it('an exact host wins also if its certificate is for that wildcard', () => {
    const tls = [{ hosts: ['*.example.com'], secretName: 'wildcard' }];
    expectServers([ingress('a/old', '*.example.com'), ingress('b/shop', 'shop.example.com', {}, { tls })], {
      'shop.example.com': 'b/shop',
      'x.example.com': 'a/old',
    });
  });

  it('a regular expression claims only the names that it matches', () => {
    expectServers(
      [
        ingress('a/old', 'a.test', alias('~^a-\\d+\\.example\\.com$')),
        ingress('b/shop', 'shop.example.com'),
        ingress('c/new', 'c.test', alias('~^c-\\d+\\.example\\.com$')),
      ],
      {
        'a-1.example.com': 'a/old',
        'shop.example.com': 'b/shop',
        'c-1.example.com': 'c/new',
        'x.example.com': 'none',
      },
    );
  });

  it('an older regular expression takes no path from the wildcard of another namespace', () => {
    expectServers(
      [
        ingress('a/old', 'a.test', alias('~^.*\\.example\\.com$'), { path: '/login/' }),
        ingress('b/all', '*.example.com'),
      ],
      { 'x.example.com/login/': 'b/all' },
    );
  });
});

describe('an ACME solver for a host of another namespace', () => {
  const HOST = 'shop.example.com';
  const https = (hostname: string | undefined, ...namespaces: readonly string[]) => ({
    name: 'https',
    port: 443,
    protocol: 'HTTPS',
    hostname,
    ...FROM_ALL,
    tls: { certificateRefs: namespaces.map((namespace) => ({ namespace, name: 'tls' })) },
  });
  const edge = (...listeners: readonly object[]) =>
    gatewayManifest('infra/edge', {
      listeners: [HTTP_LISTENER, ...listeners],
      allowedListeners: { namespaces: { from: 'All' } },
    });
  const set = (namespace: string, port = 443) =>
    k8s.dated('ListenerSet', `${namespace}/own`, {
      parentRef: { namespace: 'infra', name: 'edge' },
      listeners: [{ ...https(HOST, namespace), port }],
    });
  const app = (metadata: Manifest = {}) => routeManifest('shop/app', HOST, ['infra/edge'], { metadata });
  const redirect = (host: string) =>
    routeManifest('infra/redirect', host, ['infra/edge'], {
      rules: [{ filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] }],
    });
  const route = (namespace: string) =>
    routeManifest(`${namespace}/solver`, HOST, ['infra/edge'], {
      rules: [{ matches: [{ path: { type: 'Exact', value: TOKEN } }] }],
    });
  const solverIngress = (namespace: string) => ingress(`${namespace}/solver`, HOST, {}, { path: TOKEN });
  const delegating = { annotations: { 'trickstercache.org/acme-solver-namespaces': 'certs' } };

  const cases: readonly (readonly [
    title: string,
    objects: readonly Manifest[],
    owner: string,
    solver?: string,
  ])[] = [
    [
      'in the namespace of the Secret of the listener',
      [edge(https(HOST, 'certs')), app(), route('certs')],
      'shop/app',
      'certs/solver',
    ],
    [
      'of the ListenerSet behind a redirect',
      [edge(), redirect(HOST), set('shop'), route('shop')],
      'infra/redirect',
      'shop/solver',
    ],
    [
      'of the ListenerSet behind a wildcard redirect',
      [edge(), redirect('*.example.com'), set('shop'), route('shop')],
      'infra/redirect',
      'shop/solver',
    ],
    [
      'in a namespace that the Ingress names',
      [ingress('shop/app', HOST, delegating), solverIngress('certs')],
      'shop/app',
      'certs/solver',
    ],
    [
      'that is an Ingress in the namespace of the Gateway',
      [edge(), app(), solverIngress('infra')],
      'shop/app',
      'infra/solver',
    ],
    [
      'that is an Ingress in the namespace of the route',
      [edge(), app(), solverIngress('shop')],
      'shop/app',
      'shop/solver',
    ],
    ['in an unrelated namespace', [edge(https(HOST, 'certs')), app(delegating), route('evil')], 'shop/app'],
    [
      'that is an Ingress in an unrelated namespace',
      [ingress('shop/app', HOST), solverIngress('evil')],
      'shop/app',
    ],
    ["that is an unrelated Ingress for a Gateway's host", [edge(), app(), solverIngress('evil')], 'shop/app'],
    [
      'with a ListenerSet for a host that is served over HTTP',
      [edge(), app(), set('evil'), route('evil')],
      'shop/app',
    ],
    [
      'with a ListenerSet on another port',
      [edge(), redirect(HOST), set('shop'), set('evil', 8443), route('evil')],
      'infra/redirect',
    ],
    [
      'with a younger ListenerSet',
      [edge(), redirect(HOST), set('shop'), set('evil'), route('evil')],
      'infra/redirect',
    ],
    [
      'with one of several Secrets of a listener for all hosts',
      [edge(https(undefined, 'shop', 'evil')), app(), route('evil')],
      'shop/app',
    ],
  ];
  for (const [title, objects, owner, solver] of cases) {
    it(`is ${solver === undefined ? 'refused' : 'served'} ${title}`, () => {
      const served = new TranslatedManifests([OUR_CLASS, NGINX, ...objects]);
      expect(served.serverOf(`http://${HOST}${TOKEN}`)).to.equal(solver ?? owner);
      expect(served.serverOf(`http://${HOST}/`)).to.equal(owner);
      if (solver !== undefined) return;
      const status = served.statusOf('HTTPRoute evil/solver') + served.statusOf('Ingress evil/solver');
      expect(status).to.match(/"False","reason":"HostnameConflict".*acme-solver-namespaces: evil/);
    });
  }
});

describe('a host that is served only over HTTPS', () => {
  const HOST = 'shop.example.com';
  const { certificate, privateKey } = issueCertificate({
    commonName: HOST,
    dnsNames: [HOST],
    usage: 'server',
    notBefore: new Date(0),
    notAfter: new Date(Date.UTC(2049, 0)),
  });
  const parent = (sectionName: string) => ({
    parentRefs: [{ namespace: 'infra', name: 'edge', sectionName }],
  });
  const site = (metadata: Manifest = {}) => [
    k8s.tlsSecret('infra/tls', { certificate, privateKey }),
    gatewayManifest('infra/edge', {
      listeners: [
        HTTP_LISTENER,
        {
          name: 'https',
          port: 443,
          protocol: 'HTTPS',
          ...FROM_ALL,
          tls: { certificateRefs: [{ name: 'tls' }] },
        },
      ],
    }),
    routeManifest('shop/app', HOST, [], { ...parent('https'), metadata }),
  ];
  const plain = (id: string, host: string | undefined, spec: Manifest = {}) =>
    routeManifest(id, HOST, [], { ...parent('http'), hostnames: host === undefined ? [] : [host], ...spec });
  const at = (type: string, value: string) => ({ rules: [{ matches: [{ path: { type, value } }] }] });
  const SOLVER = at('Exact', TOKEN);
  const REDIRECT = {
    rules: [{ filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] }],
  };
  const ownGateway = () => gatewayManifest('evil/own', { listeners: [{ ...HTTP_LISTENER, hostname: HOST }] });
  const delegating = { annotations: { 'trickstercache.org/acme-solver-namespaces': 'certs' } };

  const cases: readonly (readonly [title: string, objects: readonly Manifest[], responder: string])[] = [
    ['a solver of its namespace', [...site(), plain('shop/solver', HOST, SOLVER)], 'shop/solver'],
    ["a solver of the Gateway's namespace", [...site(), plain('infra/solver', HOST, SOLVER)], 'infra/solver'],
    ['a solver that it names', [...site(delegating), plain('certs/solver', HOST, SOLVER)], 'certs/solver'],
    ['an older route of another namespace', [plain('web/old', HOST), ...site()], 'web/old'],
    ['an older wildcard of another namespace', [plain('web/old', '*.example.com'), ...site()], 'web/old'],
    ['a redirect of another namespace', [...site(), plain('web/redirect', HOST, REDIRECT)], 'web/redirect'],
    ['a redirect without hostnames', [...site(), plain('web/redirect', undefined, REDIRECT)], 'web/redirect'],
    ["the Gateway's route without hostnames", [...site(), plain('infra/all', undefined)], 'infra/all'],
    ["another team's solver", [...site(), plain('evil/x', HOST, SOLVER)], 'none'],
    ["another team's route", [...site(), plain('evil/x', HOST)], 'none'],
    [
      "another team's regular expression",
      [...site(), plain('evil/x', HOST, at('RegularExpression', '.*'))],
      'none',
    ],
    ["another team's Ingress", [...site(), ingress('evil/x', HOST)], 'none'],
    [
      "another team's Gateway",
      [...site(), ownGateway(), routeManifest('evil/x', HOST, ['evil/own'], SOLVER)],
      'none',
    ],
    [
      "another team's solver beside its own redirect",
      [...site(), plain('evil/redirect', HOST, REDIRECT), plain('evil/x', HOST, SOLVER)],
      'evil/redirect',
    ],
    ["another team's newer wildcard", [...site(), plain('evil/x', '*.example.com')], 'none'],
    ["another team's older route without hostnames", [plain('evil/x', undefined), ...site()], 'none'],
    [
      "another team's regular expression alias",
      [ingress('evil/x', 'x.test', alias('~^.*\\.example\\.com$')), ...site()],
      'none',
    ],
    [
      "another team's route without hostnames while its own solver runs",
      [...site(), plain('evil/x', undefined), plain('shop/solver', HOST, at('Exact', `${TOKEN}2`))],
      'none',
    ],
  ];
  for (const [title, objects, responder] of cases) {
    it(`sends a challenge to ${responder === 'none' ? 'no route' : responder} with ${title}`, () => {
      const served = new TranslatedManifests([OUR_CLASS, NGINX, ...objects]);
      expect(served.serverOf(`http://${HOST}${TOKEN}`)).to.equal(responder);
      expect(served.serverOf(`https://${HOST}/`)).to.equal('shop/app');
    });
  }

  it('leaves other hosts and unrelated paths to the routes of other namespaces', () => {
    const served = new TranslatedManifests([
      OUR_CLASS,
      ...site(),
      plain('web/all', undefined),
      plain('web/docs', HOST, at('PathPrefix', '/docs')),
    ]);
    expect(served.serverOf('http://other.example.com/')).to.equal('web/all');
    expect(served.serverOf(`http://${HOST}/docs`)).to.equal('web/docs');
    expect(served.serverOf(`http://${HOST}${TOKEN}`)).to.equal('none');
  });

  it('is named by validate, with the owner', () => {
    for (const host of [HOST, undefined]) {
      const standardInput = Buffer.from(k8s.yamlOf([OUR_CLASS, ...site(), plain('evil/x', host)]));
      expect(validateCommand(['-'], { standardInput }).text).to.match(
        /evil\/x.*shop\.example\.com belongs to routes in namespace shop, which serve it over HTTPS/,
      );
    }
  });
});
