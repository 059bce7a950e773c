import path from 'node:path';
import { freePorts } from '../../../test/support/free-ports.js';
import { PinnedProcess, PROXY_CORE } from '../pinned-process.js';
import type { Contender, Setup } from './contender.js';

/** Node without the product: it shows how much of a gap is the runtime's. */
export async function startBareNode({ origin, certificate }: Setup): Promise<Contender> {
  const [http = 0, https = 0] = await freePorts(2);
  const name = 'bare-node';
  const command = [
    ...[process.execPath, '--import', 'tsx', path.join(import.meta.dirname, 'bare-node-server.ts')],
    ...[http, https, origin].map(String),
    ...[certificate.chainFile, certificate.keyFile],
  ];
  const child = await PinnedProcess.start({ name, core: PROXY_CORE, command, port: http });
  return { name, transport: null, origin, http, https, process: child };
}
