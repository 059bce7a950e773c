/**
 * What a cluster of some shape costs: the start, each kind of change, and the delay of probes. It fails if the peak memory
 * exceeds the estimate by which the gateway chooses its number of workers.
 */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';

import { freePorts } from '../../../test/support/free-ports.js';
import { GatewayProcess } from '../../../test/support/launch-gateway.js';
import * as k8s from '../../../test/support/manifests.js';
import { waitFor } from '../../../test/support/until.js';
import { cpuMicros, mostResidentBytes, residentBytes } from '../process-meter.js';
import { inParallel } from './in-parallel.js';
import { type FakeCluster, openCluster } from './inputs.js';
import { editOfEveryRoute, type Ports, type Shape, sharedObjects, type Tenant } from './shapes.js';
import { CACHE_BYTES, originHandler, SiteTraffic, statusOf } from './site-traffic.js';
import { noSettleTime } from '../../../test/support/no-settle-time.js';

const WORKERS = Number(process.env['WORKERS'] ?? 1);
const CHANGES = Number(process.env['CHANGES'] ?? 9);
const TIMEOUT_MS = 600_000;
/** The gateway counts as idle when it takes no more CPU time than this in such a period. */
const QUIET = { ms: 1_000, cpuMs: 20 };

type AllPorts = Ports & { readonly management: number };

export async function measureShape(name: string, shape: Shape, size: number): Promise<void> {
  const directory = mkdtempSync('build/scale-');
  const [plain = 0, secure = 0, origin = 0, management = 0] = await freePorts(4);
  const ports = { http: plain, https: secure, origin, management };
  const backend = http.createServer(originHandler).listen(origin, '127.0.0.1');
  await once(backend, 'listening');
  const cluster = await openCluster(directory);
  // The first statuses of a large cluster take minutes, and would be counted as the cost of the changes.
  cluster.api.plan(({ path: target }) => target.endsWith('/status'), { hang: true }, Infinity);
  const tenants = Array.from({ length: size }, (_, nth) => shape(nth, ports));
  await cluster.apply([...sharedObjects(ports), ...tenants.flatMap(({ objects }) => objects)]);
  console.log(`${name}, ${size} tenants, engine.workers ${WORKERS}`);
  const run = new ShapeRun(cluster, ports, path.join(directory, 'config.yaml'));
  try {
    await run.measureStart(tenants);
    if (CHANGES > 0) await run.measureChanges((nth) => shape(size + nth, ports), tenants);
    await run.checkPeak(tenants);
  } finally {
    await run.gateway.stop();
    await cluster.close();
    backend.close();
    rmSync(directory, { recursive: true });
  }
}

class ShapeRun {
  readonly gateway: GatewayProcess;
  readonly #cluster: FakeCluster;
  readonly #ports: AllPorts;
  readonly #file: string;
  readonly #traffic: SiteTraffic;

  constructor(cluster: FakeCluster, ports: AllPorts, file: string) {
    [this.#cluster, this.#ports, this.#file] = [cluster, ports, file];
    this.#traffic = new SiteTraffic(ports);
    this.#configure('60s');
    this.gateway = new GatewayProcess(['run', '--config', file, ...cluster.flags], {
      dist: process.env['BUILD'],
    });
  }

  async measureStart(tenants: readonly Tenant[]): Promise<void> {
    const { gateway } = this;
    await gateway.until('its management port', async () => (await this.#manage('ping')) === 200);
    const isReady = async (): Promise<boolean> => !gateway.isRunning || (await this.#manage('ready')) === 200;
    await this.#measure('start', 1, () => waitFor('readiness', isReady, QUIET.ms, TIMEOUT_MS), 'ping');
    console.log(`  ready: ${this.#memory()}`);
    // Each connection reaches one worker.
    for (let round = 0; round < WORKERS; round++)
      await inParallel(tenants.length, (nth) => this.#untilServed(tenants[nth]));
    const [, counts = '', estimate = '?'] =
      /("rules".*),"usedCaches".*"idle":(\d+)/.exec(gateway.output) ?? [];
    console.log(
      `  all visited: ${this.#memory()}; estimate ${estimate} MiB for ${counts.replaceAll('"', '')}`,
    );
  }

  async measureChanges(newTenant: (nth: number) => Tenant, tenants: readonly Tenant[]): Promise<void> {
    const cluster = this.#cluster;
    const { secret } = tenants[0] ?? {};
    await this.#measure('unused ConfigMap', CHANGES, (nth) =>
      cluster.apply([k8s.configMap('team-0/unused', { nth: `${nth}` })]),
    );
    if (secret) await this.#measure('renewed certificate', CHANGES, () => cluster.apply([secret()]));
    await this.#measure('new tenant', CHANGES, async (nth) => {
      const tenant = newTenant(nth);
      await cluster.apply(tenant.objects);
      await wait(QUIET.ms);
      await this.#untilServed(tenant);
    });
    await this.#measure('status', 1, () => this.#manage('status'));
    await this.#measure('relist', 1, async () => {
      // No watch sees this version, so all of them have expired.
      cluster.api.put('/api/v1/namespaces/infra/pods/any', {});
      cluster.api.compact();
      cluster.api.endWatches();
      await wait(3 * QUIET.ms);
    });
    await this.#measure('ingress-nginx ConfigMap', 1, () =>
      cluster.apply([k8s.configMap('infra/nginx', { 'hsts-max-age': '600' })]),
    );
    await this.#measure('reload', 1, () => {
      this.#configure('70s');
      return wait(3 * QUIET.ms);
    });
    console.log(`  after these changes: ${this.#memory()}`);
  }

  /** Two successive edits that change every route, under traffic and with a full cache. */
  async checkPeak(tenants: readonly Tenant[]): Promise<void> {
    const { gateway } = this;
    const traffic = this.#traffic;
    await traffic.fillCache();
    await traffic.during(tenants, async () => {
      for (const nth of [0, 1]) {
        await this.#cluster.apply(editOfEveryRoute(nth));
        await this.#untilApplied();
      }
    });
    const estimate = Number(/"mebibytes":.*"total":(\d+)/.exec(gateway.output)?.[1]);
    const peak = Math.round(mostResidentBytes(gateway.pid) / 2 ** 20);
    const statuses = JSON.stringify(Object.fromEntries(traffic.statuses));
    console.log(
      `  two edits of every route: peak ${peak} MiB, estimate ${estimate} MiB; statuses ${statuses}`,
    );
    const problems = [
      ...(peak <= estimate ? [] : ['the peak exceeds the estimate']),
      ...([...traffic.statuses.keys()].every((status) => status === '200') ? [] : ['a request has failed']),
    ];
    for (const problem of problems) console.log(`  FAIL: ${problem}`);
    if (problems.length > 0) process.exitCode = 1;
  }

  /** A large change is applied in several passes, so this waits until the main thread is idle after one of them. */
  async #untilApplied(): Promise<void> {
    const { gateway } = this;
    const applied = (): number => gateway.output.split('configuration applied').length;
    const mainCpuMs = (): number =>
      Number(readFileSync(`/proc/${gateway.pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6;
    const before = applied();
    await waitFor('the edit', () => !gateway.isRunning || applied() > before, QUIET.ms, TIMEOUT_MS);
    await untilQuiet(mainCpuMs);
  }

  /** Prints the median CPU time until the gateway is idle again, and how a probe fares meanwhile. */
  async #measure(
    name: string,
    rounds: number,
    change: (nth: number) => Promise<unknown>,
    probe = 'ready',
  ): Promise<void> {
    const cpuMs = (): number => cpuMicros(this.gateway.pid) / 1000;
    const workerData = `http://127.0.0.1:${this.#ports.management}/trickster/${probe}`;
    const prober = new Worker(new URL('probe-thread.ts', import.meta.url), { workerData, execArgv: [] });
    await once(prober, 'online');
    const costs: number[] = [];
    for (let nth = 0; nth < rounds; nth++) {
      const before = cpuMs();
      await change(nth);
      await untilQuiet(cpuMs);
      costs.push(cpuMs() - before);
    }
    prober.postMessage('stop');
    const slowest = Number(await once(prober, 'message'));
    const median = costs.sort((a, b) => a - b)[rounds >> 1] ?? 0;
    console.log(
      `  ${name}: CPU ${median} ms; ${slowest === Infinity ? 'a probe failed' : `slowest probe ${Math.round(slowest)} ms`}`,
    );
  }

  #memory(): string {
    const [now = 0, most = 0] = [residentBytes, mostResidentBytes].map((read) =>
      Math.round(read(this.gateway.pid) / 2 ** 20),
    );
    return `${now} MiB, highest ${most} MiB`;
  }

  #configure(keepAlive: string): void {
    const ports = this.#ports;
    const ingress = {
      controllers: ['k8s.io/ingress-nginx'],
      nginx_configmap: 'infra/nginx',
      http_port: ports.http,
      https_port: ports.https,
    };
    const options = {
      kubernetes: {
        leader_election: { enabled: false },
        published_service: { namespace: 'infra', name: 'edge' },
        ingress,
        ...noSettleTime(process.env['BUILD']),
      },
      engine: { workers: WORKERS, warm_up: '0s', max_queue_delay: '0s' },
      caches: { default: { memory: { max_size_bytes: CACHE_BYTES } } },
      listeners: { default: { keep_alive_timeout: keepAlive } },
      mgmt: { listen_address: '127.0.0.1', listen_port: ports.management },
      metrics: { listen_address: '127.0.0.1', listen_port: 0 },
      logging: { log_level: 'debug' },
    };
    writeFileSync(this.#file, JSON.stringify(options));
  }

  #manage(route: string): Promise<number> {
    return statusOf(http, { port: this.#ports.management, path: `/trickster/${route}` });
  }

  #untilServed(tenant: Tenant | undefined): Promise<void> {
    return this.gateway.until(
      `serving ${tenant?.host}`,
      async () => (await this.#traffic.visit(tenant)) === 200,
    );
  }
}

async function untilQuiet(cpuMs: () => number): Promise<void> {
  let last: number;
  do {
    last = cpuMs();
    await wait(QUIET.ms);
  } while (cpuMs() - last > QUIET.cpuMs);
}
