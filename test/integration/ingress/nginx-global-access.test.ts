import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';

describe('the global access settings in the ConfigMap of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  fixture.add(
    k8s.configMap('nginx/controller', {
      'block-user-agents': '~*crawler, ~^Bot, Tool/1.0',
      'block-referers': '~spam\\.test',
      'no-auth-locations': '/healthz',
      'no-tls-redirect-locations': '/healthz',
    }),
    k8s.secret('shop/users', { alice: `{SHA}${'A'.repeat(27)}=` }),
  );
  const paths = { '/': 'Prefix', '/healthz': 'Exact' } as const;
  const site = fixture.ingress('site', '');
  const guarded = fixture.ingress('guarded', '{auth-type: basic, auth-secret: users}', { paths });
  const office = fixture.ingress(
    'office',
    '{auth-type: basic, auth-secret: users, satisfy: any, allowlist-source-range: 192.0.2.0/24}',
    { paths },
  );
  const secure = fixture.ingress('secure', 'force-ssl-redirect: true', { paths });

  before(() => fixture.start({ isMigrated: false, ingress: { nginx_configmap: 'nginx/controller' } }));
  after(() => fixture.stop());

  it('deny clients by User-Agent and Referer', async () => {
    const statuses = {
      'A CRAWLER/2': 403,
      Bot1: 403,
      'tool/1.0': 403,
      'A Bot': 200,
      bot1: 200,
      'Tool/1x0': 200,
    };
    for (const [agent, status] of Object.entries(statuses))
      expect((await site.sendRequest('/', { headers: { 'user-agent': agent } })).status, agent).to.equal(
        status,
      );
    expect((await site.sendRequest('/', { headers: { referer: 'https://spam.test/' } })).status).to.equal(
      403,
    );
  });

  it('exempt the listed paths from authentication and the HTTPS redirect, but not from the allow list', async () => {
    const requests = [guarded, secure, office].flatMap(({ sendRequest }) => [
      sendRequest('/healthz'),
      sendRequest('/'),
    ]);
    expect((await Promise.all(requests)).map(({ status }) => status)).to.deep.equal([
      200, 401, 200, 308, 403, 401,
    ]);
  });

  it('never let the Proxy header reach a backend', async () => {
    await site.sendRequest('/', { headers: { proxy: 'a.test', 'x-other': 'kept' } });
    expect(site.service.requests.at(-1)?.headers)
      .to.include({ 'x-other': 'kept' })
      .and.not.have.property('proxy');
  });
});
