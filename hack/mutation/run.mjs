/**
 * `make mutation`: runs StrykerJS on each group of `groups.json`. A group lists source files and the tests that must notice
 * a mistake in them. Those tests must run the code in their own thread, because a mutant is active only there.
 */
import './resolve-mocha.mjs';

import { globSync } from 'node:fs';
import { Stryker } from '@stryker-mutator/core';

import groups from './groups.json' with { type: 'json' };

const TARGET_PERCENT = 90;
const OUTPUT = 'build/mutation';

function fail(message) {
  console.error(message);
  process.exit(2);
}

function expand(patterns) {
  return patterns.flatMap((pattern) => {
    const files = globSync(pattern).sort();
    return files.length > 0 ? files : fail(`hack/mutation/groups.json: no file matches ${pattern}`);
  });
}

/** Keeps the source files whose path contains one of `parts`, or all if there are none. */
function selectGroups(parts) {
  const isSelected = (file) => parts.length === 0 || parts.some((part) => file.includes(part));
  const selected = Object.entries(groups)
    .map(([name, { files, tests }]) => ({ name, files: expand(files).filter(isSelected), tests }))
    .filter(({ files }) => files.length > 0);
  for (const part of parts) {
    if (!selected.some(({ files }) => files.some((file) => file.includes(part))))
      fail(`FILES: no source file in hack/mutation/groups.json matches ${part}`);
  }
  return selected;
}

function mutate({ name, files, tests }) {
  return new Stryker({
    mutate: files,
    testRunner: 'mocha',
    plugins: [import.meta.resolve('@stryker-mutator/mocha-runner')],
    mochaOptions: { spec: expand(tests) },
    testRunnerNodeArgs: ['--import=./hack/register-typescript.mjs'],
    coverageAnalysis: 'perTest',
    // A mutant in code that runs when a module is loaded needs a new process and every test.
    ignoreStatic: true,
    concurrency: Number(process.env.JOBS ?? 1),
    timeoutMS: 5000,
    // Stryker knows Mocha's tests only by name, so an incremental run overlooks a change inside a test.
    incremental: true,
    force: process.env.INCREMENTAL !== '1',
    incrementalFile: `${OUTPUT}/${name}.json`,
    tempDirName: `${OUTPUT}/sandbox`,
    cleanTempDir: 'always',
    ignorePatterns: ['/build', '/coverage', '/dist', '/docs', '/test/e2e', '/test/golden/testdata'],
    disableTypeChecks: false,
    reporters: ['html', 'progress-append-only'],
    htmlReporter: { fileName: `${OUTPUT}/${name}.html` },
  }).runMutationTest();
}

/** Prints Stryker's mutation score, in which a mutant that no test reaches counts as a survivor. */
function printScore(label, mutants) {
  const count = (...statuses) => mutants.filter(({ status }) => statuses.includes(status)).length;
  const detected = count('Killed', 'Timeout');
  const total = detected + count('Survived', 'NoCoverage');
  const percent = total === 0 ? 100 : (100 * detected) / total;
  console.log(`${percent.toFixed(1).padStart(5)} % ${`${detected}/${total}`.padStart(10)}  ${label}`);
  return percent;
}

// Each of Stryker's child processes loads the runner too.
process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --import=${import.meta.resolve('./resolve-mocha.mjs')}`;

const mutantsByFile = new Map();
for (const group of selectGroups(process.env.FILES?.match(/[^\s,]+/g) ?? [])) {
  const mutants = await mutate(group);
  for (const file of group.files)
    mutantsByFile.set(
      file,
      mutants.filter(({ fileName }) => fileName.endsWith(file)),
    );
}
for (const [file, mutants] of mutantsByFile) printScore(file, mutants);
const label = `total (target: ${TARGET_PERCENT} %); the survivors are in ${OUTPUT}/*.html`;
if (printScore(label, [...mutantsByFile.values()].flat()) < TARGET_PERCENT) process.exitCode = 1;
