/**
 * `make mutation`: runs StrykerJS on each group of `groups.json`. A group lists source files and the tests that must notice
 * a mistake in them. Those tests must run the code in their own thread, because a mutant is active only there.
 * With `GUARDS`, the only mutation is the removal of a guard.
 */
import './resolve-mocha.mjs';

import { globSync, readFileSync } from 'node:fs';
import { Stryker } from '@stryker-mutator/core';

import groups from './groups.json' with { type: 'json' };

const { GUARDS = '', FILES = '' } = process.env;
const isForGuards = GUARDS !== '';
const GUARD_GROUPS = ['sharing', 'access', 'controls', 'parsers', 'management'];
/** Some early returns only save work, or repeat a later check, so that no test can notice their removal. */
const TARGET_PERCENT = isForGuards ? 75 : 90;
/** Even an inactive mutant slows the code down. */
const OTHER_MUTATIONS =
  `ArithmeticOperator ArrayDeclaration ArrowFunction AssignmentOperator BlockStatement BooleanLiteral
  EqualityOperator LogicalOperator MethodExpression ObjectLiteral OptionalChaining Regex StringLiteral UnaryOperator
  UpdateOperator`.split(/\s+/);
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
    .filter(([name, { guardsOnly }]) => (isForGuards ? GUARD_GROUPS.includes(name) : !guardsOnly))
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
    ...(isForGuards && { checkers: ['guards'], mutator: { excludedMutations: OTHER_MUTATIONS } }),
    testRunner: 'mocha',
    plugins: [import.meta.resolve('@stryker-mutator/mocha-runner'), import.meta.resolve('./guards.mjs')],
    mochaOptions: { spec: expand(tests) },
    testRunnerNodeArgs: ['--import=./hack/register-typescript.mjs'],
    coverageAnalysis: 'perTest',
    // A mutant in code that runs when a module is loaded needs a new process and every test.
    ignoreStatic: true,
    concurrency: Number(process.env.JOBS ?? 1),
    // A timeout counts as a detection, so a busy machine must not cause one.
    timeoutMS: 10_000,
    // Stryker knows Mocha's tests only by name, so an incremental run overlooks a change inside a test.
    incremental: !isForGuards,
    force: process.env.INCREMENTAL !== '1',
    incrementalFile: `${OUTPUT}/${name}.json`,
    tempDirName: `${OUTPUT}/sandbox-${name}`,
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

function printSurvivors(file, mutants) {
  const lines = readFileSync(file, 'utf8').split('\n');
  for (const {
    status,
    location: { start, end },
  } of mutants) {
    if (status !== 'Survived' && status !== 'NoCoverage') continue;
    const text = lines[start.line - 1].slice(
      start.column - 1,
      end.line === start.line ? end.column - 1 : undefined,
    );
    console.log(`${status} ${file}:${start.line}: ${text}`);
  }
}

if (isForGuards && !(Number(GUARDS) > 0 && Number(GUARDS) <= 100))
  fail('GUARDS: must be a percentage from 1 to 100');

// Each of Stryker's child processes loads the runner too.
process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --import=${import.meta.resolve('./resolve-mocha.mjs')}`;

const mutantsByFile = new Map();
for (const group of selectGroups(FILES.match(/[^\s,]+/g) ?? [])) {
  const mutants = await mutate(group);
  for (const file of group.files)
    mutantsByFile.set(
      file,
      mutants.filter(({ fileName }) => fileName.endsWith(file)),
    );
  if (isForGuards) for (const file of group.files) printSurvivors(file, mutantsByFile.get(file));
}
for (const [file, mutants] of mutantsByFile) printScore(file, mutants);
const label = `total (target: ${TARGET_PERCENT} %); the survivors are in ${OUTPUT}/*.html`;
const all = [...mutantsByFile.values()].flat();
const hasPassed = printScore(label, all) >= TARGET_PERCENT && all.some(({ status }) => status === 'Killed');
console.log(hasPassed ? '1 passed, 0 failed' : '0 passed, 1 failed');
if (!hasPassed) process.exitCode = 1;
