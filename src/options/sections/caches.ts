import { Type } from '@sinclair/typebox';

import type { TierOptions } from '../../engine/cache/tiers/tier-options.js';
import { processLimits } from '../../shared/util/process/process-limits.js';
import { defaultCacheBytes } from '../default-sizes.js';
import { named, section, value } from '../../shared/formats/options/fields.js';
import { oneOf, readDuration, sizeFrom } from '../../shared/formats/options/readers.js';
import { filesystemSection, indexSection } from './filesystem.js';
import { redisSection } from './redis.js';

/** A cache that policies and classes name. */
export interface CacheOptions {
  /** Of the whole process. */
  readonly maxSizeBytes: number;
  readonly maxObjectSizeBytes: number;
  /** The second tier. */
  readonly tier?: TierOptions;
}

const memorySection = section(
  {
    max_size_bytes: Type.Optional(
      value(sizeFrom(0), {
        otherwise: "512Mi, or a quarter of the container's memory if that is less",
        meaning: 'The hard memory limit of the cache, shared by all worker threads.',
      }),
    ),
  },
  (given) => ({ maxSizeBytes: given.max_size_bytes ?? defaultCacheBytes(processLimits()) }),
);

const cacheSection = section(
  {
    provider: value(oneOf(['memory', 'filesystem', 'redis']), {
      default: 'memory',
      meaning: 'The [second tier](../guides/persistent-cache.md). Memory is always the first tier.',
    }),
    memory: memorySection,
    filesystem: filesystemSection,
    index: indexSection,
    redis: redisSection,
    max_object_size_bytes: value(sizeFrom(0), {
      default: 8_388_608,
      meaning:
        'Larger responses are streamed instead of cached. Range requests for them are cached in slices.',
    }),
  },
  ({ provider, memory, filesystem, index, redis, max_object_size_bytes }): CacheOptions => ({
    ...memory,
    maxObjectSizeBytes: max_object_size_bytes,
    ...(provider === 'filesystem' && { tier: { ...filesystem, ...index } }),
    ...(provider === 'redis' && { tier: redis }),
  }),
);

export const cachesSection = named(cacheSection, { named: 'name', default: { default: {} } });

/** Lifetimes in ms by status. */
export const negativeCachesSection = named(
  named(
    value(readDuration, {
      meaning: 'How long responses with this status (300 to 599) are cached, regardless of their headers.',
    }),
    { named: 'status', pattern: '^[3-5]\\d\\d$', mustBe: 'a status from 300 to 599, such as 404' },
  ),
  { named: 'name', isLive: true, default: { default: {} } },
);
