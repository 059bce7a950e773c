import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

import { FOREIGN_POLICY_RESOURCES } from '../../../../src/control-plane/apis/foreign-policy.js';
import { KINDS } from '../../../../src/control-plane/apis/kinds.js';
import { diffLive } from '../../../../src/tools/cli/plugin/diff-live.js';
import * as k8s from '../../../support/manifests.js';

const metadata = (name: string, namespace = 'shop') => ({
  name,
  namespace,
  creationTimestamp: '2024-01-01T00:00:00Z',
});
const route = (name: string, backend: string) => k8s.httpRoute(`shop/${name}`, 'edge', [k8s.ruleTo(backend)]);
const ingress = (name: string, annotations: Record<string, string> = {}) =>
  k8s.ingress(
    `shop/${name}`,
    { rules: [k8s.ingressRule('old.test', name)] },
    { annotations: k8s.nginxAnnotations(annotations) },
  );
const canary = (weight: number) => ingress('b', { canary: 'true', 'canary-weight': String(weight) });

const LISTS: Readonly<Record<string, readonly object[]>> = {
  pods: [{ spec: { volumes: [{ secret: {} }, { configMap: { name: 'settings' } }] } }],
  configmaps: [
    {
      metadata: metadata('settings', 'gateway'),
      data: {
        'trickster-gateway.yaml':
          'kubernetes: { gateway_class_controller_name: example.com/ours, ingress: { controllers: [k8s.io/ingress-nginx] } }',
      },
    },
  ],
  services: ['a', 'b'].map((name) => ({ metadata: metadata(name), spec: { ports: [{ port: 80 }] } })),
  gatewayclasses: [{ metadata: { name: 'ours' }, spec: { controllerName: 'example.com/ours' } }],
  gateways: [
    {
      metadata: metadata('edge'),
      spec: { gatewayClassName: 'ours', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] },
    },
  ],
  ingressclasses: [k8s.ingressClass()],
  ingresses: [ingress('a'), canary(10)],
  httproutes: [{ ...route('web', 'a'), metadata: metadata('web') }],
};

const GUARD = {
  apiVersion: 'gateway.envoyproxy.io/v1alpha1',
  kind: 'SecurityPolicy',
  metadata: metadata('login'),
  spec: { targetSelectors: [{ kind: 'HTTPRoute', matchLabels: { access: 'staff' } }], jwt: {} },
};

const kubectl = {
  json([, resource = '']: readonly string[]): Promise<unknown> {
    const items = LISTS[resource.split('.')[0] ?? ''];
    if (resource === 'securitypolicies.gateway.envoyproxy.io') return Promise.resolve({ items: [GUARD] });
    if (items) return Promise.resolve({ items });
    return Promise.reject(
      new Error(
        resource === 'secrets' || resource === 'authpolicies.kuadrant.io'
          ? `Error from server (Forbidden): ${resource}`
          : "the server doesn't have a resource type",
      ),
    );
  },
};

async function diff(input: object | string): Promise<string> {
  const flags = {
    gatewayNamespace: 'gateway',
    selector: 'a=b',
    standardInput: Buffer.from(typeof input === 'string' ? input : k8s.yamlOf([input])),
  };
  return (await diffLive(kubectl, ['-'], flags)).text;
}

describe('kubectl trickster diff', () => {
  it("compares with the live objects, under the gateway's own configuration", async () => {
    expect(await diff(route('web', 'b'))).to.contain('moves from Service shop/a:80 to Service shop/b:80');
  });

  it('lets an existing route win against a new one', async () => {
    expect(await diff(route('aaa', 'b'))).to.contain('No change found');
  });

  it('reports the weight of a canary Ingress, although it lists no EndpointSlices', async () => {
    expect(await diff(canary(100))).to.match(/^BACKEND +http:\/\/old\.test/m);
  });

  it('calls requests unreachable if the main backend of a canary breaks', async () => {
    const broken = k8s.ingress('shop/a', { rules: [k8s.ingressRule('old.test', 'missing')] });
    expect(await diff(broken)).to.match(/^UNREACHABLE +http:\/\/old\.test.*status 500 \(90%\)/ms);
  });

  it('does so even if the canary has all the weight, because it may have no endpoints', async () => {
    const broken = k8s.ingress('shop/a', { rules: [k8s.ingressRule('old.test', 'missing')] });
    expect(await diff(k8s.yamlOf([broken, canary(100)]))).to.match(/^UNREACHABLE +http:\/\/old\.test/m);
    expect(await diff(canary(100))).not.to.contain('UNREACHABLE');
  });

  it('refuses input without any object, but accepts objects that the gateway does not read', async () => {
    for (const text of [
      '',
      '# nothing\n',
      'a: [',
      'kind: Kustomization\nresources: [../base]',
      'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization',
    ])
      expect(await diff(text).catch(String)).to.contain('No Kubernetes object found in -');
    expect(await diff(k8s.manifest('Deployment apps/v1', 'shop/web', {}))).to.contain('No change found');
  });

  it('names the kinds that the user may not list', async () => {
    expect(await diff(route('web', 'a'))).to.contain('INCONCLUSIVE  Secret: you may not list');
    expect(await diff(route('web', 'a'))).to.contain(
      'INCONCLUSIVE  authpolicies.kuadrant.io: you may not list',
    );
  });

  it('sees that a live policy of another implementation would close a route', async () => {
    const labeled = { ...route('web', 'a'), metadata: { ...metadata('web'), labels: { access: 'staff' } } };
    expect(await diff(labeled)).to.contain(
      'SecurityPolicy shop/login of gateway.envoyproxy.io restricts access',
    );
  });

  it("lists the same kinds of other implementations as the gateway's role", () => {
    const [role] = parseAllDocuments(readFileSync('config/rbac/cluster-role.yaml', 'utf8'));
    const { rules } = role?.toJS() as {
      rules: { apiGroups: string[]; resources: string[]; verbs: string[] }[];
    };
    const foreign = rules
      .filter(({ verbs }) => verbs.includes('list'))
      .flatMap(({ apiGroups, resources }) =>
        apiGroups
          .filter((group) => KINDS.every((kind) => kind.group !== group) && !group.endsWith('k8s.io'))
          .flatMap((group) => resources.map((plural) => `${plural}.${group}`)),
      );
    expect(foreign).to.have.members([...FOREIGN_POLICY_RESOURCES]);
  });
});
