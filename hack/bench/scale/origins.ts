import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';

import { freePort } from '../../../test/support/free-port.js';
import { BINARIES } from '../paths.js';
import { LOAD_CORE, PinnedProcess } from '../pinned-process.js';
import type { Origins } from './changes.js';
import type { Endpoint } from './objects.js';

/** What stands behind the routes. */
export interface StartedOrigins {
  readonly origins: Origins;
  /** The program that also sends the traffic (`openLoop`). */
  readonly native: Endpoint;
  readonly stop: () => Promise<void>;
}

/** The address is one of the loopback network, or of a network that nobody else is in. */
export async function startOrigins(address: string): Promise<StartedOrigins> {
  const servers = [await startServer(address), await startServer(address)] as const;
  const port = await freePort();
  const where = address.startsWith('127.') ? [] : ['any'];
  const command = [path.join(BINARIES, 'origin'), String(port), ...where];
  const native = await PinnedProcess.start({ name: 'scale-origin', core: LOAD_CORE, command, port });
  const endpointOf = (server: Server): Endpoint => ({
    address,
    port: (server.address() as AddressInfo).port,
  });
  return {
    origins: [endpointOf(servers[0]), endpointOf(servers[1])],
    native: { address, port },
    stop: async () => {
      for (const server of servers) {
        server.closeAllConnections();
        server.close();
      }
      await native.stop();
    },
  };
}

async function startServer(address: string): Promise<Server> {
  const server = createServer((request, response) => response.end(String(request.socket.localPort)));
  await once(server.listen(0, address), 'listening');
  return server;
}
