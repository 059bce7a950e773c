import { type Browser, chromium } from 'playwright-core';

import { installDebian } from './packages.js';
import type { TestRun } from './test-run.js';

/** Starts a Chromium that resolves only the names in `hostRules`. It is closed with the test run. */
export async function launchChromium(
  run: TestRun,
  hostRules: string,
  flags: readonly string[] = [],
): Promise<Browser> {
  const executablePath = process.env['CHROMIUM'];
  if (executablePath === undefined) installDebian('chromium');
  const browser = await chromium.launch({
    executablePath: executablePath ?? '/usr/bin/chromium',
    args: [
      `--host-resolver-rules=${hostRules}, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`,
      '--no-proxy-server',
      ...flags,
    ],
  });
  run.onClose(() => browser.close());
  return browser;
}
