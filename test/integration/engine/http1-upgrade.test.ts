import { expect } from 'chai';
import * as counter from '../../../src/shared/telemetry/engine-counters.js';
import { modifierOperations } from '../../../src/engine/pipeline/filters/header-operations.js';
import { compileUrlRewrite } from '../../../src/engine/pipeline/filters/compile-filters.js';
import { fixtureSuite } from '../../support/engine/fixture-suite.js';
import { ok, type OriginScript } from '../../support/engine/raw-origin.js';
import { until } from '../../support/until.js';

fixtureSuite('HTTP/1.1 upgrades', ({ start, startFixture }) => {
  describe('upgrades', () => {
    const UPGRADE =
      'GET /ws HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: k\r\n\r\n';
    const SWITCH =
      'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: s\r\n\r\n';

    async function tunnel(script: OriginScript, options: Parameters<typeof startFixture>[0] = {}) {
      const fixture = await startFixture(options);
      const origin = await start(script);
      fixture.route('/', [origin.port], { requestMs: 10_000, backendRequestMs: 10_000, awaitHeadMs: 10_000 });
      return { fixture, origin, client: await fixture.client() };
    }

    it('keeps early bytes in both directions, and no timeout cuts it', async () => {
      const { fixture, origin, client } = await tunnel((connection) => {
        connection.onRequest(() => {
          connection.send(SWITCH + 'early server');
        });
      });
      client.send(UPGRADE + 'early client');
      const response = await client.response();
      expect(response.status).to.equal(101);
      expect(response.field('sec-websocket-accept')).to.equal('s');
      expect(response.field('connection')).to.equal('upgrade');
      expect(response.field('upgrade')).to.equal('websocket');
      await client.until(() => client.text === 'early server');
      await until(() => origin.received.endsWith('\r\n\r\nearly client'));
      expect(origin.received).to.match(/connection: upgrade\r\nupgrade: websocket\r\n/);
      fixture.skip(60_000);
      client.send('late client');
      await until(() => origin.received.endsWith('late client'));
      origin.connections[0]!.send('late server');
      await client.until(() => client.text.endsWith('late server'));
      expect(fixture.counters[counter.TUNNELS_ACTIVE]).to.equal(1);
      origin.connections[0]!.socket.end();
      await client.closed();
      client.socket.end('bye');
      await until(() => fixture.records.length === 1);
      await until(() => origin.received.endsWith('bye'));
      expect(fixture.records[0]).to.include({ status: 101, termination: 'complete' });
      await until(() => fixture.server.size === 0);
      expect(fixture.counters[counter.TUNNELS_ACTIVE]).to.equal(0);
      expect(fixture.counters[counter.UPSTREAM_CONNECTIONS_ACTIVE]).to.equal(0);
    });

    it('carries much, both ways at once', async () => {
      const { client, origin } = await tunnel((connection) => {
        connection.onRequest(() => {
          connection.send(SWITCH);
          connection.socket.on('data', (bytes: Buffer) => connection.socket.write(bytes));
        });
      });
      client.send(UPGRADE);
      await client.response();
      const sent = Buffer.alloc(4_000_000);
      for (let i = 0; i < sent.length; i++) sent[i] = (i * 31) & 0xff;
      client.send(sent);
      await client.until(() => client.received.length >= sent.length);
      expect(client.received.equals(sent)).to.equal(true);
      expect(origin.connections.length).to.equal(1);
      client.destroy();
    });

    it('ends when nothing is sent for as long as the listener allows [extended]', async () => {
      const settings = { streamIdleTimeoutMs: 20_000 };
      const script: OriginScript = (connection) => {
        connection.onRequest(() => {
          connection.send(SWITCH);
        });
      };
      const { client, origin, fixture } = await tunnel(script, { settings });
      client.send(UPGRADE);
      await client.response();
      fixture.skip(15_000);
      client.send('alive');
      await until(() => origin.received.endsWith('alive'));
      fixture.skip(15_000);
      expect(origin.connections[0]!.closed).to.equal(false);
      fixture.skip(15_000);
      await client.closed();
      await until(() => origin.connections[0]!.closed);
      expect(fixture.records[0]).to.include({
        termination: 'timeout',
        detail: 'the stream idle timeout expired',
      });
    });

    it('a client that vanishes ends the tunnel at the backend', async () => {
      const { client, origin, fixture } = await tunnel((connection) => {
        connection.onRequest(() => {
          connection.send(SWITCH);
        });
      });
      client.send(UPGRADE);
      await client.response();
      client.socket.resetAndDestroy();
      await until(() => origin.connections[0]!.closed);
      expect(fixture.records[0]?.termination).to.equal('client');
      expect(fixture.counters[counter.TUNNELS_ACTIVE]).to.equal(0);
    });

    it('goes through the filters of its rule, and the response with its key', async () => {
      const fixture = await startFixture();
      const origin = await start((connection) => {
        connection.onRequest(() => {
          connection.send(SWITCH);
        });
      });
      const rewrite = compileUrlRewrite({
        type: 'rewrite',
        hostname: 'b.test',
        path: { type: 'full', value: '/chat' },
      });
      const responseStep = modifierOperations({
        type: 'response-headers',
        set: [{ name: 'x-room', value: '1' }],
        add: [],
        remove: ['connection'],
      });
      fixture.route('/', [origin.port], { requestSteps: [rewrite], responseSteps: [responseStep] });
      const client = await fixture.client();
      client.send(UPGRADE);
      const response = await client.response();
      expect(response.status).to.equal(101);
      expect(
        ['x-room', 'sec-websocket-accept', 'connection', 'upgrade'].map((name) => response.field(name)),
      ).to.deep.equal(['1', 's', 'upgrade', 'websocket']);
      expect(origin.received).to.match(/^GET \/chat HTTP\/1\.1\r\n/);
      expect(origin.received).to.match(/host: b\.test\r\n/i);
      client.destroy();
    });

    it('a response other than 101 is an ordinary response', async () => {
      const { client, origin } = await tunnel((connection) => {
        connection.onRequest((head) => {
          connection.send(
            head.includes('/ws') ? 'HTTP/1.1 403 No\r\nContent-Length: 2\r\n\r\nno' : ok('next'),
          );
        });
      });
      client.send(UPGRADE);
      const response = await client.response();
      expect(response.status).to.equal(403);
      expect(response.body).to.equal('no');
      expect((await client.get('/next')).body).to.equal('next');
      expect(origin.connections.length).to.equal(1);
      client.destroy();
    });

    it('an upgrade to h2c is not forwarded', async () => {
      const { client, origin } = await tunnel((connection) => {
        connection.onRequest(() => {
          connection.send(ok('plain'));
        });
      });
      client.send(
        'GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: x\r\n\r\n',
      );
      expect((await client.response()).body).to.equal('plain');
      expect(origin.received).not.to.match(/upgrade|http2/i);
      client.destroy();
    });
  });

  it('hands HTTP/2 by prior knowledge over', async () => {
    const taken: string[] = [];
    const fixture = await startFixture({
      http2: (transport, _context, received) => {
        taken.push(received.toString('latin1'));
        transport.destroy();
      },
    });
    const client = await fixture.client();
    client.send('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\nrest');
    await client.closed();
    expect(taken).to.deep.equal(['PRI * HTTP/2.0\r\n\r\nSM\r\n\r\nrest']);
    expect(fixture.server.size).to.equal(0);
  });

  it('gRPC requests get gRPC errors', async () => {
    const fixture = await startFixture();
    const client = await fixture.client();
    const { status, head } = await client.get('/none', 'a', 'Content-Type: application/grpc+proto\r\n');
    expect(status).to.equal(200);
    expect(head).to.contain('grpc-status: 12\r\n');
    client.destroy();
  });
});
