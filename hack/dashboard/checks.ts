import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';

import type { Page } from 'playwright-core';

import type { TrafficReport } from '../../src/operations/management/api/traffic.js';
import { MAX_ROUTES } from '../../src/shared/telemetry/traffic-counters.js';
import { serveMerged } from '../../src/tools/cli/plugin/merged-server.js';
import { freePort } from '../../test/support/free-port.js';
import * as k8s from '../../test/support/manifests.js';
import { sendRequest } from '../../test/support/send-request.js';
import { until } from '../../test/support/until.js';
import type { DemoGateway } from '../demo/demo-gateway.js';
import { httpRoute, rule } from '../demo/shop-objects.js';

export interface Session {
  readonly page: Page;
  readonly gateway: DemoGateway;
  readonly check: (name: string, run: () => Promise<void>) => Promise<void>;
  readonly open: (view: string) => Promise<unknown>;
  readonly screenshot: (name: string) => Promise<unknown>;
}

/** Waits until the element shows all of the texts. */
export async function shows(
  page: Page,
  selector: string,
  ...texts: readonly (string | RegExp)[]
): Promise<void> {
  await texts
    .reduce((found, hasText) => found.filter({ hasText }), page.locator(selector))
    .first()
    .waitFor();
}

export async function checkEmptyViews({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  const views = {
    '': 'No problems found',
    routes: 'No routes yet',
    policies: 'No policies yet',
    cache: 'The memory tier is empty',
    firewall: 'No firewall is configured',
    detections: 'No control is in detect mode',
    certificates: 'No listener terminates TLS',
    explain: 'No request is sent',
    tail: 'Waiting for requests',
  };
  for (const [view, text] of Object.entries(views)) {
    await check(`without objects, /${view} says "${text}"`, async () => {
      await open(view);
      await shows(page, 'main', text, 'Standalone process');
      await screenshot(`empty-${view || 'overview'}`);
    });
  }
  await check('the page says when the gateway stops responding', async () => {
    await gateway.stop();
    await shows(page, '[role=alert]', 'does not respond', 'out of date');
  });
}

export async function checkFirewall({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  await check('the ID of a blocked request leads to its rule, its field and an exclusion', async () => {
    const spec = { targetRefs: [{ kind: 'HTTPRoute', name: 'guarded' }], waf: {} };
    gateway.writeObjects(
      'firewall.yaml',
      k8s.yamlOf([
        httpRoute('guarded', 'guarded.localhost', [rule('all', '/', ['web'])]),
        k8s.manifest('TricksterTrafficPolicy', 'default/firewall', spec),
      ]),
    );
    await open('firewall');
    await shows(page, '.findings', 'No findings.');
    const path = "/search?q=canary'+or+'1'='1";
    let id = '';
    await until(
      async () => {
        const { headers } = await sendRequest(gateway.ports.http, { host: 'guarded.localhost', path });
        id = String(headers['x-trickster-waf-id'] ?? '');
        return id !== '';
      },
      300,
      30_000,
    );
    await page.getByLabel('ID', { exact: true }).fill(id);
    await page.keyboard.press('Enter');
    await shows(page, 'tbody tr', id, 'blocked', '942100', 'ARGS:q', 'rules: [942100], arguments: [q]');
    assert.ok(!(await page.locator('main').innerText()).includes('canary'));
    await screenshot('firewall');
  });
}

/** Continues in the view that {@link checkFirewall} has opened. */
export async function checkFirewallTuning({ page, gateway, check, screenshot }: Session): Promise<void> {
  await check('the findings of detect mode become a policy that blocks', async () => {
    const spec = { targetRefs: [{ kind: 'HTTPRoute', name: 'guarded' }], waf: { mode: 'detect' } };
    const route = httpRoute('guarded', 'guarded.localhost', [rule('all', '/', ['web'])]);
    const policy = k8s.manifest('TricksterTrafficPolicy', 'default/firewall', spec);
    gateway.writeObjects('firewall.yaml', k8s.yamlOf([route, policy]));
    await page.getByLabel('Clients that must trigger a rule').fill('1');
    const path = "/pages/17?text=canary'+or+'1'='1";
    await until(
      async () => {
        await sendRequest(gateway.ports.http, { host: 'guarded.localhost', path });
        await page.getByRole('button', { name: 'Propose a policy' }).click();
        return (await page.locator('main').innerText()).includes('path: /pages/*');
      },
      500,
      30_000,
    );
    await shows(page, 'pre', 'mode: block', '1 client. Gives up rule 942100', 'arguments: [text]');
    await screenshot('firewall-tuning');
    gateway.writeObjects('firewall.yaml', '# No objects\n');
  });
}

export async function checkDetections({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  await check('a limit in detect mode shows its share, its clients and a link to its route', async () => {
    const rateLimits = [{ keys: ['header:X-Key'], limit: 1, window: '24h', mode: 'detect' }];
    const route = httpRoute('tried', 'tried.localhost', [rule('all', '/', ['web'])]);
    const policy = k8s.trafficPolicy('default/trial', 'tried', { rateLimits });
    gateway.writeObjects('detections.yaml', k8s.yamlOf([route, policy]));
    await open('detections');
    await shows(page, 'main', 'default/trial rateLimits[0]', 'No request has reached it');
    for (let sent = 0; sent < 4; sent++)
      await sendRequest(gateway.ports.http, { host: 'tried.localhost', headers: { 'x-key': 'canary' } });
    await shows(page, 'main', '3 of 4 requests (75%)', '127.0.0.1', 'header:X-Key=sha256:');
    assert.ok(!(await page.locator('main').innerText()).includes('canary'));
    await screenshot('detections');
    await page.getByRole('link', { name: 'default/tried' }).click();
    await shows(page, 'main', 'tried.localhost', 'rate limit in detect mode');
  });
  await check(
    'a card has the settings and a link to the policy, and says that its rule is broken',
    async () => {
      await open('detections');
      await shows(page, 'main', 'limit: 1; window: 24h');
      await page.getByRole('link', { name: 'default/trial' }).click();
      await shows(page, 'main', 'rateLimits[0].limit');
      const route = httpRoute('tried', 'tried.localhost', [rule('all', '/', ['web'])]);
      const rateLimits = [{ limit: 1, window: '1d', mode: 'detect' }];
      gateway.writeObjects(
        'detections.yaml',
        k8s.yamlOf([route, k8s.trafficPolicy('default/trial', 'tried', { rateLimits })]),
      );
      await open('detections');
      await shows(page, '.card .problem', 'spec.rateLimits[0].window', 'is skipped');
      gateway.writeObjects('detections.yaml', '# No objects\n');
    },
  );
}

export async function checkViews(session: Session): Promise<void> {
  const { page, gateway, check, open, screenshot } = session;
  await check('the overview puts a failing backend first, and its charts are live', async () => {
    await page.goto(new URL('/', gateway.dashboardUrl).href);
    await shows(page, '.problems li', 'down-on-purpose', 'refused', 'Fix:');
    await shows(page, '.chart[aria-label="Time-series points"]', /[1-9][\d.]*K? served from the cache/);
    await until(async () => (await page.locator('.chart canvas').count()) === 7);
    const saved = page.getByRole('region', { name: 'Backend bytes saved' });
    await saved.filter({ hasText: /[\d.] [MG]iB served/ }).waitFor();
    const before = await saved.innerText();
    await until(async () => (await saved.innerText()) !== before, 200, 30_000);
    await screenshot('overview');
  });
  await check('a route shows listener, rules, policies, backends and endpoints', async () => {
    await open('routes');
    await shows(page, 'tbody tr:first-child', 'error', 'default/storefront', /\d\/s/);
    await screenshot('routes');
    await page.getByRole('link', { name: 'default/storefront' }).click();
    await shows(
      page,
      '.flow',
      'listener https',
      'shop.localhost',
      '10% of requests',
      /Backend total: [\d.]+\/s/,
    );
    await shows(page, '.rule', '/reviews/*', 'default/shop-content', 'down-on-purpose', 'failing');
    await shows(page, '.rule .settings', 'handler: proxycache');
    await shows(page, '.chart[aria-label="Server errors"]', /[1-9][\d.]*% in the last/);
    await shows(page, '.chart[aria-label="Client errors"]', /% in the last/);
    await screenshot('route');
  });
  await check("a Gateway's page lists its routes, with the failing one first", async () => {
    await open('gateways/Gateway/default/demo');
    await shows(page, 'tbody tr:first-child', 'error', 'default/storefront');
    await screenshot('gateway');
  });
  await check('the cache view shows hit ratios, remedies, objects and tiers', async () => {
    await open('cache');
    await shows(page, '[aria-label="Hit ratio by route"] tr', 'default/assets', /\d%/);
    await shows(page, '[aria-label="Reasons for misses"] tr', 'set-cookie', 'may be personal');
    await shows(page, '[aria-label="Largest objects"]', 'static.localhost/app.');
    await shows(page, '[aria-label="Tiers"] tr', 'memory', 'ok');
    await screenshot('cache');
  });
  await check('certificates are listed with their listeners', async () => {
    await open('certificates');
    await shows(page, 'tr', 'default/localhost', 'listener https');
    await screenshot('certificates');
  });
  await checkForms(session);
  await checkKeyboardAndThemes(session);
}

async function checkForms({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  await check('explain names the policy, and its result has a URL', async () => {
    await open('explain');
    await page.getByLabel('URL').fill(`http://api.localhost:${gateway.ports.http}/orders`);
    await page.keyboard.press('Enter');
    await shows(page, '[role=status]', 'rule "orders"', 'default/order-limit');
    await page.reload();
    await shows(page, '[role=status]', 'default/order-limit');
    await screenshot('explain');
  });
  await check('the advice view observes traffic and reports on each route', async () => {
    await open('advice');
    await page.getByRole('button', { name: 'Observe for 1m' }).click();
    await shows(page, '[role=status]', 'Observing traffic: 5');
    await page.getByRole('link', { name: 'Overview' }).click();
    await shows(page, 'h1', 'Overview');
    await page.getByRole('link', { name: 'Advice' }).click();
    await shows(page, '[role=status]', /Observing traffic: \d/);
    // A route needs 200 samples for advice, however slowly the generated traffic runs.
    const post = { host: 'blog.localhost', path: '/posts/0' };
    for (let batch = 0; batch < 10; batch++)
      await Promise.all(Array.from({ length: 20 }, () => sendRequest(gateway.ports.http, post)));
    await page.getByRole('button', { name: 'Stop and show advice' }).click();
    await shows(page, 'tr:has(a[href="#/cache"])', 'Already has a cache policy');
    await shows(page, '.advice', 'A cache would have served', 'kind: TricksterCachePolicy', 'name: blog');
    await screenshot('advice');
  });
  await check('the tail streams requests, and filters them', async () => {
    await open('tail');
    await shows(page, 'tbody', '/search?q=…', 'hit', 'refused');
    await screenshot('tail');
    const times = await page.locator('td[data-title=Time]').allTextContents();
    // The times have no date, so they jump back at midnight.
    const isNewer = (time: string, i: number): boolean =>
      time > (times[i - 1] ?? time) && !time.startsWith('23:59');
    assert.deepEqual(times.filter(isNewer), []);
    await page.getByLabel('Status').fill('5xx');
    await page.keyboard.press('Enter');
    await shows(page, '.tail', 'are not kept', 'The history has the failed and slow requests');
    await shows(page, 'tbody tr', '503', '/reviews');
    assert.equal(await page.locator('td[data-title=Status]', { hasNotText: '503' }).count(), 0);
  });
  await check('markup in a request path stays text', async () => {
    const path = '/cached/<b>bold</b><img/src=x>';
    await open('tail?host=markup.localhost');
    const row = page.locator('tbody tr', { hasText: path });
    const isShown = async (): Promise<boolean> => {
      await sendRequest(gateway.ports.http, { host: 'markup.localhost', path });
      return (await row.count()) > 0;
    };
    await until(isShown, 300, 30_000);
    assert.equal(await page.locator('tbody b, tbody img').count(), 0);
  });
}

async function checkKeyboardAndThemes({ page, check, open, screenshot }: Session): Promise<void> {
  await check('a route can be found and opened with the keyboard alone', async () => {
    await open('');
    await page.reload();
    await shows(page, 'h1', 'Overview');
    for (const key of ['Tab', 'Tab', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await shows(page, 'tbody', 'default/assets');
    await page.keyboard.press('/');
    await page.keyboard.type('static');
    await shows(page, '[role=status]', '1 route.');
    for (const key of ['Tab', 'Tab', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await shows(page, 'h1', 'HTTPRoute default/assets');
    await page.goBack();
    assert.equal(await page.getByLabel('Search').inputValue(), 'static');
  });
  await check('the dark theme is kept over a reload', async () => {
    await open('');
    await page.getByRole('button', { name: 'Dark theme' }).click();
    await page.reload();
    await shows(page, 'html[data-theme=dark] .chart', 'Requests');
    await screenshot('overview-dark');
    await page.getByRole('button', { name: 'Light theme' }).click();
  });
  await check(
    'a phone screen needs no horizontal scrolling, and shows requests and errors near the top',
    async () => {
      const size = page.viewportSize() ?? { width: 0, height: 0 };
      await page.setViewportSize({ width: 390, height: 800 });
      await until(async () => (await page.evaluate('document.documentElement.scrollWidth')) === 390, 100);
      await screenshot('overview-phone');
      await open('tail');
      await page.locator('tbody tr').nth(20).waitFor({ state: 'attached' });
      assert.equal(await page.locator('tbody tr:visible').count(), 20);
      await screenshot('tail-phone');
      const topOf = async (selector: string): Promise<number> =>
        (await page.locator(selector).first().boundingBox())?.y ?? Infinity;
      assert.ok((await topOf('tbody')) < 600, 'the first request is below the first screen');
      await page.getByText('Filters', { exact: true }).click();
      await page.getByLabel('Status').fill('5xx');
      await page.keyboard.press('Enter');
      await shows(page, 'summary', 'Filters: status 5xx');
      await open('routes/HTTPRoute/default/storefront');
      await shows(page, '.flow', 'shop.localhost');
      await screenshot('route-phone');
      assert.ok((await topOf('.chart[aria-label="Server errors"]')) < 1_000, 'the error rate is far down');
      await page.setViewportSize(size);
    },
  );
}

/** A proxy on loopback sends the `Host` that a browser on another machine would send. */
export async function checkRemoteAccess(
  { page, gateway, check, screenshot }: Session,
  token: string,
): Promise<void> {
  const port = await freePort();
  const proxy = createServer(({ url: path, headers }, response) => {
    const target = {
      host: '127.0.0.1',
      port: gateway.ports.management,
      path,
      headers: { ...headers, host: 'gateway.example' },
    };
    const upstream = request(target, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    );
    upstream.on('error', () => response.destroy()).end();
    response.on('close', () => upstream.destroy());
  }).listen(port, '127.0.0.1');
  await once(proxy, 'listening');
  await check('under another hostname, every view needs the token', async () => {
    await page.goto(`http://127.0.0.1:${port}/trickster/dashboard/#/cache`);
    await shows(page, 'main', 'Management token');
    assert.doesNotMatch(await page.locator('main').innerText(), /\.localhost|default\/assets/);
    await screenshot('cache-locked');
    await page.getByRole('link', { name: 'Live tail' }).click();
    await shows(page, 'main', 'Management token');
    await page.getByLabel('Management token').fill(token);
    await page.keyboard.press('Enter');
    await shows(page, 'tbody', 'static.localhost');
  });
  proxy.closeAllConnections();
  proxy.close();
}

export async function checkMergedReplicas({ page, gateway, check, screenshot }: Session): Promise<void> {
  const mgmt = `http://127.0.0.1:${gateway.ports.management}`;
  const replicas = [
    { name: 'gateway-a', mgmt },
    { name: 'gateway-b', mgmt },
    { name: 'gateway-c', error: 'the pod is Pending' },
  ];
  const server = await serveMerged({ list: () => replicas }, 0, () => undefined);
  await check('through the kubectl plugin, the page says which replicas it covers', async () => {
    await page.goto(`http://127.0.0.1:${server.port}/`);
    await shows(page, '.coverage', '2 of 3 replicas', 'gateway-c (unreachable)');
    await shows(page, '.charts', /[\d.] [MG]iB served/);
    await screenshot('overview-replicas');
    await page.getByRole('link', { name: 'Live tail' }).click();
    await shows(page, 'tbody', 'gateway-a', 'gateway-b');
    await page.getByRole('link', { name: 'Cache' }).click();
    await shows(page, '[aria-label="Tiers"]', 'default on gateway-b');
  });
  await server.close();
}

export async function checkLargeConfiguration({
  page,
  gateway,
  check,
  open,
  screenshot,
}: Session): Promise<void> {
  await check('5,000 routes appear without a reload, in pages, and can be searched', async () => {
    await open('routes');
    const routes = Array.from({ length: 4_994 }, (_, i) =>
      httpRoute(`team-${i}`, `team-${i}.localhost`, [rule('all', '/', [i === 7 ? 'absent' : 'web'])]),
    );
    gateway.writeObjects('many.yaml', k8s.yamlOf(routes));
    await page.getByText('5,000 routes').waitFor({ timeout: 120_000 });
    assert.equal(await page.locator('tbody tr').count(), 50);
    await screenshot('routes-5000');
    await page.getByRole('button', { name: 'Next' }).click();
    await shows(page, '.pages', 'Page 2 of 100');
    await page.getByLabel('Search').fill('team-4321.');
    await shows(page, '[role=status]', '1 route.');
    await page.getByRole('link', { name: 'default/team-4321' }).click();
    await shows(page, '.flow', 'team-4321.localhost', 'default/web:80');
  });
  await check('a route beyond the limit of counted routes does not appear as idle', async () => {
    const routes = Array.from({ length: MAX_ROUTES - 4_990 }, (_, i) =>
      httpRoute(`unit-${i}`, `unit-${i}.localhost`, [rule('all', '/', ['web'])]),
    );
    gateway.writeObjects('more.yaml', k8s.jsonOf(routes));
    let id: string | undefined;
    const isBeyond = async (): Promise<boolean> => {
      const response = await fetch(new URL('../traffic', gateway.dashboardUrl));
      [id] = ((await response.json()) as TrafficReport).uncountedRoutes ?? [];
      return id !== undefined;
    };
    await until(isBeyond, 1_000, 120_000);
    await open(`routes?search=${id?.split('/')[2] ?? ''}.localhost`);
    await shows(page, 'tbody tr', 'not counted');
    await page.locator('tbody a').first().click();
    await shows(page, 'main', 'Its requests are not counted');
  });
}
