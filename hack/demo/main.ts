/** `make demo`: the standalone sample and a small shop under generated traffic, to show the dashboard. */
import { once } from 'node:events';

import { DemoGateway } from './demo-gateway.js';
import { startTraffic } from './shop-traffic.js';

const stopped = Promise.race(['SIGINT', 'SIGTERM'].map((signal) => once(process, signal)));
const gateway = new DemoGateway();
try {
  await gateway.addShop();
  await gateway.start();
  const stopTraffic = startTraffic(gateway.ports.http);
  console.log(`
The sample is serving generated traffic. One backend is down on purpose.

  Dashboard   ${gateway.dashboardUrl}
  Objects     ${gateway.directory.at('objects')}  (edits apply at once)

Press Ctrl-C to stop.`);
  await stopped;
  stopTraffic();
} finally {
  await gateway.stop();
}
