/** The lists with 500 routes whose names are long, on a laptop and on a phone. */
import assert from 'node:assert/strict';

import * as k8s from '../../test/support/manifests.js';
import { httpRoute, rule } from '../demo/shop-objects.js';
import { type Session, shows } from './checks.js';
import { OVERFLOW } from './crawl.js';
import { checkScrollPositions } from './kept-state.js';

const NAME = 'customer-notification-preferences-service';
const SECRET = 'never-shown-value';
const BROKEN = 12;

function objects(): readonly object[] {
  const metadata = (name: string): object => ({ name, namespace: 'payments' });
  const routes = Array.from({ length: 500 }, (_, i) =>
    httpRoute(`${NAME}-${i}`, `${NAME}-${i}.payments.internal.example.com`, [
      {
        ...rule('all', '/api/v2/notification-preferences', [i < BROKEN ? `${NAME}-${i}` : 'web']),
        timeouts: { request: '7s' },
      },
    ]),
  );
  const services = Array.from({ length: BROKEN }, (_, i) => k8s.service(`default/${NAME}-${i}`));
  const policy = (name: string): object =>
    k8s.cachePolicy(`default/${name}`, `${NAME}-0`, {
      handler: 'proxycache',
      freshness: { maxTTL: '5m' },
      requestHeaders: { 'X-Api-Key': SECRET },
    });
  return [
    ...routes,
    ...services,
    policy(`${NAME}-cache`),
    { ...policy('elsewhere'), metadata: metadata('elsewhere') },
  ];
}

export async function checkLongNames(session: Session): Promise<void> {
  const { page, gateway, check, open, screenshot } = session;
  gateway.writeObjects('many.yaml', k8s.yamlOf(objects()));
  await check('problems with one cause share a row, and link to their objects', async () => {
    await open('');
    await shows(page, '.problems li', 'no ready endpoints', 'trickstercache.org/endpoint', 'and 9 more');
    assert.equal(await page.locator('.problems li', { hasText: 'no ready endpoints' }).count(), 1);
    assert.equal(await page.locator('.problems li', { hasText: 'No certificate' }).count(), 1);
    await shows(page, '.problems li', 'No certificate', 'similar messages');
    await page.locator(`.problems a[href="#/backends/Service/default/${NAME}-0/80"]`).click();
    await shows(page, '[aria-label=Routes]', `default/${NAME}-0`);
    await shows(page, '.chart[aria-label=Latency]', 'no requests');
  });
  await check('lists are filtered by health and namespace', async () => {
    await open(`backends?search=${NAME}`);
    await page.locator('select[name=health]').selectOption('error');
    await shows(page, '[role=status]', `${BROKEN} backends.`);
    await open('policies');
    await shows(page, 'tbody', 'default/order-limit');
    await page.locator('select[name=namespace]').selectOption('payments');
    await shows(page, '[role=status]', '1 policy.');
  });
  await check('policies show their settings, but no header values', async () => {
    await open('policies');
    await shows(page, 'tbody', 'rateLimits[0].limit: 4', 'freshness.maxTTL: 5m', 'X-Api-Key: hidden');
    assert.ok(!(await page.content()).includes(SECRET));
  });
  const views = [
    ['overview', '', 'no ready endpoints'],
    ['routes', 'routes', NAME],
    ['route', `routes/HTTPRoute/default/${NAME}-0`, 'request timeout: 7 s'],
    ['gateways', 'gateways', 'listener https'],
    ['gateway', 'gateways/Gateway/default/demo', 'See all routes'],
    ['backends', 'backends', 'Endpoints'],
    ['policies', 'policies', 'maxTTL'],
    ['cache', 'cache', 'Tiers'],
    ['certificates', 'certificates', 'default/localhost'],
  ] as const;
  const size = page.viewportSize() ?? { width: 0, height: 0 };
  for (const width of [1280, 390]) {
    await check(`with long names, every view fits into ${width} px`, async () => {
      await page.setViewportSize({ width, height: width === 390 ? 1500 : size.height });
      for (const [name, view, text] of views) {
        await open(view);
        await shows(page, 'main', text);
        await screenshot(`long-${name}-${width}`);
        assert.deepEqual(await page.evaluate(OVERFLOW), [], name);
      }
    });
  }
  await page.setViewportSize(size);
  await checkScrollPositions(session);
  await check('removed routes and their problems disappear', async () => {
    gateway.writeObjects('many.yaml', '# No objects\n');
    await open('routes');
    await shows(page, '[role=status]', /^6 routes/);
  });
}
