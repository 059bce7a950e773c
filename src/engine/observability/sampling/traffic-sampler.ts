import {
  type AssetSample,
  mergeAssetSamples,
  type RouteCount,
  type SampleBatch,
  type Sampling,
  TRACKING_PARAMETERS,
  type TrafficSample,
} from '../../../shared/ir/traffic-sample.js';
import { combine, hashText } from '../../../shared/util/hash.js';
import type { ExchangeSampler } from '../../pipeline/exchange/exchange-services.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';
import { isStandard } from './request-facts.js';
import { sampleAsset } from './sample-asset.js';
import { SampleTap } from './sample-tap.js';
import { CACHE_HITS } from '../../../shared/telemetry/traffic-counters.js';

/** The running observations. No two of them select the same route. */
export const SAMPLING = new Topic<readonly Sampling[]>('sampling', { keepsLast: true });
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
  #observations: readonly Observation[] = [];

  constructor(bus: MessageBus) {
    bus.subscribe(SAMPLING, (samplings) => {
      const before = this.#observations;
      this.#observations = samplings.map((sampling) => {
        const known = before.find((one) => one.sampling.observation === sampling.observation);
        return known?.update(sampling) ?? new Observation(bus, sampling);
      });
      for (const observation of before) if (!this.#observations.includes(observation)) observation.end();
      this.isActive = samplings.length > 0;
    });
  }

  observe(exchange: Exchange): void {
    const route = exchange.rule?.route ?? '';
    if (exchange.request.upgrade !== '') return;
    this.#observations.find(({ sampling }) => isObserved(route, sampling))?.observe(exchange, route);
  }
}

class Observation {
  sampling: Sampling;
  readonly #bus: MessageBus;
  readonly #timer: NodeJS.Timeout;
  #isOver = false;
  #samples: TrafficSample[] = [];
  #counts = new Map<string, RouteCount>();
  #assets = new Map<string, AssetSample>();
  readonly #repeats = new Map<number, number>();

  constructor(bus: MessageBus, sampling: Sampling) {
    this.#bus = bus;
    this.sampling = sampling;
    this.#timer = setInterval(this.#flush, SAMPLE_BATCH_MS).unref();
  }

  update(sampling: Sampling): this {
    this.#flush();
    this.sampling = sampling;
    return this;
  }

  end(): void {
    this.#flush();
    clearInterval(this.#timer);
    this.#isOver = true;
  }

  observe(exchange: Exchange, route: string): void {
    sampleAsset(exchange, this.sampling.seed, (key, sample) => {
      this.#assets.set(key, mergeAssetSamples(this.#assets.get(key), sample));
    });
    if (exchange.backend?.policy?.handler === 'proxycache') this.#countCached(exchange, route);
    else {
      this.#countOf(route).requests++;
      this.#sample(exchange, route);
    }
  }

  #countCached(exchange: Exchange, route: string): void {
    exchange.atEnd(() => {
      const count = this.#countOf(route);
      count.cachedRequests++;
      if (CACHE_HITS.some((status) => status !== 'rhit' && status === exchange.cacheResult)) count.hits++;
    });
  }

  #sample(exchange: Exchange, route: string): void {
    const { seed, urlRate, requestRate } = this.sampling;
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
      if (this.#samples.push(sample) >= MAX_BATCH_SAMPLES) this.#flush();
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
    if (this.#isOver || this.#counts.size + this.#samples.length + this.#assets.size === 0) return;
    this.#bus.publish(SAMPLE_BATCHES, {
      observation: this.sampling.observation,
      samples: this.#samples,
      counts: this.#counts,
      assets: this.#assets,
    });
    this.#samples = [];
    this.#counts = new Map();
    this.#assets = new Map();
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
