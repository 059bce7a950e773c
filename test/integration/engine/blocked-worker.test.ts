import { expect } from 'chai';

import { WorkerHandle } from '../../../src/engine/runtime/workers/worker-handle.js';
import { WorkerPool } from '../../../src/engine/runtime/workers/worker-pool.js';
import { PrometheusMetrics } from '../../../src/shared/telemetry/metrics.js';
import { RawClient } from '../../support/engine/raw-client.js';
import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { freePort } from '../../support/free-port.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { until } from '../../support/until.js';
import { WORKER_COMPOSITION } from '../../../src/app/workers/worker-composition.js';

/** A real worker that seems blocked when the test says so, and never because the machine is slow. */
class ScriptedWorker extends WorkerHandle {
  isBlocked = false;
  #beats = 1;

  override get heartbeat(): number {
    return this.isBlocked ? this.#beats : ++this.#beats;
  }

  override advanceCalls(): undefined {
    return undefined;
  }

  get realHeartbeat(): number {
    return super.heartbeat;
  }
}

describe('a blocked worker', function () {
  this.timeout(60_000);

  let pool: WorkerPool;

  after(() => pool.close());

  it('is replaced by one that serves the configuration', async () => {
    const log = new RecordingLogger();
    const workers: ScriptedWorker[] = [];
    pool = new WorkerPool({
      composition: WORKER_COMPOSITION,
      workers: 1,
      dataPlane: {
        transport: 'auto',
        logLevel: 'silent',
        reusePort: false,
        caches: {},
        negativeCaches: {},
        tracers: {},
        accessLog: { enabled: false, format: 'json', sampleRate: 1 },
      },
      logger: log.logger,
      metrics: new PrometheusMetrics(),
      watchdogTickMs: 2,
      spawn: (start, onLost) => {
        workers.push(new ScriptedWorker(start, onLost));
        return workers.at(-1)!;
      },
    });
    const port = await freePort();
    const configuration = simpleConfiguration({ port, origins: [] });
    await pool.apply(configuration);
    await until(() => workers[0]!.realHeartbeat > 1);

    workers[0]!.isBlocked = true;
    await until(() => workers.length === 2, 5, 30_000);
    await pool.apply(configuration);

    const client = await RawClient.open(port);
    expect((await client.get('/')).status).to.equal(503);
    client.destroy();
    expect(log.messages).to.include('worker thread does not respond, replacing it');
    expect(pool.livenessProblem).to.equal(undefined);
  });
});
