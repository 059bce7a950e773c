/** Outages, restarts and replicas that stop: every figure is current, or visibly is not. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';

import type { Page } from 'playwright-core';

import type { Overview } from '../../src/operations/management/api/overview.js';
import { serveMerged } from '../../src/tools/cli/plugin/merged-server.js';
import { freePort } from '../../test/support/free-port.js';
import * as k8s from '../../test/support/manifests.js';
import { sendRequest } from '../../test/support/send-request.js';
import { until } from '../../test/support/until.js';
import type { DemoGateway } from '../demo/demo-gateway.js';
import { httpRoute, rule } from '../demo/shop-objects.js';
import { type Session, shows } from './checks.js';

const NOTICE = '.notice.freshness';
const CURRENT = '.view[data-freshness=current]';
const NOTICE_MS = 5_000;

/** Records the texts that would be false during a restart, if the page shows them as current. */
const WATCH = `window.falseTexts = new Set();
new MutationObserver(() => {
  const text = document.querySelector('${CURRENT}')?.textContent ?? '';
  for (const each of ['No routes yet', 'does not serve', 'No problems found'])
    if (text.includes(each)) falseTexts.add(each);
}).observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true });`;

/** The page's own clock measures the delay, so that a slow test process does not count. */
async function expectNotice(
  page: Page,
  cause: () => unknown,
  ...texts: readonly (string | RegExp)[]
): Promise<void> {
  await page.locator(NOTICE).waitFor({ state: 'detached' });
  await page.evaluate(`window.noticeAtMs = undefined;
    new MutationObserver(() => document.querySelector('${NOTICE}') && (window.noticeAtMs ??= Date.now()))
      .observe(document.body, { subtree: true, childList: true });`);
  await cause();
  const causedAtMs = Date.now();
  await shows(page, NOTICE, ...texts);
  const delayMs = Number(await page.evaluate('noticeAtMs')) - causedAtMs;
  assert.ok(delayMs < NOTICE_MS, `the notice took ${delayMs} ms`);
  const box = await page.locator(NOTICE).boundingBox();
  assert.ok(box && box.y >= 0 && box.y < 200, 'the notice is out of view');
}

async function whileFrozen(gateway: DemoGateway, run: (freeze: () => void) => Promise<void>): Promise<void> {
  try {
    await run(() => {
      gateway.signal('SIGSTOP');
    });
  } finally {
    gateway.signal('SIGCONT');
  }
}

export async function checkOutages({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  await check('a new tab says that traffic is loading, and that a route is not cached', async () => {
    await page.route('**/traffic?live', () => undefined);
    await open('routes/HTTPRoute/default/blog');
    await page.reload();
    await shows(page, 'main', 'blog.localhost', 'Loading its traffic');
    assert.doesNotMatch(await page.locator('main').innerText(), /no requests|0 requests/);
    await page.unrouteAll();
    await page.reload();
    await shows(page, '.chart[aria-label="Cache hit ratio"]', 'not cached');
  });
  await check('within 5 s of a hang, a notice is in view, and the figures are dimmed and dated', async () => {
    await open('routes/HTTPRoute/default/storefront');
    await shows(page, '.chart[aria-label=Requests]', /[1-9][\d.]*\/s in the last/);
    await page.evaluate('scrollTo(0, 300)');
    assert.ok(Number(await page.evaluate('scrollY')) > 100);
    await whileFrozen(gateway, async (freeze) => {
      await expectNotice(page, freeze, /out of date: they are from .*\d\d:\d\d:\d\d/);
      assert.notEqual(await page.evaluate(`getComputedStyle(document.querySelector('.view')).opacity`), '1');
      await screenshot('long-hang');
    });
    await page.locator(CURRENT).waitFor();
  });
  await check('a stop is announced within 5 s, and a restart shows nothing false', async () => {
    await page.evaluate(WATCH);
    await expectNotice(page, () => gateway.kill(), 'does not respond', 'out of date');
    await gateway.restart();
    await shows(page, `${CURRENT} .flow`, 'shop.localhost');
    assert.deepEqual(await page.evaluate('[...falseTexts]'), []);
  });
  await check('charts show a gap across a restart, with a note', async () => {
    await page.getByRole('img', { name: 'Chart: Requests, with a gap' }).waitFor();
    await open('?minutes=5');
    await shows(page, CURRENT, /demo started at .*\d\d:\d\d:\d\d/);
    await shows(page, '.chart[aria-label=Requests] .legend', /\d\/s/);
    await page.getByRole('img', { name: 'Chart: Requests, with a gap' }).waitFor();
    await screenshot('overview-restart');
  });
  await check('a gateway without a configuration is starting, and not free of problems', async () => {
    await page.route('**/overview?*', async (route) => {
      const { replicas, ...overview } = (await (await route.fetch()).json()) as Overview;
      const starting = replicas.map((replica) => ({ ...replica, isStarting: true }));
      await route.fulfill({ json: { ...overview, replicas: starting, problems: [], problemCount: 0 } });
    });
    await shows(page, NOTICE, 'Starting');
    assert.doesNotMatch(await page.locator('main').innerText(), /No problems|\/s/);
  });
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await check('a restart during an observation leaves a note', async () => {
    await open('advice');
    await page.getByRole('button', { name: 'Observe for 10m' }).click();
    await shows(page, '[role=status]', 'Observing traffic');
    await gateway.kill();
    await gateway.restart();
    await shows(page, CURRENT, 'The observation was lost', 'Observe for 1m');
  });
}

export async function checkRepairedBackend({
  page,
  gateway,
  check,
  open,
  screenshot,
}: Session): Promise<void> {
  let status = 500;
  const port = await freePort();
  const backend = createServer((_, response) => response.writeHead(status).end()).listen(port, '127.0.0.1');
  await once(backend, 'listening');
  const route = httpRoute('repaired', 'repaired.localhost', [rule('all', '/', ['repaired'])]);
  gateway.writeObjects('repaired.yaml', k8s.yamlOf([route, k8s.serviceAt('default/repaired', port)]));
  const errors = page.locator(`${CURRENT} .chart[aria-label="Server errors"]`);
  /** Sends requests until the chart has a figure, and returns its percentage and its seconds. */
  const firstFigure = async (): Promise<readonly number[]> => {
    let found: readonly number[] = [];
    await until(
      async () => {
        await sendRequest(gateway.ports.http, { host: 'repaired.localhost' });
        found =
          /([\d.]+)%\s+in the last (\d+) s/
            .exec((await errors.allInnerTexts()).join())
            ?.slice(1)
            .map(Number) ?? [];
        return found.length > 0;
      },
      100,
      30_000,
    );
    return found;
  };
  await check('after a restart, the figures cover only the time since then', async () => {
    await open('routes/HTTPRoute/default/repaired');
    assert.equal((await firstFigure())[0], 100);
    await gateway.kill();
    await shows(page, NOTICE, 'does not respond');
    status = 200;
    const restartedAtMs = Date.now();
    await gateway.restart();
    const secondsSince = (): number => Math.ceil((Date.now() - restartedAtMs) / 1000);
    const [percent, seconds = Infinity] = await firstFigure();
    assert.equal(percent, 0);
    assert.ok(seconds <= secondsSince(), `the figure claims ${seconds} s`);
    await screenshot('route-restart');
    await open('?minutes=15');
    const period = await page.getByLabel('Period').innerText();
    assert.ok(Number(/cover (\d+)s of the last 15 min/.exec(period)?.[1]) <= secondsSince() + 2, period);
  });
  gateway.writeObjects('repaired.yaml', '# No objects\n');
  backend.closeAllConnections();
  backend.close();
}

/** `second` is a gateway without other traffic, which this check stops. */
export async function checkStoppingReplica(
  { page, gateway, check, screenshot }: Session,
  second: DemoGateway,
): Promise<void> {
  const replicas = [gateway, second].map(({ ports }, i) => ({
    name: `gateway-${i + 1}`,
    mgmt: `http://127.0.0.1:${ports.management}`,
  }));
  const server = await serveMerged({ list: () => replicas }, 0, () => undefined);
  const open = (view: string): Promise<unknown> =>
    page.goto(`http://127.0.0.1:${server.port}/trickster/dashboard/#/${view}`);
  const post = { host: 'blog.localhost', path: '/posts/0' };
  await check('a replica that hangs is named within 5 s, and does not hold up the other', async () => {
    await open('');
    await shows(page, `${CURRENT} .coverage`, '2 of 2 replicas');
    await whileFrozen(second, async (freeze) => {
      await expectNotice(page, freeze, 'No response from gateway-2');
      await open('cache');
      await shows(page, `${CURRENT} [aria-label=Tiers]`, 'on gateway-1');
      await open('tail');
      await shows(page, 'tbody', 'gateway-1');
    });
    await shows(page, `${CURRENT} .coverage`, '2 of 2 replicas');
  });
  await check('when one of two replicas stops, the page says so, and the tail marks it', async () => {
    await open('routes/HTTPRoute/default/blog');
    await shows(page, '.chart[aria-label=Requests] .legend', /[1-9][\d.]*\/s/);
    await open('tail?host=blog.localhost');
    const isMerged = async (): Promise<boolean> => {
      await Promise.all(Array.from({ length: 20 }, () => sendRequest(second.ports.http, post)));
      return (await page.locator('tbody', { hasText: 'gateway-2' }).count()) > 0;
    };
    await until(isMerged, 500, 30_000);
    await shows(page, 'tbody', 'gateway-1');
    await expectNotice(page, () => second.kill(), 'No response from gateway-2', 'only the other replicas');
    await shows(page, '.coverage', '1 of 2 replicas', 'gateway-2 (unreachable)');
    await shows(page, 'td.note', 'Requests of gateway-2 are missing');
    await screenshot('tail-replica-stopped');
  });
  await check("the other replica's figures continue, with a gap instead of a false drop", async () => {
    await open('routes/HTTPRoute/default/blog');
    await page.getByRole('img', { name: 'Chart: Requests, with a gap' }).waitFor();
    await shows(page, `${CURRENT} .chart[aria-label=Requests] .legend`, /[1-9][\d.]*\/s/);
    await open('');
    await shows(page, '.problems', 'Replica gateway-2');
    await screenshot('overview-replica-stopped');
  });
  await server.close();
}
