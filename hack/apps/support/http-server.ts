import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';

import type { TestRun } from './test-run.js';

/** Serves on loopback until the run ends. Returns the port. */
export async function serveHttp(run: TestRun, listener: RequestListener): Promise<number> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  run.onClose(() => {
    server.close().closeAllConnections();
  });
  return (server.address() as AddressInfo).port;
}
