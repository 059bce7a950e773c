/** `inside.ts SUITE CASE…` runs cases of one suite. The process lives inside the cluster's network; main.ts starts it. */
import { join, relative } from 'node:path';

import { repository } from './cluster.js';
import { eventually, mustRun, run } from './command.js';
import { Context } from './context.js';
import { collect } from './evidence.js';
import { endBackground, execute } from './execute.js';
import { FOUNDATION, readCases, readStep, readSteps, type Case } from './steps.js';

const root = join(repository, 'test', 'e2e');
const [, , suite = 'cases', ...names] = process.argv;
const state = process.env['STATE'] ?? '';
const results = process.env['RESULTS'] ?? join(repository, 'build', 'e2e');

/** With a broken installation, every remaining case would wait for its timeout. */
const MAX_CONSECUTIVE_FAILURES = 3;

const cases = await readCases(join(root, suite));

/** The steps that every other case begins with, in a suite whose first case installs the gateway. */
const base = cases.some(({ name }) => name.startsWith(FOUNDATION)) ? await readSteps(join(root, 'base')) : [];

function contextOf(test: Case): Context {
  const name = test.name.replace(/^\d\d-/, '');
  const namespace = `e2e-${name}`;
  const variables = new Map([
    ['NAMESPACE', namespace],
    ['CASE', name],
    ['REPOSITORY', repository],
    ['STATE', state],
    ['FIXTURES', join(root, 'fixtures')],
  ]);
  return new Context(test.folder, namespace, variables, state);
}

async function prepare(context: Context): Promise<void> {
  await mustRun(['kubectl', 'create', 'namespace', context.namespace]);
  await context.useNamespace(process.env['KUBECONFIG'] ?? '');
}

/** Ends the case's background commands and injected faults. Objects that it changed stay changed. */
async function restore(context: Context): Promise<void> {
  await endBackground(context);
  const fault = (name: string): Promise<unknown> => run(['fault', name], { env: context.environment });
  await fault('clear');
  await fault('etcd-start');
  await fault('apiserver-start');
}

/**
 * Deleting a namespace takes seconds, and nobody waits for it. Its Gateways and Ingresses go first: they share an address with
 * the next case's Gateway, whose status names them.
 */
async function cleanUp({ namespace }: Context): Promise<void> {
  await run(['kubectl', 'delete', 'gateways,ingresses', '--all', '--namespace', namespace, '--wait=false']);
  await run(['kubectl', 'delete', 'namespace', namespace, '--wait=false']);
}

async function runCase(test: Case): Promise<boolean> {
  const context = contextOf(test);
  const begin = Date.now();
  const seconds = (): string => `${((Date.now() - begin) / 1000).toFixed(1)} s`;
  let current = 'preparation';
  try {
    await eventually(() => prepare(context), 5000, 1000);
    for (const file of [...(test.name.startsWith(FOUNDATION) ? [] : base), ...test.files]) {
      current = relative(root, file);
      await execute(await readStep(file, context.variables), context);
    }
    console.log(`  ok   ${test.name} (${seconds()})`);
    return true;
  } catch (error) {
    console.log(`FAILED ${test.name} (${seconds()}) in ${current}\n`);
    console.log(String(error instanceof Error ? error.message : error).replaceAll(/^/gm, '    '));
    await collect(context, state, join(results, test.name), begin).catch((reason: unknown) => {
      console.log('    no evidence could be collected:', reason);
    });
    return false;
  } finally {
    await restore(context);
    await cleanUp(context);
  }
}

async function main(): Promise<number> {
  let passed = 0;
  let consecutiveFailures = 0;
  for (const test of cases.filter(({ name }) => names.includes(name))) {
    if (consecutiveFailures === MAX_CONSECUTIVE_FAILURES) {
      console.log(`NOT RUN ${test.name}: ${consecutiveFailures} consecutive cases failed`);
    } else if (await runCase(test)) {
      passed++;
      consecutiveFailures = 0;
    } else consecutiveFailures++;
  }
  const failed = names.length - passed;
  console.log(`${suite}: ${passed} passed, ${failed} failed`);
  return failed === 0 && passed > 0 ? 0 : 1;
}

process.exit(await main());
