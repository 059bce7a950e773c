import { expect } from 'chai';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { type Fields, migrate, siteRoute } from '../../support/app/migrated-site.js';
import * as k8s from '../../support/manifests.js';
import { gatewayManifest } from '../../support/translation/manifests.js';

const SITE = [gatewayManifest('infra/edge', { gatewayClassName: 'eg' }), siteRoute('web')];
const beside = (text: string) => ({ standardInput: Buffer.from(`${k8s.yamlOf(SITE)}\n---\n${text}\n`) });
const document = (apiVersion: string, kind: string, rest: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: { name: &app wiki }\n${rest}`;
const release = (spec: string): string =>
  document('helm.toolkit.fluxcd.io/v2', 'HelmRelease', `spec:\n  ${spec}`);
const ingress = (host: string): Fields => k8s.dated('Ingress', 'shop/wiki', { rules: [{ host }] });

describe('the files of a Flux repository', () => {
  const accepted = {
    'an alias as a key': release('*app : 1'),
    'an alias as a key, without a space': release('*app: ${REPLICAS}'),
    'an unindented flow sequence': release('a: [\n1\n]'),
    'an unindented continuation of a string': release('a: "x\ny"'),
    'a template of another program in a string': release('a: "{{ $labels.x }}\n  y"'),
    'an embedded manifest': release(
      '*app:\n    - apiVersion: networking.k8s.io/v1\n      kind: NetworkPolicy',
    ),
    'hundreds of aliases': release(`a: [${'*app, '.repeat(300)}]`),
    'a replacement character': release('a: "\uFFFD"'),
    'an alias as a key of a ConfigMap': document('v1', 'ConfigMap', 'data:\n  *app : x'),
    'an XMesh': document('gateway.networking.x-k8s.io/v1alpha1', 'XMesh', ''),
    "a placeholder in a Secret's name": 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: ${APP}-backup',
    "a placeholder in a Secret's data": document('v1', 'Secret', 'data:\n  tls.key: ${KEY}'),
  };
  for (const [title, text] of Object.entries(accepted))
    it(`are validated and converted with ${title}`, async () => {
      const validated = validateCommand(['-'], beside(text));
      expect(validated.exitCode, validated.text).to.equal(0);
      const { report } = await migrate([], undefined, { gateways: true, ...beside(text) });
      expect(report).to.include('1 Gateway and 1 route became');
    });

  const policy = document('trickstercache.org/v1alpha1', 'TricksterTrafficPolicy', 'spec: {}');
  const refused = {
    "another product's policy": document('gateway.envoyproxy.io/v1alpha1', 'SecurityPolicy', 'spec: ['),
    'a policy after a lost separator': `${release('a: 1')}\n${policy}`,
    'a policy after an indented separator': `${release('a: 1')}\n ---\n${policy.replaceAll(/^/gm, ' ')}`,
    "an unknown product's policy": document(
      'other.test/v1',
      'Login',
      'spec: { targetRefs: [{ kind: HTTPRoute',
    ),
    'a List': document('v1', 'List', 'items: ['),
  };
  for (const [title, text] of Object.entries(refused))
    it(`are refused if ${title} does not parse`, () => {
      expect(validateCommand(['-'], beside(text)).text).to.include('is not valid YAML');
    });

  it('are not converted while a route has a placeholder', async () => {
    const route = { ...siteRoute('wiki'), spec: { hostnames: ['wiki.${DOMAIN}'] } };
    const { text, report, exitCode } = await migrate([...SITE, route], undefined, { gateways: true });
    expect(report).to.include('HTTPRoute shop/wiki: spec.hostnames[0] is a template placeholder');
    expect([text, exitCode]).to.deep.equal(['', 1]);
  });

  it("are not converted while an access policy's target is a placeholder", async () => {
    const login = k8s.dated('SecurityPolicy gateway.envoyproxy.io/v1alpha1', 'shop/login', {
      targetRefs: [{ kind: 'HTTPRoute', name: '${APP}' }],
      basicAuth: {},
    });
    const { report, exitCode } = await migrate([...SITE, login], undefined, { gateways: true });
    expect(report).to.include('SecurityPolicy shop/login: is a template');
    expect(exitCode).to.equal(1);
  });

  it('are converted beside the unnamed Namespace of a kustomize component', async () => {
    const { report } = await migrate([...SITE, k8s.manifest('Namespace', '_', {})], undefined, {
      gateways: true,
    });
    expect(report).to.include('Namespace _').and.include('1 route became');
  });

  const omitted = {
    'is a template placeholder': [ingress('wiki.${DOMAIN}')],
    'is defined twice': [ingress('a.test'), ingress('b.test')],
    'decrypt it first': [{ ...ingress('a.test'), sops: { mac: 'a' } }],
    'convert it to networking.k8s.io/v1': [{ ...ingress('a.test'), apiVersion: 'extensions/v1beta1' }],
  };
  for (const [reason, objects] of Object.entries(omitted))
    it(`have each omitted object named by migrate: ${reason}`, async () => {
      for (const flags of [{}, { report: true }, { check: true }, { gateways: true }]) {
        const { report } = await migrate([...SITE, ...objects], undefined, flags);
        expect(report).to.include('shop/wiki').and.include(reason);
      }
    });
});
