/** One round of the firewall's guide: observe in detect mode, run `tune-waf`, apply its output, and work again. */
import assert from 'node:assert/strict';

import { gatewayCommand } from '../../../test/support/launch-gateway.js';
import { until } from '../../../test/support/until.js';
import { Gateway } from './gateway.js';
import { fromManual, parseManifests } from './manifests.js';
import type { TestRun } from './test-run.js';

/** A user behind a trusted proxy. `number` selects the address and the work. */
export interface User {
  readonly number: number;
  readonly origin: string;
  readonly headers: Readonly<Record<string, string>>;
}

export interface Tuning {
  readonly backendPort: number;
  /** Rejects if a step fails. Users 0 to 2 are observed, and user 3 works after that. */
  readonly work: (user: User) => Promise<void>;
  /** A path that responds to a scanner's GET without an error. */
  readonly openPath: string;
  /** A path that gets an exclusion or a setting. */
  readonly tunedPath: string;
}

const MARKERS = [
  `q=${encodeURIComponent("1' or '1'='1")}`,
  `q=${encodeURIComponent('<script>alert(1)</script>')}`,
];

export async function checkTuning(
  run: TestRun,
  { backendPort, work, openPath, tunedPath }: Tuning,
): Promise<void> {
  const firewall = (waf: string) => fromManual('guides/waf.md', 'Turn it on', { 'waf: {}': `waf: ${waf}` });
  const configuration = {
    listeners: { default: { trusted_proxies: ['127.0.0.1'] } },
    engine: { waf: { timeout: '50s' } },
  };
  const gateway = await Gateway.start(run, { backendPort, objects: firewall('{}'), configuration });
  const origin = gateway.url('http');
  const userOf = (number: number): User => ({
    number,
    origin,
    headers: { 'x-forwarded-for': `192.0.2.${number + 1}` },
  });
  const statusOf = async (target: string): Promise<number> =>
    (await fetch(origin + target, { headers: userOf(99).headers, redirect: 'manual' })).status;

  await run.check('the default firewall refuses a part of the work', async () => {
    await assert.rejects(work(userOf(3)), /403|413/);
  });
  let policy = '';
  await run.check('tune-waf proposes a small policy, and nothing for a lone scanner', async () => {
    await gateway.apply({ backendPort, objects: firewall('{ mode: detect }') });
    for (const number of [0, 1, 2]) await work(userOf(number));
    const [node, ...command] = gatewayCommand(['tune-waf', '--mgmt', gateway.managementUrl]);
    // Findings arrive in batches, so the output is complete once it lists the scanner, who comes last.
    await until(
      async () => {
        for (const marker of MARKERS) assert.ok((await statusOf(`${openPath}?${marker}`)) < 400);
        policy = await run.exec(node, command);
        return /^# \* rule \d+ in q on .*: 1 client$/m.test(policy);
      },
      200,
      60_000,
    );
    policy = await run.exec(process.execPath, command);
    run.directory.write('tuned.yaml', policy);
    assert.match(policy, /# 3 clients\. Gives up /);
    assert.ok(policy.split('Gives up').length <= 8 && !policy.includes('arguments: [q]'), policy);
    await gateway.apply({ backendPort, objects: parseManifests(policy) });
  });
  await run.check('another user does other work with that policy', async () => {
    assert.equal(await statusOf(`${openPath}?${MARKERS.join('&')}`), 403, 'the firewall does not block');
    await work(userOf(3)).catch((cause: unknown) => {
      throw new Error(`${String(cause)}\n${policy}`, { cause });
    });
  });
  await run.check('the marker requests are still blocked', async () => {
    for (const target of [openPath, tunedPath])
      for (const marker of MARKERS) assert.equal(await statusOf(`${target}?${marker}`), 403);
  });
}
