import { existsSync, globSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';

import { inParallel, runTool } from './run-tool.js';

/** Each job starts threads and processes of its own, so more jobs than this gain little. */
const MAX_JOBS = 4;
const OPTIONS = ['--forbid-only', '--forbid-pending', '--reporter', 'hack/testing/counting-reporter.cjs'];

export interface Counts {
  readonly passed: number;
  readonly failed: number;
}

/** Test files in batches of one size. Each batch gets a new process, which returns the address space of its caches. */
export function batchesOf(pattern: string, size: number): readonly (readonly string[])[] {
  const files = globSync(pattern).sort();
  const count = Math.ceil(files.length / size);
  // Slow files are neighbors, so neighbors go to different batches.
  return Array.from({ length: count }, (_, batch) => files.filter((_file, index) => index % count === batch));
}

/** Runs one batch at a time on each core. */
export async function runMocha(
  batches: readonly (readonly string[])[],
  environment: NodeJS.ProcessEnv = {},
): Promise<Counts> {
  rmSync('build/test', { recursive: true, force: true });
  mkdirSync('build/test', { recursive: true });
  const counts = await inParallel(
    [...batches.entries()],
    Math.min(MAX_JOBS, availableParallelism()),
    async ([index, files]) => {
      const COUNTS_FILE = `build/test/counts-${index}.json`;
      const name = `tests ${index + 1}/${batches.length}`;
      const ok = await runTool(
        { name, command: ['mocha', ...OPTIONS, ...files] },
        { ...environment, COUNTS_FILE },
      );
      const { passed, failed } = readCounts(COUNTS_FILE);
      return { passed, failed: ok ? failed : Math.max(failed, 1) };
    },
  );
  return counts.reduce((a, b) => ({ passed: a.passed + b.passed, failed: a.failed + b.failed }), {
    passed: 0,
    failed: 0,
  });
}

/** Prints the closing line and sets the exit code. Each tool counts as one test. */
export function summarize(tools: readonly boolean[], tests: Counts): void {
  const passed = tests.passed + tools.filter((ok) => ok).length;
  const failed = tests.failed + tools.filter((ok) => !ok).length;
  console.log(`${String(passed)} passed, ${String(failed)} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
}

function readCounts(file: string): Counts {
  // The reporter writes this file last. If it is missing, mocha did not finish.
  if (!existsSync(file)) return { passed: 0, failed: 1 };
  const counts = JSON.parse(readFileSync(file, 'utf8')) as Record<'passes' | 'failures' | 'pending', number>;
  return { passed: counts.passes, failed: counts.failures + counts.pending };
}
