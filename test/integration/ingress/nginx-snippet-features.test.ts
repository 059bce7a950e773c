import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import type { Response } from '../../support/ingress/fixture-service.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { connect } from 'node:http2';
import { text } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { stringify } from 'yaml';
import * as k8s from '../../support/manifests.js';

const LARGE = '<p>old</p>'.repeat(300_000);

describeOverProtocols('snippets together with other features', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  const auth = fixture.service('auth', ({ headers }, response) => {
    const isKnown = headers.cookie === 'user=ann';
    response.writeHead(isKnown ? 202 : 401, { 'x-auth-user': 'ann', 'x-auth-token': 'private' }).end();
  });
  const page = (body: string) => (_request: unknown, response: Parameters<Response>[1]) =>
    response.setHeader('content-type', 'text/html').end(body);
  const ingress = (name: string, annotations: object, body = name) =>
    fixture.ingress(name, stringify(annotations), { service: fixture.service(name, page(body)) });
  const signedIn = ingress('signed-in', {
    'auth-url': 'http://auth.shop.svc/check?rd=$request_uri',
    'auth-snippet': 'if ($request_uri ~ ^/public) { return 200; } proxy_set_header X-Asked $ingress_name;',
    'configuration-snippet':
      'auth_request_set $user $upstream_http_x_auth_user; proxy_set_header X-User $user; add_header X-Hello $user;',
  });
  const either = ingress('either', {
    'auth-url': 'http://auth.shop.svc/check',
    'configuration-snippet': 'satisfy any; allow 127.0.0.1; deny all;',
  });
  const cached = ingress(
    'cached',
    {
      'configuration-snippet': `proxy_cache static; proxy_cache_valid 200 10m; proxy_cache_valid 404 1m; proxy_cache_lock on;
        proxy_cache_key $host$request_uri$http_x_tenant; proxy_cache_bypass $http_x_fresh $cookie_fresh;
        proxy_cache_use_stale error updating http_502; add_header X-Cache $upstream_cache_status;
        gzip on; sub_filter old $arg_word$http_x_word;`,
    },
    `old ${'.'.repeat(2000)}`,
  );
  const uncached = ingress('uncached', {
    'configuration-snippet': 'proxy_cache static; proxy_cache_valid 1h; proxy_cache_key $geoip_city;',
  });
  const large = ingress(
    'large',
    { 'configuration-snippet': 'sub_filter_once off; sub_filter old newer;' },
    LARGE,
  );
  const rerouted = ingress('rerouted', {
    'configuration-snippet': 'rewrite ^/old(.*) /new$1 last; if ($uri = /own) { return 200 own; }',
  });
  const target = fixture.ingress('target', '{}', { host: 'rerouted.test', paths: { '/new': 'Prefix' } });
  fixture.add(
    k8s.secret('shop/users', { auth: 'ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=' }),
    k8s.manifest('TricksterTrafficPolicy', 'shop/staff', {
      targetRefs: [
        { kind: 'Ingress', name: 'rerouted' },
        { kind: 'Ingress', name: 'target' },
      ],
      authentication: { basic: { usersFrom: { name: 'users' } } },
    }),
  );
  const bucket = ingress('bucket', { 'rewrite-target': '/bucket$uri' });
  const moved = ingress('moved', { 'permanent-redirect': 'https://new.test/docs$request_uri' });

  before(() => fixture.start({ isMigrated: false }));
  after(() => fixture.stop());

  it('get the response headers of the authentication service, and forward only the selected ones', async () => {
    const { headers } = await signedIn.sendRequest('/a?b', {
      headers: { cookie: 'user=ann', 'x-user': 'root' },
    });
    expect(headers['x-hello']).to.equal('ann');
    expect(signedIn.service.requests[0]?.headers)
      .to.include({ 'x-user': 'ann' })
      .and.not.to.have.property('x-auth-token');
    expect(auth.requests[0]?.url).to.equal('/check?rd=/a?b');
    expect(auth.requests[0]?.headers).to.include({
      host: 'auth.shop.svc',
      'x-original-uri': '/a?b',
      'x-sent-from': 'nginx-ingress-controller',
      'x-asked': 'signed-in',
    });
  });

  it('exempt paths from authentication, without an identity', async () => {
    expect((await signedIn.sendRequest('/private')).status).to.equal(401);
    expect((await signedIn.sendRequest('/public', { headers: { 'x-user': 'root' } })).status).to.equal(200);
    expect(signedIn.service.requests.at(-1)?.headers).not.to.have.property('x-user');
  });

  it('do not exempt a path that a decoding backend reads as another one', async () => {
    expect((await signedIn.sendRequest('/public%2F..%2Fprivate')).status).to.equal(401);
  });

  it('accept an address instead of credentials with satisfy any', async () => {
    expect((await either.sendRequest()).status).to.equal(200);
  });

  it('cache by proxy_cache, and substitute in each response after the cache and before compression', async () => {
    const seen = async (headers: Record<string, string>) => {
      const response = await cached.sendRequest('/', { headers });
      const bytes = Buffer.from(response.body, 'latin1');
      const body =
        response.headers['content-encoding'] === 'gzip' ? `gzip ${String(gunzipSync(bytes))}` : response.body;
      return `${String(response.headers['x-cache'])} ${body.replaceAll('.', '').trim()}`;
    };
    expect(await seen({ 'x-word': 'one' })).to.equal('MISS one');
    expect(await seen({ 'x-word': 'two' })).to.equal('HIT two');
    for (const word of ['three', 'four', 'five'])
      expect(await seen({ 'x-word': word, 'accept-encoding': 'gzip' })).to.equal(`HIT gzip ${word}`);
    expect(await seen({ 'x-word': 'six', 'x-tenant': 'other' })).to.equal('MISS six');
    expect(await seen({ 'x-word': 'seven', 'x-fresh': '1' })).to.equal('BYPASS seven');
  });

  it('cache nothing if the key cannot be translated', async () => {
    for (let i = 0; i < 2; i++) await uncached.sendRequest();
    expect(uncached.service.requests).to.have.length(2);
    expect(uncached.problems()).to.match(/\$geoip_city is not available, so nothing is cached/);
  });

  it('apply sub_filter to a body that is larger than the flow-control windows of HTTP/1.1 and HTTP/2', async () => {
    const want = LARGE.replaceAll('old', 'newer');
    expect((await large.sendRequest()).body === want).to.equal(true);
    const session = connect(`http://127.0.0.1:${String(fixture.ports.http)}`);
    const body = await text(session.request({ ':authority': 'large.test', ':path': '/' })).finally(() => {
      session.destroy();
    });
    expect(body === want).to.equal(true);
  });

  it('run after the access controls of other policies, and keep the credentials for the rule that a rewrite leads to', async () => {
    expect((await rerouted.sendRequest('/own')).status).to.equal(401);
    const { body } = await rerouted.sendRequest('/old/a', {
      headers: { authorization: `Basic ${btoa('ann:secret')}` },
    });
    expect([body, target.service.requests[0]?.url]).to.deep.equal(['target', '/new/a']);
    expect(target.service.requests[0]?.headers).not.to.have.property('authorization');
  });

  it('expand variables in rewrite-target and in redirects', async () => {
    await bucket.sendRequest('/a.txt?v=1');
    expect(bucket.service.requests[0]?.url).to.equal('/bucket/a.txt?v=1');
    expect((await moved.sendRequest('/a?b')).headers.location).to.equal('https://new.test/docs/a?b');
  });
});
