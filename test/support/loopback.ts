/** On Linux, all of 127.0.0.0/8 is local. On macOS, only 127.0.0.1 is. */
import { createServer } from 'node:net';

import { describeNeeding, skipWithout } from './prerequisites.js';

const PREREQUISITE = 'all of 127.0.0.0/8 on loopback';
const hasRange = await new Promise<boolean>((resolve) => {
  const server = createServer().on('error', () => {
    resolve(false);
  });
  // An address that nobody adds as an alias.
  server.listen(0, '127.1.74.200', () => {
    server.close();
    resolve(true);
  });
});

export const describeWithLoopbackRange = describeNeeding(PREREQUISITE, () => hasRange);

/** Skips the running test or, in a `before` hook, its suite. */
export function needLoopbackRange(context: Mocha.Context): void {
  if (!hasRange) skipWithout(context, PREREQUISITE);
}
