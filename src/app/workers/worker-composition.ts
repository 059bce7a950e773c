import { ReplicaCounts } from '../../controls/rate-limit/replica-counts.js';
import { CONTROL_REGISTRY } from '../../controls/steps.js';
import type { WorkerComposition } from '../../engine/runtime/workers/protocol.js';

export const WORKER_COMPOSITION: WorkerComposition = {
  // The entry is a TypeScript file when running from source, and a single bundle after a build.
  entry: new URL(import.meta.url.endsWith('.ts') ? './worker.ts' : './worker.bundle.js', import.meta.url)
    .href,
  controls: CONTROL_REGISTRY,
  shareWithReplicas: (redis, logger) => new ReplicaCounts(redis, logger),
};
