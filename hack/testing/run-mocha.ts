import { chmodSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import path from 'node:path';

import { closingLine } from './checklist.js';
import { inParallel, type Outcome, runTool } from './run-tool.js';

/** A whole warm-up must fit into the longest limit that the gateway accepts. On a slow machine, that takes every core. */
export const SOLITARY_FILE = 'test/integration/cli/warm-up.test.ts';

/** Each job starts threads and processes of its own, so more jobs than this gain little. */
const MAX_JOBS = 4;
const JOBS = Number(process.env['TEST_JOBS']) || Math.min(MAX_JOBS, availableParallelism() + 1);
/** Without `--exit`, the servers of a suite that has failed or was left out would keep the process running. */
const OPTIONS = ['--exit', '--forbid-only', '--reporter', 'hack/testing/outcome-reporter.cjs'];

/** The arguments of one mocha process. */
export type Batch = readonly string[];

/** Test files in batches of one size. Each batch gets a new process, which returns the address space of its caches. */
export function batchesOf(
  files: readonly string[],
  size: number,
  options: readonly string[] = [],
): readonly Batch[] {
  const count = Math.ceil(files.length / size);
  // Slow files are neighbors, so neighbors go to different batches.
  return Array.from({ length: count }, (_, batch) => [
    ...options,
    ...files.toSorted().filter((_file, index) => index % count === batch),
  ]);
}

/**
 * Tests often wait, so this runs one batch more than there are cores, unless TEST_JOBS sets another number. A batch of
 * `SOLITARY_FILE` runs after all others.
 */
export async function runMocha(
  batches: readonly Batch[],
  environment: NodeJS.ProcessEnv = {},
): Promise<readonly Outcome[]> {
  rmSync('build/test', { recursive: true, force: true });
  mkdirSync('build/test', { recursive: true });
  const run = async ([index, files]: readonly [number, Batch]): Promise<Outcome> => {
    const OUTCOME_FILE = `build/test/outcome-${index}.json`;
    const name = `tests ${index + 1}/${batches.length}`;
    // This also removes the files of suites that were left out or have crashed.
    const TMPDIR = mkdtempSync(path.join(tmpdir(), 'tests-'));
    // A test of permissions changes its user.
    chmodSync(TMPDIR, 0o755);
    const mocha = await runTool(
      { name, command: ['mocha', ...OPTIONS, ...files] },
      { ...environment, OUTCOME_FILE, TMPDIR },
    );
    rmSync(TMPDIR, { recursive: true, force: true });
    const { passed, failures, skipped = [], running } = readReport(OUTCOME_FILE);
    if (running !== undefined)
      return { passed, skipped, failures: [...failures, `${running}: the test process crashed`] };
    const isUnexplained = (mocha.failures.length > 0 || !existsSync(OUTCOME_FILE)) && failures.length === 0;
    return {
      passed,
      skipped,
      failures: isUnexplained ? [`${name}: mocha failed outside a test, in ${files.join(' ')}`] : failures,
    };
  };
  const { together = [], alone = [] } = Object.groupBy(batches.entries(), ([, files]) =>
    files.includes(SOLITARY_FILE) ? 'alone' : 'together',
  );
  return [...(await inParallel(together, JOBS, run)), ...(await inParallel(alone, 1, run))];
}

/** Prints the files of the last `runMocha` that took longest. */
export function printSlowest(count: number): void {
  const files = globSync('build/test/outcome-*.json').flatMap((file) =>
    Object.entries(readReport(file).seconds ?? {}),
  );
  for (const [file, seconds] of files.sort(([, one], [, other]) => other - one).slice(0, count))
    console.log(`slow ${file} (${seconds.toFixed(1)} s)`);
}

/** Names every skip and failure, prints the closing line and sets the exit code. In CI, a skip is a failure. */
export function summarize(outcomes: readonly Outcome[]): void {
  const passed = outcomes.reduce((sum, outcome) => sum + outcome.passed, 0);
  const failures = outcomes.flatMap((outcome) => outcome.failures);
  const skipped = outcomes.flatMap((outcome) => outcome.skipped ?? []).sort();
  if (process.env['CI'] === 'true')
    failures.push(...skipped.splice(0).map((name) => `${name}: skipped in CI`));
  for (const name of skipped) console.log(`skipped ${name}`);
  for (const failure of failures) console.log(`FAILED ${failure}`);
  console.log(closingLine(passed, failures.length, skipped.length));
  process.exitCode = failures.length === 0 ? 0 : 1;
}

/** What the reporter writes. `running` names the test or suite that has not finished. */
type Report = Outcome & { readonly running?: string; readonly seconds?: Readonly<Record<string, number>> };

function readReport(file: string): Report {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Report) : { passed: 0, failures: [] };
}
