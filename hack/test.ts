/**
 * `make test` and `make test-all`. The argument selects the `basic` tests with the types, the `extended` tests, or `all`.
 * A failed check does not stop the others. COVERAGE=1 adds coverage.
 */
import { globSync, rmSync } from 'node:fs';
import path from 'node:path';

import { EXTENDED_FILES, EXTENDED_TITLES } from './testing/extended-tests.js';
import {
  type Batch,
  batchesOf,
  printSlowest,
  runMocha,
  SOLITARY_FILE,
  summarize,
} from './testing/run-mocha.js';
import { runTool, runTools, TYPES } from './testing/run-tool.js';

/** These share their gateways, so they run in few processes. */
const INGRESS = 'test/integration/ingress/*.test.ts';
const ingress = globSync(INGRESS, { exclude: EXTENDED_FILES });
const integration = globSync('test/integration/**/*.test.ts', {
  exclude: [...EXTENDED_FILES, INGRESS, SOLITARY_FILE],
});
const unit = globSync('test/{unit,golden,conformance,e2e}/**/*.test.ts');
const extendedFiles = batchesOf(globSync(EXTENDED_FILES), 4);
// The slow files come first, so that no core is idle at the end.
const otherFiles = (...filter: readonly string[]): readonly Batch[] => [
  ...batchesOf(ingress, 50, filter),
  ...batchesOf(integration, 20, filter),
  ...batchesOf(unit, 90, filter),
  [...filter, SOLITARY_FILE],
];
const SCOPES = new Map([
  ['basic', otherFiles('--grep', EXTENDED_TITLES, '--invert')],
  ['extended', [...extendedFiles, ...otherFiles('--grep', EXTENDED_TITLES)]],
  ['all', [...extendedFiles, ...otherFiles()]],
]);

const scope = process.argv[2] ?? 'basic';
const batches = SCOPES.get(scope);
if (!batches) {
  console.error(`"${scope}" is not a set of tests; use one of ${[...SCOPES.keys()].join(', ')}`);
  process.exit(2);
}

const types = await runTools(scope === 'extended' ? [] : TYPES);
if (process.env['COVERAGE'] === '1') {
  rmSync('coverage', { recursive: true, force: true });
  const tests = await runMocha(batches, {
    NODE_V8_COVERAGE: path.resolve('coverage/tmp'),
    NODE_DISABLE_COMPILE_CACHE: '1',
  });
  const coverage = await runTool({
    name: 'coverage',
    command: ['c8', 'report', '--merge-async'],
    isShown: true,
  });
  summarize([...types, coverage, ...tests]);
} else {
  const tests = await runMocha(batches, { TEST_BUILT: '1' });
  printSlowest(10);
  summarize([...types, ...tests]);
}
