import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type { Counters } from '../../../shared/telemetry/engine-counters.js';
import type {
  EndpointConnector,
  OutboundRequest,
  UpstreamHandler,
  UpstreamStream,
} from '../../pipeline/exchange/backend/upstream.js';
import { FastCgiConnector } from '../../protocols/fastcgi/fastcgi-connector.js';
import { Http1Connector } from '../../protocols/http1/http1-connector.js';
import { Http1UpstreamWorker } from '../../protocols/http1/http1-upstream-worker.js';
import { Http2Connector } from '../../protocols/http2/connector.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { ConnectorFactory } from '../../backends/upstream/balanced-upstream.js';
import { Reachability } from '../../pipeline/exchange/attempts/reachability.js';
import { WatchedConnector } from '../../backends/upstream/watched-connector.js';
import type { BufferPool } from '../../transport/buffer-pool.js';
import type { ClientTlsOptions, Transport } from '../../transport/transport.js';

interface ConnectorServices {
  readonly transport: Transport;
  readonly wheel: TimerWheel;
  readonly counters: Counters;
  readonly buffers: BufferPool;
}

/** Creates connectors to HTTP endpoints, in the protocol of their upstream. */
export function httpConnectors(services: ConnectorServices): ConnectorFactory {
  const { transport: network, wheel, counters } = services;
  const worker = new Http1UpstreamWorker(services);
  return (upstream, endpoint, tls, report) => {
    const { protocol, connectTimeoutMs, fastCgi = {}, isSingleUse = false, http2Connections } = upstream;
    const reachability = new Reachability();
    const create = (transport: { readonly tls?: ClientTlsOptions }): EndpointConnector => {
      const options = { endpoint, reachability, connectTimeoutMs, ...transport };
      if (protocol === 'h2c')
        return new Http2Connector({
          ...options,
          transport: network,
          wheel,
          counters,
          isSingleUse,
          http2Connections,
        });
      if (protocol === 'fastcgi')
        return new FastCgiConnector({ ...options, transport: network, counters, settings: fastCgi });
      return new Http1Connector(worker, { ...options, isSingleUse });
    };
    const usual = create(tls ? { tls } : {});
    const connector = upstream.tls?.isForHttpsOnly ? new SchemeConnector(create({}), usual) : usual;
    return report ? new WatchedConnector(connector, report, wheel) : connector;
  };
}

/** Connects to an endpoint with or without TLS, according to the scheme of each request. */
class SchemeConnector implements EndpointConnector {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability: EndpointConnector['reachability'];
  readonly #byScheme: Readonly<Record<'http' | 'https', EndpointConnector>>;

  constructor(http: EndpointConnector, https: EndpointConnector) {
    this.endpoint = http.endpoint;
    this.reachability = http.reachability;
    this.#byScheme = { http, https };
  }

  open(request: OutboundRequest, handler: UpstreamHandler): UpstreamStream {
    return this.#byScheme[request.head.scheme].open(request, handler);
  }

  retire(): void {
    for (const connector of Object.values(this.#byScheme)) connector.retire();
  }

  close(): void {
    for (const connector of Object.values(this.#byScheme)) connector.close();
  }
}
