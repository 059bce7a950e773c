/** `make test`: every check that needs no cluster. A failed check does not stop the others. COVERAGE=1 adds coverage. */
import { runMocha, summarize } from './testing/run-mocha.js';
import { runTools, TYPES } from './testing/run-tool.js';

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
const files = ['test/integration/**/*.test.ts', 'test/{unit,golden,conformance,e2e}/**/*.test.ts'];
summarize(tools, await runMocha(files, process.env['COVERAGE'] === '1' ? ['c8'] : []));
