import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import {
  AccessFixture,
  BASIC,
  PASSWORD,
  passwordOf,
  TestIssuer,
} from '../../support/access/access-fixture.js';
import * as k8s from '../../support/manifests.js';

const GROUP = 'gateway.networking.k8s.io';
const SECRET = btoa('ann:secret');
const service = (name: string) => ({ name, port: 80 });
const authorizedBy = (name: string) => ({ authentication: { service: { backendRef: service(name) } } });
const filteredBy = (name: string) => ({
  requests: [
    {
      type: 'ExternalAuth',
      externalAuth: { protocol: 'HTTP', backendRef: service(name), http: { allowedHeaders: ['Cookie'] } },
    },
  ],
});
const ofListenerSet = (name: string) => ({ targetRefs: [{ group: GROUP, kind: 'ListenerSet', name }] });
const COPYING = { nginx: { locationSnippet: 'proxy_set_header X-Copy $http_authorization;' } };

/** A Service for each owner. The result sends a request, and returns the headers that each Service got as text. */
function withServices(fixture: AccessFixture) {
  let received: Record<string, string> = {};
  for (const name of ['app', 'of-route', 'of-set', 'of-gateway', 'set-filter', 'gateway-filter'])
    fixture.service(name, ({ headers }, response) => {
      received[name] = JSON.stringify(headers);
      response.end();
    });
  return async (host: string, path = '/', headers: Record<string, string> = passwordOf('ann')) => {
    received = {};
    const { status } = await fixture.send({ host: `${host}.test`, path, headers });
    const having = (text: string): string[] =>
      Object.keys(received).filter((name) => received[name]?.includes(text));
    return { status, called: Object.keys(received), having };
  };
}

describe("the password of the operator's authenticator", () => {
  const fixture = new AccessFixture();
  const send = withServices(fixture);
  let directory = '';

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'trust-levels-'));
    writeFileSync(join(directory, 'users'), `ann:${PASSWORD}\n`);
    fixture.listenerFilters = filteredBy('gateway-filter');
    fixture.gatewayTraffic({ ...authorizedBy('of-gateway'), ...COPYING });
    fixture.route('plain');
    fixture.listenerSet('set', filteredBy('set-filter'));
    fixture.traffic('set', { ...ofListenerSet('set'), ...authorizedBy('of-set') });
    fixture.traffic('set', authorizedBy('of-route'));
    await fixture.start(1, {
      authenticators: { staff: { users_file: join(directory, 'users') } },
      defaults: { authenticator_name: 'staff' },
    });
  });
  after(async () => {
    await fixture.stop();
    rmSync(directory, { recursive: true });
  });

  it("reaches no filter, service or snippet of the Gateway's owner", async () => {
    const { status, called, having } = await send('plain');
    expect([status, called]).to.deep.equal([200, ['gateway-filter', 'of-gateway', 'app']]);
    expect(having(SECRET)).to.deep.equal([]);
  });

  it('reaches no filter, service or backend of a ListenerSet or a route', async () => {
    const { status, called, having } = await send('set');
    expect(status).to.equal(200);
    expect(called).to.have.members(['set-filter', 'of-gateway', 'of-set', 'of-route', 'app']);
    expect(having(SECRET)).to.deep.equal([]);
  });

  it('is still checked on a listener with ExternalAuth filters', async () => {
    expect((await send('set', '/', passwordOf('eve'))).status).to.equal(401);
  });
});

describe("the credentials of the Gateway's login", () => {
  const fixture = new AccessFixture();
  const send = withServices(fixture);

  before(async () => {
    fixture.listenerFilters = filteredBy('gateway-filter');
    fixture.gatewayTraffic({ authentication: { basic: BASIC, exceptPaths: ['/public'] } });
    fixture.route('team', [{ matches: [{ path: { value: '/public' } }] }, {}]);
    fixture.traffic('team', {
      ...authorizedBy('of-route'),
      nginx: { locationSnippet: `rewrite ^/public/in$ /private last; ${COPYING.nginx.locationSnippet}` },
    });
    fixture.listenerSet('set', filteredBy('set-filter'));
    fixture.traffic('set', { ...ofListenerSet('set'), ...authorizedBy('of-set'), ...COPYING });
    await fixture.start();
  });
  after(() => fixture.stop());

  for (const path of ['/', '/public', '/public/in'])
    it(`reach only the Gateway's own filter on ${path}`, async () => {
      const { status, called, having } = await send('team', path);
      expect([status, called]).to.deep.equal([200, ['gateway-filter', 'of-route', 'app']]);
      expect(having(SECRET)).to.deep.equal(['gateway-filter']);
    });

  it("do not include another user's Authorization on exceptPaths, which reaches the backend", async () => {
    const { having } = await send('team', '/public', passwordOf('webhook'));
    expect(having(btoa('webhook:secret'))).to.include('app');
  });

  it('reach no filter, service or backend of a ListenerSet', async () => {
    const { status, called, having } = await send('set');
    expect([status, called]).to.deep.equal([200, ['set-filter', 'of-set', 'app']]);
    expect(having(SECRET)).to.deep.equal([]);
  });

  it("include login cookies, which a ListenerSet's filter never gets", async () => {
    const { having } = await send('set', '/', {
      ...passwordOf('ann'),
      cookie: 'theme=dark; trickster-oidc-1=sealed',
    });
    expect(having('theme=dark')).to.include('set-filter');
    expect(having('sealed')).not.to.include('set-filter');
  });
});

describe("the exceptPaths of a Gateway's policy", () => {
  const issuer = new TestIssuer();
  const methods = {
    digest: {
      settings: { usersFrom: { name: 'digests' }, realm: 'staff' },
      credential: () => Promise.resolve('Digest username="ann", realm="staff", response="0a1b"'),
    },
    jwt: {
      settings: { keys: issuer.keys, forwardToken: false },
      credential: async () => `Bearer ${await issuer.sign({ sub: 'ann', exp: 4e9 })}`,
    },
  };

  for (const [method, { settings, credential }] of Object.entries(methods))
    it(`hide the credentials of ${method} from the route`, async () => {
      const fixture = new AccessFixture();
      const send = withServices(fixture);
      fixture.secret('digests', { auth: `ann:staff:${'0'.repeat(32)}\n` });
      fixture.gatewayTraffic({ authentication: { [method]: settings, exceptPaths: ['/public'] } });
      fixture.route('team', [{ matches: [{ path: { value: '/public' } }] }]);
      fixture.traffic('team', { ...authorizedBy('of-route'), ...COPYING });
      try {
        await fixture.start();
        const authorization = await credential();
        const { status, called, having } = await send('team', '/public', { authorization });
        expect([status, called]).to.deep.equal([200, ['of-route', 'app']]);
        expect(having(authorization.slice(0, 7))).to.deep.equal([]);
      } finally {
        await fixture.stop();
      }
    });
});

describe("credentialCookies and credentialHeaders of a Gateway's authentication service", () => {
  const fixture = new AccessFixture();
  const send = withServices(fixture);
  const headers = { cookie: 'theme=dark; sso_0=sealed; sso_1=sealed', 'x-api-key': 'sealed' };

  before(async () => {
    const credentials = { credentialCookies: ['sso_*'], credentialHeaders: ['X-Api-Key'] };
    fixture.gatewayTraffic({
      authentication: {
        service: { backendRef: service('of-gateway'), ...credentials },
        exceptPaths: ['/public'],
      },
    });
    fixture.route('team', [{ matches: [{ path: { value: '/public' } }] }, {}]);
    fixture.traffic('team', {
      ...authorizedBy('of-route'),
      nginx: { locationSnippet: 'proxy_set_header X-Copy "$http_cookie $http_x_api_key";' },
    });
    await fixture.start();
  });
  after(() => fixture.stop());

  for (const [path, readers] of [
    ['/', ['of-gateway']],
    ['/public', []],
  ] as const)
    it(`are hidden from the route's service and backend on ${path}, while other cookies pass`, async () => {
      const { status, having } = await send('team', path, headers);
      expect([status, having('sealed')]).to.deep.equal([200, readers]);
      expect(having('theme=dark')).to.deep.equal([...readers, 'of-route', 'app']);
    });
});

describe('the owner of a route', () => {
  const fixture = new AccessFixture();
  const send = withServices(fixture);
  const matching = (value: string) => [{ matches: [{ path: { value } }] }];

  before(async () => {
    fixture.listenerSet('set', filteredBy('set-filter'));
    fixture.traffic('set', { ...ofListenerSet('set'), authentication: { basic: BASIC } });
    fixture.traffic('set', { ...ofListenerSet('set'), ...authorizedBy('of-set') });
    fixture.traffic('set', { ...authorizedBy('of-route'), ...COPYING });

    fixture.route('shared', matching('/a'));
    fixture.traffic('shared', {
      nginx: { locationSnippet: 'set $known 1; set $remote_addr 192.0.2.1; rewrite ^ /b last;' },
    });
    const parentRefs = [{ name: 'edge', namespace: 'shop' }];
    fixture.object(
      k8s.manifest('HTTPRoute', 'other/guarded', {
        parentRefs,
        hostnames: ['shared.test'],
        rules: matching('/b'),
      }),
    );
    const nginx = {
      httpSnippet: 'map $http_x_key $known { default 0; open 1; }',
      locationSnippet:
        'if ($known = 1) { return 204; } if ($remote_addr = 192.0.2.1) { return 204; } return 403;',
    };
    fixture.object(k8s.trafficPolicy('other/guarded', k8s.routeRef('guarded'), { nginx }));
    await fixture.start(1, { defaults: { cross_namespace_paths: true } });
  });
  after(() => fixture.stop());

  it("does not get the password of the ListenerSet's login in a service, snippet or backend", async () => {
    const { status, called, having } = await send('set');
    expect([status, called]).to.deep.equal([200, ['set-filter', 'of-set', 'of-route', 'app']]);
    expect(having(SECRET)).to.deep.equal(['set-filter', 'of-set']);
  });

  it("cannot set the variables that another namespace's snippet reads", async () => {
    expect((await send('shared', '/a', {})).status).to.equal(403);
    expect((await send('shared', '/a', { 'x-key': 'open' })).status).to.equal(204);
  });
});

describe("a client's token in a header that the Gateway's authentication service overwrites", () => {
  const fixture = new AccessFixture();

  before(async () => {
    const backendRef = { name: 'checker', port: 80 };
    const http = { allowedHeaders: ['X-Auth-Token', 'X-Role'] };
    fixture.service('checker', ({ headers }, response) =>
      response.writeHead(headers['x-auth-token'] === 'outer' && !headers['x-role'] ? 200 : 401).end(),
    );
    fixture.service('issuer', (_request, response) => response.setHeader('x-auth-token', 'inner').end());
    fixture.service('app', ({ headers }, response) => response.end(headers['x-auth-token']));
    fixture.listenerFilters = {
      requests: [{ type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', backendRef, http } }],
    };
    const service = { backendRef: { name: 'issuer', port: 80 }, responseHeaders: ['X-Auth-Token', 'X-Role'] };
    fixture.gatewayTraffic({ authentication: { service } });
    fixture.route('plain');
    await fixture.start();
  });
  after(() => fixture.stop());

  it("still reaches the listener's ExternalAuth, whereas a role that the client claims does not", async () => {
    const headers = { 'x-auth-token': 'outer', 'x-role': 'admin' };
    expect(await fixture.send({ host: 'plain.test', headers })).to.include({ status: 200, body: 'inner' });
  });
});
