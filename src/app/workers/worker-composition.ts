import { CountUpkeep } from '../../controls/rate-limit/count-upkeep.js';
import { CACHE_EFFECTS } from '../../controls/definitions.js';
import { CONTROL_REGISTRY } from '../../controls/steps.js';
import type { WorkerComposition } from '../../engine/runtime/workers/protocol.js';

export const WORKER_COMPOSITION: WorkerComposition = {
  // The entry is a TypeScript file when running from source, and a single bundle after a build.
  entry: new URL(import.meta.url.endsWith('.ts') ? './worker.ts' : './worker.bundle.js', import.meta.url)
    .href,
  controls: CONTROL_REGISTRY,
  cacheEffects: CACHE_EFFECTS,
  startUpkeep: (redis, logger) => new CountUpkeep(redis, logger),
};
