import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';

import { expect } from 'chai';

import { translateSnapshot } from '../../../../src/app/translation/translate-files.js';
import { KINDS } from '../../../../src/control-plane/apis/kinds.js';
import { serviceNameOf } from '../../../../src/control-plane/graph/addresses/address-services.js';
import type { JsonObject } from '../../../../src/control-plane/kube/client/json.js';
import { FIELD_MANAGER } from '../../../../src/control-plane/status/api-writes.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import type { ProxyConfiguration } from '../../../../src/shared/ir/proxy-configuration.js';
import { compareWithLive } from '../../../../src/tools/cli/plugin/validate-live.js';
import type { Report } from '../../../../src/tools/cli/validate-command.js';
import { redactConfiguration } from '../../../../src/operations/management/management-handlers.js';
import { selfSigned } from '../../../support/certificates.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { gatewayManifest, OUR_CLASS, routeManifest } from '../../../support/translation/manifests.js';
import { CONTROLLER_NAME } from '../../../support/translation/settings.js';

const NGINX = 'kubernetes: { ingress: { controllers: [k8s.io/ingress-nginx] } }';
const BASE = [OUR_CLASS, gatewayManifest('infra/edge'), k8s.ingressClass(), k8s.service('shop/web')];
const route = (id: string, creationTimestamp: string): JsonObject =>
  routeManifest(id, 'shop.test', ['infra/edge'], { metadata: { creationTimestamp }, rules: [{}] });
const [ROUTE, OLDER] = [route('shop/web', '2025-06-01T00:00:00Z'), route('blog/web', '2025-01-01T00:00:00Z')];
const configMap = (name: string, data: object): JsonObject => k8s.configMap(`system/${name}`, data);
const invalidPolicy = (accepted: string): JsonObject => ({
  ...k8s.dated('TricksterTrafficPolicy', 'shop/staff', {
    targetRefs: [{ kind: 'HTTPRoute', name: 'web' }],
    ipACL: { allow: ['nowhere'] },
  }),
  status: {
    ancestors: [
      {
        controllerName: CONTROLLER_NAME,
        conditions: ['Accepted', 'ResolvedRefs'].map((type) => ({ type, status: accepted })),
      },
    ],
  },
});
const ingress = (range: string): JsonObject =>
  k8s.dated(
    'Ingress',
    'shop/admin',
    {
      ingressClassName: 'nginx',
      rules: [
        {
          host: 'admin.test',
          http: { paths: [{ backend: { service: { name: 'web', port: { number: 80 } } } }] },
        },
      ],
    },
    { annotations: { 'nginx.ingress.kubernetes.io/whitelist-source-range': range } },
  );

/** `served` stands for what an earlier release made of the live objects. Undefined: no pod can be reached. */
function validate(
  served: readonly JsonObject[] | undefined,
  live: readonly JsonObject[],
  config = NGINX,
  { container = {}, ...flags }: { container?: object; config?: string; strict?: boolean } = {},
): Promise<Report> {
  const objects = [...BASE, ...live, configMap('settings', { 'trickster-gateway.yaml': config })];
  const json = ([verb, resource = '']: readonly string[]): Promise<unknown> => {
    expect(verb).to.equal('get');
    const { kind } = KINDS.find(({ plural }) => plural === resource.split('.')[0]) ?? {};
    const pods = [{ spec: { containers: [container], volumes: [{ configMap: { name: 'settings' } }] } }];
    return Promise.resolve({
      items: resource === 'pods' ? pods : objects.filter((one) => one['kind'] === kind),
    });
  };
  const read = (): Promise<ProxyConfiguration> => {
    if (!served) return Promise.reject(new Error('port-forward is forbidden'));
    const cluster = clusterFrom([...BASE, ...served].map((raw) => objectFrom(raw, 'tolerant')));
    const { configuration } = translateSnapshot(parseOptions(NGINX, 'test'), cluster);
    return Promise.resolve(redactConfiguration(configuration) as ProxyConfiguration);
  };
  return compareWithLive({ json }, read, { gatewayNamespace: 'system', selector: 'a=b', ...flags });
}

describe('validate --cluster', () => {
  it('warns of an access key and a certificate that ingress-nginx ignores', async () => {
    const hostless = k8s.dated('Ingress', 'shop/all', {
      ingressClassName: 'nginx',
      tls: [{ secretName: 'own' }],
      defaultBackend: { service: { name: 'web', port: { number: 80 } } },
    });
    const live = [hostless, configMap('nginx', { 'auth-url': 'http://login.test/' })];
    const { text } = await validate([], live, NGINX.replace(']', '], nginx_configmap: system/nginx'));
    expect(text)
      .to.match(/warning: .*protects nothing.*use global-auth-url/)
      .and.match(/warning: .*instead of Secret shop\/own/);
  });

  it('names a policy that would be refused, and the route that it would close', async () => {
    const { text, exitCode } = await validate([ROUTE], [ROUTE, invalidPolicy('True')]);
    expect(text).to.contain('HTTPRoute shop/web\n  rule 0 for shop.test on port 80 would fail');
    expect(text).to.contain('TricksterTrafficPolicy shop/staff\n  Accepted would be False');
    expect(exitCode).to.equal(1);
  });

  describe('with a TCP listener under an address list', () => {
    const ssh = [
      gatewayManifest('shop/git', { listeners: [{ name: 'ssh', port: 22, protocol: 'TCP' }] }),
      k8s.dated('TCPRoute', 'shop/ssh', { parentRefs: [{ name: 'git' }], rules: [k8s.ruleTo('web')] }),
    ];
    const list = (ipACL: object) =>
      k8s.trafficPolicy('shop/office', { kind: 'Gateway', name: 'git' }, { ipACL });
    const listed = [...ssh, list({ allow: ['10.0.0.0/8'] })];

    it('warns if the running version does not apply the list, or cannot be read', async () => {
      for (const served of [ssh, undefined])
        expect((await validate(served, listed)).text).to.contain(
          'warning: Gateway shop/git: listener ssh on TCP port 22 would refuse clients that TricksterTrafficPolicy shop/office denies',
        );
    });

    it('does not warn if the list applies already', async () => {
      expect((await validate(listed, listed)).text).not.to.contain('would refuse');
    });

    it('names the route if the list cannot be loaded', async () => {
      const { text, exitCode } = await validate(ssh, [...ssh, list({ allowFrom: { name: 'absent' } })]);
      expect(text).to.contain(
        'TCPRoute shop/ssh\n  * on port 22 would fail: TricksterTrafficPolicy shop/office',
      );
      expect(exitCode).to.equal(1);
    });
  });

  it('names a route that a plugin of Kong would close', async () => {
    const metadata = { annotations: { 'konghq.com/plugins': 'keys' } };
    const guarded = routeManifest('shop/web', 'shop.test', ['infra/edge'], { metadata, rules: [{}] });
    const { text, exitCode } = await validate([ROUTE], [guarded]);
    expect(text).to.contain('would fail: The annotation konghq.com/plugins (keys)');
    expect(text).to.contain('note: HTTPRoute shop/web: The annotation');
    expect(exitCode).to.equal(1);
  });

  it('counts the backend of a canary Ingress as served, although it lists no EndpointSlices', async () => {
    const annotations = k8s.nginxAnnotations({ canary: 'true', 'canary-weight': '10' });
    const live = [
      ingress('10.0.0.0/8'),
      k8s.ingress('shop/next', { rules: [k8s.ingressRule('admin.test', 'next')] }, { annotations }),
      k8s.service('shop/next'),
      k8s.endpointSlice('shop/next-1', 'next', [{ port: 80 }], [{ addresses: ['10.0.0.1'] }]),
    ];
    expect((await validate(live, live)).text).to.contain('nothing would stop working');
  });

  it('names an Ingress that would fail closed, with the annotation', async () => {
    const { text } = await validate([ingress('10.0.0.0/8')], [ingress('nowhere')]);
    expect(text, text).to.match(
      /^Ingress shop\/admin\n.*whitelist-source-range.*\n {2}path \/ for admin.test on port \d+ would fail/,
    );
  });

  it('names a rule whose order of steps can open access, without failing', async () => {
    const backendRef = { name: 'web', port: 80 };
    const filters = [
      { type: 'URLRewrite', urlRewrite: { path: { type: 'ReplaceFullPath', replaceFullPath: '/' } } },
      { type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', backendRef, http: {} } },
    ];
    const objects = [
      routeManifest('shop/web', 'shop.test', ['infra/edge'], {
        rules: [{ filters, backendRefs: [backendRef] }],
      }),
    ];
    const { text, exitCode } = await validate(objects, objects);
    expect(text).to.contain('note: HTTPRoute shop/web: spec.rules[0] rewrites the URL before ExternalAuth');
    expect(exitCode).to.equal(0);
  });

  for (const [memory, workers, args, expected] of [
    ['2Gi', 0, [], /^\d+ served object/],
    ['512Mi', 8, [], /^warning: With 8 workers, .* limit is 512 MiB. Set engine.workers to 3, or raise/],
    ['512Mi', 0, ['--workers=6'], /^warning: With 6 workers/],
    ['128Mi', 0, [], /^warning: With 1 worker, .* Raise the memory limit to 256Mi/],
  ] as const)
    it(`compares ${args[0] ?? `engine.workers ${workers}`} with a pod's limit of ${memory}`, async () => {
      const container = { args, resources: { limits: { memory } } };
      const { text, exitCode } = await validate([ROUTE], [ROUTE], `engine: { workers: ${workers} }`, {
        container,
      });
      expect(text).to.match(expected);
      expect(exitCode).to.equal(0);
    });

  for (const [memory, workers, severity, exitCode] of [
    ['512Mi', 0, 'note', 0],
    ['512Mi', 3, 'note', 0],
    ['512Mi', 4, 'warning', 1],
  ] as const)
    it(`gives a ${severity} for a firewall with engine.workers ${workers} in ${memory}`, async () => {
      const objects = [
        ROUTE,
        k8s.dated('TricksterTrafficPolicy', 'shop/waf', {
          targetRefs: [{ kind: 'HTTPRoute', name: 'web' }],
          waf: {},
        }),
      ];
      const container = { resources: { limits: { memory } } };
      const report = await validate(objects, objects, `engine: { workers: ${workers} }`, {
        container,
        strict: true,
      });
      expect(report.text).to.match(new RegExp(`^${severity}: With .* 410 for the firewall`));
      expect(report.exitCode).to.equal(exitCode);
    });

  it('names an Ingress that secret_namespaces would newly leave with the default certificate', async () => {
    const { certificate, privateKey } = selfSigned(['admin.test']);
    const plain = ingress('10.0.0.0/8');
    const objects = [
      {
        ...plain,
        spec: { ...(plain['spec'] as object), tls: [{ hosts: ['admin.test'], secretName: 'tls' }] },
      },
      k8s.encoded(k8s.tlsSecret('shop/tls', { certificate, privateKey })),
    ];
    const listing = (namespace: string) => NGINX.replace('{', `{ secret_namespaces: [${namespace}],`);
    const config = `${mkdtempSync(`${tmpdir()}/narrow-`)}/config.yaml`;
    writeFileSync(config, listing('infra'));
    const { text, exitCode } = await validate(objects, objects, NGINX, { config });
    expect(text).to.match(/^Ingress shop\/admin\n.*Secret shop\/tls is not read.*secret_namespaces/);
    expect(exitCode).to.equal(1);
    expect(await validate(objects, objects, listing('infra'), { config })).to.include({ exitCode: 0 });
    writeFileSync(config, listing('shop'));
    expect(await validate(objects, objects, NGINX, { config })).to.include({ exitCode: 0 });
  });

  it('leaves out what fails already', async () => {
    const objects = [ROUTE, invalidPolicy('False'), ingress('nowhere')];
    const { text, exitCode } = await validate(objects, objects);
    expect(text).to.match(/^1 served object compared; nothing would stop/);
    expect(exitCode).to.equal(0);
  });

  it('decides hostnames by the record and the watched namespaces, as a pod does', async () => {
    expect((await validate([ROUTE], [ROUTE, OLDER])).text).to.contain('belongs to routes in namespace blog');
    const record = configMap('trickster-gateway-hostnames', {
      'v1.trickstercache.org_gateway-controller': '1 shop shop.test 80\n',
    });
    expect(await validate([ROUTE], [ROUTE, OLDER, record])).to.include({ exitCode: 0 });
    expect(
      await validate([ROUTE], [ROUTE, OLDER], 'kubernetes: { watch_namespaces: [shop, infra] }'),
    ).to.include({ exitCode: 0 });
  });

  for (const [key, manager, isNamed] of [
    ['external-dns.kubernetes.io/target', FIELD_MANAGER, true],
    ['service.beta.kubernetes.io/do-loadbalancer-ip', FIELD_MANAGER, true],
    ['external-dns.kubernetes.io/target', 'kubectl-annotate', false],
    ['networking.gke.io/target-pool', FIELD_MANAGER, false],
  ] as const)
    it(`${isNamed ? 'names' : 'leaves out'} a Gateway whose Service has ${key} from ${manager}`, async () => {
      const spec = { type: 'LoadBalancer', selector: { app: 'edge' } };
      const metadata = {
        annotations: { [key]: 'a' },
        managedFields: [{ manager, fieldsV1: { 'f:metadata': { 'f:annotations': { [`f:${key}`]: {} } } } }],
      };
      const { text, exitCode } = await validate(
        [],
        ['edge', serviceNameOf('infra/edge')].map((name, index) =>
          k8s.manifest(
            'Service',
            `system/${name}`,
            { ...spec, ports: [{ port: 80, targetPort: 20_000 + index }] },
            metadata,
          ),
        ),
        'kubernetes: { published_service: { namespace: system, name: edge }, defaults: { addressing: service } }',
      );
      expect(text.includes(`would lose the annotation ${key}`), text).to.equal(isNamed);
      expect(exitCode, text).to.equal(Number(isNamed));
    });

  it('needs none of the files that only the pods have', async () => {
    const config =
      'tls: { default_certificate: /mounted/tls }\nauthenticators: { staff: { provider: basic, users_file: /mounted/users } }';
    const { text, exitCode } = await validate([ROUTE], [ROUTE], config);
    expect(text).to.contain('warning: not checked: authenticators.staff');
    expect(exitCode).to.equal(0);
  });

  it('lists every failing rule if no pod can be reached', async () => {
    const { text } = await validate(undefined, [ROUTE, ingress('nowhere')]);
    expect(text)
      .to.contain('Ingress shop/admin')
      .and.contain('port-forward is forbidden')
      .and.not.contain('HTTPRoute');
  });
});
