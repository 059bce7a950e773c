import { expect } from 'chai';

import { SHED } from '../../../../../src/engine/pipeline/exchange/attempts/backend-connections.js';
import { Attempt } from '../../../../../src/engine/pipeline/exchange/attempts/attempt.js';
import type {
  OutboundRequest,
  UpstreamHandler,
  UpstreamStream,
} from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';
import type { UpstreamFailure } from '../../../../../src/engine/pipeline/exchange/backend/upstream-failure.js';
import { ConnectionRecorder } from '../../../../../src/engine/protocols/l4/connection-recorder.js';
import { DatagramSession } from '../../../../../src/engine/protocols/l4/datagram-session.js';
import { Relay } from '../../../../../src/engine/protocols/l4/relay.js';
import { StreamDestination } from '../../../../../src/engine/protocols/l4/stream-destination.js';
import type { StreamEndpoint } from '../../../../../src/engine/backends/upstream/stream-endpoint.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { EndpointTable } from '../../../../../src/engine/backends/upstream/endpoint-table.js';
import { EndpointReport } from '../../../../../src/engine/backends/upstream/endpoint-report.js';
import { EndpointState } from '../../../../../src/engine/backends/upstream/endpoint-state.js';
import { WatchedConnector } from '../../../../../src/engine/backends/upstream/watched-connector.js';
import type { Transport, TransportError } from '../../../../../src/engine/transport/transport.js';
import { FakeConnection } from '../../../../support/engine/fake-connection.js';
import { streamUpstream } from '../../../../support/engine/stream-fixture.js';
import { StreamServices } from '../../../../support/engine/stream-services.js';

const ENDPOINT = { address: '127.0.0.1', port: 1 };
const KEY = 'Service/ns/a/80/relay';
const REFUSED: TransportError = { code: 'ECONNREFUSED', message: 'connection refused' };
const EXHAUSTED: TransportError = { code: 'EMFILE', message: 'too many open files' };

function recorderOf({ observer }: StreamServices): ConnectionRecorder {
  const origin = { listener: 'tcp/x:1', client: ENDPOINT.address, local: ENDPOINT, serverName: '' };
  return new ConnectionRecorder(observer, { protocol: 'TCP', ...origin }, undefined);
}

describe('an endpoint that could not be reached', () => {
  let state: EndpointState;
  let report: EndpointReport;

  beforeEach(() => {
    state = new EndpointState(new EndpointTable(EndpointTable.allocate(1, 1), 0), 0);
    report = new EndpointReport(state, undefined, () => undefined);
  });

  function failRequest(kind: UpstreamFailure['kind'], isLocal = false): void {
    let handler: UpstreamHandler | undefined;
    const stream = { reused: false, endpoint: ENDPOINT } as UpstreamStream;
    const connector = {
      endpoint: ENDPOINT,
      open: (_request: unknown, hearer: UpstreamHandler) => {
        handler = hearer;
        return stream;
      },
      retire: () => undefined,
      close: () => undefined,
    };
    const wheel = new TimerWheel();
    const attempt = new Attempt(connector, wheel, true);
    const sender = {
      onUpstreamFailure: (failure: UpstreamFailure) =>
        void attempt.failed({ failure, reused: false, method: 'GET' }),
    } as UpstreamHandler;
    new WatchedConnector(connector, report, wheel).open({ attempt } as OutboundRequest, sender);
    handler?.onUpstreamFailure({ kind, isLocal, detail: '' });
  }

  function endpointOf(services: StreamServices): StreamEndpoint {
    services.upstreams.apply([streamUpstream(KEY, [1])], new Map());
    const endpoint = services.upstreams.get(KEY)?.choose(undefined, undefined, ENDPOINT);
    if (!endpoint || !('add' in endpoint)) throw new Error('there is one');
    endpoint.report = report;
    return endpoint;
  }

  function failRelay(error: TransportError): void {
    const services = new StreamServices();
    endpointOf(services).reachability.succeeded();
    const connect: Transport['connect'] = (_options, handler) => {
      const connection = new FakeConnection();
      connection.handler = handler;
      queueMicrotask(() => {
        handler.onClose(error);
      });
      return connection;
    };
    const transport = {
      name: 'net',
      listen: services.transport.listen.bind(services.transport),
      connect,
    } as const;
    const upstream = services.upstreams.get(KEY);
    const ends = { source: ENDPOINT, destination: ENDPOINT };
    const init = { recorder: recorderOf(services), idleMs: 0, upstream, onOver: () => undefined };
    const relay = new Relay(Object.assign(services, { transport }), init, new FakeConnection(), {
      ends,
      received: Buffer.alloc(0),
    });
    relay.start();
  }

  function failSession(error: TransportError): void {
    const services = new StreamServices();
    const session = new DatagramSession({
      upstream: KEY,
      endpoint: endpointOf(services),
      destination: new StreamDestination({ type: 'stream', backends: [] }),
      recorder: recorderOf(services),
      idleMs: 1_000,
      transport: services.transport,
      wheel: services.wheel,
      onReply: () => undefined,
      onOver: () => undefined,
    });
    session.onFault(error);
  }

  it('is blamed for a truncated response, unless the gateway closed the connection to free a descriptor', () => {
    const before = state.lastError;
    failRequest(SHED.kind, SHED.isLocal);
    expect(state.lastError).to.equal(before);
    failRequest(SHED.kind);
    expect(state.lastError).to.equal('invalid response').and.not.to.equal(before);
  });

  for (const [who, refused, exhausted] of [
    [
      'a request',
      () => {
        failRequest('connect');
      },
      () => {
        failRequest('exhausted');
      },
    ],
    [
      'a relay',
      () => {
        failRelay(REFUSED);
      },
      () => {
        failRelay(EXHAUSTED);
        failRelay({ code: 'EADDRNOTAVAIL', message: 'address not available' });
      },
    ],
    [
      'a session of datagrams',
      () => {
        failSession(REFUSED);
      },
      () => {
        failSession(EXHAUSTED);
      },
    ],
  ] as const) {
    it(`is blamed by ${who} for a refusal, not when the gateway has no socket left`, async () => {
      const before = state.lastError;
      exhausted();
      await new Promise(setImmediate);
      expect(state.lastError).to.equal(before);
      refused();
      await new Promise(setImmediate);
      expect(state.lastError).to.equal('connection failed').and.not.to.equal(before);
    });
  }
});
