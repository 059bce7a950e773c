/**
 * The calls from the main thread to a worker. A revision is put into service in two steps, so that all
 * workers stay on the previous revision if one cannot serve the new one: `PREPARE` compiles, and `COMMIT`
 * swaps.
 */
import type { CacheEffects } from '../../../shared/ir/cache-owner.js';
import type {
  AddressReport,
  CacheSurvey,
  MissCount,
  QueryCounts,
  SurveyRequest,
} from '../../../shared/ir/cache-survey.js';
import type { ListenerOutcome } from '../../../shared/ir/proxy-engine.js';
import type { PurgeRequest } from '../../../shared/ir/purge-request.js';
import type { CacheShare } from '../../cache/stores/open-stores.js';
import type { TierConnection } from '../../cache/tiers/tier-protocol.js';
import type { ConfigurationDelta } from '../data-plane/configuration-delta.js';
import type { DataPlaneOptions, LiveOptions } from '../data-plane/data-plane-options.js';
import type { QueueBuffers } from '../../pipeline/exchange/queue/queue-memory.js';
import { ThreadMethod } from '../../base/threads/thread-channel.js';
import type { CounterRow } from '../data-plane/traffic-observer.js';
import type { RowsOfUpstreams } from './endpoint-rows.js';
import type { CounterBuffers } from './shared-buffers.js';
import type { BudgetShare } from '../../../shared/util/memory-budget.js';
import type { ControlTypes } from '../../pipeline/access/compiled-control.js';
import type { RedisOptions } from '../../cache/tiers/tier-options.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import type { List } from '../../../shared/util/collections/list.js';
import type { AccessControl } from '../../../shared/ir/access-control.js';

export interface PreparedRevision {
  readonly revision: number;
  readonly delta: ConfigurationDelta;
  /** Rows of the shared counters for listeners that are new. */
  readonly rows: readonly CounterRow[];
  /** The shared memory for the changed routes and access controls that keep counts. */
  readonly counts: CounterBuffers;
  readonly queues: QueueBuffers;
  /** The shared table rows for the endpoints of the changed upstreams that are watched. */
  readonly endpoints: RowsOfUpstreams;
}

export type Outcomes = readonly (readonly [listener: string, outcome: ListenerOutcome])[];

/** Resolves with the name of the transport, as soon as the worker accepts further calls. */
export const START = new ThreadMethod<undefined, string>('start');
/**
 * Carries a part of the delta for the next `PREPARE`, which carries the last part. A worker serves no
 * requests while it reads a message.
 */
export const STAGE = new ThreadMethod<ConfigurationDelta, undefined>('stage');
export const PREPARE = new ThreadMethod<PreparedRevision, undefined>('prepare');
export const COMMIT = new ThreadMethod<number, Outcomes>('commit');
export const DISCARD = new ThreadMethod<undefined, undefined>('discard');
export const ADJUST = new ThreadMethod<LiveOptions, undefined>('adjust');
/**
 * Purges the shared stores, so only one worker is called. Resolves with the number of purged responses once
 * none is served any more.
 */
export const PURGE = new ThreadMethod<PurgeRequest, number>('purge');
/** Also called on only one worker. */
export const SURVEY = new ThreadMethod<SurveyRequest, CacheSurvey>('survey');
/** Inspects one URL. Each worker knows only its own requests. */
export const INSPECT = new ThreadMethod<{ url: string; namespace: string | undefined }, AddressReport>(
  'inspect',
);
/** Why this worker's recent requests missed the cache. */
export const MISSES = new ThreadMethod<string | undefined, readonly MissCount[]>('misses');
export const QUERIES = new ThreadMethod<undefined, readonly QueryCounts[]>('queries');
/** Passes a connection to the second tier of a cache. */
export const CONNECT_TIER = new ThreadMethod<TierConnection & { readonly cache: string }, undefined>(
  'connect tier',
);
export const DRAIN = new ThreadMethod<{ readonly timeoutMs: number }, undefined>('drain');

/** Handed to a worker when it is started. */
export interface WorkerStart extends Pick<WorkerComposition, 'entry' | 'cacheEffects'> {
  readonly counters: SharedArrayBuffer;
  /** The counters of the other workers, because limits apply to all workers together. */
  readonly peers: readonly SharedArrayBuffer[];
  readonly options: DataPlaneOptions;
  /** See `shareTransport`. */
  readonly transportChoice: Int32Array;
  readonly share: CacheShare;
  /** See `EndpointTable`. */
  readonly endpoints: SharedArrayBuffer;
  /** See `SessionTable`. */
  readonly sessions: SharedArrayBuffer;
}

export interface WorkerData extends WorkerStart {
  /** The memory of the worker's `DescriptorSet`. */
  readonly descriptors: SharedArrayBuffer;
  /** The memory of the worker's `TerminationLock`. */
  readonly lock: SharedArrayBuffer;
  /** The memory of the worker's `Heartbeat`. */
  readonly heartbeat: SharedArrayBuffer;
  readonly descriptorLimit: number;
  readonly budget: BudgetShare;
}

/** What the process adds to the engine to make its workers. */
export interface WorkerComposition {
  /** The URL of the module that a worker thread runs. */
  readonly entry: string;
  readonly controls: ControlTypes;
  readonly cacheEffects: CacheEffects;
  readonly startUpkeep: (redis: RedisOptions | undefined, logger: Logger) => ControlUpkeep;
}

/** Runs on the main thread. Frees what controls keep in shared memory, and exchanges it with other replicas. */
export interface ControlUpkeep {
  /** `memoryOf` takes the key of a control, or a type for its pool. */
  follow(controls: List<AccessControl>, memoryOf: (key: string) => SharedArrayBuffer | undefined): void;
  close(): void;
}
