import { expect } from 'chai';
import * as frame from '../../../../src/engine/protocols/http2/frame.js';
import { DEFAULT_LISTENER_SETTINGS } from '../../../../src/shared/ir/listener.js';
import { frameOf, RawPeer, uint32 } from '../../../support/engine/raw-http2.js';
import { describeHttp2 } from '../../../support/engine/http2-server.js';
import { until } from '../../../support/until.js';

describeHttp2('floods of an HTTP/2 client', (server) => {
  it('lets a browser cancel 200 images', async () => {
    const peer = server().greeted();
    for (let id = 1; id < 401; id += 2) {
      peer.send(peer.request(id, '/img', [], false), frameOf(frame.RST_STREAM, 0, id, uint32(frame.CANCEL)));
    }
    peer.send(peer.request(401));
    expect((await peer.body(401)).toString()).to.equal('hello');
  });

  for (const [what, type, value] of [
    ['HEADERS and RST_STREAM (CVE-2023-44487)', frame.RST_STREAM, frame.CANCEL],
    ['provoked resets (CVE-2025-8671)', frame.WINDOW_UPDATE, 0],
  ] as const) {
    it(`starts few requests of a flood with ${what}`, async () => {
      const peer = server().greeted();
      for (let id = 1; id < 20_000; id += 2)
        peer.send(peer.request(id, '/', [], false), frameOf(type, 0, id, uint32(value)));
      // Whether the refusals end the connection depends on their rate.
      peer.send(frameOf(frame.PING, 0, 0, Buffer.alloc(8)));
      await until(() => peer.closed || peer.of(frame.PING).length > 0);
      expect(server().bench.causes).to.include('http2-too-many-resets');
      expect(server().runner.exchanges.length).to.be.below(2_500);
    });
  }

  const floods: readonly (readonly [string, (peer: RawPeer, i: number) => Buffer])[] = [
    ['malformed requests', (peer, i) => peer.headers(2 * i + 1, [':method', 'GET'])],
    [
      'refused requests',
      (peer, i) =>
        peer.headers(2 * i + 1, [':method', 'GET', ':scheme', 'ftp', ':path', '/', ':authority', 'a']),
    ],
    ['PING', () => frameOf(frame.PING, 0, 0, Buffer.alloc(8))],
    ['SETTINGS', () => frameOf(frame.SETTINGS, 0, 0)],
    ['WINDOW_UPDATE', () => frameOf(frame.WINDOW_UPDATE, 0, 0, uint32(1))],
    ['PRIORITY', (_, i) => frameOf(frame.PRIORITY, 0, 2 * i + 3, Buffer.alloc(5))],
    ['unknown frames', () => frameOf(0x77, 0, 0)],
    ['empty DATA', (peer, i) => (i === 0 ? peer.request(1, '/', [], false) : peer.data(1, '', false))],
    ['acknowledgements of PING', () => frameOf(frame.PING, frame.FLAG_ACK, 0, Buffer.alloc(8))],
    ['acknowledgements of SETTINGS', () => frameOf(frame.SETTINGS, frame.FLAG_ACK, 0)],
    [
      'empty CONTINUATION (CVE-2024-27983)',
      (_, i) => frameOf(i === 0 ? frame.HEADERS : frame.CONTINUATION, 0, 1),
    ],
    ['streams beyond the limit', (peer, i) => peer.request(2 * i + 1, '/', [], false)],
    [
      'more DATA after a reset than the window allowed',
      (peer, i) =>
        i === 0 ? peer.headers(1, [':method', 'GET'], false) : peer.data(1, Buffer.alloc(100), false),
    ],
  ];
  for (const [what, make] of floods) {
    it(`ends a connection that floods with ${what}`, async () => {
      const peer = server().greeted();
      for (let i = 0; i < 10_000 && !peer.closed; i += 50) {
        peer.send(...Array.from({ length: 50 }, (_, j) => make(peer, i + j)));
      }
      expect(await peer.goneAway()).to.equal(frame.ENHANCE_YOUR_CALM);
      await until(() => server().bench.closed === 1);
      expect(server().bench.causes.at(-1)).to.equal('http2-frame-flood');
      // The budget refills by 100 a second, and the flood has 10,000 requests.
      expect(server().runner.exchanges.length).to.be.below(2_500);
    });
  }

  it('ends a connection that opens its window by single bytes (CVE-2019-9511)', async () => {
    server().response = { status: 200, body: Buffer.alloc(60_000) };
    const peer = server().greeted([frame.SETTINGS_INITIAL_WINDOW_SIZE, 0]);
    peer.send(peer.request(1), ...Array<Buffer>(10_000).fill(frameOf(frame.WINDOW_UPDATE, 0, 1, uint32(1))));
    expect(await peer.goneAway()).to.equal(frame.ENHANCE_YOUR_CALM);
    expect(peer.of(frame.DATA).length).to.be.below(2_500);
  });

  it('ends a connection whose header block is too long', async () => {
    const peer = server().greeted();
    peer.send(frameOf(frame.HEADERS, 0, 1, Buffer.alloc(16_000, 0x82)));
    for (let i = 0; i < 17; i++) peer.send(frameOf(frame.CONTINUATION, 0, 1, Buffer.alloc(16_000, 0x82)));
    expect(await peer.goneAway()).to.equal(frame.ENHANCE_YOUR_CALM);
    expect(server().bench.causes).to.deep.equal(['http2-header-block-too-large']);
  });

  it('ends a connection that does not read the responses to what it floods with', async () => {
    const peer = server().greeted();
    peer.socket.pause();
    for (let i = 0; i < 40; i++)
      peer.send(Buffer.concat(Array.from({ length: 200 }, () => frameOf(frame.PING, 0, 0, Buffer.alloc(8)))));
    await until(() => server().bench.closed === 1);
  });

  it('gives a slow head the time of the listener and no more', async () => {
    const other = await server().bench.serve(
      server().runner,
      {},
      {
        settings: { ...DEFAULT_LISTENER_SETTINGS, readHeaderTimeoutMs: 100 },
      },
    );
    const silent = new RawPeer(server().bench.socket(other));
    const partial = new RawPeer(server().bench.socket(other));
    partial.greet();
    partial.send(frameOf(frame.HEADERS, 0, 1, partial.block([':method', 'GET'])));
    await silent.until(() => silent.closed && partial.closed);
  });

  it('does not end a connection for one PING on each response', async () => {
    const peer = server().greeted();
    for (let i = 0; i < 1500; i++) {
      peer.send(peer.request(2 * i + 1), frameOf(frame.PING, 0, 0, Buffer.alloc(8)));
      if (i % 40 === 39) await peer.body(2 * i + 1);
    }
    await peer.body(2999);
    expect(peer.of(frame.HEADERS)).to.have.length(1500);
    expect(peer.of(frame.GOAWAY)).to.have.length(0);
  });
});
