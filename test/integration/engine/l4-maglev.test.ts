import { createSocket } from 'node:dgram';
import { connect } from 'node:net';

import { expect } from 'chai';

import type { Listener } from '../../../src/shared/ir/listener.js';
import type { Upstream } from '../../../src/shared/ir/upstream.js';
import { freePort } from '../../support/free-port.js';
import {
  streamListener,
  streamServer,
  streamSuite,
  streamUpstream,
} from '../../support/engine/stream-fixture.js';
import { StreamOrigin } from '../../support/engine/stream-peer.js';
import { UdpPeer } from '../../support/engine/udp-peer.js';
import { once } from '../../support/until.js';
import { needLoopbackRange } from '../../support/loopback.js';

const NAMES = ['a', 'b', 'c', 'd', 'e'] as const;
/** All of the loopback network are this machine's. */
const CLIENTS = Array.from({ length: 200 }, (_, index) => `127.1.0.${String(index + 1)}`);

/** What a protocol needs for the same queries: which endpoint serves a client of this address? */
const PROTOCOLS = {
  tcp: {
    start: async (name: string) => {
      const origin = await StreamOrigin.start(({ socket }) => socket.end(name));
      return { port: origin.port, stop: () => origin.stop() };
    },
    endpointFor: async (localAddress: string, port: number): Promise<string> => {
      const socket = connect({ host: '127.0.0.1', port, localAddress });
      const [name] = (await once(socket, 'data')) as [Buffer];
      socket.destroy();
      return name.toString();
    },
  },
  udp: {
    start: async (name: string) => {
      const origin = await UdpPeer.responding(() => Buffer.from(name));
      return { port: origin.port, stop: () => origin.close() };
    },
    endpointFor: async (localAddress: string, port: number): Promise<string> => {
      const socket = createSocket('udp4');
      socket.bind(0, localAddress);
      await once(socket, 'listening');
      socket.send('who?', port, '127.0.0.1');
      const [name] = (await once(socket, 'message')) as [Buffer];
      socket.close();
      return name.toString();
    },
  },
};

streamSuite('Balancing by client', ({ fixture, cleanUp }) => {
  const keyOf = (name: string): string => `Service/ns/${name}/80/relay`;

  for (const [protocol, { start, endpointFor }] of Object.entries(PROTOCOLS)) {
    let listener: Listener;
    let ports: Readonly<Record<string, number>>;

    const prepare = async (): Promise<void> => {
      listener = streamListener({ protocol: protocol as 'tcp' | 'udp', port: await freePort(), servers: [] });
      const started = await Promise.all(NAMES.map(async (name) => [name, await start(name)] as const));
      for (const [, { stop }] of started) cleanUp(stop);
      ports = Object.fromEntries(started.map(([name, { port }]) => [name, port]));
    };

    const homes = async (): Promise<readonly string[]> => {
      const found: string[] = [];
      for (const client of CLIENTS) found.push(await endpointFor(client, listener.port));
      return found;
    };

    const expectOthersToStay = (before: readonly string[], after: readonly string[], gone: string): void => {
      expect(after).not.to.include(gone);
      const others = before.flatMap((name, index) => (name === gone ? [] : [index]));
      const moved = others.filter((index) => after[index] !== before[index]);
      expect(moved.length).to.be.at.most(0.02 * others.length);
    };

    it(`keeps ${protocol} clients at their endpoint when another goes, and has them back with it`, async function () {
      needLoopbackRange(this);
      await prepare();
      const serve = (names: readonly string[]): Promise<void> => {
        const endpoints = names.map((name) => ports[name] ?? 0);
        const upstream = streamUpstream(keyOf('all'), endpoints, { balancing: { method: 'hrw' } });
        return fixture().serve({
          listeners: [{ ...listener, servers: [streamServer([upstream.key])] }],
          upstreams: [upstream],
        });
      };
      await serve(NAMES);
      const before = await homes();
      expect(new Set(before)).to.have.all.keys(...NAMES);
      await serve(NAMES.filter((name) => name !== 'c'));
      expectOthersToStay(before, await homes(), 'c');
      await serve(NAMES);
      expect(await homes()).to.deep.equal(before);
    });

    it(`keeps ${protocol} clients at their backend of several, and gives each the share of its weight`, async function () {
      needLoopbackRange(this);
      await prepare();
      const upstreams = NAMES.map((name): Upstream => streamUpstream(keyOf(name), [ports[name] ?? 0]));
      const serve = (weights: Readonly<Record<string, number>>): Promise<void> => {
        const backends = NAMES.map((name) => ({ upstream: keyOf(name), weight: weights[name] ?? 1 }));
        const server = streamServer(backends);
        const application = { ...server.application, isByClient: true };
        return fixture().serve({
          listeners: [{ ...listener, servers: [{ ...server, application }] }],
          upstreams,
        });
      };
      await serve({ a: 6 });
      const before = await homes();
      expect(before.filter((name) => name === 'a').length).to.be.within(90, 150);
      await serve({ a: 6, b: 0 });
      expectOthersToStay(before, await homes(), 'b');
    });
  }
});
