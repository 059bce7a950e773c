import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import * as k8s from '../../support/manifests.js';

/** Of alice with the password wonderland: `openssl passwd -apr1 -salt trickste wonderland`. */
const HASH = '$apr1$trickste$G1fFFuLTzE6T8Kl/b.mL9.';
const alice = { headers: { authorization: `Basic ${btoa('alice:wonderland')}` } };
const mallory = { headers: { authorization: `Basic ${btoa('alice:guess')}` } };

describeOverProtocols('basic authentication and satisfy annotations of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  fixture.add(k8s.secret('shop/file', { auth: `alice:${HASH}` }), k8s.secret('shop/map', { alice: HASH }));
  const file = fixture.ingress('file', '{auth-type: basic, auth-secret: file, auth-realm: Staff only}');
  const map = fixture.ingress('map', '{auth-type: basic, auth-secret: shop/map, auth-secret-type: auth-map}');
  const away = fixture.ingress('away', '{auth-type: basic, auth-secret: other/file}');
  const missing = fixture.ingress('missing', '{auth-type: basic, auth-secret: nowhere}');
  const digest = fixture.ingress('digest', '{auth-type: digest, auth-secret: file}');
  const typeless = fixture.ingress('typeless', 'auth-secret: file');
  const either = fixture.ingress(
    'either',
    '{satisfy: any, auth-type: basic, auth-secret: file, whitelist-source-range: 127.0.0.0/8}',
  );
  const elsewhere = fixture.ingress(
    'elsewhere',
    '{satisfy: any, auth-type: basic, auth-secret: file, whitelist-source-range: 192.0.2.0/24}',
  );
  const undenied = fixture.ingress(
    'undenied',
    '{satisfy: any, auth-type: basic, auth-secret: file, denylist-source-range: 192.0.2.0/24}',
  );
  const unread = fixture.ingress(
    'unread',
    '{satisfy: any, auth-type: basic, auth-secret: file, whitelist-source-range: everybody}',
  );
  const both = fixture.ingress(
    'both',
    '{satisfy: all, auth-type: basic, auth-secret: file, whitelist-source-range: 192.0.2.0/24}',
  );

  const site = fixture.ingress('site', '{}');
  const admin = fixture.ingress('admin', '{auth-type: basic, auth-secret: file}', {
    host: 'site.test',
    paths: { '/admin': 'Prefix' },
  });

  const PASSWORD = '{auth-type: basic, auth-secret: file}';
  fixture.ingress('metrics', PASSWORD, { host: 'site.test', paths: { '/metrics': 'Exact' } });
  const scripts = fixture.ingress('scripts', '{use-regex: "true"}', {
    paths: { '/.*\\.php': 'ImplementationSpecific' },
  });
  fixture.ingress('staff', PASSWORD, { host: 'scripts.test', paths: { '/staff': 'Prefix' } });

  const TRACE = 'if ($request_method = TRACE) { return 405; }';
  const SNIPPETS = [
    ['/Docs', 'Prefix', 'rewrite (?i)^/docs(.*)$ /docs$1 permanent;', '/docs/a', 200],
    ['/a', 'Exact', 'rewrite ^(.+)$ $1/ permanent;', '/a/', 200],
    ['/b', 'Exact', 'rewrite ^/b /b/home redirect;', '/b/', 200],
    ['/c', 'Exact', 'if ($request_method = GET) { return 301 /c/; }', '/c/?p=2', 200],
    ['/d', 'Exact', 'if ($arg_old) { return 301 /new; } deny all;', '/d/', 403],
    ['/e', 'Prefix', 'if ($arg_old) { return 301 /new; } if ($arg_key != a) { return 403; }', '/E', 403],
    ['/f', 'Prefix', 'if ($cookie_session = "") { return 302 /login; }', '/%66', 302],
    ['/g', 'Prefix', 'if ($cookie_session = "") { return 302 /login; }', '/G/..;/g/users', 302],
  ] as const;
  for (const [index, [path, type, text]] of SNIPPETS.entries())
    fixture.ingress(`snippet${index}`, JSON.stringify({ 'configuration-snippet': `${TRACE} ${text}` }), {
      host: 'site.test',
      paths: { [path]: type },
    });
  fixture.ingress(
    'moved',
    '{whitelist-source-range: 192.0.2.0/24, configuration-snippet: "return 301 /new;"}',
    { host: 'site.test', paths: { '/moved': 'Prefix' } },
  );

  fixture.service('roles', ({ url }, response) => response.writeHead(url === '/staff' ? 403 : 200).end());
  fixture.ingress(
    'reports',
    JSON.stringify({
      'auth-url': 'http://roles.shop.svc.cluster.local/$role',
      'configuration-snippet':
        'set $role $arg_role; more_clear_input_headers X-Role; rewrite (?i)/old$ /reports redirect;',
    }),
    { host: 'site.test', paths: { '/reports': 'Prefix' } },
  );

  before(() => fixture.start());
  after(() => fixture.stop());

  it('require the password for an exact path with a final slash', async () => {
    expect((await site.sendRequest('/metrics/')).status).to.equal(401);
    expect((await site.sendRequest('/metrics/a')).status).to.equal(200);
  });

  it('include a redirecting snippet in another case or with a final slash only if it restricts access', async () => {
    for (const [, , text, path, status] of SNIPPETS)
      expect((await site.sendRequest(path)).status, text).to.equal(status);
    expect((await site.sendRequest('/Moved')).status).to.equal(403);
  });

  it('apply the variables and header removals of a redirecting snippet beside a login', async () => {
    for (const path of ['/reports', '/Reports'])
      expect((await site.sendRequest(`${path}?role=staff`)).status, path).to.equal(403);
    expect((await site.sendRequest('/Reports/old?role=guest')).status).to.equal(200);
    for (const path of ['/REPORTS/..;/reports/old', '/reports/..;/REPORTS/..;/reports/old', '/%72eports/old'])
      expect((await site.sendRequest(`${path}?role=guest`)).status, path).to.equal(302);
    await site.sendRequest('/Reports?role=guest', { headers: { 'x-role': 'forged' } });
    expect(site.service.requests.at(-1)).to.include({ url: '/Reports?role=guest' });
    expect(site.service.requests.at(-1)?.headers).not.to.have.property('x-role');
  });

  it('let a longer regular expression replace a protected path, as in nginx', async () => {
    expect((await scripts.sendRequest('/staff/a')).status).to.equal(401);
    expect((await scripts.sendRequest('/staff/a.php')).status).to.equal(200);
  });

  it('allow a client with the password, and remove Authorization for the backend', async () => {
    const refused = await file.sendRequest();
    expect(refused.status).to.equal(401);
    expect(refused.headers['www-authenticate']).to.match(/realm="Staff only"/);
    expect((await file.sendRequest('/', mallory)).status).to.equal(401);
    expect((await file.sendRequest('/', alice)).status).to.equal(200);
    expect(file.service.requests.map(({ headers }) => headers.authorization)).to.deep.equal([undefined]);
    expect((await map.sendRequest('/', alice)).status).to.equal(200);
  });

  it('require the password for every spelling of a protected path', async () => {
    for (const path of ['/admin', '//admin', '/./admin//x', '/%61dmin', '/Admin/users'])
      expect((await admin.sendRequest(path)).status, path).to.equal(401);
    expect((await site.sendRequest('//administrator')).status).to.equal(200);
  });

  it('fail closed if an annotation is invalid or the Secret cannot be used', async () => {
    for (const [closed, status] of [
      [away, 503],
      [digest, 503],
      [typeless, 503],
      [unread, 503],
      [missing, 500],
    ] as const) {
      expect((await closed.sendRequest('/', alice)).status, closed.name).to.equal(status);
      expect(closed.problems(), closed.name).to.have.length(1);
    }
  });

  it('let an address replace the password only with satisfy: any and an allow list', async () => {
    expect((await either.sendRequest()).status).to.equal(200);
    expect((await elsewhere.sendRequest()).status).to.equal(401);
    expect((await elsewhere.sendRequest('/', alice)).status).to.equal(200);
    expect((await undenied.sendRequest()).status).to.equal(401);
    expect((await both.sendRequest('/', alice)).status).to.equal(403);
  });
});

describeOverProtocols('passwords of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  fixture.add(k8s.secret('shop/file', { auth: `alice:${HASH}` }));
  // As cert-manager edits an Ingress (`http01-edit-in-place`).
  const challenge = '/.well-known/acme-challenge/abc';
  const site = fixture.ingress('site', '{auth-type: basic, auth-secret: file}', {
    paths: { '/': 'Prefix', [challenge]: 'Exact' },
  });

  before(() => fixture.start());
  after(() => fixture.stop());

  it('are not required for ACME challenges', async () => {
    expect((await site.sendRequest(challenge)).status).to.equal(200);
    for (const path of ['/', `${challenge}d`, '/.well-known/acme-challenge/..;/admin'])
      expect((await site.sendRequest(path)).status, path).to.equal(401);
  });
});
