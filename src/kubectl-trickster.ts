#!/usr/bin/env node
/** Entry of the kubectl plugin. Like `main.ts`, it loads nothing that an older Node could not parse. */
import { nodeVersionProblem } from './shared/util/process/node-version.js';

const problem = nodeVersionProblem(process.versions.node);
if (problem === undefined) {
  const { runPlugin } = await import('./tools/cli/plugin/plugin-program.js');
  process.exitCode = await runPlugin(process.argv.slice(2));
} else {
  process.stderr.write(`${problem}\n`);
  process.exitCode = 3;
}
