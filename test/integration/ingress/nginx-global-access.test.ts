import { expect } from 'chai';

import { IngressLab } from '../../support/ingress/ingress-lab.js';

describe('whom the ConfigMap of ingress-nginx keeps out and lets in', function () {
  this.timeout(60_000);
  const lab = new IngressLab();
  lab.add(`
apiVersion: v1
kind: ConfigMap
metadata: {name: controller, namespace: nginx}
data:
  block-user-agents: '~*crawler, ~^Bot, Tool/1.0'
  block-referers: '~spam\\.test'
  no-auth-locations: /healthz
  no-tls-redirect-locations: /healthz
---
{apiVersion: v1, kind: Secret, metadata: {name: users, namespace: shop}, stringData: {alice: '{SHA}${'A'.repeat(27)}='}}`);
  const paths = { '/': 'Prefix', '/healthz': 'Exact' } as const;
  const site = lab.ingress('site', '');
  const guarded = lab.ingress('guarded', '{auth-type: basic, auth-secret: users}', { paths });
  const office = lab.ingress(
    'office',
    '{auth-type: basic, auth-secret: users, satisfy: any, allowlist-source-range: 192.0.2.0/24}',
    { paths },
  );
  const secure = lab.ingress('secure', 'force-ssl-redirect: true', { paths });

  before(() => lab.start({ isMigrated: false, ingress: { nginx_configmap: 'nginx/controller' } }));
  after(() => lab.stop());

  it('by User-Agent and Referer', async () => {
    const statuses = {
      'A CRAWLER/2': 403,
      Bot1: 403,
      'tool/1.0': 403,
      'A Bot': 200,
      bot1: 200,
      'Tool/1x0': 200,
    };
    for (const [agent, status] of Object.entries(statuses))
      expect((await site.ask('/', { headers: { 'user-agent': agent } })).status, agent).to.equal(status);
    expect((await site.ask('/', { headers: { referer: 'https://spam.test/' } })).status).to.equal(403);
  });

  it('without password or TLS at some paths, but not from every address', async () => {
    const asked = [guarded, secure, office].flatMap(({ ask }) => [ask('/healthz'), ask('/')]);
    expect((await Promise.all(asked)).map(({ status }) => status)).to.deep.equal([
      200, 401, 200, 308, 403, 401,
    ]);
  });

  it('never with the header Proxy', async () => {
    await site.ask('/', { headers: { proxy: 'a.test' } });
    expect(site.service.asked.at(-1)?.headers).not.to.have.property('proxy');
  });
});
