import { once } from 'node:events';
import { createServer } from 'node:http';

import { expect } from 'chai';

import { cacheCommand } from '../../../src/tools/cli/cache-command.js';
import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { statusCommand } from '../../../src/tools/cli/status-command.js';
import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { BASICS } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const object = (
  kind: string,
  metadata: string,
  spec: string,
  apiVersion = 'gateway.networking.k8s.io/v1',
): string => `---\n{apiVersion: ${apiVersion}, kind: ${kind}, metadata: {${metadata}}, spec: {${spec}}}\n`;
const route = (name: string, parents = 'parentRefs: [{name: gw}]', namespace = 'default'): string =>
  object(
    'HTTPRoute',
    `name: ${name}, namespace: ${namespace}`,
    `${parents}, rules: [{matches: [{path: {value: /${name}}}], backendRefs: [{name: web, port: 80}]}]`,
  );

const FAIL = 'Until then, the affected requests fail.';
const NO_EFFECT = 'Until then, the setting has no effect.';

const POLICIES = [
  { name: 'typo', spec: 'nginx: {locationSnippet: "deni all;"}', status: 200, says: ['"deni', NO_EFFECT] },
  {
    name: 'root',
    spec: 'nginx: {serverSnippets: [{snippet: "deni all; location /root { root /srv; }"}]}',
    status: 503,
    says: ['"root', FAIL],
  },
  { name: 'window', spec: 'rateLimits: [{limit: 1, window: 60}]', status: 500, says: ['window', FAIL] },
  {
    name: 'grant',
    spec: 'authentication: {service: {backendRef: {name: login, namespace: auth, port: 80}}}',
    status: 500,
    says: ['Add a ReferenceGrant', FAIL],
  },
  {
    name: 'moved',
    namespace: 'other',
    spec: 'authentication: {basic: {usersFrom: {name: users}}}',
    status: 200,
    says: ['HTTPRoute other/moved', NO_EFFECT],
  },
];

describe('the problem of an object', () => {
  const backend = createServer((_request, response) => response.end('{}'));
  let gateway: TestGateway;
  let [objects, origin, endpoint] = ['', '', ''];

  const about = (text: string, subject: string): string =>
    text
      .split(/^(?=\S)/m)
      .filter((entry) => entry.split('\n', 1).join().includes(subject))
      .join('');
  const statusOf = async (subject: string): Promise<string> =>
    about(await statusCommand(undefined, gateway), subject);
  const validate = (text: string) =>
    validateCommand(['-'], { strict: true, standardInput: Buffer.from(text) });
  const get = async (path: string): Promise<number> =>
    (await fetch(origin + path, { method: 'HEAD' })).status;

  before(async () => {
    const [port, otherPort, backendPort] = [await freePort(), await freePort(), await freePort()];
    await once(backend.listen(backendPort, '127.0.0.1'), 'listening');
    [origin, endpoint] = [`http://127.0.0.1:${port}`, `127.0.0.1:${backendPort}`];
    const listener = (at: number, from: string): string =>
      `gatewayClassName: trickster, defaultScope: All, listeners: [{name: http, protocol: HTTP, port: ${at}, allowedRoutes: {namespaces: {from: ${from}}}}]`;
    objects = [
      BASICS,
      object('Gateway', 'name: gw', listener(port, 'Same')),
      object('Gateway', 'name: theirs, namespace: team', listener(otherPort, 'Same')),
      object(
        'Service',
        `name: web, annotations: {trickstercache.org/endpoint: "${endpoint}"}`,
        'ports: [{port: 80}]',
        'v1',
      ),
      route('plain', 'useDefaultGateways: All'),
      route('lost', 'useDefaultGateways: All', 'other'),
      ...POLICIES.flatMap(({ name, namespace = 'default', spec }) => [
        route(name),
        object(
          'TricksterTrafficPolicy',
          `name: ${name}, namespace: ${namespace}`,
          `targetRefs: [{kind: HTTPRoute, name: ${name}}], ${spec}`,
          'trickstercache.org/v1alpha1',
        ),
      ]),
    ].join('');
    gateway = await startGateway({ objects });
  });
  after(async () => {
    await gateway.stop();
    backend.close().closeAllConnections();
  });

  for (const { name, namespace = 'default', spec, status, says } of POLICIES)
    it(`is the same in traffic, status, validate and explain: ${spec}`, async () => {
      const subject = `TricksterTrafficPolicy ${namespace}/${name}`;
      const [shown, explained] = [
        await statusOf(subject),
        await explainCommand([`${origin}/${name}`], gateway),
      ];
      expect(await get(`/${name}`)).to.equal(status);
      expect(shown).not.to.match(/^ok/m);
      expect(explained).not.to.contain('IP ACL');
      const reports = [
        shown,
        about(validate(objects).text, subject),
        ...(namespace === 'default' ? [explained] : []),
      ];
      for (const report of reports) {
        for (const words of says) expect(report).to.contain(words);
        expect(report.includes(FAIL), report).to.equal(status >= 500);
      }
    });

  it("is not another team's default Gateway, unless no Gateway accepts the route", async () => {
    expect(await statusOf('HTTPRoute default/plain')).to.equal('ok  HTTPRoute default/plain on Gateway gw\n');
    expect(await statusOf('HTTPRoute other/lost')).to.match(/^BAD .*theirs\n.*NotAllowedByListeners/m);
  });

  it('fails validate --strict if it may open access, but not if it is harmless', () => {
    const site = objects
      .split('---\n')
      .filter((one) => !/TrafficPolicy|name: lost/.test(one))
      .join('---\n');
    const policy = (spec: string): string =>
      object(
        'TricksterTrafficPolicy',
        'name: p',
        `targetRefs: [{kind: HTTPRoute, name: plain}], ${spec}`,
        'trickstercache.org/v1alpha1',
      );
    const tls = (name: string): string =>
      object(
        'BackendTLSPolicy',
        'name: p',
        `targetRefs: [{group: '', kind: Service, name: ${name}}], validation: {hostname: a.test, wellKnownCACertificates: System}`,
      );
    for (const [more, exitCode] of [
      [policy('nginx: {locationSnippet: "deni all;"}'), 1],
      [policy('nginx: {locationSnippet: "gzip on;"}'), 0],
      [policy('waf: {coreRuleSet: false, rules: SecAuditEngine Off}'), 0],
      [tls('wep'), 1],
      [tls('payments'), 0],
      [object('GatewayClass', 'name: second', 'controllerName: trickstercache.org/gateway-controller2'), 0],
    ] as const) {
      const report = validate(site + more);
      expect(report.exitCode, more + report.text).to.equal(exitCode);
    }
  });

  it('suggests the Service of another namespace', async () => {
    expect(await statusOf('HTTPRoute other/lost')).to.contain('Did you mean default/web?');
  });

  it('is not sought at another application, or for a URL without a scheme', async () => {
    expect(await statusCommand(undefined, { mgmt: `http://${endpoint}` }).catch(String)).to.contain(
      'Check that --mgmt',
    );
    expect(
      await cacheCommand('localhost:8080/a', { mgmt: gateway.mgmt, most: '1' }).catch(String),
    ).to.contain('not an absolute URL');
  });

  it('leaves the last valid endpoint in service', async () => {
    await gateway.edit((text) => text.replace(endpoint, `http://${endpoint}`) + route('later'));
    expect(await get('/later')).to.not.equal(404);
    expect(await get('/plain')).to.equal(200);
    expect(await statusOf('Service default/web')).to.match(
      /^BAD .*must be "IP:port".*this version is not applied/s,
    );
  });

  it("is a misspelled controllerName, but not another installation's", async () => {
    const misspell = (text: string): string => text.replace('gateway-controller', 'gateway-controler');
    await gateway.edit(misspell);
    await until(async () => /^BAD .*gateway-controler/s.test(await statusOf('GatewayClass trickster')));
    expect(validate(misspell(BASICS)).exitCode).to.equal(1);
    for (const name of ['gateway-controller-2', 'internal-controller'])
      expect(validate(BASICS.replace('gateway-controller', name)).exitCode).to.equal(0);
  });
});
