import { randomInt } from 'node:crypto';
import { setImmediate, setTimeout } from 'node:timers/promises';

import { SAMPLE_BATCHES, SAMPLING } from '../../engine/observability/sampling/traffic-sampler.js';
import type { MessageBus } from '../../engine/base/threads/message-bus.js';
import type { Sampling } from '../../shared/ir/traffic-sample.js';
import type { AdviceRequest, AdviceSource } from '../management/advice-handlers.js';
import type { Advice, AdviceState, RouteAdvice } from '../management/api/advice.js';
import { addsAssetTtl, adviseAssets, type Served } from './advise-assets.js';
import { adviseRoute, MIN_SAMPLES } from './advise-route.js';
import { AssetStore } from './asset-store.js';
import { type RouteTraffic, SampleStore } from './sample-store.js';

/** The busiest routes get advice. */
const MAX_ADVISED_ROUTES = 100;

/** About a minute: a timer may end a little early by the wall clock. */
const LONG_ENOUGH_MS = 59_000;

type Advise = (traffic: RouteTraffic) => Promise<RouteAdvice>;

export interface AdvisorSettings {
  readonly replica: string;
  /** Resolves when every worker has handled the messages that were sent to it before. */
  readonly roundTrip: () => Promise<unknown>;
  /** The size of the default cache. */
  readonly cacheBytes: () => number;
  /** The object that a route's key belongs to. */
  readonly routeOf: (key: string) => string;
  readonly routePrefixes: (route: string) => readonly string[] | undefined;
  readonly served: () => Served;
}

/** The main thread's part of `advise`: runs one observation at a time, and keeps the advice of the last one. */
export class Advisor implements AdviceSource {
  readonly routePrefixes: AdvisorSettings['routePrefixes'];
  readonly #bus: MessageBus;
  readonly #settings: AdvisorSettings;
  #current: { store: SampleStore; assets: AssetStore; sampling: Sampling; isOver: boolean } | undefined;
  #state: AdviceState = {};
  #observations = 0;

  constructor(bus: MessageBus, settings: AdvisorSettings) {
    this.#bus = bus;
    this.#settings = settings;
    this.routePrefixes = settings.routePrefixes;
    bus.subscribe(SAMPLE_BATCHES, (batch) => {
      const current = this.#current;
      if (current?.sampling.observation !== batch.observation) return;
      current.store.add(batch);
      current.assets.add(batch.assets, settings.routeOf);
      const { urlRate, requestRate } = current.store;
      if (
        current.isOver ||
        (urlRate === current.sampling.urlRate && requestRate === current.sampling.requestRate)
      )
        return;
      current.sampling = { ...current.sampling, urlRate, requestRate };
      bus.publish(SAMPLING, current.sampling);
    });
  }

  get state(): AdviceState {
    return this.#state;
  }

  async observe({ durationMs, routePrefixes }: AdviceRequest, signal: AbortSignal): Promise<Advice> {
    const startedAtMs = Date.now();
    const sampling = {
      observation: ++this.#observations,
      seed: randomInt(2 ** 31),
      urlRate: 1,
      requestRate: 1,
      ...(routePrefixes && { routePrefixes }),
    };
    const { replica, cacheBytes, routeOf, served } = this.#settings;
    const current = { store: new SampleStore(routeOf), assets: new AssetStore(), sampling, isOver: false };
    this.#current = current;
    const kept = this.#state;
    this.#state = { ...kept, observingUntilMs: startedAtMs + durationMs };
    this.#bus.publish(SAMPLING, sampling);
    // An observation that is cut short still gives advice.
    await setTimeout(durationMs, undefined, { signal, ref: false }).catch(() => undefined);
    const observedMs = Date.now() - startedAtMs;
    const isCutShort = signal.aborted;
    current.isOver = true;
    this.#bus.publish(SAMPLING, undefined);
    // Without the last batch of a stuck worker the advice is still good.
    await this.#settings.roundTrip().catch(() => undefined);
    this.#current = undefined;
    const advise: Advise = async (traffic) => {
      const isEnough = traffic.requests + traffic.cachedRequests >= MIN_SAMPLES;
      const files = isEnough ? current.assets.filesOf(traffic.route) : [];
      const observation = { traffic, files, observedMs };
      const steps = adviseRoute(traffic, cacheBytes(), served() !== 'proxy' && addsAssetTtl(observation));
      let step = steps.next();
      for (; step.done !== true; step = steps.next()) await setImmediate();
      return adviseAssets(step.value, observation, served());
    };
    try {
      const advice = {
        replica,
        startedAtMs,
        observedMs,
        ...(routePrefixes && { isForOneRoute: true as const }),
        cacheBytes: cacheBytes(),
        ...(await adviseRoutes(current.store, advise)),
      };
      this.#state =
        kept.advice && !replaces(advice, kept.advice, !isCutShort)
          ? { advice: kept.advice, latest: advice }
          : { advice };
      return advice;
    } catch (error) {
      this.#state = kept;
      throw error;
    }
  }
}

/** Every viewer sees the kept advice, so only an observation that says as much replaces it. */
function replaces(advice: Advice, kept: Advice, isComplete: boolean): boolean {
  const isConclusive = ({ routes }: Advice): boolean =>
    routes.some(({ verdict }) => verdict !== 'too-little-traffic');
  if (!isConclusive(kept)) return true;
  if (!isConclusive(advice) || (advice.isForOneRoute && !kept.isForOneRoute)) return false;
  return advice.observedMs >= kept.observedMs || (isComplete && advice.observedMs >= LONG_ENOUGH_MS);
}

/** Yields to the event loop between simulations, so that probes and changes are not held up. */
async function adviseRoutes(
  store: SampleStore,
  advise: Advise,
): Promise<Pick<Advice, 'routes' | 'omittedRoutes'>> {
  const busiest = store
    .routes()
    .toSorted((a, b) => b.requests + b.cachedRequests - a.requests - a.cachedRequests);
  const advice: RouteAdvice[] = [];
  for (const traffic of busiest.slice(0, MAX_ADVISED_ROUTES)) {
    advice.push(await advise(traffic));
    await setImmediate();
  }
  const omittedRoutes = busiest.length - advice.length;
  return {
    routes: advice.sort((a, b) => (b.savings?.backendMs ?? -1) - (a.savings?.backendMs ?? -1)),
    ...(omittedRoutes > 0 && { omittedRoutes }),
  };
}
