import { randomBytes } from 'node:crypto';
import type { RequestListener } from 'node:http';
import { brotliDecompressSync, gunzipSync, gzipSync, zstdDecompressSync } from 'node:zlib';

import { expect } from 'chai';

import type { TierOptions } from '../../../src/engine/cache/tiers/tier-options.js';
import type { Compression } from '../../../src/shared/ir/http.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import type { TestResponse } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';

/** Several views long, also when it is compressed. */
const TEXT = randomBytes(200_000).toString('hex');
const FILM = randomBytes(1_300_000).toString('hex');
const COMPRESSION: Compression = {
  codings: ['zstd', 'br', 'gzip'],
  contentTypes: ['text/html'],
  minBytes: 256,
};
const DECODERS = { gzip: gunzipSync, br: brotliDecompressSync, zstd: zstdDecompressSync };
const NOTHING = { urls: [], prefixes: [], hosts: [], tags: [], everything: false, soft: false };

const accepting = (coding: string, headers = {}) => ({ headers: { 'accept-encoding': coding, ...headers } });
const unzipped = ({ body }: TestResponse): string => gunzipSync(Buffer.from(body, 'latin1')).toString();

/** A backend whose query parameters become response headers. */
class Site {
  version = 1;
  readonly requests: string[] = [];

  fetchesOf(path: string): number {
    return this.requests.filter((url) => url === path).length;
  }

  readonly listener: RequestListener = ({ url = '', headers }, response) => {
    this.requests.push(url);
    const { pathname, searchParams } = new URL(url, 'http://site');
    const etag = `"${this.version}"`;
    const fields = { etag, 'cache-control': 'max-age=600', ...Object.fromEntries(searchParams) };
    const typed = { 'content-type': 'text/html', ...fields };
    const text = `${this.version}${TEXT}`;
    if (headers['if-none-match']?.endsWith(etag)) response.writeHead(304, fields).end();
    else if (pathname === '/film') {
      const [start, end] = String(headers.range).slice('bytes='.length).split('-');
      const [first, last] = [Number(start), Math.min(end ? Number(end) : Infinity, FILM.length - 1)];
      response.writeHead(206, { ...fields, 'content-range': `bytes ${first}-${last}/${FILM.length}` });
      response.end(FILM.slice(first, last + 1));
    } else if (pathname.startsWith('/gzip') && String(headers['accept-encoding']).includes('gzip')) {
      const body = { '/gzip-broken': 'no gzip', '/gzip-bomb': gzipSync(Buffer.alloc(2e7)) }[pathname];
      response.writeHead(200, { ...typed, 'content-encoding': 'gzip', vary: 'Accept-Encoding' });
      response.end(body ?? gzipSync(text));
    } else if (pathname.startsWith('/gzip'))
      response.writeHead(200, { ...typed, vary: 'Accept-Encoding' }).end(text);
    else response.writeHead(200, typed).end(text);
  };
}

describe('compression and the cache', function () {
  this.timeout(60_000);
  const site = new Site();
  const pool = new CachingPool({
    workers: 2,
    origin: site.listener,
    compression: COMPRESSION,
    maxSizeBytes: 64e6,
  });
  const storedOf = async (path: string) => (await pool.pool.inspect(`http://a.test${path}`)).stored;

  before(() => pool.start());
  beforeEach(() => (site.version = 1));
  after(() => pool.close());

  for (const [coding, decode] of Object.entries(DECODERS))
    it(`stores one ${coding} variant for all clients and workers`, async () => {
      const path = `/${coding}-page`.replace('/gzip', '/zipped');
      await pool.sendRequest(path);
      for (const { headers, body } of await pool.requestAll(12, path, accepting(coding))) {
        expect(headers).to.include({ 'content-encoding': coding, vary: 'Accept-Encoding', etag: 'W/"1"' });
        expect(Number(headers['content-length'])).to.equal(body.length);
        expect(decode(Buffer.from(body, 'latin1')).toString() === `1${TEXT}`).to.equal(true);
      }
      const plain = await pool.sendRequest(path);
      expect(plain.headers).to.include({ vary: 'Accept-Encoding', etag: '"1"' });
      expect(plain.body === `1${TEXT}`).to.equal(true);
      expect(await storedOf(path)).to.have.length(2);
      expect(site.fetchesOf(path)).to.equal(1);
    });

  it('revalidates a variant with its source, and never serves it for a newer source', async () => {
    const path = '/changing?cache-control=no-cache';
    await pool.sendRequest(path);
    await pool.sendRequest(path, accepting('gzip'));
    const before = await pool.pool.survey({ most: 100 });
    await pool.sendRequest(path, accepting('gzip'));
    const after = await pool.pool.survey({ most: 100 });
    // A variant that was made again would have lost its count of hits.
    const variantHits = ({ hottest }: typeof before) =>
      hottest.find(({ address, bytes }) => address.includes('/changing') && bytes < TEXT.length)?.hits;
    expect([variantHits(before), variantHits(after)]).to.deep.equal([1, 2]);
    site.version = 2;
    for (let time = 0; time < 2; time++)
      expect(unzipped(await pool.sendRequest(path, accepting('gzip')))[0]).to.equal('2');
  });

  it('purges a variant with its source', async () => {
    const path = '/tagged?cache-tag=shelf';
    for (let time = 0; time < 2; time++) await pool.sendRequest(path, accepting('gzip'));
    await until(async () => (await storedOf(path)).length === 2);
    await pool.pool.purge({ ...NOTHING, tags: ['shelf'] });
    expect(await storedOf(path)).to.deep.equal([]);
  });

  it('gives a 304 the ETag and Vary of its 200', async () => {
    const bypass = { 'cache-control': 'no-store' };
    for (const [path, more] of Object.entries({
      '/text': {},
      '/uncached': bypass,
      '/image?content-type=image/png': {},
    }))
      for (const coding of ['gzip', 'identity']) {
        const { etag, vary } = (await pool.sendRequest(path, accepting(coding))).headers;
        const { status, headers } = await pool.sendRequest(
          path,
          accepting(coding, { 'if-none-match': etag, ...more }),
        );
        expect([status, headers.etag, headers.vary], `${path} ${coding}`).to.deep.equal([304, etag, vary]);
        expect(headers).to.not.have.any.keys('content-type', 'content-encoding');
      }
  });

  it('sends several ranges of a stored body uncompressed', async () => {
    await pool.sendRequest('/ranges');
    const { status, body } = await pool.sendRequest('/ranges', accepting('gzip', { range: 'bytes=0-0,2-' }));
    expect(status).to.equal(206);
    expect(body.includes(`\r\n\r\n${TEXT.slice(1)}\r\n--`)).to.equal(true);
  });

  it("serves clients without gzip from a backend's gzip response", async () => {
    await pool.sendRequest('/gzip', accepting('gzip, deflate'));
    for (const { headers, body } of await pool.requestAll(6, '/gzip')) {
      expect(headers)
        .to.include({ vary: 'Accept-Encoding', etag: 'W/"1"' })
        .and.not.have.property('content-encoding');
      expect(body === `1${TEXT}`).to.equal(true);
    }
    expect((await pool.sendRequest('/gzip', { headers: { range: 'bytes=1-4' } })).body).to.equal(
      TEXT.slice(0, 4),
    );
    expect((await pool.sendRequest('/gzip', accepting('br'))).headers['content-encoding']).to.equal('br');
    expect(unzipped(await pool.sendRequest('/gzip', accepting('gzip'))) === `1${TEXT}`).to.equal(true);
    expect(site.fetchesOf('/gzip')).to.equal(1);
  });

  it('offers the backend a better coding that it has not seen', async () => {
    await pool.sendRequest('/gzip-or-br', accepting('gzip'));
    await pool.sendRequest('/gzip-or-br', accepting('gzip, br'));
    expect(site.fetchesOf('/gzip-or-br')).to.equal(2);
  });

  for (const path of ['/gzip-broken', '/gzip-bomb', '/gzip?cache-control=max-age%3D60,no-transform'])
    it(`fetches again instead of decompressing ${path}`, async () => {
      await pool.sendRequest(path, accepting('gzip'));
      expect((await pool.sendRequest(path)).body === `1${TEXT}`).to.equal(true);
      expect(site.fetchesOf(path)).to.equal(2);
    });
});

describe('variants and slices in the second tier', function () {
  this.timeout(60_000);
  const folder = new TemporaryDirectory();
  const site = new Site();
  const pools: CachingPool[] = [];

  /** Stops the running process and starts another on the same files. */
  async function restart(): Promise<CachingPool> {
    await pools.pop()?.close();
    const tier: TierOptions = {
      provider: 'filesystem',
      folder: folder.at('cache'),
      maxSizeBytes: 64e6,
      readTimeoutMs: 20_000,
    };
    const pool = new CachingPool({ workers: 1, origin: site.listener, compression: COMPRESSION, tier });
    pools.push(pool);
    await pool.start();
    return pool;
  }

  const countOf = (pool: CachingPool, wanted: string, outcome: string): number =>
    pool.pool
      .caches()
      .flatMap(({ operations }) => operations)
      .find(({ operation, status }) => operation === wanted && status === outcome)?.objects ?? 0;

  after(async () => {
    await pools.pop()?.close();
    folder.remove();
  });

  it('survive a restart, but not a purge', async () => {
    const range = { headers: { range: 'bytes=1000000-2200000' } };
    const first = await restart();
    for (let time = 0; time < 2; time++) await first.sendRequest('/page', accepting('gzip'));
    await first.sendRequest('/gzip', accepting('gzip'));
    await first.sendRequest('/film', { headers: { range: 'bytes=0-' } });
    const fetches = site.requests.length;
    // A page and its variant, a gzip response and its variant index, a film and its three slices.
    await until(
      () =>
        first.pool.caches().some(({ provider, usage }) => provider === 'filesystem' && usage.objects === 8),
      20,
      20_000,
    );

    const second = await restart();
    expect(unzipped(await second.sendRequest('/page', accepting('gzip'))) === `1${TEXT}`).to.equal(true);
    // The page and its variant.
    await until(() => countOf(second, 'get', 'hit') === 2, 20, 20_000);
    expect((await second.sendRequest('/gzip')).body === `1${TEXT}`).to.equal(true);
    const part = await second.sendRequest('/film', range);
    expect(part.headers['cache-status']).to.include('hit; detail=filesystem');
    expect(part.body === FILM.slice(1_000_000, 2_200_001)).to.equal(true);
    expect(site.requests).to.have.length(fetches);
    await second.pool.purge({ ...NOTHING, prefixes: ['http://a.test/f'] });

    await (await restart()).sendRequest('/film', range);
    expect(site.requests).to.have.length(fetches + 1);
  });
});
