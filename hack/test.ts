/** `make test`: every check that needs no cluster. A failed check does not stop the others. COVERAGE=1 adds coverage. */
import { rmSync } from 'node:fs';
import path from 'node:path';

import { batchesOf, printSlowest, runMocha, summarize } from './testing/run-mocha.js';
import { runTool, runTools, TYPES } from './testing/run-tool.js';

const tools = await runTools([
  { name: 'format', command: ['prettier', '--check', '--cache', '--log-level', 'warn', '.'] },
  { name: 'lint of streams and patterns', command: ['eslint', '.'] },
  { name: 'lint', command: ['oxlint'] },
  { name: 'dead code', command: ['knip'] },
  {
    name: 'boundaries',
    command: [
      'depcruise',
      'src',
      'controllers',
      '--config',
      '.dependency-cruiser.cjs',
      '--output-type',
      'err',
    ],
  },
  TYPES,
  {
    name: 'types of the dashboard',
    command: ['node', 'node_modules/typescript-native/bin/tsc', '-p', 'dashboard'],
  },
]);
// The slow files come first, so that no core is idle at the end.
const batches = [
  ...batchesOf('test/integration/**/*.test.ts', 10),
  ...batchesOf('test/{unit,golden,conformance,e2e}/**/*.test.ts', 40),
];
if (process.env['COVERAGE'] === '1') {
  rmSync('coverage', { recursive: true, force: true });
  const tests = await runMocha(batches, { NODE_V8_COVERAGE: path.resolve('coverage/tmp') });
  const coverage = await runTool({
    name: 'coverage',
    command: ['c8', 'report', '--merge-async'],
    isShown: true,
  });
  summarize([...tools, coverage, ...tests]);
} else {
  const tests = await runMocha(batches);
  printSlowest(20);
  summarize([...tools, ...tests]);
}
