import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const REDIRECT = { type: 'RequestRedirect', requestRedirect: { hostname: 'other.test' } };

describe('a rate limit', function () {
  this.timeout(60_000);
  let gateway: TestGateway;
  const site = (port: number, ...limits: readonly number[]) => [
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port }]),
    k8s.httpRoute('shop/web', 'gw', [{ filters: [REDIRECT] }]),
    k8s.trafficPolicy('shop/limit', 'web', { rateLimits: limits.map((limit) => ({ limit, window: '24h' })) }),
  ];
  const status = async () => (await sendRequest(gateway.ports, { path: '/' })).status;
  before(async () => (gateway = await startGateway({ objects: ({ http }) => site(http, 1), child: {} })));
  after(() => gateway.stop());

  it('keeps its counts through a reload of the configuration file, until it is edited', async () => {
    expect([await status(), await status()]).to.deep.equal([302, 429]);
    const config = JSON.parse(readFileSync(gateway.files.config, 'utf8')) as {
      kubernetes: { defaults: object };
    };
    Object.assign(config.kubernetes.defaults, { timeout: '17s' });
    gateway.directory.write('config.yaml', JSON.stringify(config));
    await until(() => gateway.child!.output.includes('reloaded'));
    await gateway.edit(site(gateway.ports.http, 1));
    expect(await status()).to.equal(429);
    await gateway.edit(site(gateway.ports.http, 2));
    expect(await status()).to.equal(302);
  });

  /** Sends one request under these limits, and returns the name and the remaining quota of each. */
  async function remaining(...limits: readonly number[]): Promise<string> {
    await gateway.edit(site(gateway.ports.http, ...limits));
    const { headers } = await sendRequest(gateway.ports, { path: '/' });
    return String(headers['ratelimit']).replaceAll(/"|;t=\d+/g, '');
  }

  it('keeps its counts when other limits are inserted, moved or removed, and is named after its position', async () => {
    expect(await remaining(10)).to.equal('limit-0;r=9');
    expect(await remaining(20, 10)).to.equal('limit-0;r=19, limit-1;r=8');
    expect(await remaining(10, 20)).to.equal('limit-0;r=7, limit-1;r=18');
    expect(await remaining(20)).to.equal('limit-0;r=17');
  });

  it('counts each request once beside an equal limit', async () => {
    expect(await remaining(30, 30)).to.equal('limit-0;r=29, limit-1;r=29');
    expect(await remaining(40, 30, 30)).to.equal('limit-0;r=39, limit-1;r=28, limit-2;r=28');
  });
});
