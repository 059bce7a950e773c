/** `make check-dashboard`: uses the dashboard of running gateways in Chromium. `CHROMIUM` names another binary. */
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';

import { chromium } from 'playwright-core';

import { DemoGateway } from '../demo/demo-gateway.js';
import { startTraffic } from '../demo/shop-traffic.js';
import { Checklist } from '../testing/checklist.js';
import {
  checkEmptyViews,
  checkDetections,
  checkFirewall,
  checkFirewallTuning,
  checkLargeConfiguration,
  checkMergedReplicas,
  checkRemoteAccess,
  checkViews,
  type Session,
} from './checks.js';
import { checkEveryLink } from './crawl.js';
import { checkDecisions } from './decisions.js';
import { checkExplain } from './explain.js';
import {
  checkFindings,
  checkSearches,
  checkTailInput,
  furtherObjects,
  TENANTS,
  withObjects,
} from './finding.js';
import { checkOutages, checkRepairedBackend, checkStoppingReplica } from './freshness.js';
import { checkKeptAdvice, checkTailRows } from './kept-state.js';
import { checkHealth } from './health.js';
import { checkLongNames } from './long-names.js';

const HAS_SCREENSHOTS = process.env['SCREENSHOTS'] === '1';
const TOKEN = 'dashboard-test-token';

const list = new Checklist();
const [empty, busy, second] = [new DemoGateway(), new DemoGateway(), new DemoGateway()];
const browser = await chromium.launch({ executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium' });
let stopTraffic = (): void => undefined;
try {
  const page = await browser.newPage({
    viewport: { width: 1360, height: 820 },
    colorScheme: 'light',
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  page.setDefaultTimeout(30_000);
  const faults: string[] = [];
  page.on('pageerror', ({ message }) => faults.push(message));
  page.on('console', (message) => {
    if (/Content Security Policy|Trusted/.test(message.text())) faults.push(message.text());
  });
  page.on('request', (request) => {
    if (new URL(request.url()).hostname !== '127.0.0.1') faults.push(`request to ${request.url()}`);
  });
  const sessionOf = (gateway: DemoGateway): Session => ({
    page,
    gateway,
    check: (name, run) =>
      list.check(name, () =>
        run().catch(async (error: unknown) => {
          await page.screenshot({ path: `build/dashboard/failed-${name.replaceAll(/\W+/g, '-')}.png` });
          throw error;
        }),
      ),
    open: (view) => page.goto(`${gateway.dashboardUrl}#/${view}`),
    screenshot: async (name) =>
      HAS_SCREENSHOTS &&
      page.screenshot({ path: `build/dashboard/${name}.png`, fullPage: !/^(tail|long-)/.test(name) }),
  });

  await Promise.all([empty, busy, second].map((gateway) => gateway.useFreePorts()));
  await busy.addShop();
  const mgmt = { listen_port: busy.ports.management, token_file: busy.directory.write('token', TOKEN) };
  await busy.start({ mgmt });
  stopTraffic = startTraffic(busy.ports.http);
  // The charts show one minute.
  const chartsAreFull = HAS_SCREENSHOTS && setTimeout(70_000, undefined, { ref: false });

  const session = sessionOf(busy);
  const groups: Readonly<Record<string, () => Promise<void>>> = {
    empty: async () => {
      empty.writeObjects('nothing.yaml', '');
      await empty.start();
      await checkEmptyViews(sessionOf(empty));
    },
    lists: () => checkLongNames(session),
    views: async () => {
      await chartsAreFull;
      await checkViews(session);
      await checkKeptAdvice(session);
      await checkMergedReplicas(session);
      await checkRemoteAccess(session, TOKEN);
    },
    firewall: async () => {
      await checkDetections(session);
      await checkFirewall(session);
      await checkFirewallTuning(session);
    },
    links: () =>
      withObjects(busy, furtherObjects(), async () => {
        await checkSearches(session);
        await checkFindings(session);
        await checkEveryLink(session);
        await checkTailInput(session);
      }),
    decisions: () => checkDecisions(session),
    restart: () => checkRepairedBackend(session),
    outages: async () => {
      await withObjects(busy, [TENANTS], () => checkTailRows(session));
      await checkOutages(session);
      await second.addShop();
      await second.start();
      await checkStoppingReplica(session, second);
    },
    explain: () => {
      stopTraffic();
      return checkExplain(session);
    },
    health: () => checkHealth(session),
    large: () => {
      stopTraffic();
      return checkLargeConfiguration(session);
    },
  };
  for (const name of process.env['CHECKS']?.split(',') ?? Object.keys(groups)) {
    const group = groups[name];
    assert.ok(group, `CHECKS takes ${Object.keys(groups).join(', ')}`);
    await group();
  }
  await list.check('no view throws, violates the CSP or loads from another host', () => {
    assert.deepEqual(faults, []);
  });
} finally {
  stopTraffic();
  await Promise.all([browser.close(), empty.stop(), busy.stop(), second.stop()]);
}
list.finish();
