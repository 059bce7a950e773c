/** Draws the line of `progress.ts`. */
import { writeSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';

import type { ProgressData } from './progress.js';

const REDRAW_MS = 250;

// Only `withProgress` starts this file.
const { descriptor, startedAtMs, delayMs, eraseLine, hasDrawn } = workerData as ProgressData;
let stage = '';

parentPort?.on('message', (next: string) => (stage = next));
setInterval(() => {
  const elapsedMs = Date.now() - startedAtMs;
  if (elapsedMs < delayMs) return;
  Atomics.store(hasDrawn, 0, 1);
  // `process.stderr` of a worker writes through the main thread, which is blocked.
  writeSync(descriptor, `${eraseLine}${stage} (${Math.floor(elapsedMs / 1000)} s)`);
}, REDRAW_MS);
