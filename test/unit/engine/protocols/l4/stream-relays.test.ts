import { expect } from 'chai';

import { StreamDestination } from '../../../../../src/engine/protocols/l4/stream-destination.js';
import { StreamRelays } from '../../../../../src/engine/protocols/l4/stream-relays.js';
import { DEFAULT_LISTENER_SETTINGS, type ListenerSettings } from '../../../../../src/shared/ir/listener.js';
import type { Acceptor, Connection } from '../../../../../src/engine/transport/transport.js';
import { streamUpstream } from '../../../../support/engine/stream-fixture.js';
import { echo, StreamOrigin, StreamPeer } from '../../../../support/engine/stream-peer.js';
import { StreamServices } from '../../../../support/engine/stream-services.js';
import { reportedCauses } from '../../../../support/reported-causes.js';
import { until } from '../../../../support/until.js';

const KEY = 'Service/ns/a/80/relay';

describe('StreamRelays', () => {
  let settings: ListenerSettings;
  let services: StreamServices;
  let relays: StreamRelays;
  let acceptor: Acceptor;
  let origin: StreamOrigin;
  let client: StreamPeer;
  /** The latest connection of a client. */
  let accepted: Connection;
  const causes = reportedCauses();

  beforeEach(async () => {
    settings = DEFAULT_LISTENER_SETTINGS;
    services = new StreamServices();
    relays = new StreamRelays(services);
    origin = await StreamOrigin.start(echo('hi'));
    services.upstreams.apply([streamUpstream(KEY, [origin.port])], new Map());
    const destination = new StreamDestination({
      type: 'stream',
      backends: [{ weight: 1, upstream: KEY, filters: [] }],
    });
    acceptor = await services.transport.listen({
      address: '127.0.0.1',
      port: 0,
      backlog: 16,
      reusePort: false,
      accept: (connection) => {
        accepted = connection;
        relays.relay(connection, { key: 'tcp/x:1', settings }, destination, {
          ends: {
            source: { address: '127.0.0.1', port: 1 },
            destination: { address: '127.0.0.1', port: 2 },
          },
          received: Buffer.alloc(0),
        });
      },
    });
    client = StreamPeer.connect(acceptor.port);
    await client.receives('hi');
  });

  afterEach(async () => {
    relays.close();
    client.socket.destroy();
    await acceptor.close();
    await origin.stop();
    expect(services.faults).to.deep.equal([]);
  });

  async function responses(peer = client): Promise<void> {
    const { text } = peer;
    peer.socket.write('?');
    await peer.receives(`${text}?`);
  }

  it('ends a relay that carries nothing for too long, and no other', async () => {
    settings = { ...DEFAULT_LISTENER_SETTINGS, streamIdleTimeoutMs: 200_000 };
    const limited = StreamPeer.connect(acceptor.port);
    await limited.receives('hi');
    for (let i = 0; i < 4; i++) {
      services.pass(190_000);
      await responses(limited);
    }
    services.pass(260_000);
    await until(() => limited.closed);
    expect(relays.size).to.equal(1);
    expect(causes).to.deep.equal(['tcp-idle-timeout']);
  });

  it('does not call a relay idle while a slow client reads what the kernel holds', async () => {
    settings = { ...DEFAULT_LISTENER_SETTINGS, streamIdleTimeoutMs: 60_000 };
    const slow = StreamPeer.connect(acceptor.port);
    await slow.receives('hi');
    accepted.progress = () => ({ stalledMs: 5_000, quietMs: 5_000 });
    services.pass(300_000);
    await responses(slow);
    slow.socket.destroy();
  });

  for (const [cause, arrange] of [
    [
      'tcp-no-backend',
      () => {
        services.upstreams.apply([streamUpstream(KEY, [])], new Map());
      },
    ],
    [
      'tcp-connect-failed',
      () => {
        services.upstreams.apply([streamUpstream(KEY, [1])], new Map());
      },
    ],
    [
      'open-files-share',
      () => (relays.throttle = (namespace) => (namespace === 'ns' ? 'open-files' : undefined)),
    ],
    ['memory-limit', () => (relays.throttle = () => 'memory')],
  ] as const) {
    it(`resets a new connection with the cause ${cause}`, async () => {
      arrange();
      const refused = StreamPeer.connect(acceptor.port);
      await until(() => refused.closed);
      expect(causes).to.deep.equal([cause]);
    });
  }

  it('reports a peer that TCP has given up', async () => {
    accepted.fail?.({ code: 'ETIMEDOUT', message: '' });
    await until(() => relays.size === 0);
    expect(causes).to.deep.equal(['peer-unreachable']);
  });

  it('ends a relay a minute after its endpoint was removed', async () => {
    services.upstreams.apply([streamUpstream(KEY, [])], new Map());
    services.pass(59_000);
    await responses();
    services.pass(2_000);
    await until(() => client.closed);
    expect(client.error?.code).to.equal('ECONNRESET');
    await until(() => relays.size === 0);
    expect(services.closed).to.equal(1);
    expect(causes).to.deep.equal(['tcp-endpoint-removed']);
  });

  it('keeps a relay when the settings of its backend change, until the endpoint is removed', async () => {
    services.upstreams.apply([streamUpstream(`${KEY}~1`, [origin.port])], new Map());
    services.pass(600_000);
    await responses();
    services.upstreams.apply([streamUpstream(`${KEY}~1`, [])], new Map());
    services.pass(61_000);
    await until(() => client.closed);
    expect(causes).to.deep.equal(['tcp-endpoint-removed']);
  });

  it('an endpoint that comes back keeps its relays', async () => {
    services.upstreams.apply([streamUpstream(KEY, [])], new Map());
    services.pass(30_000);
    services.upstreams.apply([streamUpstream(KEY, [origin.port])], new Map());
    services.pass(120_000);
    await responses();
  });

  describe('to an endpoint that is not ready', () => {
    const list = (...unreadyAddresses: string[]): void => {
      services.upstreams.apply([streamUpstream(KEY, [], { unreadyAddresses })], new Map());
    };

    it('keeps a relay until a minute after the address has left, and opens no new one', async () => {
      list('127.0.0.1');
      const refused = StreamPeer.connect(acceptor.port);
      await until(() => refused.closed);
      services.pass(600_000);
      list('127.0.0.2');
      services.pass(59_000);
      await responses();
      services.pass(11_000);
      await until(() => client.closed);
      expect(causes).to.deep.equal(['tcp-no-backend', 'tcp-endpoint-removed']);
    });

    it('ends a relay whose route is removed', async () => {
      list('127.0.0.1');
      services.upstreams.apply([], new Map());
      services.pass(70_000);
      await until(() => client.closed);
      expect(causes).to.deep.equal(['tcp-endpoint-removed']);
    });

    it('ends a relay whose backend acknowledges nothing, but not one whose backend only pauses', async () => {
      const connect = services.transport.connect.bind(services.transport);
      let isAlive = true;
      services.transport.connect = (...target) =>
        Object.assign(connect(...target), {
          probePeer: () => isAlive,
          progress: () => ({ stalledMs: 90_000, quietMs: 0 }),
        });
      const stalled = StreamPeer.connect(acceptor.port);
      await stalled.receives('hi');
      list('127.0.0.1');
      services.pass(90_000);
      await responses(stalled);
      isAlive = false;
      services.pass(5_000);
      await until(() => stalled.closed);
      expect(causes).to.deep.equal(['peer-unreachable']);
    });
  });

  describe('to an ExternalName Service', () => {
    const resolveTo = (ports: readonly number[], externalName = 'db.example.test'): void => {
      services.upstreams.apply([streamUpstream(KEY, ports, { externalName })], new Map());
    };

    beforeEach(() => {
      resolveTo([origin.port]);
    });

    it('keeps a relay through every change of the DNS response', async () => {
      for (const ports of [[1], [], [origin.port], [origin.port, 1], [1]]) {
        resolveTo(ports);
        services.pass(120_000);
        await responses();
      }
    });

    for (const [change, apply] of [
      [
        'gets another name',
        () => {
          resolveTo([1], 'other.example.test');
        },
      ],
      [
        'gets another type',
        () => {
          services.upstreams.apply([streamUpstream(KEY, [1])], new Map());
        },
      ],
      [
        'is no longer used',
        () => {
          services.upstreams.apply([], new Map());
        },
      ],
    ] as const)
      it(`ends a relay to a former address a minute after the Service ${change}`, async () => {
        resolveTo([1]);
        apply();
        services.pass(61_000);
        await until(() => client.closed);
      });
  });

  it('has no idle timeout', async () => {
    services.pass(24 * 3_600_000);
    await responses();
  });

  it('an upstream that is gone lets its relays go on for a minute', async () => {
    services.upstreams.apply([], new Map());
    await responses();
    services.pass(61_000);
    await until(() => client.closed);
  });

  it('ends everything at once when it is closed', async () => {
    expect(relays.size).to.equal(1);
    relays.close();
    await until(() => client.closed && relays.size === 0);
    expect(causes).to.deep.equal(['shutdown-timeout']);
  });
});
