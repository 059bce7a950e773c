import { Type } from '@sinclair/typebox';

import { processLimits } from '../../shared/util/process/process-limits.js';
import { defaultBudgetBytes, MIN_INSPECTORS } from '../default-sizes.js';
import { section, value } from '../../shared/formats/options/fields.js';
import {
  integerWithin,
  oneOf,
  readDuration,
  readName,
  readTimeLimit,
  sizeFrom,
} from '../../shared/formats/options/readers.js';

/** The settings of the worker threads, which serve the traffic. */
export interface EngineOptions {
  /** 0 derives the number from the available cores and memory. */
  readonly workers: number;
  readonly transport: 'auto' | 'epoll' | 'handle' | 'net';
  readonly memoryBudgetBytes: number;
  /** 0 disables the warm-up. */
  readonly warmUpMs: number;
  /** 0 disables load shedding. */
  readonly maxQueueDelayMs: number;
  readonly waf: {
    readonly library: string;
    readonly ruleSet?: string;
    readonly timeoutMs: number;
    readonly inspectors?: number;
  };
}

export const MAX_WORKERS = 256;
/** The warm-up must end before the main thread's call to the worker times out. */
const MAX_WARM_UP_MS = 50_000;
export const readTransport = oneOf(['auto', 'epoll', 'handle', 'net']);

const wafSection = section(
  {
    library: value(readName, {
      default: 'libmodsecurity.so.3',
      meaning: 'The ModSecurity 3 library for the web application firewall: a name or a path.',
    }),
    rule_set: Type.Optional(
      value(readName, {
        otherwise: "Debian's package `modsecurity-crs`",
        meaning:
          'A directory with another Core Rule Set: `crs-setup.conf`, `rules` and optionally `plugins`.',
      }),
    ),
    timeout: value(readTimeLimit, { default: '5s', meaning: 'The deadline for inspecting one request.' }),
    inspectors: Type.Optional(
      value(integerWithin(MIN_INSPECTORS, 1024), {
        otherwise: "one for each 200 MiB of the container's memory, from 5 to 3 plus twice the workers",
        meaning: 'The most inspector processes, for all workers together.',
      }),
    ),
  },
  ({ rule_set: ruleSet, timeout, ...same }): EngineOptions['waf'] => ({
    ...same,
    ...(ruleSet !== undefined && { ruleSet }),
    timeoutMs: timeout,
  }),
);

export const engineSection = section(
  {
    workers: value(integerWithin(0, MAX_WORKERS), {
      default: 0,
      meaning:
        "The number of worker threads. 0 means one per available core, limited to what half of the container's memory allows at 96 MiB each, and to what [fits](../reference/sizing.md#memory) beside the first configuration.",
    }),
    memory_budget_bytes: Type.Optional(
      value(sizeFrom(0), {
        otherwise: "an eighth of the container's memory, at most 1Gi",
        meaning:
          'The memory for buffered bodies in transit, across all threads. The cache has its own limit.',
      }),
    ),
    transport: value(readTransport, {
      default: 'auto',
      meaning:
        'The socket transport: `epoll` (Linux system calls through a native library), `handle` (libuv) or `net` (the documented Node.js API). `auto` uses the first that passes its self-test.',
    }),
    warm_up: value(readDuration, {
      default: '5s',
      meaning:
        'The longest time that readiness waits for the workers to warm up, at most 50s. `0s` turns the warm-up off.',
    }),
    max_queue_delay: value(readDuration, {
      default: '1s',
      meaning:
        'When requests keep waiting longer than this for a worker, it sheds load with 503 until it has caught up. `0s` turns load shedding off.',
    }),
    waf: wafSection,
  },
  ({ memory_budget_bytes, warm_up, max_queue_delay, ...same }): EngineOptions => ({
    ...same,
    warmUpMs: Math.min(warm_up, MAX_WARM_UP_MS),
    maxQueueDelayMs: max_queue_delay,
    memoryBudgetBytes: memory_budget_bytes ?? defaultBudgetBytes(processLimits()),
  }),
);
