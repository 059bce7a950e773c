import type { SpanConsumer } from '../../telemetry/tracing/pass-spans.js';
import type { Discovery } from '../../kube/discovery/discovery.js';
import type { HttpKubeClient } from '../../kube/client/http-kube-client.js';
import type { StatusCache } from '../../kube/watch/status-cache.js';
import type { Logger } from '../../telemetry/logger.js';
import type { Metrics } from '../../telemetry/metrics.js';
import type { Clock } from '../../util/async/clock.js';
import type { KubernetesOptions } from '../../options/sections/kubernetes.js';
import type { Input } from '../../options/run-options.js';

/** What reading and writing share. */
export interface ClusterAccess {
  readonly client: HttpKubeClient;
  readonly discovery: Discovery;
  /** The statuses as last read, for writers that amend them. */
  readonly statuses: StatusCache;
}

export interface ClusterConnection {
  readonly input: Extract<Input, { type: 'cluster' }>;
  readonly options: KubernetesOptions;
  readonly version: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly spanTaker: SpanConsumer;
}
