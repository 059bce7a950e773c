import assert from 'node:assert/strict';

import { HealthSite } from '../../test/support/health-site.js';
import * as k8s from '../../test/support/manifests.js';
import { until } from '../../test/support/until.js';
import { type Session, shows } from './checks.js';

const rowOf = (name: string): string => `tbody tr:has(a[href="#/routes/HTTPRoute/default/${name}"])`;

export async function checkHealth({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  const site = new HealthSite();
  gateway.writeObjects('health.yaml', k8s.yamlOf(await site.start('demo')));
  await check(
    'a route of a Gateway without an address stays listed, with its host and the reason',
    async () => {
      await open('routes');
      await shows(page, rowOf('stranded'), 'error', 'stranded.localhost', 'Not served: Gateway default/lost');
      await page.getByRole('link', { name: 'default/stranded' }).click();
      await shows(page, 'main', 'does not serve this route for stranded.localhost', '192.0.2.77');
      assert.doesNotMatch(await page.locator('main').innerText(), /still served/);
      await open('gateways/Gateway/default/lost');
      await shows(page, '.problems .affected', 'default/stranded');
      await shows(page, rowOf('stranded'), 'error');
    },
  );
  await check('a backend that fails every second request is a problem, and marks its route', async () => {
    await site.sendTraffic(gateway.ports.http);
    await open('routes');
    for (const name of ['flaky', 'calls', 'dead']) await shows(page, `${rowOf(name)} .badge`, 'error');
    await screenshot('routes-health');
    await open('backends');
    await shows(page, 'tbody tr:has(.badge.error)', 'default/flaky:80');
    await open('routes/HTTPRoute/default/flaky');
    await shows(page, '.problems li', 'default/flaky:80', 'got a server error');
  });
  await check('a route is not blamed for a backend with weight 0', async () => {
    await open('routes');
    await shows(page, `${rowOf('dead')} .badge`, 'error');
    await shows(page, `${rowOf('resting')} .badge`, 'ok');
    await open('routes/HTTPRoute/default/resting');
    await shows(page, '.flow', 'default/dead:80', '0% of requests');
    assert.equal(await page.locator('.problems').count(), 0);
  });
  await check('the tail shows a failed gRPC call with its status', async () => {
    await open('tail?host=calls.localhost');
    const failed = page.locator('tbody .badge.error', { hasText: 'gRPC 13 INTERNAL' });
    const isShown = async (): Promise<boolean> => {
      await site.call(gateway.ports.http);
      return (await failed.count()) > 0;
    };
    await until(isShown, 300, 30_000);
  });
  await check('narrowing the tail to 5xx keeps its failed gRPC calls', async () => {
    await page.getByLabel('Status', { exact: true }).fill('5xx');
    await page.keyboard.press('Enter');
    await until(
      async () => page.url().includes('status=5xx') && (await page.locator('tbody .badge.ok').count()) === 0,
    );
    await shows(page, 'tbody .badge.error', 'gRPC 13 INTERNAL');
  });
  await check('the tail shows a response that was broken off as an error', async () => {
    await open('tail?host=flaky.localhost&status=5xx');
    const failed = page.locator('tbody .badge.error', { hasText: '200 incomplete' });
    const isShown = async (): Promise<boolean> => {
      await site.breakOff(gateway.ports.http);
      return (await failed.count()) > 0;
    };
    await until(isShown, 300, 30_000);
  });
  gateway.writeObjects('health.yaml', '# No objects\n');
  site.stop();
}
