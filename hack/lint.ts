/** `make lint`: the static checks other than types. A failed check does not stop the others. */
import { summarize } from './testing/run-mocha.js';
import { runTools } from './testing/run-tool.js';

summarize(
  await runTools([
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
  ]),
);
