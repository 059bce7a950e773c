import type { Observable } from 'rxjs';

import type { Kind } from '../apis/kinds.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import type { Leadership } from '../kube/election/leadership.js';
import type { ServedKind } from '../kube/client/resource-path.js';
import type { StatusCache } from '../kube/watch/status-cache.js';
import type { RateLimit } from '../../shared/util/async/token-bucket.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import type { StatusMetrics } from './status-metrics.js';

export interface StatusWriterOptions {
  readonly client: Pick<KubeClient, 'get' | 'replace' | 'recovered$'>;
  /** `Discovery.find` */
  readonly findKind: (kind: Kind) => ServedKind | undefined;
  readonly statuses: StatusCache;
  readonly leadership$: Observable<Leadership>;
  readonly controllerName: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: StatusMetrics;
  /** Called when a write has changed the writer's `problems`. */
  readonly onProblems?: () => void;
  readonly random?: () => number;
  /** Applies to all requests together. */
  readonly rateLimit?: RateLimit;
}
