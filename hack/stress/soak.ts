/**
 * `make soak`: the product as shipped for a long time. Idle connections, slow peers and a flood of handshakes first,
 * then MINUTES (30) of churn, and as many of route edits. In: names of parts (none: all). Exit status 1 when a byte was wrong
 * or memory grew.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { makeCertificate } from '../bench/bench-certificate.js';
import type { Setup } from '../bench/contenders/contender.js';
import { startTrickster } from '../bench/contenders/trickster.js';
import { startOrigin } from '../bench/measure-scenario.js';
import { BUILD } from '../bench/paths.js';
import { stopAll } from '../bench/pinned-process.js';
import { ensurePrograms } from '../bench/prerequisites.js';
import { churn } from './churn.js';
import { deafBackend } from './deaf-backend.js';
import { handshakeFlood } from './handshake-flood.js';
import { idleConnections } from './idle-connections.js';
import { routeEdits } from './route-edits.js';
import { slowPeers } from './slow-peers.js';

const MINUTES = Number(process.env['MINUTES'] ?? 30);
const SEED = Number(process.env['SEED'] ?? 1);

const PARTS: ReadonlyMap<string, (setup: Setup) => Promise<boolean>> = new Map([
  ['peers', difficultPeers],
  ['churn', (setup) => churn(setup, MINUTES, SEED)],
  ['edits', (setup) => routeEdits(setup, MINUTES, SEED)],
]);

async function difficultPeers(setup: Setup): Promise<boolean> {
  const origin = await startOrigin('http', setup.directory);
  const trickster = await startTrickster({ ...setup, origin: origin.port });
  const results = [
    await idleConnections(trickster),
    await slowPeers(trickster),
    await handshakeFlood(trickster),
  ];
  await trickster.process.stop();
  await origin.process.stop();
  return [...results, await deafBackend(setup)].every(Boolean);
}

async function main(): Promise<boolean> {
  const chosen = process.argv.slice(2);
  const unknown = chosen.filter((name) => !PARTS.has(name));
  if (unknown.length > 0)
    throw new Error(`unknown: ${unknown.join(', ')}; the parts are ${[...PARTS.keys()].join(', ')}`);
  ensurePrograms(new Set());
  mkdirSync(BUILD, { recursive: true });
  const results: boolean[] = [];
  for (const [name, run] of PARTS) {
    if (chosen.length > 0 && !chosen.includes(name)) continue;
    const directory = mkdtempSync(path.join(BUILD, 'soak-'));
    const certificate = makeCertificate(directory);
    results.push(await run({ directory, origin: 0, traffic: 'http', certificate, hosts: 0 }));
    rmSync(directory, { recursive: true });
  }
  return results.every(Boolean);
}

try {
  if (!(await main())) process.exitCode = 1;
} catch (error) {
  console.error(error);
  process.exitCode = 1;
} finally {
  await stopAll();
}
