#!/usr/bin/env node
/** Entry of the command. It loads nothing that an older Node could not read, so that it can say which one is needed. */
import { endOnSignals } from './cli/early-signals.js';
import { nodeVersionProblem } from './util/process/node-version.js';

endOnSignals();

const problem = nodeVersionProblem(process.versions.node);
if (problem === undefined) {
  // Whoever reports an error maps its stack (telemetry/mapped-stack), whatever the command line says.
  process.setSourceMapsEnabled(false);
  // Before the program is loaded, which would make the heap grow.
  (await import('./util/process/heap.js')).limitHeaps();
  await import('./cli/start.js');
} else {
  process.stderr.write(`${problem}\n`);
  process.exitCode = 3;
}
