import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect } from 'chai';
import { stringify } from 'yaml';
import { freePorts } from '../../support/free-ports.js';
import { ask } from '../../support/ingress/ask.js';
import { IngressLab } from '../../support/ingress/ingress-lab.js';
import { LabService, CERTIFICATE } from '../../support/ingress/lab-service.js';

const configMap = (name: string, data: object): string =>
  stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'infra', name }, data });
const withoutEndpoints = (lab: IngressLab, name: string): LabService => {
  lab.add(
    `{apiVersion: v1, kind: Service, metadata: {name: ${name}, namespace: shop}, spec: {ports: [{port: 80}]}}`,
  );
  return new LabService(name);
};

describe('the controller behaviour of ingress-nginx', function () {
  this.timeout(60_000);
  const lab = new IngressLab();
  const echo = createSocket('udp4').on('message', (message, { port }) => {
    echo.send(message, port, '127.0.0.1');
  });
  let [tcpPort, udpPort] = [0, 0];
  lab.add(
    configMap('nginx', {
      'allow-cross-namespace-resources': 'true',
      'use-proxy-protocol': 'true',
      'worker-cpu-affinity': 'auto',
      'proxy-body-size': '0',
    }),
  );
  lab.add(
    `{apiVersion: v1, kind: Secret, metadata: {name: users, namespace: infra}, stringData: {auth: "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ="}}`,
  );
  lab.addService(
    new LabService(
      'pages',
      [(request, response) => response.writeHead(404).end(`page ${String(request.headers['x-code'])}`)],
      { namespace: 'infra' },
    ),
  );
  const plain = lab.ingress('plain', '{}');
  const waiting = lab.ingress('waiting', '{}', { spec: 'tls: [{hosts: [waiting.test], secretName: later}]' });
  const guarded = lab.ingress(
    'guarded',
    `{auth-type: basic, auth-secret: infra/users, enable-cors: true, configuration-snippet: 'proxy_set_header X-User $remote_user; proxy_set_header Authorization $http_authorization; more_set_headers "X-Id: $req_id";'}`,
  );
  const erring = lab.ingress('erring', 'custom-http-errors: "404"', {
    service: lab.service('erring', (_request, response) => response.writeHead(404).end()),
  });
  lab.ingress('canary', '{canary: true, canary-weight: 100}', {
    host: 'plain.test',
    service: withoutEndpoints(lab, 'idle'),
  });
  const detecting = lab.ingress(
    'detecting',
    '{enable-modsecurity: true, modsecurity-snippet: SecRuleEngine DetectionOnly}',
  );
  const blocking = lab.ingress(
    'blocking',
    '{enable-modsecurity: true, modsecurity-snippet: "Include /etc/rules.conf"}',
  );
  const ahead = lab.ingress('ahead', '{rewrite-target: /v2/$1}', {
    paths: { '/((?!internal).*)': 'ImplementationSpecific' },
  });
  lab.ingress('aliased', String.raw`server-alias: '~^shop\d+\.example\.test$'`);
  const listed = lab.ingress('listed', '{enable-cors: true, cors-allow-origin: "https://a.test"}', {
    service: lab.service('listed', (_request, response) =>
      response.setHeader('access-control-allow-origin', 'https://b.test').end(),
    ),
  });

  before(async () => {
    [tcpPort = 0, udpPort = 0] = await freePorts(2);
    await once(echo.bind(0, '127.0.0.1'), 'listening');
    const annotations = { 'trickstercache.org/endpoint': `127.0.0.1:${String(echo.address().port)}` };
    const spec = { ports: [{ name: 'dns', port: 53, protocol: 'UDP' }] };
    lab.add(
      stringify({
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { namespace: 'shop', name: 'echo', annotations },
        spec,
      }),
    );
    lab.add(configMap('tcp', { [tcpPort]: 'shop/plain:80', 1: 'shop/nowhere:80' }));
    lab.add(configMap('udp', { [udpPort]: 'shop/echo:dns' }));
    const ingress = {
      nginx_configmap: 'infra/nginx',
      tcp_services_configmap: 'infra/tcp',
      udp_services_configmap: 'infra/udp',
      default_backend_service: 'infra/pages',
    };
    await lab.start({ isMigrated: false, ingress });
  });
  after(async () => {
    await lab.stop();
    echo.close();
  });

  it('serves HTTPS with a self-signed certificate where there is no other', async () => {
    expect((await plain.ask('/', { isSecure: true })).body).to.equal('plain');
    expect((await waiting.ask('/', { isSecure: true })).body).to.equal('waiting');
    expect(waiting.problems()).to.match(/Secret shop\/later does not exist/);
    expect((await lab.ask({ host: 'unknown.test', path: '/' }, { isSecure: true })).status).to.equal(404);
  });

  it('answers /healthz for unknown hosts only', async () => {
    expect((await lab.ask({ host: '10.0.0.1', path: '/healthz' })).status).to.equal(200);
    expect((await lab.ask({ host: '10.0.0.1', path: '/other' })).status).to.equal(404);
    expect((await plain.ask('/healthz')).body).to.equal('plain');
  });

  it('gives the backend the authenticated user, not the one that the client claims', async () => {
    const authorization = `Basic ${btoa('ann:secret')}`;
    const { headers } = await guarded.ask('/', { headers: { authorization, 'x-user': 'admin' } });
    expect(guarded.service.asked[0]?.headers).to.include({
      'x-user': 'ann',
      authorization,
      'x-request-id': headers['x-id'],
    });
  });

  it('adds CORS and snippet headers to its own 401', async () => {
    const { status, headers } = await guarded.ask();
    expect([status, headers['access-control-allow-origin']]).to.deep.equal([401, '*']);
    expect(headers['x-id']).to.match(/^[0-9a-f]{32}$/);
    expect((await guarded.ask('/', { method: 'OPTIONS' })).status).to.equal(204);
  });

  it('leaves CORS to the backend for origins that are not listed', async () => {
    const allowedFor = async (origin: string) =>
      (await listed.ask('/', { headers: { origin } })).headers['access-control-allow-origin'];
    expect([await allowedFor('https://a.test'), await allowedFor('https://b.test')]).to.deep.equal([
      'https://a.test',
      'https://b.test',
    ]);
  });

  it('takes error pages from the global default backend', async () => {
    expect((await erring.ask()).body).to.equal('page 404');
  });

  it('sends the share of a canary without endpoints to the main Service', async () => {
    expect((await plain.ask()).body).to.equal('plain');
  });

  it('serves without ModSecurity only if it would not block', async () => {
    expect([(await detecting.ask()).status, (await blocking.ask()).status]).to.deep.equal([200, 503]);
    expect(detecting.problems()).to.match(/not inspected/);
  });

  it('matches negative lookaheads and regex aliases', async () => {
    expect([(await ahead.ask('/shop')).status, (await ahead.ask('/Internal/a')).status]).to.deep.equal([
      200, 404,
    ]);
    expect(ahead.service.asked.map(({ url }) => url)).to.deep.equal(['/v2/shop']);
    expect((await lab.ask({ host: 'shop12.example.test', path: '/' })).body).to.equal('aliased');
    expect((await lab.ask({ host: 'shopx.example.test', path: '/' })).status).to.equal(404);
  });

  it('forwards the ports of tcp-services and udp-services', async () => {
    expect((await ask({ http: tcpPort, https: 0 }, { host: 'any', path: '/' })).body).to.equal('plain');
    const client = createSocket('udp4');
    client.send('ping', udpPort, '127.0.0.1');
    expect(String(await once(client, 'message').finally(() => client.close()))).to.match(/^ping/);
    expect(lab.problemsOf('tcp', 'ConfigMap')).to.match(/Service shop\/nowhere does not exist/);
  });

  it('reports the keys of the ConfigMap that it ignores', () => {
    expect(lab.problemsOf('nginx', 'ConfigMap')).to.deep.equal([
      'data["use-proxy-protocol"] is ignored: use listeners.default.proxy_protocol in the configuration file',
      'data["worker-cpu-affinity"] is ignored: the gateway has no such setting',
    ]);
  });
});

describe('the fallback certificate', function () {
  this.timeout(60_000);
  const lab = new IngressLab();
  const own = lab.ingress('own', '{}', {
    host: 'backend.test',
    spec: 'tls: [{hosts: [backend.test], secretName: own}]',
  });
  lab.ingress('others', '{}', { spec: 'defaultBackend: {service: {name: others, port: {number: 80}}}' });
  const stringData = { 'tls.crt': CERTIFICATE.certificate, 'tls.key': CERTIFICATE.privateKey };
  lab.add(
    stringify({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { namespace: 'shop', name: 'own' },
      type: 'kubernetes.io/tls',
      stringData,
    }),
  );

  before(() => lab.start({ isMigrated: false }));
  after(() => lab.stop());

  it('serves a default backend, without a warning for hosts that have their own certificate', async () => {
    expect((await lab.ask({ host: 'unknown.test', path: '/' }, { isSecure: true })).body).to.equal('others');
    expect((await own.ask('/', { isSecure: true })).body).to.equal('own');
    expect(own.problems()).to.deep.equal([]);
  });
});

describe('nginx_strict', function () {
  this.timeout(60_000);
  const lab = new IngressLab();
  const service = lab.service('app', (_request, response) =>
    response.setHeader('x-accel-buffering', 'no').end(),
  );
  const app = lab.ingress('app', '{}', {
    service,
    spec: 'defaultBackend: {service: {name: app, port: {number: 80}}}',
  });
  const stripped = lab.ingress('stripped', 'rewrite-target: /$1', {
    paths: { '/api/(.*)': 'ImplementationSpecific' },
  });

  before(() =>
    lab.start({
      ingress: { nginx_strict: true },
      listeners: { default: { trusted_proxies: ['127.0.0.1'] } },
    }),
  );
  after(() => lab.stop());

  it('refuses what ingress-nginx refuses', async () => {
    expect((await app.ask('/', { method: 'TRACE' })).status).to.equal(405);
    const announced = { 'content-length': 1024 * 1024 + 1, expect: '100-continue' };
    expect((await app.ask('/', { method: 'POST', headers: announced })).status).to.equal(413);
    expect((await lab.ask({ host: 'unknown.test', path: '/' })).status).to.equal(404);
  });

  it('changes what ingress-nginx changes', async () => {
    const { headers } = await app.ask('/', { headers: { 'x-forwarded-host': 'public.test' } });
    expect(headers).not.to.have.any.keys('server', 'x-accel-buffering');
    expect(service.asked.at(-1)?.headers.host).to.equal('public.test');
    await stripped.ask('/api/a%2Fb//c');
    expect(stripped.service.asked[0]?.url).to.equal('/a/b/c');
  });
});
