/** Workers listen with `SO_REUSEPORT`, so a second proxy on the same port would silently get half of the connections. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';

import { hasCode, OperatorError } from '../../shared/util/errors.js';
import { claimPorts, type PortClaim } from './local-proxies.js';
import type { ProxySettings } from './proxy-objects.js';

/** For this long, a claim counts although its port is not open yet. Later, its process ID may have been reused. */
const STARTING_MS = 30_000;

/** A server that the proxy replaces may still be stopping. */
const HANDOVER_MS = 5000;
const POLL_MS = 100;

/** Throws ERR_ENVIRONMENT. With `--config`, proxies of the same site may overlap, as for a restart without downtime. */
export async function refuseSharedPorts(
  directory: string,
  { port, httpPort, hostnames, to }: ProxySettings,
  flags: { readonly config?: string },
): Promise<void> {
  const ports = httpPort === undefined ? [port] : [port, httpPort];
  const site = JSON.stringify([hostnames.toSorted().join() || undefined, to.map(String).sort()]);
  const claims = claimPorts(directory, { ports, site });
  for (const wanted of ports) {
    const isBusy = await isInUse(wanted);
    const rivals = claims.filter((claim) => claim.ports.includes(wanted) && (isBusy || isStarting(claim)));
    const isRefused =
      flags.config === undefined
        ? rivals.length > 0 || (isBusy && (await staysInUse(wanted)))
        : rivals.some((rival) => rival.site !== site);
    if (isRefused)
      throw new OperatorError(
        'ERR_ENVIRONMENT',
        `Port ${wanted} is in use (EADDRINUSE). Choose another with ${wanted === port ? '--port' : '--http-port'}, ` +
          'or serve several sites on one port with run --source.',
      );
    if (isBusy && flags.config !== undefined)
      process.stderr.write(
        `warning: port ${wanted} is in use. If another gateway listens there, the two may share its connections.\n`,
      );
  }
}

/** A proxy that has listened on a port that is free now has ended, or runs in another network namespace. */
function isStarting({ startedAtMs, hasListened }: PortClaim): boolean {
  return !hasListened && Math.abs(Date.now() - startedAtMs) < STARTING_MS;
}

async function staysInUse(port: number): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < HANDOVER_MS; waitedMs += POLL_MS) {
    await setTimeout(POLL_MS);
    if (!(await isInUse(port))) return false;
  }
  return true;
}

async function isInUse(port: number): Promise<boolean> {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen(port), 'listening');
    await once(server.close(), 'close');
    return false;
  } catch (error) {
    return hasCode(error, 'EADDRINUSE');
  }
}
