/** `make demo`: the standalone sample and a small shop under generated traffic, to show the dashboard. */
import { once } from 'node:events';

import * as k8s from '../../test/support/manifests.js';
import { hasModSecurity } from '../../test/support/modsecurity.js';
import { DemoGateway } from './demo-gateway.js';
import { shopFirewall } from './shop-objects.js';
import { startTraffic } from './shop-traffic.js';

/** Long enough for the 200 samples that advice needs. */
const ADVICE_SECONDS = 30;

/** The dashboard shows the result. A busy machine may send too few requests in one observation. */
async function observeUntilAdvised(dashboardUrl: string, signal: AbortSignal): Promise<void> {
  for (let text = ''; !text.includes('kind: TricksterCachePolicy');) {
    const response = await fetch(new URL(`../advise?for=${ADVICE_SECONDS}s`, dashboardUrl), { signal });
    text = await response.text();
    // 409: a user has started an observation in the dashboard.
    if (response.status === 409) return;
    if (!response.ok) throw new Error(text);
  }
}

// oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- its types only imitate an EventEmitter
const stopped = Promise.race(['SIGINT', 'SIGTERM'].map((signal) => once(process, signal)));
const gateway = new DemoGateway();
const hasFirewall = hasModSecurity();
try {
  await gateway.addShop();
  if (hasFirewall) gateway.writeObjects('shop-firewall.yaml', k8s.yamlOf([shopFirewall()]));
  await gateway.start();
  const stopTraffic = startTraffic(gateway.ports.http);
  const url = gateway.dashboardUrl;
  console.log(`
The sample is serving generated traffic.

  A failing backend and its fix   ${url}
  A blocked SQL injection         ${hasFirewall ? `${url}#/firewall` : 'needs the packages libmodsecurity3 and modsecurity-crs'}
  Advice for an uncached route    ${url}#/advice  (after ${ADVICE_SECONDS} s)
  The objects                     ${gateway.directory.at('objects')}  (edits apply at once)

Press Ctrl-C to stop.`);
  const observation = new AbortController();
  observeUntilAdvised(url, observation.signal).catch((error: unknown) => {
    if (!observation.signal.aborted) console.error('The observation for advice failed:', error);
  });
  await stopped;
  observation.abort();
  stopTraffic();
} finally {
  await gateway.stop();
}
