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

interface Observation {
  readonly store: SampleStore;
  readonly assets: AssetStore;
  /** Aborted once the workers are to stop sampling. */
  readonly ended: AbortController;
  sampling: Sampling;
}

/**
 * The main thread's part of `advise`. It runs one observation at a time for operators, and keeps its advice. Observations
 * of other routes can run beside it.
 */
export class Advisor implements AdviceSource {
  readonly routePrefixes: AdvisorSettings['routePrefixes'];
  readonly #bus: MessageBus;
  readonly #settings: AdvisorSettings;
  readonly #running = new Map<number, Observation>();
  #state: AdviceState = {};
  #observations = 0;

  constructor(bus: MessageBus, settings: AdvisorSettings) {
    this.#bus = bus;
    this.#settings = settings;
    this.routePrefixes = settings.routePrefixes;
    bus.subscribe(SAMPLE_BATCHES, (batch) => {
      const current = this.#running.get(batch.observation);
      if (!current) return;
      current.store.add(batch);
      current.assets.add(batch.assets, settings.routeOf);
      const { urlRate, requestRate } = current.store;
      if (urlRate === current.sampling.urlRate && requestRate === current.sampling.requestRate) return;
      current.sampling = { ...current.sampling, urlRate, requestRate };
      this.#publish();
    });
  }

  get state(): AdviceState {
    return this.#state;
  }

  /** For operators. It cuts short the other observations of the same routes. */
  async observe(request: AdviceRequest, signal: AbortSignal): Promise<Advice> {
    for (const { ended } of this.#overlapping(request)) ended.abort();
    const kept = this.#state;
    this.#state = { ...kept, observingUntilMs: Date.now() + request.durationMs };
    try {
      const advice = {
        ...(await this.#observe(request, signal)),
        ...(request.routePrefixes && { isForOneRoute: true as const }),
      };
      this.#state =
        kept.advice && !replaces(advice, kept.advice, !signal.aborted)
          ? { advice: kept.advice, latest: advice }
          : { advice };
      return advice;
    } catch (error) {
      this.#state = kept;
      throw error;
    }
  }

  /** Leaves {@link state} alone. Undefined if one of the routes is being observed, because a response has only one tap. */
  observeIfFree(request: AdviceRequest, signal: AbortSignal): Promise<Advice> | undefined {
    return this.#overlapping(request).length === 0 ? this.#observe(request, signal) : undefined;
  }

  #active(): readonly Observation[] {
    return [...this.#running.values()].filter(({ ended }) => !ended.signal.aborted);
  }

  #overlapping({ routePrefixes: wanted = [''] }: AdviceRequest): readonly Observation[] {
    return this.#active().filter(({ sampling: { routePrefixes = [''] } }) =>
      routePrefixes.some((one) => wanted.some((other) => one.startsWith(other) || other.startsWith(one))),
    );
  }

  #publish(): void {
    this.#bus.publish(
      SAMPLING,
      this.#active().map(({ sampling }) => sampling),
    );
  }

  async #observe({ durationMs, routePrefixes }: AdviceRequest, signal: AbortSignal): Promise<Advice> {
    const startedAtMs = Date.now();
    const sampling = {
      observation: ++this.#observations,
      seed: randomInt(2 ** 31),
      urlRate: 1,
      requestRate: 1,
      ...(routePrefixes && { routePrefixes }),
    };
    const { replica, cacheBytes, routeOf, served } = this.#settings;
    const ended = new AbortController();
    const current = { store: new SampleStore(routeOf), assets: new AssetStore(), sampling, ended };
    this.#running.set(sampling.observation, current);
    this.#publish();
    // An observation that is cut short still gives advice.
    await setTimeout(durationMs, undefined, {
      signal: AbortSignal.any([signal, ended.signal]),
      ref: false,
    }).catch(() => undefined);
    const observedMs = Date.now() - startedAtMs;
    ended.abort();
    this.#publish();
    // Without the last batch of a stuck worker the advice is still good.
    await this.#settings.roundTrip().catch(() => undefined);
    this.#running.delete(sampling.observation);
    const advise: Advise = async (traffic) => {
      const isEnough = traffic.requests + traffic.cachedRequests >= MIN_SAMPLES;
      const files = isEnough ? current.assets.filesOf(traffic.route) : [];
      const observation = { traffic, files, observedMs };
      const steps = adviseRoute(traffic, cacheBytes(), served() !== 'proxy' && addsAssetTtl(observation));
      let step = steps.next();
      for (; step.done !== true; step = steps.next()) await setImmediate();
      return adviseAssets(step.value, observation, served());
    };
    return {
      replica,
      startedAtMs,
      observedMs,
      cacheBytes: cacheBytes(),
      ...(await adviseRoutes(current.store, advise)),
    };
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
