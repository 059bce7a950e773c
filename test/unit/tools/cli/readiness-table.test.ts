import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { migrateCommand } from '../../../../src/tools/cli/migrate-command.js';
import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import { sectionOf } from '../../../support/docs/pages.js';
import * as k8s from '../../../support/manifests.js';

type Texts = Readonly<Record<string, string>>;

interface Given {
  readonly annotations?: Texts;
  readonly namespace?: string;
  readonly host?: string;
  readonly secretName?: string;
  readonly path?: object;
  readonly year?: number;
}

function toIngress(
  { annotations = {}, namespace = 'shop', host = 'a.shop.test', secretName, path, year = 2020 }: Given,
  index: number,
): object {
  const backend = { service: { name: 'web', port: { number: 80 } } };
  return k8s.ingress(
    `${namespace}/i${index}`,
    {
      ...(secretName && { tls: [{ hosts: [host], secretName }] }),
      rules: [
        { host, http: { paths: [{ path: `/${'b'.repeat(index)}`, pathType: 'Prefix', backend, ...path }] } },
      ],
    },
    { creationTimestamp: `${year}-01-01T00:00:00Z`, annotations: k8s.nginxAnnotations(annotations) },
  );
}

function report(
  ingresses: readonly Given[],
  data: Texts = {},
  settings: object = {},
  command: 'migrate' | 'validate' = 'migrate',
): Promise<string> {
  return reportOn(ingresses.map(toIngress), data, settings, command);
}

async function reportOn(
  given: readonly object[],
  data: Texts,
  settings: object,
  command = 'migrate',
): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'readiness-'));
  const config = join(directory, 'config.yaml');
  writeFileSync(
    config,
    JSON.stringify({
      kubernetes: { ingress: { nginx_configmap: 'infra/nginx', ...settings } },
    }),
  );
  const objects = [k8s.configMap('infra/nginx', data), ...given];
  const standardInput = Buffer.from(k8s.jsonOf(objects));
  try {
    if (command === 'validate') return validateCommand(['-'], { config, standardInput }).text;
    const options = { gatewayClass: 'trickster', gatewayNamespace: 'infra', output: 'yaml' };
    return (await migrateCommand(['-'], { ...options, report: true, config, standardInput })).text;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

describe('the verdict of migrate --report', function () {
  this.timeout(30_000);

  it('names a ConfigMap key that ingress-nginx ignores', async () => {
    const data = { 'enable-cors': 'true', 'proxy-body-size': '8m' };
    expect(await report([{}], data))
      .to.contain('1 unchanged')
      .and.contain('enable-cors"] is ignored');
  });

  it('names a protected path whose other spellings are open in ingress-nginx', async () => {
    const office = { annotations: { 'allowlist-source-range': '192.0.2.0/24' } };
    expect(await report([{}, office])).to.match(/i1 +differs .*also protects spellings with another case/);
    for (const root of [office, { annotations: { 'use-regex': 'true' } }])
      expect(await report([root, office])).to.contain('2 unchanged');
  });

  it('names the younger of a canary and an ordinary Ingress that share a Service', async () => {
    const path = { path: '/', backend: { service: { name: 'next', port: { number: 80 } } } };
    const reportOf = (year: number) =>
      report([
        {},
        { annotations: { canary: 'true', 'canary-weight': '30' }, path },
        { host: 'b.test', path, year },
      ]);
    expect(await reportOf(2019))
      .to.match(/i1 +differs .*older shop\/i2, so ingress-nginx ignores this canary/)
      .and.contain('2 unchanged');
    expect(await reportOf(2021))
      .to.match(/i2 +differs .*older shop\/i1, so ingress-nginx does not serve/)
      .and.contain('2 unchanged');
  });

  it('names what loses the metrics and the log of ingress-nginx', async () => {
    const ruleOn = (name: string, expr: string) =>
      k8s.manifest('PrometheusRule monitoring.coreos.com/v1', `ops/${name}`, {
        groups: [{ rules: [{ expr }] }],
      });
    const canary = (name: string, spec: object, check: object = { name: 'request-success-rate' }) =>
      k8s.manifest('Canary flagger.app/v1beta1', `shop/${name}`, { ...spec, analysis: { metrics: [check] } });
    const query = 'sum(\nnginx_ingress_controller_request_size_sum)';
    const objects = [
      toIngress({}, 0),
      ruleOn('errors', query),
      ruleOn('orphans', 'nginx_ingress_controller_orphan_ingress > 0'),
      ruleOn('unrelated', 'up == 0'),
      k8s.manifest('ScaledObject keda.sh/v1alpha1', 'shop/web', { triggers: [{ metadata: { query } }] }),
      k8s.manifest('MetricTemplate flagger.app/v1beta1', 'shop/size', { query }),
      canary('built-in', { ingressRef: { name: 'i0' } }),
      canary('templated', {}, { templateRef: { name: 'size' } }),
      canary('meshed', { provider: 'istio' }),
    ];
    const subjectsWith = async (settings: object) =>
      (await reportOn(objects, {}, settings)).match(/^[A-Z][a-z][^:\n]*(?=:)/gm);
    expect(await subjectsWith({})).to.deep.equal([
      'Metrics',
      'Canary shop/built-in',
      'Canary shop/templated',
      'MetricTemplate shop/size',
      'PrometheusRule ops/errors',
      'PrometheusRule ops/orphans',
      'ScaledObject shop/web',
      'Access log',
    ]);
    expect(await subjectsWith({ nginx_metrics: true })).to.deep.equal([
      'Canary shop/built-in',
      'PrometheusRule ops/orphans',
      'Access log',
    ]);
  });

  for (const [matchers, loss] of [
    ['job="ingress-nginx"', `job="ingress-nginx" does not select the gateway's pods`],
    ['controller_pod =~ "nginx-.*"', `controller_pod =~ "nginx-.*" does not select the gateway's pods`],
    [`ingress="{{args.name}}", status='502'`, "status='502' misses a failed connection, which is 503 here"],
    ['status=~"502|503|504"', 'status=~"502|503|504" misses a missing Service, which is 500 here'],
    [
      'namespace="shop"',
      `namespace="shop" names the gateway's namespace, unless its PodMonitor has honorLabels`,
    ],
    [
      'job=~".*(nginx|trickster-gateway).*", pod!="", status=~"5\\\\d\\\\d", exported_namespace="shop"',
      undefined,
    ],
    ['status!~"[45].*", ingress=~"(", state="waiting"', undefined],
  ])
    it(`names what {${matchers}} loses in the templates of Argo Rollouts`, async () => {
      const query = `sum(nginx_ingress_controller_requests{${matchers}}) / sum(up{job="app"})`;
      const spec = { metrics: [{ provider: { prometheus: { query } } }] };
      const objects = [
        toIngress({}, 0),
        k8s.manifest('AnalysisTemplate argoproj.io/v1alpha1', 'shop/errors', spec),
        k8s.manifest('ClusterAnalysisTemplate argoproj.io/v1alpha1', 'errors', spec),
      ];
      const lines =
        (await reportOn(objects, {}, { nginx_metrics: true })).match(/^.*AnalysisTemplate.*/gm) ?? [];
      const subjects = loss ? ['AnalysisTemplate shop/errors', 'ClusterAnalysisTemplate errors'] : [];
      expect(lines).to.deep.equal(subjects.map((subject) => `${subject}: ${loss}.`));
    });

  it('is the same for an ingress-nginx with another controller name', async () => {
    const controller = 'k8s.io/internal-ingress-nginx';
    const spec = { ingressClassName: 'internal', rules: [k8s.ingressRule('a.shop.test', 'web')] };
    const objects = [
      k8s.ingressClass('internal', controller),
      k8s.ingress('shop/web', spec, { annotations: { 'example.com/team': 'shop' } }),
    ];
    expect(await reportOn(objects, {}, { controllers: [controller] })).to.contain('1 unchanged');
  });

  const inClass = (name: string) =>
    k8s.ingress(`shop/${name}`, { ingressClassName: name, rules: [k8s.ingressRule(`${name}.test`, 'web')] });

  it('names a served class that does not get the ConfigMap', async () => {
    const classes = { nginx: 'k8s.io/ingress-nginx', office: 'k8s.io/internal-ingress-nginx' };
    const objects = Object.entries(classes).flatMap((one) => [k8s.ingressClass(...one), inClass(one[0])]);
    const text = await reportOn(objects, {}, { controllers: Object.values(classes) });
    expect(text.match(/^IngressClass \w+(?=: .* do not apply)/gm)).to.deep.equal(['IngressClass office']);
    expect(text).not.to.contain('share one address');
  });

  it('names the classes of two ingress-nginx with one controller name, and the key that the manual gives', async () => {
    const objects = ['nginx', 'office'].flatMap((name) => [
      k8s.ingressClass(name, 'k8s.io/ingress-nginx'),
      inClass(name),
    ]);
    expect(await reportOn(objects, {}, {})).to.match(
      /nginx, office share one address.*kubernetes\.ingress_class/,
    );
    expect(sectionOf('docs/migrate/ingress-nginx.md', 'Configure the gateway')).to.match(
      /^\| `--ingress-class` \|.*`kubernetes\.ingress_class`/m,
    );
  });

  it("leaves a Service's annotation to other controllers in validate, if the files lack the class", async () => {
    const service = k8s.service('shop/web', [{ port: 80 }], {
      annotations: { 'konghq.com/plugins': 'key-auth' },
    });
    const validate = (name: string) => reportOn([inClass(name), service], {}, {}, 'validate');
    expect(await validate('public')).to.contain('no problem');
    expect(await validate('trickster')).to.contain('konghq.com/plugins on Service web');
  });

  it('says, like validate, that an ignored access key protects nothing', async () => {
    for (const command of ['migrate', 'validate'] as const)
      expect(await report([{}], { 'auth-url': 'http://login.test/' }, {}, command)).to.match(
        /protects nothing.*use global-auth-url/,
      );
  });

  it('says that every Ingress differs with nginx_strict: false', async () => {
    expect(await report([{}])).to.contain('1 unchanged');
    expect(await report([{}], {}, { nginx_strict: false })).to.match(
      /differs +has the rules of the gateway's own class/,
    );
  });

  it('needs action where an access control closes a host with passthrough', async () => {
    const annotations = { 'ssl-passthrough': 'true' };
    const guard = { 'limit-rps': '10' };
    const both = [{ annotations: { ...annotations, ...guard } }];
    const on = { ssl_passthrough: true };
    expect(await report(both, {}, on)).to.contain('1 needs action');
    expect(await report([{ annotations }, { annotations: guard }], {}, on)).to.contain('would bypass');
    expect(await report([{ annotations }], {}, on)).to.contain('1 unchanged');
    expect(await report(both)).to.contain('0 needs action');
  });

  it('differs where an address list applies to a host with passthrough', async () => {
    const annotations = { 'ssl-passthrough': 'true', 'whitelist-source-range': '10.0.0.0/8' };
    expect(await report([{ annotations }], {}, { ssl_passthrough: true }))
      .to.contain('1 differs')
      .and.to.contain('keeps the address lists');
    expect(await report([{ annotations }])).to.contain('1 unchanged');
  });

  it('needs action for a wildcard certificate of another namespace', async () => {
    const wildcard = { host: '*.shop.test', secretName: 'wildcard' };
    expect(await report([wildcard, { namespace: 'blog' }])).to.match(
      /blog\/i1 +needs action .*copy the Secret/,
    );
    expect(await report([wildcard, { namespace: 'blog', secretName: 'copy' }])).to.contain('2 unchanged');
    expect(await report([wildcard, {}])).to.contain('2 unchanged');
  });

  it('differs for two certificates only if their Ingresses have the same age', async () => {
    expect(await report([{ secretName: 'one' }, { secretName: 'two' }])).to.contain('2 differs');
    expect(await report([{ secretName: 'one' }, { secretName: 'two', year: 2021 }])).to.contain(
      '2 unchanged',
    );
  });

  for (const [name, ...values] of [
    ['server-snippet', 'add_header X-A 1;', 'add_header X-A 2;'],
    ['server-alias', 'one.test', 'two.test'],
    ['auth-tls-secret', 'shop/one', 'shop/two'],
    ['upstream-hash-by', '$remote_addr', ''],
    ['session-cookie-name', 'one', 'two'],
  ] as const)
    it(`differs if two Ingresses disagree on ${name}`, async () => {
      const having = (value: string): Given => ({ annotations: { affinity: 'cookie', [name]: value } });
      expect(await report(values.map(having))).to.contain('2 differs');
      expect(await report([having(values[0]), having(values[0])])).to.contain('2 unchanged');
    });

  it('only mentions an annotation that ingress-nginx ignores too', async () => {
    const annotations = {
      'rate-limit': '5',
      'proxy-read-timeout': '60s',
      'ingress.kubernetes.io/ssl-redirect': 'true',
    };
    const text = await report([{ annotations }]);
    for (const expected of ['1 unchanged', ...Object.keys(annotations)]) expect(text).to.contain(expected);
  });
});

describe('the Service of ingress-nginx in migrate --report', () => {
  const AWS = 'service.beta.kubernetes.io/aws-load-balancer-';
  const LABELS = { 'helm.sh/chart': 'ingress-nginx-4.15.1', 'app.kubernetes.io/component': 'controller' };

  async function restrictions(spec: object, annotations: Texts = {}, labels: Texts = LABELS) {
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace: 'infra', name: 'office', labels, annotations },
      spec: { type: 'LoadBalancer', ports: [{ name: 'http', port: 80 }], ...spec },
    };
    const { text } = await migrateCommand(['-'], {
      gatewayClass: 'trickster',
      gatewayNamespace: 'infra',
      output: 'yaml',
      report: true,
      standardInput: Buffer.from(k8s.jsonOf([service, toIngress({}, 0)])),
    });
    expect(text).to.include('1 Ingress: 1 unchanged');
    return /^Service infra\/office: .*\n((?: {2}.*\n)+)/m.exec(text)?.[1]?.trim().split('\n  ');
  }

  it('is named with its internal annotation, source ranges and traffic policy', async () => {
    const spec = { loadBalancerSourceRanges: ['10.0.0.0/8', '192.0.2.0/24'], externalTrafficPolicy: 'Local' };
    const annotations = { [`${AWS}scheme`]: 'internal', 'meta.helm.sh/release-name': 'internal' };
    expect(await restrictions(spec, annotations)).to.deep.equal([
      `annotation ${AWS}scheme: internal`,
      'loadBalancerSourceRanges: [10.0.0.0/8, 192.0.2.0/24]',
      'externalTrafficPolicy: Local',
    ]);
  });

  for (const [key, value] of Object.entries({
    [`${AWS}internal`]: '0.0.0.0/0',
    [`${AWS}security-groups`]: 'sg-1',
    'service.beta.kubernetes.io/azure-load-balancer-internal': 'true',
    'service.beta.kubernetes.io/load-balancer-source-ranges': '192.0.2.0/24',
    'networking.gke.io/load-balancer-type': 'Internal',
    'load-balancer.hetzner.cloud/disable-public-network': 'true',
    'metallb.universe.tf/address-pool': 'office',
    [`${AWS}type`]: 'external',
  }))
    it(`is named with ${key}`, async () => {
      expect(await restrictions({}, { [key]: value })).to.deep.equal([`annotation ${key}: ${value}`]);
    });

  it('is named with annotations that work only together', async () => {
    expect(
      await restrictions({}, { [`${AWS}type`]: 'external', [`${AWS}scheme`]: 'internal' }),
    ).to.have.members([`annotation ${AWS}type: external`, `annotation ${AWS}scheme: internal`]);
  });

  it('is named with a fixed address, which cannot be copied', async () => {
    expect(
      await restrictions({ loadBalancerIP: '10.0.0.5' }, { 'metallb.io/loadBalancerIPs': '10.0.0.6' }),
    ).to.deep.equal([
      'annotation metallb.io/loadBalancerIPs: 10.0.0.6 (use a free one of the same network)',
      'loadBalancerIP: 10.0.0.5 (use a free one of the same network)',
    ]);
  });

  it('is named with an unknown annotation that may identify its load balancer', async () => {
    expect(await restrictions({}, { 'lb.example.com/allowed-addresses': '10.0.0.0/8' })).to.deep.equal([
      'annotation lb.example.com/allowed-addresses: 10.0.0.0/8 (unless it identifies the load balancer)',
    ]);
  });

  it('is named if it has no load balancer', async () => {
    expect(await restrictions({ type: 'ClusterIP' })).to.deep.equal(['type: ClusterIP']);
  });

  it('is left out if it has nothing to copy, as are the Services of the webhook and of other programs', async () => {
    expect([
      await restrictions(
        { externalTrafficPolicy: 'Cluster' },
        { [`${AWS}name`]: 'office', 'cloud.google.com/neg-status': '{}' },
      ),
      await restrictions({ type: 'ClusterIP', ports: [{ name: 'https-webhook', port: 443 }] }),
      await restrictions({ externalTrafficPolicy: 'Local' }, {}, { app: 'mail' }),
    ]).to.deep.equal([undefined, undefined, undefined]);
  });
});
