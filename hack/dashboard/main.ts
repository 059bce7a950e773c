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
import { checkExplain } from './explain.js';
import { checkLongNames } from './long-names.js';

const HAS_SCREENSHOTS = process.env['SCREENSHOTS'] === '1';
const TOKEN = 'dashboard-test-token';

const list = new Checklist();
const [empty, busy] = [new DemoGateway(), new DemoGateway()];
const browser = await chromium.launch({ executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium' });
let stopTraffic = (): void => undefined;
try {
  const page = await browser.newPage({ viewport: { width: 1360, height: 820 }, colorScheme: 'light' });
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
    check: (name, run) => list.check(name, run),
    open: (view) => page.goto(`${gateway.dashboardUrl}#/${view}`),
    screenshot: async (name) =>
      HAS_SCREENSHOTS &&
      page.screenshot({ path: `build/dashboard/${name}.png`, fullPage: !/^(tail|long-)/.test(name) }),
  });

  await Promise.all([empty.useFreePorts(), busy.useFreePorts()]);
  await busy.addShop();
  empty.writeObjects('nothing.yaml', '');
  const mgmt = { listen_port: busy.ports.management, token_file: busy.directory.write('token', TOKEN) };
  await Promise.all([empty.start(), busy.start({ mgmt })]);
  stopTraffic = startTraffic(busy.ports.http);
  // The charts show one minute.
  const chartsAreFull = HAS_SCREENSHOTS && setTimeout(70_000);

  await checkEmptyViews(sessionOf(empty));
  await checkLongNames(sessionOf(busy));
  await chartsAreFull;
  await checkViews(sessionOf(busy));
  await checkMergedReplicas(sessionOf(busy));
  await checkRemoteAccess(sessionOf(busy), TOKEN);
  stopTraffic();
  await checkExplain(sessionOf(busy));
  await checkDetections(sessionOf(busy));
  await checkFirewall(sessionOf(busy));
  await checkFirewallTuning(sessionOf(busy));
  await checkLargeConfiguration(sessionOf(busy));
  await list.check('no view throws, violates the CSP or loads from another host', () => {
    assert.deepEqual(faults, []);
  });
} finally {
  stopTraffic();
  await Promise.all([browser.close(), empty.stop(), busy.stop()]);
}
list.finish();
