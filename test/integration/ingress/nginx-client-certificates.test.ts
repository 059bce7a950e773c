import { expect } from 'chai';

import { selfSigned, TestAuthority } from '../../support/certificates.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';
import type { TestRequest } from '../../support/send-request.js';

const partners = new TestAuthority('Partners');
const outsiders = new TestAuthority('Strangers');

function showing({ certificate, privateKey }: ReturnType<TestAuthority['client']>): TestRequest {
  return { isSecure: true, tls: { cert: certificate, key: privateKey } };
}

const nobody: TestRequest = { isSecure: true };
const alice = showing(partners.client('alice'));
const mallory = showing(outsiders.client('alice'));
const server = showing(partners.server(['alice']));

describe('client certificates under the auth-tls annotations of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const addSecret = (name: string, stringData: object, namespace = 'shop'): void => {
    fixture.add(k8s.secret(`${namespace}/${name}`, stringData));
  };
  addSecret('ca', { 'ca.crt': partners.certificate });
  addSecret('other-ca', { 'ca.crt': outsiders.certificate });
  addSecret('revoking', { 'ca.crt': partners.certificate, 'ca.crl': 'a list' });
  // Of alice with the password wonderland: `openssl passwd -apr1 -salt trickste wonderland`.
  addSecret('users', { auth: 'alice:$apr1$trickste$G1fFFuLTzE6T8Kl/b.mL9.' });
  addSecret('damaged', { 'ca.crt': 'no certificate' });
  const hosts = ['*.test'];
  const { certificate, privateKey } = selfSigned(hosts);
  addSecret('cert', { 'tls.crt': certificate, 'tls.key': privateKey });

  const ingress = (name: string, annotations: string, host = `${name}.test`, path = '/') =>
    fixture.ingress(name, annotations, {
      host,
      paths: { [path]: 'Prefix' },
      spec: `tls: [{hosts: [${host}], secretName: cert}]`,
    });
  const ruleOfWider = (host: string): string =>
    `{host: ${host}, http: {paths: [{path: /wider, pathType: Prefix, backend: {service: {name: wider, port: {number: 80}}}}]}}`;
  const on = ingress('on', '{auth-tls-secret: shop/ca, auth-tls-pass-certificate-to-upstream: "true"}');
  const scripted = ingress(
    'scripted',
    `{auth-tls-secret: shop/ca, configuration-snippet: 'return 200 "$ssl_client_verify $ssl_client_s_dn $ssl_client_escaped_cert";'}`,
  );
  const beside = ingress('beside', '{}', 'on.test', '/beside');
  const relaxed = ingress(
    'relaxed',
    '{auth-tls-secret: shop/ca, auth-tls-verify-client: optional}',
    'on.test',
    '/relaxed',
  );
  const challenge = '/.well-known/acme-challenge/abc';
  const solver = fixture.ingress('solver', '{}', { host: 'on.test', paths: { [challenge]: 'Exact' } });
  const wider = fixture.ingress('wider', '{}', {
    host: 'on.test',
    paths: { '/wider': 'Prefix' },
    spec: `rules: [${['on.test', 'wider.test'].map(ruleOfWider).join()}]`,
  });
  const open = ingress('open', '{}');
  const optional = ingress('optional', '{auth-tls-secret: shop/ca, auth-tls-verify-client: optional}');
  const any = ingress('any', '{auth-tls-secret: shop/ca, auth-tls-verify-client: optional_no_ca}');
  const strict = ingress('strict', 'auth-tls-secret: shop/ca', 'any.test', '/strict');
  const off = ingress('off', '{auth-tls-secret: shop/ca, auth-tls-verify-client: "off"}');
  const other = ingress('other', 'auth-tls-secret: shop/other-ca');
  const named = ingress('named', '{auth-tls-secret: shop/ca, auth-tls-match-cn: "CN=(bob|ali)"}');
  const plain = ingress('plain', '{auth-tls-secret: shop/ca, ssl-redirect: "false"}');
  const bob = ingress('bob', '{auth-tls-secret: shop/ca, auth-tls-match-cn: CN=bob}');
  const page = ingress('page', '{auth-tls-secret: shop/ca, auth-tls-error-page: "https://help.test/tls"}');
  const either = ingress(
    'either',
    '{auth-tls-secret: shop/ca, satisfy: any, auth-type: basic, auth-secret: users, whitelist-source-range: 127.0.0.0/8}',
  );

  const closed = [
    [ingress('away', 'auth-tls-secret: other/ca'), 503],
    [ingress('strange', '{auth-tls-secret: shop/ca, auth-tls-verify-client: perhaps}'), 503],
    [ingress('nameless', '{auth-tls-secret: shop/ca, auth-tls-match-cn: alice}'), 503],
    [
      ingress(
        'unasked',
        '{auth-tls-secret: shop/ca, auth-tls-verify-client: "off", auth-tls-match-cn: CN=alice}',
      ),
      503,
    ],
    [ingress('missing', 'auth-tls-secret: shop/nowhere'), 500],
    [ingress('damaged', 'auth-tls-secret: shop/damaged'), 500],
    [ingress('revoking', 'auth-tls-secret: shop/revoking'), 500],
    [ingress('pattern', '{auth-tls-secret: shop/ca, auth-tls-match-cn: "CN=("}'), 500],
  ] as const;
  const besideAway = ingress('beside-away', '{}', 'away.test', '/beside');

  before(() => fixture.start());
  after(() => fixture.stop());

  it('are accepted only from the configured CA, and described to the backend in headers', async () => {
    expect((await on.sendRequest('/', nobody)).status).to.equal(400);
    expect((await on.sendRequest('/', mallory)).status).to.equal(400);
    expect((await on.sendRequest('/', server)).status).to.equal(400);
    expect(on.service.requests).to.have.length(0);
    const lying = { 'ssl-client-subject-dn': 'CN=root', ssl_client_verify: 'FAILED' };
    expect((await on.sendRequest('/', { ...alice, headers: lying })).status).to.equal(200);
    const headers = on.service.requests[0]?.headers ?? {};
    expect(headers).to.include({
      'ssl-client-verify': 'SUCCESS',
      'ssl-client-subject-dn': 'CN=alice',
      'ssl-client-issuer-dn': 'CN=Partners',
    });
    expect(headers).not.to.have.property('ssl_client_verify');
    expect(headers['ssl-client-cert']).to.match(/^-----BEGIN%20CERTIFICATE-----%0A.*-----%0A$/);
  });

  it("have nginx's format of names beyond ASCII", async () => {
    await on.sendRequest('/', showing(partners.client('Jürgen')));
    expect(on.service.requests.at(-1)?.headers).to.include({
      'ssl-client-subject-dn': String.raw`CN=J\C3\BCrgen`,
    });
  });

  it('are verified before a snippet runs, and are available in its variables', async () => {
    expect((await scripted.sendRequest('/', mallory)).status).to.equal(400);
    expect((await scripted.sendRequest('/', alice)).body).to.match(
      /^SUCCESS CN=alice -----BEGIN%20CERTIFICATE/,
    );
  });

  it('are required by every Ingress of the host, and on no other host', async () => {
    for (const one of [beside, relaxed, strict]) {
      const path = `/${one.name}`;
      expect((await one.sendRequest(path, nobody)).status, one.name).to.equal(400);
      expect((await one.sendRequest(path, alice)).status, one.name).to.equal(200);
    }
    expect(strict.service.requests[0]?.headers['ssl-client-verify']).to.equal('SUCCESS');
    expect((await open.sendRequest('/', nobody)).status).to.equal(200);
    expect((await open.sendRequest('/', mallory)).status).to.equal(200);
  });

  it('are required on all hosts of an Ingress that shares a protected host, which is reported', async () => {
    expect((await wider.sendRequest('/wider', nobody)).status).to.equal(400);
    expect((await fixture.sendRequest({ host: 'wider.test', path: '/wider' })).status).to.equal(400);
    expect(wider.problems()).to.have.length(1);
  });

  it('are not required for ACME challenges', async () => {
    expect((await solver.sendRequest(challenge)).status).to.equal(200);
  });

  it('are verified against the CA of the requested host', async () => {
    expect((await other.sendRequest('/', alice)).status).to.equal(400);
    expect((await other.sendRequest('/', mallory)).status).to.equal(200);
  });

  it('may be left out where they are optional', async () => {
    expect((await optional.sendRequest('/', nobody)).status).to.equal(200);
    expect((await optional.sendRequest('/', mallory)).status).to.equal(400);
    expect((await any.sendRequest('/', mallory)).status).to.equal(200);
    expect(optional.service.requests[0]?.headers['ssl-client-verify']).to.equal('NONE');
    expect(any.service.requests[0]?.headers['ssl-client-verify']).to.match(/^FAILED:/);
  });

  it('cannot be forged through headers if verification is off', async () => {
    const headers = { 'ssl-client-verify': 'SUCCESS', 'ssl-client-subject-dn': 'CN=root' };
    expect((await off.sendRequest('/', { ...nobody, headers })).status).to.equal(200);
    const seen = off.service.requests[0]?.headers;
    expect(seen)
      .to.include({ 'ssl-client-verify': 'NONE' })
      .and.not.to.have.property('ssl-client-subject-dn');
  });

  it('must match auth-tls-match-cn', async () => {
    expect((await named.sendRequest('/', alice)).status).to.equal(200);
    expect((await named.sendRequest('/', nobody)).status).to.equal(400);
    expect((await bob.sendRequest('/', alice)).status).to.equal(403);
  });

  it('cause a redirect to auth-tls-error-page if they are missing', async () => {
    const { status, headers } = await page.sendRequest('/', nobody);
    expect([status, headers.location]).to.deep.equal([302, 'https://help.test/tls']);
    expect((await page.sendRequest('/', alice)).status).to.equal(200);
  });

  it('cannot be bypassed over plain HTTP', async () => {
    expect((await plain.sendRequest('/')).status).to.equal(400);
    expect((await plain.sendRequest('/', alice)).status).to.equal(200);
  });

  it('are required even with satisfy: any and an allowed address', async () => {
    expect((await either.sendRequest('/', nobody)).status).to.equal(400);
    expect((await either.sendRequest('/', alice)).status).to.equal(200);
  });

  it('make the host fail closed if an annotation or the CA Secret is invalid', async () => {
    for (const [one, status] of closed) {
      expect((await one.sendRequest('/', alice)).status, one.name).to.equal(status);
      expect(one.problems(), one.name).to.have.length(1);
    }
    expect((await besideAway.sendRequest('/beside', alice)).status).to.equal(503);
    expect(besideAway.problems()).to.have.length(1);
  });
});

describe('a missing Secret with client CAs', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const { certificate, privateKey } = selfSigned(['*.test']);
  const secrets = {
    cert: { 'tls.crt': certificate, 'tls.key': privateKey },
    damaged: { 'ca.crt': 'nothing' },
  };
  for (const [name, stringData] of Object.entries(secrets))
    fixture.add(k8s.secret(`shop/${name}`, stringData));
  const ingress = (name: string, annotations: string) =>
    fixture.ingress(name, annotations, { spec: `tls: [{hosts: [${name}.test], secretName: cert}]` });
  const closed = [
    ingress('missing', 'auth-tls-secret: shop/nowhere'),
    ingress('damaged', 'auth-tls-secret: shop/damaged'),
  ];
  const open = ingress('open', '{}');

  before(() => fixture.start());
  after(() => fixture.stop());

  it('makes only its own host fail closed, also after migrate', async () => {
    for (const one of closed) expect((await one.sendRequest('/', alice)).status, one.name).to.equal(500);
    expect((await open.sendRequest('/', nobody)).status).to.equal(200);
  });
});
