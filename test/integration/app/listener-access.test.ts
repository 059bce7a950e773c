import { expect } from 'chai';

import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest, type TestRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const CHALLENGE = '/.well-known/acme-challenge/token';

function route(
  name: string,
  sectionName: string | undefined,
  rule: object,
  hostnames?: readonly string[],
): object {
  const rules = [{ backendRefs: [{ name: 'app', port: 80 }], ...rule }];
  return k8s.httpRoute(`shop/${name}`, { name: 'edge', sectionName }, rules, { hostnames });
}

function passwordPolicy(name: string, target: object): object {
  const spec = { targetRefs: [target], authentication: { basic: { usersFrom: { name: 'users' } } } };
  return k8s.manifest('TricksterTrafficPolicy', `shop/${name}`, spec);
}

function authFilter(name: string, header = 'x-role'): object {
  const http = { allowedResponseHeaders: [header] };
  return { type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', backendRef: { name, port: 80 }, http } };
}

const path = (value: string, type = 'PathPrefix'): object => ({ matches: [{ path: { type, value } }] });
const toOther = { backendRefs: [{ name: 'other', port: 80 }] };

describe('access control on listeners', function () {
  this.timeout(60_000);
  const app = new FixtureService('app');
  const other = new FixtureService('other');
  const auth = new FixtureService('auth', [
    ({ headers: { authorization } }, response) =>
      response.writeHead(authorization ? 200 : 401, { 'x-role': authorization ?? '' }).end(),
  ]);
  const second = new FixtureService('second');
  const services = [app, other, auth, second];
  let gateway: TestGateway;
  const get = (host: string, target = '/', context: TestRequest = {}) =>
    sendRequest(gateway.ports, { host, path: target, ...context });

  before(async () => {
    gateway = await startGateway({
      objects: async ({ http: port }) => {
        const listener = (name: string, ...requests: readonly object[]): object => ({
          name,
          port,
          protocol: 'HTTP',
          hostname: `${name}.test`,
          ...(requests.length > 0 && { filters: { requests } }),
        });
        const extension = {
          type: 'ExtensionRef',
          extensionRef: { group: 'example.com', kind: 'Firewall', name: 'a' },
        };
        const rewrite = {
          type: 'URLRewrite',
          urlRewrite: { path: { type: 'ReplaceFullPath', replaceFullPath: '/' } },
        };
        return [
          ...(await Promise.all(services.map((service) => service.start()))),
          k8s.addressPool('a'),
          k8s.gatewayClass('lab'),
          k8s.secret('shop/users', { auth: 'ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=' }),
          k8s.gateway(
            'shop/edge',
            [
              { name: 'any', port, protocol: 'HTTP' },
              listener('filtered', authFilter('auth'), authFilter('second', 'x-other')),
              listener('missing', authFilter('nobody')),
              listener('extension', extension),
              listener('staff'),
              listener('exact'),
            ],
            { gatewayClassName: 'lab' },
          ),
          route('app', undefined, {}),
          route('admins', 'filtered', {
            matches: [{ headers: [{ name: 'x-role', value: 'admin' }] }],
            ...toOther,
          }),
          passwordPolicy('staff', { kind: 'Gateway', name: 'edge', sectionName: 'staff' }),
          route('solver', 'staff', { ...path(CHALLENGE, 'Exact'), ...toOther }),
          route('prefix', 'staff', path(`${CHALLENGE}2`)),
          route('rewritten', 'staff', { ...path(`${CHALLENGE}3`, 'Exact'), filters: [rewrite] }),
          route('typo', 'any', path('/typo')),
          passwordPolicy('typo', { kind: 'HTTPRoute', name: 'typo', sectionName: 'no-such-rule' }),
          route('group', 'any', path('/group')),
          passwordPolicy('group', { group: 'example.com', kind: 'HttpRoute', name: 'group' }),
          route('wildcard', 'exact', { ...path('/a/b'), ...toOther }, ['*.test']),
          route('specific', 'exact', path('/a'), ['exact.test']),
        ];
      },
    });
  });

  after(async () => {
    await gateway.stop();
    for (const service of services) service.stop();
  });

  it('a filter that denies ends the request before later filters and routes', async () => {
    expect((await get('filtered.test')).status).to.equal(401);
    expect([second.requests.length, app.requests.length]).to.deep.equal([0, 0]);
  });

  it('routes match the headers that a filter set, and forwarding headers are added once', async () => {
    const response = await get('filtered.test', '/', {
      method: 'POST',
      body: 'text',
      headers: { authorization: 'user', 'x-role': 'admin' },
    });
    expect(response.body).to.equal('app');
    expect(app.requests.at(-1)?.headers).to.include({
      'x-forwarded-for': '127.0.0.1',
      via: '1.1 trickster-gateway',
    });
    expect((await get('filtered.test', '/', { headers: { authorization: 'admin' } })).body).to.equal('other');
  });

  it('a listener whose filter cannot be applied is not served by the broader listener', async () => {
    expect((await get('missing.test')).status).to.equal(500);
    expect((await get('extension.test')).status).to.equal(404);
  });

  it('a policy with a sectionName applies to that listener only', async () => {
    expect((await get('staff.test')).status).to.equal(401);
    expect(
      (await get('staff.test', '/', { headers: { authorization: `Basic ${btoa('ann:secret')}` } })).body,
    ).to.equal('app');
    expect((await get('public.test')).body).to.equal('app');
  });

  it('an access policy with an invalid target closes the object that it names', async () => {
    expect((await get('public.test', '/typo')).status).to.equal(500);
    expect((await get('public.test', '/group')).status).to.equal(500);
  });

  it('an HTTP-01 solver needs no password, and nothing else is opened', async () => {
    expect((await get('staff.test', CHALLENGE)).body).to.equal('other');
    for (const suffix of ['2', '3', '4', '/..%2f..%2f..%2fadmin'])
      expect((await get('staff.test', CHALLENGE + suffix)).status).to.equal(401);
  });

  it('a route for the exact hostname precedes a longer path of a wildcard route', async () => {
    expect((await get('exact.test', '/a/b')).body).to.equal('app');
  });
});
