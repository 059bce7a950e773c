import type { Counters } from '../../telemetry/engine-counters.js';
import { Http1Connector } from '../http1/http1-connector.js';
import { Http1UpstreamWorker } from '../http1/http1-upstream-worker.js';
import { Http2Connector } from '../http2/connector.js';
import type { TimerWheel } from '../time/timer-wheel.js';
import type { ConnectorFactory } from '../upstream/balanced-upstream.js';
import { WatchedConnector } from '../upstream/watched-connector.js';
import type { BufferPool } from '../wire/buffer-pool.js';
import type { Wire } from '../wire/wire.js';

interface ConnectorServices {
  readonly wire: Wire;
  readonly wheel: TimerWheel;
  readonly counters: Counters;
  readonly buffers: BufferPool;
}

/** What reaches endpoints that speak HTTP, in the version of their upstream. */
export function httpConnectors(services: ConnectorServices): ConnectorFactory {
  const { wire, wheel, counters } = services;
  const worker = new Http1UpstreamWorker(services);
  return ({ protocol, connectTimeoutMs }, endpoint, tls, report) => {
    const options = { endpoint, connectTimeoutMs, ...(tls && { tls }) };
    const connector =
      protocol === 'h2c'
        ? new Http2Connector({ ...options, wire, wheel, counters })
        : new Http1Connector(worker, options);
    return report ? new WatchedConnector(connector, report) : connector;
  };
}
