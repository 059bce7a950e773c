import { expect } from 'chai';

import { effectsOf } from '../../../../src/control-plane/translation/foreign-routes.js';
import { translate } from '../../../../src/control-plane/translation/translate.js';
import { remedyText } from '../../../../src/shared/causes/object-problems.js';
import { DRY_RUN_CONTROLS } from '../../../../src/controls/dry-run-controls.js';
import { parseRequest } from '../../../../src/tools/cli/explain-command.js';
import { Diagnostics } from '../../../../src/operations/diagnostics/diagnostics.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

const NGINX = 'nginx.ingress.kubernetes.io/';
const ALLOW = `${NGINX}whitelist-source-range`;
const OFFICE = '10.0.0.0/8';
const [NETWORKING, GATEWAY] = ['networking.k8s.io', 'gateway.networking.k8s.io'];

interface Site {
  readonly annotations?: object;
  readonly labels?: object;
  readonly onService?: object;
  readonly spec?: object;
  readonly path?: string;
  readonly port?: object;
  readonly slicePort?: string;
  readonly others?: readonly Record<string, unknown>[];
}

function clusterOf({ annotations = {}, labels = {}, onService = {}, path = '/', ...site }: Site) {
  const backend = { service: { name: 'app', port: site.port ?? { number: 80 } } };
  const rules = [
    { host: 'shop.test', http: { paths: [{ path, pathType: 'ImplementationSpecific', backend }] } },
  ];
  return clusterFrom(
    [
      k8s.ingressClass(),
      k8s.ingress('shop/app', { rules, ...site.spec }, { annotations, labels }),
      k8s.ingress('shop/other', { rules: [{ host: 'other.test' }] }),
      k8s.service('shop/app', [{ name: 'http', port: 80 }], { annotations: onService }),
      k8s.endpointSlice(
        'shop/app',
        'app',
        [{ name: site.slicePort ?? 'http', port: 8080 }],
        [{ addresses: ['10.1.0.1'] }],
      ),
      ...(site.others ?? []),
    ].map((one) => objectFrom(one)),
  );
}

function diagnosticsOf(site: Site): Diagnostics {
  const cluster = clusterOf(site);
  const pass = {
    ...translate(testSettings(), fakeLibraries({ isSecretRead: () => false }), testInput(cluster)),
    cluster,
  };
  const none = (): never[] => [];
  return new Diagnostics({
    isStandalone: false,
    served: () => pass,
    inputProblems: none,
    failures: none,
    impaired: none,
    tiers: none,
    storing: none,
    now: () => 0,
    controls: DRY_RUN_CONTROLS,
  });
}

const statusOf = (site: Site): readonly string[] =>
  diagnosticsOf(site)
    .problems()
    .filter(({ subject }) => subject.includes('/shop/app'))
    .map((one) => `${one.cause} ${remedyText(one)}`);

const withGrant = (namespace: string, group: string): Site => ({
  annotations: { [`${NGINX}auth-url`]: 'http://login.auth.svc.cluster.local/' },
  others: [
    k8s.manifest('ReferenceGrant', `${namespace}/grant`, {
      from: [{ group, kind: 'Ingress', namespace: 'shop' }],
      to: [{ group: '', kind: 'Service' }],
    }),
  ],
});

/** The mistake, its report, and the site after the advised fix. */
const MISTAKES: Readonly<Record<string, readonly [Site, RegExp, Site]>> = {
  'a wrong port name': [
    { port: { name: 'web' } },
    /no port named "web".*80 \(http\).*requests fail/,
    { port: { name: 'http' } },
  ],
  'another port name in an EndpointSlice': [
    { slicePort: 'web' },
    /EndpointSlice shop\/app .*"web".*"http".*requests fail/,
    {},
  ],
  'an unread certificate': [
    { spec: { tls: [{ hosts: ['shop.test'], secretName: 'tls' }] } },
    /label the namespace for kubernetes.secret_namespace_selector, or add it to secret_namespaces/,
    {},
  ],
  'a misspelled class': [
    { spec: { ingressClassName: 'ngnix' } },
    /ngnix does not exist.*mean nginx\?.*requests fail/,
    {},
  ],
  'a pattern without use-regex': [
    { path: '/api/(.*)' },
    /404.*use-regex/,
    { path: '/api/(.*)', annotations: { [`${NGINX}use-regex`]: 'true' } },
  ],
  'a grant for another group': [
    withGrant('auth', GATEWAY),
    /group: "networking.k8s.io", kind: Ingress.*auth\/grant has .*"gateway/,
    withGrant('auth', NETWORKING),
  ],
  'a grant in the wrong namespace': [
    withGrant('shop', NETWORKING),
    /shop\/grant is in the wrong namespace/,
    withGrant('auth', NETWORKING),
  ],
  'an allow list on the Service': [
    { onService: { [ALLOW]: OFFICE } },
    /on Service shop\/app, so the site is open.*Move/,
    { onService: { [ALLOW]: OFFICE }, annotations: { [ALLOW]: OFFICE } },
  ],
  'a login in the labels': [
    { labels: { [`${NGINX}auth-type`]: 'basic' } },
    /as a label, so the site is open/,
    {},
  ],
};

describe('the report of a mistake in a cluster', () => {
  for (const [name, [wrong, report, fixed]] of Object.entries(MISTAKES))
    it(`has the effect and the fix of ${name}`, () => {
      const status = statusOf(wrong);
      expect(status, status.join('\n')).to.have.length(1);
      expect(status[0]).to.match(report);
      expect(statusOf(fixed)).to.deep.equal([]);
    });

  for (const [written, meant] of [
    [`${ALLOW}s`, ALLOW],
    [`${NGINX}whitelist_source_range`, ALLOW],
    ['ngnix.ingress.kubernetes.io/whitelist-source-range', ALLOW],
    ['trickstercache.org/whitelist-source-range', ALLOW],
    [`${NGINX}blocklist-source-range`, `${NGINX}denylist-source-range`],
    [`${NGINX}auth-uri`, `${NGINX}auth-url`],
  ] as const)
    it(`says that ${written} leaves the site open`, () => {
      const status = statusOf({ annotations: { [written]: OFFICE } });
      expect(status).to.have.length(1);
      expect(status[0]).to.include('the site is open').and.include(`to ${meant}.`);
    });

  it('does not call a site open that fails closed, or that nobody meant to restrict', () => {
    for (const annotations of [
      { 'ingress.kubernetes.io/whitelist-source-range': OFFICE },
      { 'trickstercache.org/required-policy': 'office' },
      { [`${NGINX}auth-typ`]: 'basic', [`${NGINX}auth-secret`]: 'users' },
      { [`${ALLOW}s`]: '0.0.0.0/0' },
      { [`${NGINX}limit-whitelist`]: OFFICE, 'example.com/auth-url': 'x', author: 'ann' },
    ])
      expect(statusOf({ annotations }).join()).not.to.include('is open');
  });

  it('drops an ingress-nginx annotation of a route that is not text', () => {
    const annotations = { [`${NGINX}ssl-redirect`]: false, [ALLOW]: OFFICE };
    const cluster = clusterOf({
      others: [k8s.manifest('HTTPRoute', 'shop/app', {}, { annotations })],
    });
    expect(cluster.HTTPRoute.get('shop/app')?.metadata.annotations).to.deep.equal({ [ALLOW]: OFFICE });
  });

  it('accepts a policy in place of an annotation with the same purpose', () => {
    const spec = {
      targetRefs: [{ group: NETWORKING, kind: 'Ingress', name: 'app' }],
      ipACL: { allow: [OFFICE] },
    };
    const others = [k8s.manifest('TricksterTrafficPolicy', 'shop/office', spec)];
    expect(statusOf({ others, onService: { [ALLOW]: OFFICE } })).to.deep.equal([]);
    expect(statusOf({ others, onService: { [`${NGINX}auth-type`]: 'basic' } }).join()).to.include('is open');
  });

  it('accepts no deny list in place of an allow list', () => {
    const spec = {
      targetRefs: [{ group: NETWORKING, kind: 'Ingress', name: 'app' }],
      ipACL: { deny: [OFFICE] },
    };
    const metadata = { namespace: 'shop', name: 'office' };
    const others = [
      { apiVersion: 'trickstercache.org/v1alpha1', kind: 'TricksterTrafficPolicy', metadata, spec },
    ];
    expect(statusOf({ others, annotations: { [`${ALLOW}s`]: OFFICE } }).join()).to.include('is open');
    expect(statusOf({ others, onService: { [`${NGINX}denylist-source-range`]: OFFICE } })).to.deep.equal([]);
  });

  it('reports a misspelled or misplaced annotation with the former prefix of ingress-nginx', () => {
    const key = 'ingress.kubernetes.io/whitelist-source-range';
    expect(statusOf({ annotations: { [`${key}s`]: OFFICE } }).join()).to.include('is open');
    expect(statusOf({ onService: { [key]: OFFICE } }).join()).to.include('is open');
    expect(statusOf({ annotations: { [key]: OFFICE } }).join()).not.to.include('is open');
  });

  it("calls no site open for a replaced client certificate or for HAProxy's own annotation", () => {
    const authentication = { clientCertificate: { names: ['partner'] } };
    const target = { group: NETWORKING, kind: 'Ingress', name: 'app' };
    const others = [k8s.trafficPolicy('shop/partners', target, { authentication })];
    const onService = { 'ingress.kubernetes.io/auth-tls-secret': 'shop/ca' };
    expect(statusOf({ onService }).join()).to.include('is open');
    expect(statusOf({ others, onService }).join()).not.to.include('is open');
    const annotations = { 'ingress.kubernetes.io/allowlist-source-header': 'X-Real-IP' };
    expect(statusOf({ annotations }).join()).not.to.include('is open');
  });

  it('advises no renaming that would close the site', () => {
    expect(
      statusOf({ annotations: { 'alb.ingress.kubernetes.io/auth-type': 'cognito' } }).join(),
    ).not.to.include('Rename');
    expect(statusOf({ annotations: { [`${ALLOW}s`]: OFFICE } }).join()).to.include('nginx_annotations: true');
  });

  it('ignores ordinary labels', () => {
    expect(statusOf({ labels: { 'auth-type': 'oidc', allow: 'monitoring', block: 'b' } })).to.deep.equal([]);
  });

  it('suggests no class that is foreign or more than a typo away', () => {
    const others = [k8s.ingressClass('alb', 'ingress.k8s.aws/alb')];
    for (const ingressClassName of ['nlb', 'nginx-b'])
      expect(statusOf({ others, spec: { ingressClassName } })).to.deep.equal([]);
  });

  it('explains a literal pattern when another path of the Ingress matches', () => {
    const backend = { service: { name: 'app', port: { number: 80 } } };
    const paths = ['/api/.*', '/'].map((path) => ({ path, pathType: 'ImplementationSpecific', backend }));
    const diagnostics = diagnosticsOf({ spec: { rules: [{ host: 'shop.test', http: { paths } }] } });
    const request = parseRequest(['http://shop.test/api/x'], {});
    expect(JSON.stringify(diagnostics.explain(request))).to.include('compared as text');
  });

  it('names a class that another controller may serve only in explain', () => {
    const site = { spec: { ingressClassName: 'public' } };
    const request = parseRequest(['http://shop.test/'], {});
    expect(statusOf(site)).to.deep.equal([]);
    expect(JSON.stringify(diagnosticsOf(site).explain(request))).to.include(
      'IngressClass public does not exist',
    );
  });

  it('follows the class of an Ingress that is not served, but not its paths', () => {
    const effects = (ingressClassName: string, path: string): readonly unknown[] => {
      const cluster = clusterOf({ spec: { ingressClassName }, path });
      return effectsOf(cluster.Ingress.get('shop/app')!, {
        cluster,
        hostRecords: [],
        usesService: () => false,
      });
    };
    expect(effects('ngnix', '/a'))
      .to.deep.equal(effects('ngnix', '/b'))
      .and.not.deep.equal(effects('ngin', '/a'));
  });
});

describe('a route that omits kind: ListenerSet', () => {
  it('gets a fix that agrees with the hint', () => {
    const listeners = [{ name: 'http', protocol: 'HTTP', port: 80 }];
    const others = [
      k8s.gatewayClass(),
      k8s.gateway('shop/edge', listeners),
      k8s.manifest('ListenerSet', 'shop/storefront', { parentRef: { name: 'edge' }, listeners }),
      k8s.httpRoute('shop/app', 'storefront', [k8s.ruleTo('app')]),
    ];
    expect(statusOf({ others }).join()).to.contain(
      'Refer to shop/storefront with kind: ListenerSet, or create the Gateway.',
    );
  });
});
