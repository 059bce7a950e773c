/**
 * Runs the sequences of the control plane simulation in real time, against the API server of a kubeconfig. It
 * leaves objects behind, so `make stress-control-plane` starts a test cluster for it.
 */
import { HttpKubeClient } from '../../src/control-plane/kube/client/http-kube-client.js';
import { KubeAuthentication } from '../../src/control-plane/kube/client/kube-authentication.js';
import { loadKubeConfig } from '../../src/control-plane/kube/client/kube-config.js';
import { systemClock } from '../../src/shared/util/async/clock.js';
import { messageOf } from '../../src/shared/util/errors.js';
import { runRandomSequence } from '../../test/support/simulation/random-sequence.js';

const kubeconfig = process.argv[2];
if (kubeconfig === undefined) throw new Error('usage: control-plane.ts KUBECONFIG');
const first = Number(process.env['STRESS_SEED'] ?? 1);
const seeds = Array.from(
  { length: Number(process.env['STRESS_REAL_SEQUENCES'] ?? 4) },
  (_, index) => first + index,
);

// Sequences mostly wait, and each has its own namespaces and controller names.
await Promise.all(
  seeds.map(async (seed) => {
    const api = new HttpKubeClient(
      new KubeAuthentication(() => loadKubeConfig({ kubeconfig }), systemClock),
      'simulation',
    );
    try {
      await runRandomSequence({ api, seed, steps: 60, quietMs: 15_000 });
      console.log(`seed ${seed}: passed`);
    } catch (error) {
      console.log(`seed ${seed}: FAILED\n${messageOf(error)}`);
      process.exitCode = 1;
    } finally {
      await api.close();
    }
  }),
);
