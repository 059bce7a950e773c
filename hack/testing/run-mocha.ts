import { existsSync, globSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';

import { inParallel, type Outcome, runTool } from './run-tool.js';

/** Each job starts threads and processes of its own, so more jobs than this gain little. */
const MAX_JOBS = 4;
const JOBS = Number(process.env['TEST_JOBS']) || Math.min(MAX_JOBS, availableParallelism());
const OPTIONS = ['--forbid-only', '--forbid-pending', '--reporter', 'hack/testing/outcome-reporter.cjs'];

/** Test files in batches of one size. Each batch gets a new process, which returns the address space of its caches. */
export function batchesOf(pattern: string, size: number): readonly (readonly string[])[] {
  const files = globSync(pattern).sort();
  const count = Math.ceil(files.length / size);
  // Slow files are neighbors, so neighbors go to different batches.
  return Array.from({ length: count }, (_, batch) => files.filter((_file, index) => index % count === batch));
}

/** Runs one batch at a time on each core, unless TEST_JOBS sets another number. */
export async function runMocha(
  batches: readonly (readonly string[])[],
  environment: NodeJS.ProcessEnv = {},
): Promise<readonly Outcome[]> {
  rmSync('build/test', { recursive: true, force: true });
  mkdirSync('build/test', { recursive: true });
  return inParallel([...batches.entries()], JOBS, async ([index, files]) => {
    const OUTCOME_FILE = `build/test/outcome-${index}.json`;
    const name = `tests ${index + 1}/${batches.length}`;
    const mocha = await runTool(
      { name, command: ['mocha', ...OPTIONS, ...files] },
      { ...environment, OUTCOME_FILE },
    );
    const { passed, failures, running } = readReport(OUTCOME_FILE);
    if (running !== undefined)
      return { passed, failures: [...failures, `${running}: the test process crashed`] };
    const isUnexplained = mocha.failures.length > 0 && failures.length === 0;
    return {
      passed,
      failures: isUnexplained ? [`${name}: mocha failed outside a test, in ${files.join(' ')}`] : failures,
    };
  });
}

/** Prints the files of the last `runMocha` that took longest. */
export function printSlowest(count: number): void {
  const files = globSync('build/test/outcome-*.json').flatMap((file) =>
    Object.entries(readReport(file).seconds ?? {}),
  );
  for (const [file, seconds] of files.sort(([, one], [, other]) => other - one).slice(0, count))
    console.log(`slow ${file} (${seconds.toFixed(1)} s)`);
}

/** Names every failure, prints the closing line and sets the exit code. */
export function summarize(outcomes: readonly Outcome[]): void {
  const passed = outcomes.reduce((sum, outcome) => sum + outcome.passed, 0);
  const failures = outcomes.flatMap((outcome) => outcome.failures);
  for (const failure of failures) console.log(`FAILED ${failure}`);
  console.log(`${String(passed)} passed, ${String(failures.length)} failed`);
  process.exitCode = failures.length === 0 ? 0 : 1;
}

/** What the reporter writes. `running` names the test or suite that has not finished. */
type Report = Outcome & { readonly running?: string; readonly seconds?: Readonly<Record<string, number>> };

function readReport(file: string): Report {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Report) : { passed: 0, failures: [] };
}
