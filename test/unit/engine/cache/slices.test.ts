import { setImmediate } from 'node:timers/promises';
import { expect } from 'chai';
import * as fc from 'fast-check';
import type { Fields } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { CacheHarness } from '../../../support/engine/cache-harness.js';
import type { FakeExchange } from '../../../support/engine/fake-exchange.js';
import { privateStore } from '../../../support/engine/private-store.js';
import { shortAndLong } from '../../../support/short-and-long.js';

const LENGTH = 100;

/** Every byte of every version is another one than its neighbours and its namesakes. */
function bytesOf(version: number, first = 0, last = LENGTH - 1): string {
  const codes = Array.from({ length: last - first + 1 }, (_, i) => 33 + ((first + i + version * 37) % 90));
  return String.fromCharCode(...codes);
}

/** A film of 100 bytes, a store that has room for few slices of 16, and a backend that changes its mind. */
class Cinema {
  readonly harness: CacheHarness;
  version = 0;
  bytes = 0;
  /** Refuses a range that ends after the film. */
  isStrict = false;
  maxPartBytes = Infinity;
  readonly #usedCookies = new Set<string>();

  readonly target: string;

  /** Each slice is stored with its URL, so a long URL leaves room for few of them. */
  constructor(urlLength: number) {
    this.target = '/'.padEnd(urlLength, 'x');
    const store = privateStore({ maxSizeBytes: 65_536, maxObjectBytes: 16 });
    this.harness = new CacheHarness({ stores: new Map([['default', store]]) });
  }

  async watch(range: string | undefined, headers = {}): Promise<FakeExchange> {
    const exchange = this.harness.send({
      target: this.target,
      headers: range === undefined ? headers : { ...headers, range: `bytes=${range}` },
    });
    do {
      while (this.harness.pending.length > 0) this.#reply();
      await setImmediate();
    } while (this.harness.pending.length > 0);
    return exchange;
  }

  #reply(): void {
    const requests = this.harness.pending[0]!.requests.fields;
    const cookie = requests.get('cookie') ?? '';
    const isRotated = cookie.startsWith('rotated=');
    if (isRotated && this.#usedCookies.has(cookie)) {
      this.harness.reply({ status: 401 });
      return;
    }
    this.#usedCookies.add(cookie);
    const headers = {
      'cache-control': 'max-age=60',
      etag: `"${this.version}"`,
      ...(isRotated && { 'set-cookie': `${cookie}x` }),
    };
    this.#replyWith(requests, headers);
  }

  #replyWith(requests: Fields, headers: { etag: string }): void {
    if (requests.get('if-none-match') === headers.etag) {
      this.harness.reply({ status: 304, headers });
      return;
    }
    const [, from, to] = /^bytes=(\d+)-(\d*)$/.exec(requests.get('range') ?? '') ?? [];
    if (this.isStrict && Number(to) >= LENGTH) {
      this.harness.reply({ status: 416, headers: { 'content-range': `bytes */${LENGTH}` } });
      return;
    }
    const first = Number(from ?? 0);
    const last = Math.min(to ? Number(to) : Infinity, LENGTH - 1, first + this.maxPartBytes - 1);
    const body = bytesOf(this.version, first, last);
    this.bytes += body.length;
    const range = { 'content-range': `bytes ${first}-${last}/${LENGTH}` };
    if (from === undefined) this.harness.reply({ headers, body });
    else this.harness.reply({ status: 206, headers: { ...headers, ...range }, body });
  }
}

describe('slices', () => {
  const range = fc
    .tuple(fc.nat(LENGTH - 1), fc.nat(LENGTH - 1))
    .map(([a, b]) => `${Math.min(a, b)}-${Math.max(a, b)}`);
  const step = fc.oneof(
    { weight: 8, arbitrary: range },
    { weight: 1, arbitrary: fc.constantFrom('all', 'expire', 'change', 'replace') },
  );

  for (const [numRuns, marker] of shortAndLong(300))
    it(`give each client the bytes of one version, whatever is evicted, expires or changes${marker}`, async () => {
      await fc.assert(
        fc.property(
          fc.array(step, { maxLength: 40 }),
          fc.constantFrom(8_000, 3_000, 1),
          async (steps, urlLength) => {
            const cinema = new Cinema(urlLength);
            for (const each of steps) {
              if (each === 'expire') cinema.harness.pass(61_000);
              else if (each === 'change') cinema.version++;
              else if (each === 'replace')
                cinema.harness.sendRequest({ method: 'PUT', target: cinema.target });
              else checkResponse(await cinema.watch(each === 'all' ? undefined : each), each);
            }
          },
        ),
        { numRuns },
      );
    });

  it('take one backend request for a user who needs a missing slice of a stale file', async () => {
    const cinema = new Cinema(1);
    await cinema.watch('0-9', { cookie: 'once=1' });
    cinema.harness.pass(61_000);
    checkResponse(await cinema.watch('5-40', { cookie: 'once=2' }), '5-40');
    expect(cinema.harness.fetches).to.equal(2);
    cinema.harness.pass(61_000);
    const { bytes } = cinema;
    checkResponse(await cinema.watch('5-40', { cookie: 'once=3' }), '5-40');
    expect([cinema.harness.fetches, cinema.bytes]).to.deep.equal([3, bytes]);
  });

  it('give a user the range and the new cookie with one backend request, whatever is stored [extended]', async () => {
    const wanted = fc.oneof(range, fc.constant('all'));
    await fc.assert(
      fc.property(fc.array(range, { maxLength: 3 }), wanted, fc.boolean(), async (before, own, isStale) => {
        const cinema = new Cinema(1);
        for (const each of before) await cinema.watch(each);
        if (isStale) cinema.harness.pass(61_000);
        const { fetches } = cinema.harness;
        const exchange = await cinema.watch(own === 'all' ? undefined : own, { cookie: 'rotated=1' });
        checkResponse(exchange, own);
        expect(exchange.sent['set-cookie']).to.equal(
          cinema.harness.fetches > fetches ? 'rotated=1x' : undefined,
        );
      }),
      { numRuns: 300 },
    );
  });

  it('give a user the range and the new cookie out of a part that the backend has shortened', async () => {
    const cinema = new Cinema(1);
    cinema.maxPartBytes = 5;
    const exchange = await cinema.watch('1-3', { cookie: 'rotated=1' });
    checkResponse(exchange, '1-3');
    expect([exchange.sent['set-cookie'], cinema.harness.fetches]).to.deep.equal(['rotated=1x', 1]);
  });

  it('give a client its range if the backend refuses the wider one', async () => {
    const cinema = new Cinema(1);
    cinema.isStrict = true;
    checkResponse(await cinema.watch('97-98'), '97-98');
  });

  function checkResponse({ status, sent, body, aborted }: FakeExchange, wanted: string): void {
    const [first, last] = wanted === 'all' ? [0, LENGTH - 1] : wanted.split('-').map(Number);
    const right = bytesOf(Number(sent['etag']?.replaceAll('"', '')), first, last);
    expect(status).to.equal(wanted === 'all' ? 200 : 206);
    expect([body, aborted]).to.deep.equal([right, '']);
  }

  it('are fetched with one request, from the first missing one to the last [extended]', async () => {
    await fc.assert(
      fc.property(fc.array(range, { minLength: 1, maxLength: 30 }), async (ranges) => {
        const cinema = new Cinema(1);
        const stored = new Set<number>();
        for (const each of ranges) {
          const [first = 0, last = 0] = each.split('-').map((text) => Math.floor(Number(text) / 16));
          const wanted = Array.from({ length: last - first + 1 }, (_, i) => first + i);
          const missing = wanted.filter((slice) => !stored.has(slice));
          const before = { bytes: cinema.bytes, fetches: cinema.harness.fetches };
          await cinema.watch(each);
          const bytes =
            missing.length === 0 ? 0 : Math.min(LENGTH, (missing.at(-1)! + 1) * 16) - missing[0]! * 16;
          expect(cinema.bytes - before.bytes).to.equal(bytes);
          expect(cinema.harness.fetches - before.fetches).to.equal(Math.min(1, missing.length));
          for (const slice of wanted) stored.add(slice);
        }
      }),
      { numRuns: 300 },
    );
  });
});
