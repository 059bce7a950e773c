import { expect } from 'chai';
import { AnyProtocolServer } from '../../support/any-protocol-server.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { CERTIFICATE, FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';

const SHA_OF_SECRET = '{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=';
const ann = { headers: { authorization: `Basic ${btoa('ann:secret')}` } };

const users = (key: string) => k8s.secret(key, { auth: `ann:${SHA_OF_SECRET}` });
const grant = (namespace: string, from: object, kind: string) =>
  k8s.manifest('ReferenceGrant', `${namespace}/for-${kind.toLowerCase()}`, {
    from: [{ namespace: 'shop', ...from }],
    to: [{ group: '', kind }],
  });
const INGRESSES = { group: 'networking.k8s.io', kind: 'Ingress' };

describe('references of an Ingress beyond its namespace', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  let outside: AnyProtocolServer;
  const external = (name: string, externalName: string, ports: readonly object[] = []) => {
    fixture.add(k8s.manifest('Service', `shop/${name}`, { type: 'ExternalName', externalName, ports }));
    return fixture.ingress(name, '{}', { service: new FixtureService(name) });
  };
  for (const namespace of ['open', 'closed']) {
    fixture.addService(new FixtureService('api', [], { namespace }));
    fixture.add(users(`${namespace}/users`));
  }
  fixture.add(grant('open', { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute' }, 'Service'));
  fixture.add(grant('open', INGRESSES, 'Secret'));
  fixture.addService(new FixtureService('auth', [], { namespace: 'login' }));
  fixture.add(grant('login', INGRESSES, 'Service'));
  const granted = external('granted', 'api.open.svc.cluster.local');
  const forbidden = [external('long', 'api.closed.svc.cluster.local.'), external('short', 'api.closed')];
  const chained = external('chained', 'granted.shop.svc');
  const shared = fixture.ingress('shared', '{auth-type: basic, auth-secret: open/users}');
  const foreign = fixture.ingress('foreign', '{auth-type: basic, auth-secret: closed/users}');
  const absent = fixture.ingress('absent', '{auth-type: basic, auth-secret: open/nobody}');
  const ungranted = fixture.ingress('ungranted', 'auth-url: http://api.closed.svc/check');
  const login = fixture.ingress('login', 'auth-url: http://auth.login.svc/check');

  before(async () => {
    outside = await AnyProtocolServer.start((request, response) => {
      response
        .writeHead(request.url?.includes('deny') === true ? 401 : 200)
        .end(`outside ${request.url ?? ''}`);
    }, CERTIFICATE);
    const ports = [{ port: 80, targetPort: outside.port }];
    external('named', 'localhost', ports);
    external('numbered', '127.0.0.1', ports);
    fixture.ingress(
      'by-address',
      `auth-url: "http://127.0.0.1:${String(outside.port)}/check?rd=$request_uri"`,
    );
    fixture.ingress('self-signed', `auth-url: https://127.0.0.1:${String(outside.port)}/check`);
    await fixture.start({
      isMigrated: false,
      kubernetes: { external_names: true },
      ingress: { verify_auth_url: false },
    });
  });
  after(async () => {
    await fixture.stop();
    outside.stop();
  });

  it('reach the addresses of an ExternalName Service from the first request on', async () => {
    for (const host of ['named.test', 'numbered.test'])
      expect((await fixture.sendRequest({ host, path: '/a' })).body).to.equal('outside /a');
  });

  it('need a ReferenceGrant for an ExternalName that names a Service of another namespace', async () => {
    expect((await granted.sendRequest()).body).to.equal('api');
    for (const one of forbidden) {
      expect((await one.sendRequest()).status, one.name).to.equal(500);
      expect(one.problems(), one.name).to.match(/no ReferenceGrant in namespace closed/);
    }
    expect((await chained.sendRequest()).status).to.equal(500);
  });

  it('use a Secret of another namespace only with a ReferenceGrant', async () => {
    expect([(await shared.sendRequest()).status, (await shared.sendRequest('/', ann)).status]).to.deep.equal([
      401, 200,
    ]);
    expect((await foreign.sendRequest('/', ann)).status).to.equal(503);
    expect(foreign.problems()).to.match(/Secret closed\/users in another namespace: add a ReferenceGrant/);
    expect((await absent.sendRequest('/', ann)).status).to.equal(500);
    expect(absent.problems()).to.match(
      /Secret open\/nobody in metadata.annotations\[".*auth-secret"\] does not exist/,
    );
  });

  it('call an authentication Service of another namespace only with a ReferenceGrant', async () => {
    expect((await ungranted.sendRequest()).status).to.equal(500);
    expect(ungranted.problems()).to.match(/auth-url"\]: no ReferenceGrant/);
    expect(login.problems()).to.deep.equal([]);
  });

  it('call an auth-url by address, with variables, and without verification if the operator allows it', async () => {
    const statusAt = async (host: string, path: string) => (await fixture.sendRequest({ host, path })).status;
    expect([
      await statusAt('by-address.test', '/a'),
      await statusAt('by-address.test', '/deny'),
    ]).to.deep.equal([200, 401]);
    expect(await statusAt('self-signed.test', '/')).to.equal(200);
  });
});
