/** `make e2e`: runs each suite of cases in a cluster of its own. */
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { Cluster, repository } from './cluster.js';
import { run, type Output } from './command.js';
import { readCases } from './steps.js';

/** A folder of test/e2e. */
interface Suite {
  readonly name: string;
  /** The script that builds what only this suite needs. */
  readonly build?: string;
}

interface Counts {
  readonly passed: number;
  readonly failed: number;
}

const SUITES: readonly Suite[] = [
  { name: 'cases' },
  { name: 'upgrade', build: 'test/e2e/upgrade/prepare.sh' },
  { name: 'addons', build: 'hack/addons/build.sh' },
];
/** The exit code of a build whose sources are not available. */
const SKIPPED = 77;
const ONE_FAILURE: Counts = { passed: 0, failed: 1 };

const results = join(repository, 'build', 'e2e');

function print(text: string): void {
  process.stdout.write(text);
}

/** Builds run at the lowest priority beside earlier suites, whose cases mostly wait. */
async function startBuild({ build }: Suite): Promise<Output | undefined> {
  return build === undefined ? undefined : run(['nice', '-n', '19', join(repository, build)]);
}

async function runSuite({ name, build = '' }: Suite, built: Output | undefined): Promise<Counts> {
  if (built?.code === SKIPPED) {
    console.log(`SKIPPED ${name}: ${built.stdout.trim()}`);
    return { passed: 0, failed: 0 };
  }
  if (built && built.code !== 0)
    throw new Error(`${build} ended with ${built.code}\n${built.stdout}${built.stderr}`);
  const cluster = await Cluster.start(join(results, name), print);
  try {
    const inner = join(import.meta.dirname, 'inside.ts');
    const { stdout } = await run(cluster.inside([process.execPath, '--import', 'tsx', inner, name]), {
      cwd: repository,
      env: { ...process.env, KUBECONFIG: cluster.kubeconfig(), STATE: cluster.state, RESULTS: results },
      onOutput: print,
    });
    // The cases count themselves, unless their process ended early.
    const [, passed, failed] = /^\w+: (\d+) passed, (\d+) failed$/m.exec(stdout) ?? [];
    return passed === undefined ? ONE_FAILURE : { passed: Number(passed), failed: Number(failed) };
  } finally {
    await cluster.stop();
  }
}

await rm(results, { recursive: true, force: true });
await mkdir(results, { recursive: true });
const selected: { readonly suite: Suite; readonly built: Promise<Output | undefined> }[] = [];
for (const suite of SUITES) {
  const cases = await readCases(join(repository, 'test', 'e2e', suite.name), process.env['CASES']);
  if (cases.length > 0) selected.push({ suite, built: startBuild(suite) });
}
let [passed, failed] = [0, 0];
for (const { suite, built } of selected) {
  console.log(`suite ${suite.name}`);
  const counts = await runSuite(suite, await built).catch((error: unknown) => {
    console.error(error);
    return ONE_FAILURE;
  });
  passed += counts.passed;
  failed += counts.failed;
}
console.log(`${passed} passed, ${failed} failed`);
process.exit(failed === 0 && passed > 0 ? 0 : 1);
