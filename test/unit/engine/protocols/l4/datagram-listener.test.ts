import { expect } from 'chai';

import { DatagramListener } from '../../../../../src/engine/protocols/l4/datagram-listener.js';
import { StreamDestination } from '../../../../../src/engine/protocols/l4/stream-destination.js';
import { watchCauses } from '../../../../../src/shared/causes/report-cause.js';
import { freePort } from '../../../../support/free-port.js';
import { streamListener, streamUpstream } from '../../../../support/engine/stream-fixture.js';
import { StreamServices } from '../../../../support/engine/stream-services.js';
import { UdpPeer } from '../../../../support/engine/udp-peer.js';
import { until } from '../../../../support/until.js';

const KEY = 'Service/ns/a/53/relay/udp';

describe('DatagramListener', () => {
  let services: StreamServices;
  let listener: DatagramListener;
  let origin: UdpPeer;
  let port: number;
  let settings: { udpSessionsLimit: number; udpIdleTimeoutMs: number };
  let causes: string[];
  let stopWatching: () => void;
  const peers: UdpPeer[] = [];

  beforeEach(async () => {
    causes = [];
    stopWatching = watchCauses((cause) => causes.push(cause));
    services = new StreamServices();
    settings = { udpSessionsLimit: 3, udpIdleTimeoutMs: 60_000 };
    port = await freePort();
    origin = await UdpPeer.responding((datagram) => datagram);
    services.upstreams.apply([streamUpstream(KEY, [origin.port])], new Map());
    const stream = new StreamDestination({
      type: 'stream',
      backends: [{ weight: 1, upstream: KEY, filters: [] }],
    });
    listener = await DatagramListener.open(streamListener({ protocol: 'udp', port, servers: [] }), {
      transport: services.transport,
      wheel: services.wheel,
      counts: services.counts,
      observer: services.observer,
      upstreams: services.upstreams,
      runtime: () => ({ listener: { settings }, stream }),
      reusePort: false,
      onFault: (_listener, error) => services.faults.push(error),
    });
  });

  afterEach(async () => {
    stopWatching();
    await listener.close();
    for (const peer of peers.splice(0)) await peer.close();
    await origin.close();
    expect(services.faults).to.deep.equal([]);
    expect(services.opened).to.equal(services.closed);
  });

  async function client(): Promise<UdpPeer> {
    const peer = await UdpPeer.silent();
    peers.push(peer);
    return peer;
  }

  async function sendRequest(peer: UdpPeer): Promise<void> {
    const { length } = peer.datagrams;
    peer.send('?', port);
    await until(() => peer.datagrams.length > length, 1);
  }

  /** Ports that the origin saw, which are the sessions. */
  const sessions = (): number => new Set(origin.datagrams.map(({ from }) => from)).size;

  it('ends a session that was quiet for a minute', async () => {
    const one = await client();
    await sendRequest(one);
    services.pass(40_000);
    await sendRequest(one);
    services.pass(40_000);
    expect(services.closed).to.equal(0);
    services.pass(21_000);
    expect(causes).to.deep.equal(['udp-idle-timeout']);
    await sendRequest(one);
    expect(services.opened).to.equal(2);
  });

  it('ends a quiet session when there are too many', async () => {
    const [a, b, c, d] = [await client(), await client(), await client(), await client()];
    for (const peer of [a, b, c, a, d]) await sendRequest(peer);
    expect([services.opened, services.closed]).to.deep.equal([4, 1]);
    expect(causes).to.deep.equal(['udp-session-recycled']);
    await sendRequest(a);
    expect(sessions()).to.equal(4);
    await sendRequest(b);
    expect([services.opened, services.closed]).to.deep.equal([5, 2]);
  });

  it('drops a new client while all sessions are busy, and admits it once one is quiet', async () => {
    const busy = [await client(), await client(), await client()];
    for (const peer of [...busy, ...busy, ...busy]) await sendRequest(peer);
    const late = await client();
    late.send('?', port);
    await until(() => causes.length > 0);
    expect([services.opened, causes]).to.deep.equal([3, ['udp-sessions-limit']]);
    services.pass(6_000);
    await sendRequest(late);
    expect(causes).to.deep.equal(['udp-sessions-limit', 'udp-session-evicted']);
  });

  it('keeps busy sessions whose datagrams were read after a stall, before the timers caught up', async () => {
    const busy = [await client(), await client(), await client()];
    for (const peer of [...busy, ...busy, ...busy]) await sendRequest(peer);
    services.nowMs += 6_000;
    for (const peer of busy) await sendRequest(peer);
    services.wheel.advance();
    (await client()).send('?', port);
    await until(() => causes.length > 0);
    expect(causes).to.deep.equal(['udp-sessions-limit']);
  });

  it('drops a datagram while the backend has no endpoint', async () => {
    services.upstreams.apply([streamUpstream(KEY, [])], new Map());
    (await client()).send('?', port);
    await until(() => causes.length > 0);
    expect([services.opened, causes]).to.deep.equal([0, ['udp-no-endpoint']]);
  });

  it('ends a session for which the system has no socket', async () => {
    const { transport } = services;
    const create = transport.createDatagramSocket.bind(transport);
    transport.createDatagramSocket = (handler) =>
      Object.assign(create(handler), { connect: () => ({ code: 'EMFILE', message: 'too many open files' }) });
    (await client()).send('?', port);
    await until(() => causes.length > 0);
    transport.createDatagramSocket = create;
    expect(causes).to.deep.equal(['udp-no-socket']);
  });

  it('goes by settings that have changed: more sessions, and shorter ones', async () => {
    settings = { udpSessionsLimit: 4, udpIdleTimeoutMs: 5_000 };
    for (let index = 0; index < 4; index++) await sendRequest(await client());
    expect([services.opened, services.closed]).to.deep.equal([4, 0]);
    settings = { ...settings, udpSessionsLimit: 2 };
    await sendRequest(await client());
    expect([services.opened, services.closed]).to.deep.equal([5, 3]);
    services.pass(6_000);
    expect(services.closed).to.equal(5);
  });

  it('ends a session whose endpoint cannot be sent to', async () => {
    // The system refuses to connect to the address of a broadcast.
    const nowhere = { address: '255.255.255.255', port: 9 };
    services.upstreams.apply([streamUpstream(KEY, [nowhere])], new Map());
    const one = await client();
    one.send('?', port);
    await until(() => causes.includes('udp-endpoint-unreachable'));
    services.upstreams.apply([streamUpstream(KEY, [origin.port])], new Map());
    await sendRequest(one);
  });

  for (const cause of ['udp-no-endpoint', 'udp-endpoint-unreachable'] as const)
    it(`logs ten datagrams a second with ${cause}, and records all`, async () => {
      const ports = cause === 'udp-no-endpoint' ? [] : [await freePort()];
      services.upstreams.apply([streamUpstream(KEY, ports)], new Map());
      const one = await client();
      for (const recorded of [10, 20]) {
        for (let sent = 0; sent < 15; sent++) {
          const { length } = causes;
          one.send('?', port);
          await until(() => causes.length > length, 1);
        }
        const logged = services.records.filter(({ isUnlogged }) => !isUnlogged);
        expect(logged.map((record) => record.cause)).to.deep.equal(Array(recorded).fill(cause));
        services.pass(1_000);
      }
      expect(causes).to.deep.equal(Array(30).fill(cause));
      expect(services.records).to.have.length(30);
    });

  it('rejects with the code of the system when the port is taken', async () => {
    const taken = streamListener({ protocol: 'udp', port, servers: [] });
    const error: unknown = await DatagramListener.open(taken, {
      transport: services.transport,
      wheel: services.wheel,
      counts: services.counts,
      observer: services.observer,
      upstreams: services.upstreams,
      runtime: () => undefined,
      reusePort: false,
      onFault: () => undefined,
    }).catch((thrown: unknown) => thrown);
    expect(error).to.have.property('code', 'EADDRINUSE');
  });

  it('cuts neither end off when an endpoint goes: the next datagram finds another', async () => {
    const one = await client();
    await sendRequest(one);
    const other = await UdpPeer.responding(() => Buffer.from('other'));
    peers.push(other);
    services.upstreams.apply([streamUpstream(KEY, [other.port])], new Map());
    expect(causes).to.deep.equal(['udp-route-changed']);
    await sendRequest(one);
    expect(one.datagrams.at(-1)!.bytes.toString()).to.equal('other');
  });
});
