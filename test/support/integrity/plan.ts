/** What the integrity test sends. The seed determines every plan, but not the timing of a run. */
import { Dice } from '../seeded-random.js';

const KIB = 1024;
const MIB = KIB * KIB;

export const BACKENDS = ['h1', 'h1-tls', 'h2', 'h2-tls', 'h2-goaway', 'fastcgi'] as const;
export type BackendName = (typeof BACKENDS)[number];
export type ClientName = 'h1' | 'h1-tls' | 'h1.0' | 'h2' | 'h2-tls';

/** The name of a route lists its features. */
export const ROUTES = [
  'plain',
  'cache',
  'disk',
  'compress',
  'retry',
  'mirror',
  'auth',
  'rate',
  'sub',
  'sub-rate',
  'compress-rate',
  'sub-compress-rate',
  'cache-compress',
  'cache-sub',
  'disk-rate',
  'redis',
  'redis-compress',
  'auth-mirror-retry',
] as const;
/** `series` leads to a model of Prometheus, through the time series cache. */
export type RouteName = (typeof ROUTES)[number] | 'series';

export type Pause = 'never' | 'first' | 'halfway' | 'last' | 'often' | 'long';

/** One direction of an exchange. */
export interface Transfer {
  readonly size: number;
  readonly hasLength: boolean;
  readonly writeBytes: number;
  readonly senderPause: Pause;
  readonly readerPause: Pause;
  readonly headerBytes: number;
  readonly trailerBytes: number;
  /** The share of the body after which an abort happens. */
  readonly abortAt: number;
}

export type Ending =
  | 'normal'
  /** The response flows while the request still does. */
  | 'duplex'
  /** The backend responds without reading the request. */
  | 'early'
  /** The backend closes its connection after the response, which delimits a body without a length. */
  | 'close'
  | 'client-aborts-upload'
  | 'client-aborts-waiting'
  | 'client-aborts-download'
  | 'backend-aborts-upload'
  | 'backend-aborts-download'
  /** Like `close`, but the connection is reset within the body. */
  | 'backend-resets';

export interface Plan {
  readonly id: string;
  /** The last segment of the path. The requests of a cache scenario share it. */
  readonly object: string;
  readonly client: ClientName;
  /** Selects one of several HTTP/2 connections, which differ in their window sizes. */
  readonly connection: number;
  readonly backend: BackendName;
  readonly route: RouteName;
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly upload: Transfer;
  readonly download: Transfer;
  readonly ending: Ending;
  /** How the backend rejects the first attempt: with 503, or with REFUSED_STREAM or GOAWAY. */
  readonly refusal: 'none' | 'status' | 'stream';
  readonly expectsContinue: boolean;
  readonly hasEarlyHints: boolean;
  readonly coding: 'gzip' | 'br' | 'zstd' | undefined;
  readonly range: readonly [first: number, last: number] | undefined;
  /** The steps of a range query. */
  readonly steps?: readonly [first: number, last: number];
}

export type RelayKind = 'tcp' | 'passthrough' | 'terminate' | 'upgrade' | 'upgrade-tls' | 'upgrade-h2';

export interface RelayPlan {
  readonly id: string;
  readonly kind: RelayKind;
  readonly hasTlsBackend: boolean;
  readonly upload: Transfer;
  readonly download: Transfer;
  readonly ending: 'duplex' | 'client-first' | 'backend-first' | 'client-resets' | 'backend-resets';
}

export type Scenario =
  | { readonly type: 'single' | 'pipeline' | 'cache' | 'series'; readonly plans: readonly Plan[] }
  | { readonly type: 'relay'; readonly plan: RelayPlan };

export const isCached = (route: RouteName): boolean => /cache|disk|redis|series/.test(route);
export const isHttp2 = (peer: BackendName | ClientName): boolean => peer.startsWith('h2');

/** The sizes of batches, frames, windows, read buffers, scratch buffers and cached objects. */
const BOUNDARIES = [
  1,
  1,
  1000,
  4 * KIB,
  8 * KIB,
  16 * KIB,
  32 * KIB,
  64 * KIB,
  64 * KIB,
  128 * KIB,
  256 * KIB,
];
const NO_BODY = { size: 0, hasLength: true, trailerBytes: 0, senderPause: 'never' } as const;
const PROMPT = { senderPause: 'never', readerPause: 'never', writeBytes: 8 * MIB } as const;

export class Planner {
  readonly #dice: Dice;
  readonly #seed: number;
  #count = 0;

  constructor(seed: number) {
    this.#dice = new Dice(seed);
    this.#seed = seed;
  }

  next(): Scenario {
    const roll = this.#dice.roll(100);
    if (roll < 8) return { type: 'relay', plan: this.#congestedUpgrade() };
    if (roll < 18) return { type: 'relay', plan: this.#relay() };
    if (roll < 27) return this.#pipeline();
    if (roll < 40) return this.#cache();
    if (roll < 43) return this.#cache(this.#largeDownload());
    if (roll < 46) return this.#series();
    return { type: 'single', plans: [this.#plan(roll < 65 ? this.#rareCombination() : {})] };
  }

  #of<T>(values: readonly T[]): T {
    return values[this.#dice.roll(values.length)]!;
  }

  #transfer(fixed: Partial<Transfer> = {}): Transfer {
    const dice = this.#dice;
    const pause = (): Pause => (dice.chance(50) ? 'never' : dice.pick('first', 'halfway', 'last', 'often'));
    const boundary = dice.chance(8) ? dice.pick(MIB, MIB, 2 * MIB, 6 * MIB) : this.#of(BOUNDARIES);
    return {
      size: boundary + dice.pick(-1, 0, 1),
      hasLength: dice.chance(50),
      writeBytes: dice.pick(1, 700, 4096, 16_384, 65_537, 8 * MIB),
      senderPause: pause(),
      readerPause: pause(),
      headerBytes: dice.chance(70) ? 0 : dice.pick(1000, 4096, 33_000, 55_000),
      trailerBytes: dice.chance(60) ? 0 : dice.pick(20, 4000, 40_000),
      abortAt: dice.pick(0, 0.1, 0.5, 0.99),
      ...fixed,
    };
  }

  #plan(fixed: Partial<Plan>): Plan {
    const dice = this.#dice;
    const id = `s${this.#seed}n${this.#count++}`;
    return feasible({
      id,
      object: id,
      client: dice.pick('h1', 'h1', 'h1-tls', 'h1.0', 'h2', 'h2', 'h2-tls'),
      connection: dice.roll(3),
      backend: this.#of(BACKENDS),
      route: this.#of(ROUTES.filter((route) => !isCached(route))),
      method: dice.pick('GET', 'POST', 'PUT', 'PUT'),
      upload: this.#transfer(),
      download: this.#transfer(),
      ending: dice.chance(45) ? 'normal' : this.#of(ENDINGS),
      refusal: dice.chance(70) ? 'none' : dice.pick('status', 'stream'),
      expectsContinue: dice.chance(12),
      hasEarlyHints: dice.chance(12),
      coding: dice.pick('gzip', 'br', 'zstd'),
      range: undefined,
      ...fixed,
    });
  }

  /** Backpressure at a particular point needs several conditions at once, which independent choices seldom give. */
  #rareCombination(): Partial<Plan> {
    const dice = this.#dice;
    const chunked = { hasLength: false, trailerBytes: 0 };
    const base = { ending: 'normal', refusal: 'none', method: 'PUT' } as const;
    return dice.pick<() => Partial<Plan>>(
      // A large part of a body is released at once.
      () => ({
        ...base,
        client: dice.pick('h1', 'h2'),
        backend: dice.pick('h1', 'h1-tls'),
        route: dice.pick('auth', 'plain'),
        upload: this.#transfer({ ...chunked, size: dice.pick(300_000, 6 * MIB), readerPause: 'first' }),
      }),
      // The backend has finished while its response still waits in the gateway.
      () => ({
        ...base,
        client: 'h2',
        backend: 'h2',
        route: dice.pick('rate', 'compress-rate', 'plain'),
        ending: 'early',
        upload: this.#transfer({ size: MIB }),
        download: this.#transfer({
          size: 60_000,
          writeBytes: 4096,
          senderPause: 'halfway',
          readerPause: 'first',
        }),
      }),
      // Trailers follow bytes that a filter or the rate limit holds back.
      () => ({
        ...base,
        client: dice.pick('h1', 'h2'),
        backend: 'h1',
        route: dice.pick('sub-rate', 'sub-rate', 'sub-compress-rate'),
        download: this.#transfer({ ...PROMPT, size: 60_001, hasLength: false, trailerBytes: 20 }),
      }),
      // Trailers exceed the buffer for heads.
      () => ({
        ...base,
        client: 'h1',
        backend: 'h2',
        download: this.#transfer({ hasLength: false, trailerBytes: 40_000 }),
      }),
    )();
  }

  /** The next request arrives while the end of an upload may still wait for its backend. */
  #pipeline(): Scenario {
    const dice = this.#dice;
    const client = dice.pick('h1', 'h1-tls');
    const blocked = (): Partial<Plan> => ({
      method: 'PUT',
      route: 'plain',
      backend: 'h2',
      upload: this.#transfer({ size: dice.pick(66_000, 100_000), senderPause: 'last', readerPause: 'first' }),
    });
    const plans = Array.from({ length: 2 + dice.roll(3) }, () =>
      this.#plan({
        client,
        ending: 'normal',
        refusal: 'none',
        expectsContinue: false,
        backend: dice.pick('h1', 'h1-tls', 'h2', 'h2-tls', 'fastcgi'),
        ...(dice.chance(50) && blocked()),
      }),
    );
    return { type: 'pipeline', plans };
  }

  /** Several clients request one object. The last one starts when the others have finished. */
  #cache(fixed: Partial<Plan> = {}): Scenario {
    const dice = this.#dice;
    const first = this.#plan({
      route: this.#of(ROUTES.filter(isCached)),
      method: 'GET',
      download: this.#transfer({ trailerBytes: 0 }),
      ending: dice.chance(60) ? 'normal' : this.#of(ENDINGS),
      // The fill outlives the client that started it, and is then repeated.
      ...(dice.chance(20) && {
        client: 'h1',
        backend: 'h2',
        refusal: 'stream',
        ending: 'client-aborts-waiting',
      }),
      ...fixed,
    });
    const { object, route, backend, download } = first;
    const others = Array.from({ length: 2 + dice.roll(2) }, () => {
      const start = dice.roll(download.size);
      const hasRange = download.size > 0 && !/sub|compress/.test(route) && dice.chance(30);
      return this.#plan({
        object,
        route,
        backend,
        method: 'GET',
        download: { ...download, readerPause: this.#transfer().readerPause },
        ending: dice.chance(15) ? 'client-aborts-download' : 'normal',
        range: hasRange ? [start, start + dice.roll(download.size - start)] : undefined,
      });
    });
    return { type: 'cache', plans: [first, ...others] };
  }

  /** The body is written straight to a file, and slowly enough for the other clients to read along. */
  #largeDownload(): Partial<Plan> {
    const dice = this.#dice;
    const size = MIB + 1 + dice.roll(4 * MIB);
    const senderPause = dice.pick('halfway', 'last', 'often');
    return { route: 'disk', download: this.#transfer({ size, senderPause, trailerBytes: 0 }) };
  }

  /** Overlapping windows of one query. The last one starts when the others have finished. */
  #series(): Scenario {
    const dice = this.#dice;
    const object = `s${this.#seed}n${this.#count}`;
    const plans = Array.from({ length: 4 }, () => {
      const first = dice.roll(600);
      return this.#plan({
        object,
        route: 'series',
        backend: 'h1',
        method: 'GET',
        download: this.#transfer({ size: 1000, headerBytes: 0, trailerBytes: 0 }),
        ending: dice.chance(15) ? 'client-aborts-download' : 'normal',
        steps: [first, first + dice.roll(1500)],
      });
    });
    return { type: 'series', plans };
  }

  /** One side has finished and does not read yet. The other finishes about when small socket buffers are full. */
  #congestedUpgrade(): RelayPlan {
    const dice = this.#dice;
    const short = this.#transfer({ ...PROMPT, size: 10 });
    const size = 100_000 + dice.roll(250_000);
    const long = this.#transfer({ size, writeBytes: 2000, senderPause: 'never', readerPause: 'long' });
    return {
      ...this.#relay(),
      kind: dice.pick('upgrade', 'upgrade-tls', 'upgrade-tls'),
      hasTlsBackend: dice.chance(70),
      ...(dice.chance(50)
        ? { ending: 'client-first', upload: short, download: long }
        : { ending: 'backend-first', upload: long, download: short }),
    };
  }

  #relay(): RelayPlan {
    const dice = this.#dice;
    const kind = dice.pick<RelayKind>(
      'tcp',
      'passthrough',
      'terminate',
      'upgrade',
      'upgrade-tls',
      'upgrade-h2',
    );
    const ending = dice.pick<RelayPlan['ending']>(
      'duplex',
      'client-first',
      'backend-first',
      dice.pick('client-resets', 'backend-resets'),
    );
    // The last bytes are written while the socket buffers are full.
    const congested = { size: 5 * MIB + dice.roll(MIB), writeBytes: 4096, readerPause: 'often' } as const;
    const isCongested = dice.chance(40);
    return {
      id: `s${this.#seed}n${this.#count++}`,
      kind,
      hasTlsBackend: kind === 'passthrough' || (kind.startsWith('upgrade') && dice.chance(50)),
      upload: this.#transfer(isCongested && ending === 'backend-first' ? congested : {}),
      download: this.#transfer(isCongested && ending === 'client-first' ? congested : {}),
      ending,
    };
  }
}

const ENDINGS: readonly Ending[] = [
  'duplex',
  'duplex',
  'early',
  'close',
  'client-aborts-upload',
  'client-aborts-waiting',
  'client-aborts-download',
  'backend-aborts-upload',
  'backend-aborts-download',
  'backend-resets',
];

/** Removes what the protocols of a plan cannot express, and what exceeds a documented limit. */
function feasible(plan: Plan): Plan {
  const upload = feasibleUpload(plan);
  const ending = isFeasibleEnding({ ...plan, upload }) ? plan.ending : 'normal';
  const refusal = isFeasibleRefusal({ ...plan, upload }) ? plan.refusal : 'none';
  return {
    ...plan,
    upload,
    download: feasibleDownload({ ...plan, ending }),
    ending,
    refusal,
    expectsContinue: plan.expectsContinue && upload.size > 0 && plan.client !== 'h1.0',
    coding: plan.route.includes('compress') ? plan.coding : undefined,
  };
}

function feasibleUpload({ upload, method, client, backend }: Plan): Transfer {
  if (method === 'GET') return { ...upload, ...NO_BODY };
  const hasLength = upload.hasLength || client === 'h1.0';
  const hasTrailers = !hasLength && backend !== 'fastcgi';
  return { ...upload, hasLength, trailerBytes: hasTrailers ? Math.min(upload.trailerBytes, 4000) : 0 };
}

function feasibleDownload({ download, route, backend, ending }: Plan): Transfer {
  const hasLength = download.hasLength && ending !== 'backend-resets';
  const hasTrailers =
    !hasLength && backend !== 'fastcgi' && ending !== 'close' && ending !== 'backend-resets';
  const trailerBytes = Math.min(download.trailerBytes, isHttp2(backend) ? Infinity : 4000);
  // An early response fits into the first window, so that it is complete when the backend resets its stream.
  const limit = Math.min(ending === 'early' ? 60_000 : Infinity, route.includes('rate') ? 300_000 : Infinity);
  return {
    ...download,
    size: Math.min(download.size, limit),
    hasLength,
    trailerBytes: hasTrailers ? trailerBytes : 0,
  };
}

function isFeasibleEnding({ ending, upload, download, backend }: Plan): boolean {
  if (ending === 'early' || ending.endsWith('upload')) return upload.size > 0;
  if (ending === 'close') return backend.startsWith('h1');
  if (ending === 'backend-resets') return backend === 'h1' && download.size > 0;
  return ending !== 'backend-aborts-download' || download.size > 0;
}

function isFeasibleRefusal({ refusal, route, method, backend, upload }: Plan): boolean {
  if (refusal === 'stream') return isHttp2(backend) && upload.size <= 16 * KIB;
  return route.includes('retry') && method !== 'POST';
}
