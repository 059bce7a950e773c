import { expect } from 'chai';

import { PASSWORD } from '../../support/access/access-fixture.js';
import { AnyProtocolServer } from '../../support/any-protocol-server.js';
import { selfSigned, TestAuthority } from '../../support/certificates.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';

describe('Ingresses with conflicting or misleading settings', function () {
  this.timeout(60_000);
  const [first, second] = [new TestAuthority('First'), new TestAuthority('Second')];
  const servers: AnyProtocolServer[] = [];
  let gateway: TestGateway;

  const ingress = (
    name: string,
    annotations: Record<string, string>,
    { host = `${name}.test`, path = '/', service = 'app' } = {},
  ) =>
    k8s.dated(
      'Ingress',
      `shop/${name}`,
      {
        ingressClassName: 'nginx',
        tls: [{ hosts: [host], secretName: 'server' }],
        rules: [k8s.ingressRule(host, service, path)],
      },
      { annotations: k8s.nginxAnnotations(annotations) },
    );
  const send = (host: string, more = {}) =>
    sendRequest(gateway.ports, { host: `${host}.test`, isSecure: true, ...more });

  before(async () => {
    for (const name of ['backend.test', 'backend.test\0.other.test'])
      servers.push(
        await AnyProtocolServer.start(
          ({ headers }, response) => response.end(JSON.stringify(headers)),
          first.server([name]),
        ),
      );
    const verifying = {
      'backend-protocol': 'HTTPS',
      'proxy-ssl-secret': 'shop/first',
      'proxy-ssl-verify': 'on',
      'proxy-ssl-name': 'backend.test',
    };
    const requiring = (secret: string) => ({
      'auth-tls-secret': `shop/${secret}`,
      'auth-tls-verify-client': 'on',
    });
    const objects = [
      k8s.ingressClass(),
      k8s.addressPool(),
      k8s.tlsSecret('shop/server', selfSigned(['*.test'])),
      k8s.secret('shop/first', { 'ca.crt': first.certificate }),
      k8s.secret('shop/second', { 'ca.crt': second.certificate }),
      k8s.serviceAt('shop/app', servers[0]?.port ?? 0),
      k8s.serviceAt('shop/shortened', servers[1]?.port ?? 0),
      ingress('whole-name', verifying),
      ingress('shortened-name', verifying, { service: 'shortened' }),
      ingress('open', {}, { host: 'shared.test', path: '/open' }),
      ingress('first', requiring('first'), { host: 'shared.test', path: '/first' }),
      ingress('second', requiring('second'), { host: 'shared.test', path: '/second' }),
      ingress('realm', {
        'auth-type': 'basic',
        'auth-secret': 'users',
        'auth-realm': 'a"; auth_basic off; return 200 "x',
      }),
      k8s.secret('shop/users', { auth: `ann:${PASSWORD}` }),
      ingress('target', { 'rewrite-target': '/a break; return 418; rewrite ^ /b' }),
      ingress('prefix', {
        'x-forwarded-prefix': '/a"; proxy_set_header X-Injected "1',
        'rewrite-target': '/',
      }),
    ];
    gateway = await startGateway({ objects, config: ingressConfig() });
  });
  after(async () => {
    await gateway.stop();
    for (const server of servers) server.stop();
  });

  it("do not shorten the name in a backend's certificate at a NUL", async () => {
    expect((await send('whole-name')).status).to.equal(200);
    expect((await send('shortened-name')).headers['proxy-status']).to.include('tls_certificate_error');
  });

  it('still require a client certificate if their TLS settings for one host conflict', async () => {
    const { certificate: cert, privateKey: key } = first.client('ann');
    expect((await send('shared', { path: '/first', tls: { cert, key } })).status).to.equal(200);
    for (const path of ['/first', '/second']) expect((await send('shared', { path })).status).to.equal(400);
  });

  it("never run an annotation's text as directives", async () => {
    expect((await send('realm')).status).to.be.oneOf([401, 503]);
    expect((await send('target')).status).not.to.equal(418);
    const { status, body } = await send('prefix');
    expect(status === 200 ? JSON.parse(body) : {}).not.to.have.property('x-injected');
  });
});
