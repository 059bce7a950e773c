/**
 * What a change costs, by the number of routes: the product on generated objects, from files and from an API server. For
 * each kind of change the time until it is served, and the CPU time of ten changes a second without any traffic; then a new
 * route while others change, a thousand new routes at once, and what an idle process does.
 *
 * SIZES="100 1000 10000 40000", INPUTS="files cluster", CHANGES=n, CPU_PROFILE=directory, BUILD=directory
 * of another `dist`. The input kube-apiserver is a real one (hack/cluster). UNTIDY=1 adds policies, Ingresses and
 * routes with Warnings. `GATEWAY_CORES=0 taskset -c 1 make …` keeps the API server off the product's core.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';

import { Cluster, repository } from '../../../test/e2e/runner/cluster.js';
import { run } from '../../../test/e2e/runner/command.js';
import { ensurePrograms } from '../prerequisites.js';
import { INPUTS } from './inputs.js';
import { measureSize } from './measure-size.js';

const listOf = (name: string, usual: string): readonly string[] => (process.env[name] ?? usual).split(' ');

const REAL = 'kube-apiserver';
const isInCluster = process.env['IN_CLUSTER'] !== undefined;

/** Runs this program again inside the network of a fresh cluster. */
async function measureInCluster(size: number): Promise<void> {
  const print = (text: string): boolean => process.stdout.write(text);
  const directory = mkdtempSync('build/scale-cluster-');
  const cluster = await Cluster.start(path.resolve(directory), () => undefined);
  try {
    await cluster.kubectl(['apply', '-k', path.join(repository, 'crds')]);
    const { code } = await run(cluster.inside([process.execPath, '--import', 'tsx', import.meta.filename]), {
      env: {
        ...process.env,
        KUBECONFIG: cluster.kubeconfig(),
        IN_CLUSTER: 'yes',
        INPUTS: REAL,
        SIZES: String(size),
      },
      onOutput: print,
    });
    if (code !== 0) throw new Error(`the measurement in the cluster ended with ${String(code)}`);
  } finally {
    await cluster.stop();
    rmSync(directory, { recursive: true });
  }
}

mkdirSync('build', { recursive: true });
ensurePrograms(new Set());
for (const name of listOf('INPUTS', 'files cluster')) {
  const open = INPUTS[name];
  if (!open) throw new Error(`INPUTS: "${name}" is none of ${Object.keys(INPUTS).join(', ')}`);
  for (const size of listOf('SIZES', '100 1000 10000 40000').map(Number)) {
    if (name === REAL && !isInCluster) await measureInCluster(size);
    else await measureSize(name, open, size);
  }
}
