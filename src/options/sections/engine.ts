import { Type } from '@sinclair/typebox';

import { processLimits } from '../../util/process/process-limits.js';
import { defaultBudgetBytes } from '../default-sizes.js';
import { section, value } from '../fields.js';
import { integerWithin, oneOf, sizeFrom } from '../readers.js';

/** The threads that serve traffic. */
export interface EngineOptions {
  /** 0: as cores and memory allow. */
  readonly workers: number;
  readonly transport: 'auto' | 'epoll' | 'handle' | 'net';
  readonly memoryBudgetBytes: number;
}

export const MOST_WORKERS = 256;
export const readTransport = oneOf(['auto', 'epoll', 'handle', 'net']);

export const engineSection = section(
  {
    workers: value(integerWithin(0, MOST_WORKERS), {
      default: 0,
      meaning:
        'worker threads; 0 is one for each core that the container may use, and fewer when half of its memory is too small for them (96 MiB each)',
    }),
    memory_budget_bytes: Type.Optional(
      value(sizeFrom(0), {
        otherwise: 'an eighth of the memory of the container, at most 1Gi',
        meaning:
          'memory for copies of bodies in transit, for all threads together; the cache has its own limit',
      }),
    ),
    transport: value(readTransport, {
      default: 'auto',
      meaning:
        'transport: `epoll` (system calls of Linux, by a native library), `handle` (libuv), `net` (documented Node API); `auto` takes the first that passes its self-test',
    }),
    wire: value(readTransport, {
      default: 'auto',
      meaning: 'former name of `transport`; applies while `transport` is `auto`',
    }),
  },
  ({ transport, wire, memory_budget_bytes, ...same }): EngineOptions => ({
    ...same,
    memoryBudgetBytes: memory_budget_bytes ?? defaultBudgetBytes(processLimits()),
    transport: transport === 'auto' ? wire : transport,
  }),
);
