import { expect } from 'chai';
import { stringify } from 'yaml';

import { FixtureService } from '../../support/ingress/fixture-service.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';

const passing = (origin: string, more: object = {}): string =>
  stringify({ 'server-snippet': `location /files { proxy_pass ${origin}; }`, ...more });

describe('proxy_pass and auth_request in snippets', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const files = fixture.service('files', ({ url }, response) => response.end(`files ${url ?? ''}`));
  fixture.service('login', ({ headers }, response) => {
    response.writeHead(Number(headers['x-decision'] ?? 401), { 'set-cookie': 'session=1' }).end();
  });
  const [granted, shared, foreign] = ['granted', 'shared', 'foreign'].map((name) =>
    fixture.addService(new FixtureService(name, [], { namespace: 'team' })),
  );
  fixture.add(
    k8s.manifest('ReferenceGrant', 'team/shop', {
      from: [{ group: 'networking.k8s.io', kind: 'Ingress', namespace: 'shop' }],
      to: [{ group: '', kind: 'Service', name: 'granted' }],
    }),
  );
  const toGranted = fixture.ingress('to-granted', passing('http://granted.team.svc.cluster.local'));
  const toShared = fixture.ingress('to-shared', passing('http://shared.team'));
  const toForeign = fixture.ingress('to-foreign', passing('http://foreign.team.svc'));
  const toAbsent = fixture.ingress('to-absent', passing('http://absent.shop.svc'));
  const toOutside = fixture.ingress('to-outside', passing('http://127.0.0.1:9'));
  const toVariable = fixture.ingress('to-variable', passing('http://$arg_host'));
  const stripped = fixture.ingress('stripped', passing('http://files.shop.svc/public/'));
  const listed = fixture.ingress(
    'listed',
    passing('http://files.shop.svc', { 'whitelist-source-range': '10.0.0.0/8' }),
  );
  const rewritten = fixture.ingress(
    'rewritten',
    passing('http://files.shop.svc', { 'rewrite-target': '/new', affinity: 'cookie' }),
  );
  const checking = (origin: string): string =>
    stringify({
      'server-snippet': `auth_request /check; location = /check { internal; proxy_pass ${origin}; }`,
      'configuration-snippet': `auth_request_set $cookie $upstream_http_set_cookie; add_header Set-Cookie $cookie;
        add_header Cache-Control "public, max-age=60";`,
    });
  const guarded = fixture.ingress('guarded', checking('http://login.shop.svc'));
  const neighbor = fixture.ingress('neighbor', '', { host: 'guarded.test', paths: { '/other': 'Prefix' } });
  const unchecked = fixture.ingress('unchecked', checking('http://foreign.team.svc'));
  const nowhere = fixture.ingress('nowhere', stringify({ 'configuration-snippet': 'auth_request /check;' }));

  before(() => fixture.start({ kubernetes: { shared_services: ['team/shared'] } }));
  after(() => fixture.stop());

  it('reach a Service of another namespace only with a grant, or if the operator shares it', async () => {
    expect((await toGranted.sendRequest('/files')).body).to.equal(granted?.name);
    expect((await toShared.sendRequest('/files')).body).to.equal(shared?.name);
    expect([...toGranted.problems(), ...toShared.problems()]).to.deep.equal([]);
    expect((await toForeign.sendRequest('/files')).status).to.equal(503);
    expect((await unchecked.sendRequest()).status).to.equal(503);
    expect(toForeign.problems().join()).to.match(/proxy_pass http:\/\/foreign.team.svc: .*ReferenceGrant/);
    expect(foreign?.requests).to.deep.equal([]);
  });

  it('close only the location whose backend cannot be used, and say why', async () => {
    const reasons = [
      [toAbsent, 'absent'],
      [toOutside, 'kubernetes.external_names'],
      [toVariable, 'a fixed host'],
    ] as const;
    for (const [ingress, reason] of reasons) {
      expect((await ingress.sendRequest('/files')).status).to.equal(503);
      expect((await ingress.sendRequest('/')).status).to.equal(200);
      expect(ingress.problems().join()).to.contain(reason);
    }
  });

  it('never leave the directory in the URL of proxy_pass', async () => {
    expect((await stripped.sendRequest('/filesa')).body).to.equal('files /public/a');
    expect((await stripped.sendRequest('/files../secret')).status).to.equal(400);
    expect(files.requests.map(({ url }) => url).join()).not.to.contain('secret');
  });

  it('keep the access controls of the Ingress, but not its rewrite and affinity', async () => {
    expect((await listed.sendRequest('/files')).status).to.equal(403);
    const { body, headers } = await rewritten.sendRequest('/files/a');
    expect(body).to.equal('files /files/a');
    expect(headers).not.to.have.property('set-cookie');
  });

  it('guard every Ingress of the host from a server snippet, in every spelling of a path', async () => {
    for (const path of ['/other', '//other', '/x%2F..%2Fother'])
      expect((await neighbor.sendRequest(path)).status).to.equal(401);
    expect((await neighbor.sendRequest('/other', { headers: { 'x-decision': '200' } })).body).to.equal(
      'neighbor',
    );
  });

  it('make a response private if the service has set a cookie', async () => {
    const { headers } = await guarded.sendRequest('/', { headers: { 'x-decision': '200' } });
    expect(headers['set-cookie']).to.deep.equal(['session=1']);
    expect(headers['cache-control']).to.equal('private, max-age=60');
  });

  it('fail closed if the service fails or has no location', async () => {
    expect((await guarded.sendRequest('/', { headers: { 'x-decision': '500' } })).status).to.equal(503);
    expect((await nowhere.sendRequest()).status).to.equal(503);
    expect(nowhere.problems().join()).to.contain('needs a location in server-snippet');
  });
});
