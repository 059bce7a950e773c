import type { Socket } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';

import { expect } from 'chai';
import * as counter from '../../../src/shared/telemetry/engine-counters.js';
import type { FixtureOptions } from '../../support/engine/http1-fixture.js';
import { fixtureSuite } from '../../support/engine/fixture-suite.js';
import type { OriginConnection } from '../../support/engine/raw-origin.js';
import { until } from '../../support/until.js';

const UPGRADE =
  'GET /ws HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: k\r\n\r\n';
const SWITCH =
  'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: s\r\n\r\n';
const LARGE = 3_000_000;

/** Bytes of which every run is recognised. */
function pattern(length: number, seed: number): Buffer {
  const bytes = Buffer.alloc(length);
  for (let i = 0; i < length; i++) bytes[i] = (i * 31 + (i >> 8) * seed) & 0xff;
  return bytes;
}

/** Resolves when nothing more leaves the socket: at once when all has left, else when two looks are alike. */
async function untilStalled(socket: Socket): Promise<void> {
  for (let before = -1; before !== socket.writableLength;) {
    before = socket.writableLength;
    await wait(50);
  }
}

fixtureSuite('HTTP/1.1 tunnels', ({ start, startFixture }) => {
  /** A tunnel that is open; `early` comes in one write with the 101. */
  async function openTunnel(options: Omit<FixtureOptions, 'transport'> = {}, early = '') {
    const fixture = await startFixture(options);
    const origin = await start((connection) => {
      connection.onRequest(() => {
        connection.send(SWITCH + early);
      });
    });
    fixture.route('/', [origin.port]);
    const client = await fixture.client();
    client.send(UPGRADE);
    await client.response();
    return { fixture, client, backend: origin.connections[0]! };
  }

  /** What the backend has received behind the head. */
  function tunnelled(backend: OriginConnection): string {
    return backend.received.slice(backend.received.indexOf('\r\n\r\n') + 4);
  }

  async function isEmpty(fixture: Awaited<ReturnType<typeof startFixture>>): Promise<void> {
    await until(() => fixture.server.size === 0);
    await until(() => fixture.counters[counter.UPSTREAM_CONNECTIONS_ACTIVE] === 0);
    expect(fixture.counters[counter.TUNNELS_ACTIVE]).to.equal(0);
  }

  it('counts every byte of both directions', async () => {
    const { fixture, client, backend } = await openTunnel({}, 'early');
    await client.until(() => client.text === 'early');
    for (let i = 1; i <= 5; i++) {
      client.send('ping!');
      await until(() => tunnelled(backend).length === i * 5);
      backend.send('pong');
      await client.until(() => client.text.length === 5 + i * 4);
    }
    client.socket.end();
    await until(() => backend.closed);
    backend.send('last');
    backend.socket.end();
    await client.closed();
    expect(client.text).to.equal(`early${'pong'.repeat(5)}last`);
    await isEmpty(fixture);
    expect(fixture.records).to.deep.equal([
      {
        path: '/ws',
        status: 101,
        termination: 'complete',
        detail: '',
        attempts: 1,
        requestBytes: 25,
        responseBytes: 29,
      },
    ]);
  });

  it('the backend ends first: what the client sends is still relayed', async () => {
    const { fixture, client, backend } = await openTunnel();
    backend.socket.end('bye');
    await client.closed();
    expect(client.text).to.equal('bye');
    client.send('still here');
    await until(() => tunnelled(backend) === 'still here');
    client.socket.end();
    await isEmpty(fixture);
    expect(fixture.records[0]).to.include({ termination: 'complete', requestBytes: 10, responseBytes: 3 });
  });

  it('a client that does not read stops the backend, and the other direction goes on [extended]', async () => {
    const { fixture, client, backend } = await openTunnel();
    client.socket.pause();
    // More than all buffers of the system hold.
    const sent = pattern(8 * LARGE, 7);
    backend.socket.write(sent);
    await until(() => backend.socket.bytesWritten > 0 && backend.socket.writableLength > 0);
    await untilStalled(backend.socket);
    expect(backend.socket.writableLength).to.be.greaterThan(0);
    client.send('up');
    await until(() => tunnelled(backend) === 'up');
    client.socket.resume();
    await client.until(() => client.received.length === sent.length);
    expect(client.received.equals(sent)).to.equal(true);
    client.send('again');
    await until(() => tunnelled(backend) === 'upagain');
    client.socket.resetAndDestroy();
    await isEmpty(fixture);
    expect(fixture.records[0]).to.include({ requestBytes: 7, responseBytes: sent.length });
  }).timeout(60_000);

  it('a backend that does not read stops the client', async () => {
    const { fixture, client, backend } = await openTunnel();
    backend.socket.pause();
    const sent = pattern(8 * LARGE, 11);
    client.send(sent);
    await untilStalled(client.socket);
    expect(client.socket.writableLength).to.be.greaterThan(0);
    backend.send('down');
    await client.until(() => client.text === 'down');
    let received = 0;
    const parts: Buffer[] = [];
    backend.socket.removeAllListeners('data').on('data', (bytes: Buffer) => {
      received += bytes.length;
      parts.push(bytes);
    });
    backend.socket.resume();
    await until(() => received === sent.length);
    expect(Buffer.concat(parts).equals(sent)).to.equal(true);
    client.socket.resetAndDestroy();
    await isEmpty(fixture);
    expect(fixture.records[0]).to.include({ requestBytes: sent.length, responseBytes: 4 });
  }).timeout(60_000);

  it('much that comes with the 101 is in front of what follows', async () => {
    const early = pattern(LARGE, 3).toString('latin1');
    const { fixture, client, backend } = await openTunnel({}, early);
    client.send('hello');
    await until(() => tunnelled(backend) === 'hello');
    backend.send('!');
    await client.until(() => client.received.length === LARGE + 1);
    expect(client.text === `${early}!`).to.equal(true);
    client.socket.resetAndDestroy();
    await isEmpty(fixture);
    expect(fixture.records[0]).to.include({ requestBytes: 5, responseBytes: LARGE + 1 });
  });

  it('is cut when the client takes nothing for too long', async () => {
    const { fixture, client, backend } = await openTunnel({ timeouts: { writeMs: 100 } });
    client.socket.pause();
    backend.socket.write(pattern(8 * LARGE, 5));
    await until(() => backend.closed);
    await isEmpty(fixture);
    expect(fixture.records[0]).to.include({
      termination: 'client',
      detail: 'the peer accepted no byte for 60 s',
    });
    client.destroy();
  }).timeout(60_000);

  it('goes on while the server drains, and ends with it', async () => {
    const { fixture, client, backend } = await openTunnel();
    fixture.server.drain();
    client.send('one');
    await until(() => tunnelled(backend) === 'one');
    backend.send('two');
    await client.until(() => client.text === 'two');
    fixture.server.close();
    await client.closed();
    await until(() => backend.closed);
    await isEmpty(fixture);
  });

  it('passes a reset by the backend on as a reset', async () => {
    const { client, backend } = await openTunnel();
    backend.socket.resetAndDestroy();
    await until(() => client.ended);
    expect(client.error).to.equal('ECONNRESET');
  });

  it('resets an HTTP/1.0 client whose body is cut by a shutdown', async () => {
    const fixture = await startFixture({});
    const origin = await start((connection) => {
      connection.onRequest(() => {
        connection.send('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\npart\r\n');
      });
    });
    fixture.route('/', [origin.port]);
    const client = await fixture.client();
    client.send('GET / HTTP/1.0\r\nHost: a\r\n\r\n');
    await client.until(() => client.text.endsWith('part'));
    fixture.server.close();
    await until(() => client.ended);
    expect(client.error).to.equal('ECONNRESET');
  });

  it('a backend that breaks off is seen by the client', async () => {
    const { fixture, client, backend } = await openTunnel();
    backend.send('x');
    await client.until(() => client.text === 'x');
    backend.socket.resetAndDestroy();
    await client.closed();
    await isEmpty(fixture);
    expect(fixture.records[0]).to.include({ termination: 'upstream', responseBytes: 1 });
  });
});
