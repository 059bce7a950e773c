import type { Observable } from 'rxjs';

import type { PassOutcome } from '../../control-plane/aggregation/control-pass.js';
import type { UsageInputs } from '../../control-plane/aggregation/object-usage.js';
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { ForeignPolicy } from '../../control-plane/apis/foreign-policy.js';
import type { Kind } from '../../control-plane/apis/kinds.js';
import type { SourceGap } from '../../control-plane/apis/source-gaps.js';
import type { SharedKeys } from '../../control-plane/kube/keys/key-secret.js';
import type { Leadership } from '../../control-plane/kube/election/leadership.js';
import type { ResourceSource } from '../../control-plane/kube/watch/resource-source.js';
import type { TokenReviewer } from '../../operations/management/action-gate.js';
import type { PurgeReports } from '../../control-plane/purges/purge-report.js';
import type { PurgeTimes } from '../../control-plane/purges/purge-times.js';
import type { Replica } from '../../control-plane/purges/replica-names.js';
import type { QueryAccess } from '../../control-plane/queries/query-runner.js';
import type { OutageSink } from '../../control-plane/status/sinks.js';
import type { Problem } from '../../operations/management/api/overview.js';
import { PROBLEMS } from '../../shared/causes/object-problems.js';

/**
 * The parts that differ between a cluster and a directory of files. Everything between the sources and the
 * writers is shared.
 */
export interface Environment {
  readonly sources: ObjectSources;
  readonly writers: OutcomeWriters;
  /**
   * State: the session keys that all replicas share. Emits nothing without other replicas, or until the keys
   * are known.
   */
  readonly sharedKeys$: Observable<SharedKeys>;
  /** Identifies the user of a token and checks whether that user may purge. Absent without a cluster. */
  readonly tokens?: TokenReviewer;
  /** Lists the replicas; undefined if they are unknown. Absent without a cluster. */
  readonly replicas?: () => Promise<readonly Replica[] | undefined>;
  /** Absent without a cluster, and in a read-only replica. */
  readonly purgeTimes?: PurgeTimes;
  /** Absent without a cluster, and in a read-only replica. */
  readonly queries?: QueryAccess;
  /** Describes what an outcome shows as not served although it should be. Another replica may serve it. */
  findMissing(
    outcome: Pick<PassOutcome, 'cluster' | 'statuses' | 'events' | 'closedClasses'>,
    isLeading: boolean,
  ): readonly string[];
  /** Rejects with ERR_CONFIG_INVALID if the input is unsafe to start with. Absent in a cluster. */
  readonly checkInput?: () => Promise<void>;
  /** After the writers have stopped. */
  close(): Promise<void>;
}

/** The input side of an environment. */
export interface ObjectSources {
  sourceOf(kind: Kind): ResourceSource;
  /** Changes that arrive within this many ms become one pass. 0 if the sources debounce themselves. */
  readonly debounceMs: number;
  /** Kinds whose objects can exist. State. */
  readonly installedKinds$: Observable<ReadonlySet<Kind>>;
  /** State: the policies of other Gateway API implementations. */
  readonly foreignPolicies$: Observable<readonly ForeignPolicy[]>;
  /** State: the sources that are not current. */
  readonly gaps$: Observable<readonly SourceGap[]>;
  /** State: the problems of the input that no status reports. */
  readonly problems$: Observable<readonly Problem[]>;
  /** The record of hostnames in a snapshot. Absent without a cluster. */
  readonly hostRecordIn?: (cluster: ClusterSnapshot) => string;
  /** Absent if every object counts as used. */
  readonly usage?: Omit<UsageInputs, 'options'>;
  /** Sets the Secrets (`namespace/name`) that something refers to. Resolves once they are read, with the newest Secrets. */
  requestSecrets(keys: ReadonlySet<string>): Promise<ClusterSnapshot['Secret']>;
  /** The namespaces whose Secrets are read now. Absent or undefined if every Secret is read. */
  readonly secretNamespaces?: () => ReadonlySet<string> | undefined;
}

/** Writes the outcomes of passes: statuses, Events, and the objects that are created for Gateways. */
export interface OutcomeWriters {
  /** Whether this replica writes. */
  readonly leadership$: Observable<Leadership>;
  /** Receives this replica's results of CachePurges. */
  readonly purges: PurgeReports;
  readonly outages: OutageSink;
  /** State: what is published later replaces it. */
  publish(outcome: PassOutcome): void;
  start(): void;
  stop(): Promise<void>;
}

export function apiProblem(cause: string): Problem {
  return { severity: 'error', subject: 'Kubernetes API', cause, fix: PROBLEMS.Stale.fix };
}
