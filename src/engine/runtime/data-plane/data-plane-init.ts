import type { CacheEffects } from '../../../shared/ir/cache-owner.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import type { TrafficCounters } from '../../../shared/telemetry/traffic-counters.js';
import type { AccessLogSink } from '../../observability/access-log/access-log-writer.js';
import type { CacheShare } from '../../cache/stores/open-stores.js';
import type { MessageBus } from '../../base/threads/message-bus.js';
import type { EndpointTable } from '../../backends/upstream/endpoint-table.js';
import type { Overload } from '../../transport/overload.js';
import type { Transport } from '../../transport/transport.js';
import type { DataPlaneOptions } from './data-plane-options.js';
import type { MemoryGuardOptions } from './memory-guard.js';
import type {
  ControlServices,
  ControlTypes,
  EngineServices,
} from '../../pipeline/access/compiled-control.js';

/** The inputs that a thread passes to its data plane. */
export interface DataPlaneInit {
  readonly controls: ControlRegistry;
  readonly cacheEffects: CacheEffects;
  readonly transport: Transport;
  /** Says when requests are refused. Undefined turns load shedding off. */
  readonly overload?: Overload | undefined;
  readonly options: DataPlaneOptions;
  readonly counters: TrafficCounters;
  /** The counters of the other workers. */
  readonly peers?: readonly TrafficCounters[];
  readonly logger: Logger;
  /** Replaces standard output for the access log. */
  readonly accessLogSink?: AccessLogSink;
  /** Carries messages to and from the other workers. */
  readonly bus: MessageBus;
  /** The memory shared with the other workers. Absent for a single worker. */
  readonly share?: CacheShare;
  /** The endpoint state that all workers share. */
  readonly endpoints?: EndpointTable | undefined;
  /** The descriptor limit of the process. If absent, there is no limit. */
  readonly descriptorLimit?: number;
  /** Reads the memory of the container. If absent, there is no limit. */
  readonly readMemory?: MemoryGuardOptions['read'] | undefined;
  /** See `SessionTable`. */
  readonly sessions?: SharedArrayBuffer | undefined;
}

export interface ControlRegistry extends ControlTypes {
  /** Called once for each data plane. */
  readonly start: (init: DataPlaneInit) => ControlRuntime;
}

/** What the controls of one data plane share, such as helper threads and processes. */
export interface ControlRuntime {
  readonly services: Omit<ControlServices, keyof EngineServices>;
  close(): Promise<void>;
}
