import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';

import { runTool } from './run-tool.js';

const COUNTS_FILE = 'build/test/counts.json';
/** Each job starts threads and processes of its own, so more jobs than this gain little. */
const MAX_JOBS = 4;

export interface Counts {
  readonly passed: number;
  readonly failed: number;
}

/** Runs test files in one process for each core. `wrapper` is a command to run mocha under, such as c8. */
export async function runMocha(files: readonly string[], wrapper: readonly string[] = []): Promise<Counts> {
  mkdirSync('build/test', { recursive: true });
  rmSync(COUNTS_FILE, { force: true });
  const jobs = String(Math.min(MAX_JOBS, availableParallelism()));
  const options = [
    '--parallel',
    '--jobs',
    jobs,
    '--forbid-only',
    '--forbid-pending',
    '--reporter',
    'hack/testing/counting-reporter.cjs',
  ];
  const ok = await runTool(
    { name: 'tests', command: [...wrapper, 'mocha', ...options, ...files] },
    { COUNTS_FILE },
  );
  const { passed, failed } = readCounts();
  // All tests may pass while the coverage is too low.
  return { passed, failed: ok ? failed : Math.max(failed, 1) };
}

/** Prints the closing line and sets the exit code. Each tool counts as one test. */
export function summarize(tools: readonly boolean[], tests: Counts): void {
  const passed = tests.passed + tools.filter((ok) => ok).length;
  const failed = tests.failed + tools.filter((ok) => !ok).length;
  console.log(`${String(passed)} passed, ${String(failed)} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
}

function readCounts(): Counts {
  // The reporter writes this file last. If it is missing, mocha did not finish.
  if (!existsSync(COUNTS_FILE)) return { passed: 0, failed: 1 };
  const counts = JSON.parse(readFileSync(COUNTS_FILE, 'utf8')) as Record<
    'passes' | 'failures' | 'pending',
    number
  >;
  return { passed: counts.passes, failed: counts.failures + counts.pending };
}
