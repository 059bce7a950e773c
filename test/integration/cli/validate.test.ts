import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { translateCommand } from '../../../src/tools/cli/translate-command.js';
import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { selfSigned } from '../../support/certificates.js';

const GATEWAY = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: trickster}
spec: {controllerName: trickstercache.org/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: infra}
spec:
  gatewayClassName: trickster
  listeners:
    - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
    - name: https
      port: 443
      protocol: HTTPS
      tls: {certificateRefs: [{name: missing-secret}]}
`;

const route = (name: string, rule: string, parent = 'gw'): string => `
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: ${name}, namespace: team}
spec:
  parentRefs: [{name: ${parent}, namespace: infra}]
  rules:
    - ${rule}
`;

const ROUTES =
  route('no-service', 'backendRefs: [{name: ghost, port: 80}]') +
  route('no-port', 'backendRefs: [{name: web}]') +
  route('wrong-kind', 'backendRefs: [{kind: Widget, name: web, port: 80}]') +
  route('no-grant', 'backendRefs: [{name: far, namespace: elsewhere, port: 80}]') +
  route('bad-path', 'matches: [{path: {type: PathPrefix, value: no-slash}}]') +
  route('bad-regex', 'matches: [{path: {type: RegularExpression, value: "/(?>a)"}}]') +
  route('slip', 'backendRefs: [{name: web, prot: 80}]') +
  route('no-gateway', 'backendRefs: [{name: web, port: 80}]', 'gwe') +
  `
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: {name: lost, namespace: team}
spec:
  targetRefs: [{kind: HTTPRoute, name: nowhere}]
  handler: proxycache
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: team}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: far, namespace: elsewhere}
spec: {ports: [{port: 80}]}
`;

describe('trickster-gateway validate', () => {
  let directory: string;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'validate-'));
  });

  afterEach(() => {
    rmSync(directory, { recursive: true });
  });

  it('reports different mistakes in one run, each with a location and what is wrong', () => {
    writeFileSync(join(directory, 'gateway.yaml'), GATEWAY);
    writeFileSync(join(directory, 'routes.yaml'), ROUTES);
    const { text, exitCode } = validateCommand([directory]);
    const lines = text.trimEnd().split('\n');
    expect(exitCode).to.equal(1);
    const mistakes: readonly (readonly [location: RegExp, words: readonly string[]])[] = [
      [/gateway\.yaml:\d+: warning: Gateway infra\/gw: /, ['listener https', 'missing-secret is not in']],
      [/routes\.yaml:\d+: warning: HTTPRoute team\/no-service: /, ['Service team/ghost is not in']],
      [/routes\.yaml:\d+: HTTPRoute team\/no-port: /, ['port']],
      [/routes\.yaml:\d+: HTTPRoute team\/wrong-kind: /, ['InvalidKind', 'Widget']],
      [/routes\.yaml:\d+: warning: HTTPRoute team\/no-grant: /, ['no ReferenceGrant in namespace elsewhere']],
      [/routes\.yaml:\d+: HTTPRoute team\/bad-path: /, ['value', '/']],
      [/routes\.yaml:\d+: HTTPRoute team\/bad-regex: /, ['UnsupportedValue', '(?>a)']],
      [/routes\.yaml:\d+: HTTPRoute team\/slip: /, ['prot', 'port']],
      [
        /routes\.yaml:\d+: warning: HTTPRoute team\/no-gateway: spec\.parentRefs/,
        ['infra/gwe', 'did you mean infra/gw?'],
      ],
      [/routes\.yaml:\d+: warning: TricksterCachePolicy team\/lost: /, ['HTTPRoute team/nowhere is not in']],
    ];
    for (const [location, words] of mistakes) {
      const found = lines.find((line) => location.test(line) && words.every((word) => line.includes(word)));
      expect(found, `${String(location)} ${words.join(' ')} in\n${text}`).to.be.a('string');
    }
    expect(lines.at(-1)).to.match(/^\d+ objects, 5 problems, 5 warnings$/);
  });

  it('is content with what is right', () => {
    writeFileSync(join(directory, 'gateway.yaml'), GATEWAY.replace(/ {4}- name: https[\s\S]*/, ''));
    expect(validateCommand([directory])).to.deep.equal({ text: '2 objects, no problem\n', exitCode: 0 });
  });

  it('checks a route whose Gateway and Services the cluster has; --strict requests all of them', () => {
    const text =
      route('web', 'backendRefs: [{name: web, port: 80}]') +
      route('bad', '{matches: [{method: PUT}], backendRefs: [{kind: Widget, name: web}]}');
    const standardInput = Buffer.from(text);
    const report = validateCommand(['-'], { standardInput });
    expect(report.text).to.equal(
      [
        'standard input:7: warning: HTTPRoute team/web: spec.parentRefs[0]: Gateway infra/gw is not in these files (referenced by 1 more)',
        '  Fix: Create the parent, or correct the reference to it. Until then, the affected requests fail.',
        'standard input:9: warning: HTTPRoute team/web: spec.rules[0].backendRefs[0]: Service team/web is not in these files',
        '  Fix: Create the Service, or correct the name or the namespace. Until then, the affected requests fail.',
        'standard input:18: HTTPRoute team/bad: ResolvedRefs would be False (InvalidKind): spec.rules[0].backendRefs[0]: Widget of group "" is not a supported backend; use a core Service or an XBackend',
        '  Fix: Correct the group and kind of the reference, such as Service for a backend or ConfigMap for a CA. Until then, the affected requests fail.',
        '2 objects, 1 problem, 2 warnings',
        '',
      ].join('\n'),
    );
    const good = { standardInput: Buffer.from(route('web', 'backendRefs: [{name: web, port: 80}]')) };
    expect(validateCommand(['-'], good).exitCode).to.equal(0);
    expect(validateCommand(['-'], { ...good, strict: true }).exitCode).to.equal(1);
  });

  it('only warns of the Secret of a policy, which the cluster may have', () => {
    const policy = `
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: {name: users, namespace: team}
spec: {targetRefs: [{kind: HTTPRoute, name: a}], authentication: {basic: {usersFrom: {name: users}}}}`;
    const standardInput = Buffer.from(GATEWAY + route('a', 'name: a') + policy);
    const { text, exitCode } = validateCommand(['-'], { standardInput });
    expect(text).to.include('Secret team/users is not in these files');
    expect(exitCode, text).to.equal(0);
  });

  it('does not miss what is there and faulty', () => {
    const gateway = GATEWAY.replace('port: 80,', 'port: http,');
    const standardInput = Buffer.from(gateway + route('a', 'name: a'));
    const { text } = validateCommand(['-'], { standardInput });
    expect(text)
      .to.match(/port must be a whole number/)
      .and.not.match(/not in these files/);
  });

  it('names the namespace that was meant', () => {
    writeFileSync(join(directory, 'a.yaml'), GATEWAY + route('a', 'name: a').replace('infra', 'network'));
    expect(validateCommand([directory]).text).to.include(
      'Gateway network/gw is not in these files, did you mean infra/gw?',
    );
  });

  it('reports a ReferenceGrant that is in the input and does not permit the reference as an error', () => {
    const grant = `---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata: {name: g, namespace: elsewhere}
spec: {from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: taem}], to: [{group: '', kind: Service}]}`;
    const text = route('a', 'backendRefs: [{name: far, namespace: elsewhere, port: 80}]');
    const validate = (input: string) => validateCommand(['-'], { standardInput: Buffer.from(input) });
    expect([validate(text).exitCode, validate(text + grant).exitCode]).to.deep.equal([0, 1]);
  });

  it('says that an object with an unexpanded variable is not checked', () => {
    const input = route('a', 'name: a').replace('  rules:', '  hostnames: ["app.${DOMAIN}"]\n  rules:');
    const { text, exitCode } = validateCommand(['-'], { standardInput: Buffer.from(input) });
    expect(text).to.match(/warning: HTTPRoute team\/a: spec.hostnames\[0\] is a template placeholder/);
    expect(text).to.match(/\n1 object not checked because of placeholders, no problem, 1 warning\n$/);
    expect(exitCode).to.equal(0);
  });

  it('reports a foreign policy for each of its targets', () => {
    const targets = ['a', 'b'].map(
      (name) => `{group: gateway.networking.k8s.io, kind: HTTPRoute, name: ${name}}`,
    );
    const policy = `---\n{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: BackendTrafficPolicy, metadata: {name: p, namespace: team}, spec: {targetRefs: [${targets.join()}]}}`;
    const input = GATEWAY + route('a', 'name: a') + route('b', 'name: b') + policy;
    const { text } = validateCommand(['-'], { standardInput: Buffer.from(input) });
    expect(text.match(/\S+(?= is served without it)/g)).to.deep.equal(['team/a', 'team/b']);
  });

  it("names the access policies on the objects of another controller's class, once", () => {
    const policy = (kind: string, namespace: string, name: string): string =>
      `---\n{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy, metadata: {name: login, namespace: ${namespace}}, spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: ${kind}, name: ${name}}], basicAuth: {users: {name: users}}}}\n`;
    const ours =
      GATEWAY.replace(/ {4}- name: https[\s\S]*/, '') +
      route('a', 'name: a') +
      policy('HTTPRoute', 'team', 'a') +
      policy('Gateway', 'infra', 'gw');
    const theirs = ours.replace('trickstercache.org/gateway-', 'gateway.envoyproxy.io/gatewayclass-');
    const check = (input: string) => {
      const { text, exitCode } = validateCommand(['-'], { standardInput: Buffer.from(input), strict: true });
      return [exitCode, text.match(/(?<=note: ).*(?= of gateway.envoyproxy.io restricts access)/g)];
    };
    expect(check(ours)).to.deep.equal([1, null]);
    expect(check(theirs)).to.deep.equal([
      0,
      ['Gateway infra/gw: SecurityPolicy infra/login', 'HTTPRoute team/a: SecurityPolicy team/login'],
    ]);
  });

  it('leaves alone what belongs to others, but for policies on objects of ours', () => {
    writeFileSync(
      join(directory, 'route.yaml'),
      GATEWAY.replace(/ {4}- name: https[\s\S]*/, '') + route('a', 'name: a'),
    );
    writeFileSync(join(directory, 'values.yaml'), 'image: {tag: v1}\n');
    writeFileSync(join(directory, 'kustomization.yaml'), 'resources: [route.yaml]\n');
    writeFileSync(
      join(directory, 'app.yaml'),
      'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a}\n',
    );
    const policy = (name: string): string =>
      `apiVersion: gateway.envoyproxy.io/v1alpha1\nkind: SecurityPolicy\nmetadata: {name: ${name}, namespace: team}\nspec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: ${name}}]}\n`;
    writeFileSync(join(directory, 'policies.yaml'), `${policy('a')}---\n${policy('elsewhere')}`);
    expect(validateCommand([directory]).text.replaceAll(`${directory}/`, '')).to.equal(
      [
        'policies.yaml:1: warning: SecurityPolicy team/a: is not supported by trickster-gateway: HTTPRoute team/a is served without it',
        'skipped: 3 objects of other kinds (2 SecurityPolicy, 1 Deployment) and 2 documents for other programs',
        '3 objects, no problem, 1 warning',
        '',
      ].join('\n'),
    );
  });

  it('notes an overlap of hostnames without counting it', () => {
    const { certificate, privateKey } = selfSigned(['shop.example.com', '*.example.com']);
    const secret = `---\napiVersion: v1\nkind: Secret\nmetadata: {name: c, namespace: infra}\ntype: kubernetes.io/tls\nstringData:\n  tls.crt: ${JSON.stringify(certificate)}\n  tls.key: ${JSON.stringify(privateKey)}\n`;
    const listener = (name: string, hostname: string): string =>
      `    - {name: ${name}, port: 443, protocol: HTTPS, hostname: "${hostname}", tls: {certificateRefs: [{name: c}]}}\n`;
    writeFileSync(
      join(directory, 'a.yaml'),
      GATEWAY.replace(
        / {4}- name: https[\s\S]*/,
        listener('one', 'shop.example.com') + listener('all', '*.example.com'),
      ) + secret,
    );
    const { text, exitCode } = validateCommand([directory], { strict: true });
    expect(text).to.match(/: note: Gateway infra\/gw: listener one: The hostname overlaps/);
    expect(text).to.match(/\n3 objects, no problem\n$/);
    expect(exitCode).to.equal(0);
  });
});

describe('trickster-gateway translate', () => {
  it('invariant 4: prints the same for any order of the files', () => {
    const directory = mkdtempSync(join(tmpdir(), 'translate-'));
    try {
      const [gateway, routes] = [join(directory, 'gateway.yaml'), join(directory, 'routes.yaml')];
      writeFileSync(gateway, GATEWAY);
      writeFileSync(routes, ROUTES);
      const one = translateCommand([gateway, routes], {});
      const other = translateCommand([routes, gateway], {});
      expect(other.text).to.equal(one.text);
      expect(one.text).to.include('HTTPRoute/team/no-service@Gateway/infra/gw');
      expect(JSON.parse(translateCommand([directory], { output: 'json' }).text)).to.have.keys(
        'configuration',
        'statuses',
        'events',
      );
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  it('invents what a lone route needs', () => {
    const directory = mkdtempSync(join(tmpdir(), 'translate-'));
    try {
      writeFileSync(join(directory, 'route.yaml'), route('lone', 'backendRefs: [{name: web, port: 80}]'));
      const alone = translateCommand([directory], {}).text;
      const completed = translateCommand([directory], { addMissingResources: true }).text;
      expect(alone).not.to.include('HTTPRoute/team/lone@');
      expect(completed).to.include('HTTPRoute/team/lone@Gateway/infra/gw');
      expect(completed).to.include('upstream: Service/team/web/80');
      const grpc = route('rpc', 'backendRefs: [{name: web, port: 81}]').replace('HTTPRoute', 'GRPCRoute');
      writeFileSync(
        join(directory, 'route.yaml'),
        grpc.replace('{name: gw,', '{name: gw, sectionName: https,'),
      );
      const section = translateCommand([directory], { addMissingResources: true }).text;
      expect(section).to.include('GRPCRoute/team/rpc@Gateway/infra/gw');
      expect(section).to.include('upstream: Service/team/web/81');
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
