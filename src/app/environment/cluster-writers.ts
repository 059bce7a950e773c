import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';

import type { Observable } from 'rxjs';

import type { PassOutcome } from '../../control-plane/aggregation/control-pass.js';
import { existsIn } from '../../control-plane/apis/cluster-snapshot.js';
import type { StatusKey } from '../../control-plane/kube/watch/status-cache.js';
import type { Kind } from '../../control-plane/apis/kinds.js';
import { serviceAddresses } from '../../control-plane/graph/addresses/service-addresses.js';
import type { KubeClient } from '../../control-plane/kube/client/kube-client.js';
import { loadKubeConfig, ownNamespace } from '../../control-plane/kube/client/kube-config.js';
import { apiVersionOf } from '../../control-plane/kube/client/resource-path.js';
import type { Discovery } from '../../control-plane/kube/discovery/discovery.js';
import { LeaderElector } from '../../control-plane/kube/election/leader-elector.js';
import {
  type LeaderElection,
  type Leadership,
  neverLeading,
  withoutElection,
} from '../../control-plane/kube/election/leadership.js';
import { EventRecorder } from '../../control-plane/kube/events/event-recorder.js';
import { NO_REPORTS, type PurgeReports } from '../../control-plane/purges/purge-report.js';
import { PurgeStatusWriter } from '../../control-plane/purges/purge-status-writer.js';
import { replicaNames } from '../../control-plane/purges/replica-names.js';
import { HostRecordWriter } from '../../control-plane/status/host-record-writer.js';
import { InfrastructureWriter } from '../../control-plane/status/infrastructure-writer.js';
import { KubeEventSink } from '../../control-plane/status/kube-event-sink.js';
import { overlayServiceProblems } from '../../control-plane/status/overlay-problems.js';
import type { OutageSink } from '../../control-plane/status/sinks.js';
import { objectKey } from '../../control-plane/status/status-key.js';
import type { StatusMetrics } from '../../control-plane/status/status-write.js';
import { StatusWriter } from '../../control-plane/status/status-writer.js';
import { tracedClient } from '../../control-plane/status/traced-client.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import type { ClusterAccess, ClusterConnection } from './cluster-access.js';
import type { OutcomeWriters } from './environment.js';
import { replicaName } from './replica-name.js';

/** Writes to the API server while this replica leads, and nothing before. */
export class ClusterWriters implements OutcomeWriters {
  readonly leadership$: Observable<Leadership>;
  readonly #election: LeaderElection;
  readonly #statuses: StatusWriter;
  readonly #recorder: EventRecorder;
  readonly #events: KubeEventSink;
  readonly #infrastructure: InfrastructureWriter;
  readonly #hostRecord: HostRecordWriter;
  #isReady = false;
  /** Undefined where nothing is written. */
  readonly #purges: PurgeStatusWriter | undefined;
  readonly #published: ClusterConnection['options']['publishedService'];
  #outcome: PassOutcome | undefined;

  constructor(connection: ClusterConnection, { client, discovery, statuses, hostRecord }: ClusterAccess) {
    const { options, clock, logger, metrics, spanConsumer } = connection;
    const identity = `${hostname()}_${randomUUID()}`;
    this.#election = electionOf(connection, client, identity);
    const { leadership$ } = this.#election;
    this.leadership$ = leadership$;
    this.#published = options.publishedService;
    const onProblems = (): void => {
      this.#publishReports();
    };
    this.#statuses = new StatusWriter({
      client: tracedClient(client, clock, spanConsumer),
      findKind: (kind) => discovery.find(kind),
      statuses,
      leadership$,
      controllerName: options.controllerName,
      clock,
      logger: logger.child({ component: 'status' }),
      metrics: statusMetrics(metrics),
      onProblems,
    });
    const eventLogger = logger.child({ component: 'events' });
    this.#recorder = new EventRecorder({ client, identity, clock, logger: eventLogger });
    this.#events = new KubeEventSink({
      recorder: this.#recorder,
      leadership$,
      apiVersionOf: (kind) => servedVersion(discovery, kind),
      logger: eventLogger,
    });
    this.#infrastructure = new InfrastructureWriter({
      client,
      leadership$,
      findKind: (kind) => discovery.find(kind),
      ...(options.ingressClass !== undefined && { ingressClass: options.ingressClass }),
      onProblems,
      clock,
      logger: logger.child({ component: 'infrastructure' }),
    });
    this.#hostRecord = new HostRecordWriter({ client, location: hostRecord, leadership$, clock, logger });
    this.#purges = options.isReadOnly
      ? undefined
      : new PurgeStatusWriter({
          client,
          statuses,
          findKind: () => discovery.find('CachePurge'),
          leadership$,
          replica: replicaName(),
          replicas: async () => options.publishedService && replicaNames(client, options.publishedService),
          recorder: this.#recorder,
          clock,
          logger: logger.child({ component: 'purges' }),
        });
  }

  get purges(): PurgeReports {
    return this.#purges ?? NO_REPORTS;
  }

  get outages(): OutageSink {
    return this.#events;
  }

  hasOwnStatus(key: StatusKey): boolean {
    return this.#statuses.hasOwnStatus(key);
  }

  publish(outcome: PassOutcome): void {
    this.#purges?.follow(outcome.cluster.CachePurge);
    this.#outcome = outcome;
    this.#publishRecord();
    this.#infrastructure.publish(outcome);
    this.#publishReports();
  }

  /** Called once this replica no longer pauses a rollout. */
  noteReady(): void {
    this.#isReady = true;
    this.#publishRecord();
  }

  /** The first record says that a closed class has passed no check, which would end the pause of a rollout. */
  #publishRecord(): void {
    const outcome = this.#outcome;
    if (outcome && (this.#isReady || !outcome.closedClasses?.length)) this.#hostRecord.publish(outcome);
  }

  /** The statuses and Events of the newest pass, with what the API server has refused. */
  #publishReports(): void {
    if (!this.#outcome) return;
    const { statuses, events, cluster } = this.#outcome;
    const addresses = ownAddresses(this.#outcome, this.#published);
    this.#statuses.publish(overlayServiceProblems(statuses, this.#infrastructure.problems), {
      cluster,
      addresses,
    });
    const problems = [...this.#infrastructure.problems, ...this.#statuses.problems];
    this.#events.publish(problems.length > 0 ? [...events, ...problems] : events, existsIn(cluster));
  }

  start(): void {
    this.#hostRecord.start();
    this.#infrastructure.start();
    this.#statuses.start();
    this.#events.start();
    this.#purges?.start();
    this.#election.start();
  }

  async stop(): Promise<void> {
    this.#hostRecord.stop();
    this.#infrastructure.stop();
    this.#events.stop();
    this.#purges?.stop();
    this.#recorder.stop();
    await this.#statuses.stop();
    await this.#election.stop();
  }
}

/** The addresses of the published Service, and of the Services that were created for Gateways. */
function ownAddresses(
  { cluster, infrastructure, obsoleteServices }: PassOutcome,
  published: ClusterConnection['options']['publishedService'],
): ReadonlySet<string> {
  const services = [
    published,
    ...infrastructure.map((planned) => ('gateway' in planned ? planned.service : undefined)),
    ...obsoleteServices.map(({ service }) => service),
  ].flatMap((name) => (name && cluster.Service.get(objectKey(name))) ?? []);
  return new Set(services.flatMap(serviceAddresses).map(({ value }) => value));
}

function electionOf(
  { input, options, clock, logger }: ClusterConnection,
  client: KubeClient,
  identity: string,
): LeaderElection {
  const { isReadOnly, leaderElection: settings } = options;
  if (isReadOnly) return neverLeading();
  if (!settings.enabled) return withoutElection();
  return new LeaderElector({
    client,
    namespace: settings.namespace ?? ownNamespace(loadKubeConfig(input)),
    name: settings.name,
    identity,
    clock,
    logger: logger.child({ component: 'leader-election' }),
    times: settings,
  });
}

function servedVersion(discovery: Discovery, kind: Kind): string {
  const served = discovery.find(kind);
  return served ? apiVersionOf(served) : '';
}

function statusMetrics(metrics: Metrics): StatusMetrics {
  return {
    written: (kind) => {
      metrics.increment('statusWrites', { kind });
    },
    failed: (kind) => {
      metrics.increment('statusWriteFailures', { kind });
    },
    conflicted: (kind) => {
      metrics.increment('statusWriteConflicts', { kind });
    },
  };
}
