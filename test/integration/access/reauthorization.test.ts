import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

const ref = (name: string) => ({ backendRef: { name, port: 80 } });
const auth = (name: string, allowedHeaders: string[], allowedResponseHeaders: string[]) => ({
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', ...ref(name), http: { allowedHeaders, allowedResponseHeaders } },
});
const ROLES = auth('roles', ['X-Tenant'], ['X-Role', 'X-Token']);

describeOverProtocols('a second call of ExternalAuth after the edits of a policy', function (protocol) {
  this.timeout(60_000);
  const fixture = new AccessFixture(protocol);
  let tokens = 0;
  const send = (name: string, headers = {}) =>
    fixture.send({ host: `${name}.test`, headers: { 'x-tenant': 'own', ...headers } });

  before(async () => {
    fixture.service('app', ({ headers }, response) =>
      response.end(['x-tenant', 'x-role', 'x-token'].map((name) => headers[name]).join()),
    );
    fixture.service('roles', ({ headers }, response) => {
      const tenant = String(headers['x-tenant']);
      const granted = {
        'x-tenant': tenant,
        'x-token': ++tokens,
        ...(tenant === 'own' && { 'x-role': 'admin' }),
      };
      response.writeHead(tenant === 'closed' ? 403 : 200, granted).end();
    });
    fixture.service('admins', ({ headers }, response) =>
      response.writeHead(headers['x-role'] === 'admin' || headers['x-token'] === 'valid' ? 200 : 403).end(),
    );
    const chain = [ROLES, auth('admins', ['X-Role'], [])];
    for (const [name, filters, tenant] of [
      ['other', [ROLES], 'other'],
      ['chain-own', chain, 'own'],
      ['chain-other', chain, 'other'],
      ['returned', [auth('roles', ['X-Tenant'], ['X-Tenant'])], 'closed'],
      ['exchange', [auth('admins', ['X-Token'], []), ROLES], 'other'],
      ['service', [ROLES], 'other'],
    ] as const) {
      const backendRefs = [{ name: 'app', port: 80, filters: filters.slice(1) }];
      fixture.route(name, [{ filters: filters.slice(0, 1), backendRefs }]);
      fixture.cache(name, { requestHeaders: { 'X-Tenant': tenant } });
    }
    fixture.traffic('service', { authentication: { service: ref('admins') } });
    fixture.filter(
      'reader',
      'export function onRequest({ headers }) { headers.set("x-database", headers.get("x-tenant")); }',
    );
    fixture.route('waiting', [{ filters: [ROLES] }]);
    fixture.traffic('waiting', {
      filters: [{ name: 'reader' }],
      requestRewriter: [['header', 'set', 'X-Tenant', 'own']],
    });
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  it('replaces the token of the first call, and removes a role that only the first call returned', async () => {
    expect((await send('other')).body).to.equal(`other,,${tokens}`);
  });

  it("does not replace the first call, which checks the client's header value although a rewrite later replaces it", async () => {
    expect((await send('waiting', { 'x-tenant': 'closed' })).status).to.equal(403);
    expect((await send('waiting')).body).to.match(/^own,admin,/);
  });

  it('makes a later service check the new identity', async () => {
    expect([(await send('chain-own')).status, (await send('chain-other')).status]).to.deep.equal([200, 403]);
  });

  it('checks a header that the service has returned and a policy has then replaced', async () => {
    expect((await send('returned')).status).to.equal(403);
  });

  it("sends an earlier service the client's token, but not a role that the client claims", async () => {
    for (const name of ['exchange', 'service']) {
      expect((await send(name, { 'x-token': 'valid' })).body, name).to.equal(`other,,${tokens}`);
      expect((await send(name, { 'x-role': 'admin' })).status, name).to.equal(403);
    }
  });
});
