import type { ServiceIdentifier } from 'inversify';

import type { Aggregator } from './aggregation/aggregator.js';
import { byKind, type Kind } from './apis/kinds.js';
import type { ObjectsByKind } from './apis/objects.js';
import type { StoringReport } from '../engine/cache/admin/storing-report.js';
import type { FailureReport } from '../engine/scripting/sandbox/failure-report.js';
import type { MessageBus } from '../engine/base/threads/message-bus.js';
import type { ThreadMethod } from '../engine/base/threads/thread-channel.js';
import type { TierState } from '../engine/cache/tiers/tier-state.js';
import type { CacheInspector } from '../shared/ir/cache-survey.js';
import type { QueueState } from '../shared/ir/backend-queue.js';
import type { WatchedBackends } from '../shared/ir/endpoint-health.js';
import type { ProxyConfiguration } from '../shared/ir/proxy-configuration.js';
import type { ProxyEngine } from '../shared/ir/proxy-engine.js';
import type { CachePurger } from '../shared/ir/purge-request.js';
import type { ResourceSource } from './kube/watch/resource-source.js';
import type { StatusStore } from './status/status-store.js';
import type { Logger } from '../shared/telemetry/logger.js';
import type { PrometheusMetrics } from '../shared/telemetry/metrics.js';
import type { TrafficSource } from '../shared/telemetry/traffic-metrics.js';
import type { Tracing } from '../shared/telemetry/tracing/tracing.js';
import type { Clock } from '../shared/util/async/clock.js';
import type { Libraries } from './graph/libraries.js';

/** The engine as the main thread sees it: besides serving a configuration, it reports its state and reaches its workers. */
interface RunningEngine extends ProxyEngine, CachePurger, CacheInspector, TrafficSource {
  readonly livenessProblem: string | undefined;
  readonly workers: number;
  restartWith(workers: number): Promise<void>;
  readonly bus: MessageBus;
  readonly endpoints: WatchedBackends;
  readonly queues: { states(): readonly QueueState[] };
  caches(): readonly TierState[];
  readonly configuration: ProxyConfiguration;
  openConnections(): number;
  callEach<Value, Result>(method: ThreadMethod<Value, Result>, value: Value): Promise<Result>[];
  callAll<Value, Result>(method: ThreadMethod<Value, Result>, value: Value): Promise<Result[]>;
}

type SourceTokens = { readonly [K in Kind]: ServiceIdentifier<ResourceSource<ObjectsByKind[K]>> };

// Which kind's objects a source gives is known by its token.
const sources = byKind((kind) => token(`${kind}Source`)) as SourceTokens;

/** What the container knows, each with the type of what it gives. */
export const TOKENS = {
  Clock: token<Clock>('Clock'),
  Logger: token<Logger>('Logger'),
  Metrics: token<PrometheusMetrics>('Metrics'),
  Engine: token<RunningEngine>('Engine'),
  Tracing: token<Tracing>('Tracing'),
  /** Whether backends with a cache policy actually get responses stored. */
  StoringReport: token<StoringReport>('StoringReport'),
  FilterFailures: token<FailureReport>('FilterFailures'),
  /** Parsers for regular expressions, certificates and addresses, which the pure layers do not import. */
  Libraries: token<Libraries>('Libraries'),
  Aggregator: token<Aggregator>('Aggregator'),
  /** What this process would write, for the management port. */
  StatusStore: token<StatusStore>('StatusStore'),
  /** The reconcilers of the kinds that a pass reads, to be injected as many. */
  Reconciler: token<ResourceSource>('Reconciler'),
  QueryReconciler: token<ResourceSource<ObjectsByKind['TricksterQuery']>>('QueryReconciler'),
  /** Where the objects of a kind come from, before anything is filtered: the API server or files. */
  sources,
} as const;

function token<T>(name: string): ServiceIdentifier<T> {
  return Symbol(name);
}
