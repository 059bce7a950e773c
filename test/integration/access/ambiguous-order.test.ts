import { expect } from 'chai';

import type { Problem } from '../../../src/operations/management/api/overview.js';
import { AccessFixture } from '../../support/access/access-fixture.js';

const login = { backendRef: { name: 'login', port: 80 } };
const AUTH = {
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', ...login, http: { allowedHeaders: ['X-Role'] } },
};
const ADMIN = {
  type: 'RequestHeaderModifier',
  requestHeaderModifier: { set: [{ name: 'X-Role', value: 'admin' }] },
};
const script = (name: string) => ({
  type: 'ExtensionRef',
  extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name },
});
const FILTER = { filters: [{ name: 'role' }] };
const SNIPPET = { nginx: { locationSnippet: 'if ($http_x_role = admin) { return 403; }' } };

describe('a rule with a step that has no safe position', function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  let calls: string[] = [];

  async function send(name: string, path = '/') {
    calls = [];
    const { status } = await fixture.send({ host: `${name}.test`, path });
    return [status, ...calls].join(' ');
  }

  /** Each policy sets a role that the service denies. */
  const POLICIES = {
    filter: { listed: [AUTH], policy: FILTER },
    rewriter: {
      listed: [AUTH],
      policy: { requestRewriter: [['header', 'set', 'X-Role', 'admin']] },
    },
    'response-filter': {
      listed: [AUTH, script('response')],
      policy: { requestRewriter: [['header', 'set', 'X-Role', 'admin']] },
    },
    snippet: {
      listed: [AUTH, script('empty')],
      policy: { nginx: { locationSnippet: 'proxy_set_header X-Role admin;' } },
    },
  };

  before(async () => {
    for (const name of ['app', 'login'])
      fixture.service(name, ({ headers }, response) => {
        calls.push(name);
        response.writeHead(name === 'login' && headers['x-role'] === 'admin' ? 403 : 200).end();
      });
    fixture.filter('role', `export function onRequest({ headers }) { headers.set('x-role', 'admin'); }`);
    fixture.filter('empty', 'export function onRequest() {}');
    fixture.filter('response', 'export function onResponse() {}');
    for (const [suffix, phase] of Object.entries({ unset: undefined, early: 'Early', late: 'Late' })) {
      for (const [name, { listed, policy }] of Object.entries(POLICIES)) {
        fixture.route(`${name}-${suffix}`, [{ filters: listed }]);
        fixture.traffic(`${name}-${suffix}`, { phase, ...policy });
      }
      const name = `trusted-${suffix}`;
      fixture.listenerSet(name);
      const targetRefs = [{ group: 'gateway.networking.k8s.io', kind: 'ListenerSet', name }];
      fixture.traffic(name, { targetRefs, phase, ...FILTER });
      fixture.traffic(name, SNIPPET);
    }
    fixture.route('listed', [
      { matches: [{ path: { value: '/before' } }], filters: [script('role'), AUTH] },
      { matches: [{ path: { value: '/after' } }], filters: [AUTH, script('role')] },
      {},
    ]);
    fixture.route('cache', [{ filters: [AUTH] }]);
    fixture.cache('cache', { requestHeaders: { 'X-Role': 'admin' } });
    fixture.route('cache-moved', [{ filters: [ADMIN, AUTH] }]);
    fixture.cache('cache-moved', { requestHeaders: { 'X-Other': '1' } });
    fixture.route('unrelated', [{ filters: [AUTH] }]);
    fixture.traffic('unrelated', {
      requestRewriter: [['header', 'set', 'X-Tag', '1']],
      nginx: { locationSnippet: 'proxy_set_header X-Other 1;' },
    });
    fixture.route('response', [{ filters: [script('response'), AUTH] }]);
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  for (const name of Object.keys(POLICIES))
    it(`fails closed until its policy sets phase, and then calls the service once: ${name}`, async () => {
      expect([
        await send(`${name}-unset`),
        await send(`${name}-early`),
        await send(`${name}-late`),
      ]).to.deep.equal(['500', '403 login', '200 login app']);
    });

  it("fails closed if a route's snippet could read the request before a more trusted filter", async () => {
    expect([
      await send('trusted-unset'),
      await send('trusted-early'),
      await send('trusted-late'),
    ]).to.deep.equal(['500', '403', '200 app']);
  });

  it('fails closed if it lists a TricksterFilter before ExternalAuth, also for an escaped path, and leaves the other rules served', async () => {
    const results = [];
    for (const path of ['/before', '/before%2Fa', '/after', '/']) results.push(await send('listed', path));
    expect(results).to.deep.equal(['500', '500', '200 login app', '200 app']);
  });

  it('fails closed if a cache policy changes a header that the service has checked', async () => {
    expect([await send('cache'), await send('cache-moved')]).to.deep.equal(['500', '403 login']);
  });

  it('is served if the filter has no onRequest', async () => {
    expect(await send('response')).to.equal('200 login app');
  });

  it('is served if its rewrites change only headers that the service neither receives nor returns', async () => {
    expect(await send('unrelated')).to.equal('200 login app');
  });

  it('is listed as a problem of the route and of the policy, with the edit', async () => {
    const response = await fetch(`http://127.0.0.1:${fixture.managementPort}/trickster/overview`);
    const { problems } = (await response.json()) as { problems: Problem[] };
    const own = problems.filter(
      (one) => one.id === 'PhaseNotSet' && /(?<!response-)filter-unset/.test(JSON.stringify(one)),
    );
    expect(own.map(({ subject }) => subject.split('/')[0])).to.have.members([
      'HTTPRoute',
      'TricksterTrafficPolicy',
    ]);
    for (const one of own) expect(JSON.stringify(one)).to.contain('phase: Early').and.contain('"closed"');
  });
});
