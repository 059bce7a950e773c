/** `make e2e` and, with the argument `procedures` or `gitops`, the target of that name: runs each suite in clusters of its own. */
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { closingLine } from '../../../hack/testing/checklist.js';
import { Cluster, repository } from './cluster.js';
import { run } from './command.js';
import { assignCases, type Case, readCases, wordsOf } from './steps.js';

/** A folder of test/e2e. */
interface Suite {
  readonly name: string;
  /** How many clusters share its cases, or `fresh` if each case starts with an empty cluster. */
  readonly clusters: number | 'fresh';
  /** The script that builds what only this suite needs. */
  readonly build?: string;
}

interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

const SUITES: readonly Suite[] = [
  // A rollout or a CRD update fills two cores. Clusters that share them make each other's commands time out.
  { name: 'cases', clusters: Number(process.env['CLUSTERS'] ?? 1) },
  { name: 'upgrade', clusters: 1, build: 'test/e2e/upgrade/prepare.sh' },
  { name: 'addons', clusters: 1, build: 'hack/addons/build.sh' },
  { name: 'load-balancer', clusters: 'fresh', build: 'test/e2e/load-balancer/prepare.sh' },
];
const SEPARATE_SUITES: readonly Suite[] = [
  { name: 'procedures', clusters: 'fresh', build: 'test/e2e/upgrade/prepare.sh' },
  { name: 'gitops', clusters: 'fresh', build: 'test/e2e/upgrade/prepare.sh' },
];
/** The exit code of a build whose sources are not available. */
const SKIPPED = 77;
const NOTHING: Counts = { passed: 0, failed: 0, skipped: 0 };
const ONE_FAILURE: Counts = { ...NOTHING, failed: 1 };

const selection = process.env['CASES'] ?? '';
const separate = SEPARATE_SUITES.find(({ name }) => name === process.argv[2]);
const results = join(repository, 'build', separate?.name ?? 'e2e');

function print(text: string): void {
  process.stdout.write(text);
}

function sum(all: readonly Counts[]): Counts {
  const total = (key: keyof Counts): number => all.reduce((count, counts) => count + counts[key], 0);
  return { passed: total('passed'), failed: total('failed'), skipped: total('skipped') };
}

function casesOf(suite: string, words: string): Promise<Case[]> {
  return readCases(join(repository, 'test', 'e2e', suite), words);
}

/** Otherwise, a case that is renamed would drop out of a selection unnoticed. */
async function requireMatches(suites: readonly Suite[]): Promise<void> {
  for (const word of wordsOf(selection)) {
    const matches = await Promise.all(suites.map(({ name }) => casesOf(name, word)));
    if (matches.flat().length === 0) throw new Error(`CASES: no case has "${word}" in its name`);
  }
}

async function runCases(cluster: Cluster, suite: string, cases: readonly Case[]): Promise<Counts> {
  if (cases.length === 0) return NOTHING;
  const inner = [join(import.meta.dirname, 'inside.ts'), suite, ...cases.map(({ name }) => name)];
  const { stdout } = await run(cluster.inside([process.execPath, '--import', 'tsx', ...inner]), {
    cwd: repository,
    env: {
      ...process.env,
      KUBECONFIG: cluster.kubeconfig(),
      // kubectl keys its discovery cache by the server's address, which all test clusters have in common.
      KUBECACHEDIR: join(cluster.state, 'kubectl-cache'),
      STATE: cluster.state,
      RESULTS: results,
    },
    onOutput: print,
  });
  // The cases count themselves, unless their process ended early.
  const [, passed, failed] = /^[\w-]+: (\d+) passed, (\d+) failed$/m.exec(stdout) ?? [];
  return passed === undefined ? ONE_FAILURE : { passed: Number(passed), failed: Number(failed), skipped: 0 };
}

/** Runs the script that provides what a suite or a case needs. Returns false if that is not available. */
async function prepare(name: string, script: string): Promise<boolean> {
  const { code, stdout, stderr } = await run([script]);
  if (code === SKIPPED) console.log(`SKIPPED ${name}: ${stdout.trim()}`);
  else if (code !== 0) throw new Error(`${script} ended with ${code}\n${stdout}${stderr}`);
  return code === 0;
}

async function runInFreshClusters(suite: string, cases: readonly Case[]): Promise<Counts> {
  const counts: Counts[] = [];
  for (const test of cases) {
    const script = join(test.folder, 'prepare.sh');
    if (existsSync(script) && !(await prepare(test.name, script))) {
      counts.push({ ...NOTHING, skipped: 1 });
      continue;
    }
    const cluster = await Cluster.start(join(results, `cluster-${test.name}`), print);
    counts.push(await runCases(cluster, suite, [test]).finally(() => cluster.stop()));
  }
  return sum(counts);
}

async function runSuite({ name, clusters: count, build }: Suite): Promise<Counts> {
  const cases = await casesOf(name, selection);
  if (cases.length === 0) return NOTHING;
  if (build !== undefined && !(await prepare(name, join(repository, build))))
    return { ...NOTHING, skipped: cases.length };
  if (count === 'fresh') return runInFreshClusters(name, cases);
  const { first, shares, last } = assignCases(cases, count);
  const clusters: Cluster[] = [];
  try {
    const counts: Counts[] = [];
    // Starting a cluster and installing the gateway are CPU-bound, and would time out beside running cases.
    for (const index of shares.keys()) {
      const cluster = await Cluster.start(join(results, index === 0 ? name : `${name}-${index}`), print);
      clusters.push(cluster);
      counts.push(await runCases(cluster, name, first));
      if (sum(counts).failed > 0) throw new Error(`the installation in ${cluster.state} failed`);
    }
    const shared = await Promise.all(shares.map((share, index) => runCases(clusters[index]!, name, share)));
    return sum([...counts, ...shared, await runCases(clusters[0]!, name, last)]);
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  }
}

async function runSuites(suites: readonly Suite[]): Promise<Counts> {
  await requireMatches(suites);
  const counts: Counts[] = [];
  for (const suite of suites)
    counts.push(
      await runSuite(suite).catch((error: unknown) => {
        console.error(`FAILED suite ${suite.name}, whose remaining cases did not run:`, error);
        return ONE_FAILURE;
      }),
    );
  return sum(counts);
}

await rm(results, { recursive: true, force: true });
await mkdir(results, { recursive: true });
const { passed, failed, skipped } = await runSuites(separate === undefined ? SUITES : [separate]);
console.log(closingLine(passed, failed, skipped));
process.exit(failed === 0 && passed > 0 ? 0 : 1);
