import { NGINX_CONTROLLER } from '../../control-plane/ingress/settings.js';
import { CONNECTION_STATES } from '../../engine/observability/nginx/connection-states.js';
import { TAKE_NGINX_BATCH } from '../../engine/observability/nginx/nginx-recorder.js';
import type { WorkerPool } from '../../engine/runtime/workers/worker-pool.js';
import { type IngressOptions, nginxAmong } from '../../options/sections/ingress.js';
import { EMPTY_CONFIGURATION } from '../../shared/ir/proxy-configuration.js';
import { METRICS } from '../../shared/telemetry/metrics-catalog.js';
import type { PrometheusMetrics } from '../../shared/telemetry/metrics.js';
import { waitAtMost } from '../../shared/util/async/wait-at-most.js';
import { sum } from '../../shared/util/collections/collections.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import { fnv1a } from '../../shared/util/hash.js';
import { replicaName } from '../environment/replica-name.js';
import { headerOf, labelsOf, lineOf } from '../../shared/telemetry/exposition.js';
import { PREFIX } from './prefix.js';
import { RequestSeries } from './request-series.js';
import { certificateText } from './certificate-series.js';

/** The interval at which the workers' counts are collected. A scrape also waits at most this long for them. */
const COLLECT_MS = 1_000;
/** A change in these sections counts as a reload. As in ingress-nginx, a change of endpoints or certificates does not. */
const RELOAD_SECTIONS = ['virtualHosts', 'routes', 'policies', 'accessControls'] as const;

type Pool = Pick<WorkerPool, 'blocks' | 'callEach' | 'configuration' | 'openConnections'>;

/** The metrics of ingress-nginx, for `kubernetes.ingress.nginx_metrics`. */
export class NginxMetrics {
  readonly #pool: Pool;
  readonly #metrics: PrometheusMetrics;
  readonly #reportsCertificates: () => boolean;
  readonly #class: string;
  readonly #labels: string;
  readonly #series: RequestSeries;
  readonly #timer = setInterval(() => void this.#collect(), COLLECT_MS).unref();
  #configuration = EMPTY_CONFIGURATION;
  #reload = { hash: 0, count: 0, seconds: 0 };
  #requests = 0;

  constructor(
    pool: Pool,
    metrics: PrometheusMetrics,
    { controllers }: IngressOptions,
    reportsCertificates: () => boolean,
  ) {
    this.#reportsCertificates = reportsCertificates;
    this.#pool = pool;
    this.#metrics = metrics;
    this.#class = nginxAmong(controllers)[0] ?? NGINX_CONTROLLER;
    const [namespace = '', pod] = [process.env['POD_NAMESPACE'], replicaName()];
    this.#labels = labelsOf({
      controller_class: this.#class,
      controller_namespace: namespace,
      controller_pod: pod,
    });
    this.#series = new RequestSeries(this.#labels);
    metrics.increment('nginxMetricsDropped', {}, 0);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Resolves with the parts of a scrape. */
  async texts(): Promise<readonly Iterable<string>[]> {
    const [connections] = await Promise.all([
      this.#connectionText(),
      waitAtMost(this.#collect(), COLLECT_MS),
    ]);
    const certificates = this.#reportsCertificates() ? certificateText(this.#configuration, this.#class) : '';
    return [[await this.#processText(), connections, certificates], this.#series.text()];
  }

  /** A worker that does not respond in time is missing from the states other than `active`. */
  async #connectionText(): Promise<string> {
    const states = { active: this.#pool.openConnections(), reading: 0, writing: 0, waiting: 0 };
    const calls = this.#pool.callEach(CONNECTION_STATES, undefined).map(async (call) => {
      const { reading, writing, waiting } = await call;
      states.reading += reading;
      states.writing += writing;
      states.waiting += waiting;
    });
    await waitAtMost(Promise.allSettled(calls), COLLECT_MS);
    const blocks = this.#pool.blocks();
    const refused = sum(blocks.map((block) => block.read('connectionsRefused')));
    const accepted = sum(blocks.map((block) => block.read('connectionsAccepted')));
    const name = `${PREFIX}nginx_process_connections`;
    const byState = (metric: string, values: Readonly<Record<string, number>>): string[] =>
      Object.entries(values).map(([state, value]) =>
        lineOf(metric, `${this.#labels},state="${state}"`, value),
      );
    return [
      headerOf({ name, type: 'gauge', help: 'Open client connections' }),
      ...byState(name, states),
      headerOf({
        name: `${name}_total`,
        type: 'counter',
        help: 'Accepted connections, and those that were not refused',
      }),
      ...byState(`${name}_total`, { accepted, handled: accepted - refused }),
    ].join('');
  }

  #collect(): Promise<unknown> {
    return Promise.allSettled(
      this.#pool.callEach(TAKE_NGINX_BATCH, undefined).map(async (pendingBatch) => {
        const batch = await pendingBatch;
        if (!batch) return;
        this.#syncConfiguration();
        this.#requests += batch.requests;
        this.#metrics.increment('nginxMetricsDropped', {}, this.#series.add(batch));
      }),
    );
  }

  #syncConfiguration(): void {
    const before = this.#configuration;
    const after = this.#pool.configuration;
    if (before === after) return;
    this.#configuration = after;
    const routes = listDifference(before.routes, after.routes);
    this.#series.update(routes.added, routes.removed);
    // The hash combines the elements with XOR, so that only the changed ones are read.
    let { hash } = this.#reload;
    for (const section of RELOAD_SECTIONS) {
      const { added, removed } = listDifference<object>(before[section], after[section]);
      for (const element of [...added, ...removed]) hash = (hash ^ fnv1a(JSON.stringify(element))) >>> 0;
    }
    if (hash !== this.#reload.hash || this.#reload.count === 0)
      this.#reload = { hash, count: this.#reload.count + 1, seconds: Math.floor(Date.now() / 1000) };
  }

  async #processText(): Promise<string> {
    const reconciled = this.#metrics.registry.getSingleMetric(METRICS.lastReconcileSuccessful.name);
    const isServed = (await reconciled?.get())?.values[0]?.value;
    const { hash, count, seconds } = this.#reload;
    const { user, system } = process.cpuUsage();
    const text = (
      type: 'gauge' | 'counter',
      name: string,
      value: number | undefined,
      help: string,
    ): string =>
      value === undefined
        ? ''
        : headerOf({ name: PREFIX + name, type, help }) + lineOf(PREFIX + name, this.#labels, value);
    return [
      text('gauge', 'config_hash', hash, 'Hash of the served routes and policies'),
      text('gauge', 'config_last_reload_successful', isServed, '1 if the latest configuration is served'),
      text('gauge', 'config_last_reload_successful_timestamp_seconds', seconds, 'Time of the last change'),
      text('counter', 'success', count, 'Applied changes of routes or policies'),
      text('counter', 'nginx_process_requests_total', this.#requests, 'Requests to all routes'),
      text('counter', 'nginx_process_cpu_seconds_total', (user + system) / 1e6, 'CPU time of the process'),
      text('gauge', 'nginx_process_resident_memory_bytes', process.memoryUsage.rss(), 'Resident memory'),
    ].join('');
  }
}
