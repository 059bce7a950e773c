import type { IncomingHttpHeaders } from 'node:http';

import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import * as k8s from '../../support/manifests.js';
import { trafficPolicyManifest } from '../../support/translation/manifests.js';

const SESSION = { 'x-session': 'valid' };
const GRANT = k8s.manifest('ReferenceGrant gateway.networking.k8s.io/v1beta1', 'shop/team', {
  from: [
    { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', namespace: 'team' },
    { group: 'trickstercache.org', kind: 'TricksterTrafficPolicy', namespace: 'team' },
  ],
  to: ['app', 'team'].map((name) => ({ group: '', kind: 'Service', name })),
});
const OWN_CHECK = 'location = /check { return 204; }';

/** What the owner of a route may write to get past the Gateway's `auth_request`, or to replace its backend. */
const SNIPPETS: Readonly<Record<string, { readonly server?: string; readonly location?: string }>> = {
  plain: {},
  off: { server: 'auth_request off;', location: 'auth_request off;' },
  'own-check': { server: OWN_CHECK, location: 'auth_request /check;' },
  'early-return': { server: 'return 200 early;' },
  rewrite: { server: 'rewrite ^/a$ /b last;' },
  'other-backend': {
    server: 'location ~ ^/ { proxy_pass http://team.shop.svc; proxy_set_header X-User root; }',
  },
  'same-variable': { location: 'set $user forged; proxy_set_header X-Seen $user;' },
};

describe("auth_request and proxy_pass in a Gateway's snippet", function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  const received: IncomingHttpHeaders[] = [];

  before(async () => {
    for (const name of ['app', 'team', 'portal'])
      fixture.service(name, ({ headers }, response) => {
        received.push(headers);
        response.setHeader('cache-control', 'max-age=60').end(name);
      });
    fixture.service('login', ({ headers }, response) => {
      response.writeHead(headers['x-session'] === 'valid' ? 200 : 401, { 'x-user': 'ann' }).end();
    });
    const snippet = `auth_request /check; auth_request_set $user $upstream_http_x_user;
      location = /check { internal; proxy_pass http://login.shop.svc; }
      location /portal { proxy_pass http://portal.shop.svc; proxy_set_header X-User $user; }`;
    fixture.gatewayTraffic({
      nginx: { serverSnippets: [{ snippet }], locationSnippet: 'proxy_set_header X-User $user;' },
    });
    fixture.object(GRANT);
    for (const [name, { server = '', location = '' }] of Object.entries(SNIPPETS)) {
      const backendRefs = [{ namespace: 'shop', name: 'app', port: 80 }];
      fixture.object(
        k8s.dated('HTTPRoute', `team/${name}`, {
          parentRefs: [{ namespace: 'shop', name: 'edge' }],
          hostnames: [`${name}.test`],
          rules: [{ matches: [{ path: { value: '/b' } }], backendRefs }, { backendRefs }],
        }),
      );
      fixture.object(
        trafficPolicyManifest(`team/${name}`, {
          targetRefs: [{ kind: 'HTTPRoute', name }],
          nginx: { serverSnippets: [{ snippet: server }], locationSnippet: location },
        }),
      );
    }
    fixture.route('cached');
    fixture.cache('cached');
    await fixture.start();
  });

  after(() => fixture.stop());

  for (const name of [...Object.keys(SNIPPETS), 'cached'])
    it(`cannot be bypassed by a route: ${name}`, async () => {
      const request = { host: `${name}.test`, path: '/a' };
      expect((await fixture.send({ ...request, headers: SESSION })).status).to.equal(200);
      received.length = 0;
      expect((await fixture.send(request)).status).to.equal(401);
      expect(received).to.deep.equal([]);
    });

  it("use their own variables, even if a route's snippet sets one with the same name", async () => {
    await fixture.send({ host: 'same-variable.test', headers: { ...SESSION, 'x-user': 'forged' } });
    expect(received.at(-1)).to.include({ 'x-user': 'ann', 'x-seen': 'forged' });
  });

  it("keep their backend and headers when a route's snippet has others for the same path", async () => {
    const bodyOf = async (path: string): Promise<string> =>
      (await fixture.send({ host: 'other-backend.test', path, headers: SESSION })).body;
    expect([await bodyOf('/a'), await bodyOf('/portal')]).to.deep.equal(['team', 'portal']);
    expect(received.at(-1)).to.include({ 'x-user': 'ann' });
  });
});
