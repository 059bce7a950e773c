import { COUNTERS_LENGTH } from '../../../src/shared/telemetry/engine-counters.js';
import { TimerWheel } from '../../../src/engine/base/time/timer-wheel.js';
import type { ConnectionRecord } from '../../../src/engine/pipeline/exchange/connection-record.js';
import type { RelayServices } from '../../../src/engine/protocols/l4/relay-services.js';
import { StreamUpstreams } from '../../../src/engine/backends/upstream/stream-upstreams.js';
import { BufferPool } from '../../../src/engine/transport/buffer-pool.js';
import { NetTransport } from '../../../src/engine/transport/net/net-transport.js';
import { SecureContexts } from '../../../src/engine/transport/tls/secure-contexts.js';

/** The services of relays and sessions, with a clock that the test advances. */
export class StreamServices implements RelayServices {
  readonly faults: unknown[] = [];
  readonly transport = new NetTransport((fault) => this.faults.push(fault));
  nowMs = 0;
  readonly wheel = new TimerWheel(20, () => this.nowMs);
  readonly buffers = new BufferPool();
  readonly counters = new Float64Array(COUNTERS_LENGTH);
  readonly cells = new Float64Array(2);
  opened = 0;
  closed = 0;
  readonly counts = {
    opened: (): void => {
      this.opened++;
    },
    closed: (): void => {
      this.closed++;
    },
    bytes: (): Float64Array => this.cells,
  };
  readonly records: ConnectionRecord[] = [];
  readonly observer = {
    onConnectionEnd: (record: ConnectionRecord): void => {
      this.records.push(record);
    },
  };
  readonly upstreams = new StreamUpstreams(new SecureContexts());

  pass(ms: number): void {
    // In steps, as the interval would: the wheel looks at each slot.
    for (const end = this.nowMs + ms; this.nowMs < end;) {
      this.nowMs = Math.min(end, this.nowMs + 5_000);
      this.wheel.advance();
    }
  }
}
