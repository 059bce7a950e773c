import type { SpanConsumer } from '../../shared/telemetry/tracing/pass-spans.js';
import type { Discovery } from '../../control-plane/kube/discovery/discovery.js';
import type { HttpKubeClient } from '../../control-plane/kube/client/http-kube-client.js';
import type { KubeClient } from '../../control-plane/kube/client/kube-client.js';
import type { StatusCache } from '../../control-plane/kube/watch/status-cache.js';
import type { HostRecordLocation } from '../../control-plane/status/host-record-writer.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import type { Clock } from '../../shared/util/async/clock.js';
import type { KubernetesOptions } from '../../options/sections/kubernetes.js';
import type { Input } from '../../options/run-options.js';

/** What reading and writing share. */
export interface ClusterAccess {
  readonly client: KubeClient & Pick<HttpKubeClient, 'missingPermissions'>;
  readonly discovery: Discovery;
  /** The statuses as last read, for writers that amend them. */
  readonly statuses: StatusCache;
  readonly hostRecord: HostRecordLocation;
}

export interface ClusterConnection {
  readonly input: Extract<Input, { type: 'cluster' }>;
  readonly options: KubernetesOptions;
  readonly version: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly spanConsumer: SpanConsumer;
}
