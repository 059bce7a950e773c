/** The site that a warm-up requests. The main thread translates it, and each worker serves it on loopback. */
import { ThreadMethod } from '../../engine/base/threads/thread-channel.js';
import type { ConfigurationDelta } from '../../engine/runtime/data-plane/configuration-delta.js';

/** V8 specializes code for a closure that it has seen alone, so each kind of rule exists several times. */
export const SAMPLE_HOSTS: readonly string[] = ['a', 'b', 'c', 'd'].map((name) => `${name}.warm-up.invalid`);
export const CACHED_PREFIX = '/static';

export interface WarmUpOrder {
  /** The whole configuration of the site. The worker chooses its ports. */
  readonly site: ConfigurationDelta;
  readonly limitMs: number;
}

/** Resolves with the number of requests that the worker has served to itself. */
export const WARM_UP = new ThreadMethod<WarmUpOrder, number>('warm up');
