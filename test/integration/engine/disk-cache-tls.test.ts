import { randomBytes } from 'node:crypto';
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { connect, type TLSSocket } from 'node:tls';

import { expect } from 'chai';

import { MAX_VIEW_BYTES } from '../../../src/engine/cache/stores/limits.js';
import { selfSigned } from '../../support/certificates.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { toCertificate } from '../../support/engine/stream-fixture.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';

/** A body of up to MAX_VIEW_BYTES is sent together with its head, from a buffer that later responses reuse. */
const SIZES = [40_000, 100_000, MAX_VIEW_BYTES - 1, MAX_VIEW_BYTES, MAX_VIEW_BYTES + 1, 400_000];
const BODIES = new Map(SIZES.map((size) => [`/${size}`, randomBytes(size)]));
const PATHS = [...BODIES.keys()];
const issued = selfSigned(['a.test']);
const trust = { servername: 'a.test', ca: issued.certificate };

const bodyOf = (path: string): Buffer => BODIES.get(path)!;

async function get(session: ClientHttp2Session, path: string, sent: OutgoingHttpHeaders = {}) {
  const stream = session.request({ ':authority': 'a.test', ':path': path, ...sent });
  const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders];
  return { headers, stream };
}

/** Returns the paths whose response in the HTTP/1.1 byte stream has another body. */
function wrongBodies(received: Buffer, paths: readonly string[]): readonly string[] {
  let end = 0;
  const wrong = paths.filter((path) => {
    const start = received.indexOf('\r\n\r\n', end) + 4;
    end = start + bodyOf(path).length;
    return !received.subarray(start, end).equals(bodyOf(path));
  });
  expect(received.length).to.equal(end);
  return wrong;
}

for (const transport of ['auto', 'net'] as const) {
  describe(`disk hits over TLS (${transport})`, () => {
    let folder: TemporaryDirectory;
    let pool: CachingPool;
    let session: ClientHttp2Session;
    let fetches = 0;

    const openSession = (settings = {}): ClientHttp2Session =>
      connectHttp2(`https://127.0.0.1:${pool.port}`, { ...trust, settings });

    async function start(): Promise<void> {
      pool = new CachingPool({
        workers: 1,
        ...(transport === 'net' && { transport }),
        certificate: toCertificate('server', issued),
        tier: {
          provider: 'filesystem',
          folder: folder.at('cache'),
          maxSizeBytes: 64 * 1024 * 1024,
          readTimeoutMs: 30_000,
        },
        origin: ({ url = '' }, response) => {
          fetches++;
          response.setHeader('cache-control', 'max-age=600').end(bodyOf(url));
        },
      });
      await pool.start();
      session = openSession();
    }

    async function stop(): Promise<void> {
      session.destroy();
      await pool.pool.drain(1_000);
      await pool.close();
    }

    function pipeline(paths: readonly string[]): TLSSocket {
      const socket = connect({ host: '127.0.0.1', port: pool.port, ...trust });
      const last = (index: number): string => (index === paths.length - 1 ? 'Connection: close\r\n' : '');
      socket.write(
        paths.map((path, at) => `GET ${path} HTTP/1.1\r\nHost: a.test\r\n${last(at)}\r\n`).join(''),
      );
      return socket;
    }

    before(async () => {
      folder = new TemporaryDirectory();
      await start();
      for (const path of PATHS) await buffer((await get(session, path)).stream);
      await until(() =>
        pool.pool
          .caches()
          .some(({ provider, usage }) => provider === 'filesystem' && usage.objects === PATHS.length),
      );
      // After a restart, only the files have the bodies.
      await stop();
      await start();
    });

    afterEach(() => {
      expect(fetches).to.equal(PATHS.length);
    });

    after(async () => {
      await stop();
      folder.remove();
    });

    it('have the right body and ranges on either side of the buffer size', async () => {
      for (const path of [...PATHS, ...PATHS]) {
        const whole = await get(session, path);
        expect((await buffer(whole.stream)).equals(bodyOf(path)), path).to.equal(true);
        const part = await get(session, path, { range: 'bytes=7-' });
        expect(part.headers[':status']).to.equal(206);
        expect((await buffer(part.stream)).equals(bodyOf(path).subarray(7)), path).to.equal(true);
      }
    });

    it('keep their bytes while an HTTP/2 client does not read and others do', async () => {
      const slow = openSession({ initialWindowSize: 1_000 });
      try {
        const stalled = await Promise.all(PATHS.map((path) => get(slow, path)));
        expect(wrongBodies(await buffer(pipeline(PATHS)), PATHS)).to.deep.equal([]);
        const bodies = await Promise.all(stalled.map(({ stream }) => buffer(stream)));
        expect(PATHS.filter((path, at) => !bodies[at]?.equals(bodyOf(path)))).to.deep.equal([]);
      } finally {
        slow.destroy();
      }
    });

    it('keep their bytes while an HTTP/1.1 client does not read and others do, or vanish', async () => {
      // More than the socket buffers hold.
      const many = Array.from({ length: 200 }, (_, at) => PATHS[at % 4]!);
      const [stalled, vanishing] = [pipeline(many), pipeline(many)];
      await Promise.all([stalled, vanishing].map((socket) => once(socket, 'readable')));
      expect(wrongBodies(await buffer(pipeline(many)), many)).to.deep.equal([]);
      vanishing.destroy();
      expect(wrongBodies(await buffer(pipeline(many)), many)).to.deep.equal([]);
      expect(wrongBodies(await buffer(stalled), many)).to.deep.equal([]);
    });
  });
}
