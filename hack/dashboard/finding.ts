/** What people paste leads to its answer. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';

import type { Page } from 'playwright-core';
import { parseAllDocuments } from 'yaml';

import { sizeText } from '../../src/operations/management/api/format.js';
import type { CacheReport } from '../../src/operations/management/api/cache.js';
import { cacheCommand } from '../../src/tools/cli/cache-command.js';
import { freePort } from '../../test/support/free-port.js';
import * as k8s from '../../test/support/manifests.js';
import { sendRequest } from '../../test/support/send-request.js';
import { until } from '../../test/support/until.js';
import type { DemoGateway } from '../demo/demo-gateway.js';
import { httpRoute, rule, shopFirewall } from '../demo/shop-objects.js';
import { type Session, shows } from './checks.js';

export const TENANTS = httpRoute('tenants', '*.tenants.localhost', [rule('all', '/', ['web'])]);

/** Adds what the demo lacks for every view to have rows: firewalls, a limit in detect mode, a wildcard, a rejected route and an Ingress. */
export function furtherObjects(): readonly object[] {
  const documents = parseAllDocuments(readFileSync('examples/standalone/tls/localhost.yaml', 'utf8'));
  const secret = documents.map((one) => one.toJS() as { kind: string }).find(({ kind }) => kind === 'Secret');
  return [
    shopFirewall(),
    TENANTS,
    // The firewall's history keeps the findings of this route from earlier checks, and links to it.
    httpRoute('guarded', 'guarded.localhost', [rule('all', '/', ['web'])]),
    k8s.manifest('HTTPRoute', 'default/rejected', {
      parentRefs: [{ name: 'demo', sectionName: 'absent' }],
      hostnames: ['news.localhost'],
      rules: [k8s.ruleTo('web')],
    }),
    k8s.trafficPolicy('default/tenant-firewall', 'tenants', { waf: { mode: 'detect' } }),
    k8s.trafficPolicy('default/blog-trial', 'blog', {
      rateLimits: [{ limit: 1, window: '1s', mode: 'detect' }],
    }),
    k8s.addressPool('second', ['127.0.0.2']),
    k8s.ingressClass('wiki', 'trickstercache.org/gateway-controller'),
    { ...secret, metadata: { name: 'wiki-tls', namespace: 'default' } },
    k8s.ingress('default/wiki', {
      ingressClassName: 'wiki',
      tls: [{ hosts: ['wiki.localhost'], secretName: 'wiki-tls' }],
      rules: [k8s.ingressRule('wiki.localhost', 'web')],
    }),
  ];
}

/** Serves `objects`, which include {@link TENANTS}, while the checks run. */
export async function withObjects(
  gateway: DemoGateway,
  objects: readonly object[],
  run: () => Promise<void>,
): Promise<void> {
  gateway.writeObjects('further.yaml', k8s.yamlOf(objects));
  const isServed = async (): Promise<boolean> =>
    (await (await fetch(new URL('../routes', gateway.dashboardUrl))).text()).includes('default/tenants');
  await until(isServed, 300, 60_000);
  await run();
  gateway.writeObjects('further.yaml', '# No objects\n');
  await until(async () => !(await isServed()), 300, 60_000);
}

async function submit(page: Page, label: string, text: string): Promise<void> {
  await page.getByLabel(label, { exact: true }).fill(text);
  await page.keyboard.press('Enter');
}

export async function checkSearches({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  const mgmt = `http://127.0.0.1:${gateway.ports.management}`;
  await check(
    'route search takes a URL, a path of a rule, a host with a port and a host under a wildcard',
    async () => {
      await open('routes');
      for (const [text, route, count] of [
        ['/products', 'default/catalog', 1],
        ['http://shop.localhost/reviews', 'default/storefront', 1],
        ['https://API.localhost/orders/7?x=1', 'default/checkout', 1],
        [`shop.localhost:${gateway.ports.http}`, 'default/storefront', 1],
        ['acme.tenants.localhost', 'default/tenants', 1],
        ['http://news.localhost/today', 'default/shop', 2],
        [`api.localhost:${gateway.ports.http}`, 'default/c', 2],
      ] as const) {
        await page.getByLabel('Search').fill(text);
        await shows(page, 'tbody tr:first-child', route);
        await shows(page, '[role=status]', new RegExp(`^${count} route`));
      }
    },
  );
  await check("the cache explains a URL's last miss as the command does", async () => {
    await sendRequest(gateway.ports.http, {
      host: `shop.localhost:${gateway.ports.http}`,
      path: '/offers/1',
    });
    const url = `http://shop.localhost:${gateway.ports.http}/offers/1`;
    await open('cache');
    await submit(page, 'Why is this URL a hit or a miss?', url);
    await shows(page, '.lines', 'Not cached', 'Last miss', 'set-cookie: ');
    const ageless = (text: string): string => text.replace(/\S+ ago/, '').trim();
    const shown = (await page.locator('.lines p').allTextContents()).join('\n');
    assert.equal(ageless(shown), ageless(await cacheCommand(url, { mgmt, most: '10' })));
    await screenshot('cache-url');
    await submit(page, 'Why is this URL a hit or a miss?', 'hello world');
    await shows(page, '[role=alert]', 'is not an HTTP URL');
    assert.equal(await page.locator('.lines').count(), 0);
  });
  await check('the cache shows the size that the command prints, and what is saved', async () => {
    await open('cache');
    const response = page.waitForResponse('**/trickster/cache');
    await page.getByRole('button', { name: 'Refresh' }).click();
    const { total } = (await (await response).json()) as CacheReport;
    await shows(page, '.stat', 'In memory', sizeText(total.bytes));
    await shows(page, '.stat', /Backend requests saved[1-9]/);
  });
  await check('certificates are found by host, and link to their Ingress and Gateway', async () => {
    await open('certificates');
    await shows(page, 'tr:has(a[href="#/gateways/Gateway/default/demo"])', 'default/localhost');
    await page.getByLabel('Search').fill('wiki');
    await shows(page, '[role=status]', '1 certificate ');
    await shows(page, 'td[data-title=Issuer]', /^[^=]+$/);
    await page.getByRole('link', { name: 'default/wiki' }).click();
    await shows(page, '.flow', 'wiki.localhost');
  });
}

export async function checkFindings({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  const path = "/products/1?q=1'+or+'1'='1";
  await check('a finding is found by its ID with its label, in upper case, and by its start', async () => {
    const { headers } = await sendRequest(gateway.ports.http, { host: 'api.localhost', path });
    const id = String(headers['x-trickster-waf-id']);
    for (const text of [`ID ${id}`, id.toUpperCase(), id.slice(0, -2)]) {
      await open('firewall?id=absent');
      await shows(page, 'main', 'No recent finding matches');
      await submit(page, 'ID', text);
      await shows(page, 'tbody tr', id);
    }
  });
  await check('the search of findings takes the ID of the 403 page, and a URL', async () => {
    const { headers } = await sendRequest(gateway.ports.http, { host: 'api.localhost', path });
    const id = String(headers['x-trickster-waf-id']);
    for (const text of [`ID ${id}`, `http://api.localhost:${gateway.ports.http}${path}`]) {
      await open('firewall?search=absent');
      await shows(page, 'main', 'No recent finding matches');
      await submit(page, 'Search', text);
      await shows(page, 'tbody tr', id);
    }
  });
  await check('an exclusion is copied with its button', async () => {
    await page.getByRole('button', { name: 'Copy' }).first().click();
    await shows(page, 'button', 'Copied');
    assert.match(await page.evaluate<string>('navigator.clipboard.readText()'), /rules: \[942100/);
  });
  await check('findings are filtered and paused, and their limit is stated', async () => {
    const attack = (name: string): Promise<unknown> =>
      sendRequest(gateway.ports.http, { host: 'a.tenants.localhost', path: `/${name}?q=1'+or+'1'='1` });
    await attack('first');
    await open('firewall');
    await shows(page, 'main', 'last 1,000 findings', 'newest 200', 'blocked');
    await page.locator('select[name=result]').selectOption('detected');
    await submit(page, 'Search', '942100 tenants');
    await shows(page, '[role=status]', /^1 finding/);
    await page.getByRole('button', { name: 'Pause' }).click();
    await attack('second');
    await page.waitForResponse(
      async (response) => response.url().includes('/waf?') && (await response.text()).includes('/second'),
    );
    await shows(page, 'main', 'Paused at');
    assert.equal(await page.locator('tbody tr').count(), 1);
    await page.getByRole('button', { name: 'Resume' }).click();
    await shows(page, '[role=status]', '2 findings');
    await screenshot('firewall-filtered');
  });
}

export async function checkTailInput({ page, gateway, check, open }: Session): Promise<void> {
  await check('the tail combines 4xx and 5xx, and takes a URL as its host', async () => {
    await open('tail');
    await submit(page, 'Status', '4xx 5xx');
    await shows(page, 'tbody', '503', /40[34]/);
    await open('tail?host=https://blog.localhost/');
    await shows(page, 'tbody tr:first-child', '/posts/');
    await submit(page, 'Host', 'http://blog.localhost/posts');
    await shows(page, '[role=alert]', 'without a path');
  });
  const port = await freePort();
  const backend = createServer((_, response) => response.writeHead(500).end()).listen(port, '127.0.0.1');
  await once(backend, 'listening');
  await check("the tail explains a backend's own 500, and decodes a non-Latin path", async () => {
    const route = httpRoute('crashing', 'crashing.localhost', [rule('all', '/', ['crashing'])]);
    gateway.writeObjects('crashing.yaml', k8s.yamlOf([route, k8s.serviceAt('default/crashing', port)]));
    await open('tail?host=crashing.localhost');
    const row = page.locator('tr', {
      hasText: /\/商品\/a%2Fb%E2%80%AE.*The backend itself sent this status/,
    });
    const isShown = async (): Promise<boolean> => {
      await sendRequest(gateway.ports.http, {
        host: 'crashing.localhost',
        path: `${encodeURI('/商品')}/a%2Fb%E2%80%AE`,
      });
      return (await row.count()) > 0;
    };
    await until(isShown, 500, 30_000);
  });
  gateway.writeObjects('crashing.yaml', '# No objects\n');
  backend.closeAllConnections();
  backend.close();
}
