import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import * as k8s from '../../support/manifests.js';

const service = (path: string) => ({
  authentication: {
    service: { backendRef: { name: 'login', port: 80 }, path, responseHeaders: ['X-User'] },
  },
});
const REWRITE = { nginx: { locationSnippet: 'rewrite ^/old/(.*)$ /new/$1 last;' } };
const RULES = ['old', 'new'].map((name) => ({ name, matches: [{ path: { value: `/${name}` } }] }));

describe("a login of a request that a snippet's rewrite sends to another rule", function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  let calls: string[] = [];

  async function send(name: string, headers = {}): Promise<string[]> {
    calls = [];
    const { status, body } = await fixture.send({ host: `${name}.test`, path: '/old/x', headers });
    return [...calls, status === 200 ? body : String(status)];
  }

  before(async () => {
    fixture.service('app', ({ url, headers }, response) =>
      response.end(`${url} ${String(headers['x-user'])}`),
    );
    fixture.service('login', ({ url = '', headers }, response) => {
      calls.push(url);
      response
        .writeHead(headers['x-role'] === 'admin' ? 403 : 200, { 'x-user': url === '/root' ? 'root' : 'ann' })
        .end();
    });
    fixture.listenerSet('replaced', undefined, RULES[0]);
    const above = { kind: 'ListenerSet', name: 'replaced' };
    fixture.object(k8s.httpRoute('shop/target', above, [{ backendRefs: [{ name: 'app', port: 80 }] }]));
    fixture.traffic('replaced', {
      targetRefs: [{ group: 'gateway.networking.k8s.io', ...above }],
      ...service('/shared'),
    });
    fixture.traffic('replaced', service('/root'));
    fixture.traffic('replaced', REWRITE);
    fixture.filter(
      'role',
      `export function onRequest({ url, headers }) { if (url.pathname.startsWith('/new')) headers.set('x-role', 'admin'); }`,
    );
    for (const name of ['shared', 'two', 'auth-snippet']) {
      fixture.route(name, RULES);
      fixture.traffic(name, REWRITE);
    }
    fixture.traffic('shared', service('/shared'));
    for (const rule of ['old', 'new']) fixture.traffic(`two/${rule}`, service(`/${rule}`));
    fixture.traffic('auth-snippet', {
      ...service('/shared'),
      nginx: { authSnippet: 'if ($uri ~ ^/new) { return 403; }' },
    });
    fixture.listenerSet('early', undefined, RULES[0]);
    const parent = { kind: 'ListenerSet', name: 'early' };
    fixture.object(k8s.httpRoute('shop/new', parent, [{ backendRefs: [{ name: 'app', port: 80 }] }]));
    const group = 'gateway.networking.k8s.io';
    fixture.traffic('early', {
      targetRefs: [{ group, ...parent }],
      phase: 'Early',
      filters: [{ name: 'role' }],
    });
    fixture.traffic('early', REWRITE);
    fixture.traffic('early', {
      targetRefs: ['early', 'new'].map((name) => ({ group, kind: 'HTTPRoute', name })),
      ...service('/shared'),
    });
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  it('is called once if both rules have it, and the backend gets its identity', async () => {
    expect(await send('shared', { 'x-user': 'root' })).to.deep.equal(['/shared', '/new/x ann']);
  });

  it('replaces the identity that a later login of the first rule has set', async () => {
    expect(await send('replaced')).to.deep.equal(['/shared', '/root', '/new/x ann']);
  });

  it('does not replace the login of the other rule', async () => {
    expect(await send('two')).to.deep.equal(['/old', '/new', '/new/x ann']);
  });

  it('decides again if its auth-snippet can read the new path', async () => {
    expect(await send('auth-snippet')).to.deep.equal(['/shared', '403']);
  });

  it('is called again if an Early filter can edit the request by the new path', async () => {
    expect(await send('early')).to.deep.equal(['/shared', '/shared', '403']);
  });
});
