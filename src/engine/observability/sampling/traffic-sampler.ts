import { crc32 } from 'node:zlib';
import { mergeSamples, type PathSample } from '../../../shared/ir/asset-recipe.js';
import { constantHeadersOf } from '../../../shared/ir/http-filter.js';
import {
  type RouteCount,
  type SampleBatch,
  type Sampling,
  TRACKING_PARAMETERS,
  type TrafficSample,
} from '../../../shared/ir/traffic-sample.js';
import { combine, hashText } from '../../../shared/util/hash.js';
import type { Writable } from '../../../shared/util/writable.js';
import { hasOrHad } from '../../cache/keys/hidden-fields.js';
import { cacheControlOf } from '../../cache/semantics/cache-control.js';
import { Bypass } from '../../cache/semantics/request-rules.js';
import { RequesterRules } from '../../cache/sharing/requester-rules.js';
import { Requester } from '../../cache/sharing/requester.js';
import { isIdentified } from '../../pipeline/exchange/exchange-record.js';
import type { ExchangeSampler } from '../../pipeline/exchange/exchange-services.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { isStandard } from './request-facts.js';
import { SampleTap } from './sample-tap.js';
import { CACHE_HITS } from '../../../shared/telemetry/traffic-counters.js';

/** Undefined ends the observation. */
export const SAMPLING = new Topic<Sampling | undefined>('sampling', { keepsLast: true });
export const SAMPLE_BATCHES = new Topic<SampleBatch>('sample batches');

const SAMPLE_BATCH_MS = 250;
const MAX_BATCH_SAMPLES = 500;
/** More requests for one URL within a batch have the outcome that is forecast, and show nothing new. */
const MAX_REPEATS = 3;
/** Repeats are distinguished by the headers that responses usually vary by, and by those in a printed policy's key. */
const VARYING_HEADERS = ['accept-encoding', 'accept-language', 'user-agent', 'cookie'];

/** A worker's part of `advise`: counts all requests, and sends samples of some to the main thread. */
export class TrafficSampler implements ExchangeSampler {
  isActive = false;
  readonly #bus: MessageBus;
  #sampling: Sampling | undefined;
  #timer: NodeJS.Timeout | undefined;
  #samples: TrafficSample[] = [];
  #counts = new Map<string, RouteCount>();
  #paths: Samples = new Map();
  readonly #repeats = new Map<number, number>();

  constructor(bus: MessageBus) {
    this.#bus = bus;
    bus.subscribe(SAMPLING, (sampling) => {
      this.#flush();
      clearInterval(this.#timer);
      this.#sampling = sampling;
      this.isActive = sampling !== undefined;
      if (sampling) this.#timer = setInterval(this.#flush, SAMPLE_BATCH_MS).unref();
    });
  }

  observe(exchange: Exchange): void {
    const sampling = this.#sampling;
    const route = exchange.rule?.route ?? '';
    if (!sampling || exchange.request.upgrade !== '' || !isObserved(route, sampling)) return;
    const { handler, stripCookies = [] } = exchange.backend?.policy ?? {};
    const { seed } = sampling;
    const paths = (): Samples | undefined => (this.#sampling?.seed === seed ? this.#paths : undefined);
    // A rule that strips all cookies already has the recipe for assets.
    if (handler !== 'proxycache' || !stripCookies.includes('*')) samplePath(exchange, seed, paths);
    if (handler === 'proxycache') this.#countCached(exchange, route);
    else {
      this.#countOf(route).requests++;
      this.#sample(exchange, route, sampling);
    }
  }

  #countCached(exchange: Exchange, route: string): void {
    exchange.atEnd(() => {
      if (!this.isActive) return;
      const count = this.#countOf(route);
      count.cachedRequests++;
      if (CACHE_HITS.some((status) => status !== 'rhit' && status === exchange.cacheResult)) count.hits++;
    });
  }

  #sample(exchange: Exchange, route: string, { seed, urlRate, requestRate, observation }: Sampling): void {
    const { target, tracking, names } = splitTracking(exchange.originalPath);
    const urlHash = hashText(target, hashText(exchange.originalAuthority, seed));
    const urlLot = urlHash / 2 ** 32;
    const requestLot = Math.random();
    const isUrlSampled = urlLot < urlRate && !this.#isRepeat(exchange, hashText(tracking, urlHash));
    if (!isUrlSampled && requestLot >= requestRate) return;
    // As in the cache key, each rule and backend has entries of its own.
    const owner = `${exchange.client.scheme} ${route} ${exchange.rule?.index ?? 0} ${exchange.backend?.upstream?.key ?? ''} ${target}`;
    const selection = {
      route,
      urlLot: isUrlSampled ? urlLot : 1,
      requestLot,
      url: urlHash * 2 ** 20 + (hashText(owner, seed) >>> 12),
      tracking: tracking === '' ? 0 : hashText(tracking, seed),
      trackingNames: names,
    };
    exchange.tap = new SampleTap(exchange, selection, seed, (sample) => {
      if (this.#sampling?.observation === observation && this.#samples.push(sample) >= MAX_BATCH_SAMPLES)
        this.#flush();
    });
  }

  #isRepeat({ request: { fields } }: Exchange, urlHash: number): boolean {
    let hash = urlHash;
    fields.forEach((name, value) => {
      if (VARYING_HEADERS.includes(name) || !isStandard(name))
        hash = combine(hash, hashText(`${name}:${value}`));
    });
    const key = hash >>> 2;
    const repeats = this.#repeats.get(key) ?? 0;
    if (repeats < MAX_REPEATS) this.#repeats.set(key, repeats + 1);
    return repeats >= MAX_REPEATS;
  }

  #countOf(route: string): RouteCount {
    let count = this.#counts.get(route);
    if (!count) this.#counts.set(route, (count = { requests: 0, cachedRequests: 0, hits: 0 }));
    return count;
  }

  readonly #flush = (): void => {
    if (!this.#sampling || this.#counts.size + this.#samples.length + this.#paths.size === 0) return;
    this.#bus.publish(SAMPLE_BATCHES, {
      observation: this.#sampling.observation,
      samples: this.#samples,
      counts: this.#counts,
      paths: this.#paths,
    });
    this.#samples = [];
    this.#counts = new Map();
    this.#paths = new Map();
    this.#repeats.clear();
  };
}

function isObserved(route: string, { routePrefixes }: Sampling): boolean {
  return !routePrefixes || routePrefixes.some((prefix) => route.startsWith(prefix));
}

interface SplitTarget {
  /** Path and query without tracking parameters. */
  readonly target: string;
  readonly tracking: string;
  /** One bit for each name. */
  readonly names: number;
}

const INDEXES: ReadonlyMap<string, number> = new Map(TRACKING_PARAMETERS.map((name, index) => [name, index]));

function splitTracking(target: string): SplitTarget {
  const start = target.indexOf('?');
  if (start < 0) return { target, tracking: '', names: 0 };
  let kept = '';
  let tracking = '';
  let names = 0;
  for (const pair of target.slice(start + 1).split('&')) {
    const [name = ''] = pair.split('=', 1);
    const index = INDEXES.get(name.startsWith('utm_') ? 'utm_*' : name);
    if (index === undefined) kept += `&${pair}`;
    else {
      tracking += `&${pair}`;
      names |= 1 << index;
    }
  }
  return { target: target.slice(0, start) + kept, tracking, names };
}

const CODE_FILE = /\.(?:m?js|wasm|css|woff2?|[ot]tf|eot)$/i;
const IMAGE_FILE = /\.(?:png|jpe?g|gif|svg|webp|avif|ico)$/i;
/** Servers that do not know a font or WebAssembly send it as `octet-stream`. */
const STATIC_TYPE = /javascript|text\/css|image\/|font|wasm|octet-stream/i;
const MAX_PATH_LENGTH = 256;

type Samples = Map<string, PathSample>;

/** Observes the backend's response before the cache does. When the exchange ends, adds it to the current `samples`. */
function samplePath(exchange: Exchange, seed: number, samples: () => Samples | undefined): void {
  const sample = requestSampleOf(exchange, seed);
  const isFile = sample.kind !== 'other';
  const url = isFile ? hashText(exchange.originalPath, seed) : 0;
  let response = { status: 0, coding: '', etag: '', checksum: seed };
  exchange.observeResponse = (chunk, head) => {
    if (head) {
      const coding = head.fields.get('content-encoding') ?? '';
      // A compressed body can contain a time or random padding, so its `ETag` is compared instead.
      const etag = coding && (head.fields.get('etag') ?? '');
      response = { status: head.status, coding, etag, checksum: seed };
      Object.assign(sample, { requests: Number(!sample.header), problem: problemOf(head) });
    }
    if (!isFile || response.status !== 200 || exchange.originalMethod !== 'GET') return;
    response.checksum = crc32(chunk.view(), response.checksum);
    if (chunk.last) sample.digest = response.etag ? crc32(response.etag) : response.checksum;
  };
  exchange.atEnd(() => {
    const status = response.status || exchange.status; // A cache hit has no status from the backend.
    if (status === 404 && isFile) Object.assign(sample, { requests: 0, client: undefined });
    else if ([401, 403].includes(status)) sample.problem = 'was denied';
    else if (status < 200 || status >= 400 || exchange.originalMethod === 'OPTIONS') return;
    else if (status >= 300 && status !== 304) sample.problem = 'was redirected';
    const key = [sample.route, sample.host, sample.path, url, response.coding].join(' ');
    samples()?.set(key, mergeSamples(samples()?.get(key), sample));
  });
}

function requestSampleOf(exchange: Exchange, seed: number): Writable<PathSample> {
  const { originalAuthority, originalPath, originalMethod, route, request } = exchange;
  const path = originalPath.slice(0, MAX_PATH_LENGTH).replace(/\?.*/s, '');
  const kind = kindOf(originalMethod, path);
  const header = kind === 'other' ? undefined : personalHeaderOf(exchange)?.slice(0, MAX_PATH_LENGTH);
  const { hostname: host = '', origin = '' } =
    URL.parse(`${exchange.client.scheme}://${originalAuthority}`) ?? {};
  const urlToCheck = request.fields.has('cookie') ? origin + path : undefined;
  const target = { route: route?.rule.route ?? '', matchedPrefix: route?.matchedPrefix, host, path, kind };
  const client = clientOf(exchange, header, seed);
  return { ...target, requests: 0, header, isIdentified: isIdentified(exchange), urlToCheck, client };
}

function clientOf({ caller, request }: Exchange, header: string | undefined, seed: number): number {
  const credentials = ['cookie', header ?? ''].flatMap((name) => request.fields.getAll(name));
  const identity = caller?.principal ?? credentials.join();
  return identity === '' ? 0 : hashText(identity, seed);
}

/**
 * Classifies by file extension, because a script such as `messages.php` may depend on a cookie even if all observed
 * clients got the same response.
 */
function kindOf(method: string, path: string): PathSample['kind'] {
  if (method !== 'GET' && method !== 'HEAD') return 'other';
  return CODE_FILE.test(path) ? 'code' : IMAGE_FILE.test(path) ? 'image' : 'other';
}

/** Returns the request header that would prevent caching under `ASSET_CACHING`, which strips cookies and inherits `bypass`. */
function personalHeaderOf(exchange: Exchange): string | undefined {
  const { policy, constantHeaders } = exchange.backend ?? {};
  const { fields } = exchange.request;
  if (policy && Bypass.of({ ...policy, stripCookies: ['*'] })?.concerns(fields))
    return policy.bypassHeaders?.find((name) => hasOrHad(fields, name)) ?? 'cookie';
  const constants = constantHeaders ?? constantHeadersOf(exchange.rule?.source?.filters);
  const keyHeaders = [...(policy?.keyHeaders ?? []), 'cookie'];
  const settings = { ...policy, keyHeaders, keyAuthenticated: 'shared', storesOnlyAnonymous: true } as const;
  return new Requester(exchange, new RequesterRules(settings, constants)).barredBy;
}

function problemOf({ status, fields }: ResponseHead): string | undefined {
  // A cookie usually overrides the browser's language.
  if (/accept-language/i.test(fields.getAll('vary').join())) return 'varies by language';
  const { directives } = cacheControlOf(fields);
  if (directives.has('private') || directives.has('no-store')) return 'is private';
  return status !== 200 || STATIC_TYPE.test(fields.get('content-type') ?? '') ? undefined : 'is not static';
}
