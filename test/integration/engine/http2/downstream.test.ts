import { expect } from 'chai';
import * as frame from '../../../../src/engine/protocols/http2/frame.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { frameOf, RawPeer, uint32 } from '../../../support/engine/raw-http2.js';
import { describeHttp2 } from '../../../support/engine/http2-server.js';
import { RespondingRunner } from '../../../support/engine/relay-runner.js';
import { until } from '../../../support/until.js';

describeHttp2('HTTP/2 client connection', (server) => {
  it('serves a request whose bytes come one by one', async () => {
    const peer = new RawPeer(server().bench.socket(server().port));
    peer.socket.setNoDelay();
    const bytes = Buffer.concat([
      frameOf(frame.SETTINGS, 0, 0),
      peer.request(1, '/slow', ['x-q', '1'], false),
      frameOf(frame.DATA, frame.FLAG_PADDED, 1, Buffer.from([3, ...Buffer.from('abc'), 0, 0, 0])),
      peer.data(1, 'def'),
    ]);
    for (const byte of bytes) {
      peer.socket.write(Buffer.from([byte]));
      await new Promise(setImmediate);
    }
    expect(await peer.head(1)).to.deep.equal([':status', '200', 'x-a', 'b']);
    expect((await peer.body(1)).toString()).to.equal('hello');
    const [exchange] = server().runner.exchanges;
    expect(Buffer.concat(exchange!.body).toString()).to.equal('abcdef');
    expect(exchange!.head).to.include({
      path: '/slow',
      authority: 'a.test',
      protocol: '2.0',
      method: 'POST',
    });
  });

  it('hands a head and its body, when they come together, on as one', async () => {
    const peer = server().greeted();
    peer.send(peer.request(1, '/', [], false), peer.data(1, 'a', false), peer.data(1, 'b'));
    await peer.body(1);
    expect(server().runner.exchanges[0]!.body.map(String)).to.deep.equal(['ab']);
  });

  it('gives nothing of a stream that was reset to the next one', async () => {
    const peer = server().greeted();
    peer.send(
      peer.request(1, '/lost', [], false),
      peer.data(1, 'lost', false),
      frameOf(frame.RST_STREAM, 0, 1, uint32(frame.CANCEL)),
      peer.request(3, '/kept', [], false),
      peer.data(3, 'kept'),
    );
    await peer.body(3);
    const kept = server().runner.exchanges.find(({ head }) => head.path === '/kept');
    expect(kept?.body.map(String)).to.deep.equal(['kept']);
  });

  it('gives nothing of a connection that failed to the next one', async () => {
    const failing = server().greeted();
    failing.send(
      failing.request(1, '/lost', [], false),
      failing.data(1, 'lost', false),
      frameOf(frame.PUSH_PROMISE, 0, 1, uint32(2)),
    );
    await until(() => failing.closed);
    const peer = server().greeted();
    peer.send(peer.request(1, '/kept', [], false), peer.data(1, 'kept'));
    await peer.body(1);
    const kept = server().runner.exchanges.find(({ head }) => head.path === '/kept');
    expect(kept?.body.map(String)).to.deep.equal(['kept']);
  });

  it('sends trailers after the body, and no DATA for trailers alone', async () => {
    server().response = { ...server().response, trailers: ['x-sum', '5'] };
    const peer = server().greeted();
    peer.send(peer.request(1));
    await peer.body(1);
    expect(peer.frames.filter(({ id }) => id === 1).map(({ type }) => type)).to.deep.equal([
      frame.HEADERS,
      frame.DATA,
      frame.HEADERS,
    ]);
  });

  it('passes request trailers on, without what does not belong there', async () => {
    const peer = server().greeted();
    peer.send(peer.request(1, '/', [], false), peer.data(1, 'x', false));
    peer.send(peer.headers(1, ['x-sum', '1', 'content-length', '9'], true));
    await peer.body(1);
    expect(server().runner.exchanges[0]!.trailers).to.deep.equal(['x-sum', '1']);
  });

  it('joins cookie crumbs, and drops headers that a client may not send', async () => {
    const peer = server().greeted();
    peer.send(
      peer.request(1, '/', [
        'cookie',
        'a=1',
        'x-forwarded-for',
        '6.6.6.6',
        'cookie',
        'b=2',
        'x-trickster-result',
        'hit',
      ]),
    );
    await peer.head(1);
    expect(server().runner.exchanges[0]!.head.fields.toList().toFlat()).to.deep.equal(['cookie', 'a=1; b=2']);
  });

  it('normalises the path as HTTP/1.1 does', async () => {
    const peer = server().greeted();
    peer.send(peer.request(1, '/a/./b/../%2e%2e/c?d=/../e'));
    await peer.head(1);
    expect(server().runner.exchanges[0]!.head.path).to.equal('/c?d=/../e');
  });

  it('takes capitals and underscores in the authority, and Host instead of it', async () => {
    const peer = server().greeted();
    const start = [':method', 'GET', ':scheme', 'http', ':path', '/'];
    peer.send(peer.headers(1, [...start, ':authority', 'My_Host.Test:8080', 'host', 'my_host.test:8080']));
    peer.send(peer.headers(3, [...start, 'host', 'other.test']));
    await peer.body(3);
    expect(server().runner.exchanges.map(({ head }) => head.authority)).to.deep.equal([
      'My_Host.Test:8080',
      'other.test',
    ]);
    expect(server().runner.exchanges[0]!.head.hostname).to.equal('my_host.test');
  });

  it('resets a stream whose body is longer or shorter than promised', async () => {
    const peer = server().greeted();
    const length = ['content-length', '3'];
    peer.send(peer.request(1, '/', length, false), peer.data(1, 'abcd', false));
    peer.send(peer.request(3, '/', length, false), peer.data(3, 'ab'));
    expect(await peer.reset(1)).to.equal(frame.PROTOCOL_ERROR);
    expect(await peer.reset(3)).to.equal(frame.PROTOCOL_ERROR);
  });

  it('respects both windows and goes on when they open', async () => {
    const body = Buffer.alloc(100_000, 'w');
    server().response = { status: 200, body };
    const peer = server().greeted([frame.SETTINGS_INITIAL_WINDOW_SIZE, 10]);
    peer.send(peer.request(1));
    await peer.until(() => peer.of(frame.DATA, 1).length > 0);
    peer.send(frameOf(frame.PING, 0, 0, Buffer.alloc(8)));
    await peer.until(() => peer.of(frame.PING).length > 0);
    expect(sizeOf(peer, 1)).to.equal(10);
    peer.send(frameOf(frame.WINDOW_UPDATE, 0, 1, uint32(200_000)));
    await peer.until(() => sizeOf(peer, 1) >= 65_535);
    peer.send(frameOf(frame.PING, 0, 0, Buffer.alloc(8)));
    await peer.until(() => peer.of(frame.PING).length > 1);
    expect(sizeOf(peer, 1)).to.equal(65_535);
    peer.send(frameOf(frame.WINDOW_UPDATE, 0, 0, uint32(100_000)));
    expect((await peer.body(1)).equals(body)).to.equal(true);
    expect(server().runner.exchanges[0]!.drained).to.equal(1);
  });

  it('gives streams turns when the connection window is small', async () => {
    server().response = { status: 200, body: Buffer.alloc(60_000, 'w') };
    const peer = server().greeted([frame.SETTINGS_INITIAL_WINDOW_SIZE, 100_000]);
    for (const id of [1, 3, 5, 7]) peer.send(peer.request(id));
    await peer.until(() => peer.of(frame.HEADERS).length === 4);
    peer.send(frameOf(frame.WINDOW_UPDATE, 0, 0, uint32(65_536)));
    await peer.until(() => [1, 3, 5, 7].every((id) => sizeOf(peer, id) >= 16_384));
  });

  it('lets a window become negative and waits until it is positive again', async () => {
    server().response = { status: 200, body: Buffer.alloc(200, 'w') };
    const peer = server().greeted([frame.SETTINGS_INITIAL_WINDOW_SIZE, 100]);
    peer.send(peer.request(1));
    await peer.until(() => sizeOf(peer, 1) === 100);
    peer.greet([frame.SETTINGS_INITIAL_WINDOW_SIZE, 0]);
    peer.send(frameOf(frame.WINDOW_UPDATE, 0, 1, uint32(100)), frameOf(frame.PING, 0, 0, Buffer.alloc(8)));
    await peer.until(() => peer.of(frame.PING).length > 0);
    expect(sizeOf(peer, 1)).to.equal(100);
    peer.send(frameOf(frame.WINDOW_UPDATE, 0, 1, uint32(100)));
    expect((await peer.body(1)).length).to.equal(200);
  });

  it('refuses streams beyond its limit and serves the others', async () => {
    const peer = server().greeted();
    for (let id = 1; id <= 101; id += 2) peer.send(peer.request(id, '/', [], false));
    expect(await peer.reset(101)).to.equal(frame.REFUSED_STREAM);
    expect(server().bench.causes).to.deep.equal(['http2-too-many-streams']);
    peer.send(peer.data(1, 'x'));
    expect((await peer.body(1)).toString()).to.equal('hello');
  });

  it('drains in two steps and serves what was on its way', async () => {
    const peer = server().greeted();
    peer.send(peer.request(1, '/', [], false));
    await until(() => server().runner.exchanges.length === 1);
    for (const connection of server().bench.connections) connection.drain();
    await peer.until(() => peer.of(frame.PING).length === 1);
    expect(peer.of(frame.GOAWAY)[0]?.payload.readUInt32BE(0)).to.equal(0x7fff_ffff);
    peer.send(peer.request(3));
    await peer.body(3);
    peer.send(frameOf(frame.PING, frame.FLAG_ACK, 0, peer.of(frame.PING)[0]?.payload));
    await peer.until(() => peer.of(frame.GOAWAY).length === 2);
    expect(peer.of(frame.GOAWAY)[1]?.payload.readUInt32BE(0)).to.equal(3);
    peer.send(peer.request(5));
    expect(await peer.reset(5)).to.equal(frame.REFUSED_STREAM);
    expect(peer.closed).to.equal(false);
    peer.send(peer.data(1, 'x'));
    expect((await peer.body(1)).toString()).to.equal('hello');
    await peer.until(() => peer.closed);
  });

  it('drains a client that does not acknowledge the PING once it is idle', async () => {
    const peer = server().greeted();
    peer.send(peer.request(1));
    await peer.body(1);
    for (const connection of server().bench.connections) connection.drain();
    await peer.until(() => peer.closed);
    expect(await peer.goneAway()).to.equal(frame.NO_ERROR);
  });

  it('closes a connection that is idle', async () => {
    const peer = server().greeted();
    expect(await peer.goneAway()).to.equal(frame.NO_ERROR);
    await peer.until(() => peer.closed);
  });

  it('tells exchanges when the client is gone', async () => {
    const peer = server().greeted();
    peer.send(peer.request(1, '/', [], false));
    await until(() => server().runner.exchanges.length === 1);
    peer.socket.destroy();
    await until(() => server().runner.exchanges[0]!.aborted !== undefined);
  });

  async function refusedUpload(fields: readonly string[]): Promise<RawPeer> {
    const early = new RespondingRunner(() => server().response);
    const other = await server().bench.serve({
      begin: (stream, head) => {
        stream.sendHead(new PlainResponseHead(413), new BodyChunk().clear(true));
        return early.begin(stream, head, new BodyChunk());
      },
      reject: () => undefined,
    });
    const peer = new RawPeer(server().bench.socket(other));
    peer.greet();
    peer.send(peer.request(1, '/', fields, false), peer.data(1, 'a', false));
    expect(await peer.head(1)).to.deep.equal([':status', '413']);
    return peer;
  }

  it('discards the rest of a refused upload without a reset, also if the client ends it early', async () => {
    const peer = await refusedUpload(['content-length', '1000000']);
    await peer.until(() => peer.of(frame.WINDOW_UPDATE, 1).length > 0);
    const frames = Array.from({ length: 6 }, () => peer.data(1, Buffer.alloc(16_000), false));
    peer.send(...frames, peer.data(1, ''), frameOf(frame.PING, 0, 0, Buffer.alloc(8)));
    await peer.until(() => peer.of(frame.PING).length === 1);
    expect([...peer.of(frame.RST_STREAM), ...peer.of(frame.GOAWAY)]).to.deep.equal([]);
  });

  it('resets a gRPC call as soon as its response is complete', async () => {
    const peer = await refusedUpload(['content-type', 'application/grpc']);
    peer.send(frameOf(frame.PING, 0, 0, Buffer.alloc(8)));
    await peer.until(() => peer.of(frame.PING).length === 1);
    expect(peer.of(frame.RST_STREAM, 1)).to.have.length(1);
  });
});

function sizeOf(peer: RawPeer, id: number): number {
  return peer.of(frame.DATA, id).reduce((sum, { payload }) => sum + payload.length, 0);
}
