import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

import { once } from './until.js';

/** Below the ports that systems give to outgoing connections, which could take a port before its listener does. */
const LOWEST = 12_000;
const HIGHEST = 32_000;

const BLOCK_SIZE = 250;

/** The next port of this process's block. */
let next = 0;
let claiming: Promise<number> | undefined;

/**
 * A free port that no other test was given. A port stays unbound until its test listens, and some tests need it to stay
 * closed, so each process takes its ports from a block of its own.
 */
export async function freePort(address = '127.0.0.1'): Promise<number> {
  for (;;) {
    if (next % BLOCK_SIZE === 0) {
      const block = await (claiming ??= claimBlock());
      if (next % BLOCK_SIZE === 0) [next, claiming] = [block + 1, undefined];
    }
    const port = next++;
    if (await isFree(port, address)) return port;
  }
}

/** A block belongs to the process that listens on its first port, until that process ends. */
async function claimBlock(): Promise<number> {
  for (;;) {
    const first = LOWEST + BLOCK_SIZE * randomInt((HIGHEST - LOWEST) / BLOCK_SIZE);
    try {
      await once(createServer().unref().listen(first, '127.0.0.1'), 'listening');
      return first;
    } catch {
      // Another process has this block.
    }
  }
}

async function isFree(port: number, address: string): Promise<boolean> {
  const server = createServer();
  try {
    await once(server.listen(port, address), 'listening');
  } catch {
    return false;
  }
  server.close();
  await once(server, 'close');
  return true;
}
