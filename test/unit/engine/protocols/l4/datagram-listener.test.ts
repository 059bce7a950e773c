import { expect } from 'chai';

import { DatagramListener } from '../../../../../src/engine/protocols/l4/datagram-listener.js';
import { StreamDestination } from '../../../../../src/engine/protocols/l4/stream-destination.js';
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
  const peers: UdpPeer[] = [];

  beforeEach(async () => {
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
      upstreams: services.upstreams,
      runtime: () => ({ listener: { settings }, stream }),
      reusePort: false,
      onFault: (_listener, error) => services.faults.push(error),
    });
  });

  afterEach(async () => {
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
    expect(services.closed).to.equal(1);
    await sendRequest(one);
    expect(services.opened).to.equal(2);
  });

  it('ends a quiet session when there are too many', async () => {
    const [a, b, c, d] = [await client(), await client(), await client(), await client()];
    for (const peer of [a, b, c, a, d]) await sendRequest(peer);
    expect([services.opened, services.closed]).to.deep.equal([4, 1]);
    await sendRequest(a);
    expect(sessions()).to.equal(4);
    await sendRequest(b);
    expect([services.opened, services.closed]).to.deep.equal([5, 2]);
  });

  it('ends a session when there are too many and none is quiet', async () => {
    settings = { ...settings, udpSessionsLimit: 80 };
    const busy = await Promise.all(Array.from({ length: 80 }, client));
    for (const peer of [...busy, ...busy]) await sendRequest(peer);
    expect([services.opened, services.closed]).to.deep.equal([80, 0]);
    await sendRequest(await client());
    expect([services.opened, services.closed]).to.deep.equal([81, 1]);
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
    await until(() => services.closed === 1);
    services.upstreams.apply([streamUpstream(KEY, [origin.port])], new Map());
    await sendRequest(one);
  });

  it('rejects with the code of the system when the port is taken', async () => {
    const taken = streamListener({ protocol: 'udp', port, servers: [] });
    const error: unknown = await DatagramListener.open(taken, {
      transport: services.transport,
      wheel: services.wheel,
      counts: services.counts,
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
    expect(services.closed).to.equal(1);
    await sendRequest(one);
    expect(one.datagrams.at(-1)!.bytes.toString()).to.equal('other');
  });
});
