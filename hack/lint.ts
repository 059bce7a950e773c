/** `make lint`: the static checks other than types. A failed check does not stop the others. */
import { spawnSync } from 'node:child_process';

import { summarize } from './testing/run-mocha.js';
import { type Outcome, runTool, runTools } from './testing/run-tool.js';

/** actionlint is not an npm package, so a machine with only Node.js skips it. */
async function lintWorkflows(): Promise<Outcome> {
  if (spawnSync('sh', ['-c', 'command -v micromamba || command -v go']).status !== 0)
    return { passed: 0, failures: [], skipped: ['workflows (needs micromamba or Go)'] };
  return runTool({
    name: 'workflows',
    command: ['sh', '-ec', 'tool=$(hack/install-tool.sh actionlint); "$tool"'],
  });
}

summarize([
  await lintWorkflows(),
  ...(await runTools([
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
  ])),
]);
