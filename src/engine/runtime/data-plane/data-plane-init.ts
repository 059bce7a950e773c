import type { Logger } from '../../../shared/telemetry/logger.js';
import type { TrafficCounters } from '../../../shared/telemetry/traffic-counters.js';
import type { CacheShare } from '../../cache/stores/open-stores.js';
import type { MessageBus } from '../threads/message-bus.js';
import type { EndpointTable } from '../../backends/upstream/endpoint-table.js';
import type { Transport } from '../../transport/transport.js';
import type { DataPlaneOptions } from './data-plane-options.js';

/** The inputs that a thread passes to its data plane. */
export interface DataPlaneInit {
  readonly transport: Transport;
  readonly options: DataPlaneOptions;
  readonly counters: TrafficCounters;
  /** The counters of the other workers. */
  readonly peers?: readonly TrafficCounters[];
  readonly logger: Logger;
  /** Carries messages to and from the other workers. */
  readonly bus: MessageBus;
  /** The memory shared with the other workers. Absent for a single worker. */
  readonly share?: CacheShare;
  /** The endpoint state that all workers share. */
  readonly endpoints?: EndpointTable;
  /** The descriptor limit of the process. If absent, there is no limit. */
  readonly descriptorLimit?: number;
  /** See `SessionTable`. */
  readonly sessions?: SharedArrayBuffer;
}
