/**
 * `make measure-tiers`: the built gateway with a large disk tier, and as several replicas that share Redis. It needs Linux,
 * `redis-server` and 8 GB in the temporary directory, and prints the figures of docs/performance.md.
 */
import { TestRun } from '../../apps/support/test-run.js';
import { Checklist } from '../../testing/checklist.js';
import { measureDownload, measureObjects } from './disk.js';
import { measureReplicas } from './replicas.js';

const PARTS: Readonly<Record<string, (run: TestRun) => Promise<void>>> = {
  objects: measureObjects,
  download: measureDownload,
  replicas: measureReplicas,
};

// The exit handlers stop the servers, and a signal would skip them.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));

const list = new Checklist();
for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PARTS)) {
  const run = new TestRun(name, list);
  await list.check(name, () => {
    const measure = PARTS[name];
    if (!measure) throw new Error(`PARTS: choose from ${Object.keys(PARTS).join(', ')}`);
    return measure(run);
  });
  await run.close();
}
list.finish();
