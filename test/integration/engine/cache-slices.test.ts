import { createHash } from 'node:crypto';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect } from 'chai';
import { ObjectCache } from '../../../src/engine/cache/object-cache.js';
import type { CacheStore } from '../../../src/engine/cache/stores/cache-store.js';
import { TimerWheel } from '../../../src/engine/base/time/timer-wheel.js';
import { WeightedBackends } from '../../../src/engine/backends/upstream/weighted-backends.js';
import { CACHING_POLICY } from '../../support/engine/cache-harness.js';
import { Http1Fixture, TRANSPORTS } from '../../support/engine/http1-fixture.js';
import type { RawClient, RawResponse } from '../../support/engine/raw-client.js';
import { once, until } from '../../support/until.js';
import { privateStore } from '../../support/engine/private-store.js';

const SLICE = 64 * 1024;
const LENGTH = 2_000_000;

/** A large file, each byte of which says where it is. */
class Film {
  etag = '"one"';
  headers: Readonly<Record<string, string>> = { 'cache-control': 'max-age=60' };
  acceptsRanges = true;
  /** Sends so many bytes of a response, and the rest when `release` is called. */
  holdsAfter = Infinity;
  release = (): void => undefined;
  isDown = false;
  requests = 0;
  bytes = 0;
  readonly #server: Server;
  readonly #held: (() => void)[] = [];

  constructor() {
    this.#server = createServer((request, response) => {
      this.#serve(request, response);
    });
  }

  async listen(): Promise<number> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    // It listens on TCP, so its address is of this kind.
    return (this.#server.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, 'close');
  }

  releaseAll(): void {
    for (const release of this.#held.splice(0)) release();
  }

  body(first: number, last: number): Buffer {
    const body = Buffer.alloc(last - first + 1);
    const seed = this.etag.charCodeAt(1);
    for (let at = first; at <= last; at++) body[at - first] = (at * 31 + (at >> 8) + seed) & 0x7f;
    return body;
  }

  #serve({ headers }: IncomingMessage, response: ServerResponse): void {
    this.requests++;
    // The test's clock runs ahead.
    response.sendDate = false;
    if (this.isDown) {
      response.writeHead(503).end();
      return;
    }
    const fields = { ...this.headers, etag: this.etag, 'x-for': String(headers.cookie) };
    if (headers['if-none-match'] === this.etag) {
      response.writeHead(304, fields).end();
      return;
    }
    const [, from = '', to = ''] = /^bytes=(\d*)-(\d*)$/.exec(headers.range ?? '') ?? [];
    if (!this.acceptsRanges || from === '') {
      this.bytes += LENGTH;
      response.writeHead(200, { ...fields, 'content-length': LENGTH }).end(this.body(0, LENGTH - 1));
      return;
    }
    const [first, last] = [Number(from), Math.min(to === '' ? Infinity : Number(to), LENGTH - 1)];
    if (first >= LENGTH) {
      response.writeHead(416, { 'content-range': `bytes */${LENGTH}` }).end();
      return;
    }
    const body = this.body(first, last);
    this.bytes += body.length;
    const range = { 'content-range': `bytes ${first}-${last}/${LENGTH}`, 'content-length': body.length };
    response.writeHead(206, { ...fields, ...range });
    this.release = () => response.end(body.subarray(this.holdsAfter));
    this.#held.push(this.release);
    response.write(body.subarray(0, this.holdsAfter));
    if (this.holdsAfter === Infinity) this.release();
  }
}

const digest = (body: Buffer): string => createHash('sha256').update(body).digest('hex');

for (const transport of TRANSPORTS) {
  describe(`parts of a large response over the ${transport.name} transport`, () => {
    const wheel = new TimerWheel(5);
    let film: Film;
    let fixture: Http1Fixture;
    let store: CacheStore;
    let nowMs: number;
    const clients: RawClient[] = [];
    const faults: unknown[] = [];

    beforeEach(async () => {
      nowMs = Date.now();
      film = new Film();
      store = privateStore({ maxSizeBytes: 16 * 1024 * 1024, maxObjectBytes: SLICE });
      wheel.start();
      const cache = new ObjectCache({
        stores: new Map([['default', store]]),
        negativeCaches: new Map(),
        timers: wheel,
        now: () => nowMs,
        background: {
          fetch: (like, head, tap) => {
            fixture.runner.fetch(like, head, tap);
          },
        },
      });
      fixture = await Http1Fixture.start({ transport: transport.make((fault) => faults.push(fault)), cache });
      const key = 'Service/test/film/80';
      const endpoints = [{ address: '127.0.0.1', port: await film.listen() }];
      fixture.upstream({ key, protocol: 'http', endpoints, connectTimeoutMs: 2000 });
      fixture.rule('/', {
        backends: new WeightedBackends([fixture.backend(key, { policy: CACHING_POLICY })]),
      });
    });

    afterEach(async () => {
      for (const client of clients.splice(0)) client.destroy();
      await fixture.stop();
      wheel.stop();
      await film.stop();
      expect(faults.splice(0)).to.deep.equal([]);
    });

    async function viewer(): Promise<RawClient> {
      const client = await fixture.client();
      clients.push(client);
      return client;
    }

    async function get(client: RawClient, range: string, more = ''): Promise<RawResponse> {
      return client.get('/film', 'app.test', `${range === '' ? '' : `Range: bytes=${range}\r\n`}${more}`);
    }

    function expectRange(reply: RawResponse, first: number, last: number): void {
      expect(reply.status).to.equal(206);
      expect(reply.field('content-range')).to.equal(`bytes ${first}-${last}/${LENGTH}`);
      expect(digest(Buffer.from(reply.body, 'latin1'))).to.equal(digest(film.body(first, last)));
    }

    it('fetches a missing part once for two viewers who seek', async () => {
      const viewers = [await viewer(), await viewer()];
      const seeks = [0, 1_500_000, 70_001, 900_000, 1_999_999, 65_536, 1_234_567];
      for (const first of seeks) {
        const last = Math.min(first + 300_000, LENGTH - 1);
        for (const reply of await Promise.all(viewers.map((each) => get(each, `${first}-${last}`))))
          expectRange(reply, first, last);
      }
      expect(film.requests, 'one seek finds all its slices').to.equal(seeks.length - 1);
      expectRange(await get(viewers[0]!, '5-'), 5, LENGTH - 1);
      const { bytes } = film;
      const all = await get(viewers[1]!, '');
      expect([all.status, all.field('content-length')]).to.deep.equal([200, String(LENGTH)]);
      expect(all.field('x-trickster-result')).to.match(/status=hit/);
      expect(digest(Buffer.from(all.body, 'latin1'))).to.equal(digest(film.body(0, LENGTH - 1)));
      expect(film.bytes).to.equal(bytes);
    });

    it('gives slow readers every byte, and others what they want meanwhile', async () => {
      const [slow, fast] = [await viewer(), await viewer()];
      slow.socket.pause();
      const all = get(slow, '0-');
      expectRange(await get(fast, '100-1500000'), 100, 1_500_000);
      slow.socket.resume();
      expectRange(await all, 0, LENGTH - 1);
      expect(film.bytes).to.equal(LENGTH);
    });

    it('sends what is there while the rest of a slice is on its way', async () => {
      film.holdsAfter = 1000;
      const viewers = [await viewer(), await viewer()];
      const end = film.body(990, 999).toString('latin1');
      for (const each of viewers)
        each.send(`GET /film HTTP/1.1\r\nHost: app.test\r\nRange: bytes=10-1999\r\n\r\n`);
      for (const each of viewers) await each.until(() => each.text.endsWith(end));
      film.release();
      for (const each of viewers) expectRange(await each.response(), 10, 1999);
      expect(film.requests).to.equal(1);
    });

    it('puts several ranges together', async () => {
      await get(await viewer(), '0-');
      const { status, head, body } = await get(await viewer(), '0-1,65535-65536,1999999-');
      expect(status).to.equal(206);
      expect(head).to.match(/content-type: multipart\/byteranges/i);
      const parts = body.split(/\r\n--[0-9a-f]+(?:--)?\r\n/).slice(1, -1);
      const text = (first: number, last: number): string => film.body(first, last).toString('latin1');
      expect(parts.map((part) => part.slice(part.indexOf('\r\n\r\n') + 4))).to.deep.equal([
        text(0, 1),
        text(65_535, 65_536),
        text(1_999_999, 1_999_999),
      ]);
    });

    it('validates what has expired, and fetches none of it again', async () => {
      const one = await viewer();
      await get(one, '0-99');
      nowMs += 61_000;
      const renewed = await get(one, '0-99');
      expectRange(renewed, 0, 99);
      expect(renewed.field('x-trickster-result')).to.match(/rhit/);
      expect((await get(one, '0-99')).field('x-trickster-result')).to.match(/status=hit/);
      expect([film.requests, film.bytes]).to.deep.equal([2, SLICE]);
    });

    it('is stale for a while where the backend allows it, and when it fails', async () => {
      film.headers = { 'cache-control': 'max-age=60, stale-while-revalidate=60, stale-if-error=600' };
      const one = await viewer();
      await get(one, '0-99');
      nowMs += 61_000;
      expect((await get(one, '0-99')).field('age')).to.equal('61');
      await until(() => film.requests === 2);
      await until(async () => (await get(one, '0-99')).field('age') === '0');
      nowMs += 200_000;
      film.isDown = true;
      expectRange(await get(one, '0-99'), 0, 99);
      expect(film.bytes).to.equal(SLICE);
      film.isDown = false;
      nowMs += 1_000;
      expect((await get(one, '0-99')).field('x-trickster-result'), 'not given up').to.match(/rhit/);
    });

    it('leaves a film to its backends when each has a version of its own', async () => {
      const one = await viewer();
      await get(one, '0-1');
      film.etag = '"two"';
      expectRange(await get(one, '100000-200000'), 100_000, 200_000);
      film.etag = '"one"';
      expectRange(await get(one, '100000-300000'), 100_000, 300_000);
    });

    it('reports that the backend is down, and queries it no more than it has to', async () => {
      const one = await viewer();
      await get(one, '0-1');
      film.isDown = true;
      expect((await get(one, '100000-200000')).status).to.equal(503);
      expectRange(await get(one, '5-6'), 5, 6);
      expect(film.requests).to.equal(2);
      film.isDown = false;
      expectRange(await get(one, '100000-200000'), 100_000, 200_000);
    });

    it('never mixes two versions, and completes a download that starts with stored slices of an old one', async () => {
      const one = await viewer();
      for (const first of [0, 300_000, 600_000]) await get(one, `${first}-${first + 10}`);
      film.etag = '"two"';
      nowMs += 61_000;
      expectRange(await get(one, '300000-300010'), 300_000, 300_010);
      expectRange(await get(one, '0-10'), 0, 10);
      film.etag = '"new"';
      expectRange(await get(one, '0-400000'), 0, 400_000);
    });

    it('completes a download although the backend would refuse any further request', async () => {
      const [one, slow] = [await viewer(), await viewer()];
      await get(one, '0-99');
      slow.socket.pause();
      const all = get(slow, '0-');
      await until(() => film.requests === 2);
      film.isDown = true;
      slow.socket.resume();
      expectRange(await all, 0, LENGTH - 1);
    });

    it('continues for the others when the client of the fetch leaves', async () => {
      film.holdsAfter = 1000;
      const [first, second] = [await viewer(), await viewer()];
      first.send('GET /film HTTP/1.1\r\nHost: app.test\r\nRange: bytes=0-\r\n\r\n');
      await first.until(() => first.received.length > 1000);
      const all = get(second, '0-');
      await until(() => second.received.length >= 1000);
      first.destroy();
      film.release();
      expectRange(await all, 0, LENGTH - 1);
      expect(film.requests).to.equal(1);
    });

    it("never gives a user another user's variant of a range", async () => {
      film.headers = { 'cache-control': 'max-age=60', vary: 'cookie' };
      film.holdsAfter = 1000;
      const [ann, bob] = [await viewer(), await viewer()];
      const forAnn = get(ann, '0-1999', 'Cookie: user=ann\r\n');
      const forBob = get(bob, '0-1999', 'Cookie: user=bob\r\n');
      await until(() => film.requests === 2);
      film.releaseAll();
      expect([(await forAnn).field('x-for'), (await forBob).field('x-for')]).to.deep.equal([
        'user=ann',
        'user=bob',
      ]);
    });

    it('gives the client of the fetch its own cookie, and nobody else', async () => {
      const one = await viewer();
      await get(one, '0-99');
      nowMs += 61_000;
      film.headers = { ...film.headers, 'set-cookie': 'sid=1' };
      expect((await get(one, '0-99')).field('set-cookie')).to.equal('sid=1');
      expect((await get(one, '0-99')).field('set-cookie')).to.equal(undefined);
    });

    it('handles conditional requests, and ranges beyond the end', async () => {
      const one = await viewer();
      await get(one, '0-1');
      expect((await get(one, '', 'If-None-Match: "one"\r\n')).status).to.equal(304);
      expect((await get(one, '2000000-')).field('content-range')).to.equal(`bytes */${LENGTH}`);
      expectRange(await get(one, '5-6', 'If-Range: "one"\r\n'), 5, 6);
      expect((await get(one, '5-6', 'If-Range: "zero"\r\n')).body.length).to.equal(LENGTH);
      expectRange(await get(one, '-7'), LENGTH - 7, LENGTH - 1);
      expect(film.bytes).to.equal(LENGTH);
    });

    it('forgets all parts when the film is replaced', async () => {
      const one = await viewer();
      await get(one, '0-200000');
      expect(store.statistics.objects).to.be.above(1);
      one.send('PUT /film HTTP/1.1\r\nHost: app.test\r\nContent-Length: 0\r\n\r\n');
      await one.response();
      expect(store.statistics.objects).to.equal(0);
    });

    it('lets a backend without ranges respond as it does', async () => {
      film.acceptsRanges = false;
      const reply = await get(await viewer(), '10-20');
      expect([reply.status, reply.body.length]).to.deep.equal([200, LENGTH]);
    });

    it('leaves private films to the backend', async () => {
      film.headers = { 'cache-control': 'private' };
      const one = await viewer();
      expectRange(await get(one, '10-20'), 10, 20);
      expectRange(await get(one, '10-20'), 10, 20);
      expect(store.statistics.objects).to.equal(0);
    });
  });
}
