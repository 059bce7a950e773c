import type { Counters } from '../../../shared/telemetry/engine-counters.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { ExchangeObserver } from './exchange-record.js';
import type { ResponseCache } from './caching/response-cache.js';
import type { Throttle } from './throttle.js';
import type { Router } from './route/router.js';
import type { BackendQueues } from './queue/backend-queues.js';
import type { Exchange } from './exchange.js';
import type { LoadShedder } from './load-shedder.js';
import type { InlineEncoders } from './compression/inline-encoders.js';

/** The services that the exchanges of a worker share. */
export interface ExchangeServices {
  /**
   * The routing tables of the newest revision, replaced as a whole. An exchange reads them once, when it
   * begins.
   */
  readonly router: Router;
  /** Selects the namespaces whose new requests get 503. Undefined while there are none. */
  throttle?: Throttle | undefined;
  /** Rejects requests while the worker is overloaded. Undefined if load shedding is off. */
  readonly shedder?: LoadShedder | undefined;
  /** The responses to ACME challenges, by path. Undefined while there are none. */
  challenges?: ReadonlyMap<string, string> | undefined;
  /** If undefined, nothing is cached. */
  readonly cache: ResponseCache | undefined;
  /** Tells whether an access control was edited after `time`, which is a value of `performance.now()`. */
  readonly controls?: { changedSince(key: string, time: number): boolean };
  /** If undefined, responses are compressed on the thread pool. */
  readonly encoders?: InlineEncoders | undefined;
  readonly sampler?: ExchangeSampler;
  readonly queues?: BackendQueues;
  readonly observer: ExchangeObserver;
  readonly counters: Counters;
  readonly wheel: TimerWheel;
}

/** Samples traffic for the `advise` command. */
export interface ExchangeSampler {
  /** While this is false, callers skip {@link observe}. */
  readonly isActive: boolean;
  /** Called just before the cache lookup. It may set `exchange.tap` if the backend has no cache policy. */
  observe(exchange: Exchange): void;
}
