#!/usr/bin/env node
/** Entry of the command. It loads nothing that an older Node could not read, so that it can say which one is needed. */
import { endOnSignals } from './tools/cli/early-signals.js';
import { nodeVersionProblem } from './shared/util/process/node-version.js';

/** Nearly all that these commands allocate stays alive, so the server's small heap would only add collections. */
const BATCH_COMMANDS = ['validate', 'translate', 'diff', 'explain', 'migrate'];

endOnSignals();

const problem = nodeVersionProblem(process.versions.node);
if (problem !== undefined) {
  process.stderr.write(`${problem}\n`);
  process.exitCode = 3;
} else if (process.argv.slice(2).join(' ') === '--version') {
  const { versionText } = await import('./shared/util/version.js');
  process.stdout.on('error', () => undefined).write(`${versionText()}\n`);
} else {
  // Stacks are mapped when an error is reported (telemetry/mapped-stack), regardless of the command line.
  process.setSourceMapsEnabled(false);
  // Before the program is loaded, which would make the heap grow.
  if (!BATCH_COMMANDS.includes(process.argv[2] ?? ''))
    (await import('./shared/util/process/heap.js')).configureV8();
  (await import('./shared/util/process/compile-cache.js')).useCompileCache();
  if (import.meta.url.endsWith('.ts')) await import('./tools/cli/start.js');
  else await import(new URL('../bundle/start.js', import.meta.url).href);
}
