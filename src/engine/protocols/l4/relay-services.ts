import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type { Counters } from '../../../shared/telemetry/engine-counters.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { StreamUpstreams } from '../../backends/upstream/stream-upstreams.js';
import type { ConnectionObserver } from '../../pipeline/exchange/connection-record.js';
import type { BufferPool } from '../../transport/buffer-pool.js';
import type { ForwardedBytes } from '../../transport/forwarder.js';
import type { Transport } from '../../transport/transport.js';

/** Counts by listener key. */
export interface StreamCounts {
  opened(listener: string): void;
  closed(listener: string): void;
  bytes(listener: string): ForwardedBytes;
}

export interface ConnectionWatch {
  /** `problem` is undefined if the connection was established. */
  recordConnection(upstream: string, endpoint: UpstreamEndpoint, problem: string | undefined): void;
}

/** The services that all relays and sessions of a worker share. */
export interface RelayServices {
  readonly transport: Transport;
  readonly wheel: TimerWheel;
  readonly buffers: BufferPool;
  readonly counters: Counters;
  readonly counts: StreamCounts;
  readonly observer: ConnectionObserver;
  /** Receives the outcome of each connection attempt. */
  readonly backends?: ConnectionWatch;
  readonly failovers?: { record(route: string, upstream: string): void } | undefined;
  readonly upstreams: StreamUpstreams;
}
