import { expect } from 'chai';

import { IngressFixture, type FixtureIngress } from '../../support/ingress/ingress-fixture.js';
import type { Response } from '../../support/ingress/fixture-service.js';

const three = ['a', 'b', 'c'].map(
  (name): Response =>
    (_request, response) =>
      void response.end(name),
);

describe('cookie affinity of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const served = (name: string, annotations: string) =>
    fixture.ingress(name, annotations, {
      service: fixture.service(name, ...three),
      paths: { '/': 'Prefix', '/cart': 'Prefix' },
    });
  const plain = served('plain', 'affinity: cookie');
  const all = served(
    'all',
    `{affinity: cookie, session-cookie-name: SHOP, session-cookie-path: /, session-cookie-max-age: 600,
      session-cookie-domain: all.test, session-cookie-samesite: lax, session-cookie-secure: true}`,
  );

  const odd = served(
    'odd',
    '{affinity: cookie, session-cookie-path: "/; Domain=test", session-cookie-name: "a b"}',
  );

  const beside = (name: string, annotations: string, service = fixture.service(name, ...three)) =>
    fixture.ingress(name, annotations, { host: 'plain.test', service, paths: { [`/${name}`]: 'Prefix' } });
  beside('shared', '{affinity: cookie, session-cookie-path: /}');
  beside('apart', 'affinity: cookie');
  beside('socket', '', plain.service);
  beside('api', '', plain.service);
  fixture.ingress('next', '{canary: true, canary-weight: 100}', {
    host: 'plain.test',
    paths: { '/api': 'Prefix' },
  });
  const released = served('released', 'affinity: cookie');
  fixture.ingress('candidate', '{canary: true, canary-weight: 0}', { host: 'released.test' });
  const switched = fixture.ingress('switched', 'affinity: cookie', { service: fixture.service('blue') });
  const wide = fixture.ingress('wide', '{affinity: cookie, session-cookie-domain: wide.test}', {
    service: fixture.service('red'),
  });
  fixture.service('green');
  const application = fixture.ingress('application', '{affinity: cookie, session-cookie-name: SID}', {
    service: fixture.service(
      'application',
      (_request, response) => void response.setHeader('set-cookie', 'SID=own').end(),
    ),
  });

  // Which endpoint is first depends on nothing that both forms have in common.
  before(() => fixture.start({ isMigrated: false }));
  after(() => fixture.stop());

  const cookieOf = async (ingress: FixtureIngress) =>
    (await ingress.sendRequest()).headers['set-cookie']?.[0] ?? '';

  it('sets the cookie with the name and attributes from the annotations', async () => {
    expect((await cookieOf(plain)).replace(/=[^;]*/, '')).to.equal('INGRESSCOOKIE; Path=/; HttpOnly');
    expect((await cookieOf(all)).replace(/=[^;]*/, '')).to.equal(
      'SHOP; Path=/; Max-Age=600; Domain=all.test; HttpOnly; SameSite=Lax; Secure',
    );
  });

  it('ignores and reports an invalid cookie name or path', async () => {
    expect((await cookieOf(odd)).replace(/=[^;]*/, '')).to.equal('INGRESSCOOKIE; Path=/; HttpOnly');
    expect(odd.problems()).to.have.length(2);
  });

  const podOf = async (cookie: string, ...paths: readonly string[]): Promise<string> => {
    const pods = new Set<string>();
    for (const path of [...paths, ...paths, ...paths]) {
      const { body, headers } = await plain.sendRequest(path, { headers: { cookie } });
      expect(headers, path).to.not.have.property('set-cookie');
      pods.add(body);
    }
    expect(pods).to.have.length(1);
    return [...pods].join();
  };

  it('keeps a client on one endpoint of each Service that shares the cookie, across Ingresses', async () => {
    const cookie = (await cookieOf(plain)).replace(/;.*/, '');
    await podOf(cookie, '/', '/socket');
    await podOf(cookie, '/shared');
  });

  it('still sends a client with a cookie to the canary of an Ingress without affinity', async () => {
    expect(await podOf((await cookieOf(plain)).replace(/;.*/, ''), '/api')).to.equal('next');
  });

  it('replaces a token whose signature is no longer valid, and keeps the endpoint', async () => {
    const cookie = (await cookieOf(plain)).replace(/\..*/, '.invalid');
    const { body, headers } = await plain.sendRequest('/', { headers: { cookie } });
    expect(headers['set-cookie']).to.have.length(1);
    expect(await podOf(String(headers['set-cookie']).replace(/;.*/, ''), '/')).to.equal(body);
  });

  /** The cookie as a replica with another key sees it. */
  const unverified = (cookie: unknown): string => String(cookie).replace(/\..*/, '.invalid');

  it("keeps a client's endpoints of two Services across replicas that share no signing key", async () => {
    for (let visitor = 0; visitor < 12; visitor++) {
      const first = await plain.sendRequest();
      let cookie = unverified(first.headers['set-cookie']);
      const pods = [];
      for (const path of ['/shared', '/', '/socket', '/shared', '/']) {
        const { body, headers } = await plain.sendRequest(path, { headers: { cookie } });
        cookie = unverified(headers['set-cookie'] ?? cookie);
        pods.push(body);
      }
      expect(pods).to.deep.equal([pods[0], first.body, first.body, pods[0], first.body]);
    }
  });

  it('renews only the cookie that chose the endpoint, if a client has two for one Service', async () => {
    const tokenOf = async (path: string) => {
      const { body, headers } = await plain.sendRequest(path);
      return { body, cookie: String(headers['set-cookie']).replace(/;.*/, '') };
    };
    const cart = await tokenOf('/cart');
    let root = await tokenOf('/');
    // Round-robin reaches another endpoint with the next request at the latest.
    if (root.body === cart.body) root = await tokenOf('/');
    const cookie = `${unverified(cart.cookie)}; ${root.cookie}`;
    const { body, headers } = await plain.sendRequest('/cart', { headers: { cookie } });
    expect(body).to.equal(cart.body);
    expect(String(headers['set-cookie'])).to.contain('Path=/cart');
  });

  it('takes neither cookie attributes nor unknown endpoints from a forged token', async () => {
    const [, payload = ''] = /=([^.]*)/.exec(await cookieOf(plain)) ?? [];
    const members = JSON.parse(Buffer.from(payload, 'base64url').toString()) as unknown[];
    for (const forged of [members.with(7, '/; Domain=test'), members.with(1, '127.0.0.1:1')]) {
      const cookie = `INGRESSCOOKIE=${Buffer.from(JSON.stringify(forged)).toString('base64url')}.invalid`;
      const { body, headers } = await plain.sendRequest('/', { headers: { cookie } });
      expect(body).to.be.oneOf(['a', 'b', 'c']);
      expect(String(headers['set-cookie']).replace(/=[^;]*/, '')).to.equal('INGRESSCOOKIE; Path=/; HttpOnly');
    }
  });

  it('requires a valid signature to stay on a Service whose canary has weight 100', async () => {
    const cookie = (await cookieOf(released)).replace(/;.*/, '');
    await fixture.edit((manifests) => manifests.replace(/(?<=canary-weight: ["']?)0/, '100'));
    expect((await released.sendRequest('/', { headers: { cookie } })).body).to.be.oneOf(['a', 'b', 'c']);
    const forged = await released.sendRequest('/', { headers: { cookie: unverified(cookie) } });
    expect(forged.body).to.equal('candidate');
  });

  it('replaces a cookie that ingress-nginx has set with a token, and stays on the same endpoints afterwards', async () => {
    const hash = '0123456789abcdef'.repeat(2);
    for (const value of [`1767225600.123.41.987654|${hash}`, '1767225600.41.987654', `${hash}|${hash}`]) {
      const headers = { cookie: `INGRESSCOOKIE=${value}` };
      const other = await plain.sendRequest('/shared', { headers });
      const first = await plain.sendRequest('/', { headers });
      expect(first.headers['set-cookie'], value).to.have.length(1);
      const token = String(first.headers['set-cookie']).replace(/;.*/, '');
      expect([await podOf(token, '/'), await podOf(token, '/shared')]).to.deep.equal([
        first.body,
        other.body,
      ]);
    }
    await podOf(`INGRESSCOOKIE=${hash}`, '/');
  });

  it('issues a new token when the Ingress has switched to another Service', async () => {
    const cookie = (await cookieOf(switched)).replace(/;.*/, '');
    await fixture.edit((manifests) => manifests.replace(/(service:\s+name: )blue/, '$1green'));
    for (const sent of [cookie, unverified(cookie)]) {
      const { body, headers } = await switched.sendRequest('/', { headers: { cookie: sent } });
      expect(body).to.equal('green');
      expect(headers['set-cookie']).to.have.length(1);
    }
  });

  it("does not replace the token of another Service if the cookie's Domain covers other hosts", async () => {
    const cookie = (await cookieOf(wide)).replace(/;.*/, '');
    await fixture.edit((manifests) => manifests.replace(/(service:\s+name: )red/, '$1green'));
    const { body, headers } = await wide.sendRequest('/', { headers: { cookie } });
    expect([body, headers['set-cookie']]).to.deep.equal(['green', undefined]);
  });

  it('sets a second cookie for a Service under another cookie path', async () => {
    const cookie = (await cookieOf(plain)).replace(/;.*/, '');
    const { body, headers } = await plain.sendRequest('/apart', { headers: { cookie } });
    const [second = ''] = headers['set-cookie'] ?? [];
    expect(second).to.contain('Path=/apart');
    expect(await podOf(`${cookie}; ${second.replace(/;.*/, '')}`, '/apart')).to.equal(body);
  });

  it("spreads the values of an application's own cookie over the endpoints, and does not replace them", async () => {
    const pods = new Set<string>();
    for (let value = 0; value < 200 && pods.size < 3; value++)
      pods.add(await podOf(`INGRESSCOOKIE=${value}`, '/'));
    expect(pods).to.have.length(3);
    expect((await application.sendRequest()).headers['set-cookie']?.at(-1)).to.equal('SID=own');
  });

  it('keeps a client on one endpoint for all paths', async () => {
    const [cookie = ''] = (await cookieOf(all)).split(';', 1);
    const responses = [];
    for (const path of ['/', '/cart', '/', '/cart', '/', '/cart'])
      responses.push(await all.sendRequest(path, { headers: { cookie } }));
    expect(new Set(responses.map(({ body }) => body)).size).to.equal(1);
    expect(responses.flatMap(({ headers }) => headers['set-cookie'] ?? [])).to.deep.equal([]);
  });
});
