import { globSync, statSync } from 'node:fs';
import path from 'node:path';

const ROOT = path.resolve(import.meta.dirname, '../..');
/** The build writes this file last. */
const LAST_OUTPUT = 'dist/dashboard/LICENSES.txt';

let isChecked = false;

/** Returns the path of a file in `dist`. Throws if the sources have changed since the build. */
export function builtFile(name: string): string {
  if (!isChecked) assertCurrentBuild(ROOT);
  isChecked = true;
  return path.join(ROOT, 'dist', name);
}

export function assertCurrentBuild(root: string): void {
  const changedAt = (file: string): number | undefined =>
    statSync(path.join(root, file), { throwIfNoEntry: false })?.mtimeMs;
  const builtAt = changedAt(LAST_OUTPUT);
  if (builtAt === undefined) throw new Error('dist is missing: run make build');
  const newer = globSync('{src,controllers,dashboard}/**/*.*', { cwd: root }).find(
    (file) => (changedAt(file) ?? 0) > builtAt,
  );
  if (newer !== undefined) throw new Error(`dist is older than ${newer}: run make build`);
}

// TEST_BUILT=1 makes the workers and the commands of every test run from `dist`, so mocha loads this file first.
if (process.env['TEST_BUILT'] === '1') builtFile('');
