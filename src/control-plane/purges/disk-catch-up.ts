import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { CachePurger, PurgeRequest, PurgeResult } from '../../shared/ir/purge-request.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { messageOf } from '../../shared/util/errors.js';
import type { CachePurges } from './cache-purges.js';
import type { PurgeTimes } from './purge-times.js';
import { UnrecordedPurgeError } from './unrecorded-purge-error.js';

interface DiskCatchUpOptions {
  /** The names of the caches with a disk tier. */
  readonly diskCaches: readonly string[];
  /** Other replicas acknowledge PURGE and BAN requests while this one is down. */
  readonly hasReplicas: boolean;
  readonly cachePurges: Pick<CachePurges, 'isCaughtUp'>;
  readonly times: Pick<PurgeTimes, 'read' | 'record'> | undefined;
  readonly purger: CachePurger;
  readonly logger: Logger;
}

const EVERYTHING = { urls: [], prefixes: [], hosts: [], tags: [], everything: true, soft: false };

/**
 * Keeps a replica unready until its disk reflects the purges that it has missed. The API server has the CachePurges. Nothing
 * records PURGE and BAN requests, so the responses of each policy that accepts them have to be revalidated. Of deleted
 * CachePurges and of purges through the management port only the time is known, so older responses are revalidated too.
 */
export class DiskCatchUp implements CachePurger {
  readonly #options: DiskCatchUpOptions;
  readonly #revalidated = new Set<string>();
  #running = 0;
  #hasReadTimes = false;

  constructor(options: DiskCatchUpOptions) {
    this.#options = options;
  }

  get isDone(): boolean {
    const { diskCaches, cachePurges } = this.#options;
    return diskCaches.length === 0 || (this.#running === 0 && cachePurges.isCaughtUp);
  }

  /** Purges, and records that for the replicas that are down. */
  async purge(request: PurgeRequest): Promise<PurgeResult> {
    const { purger, diskCaches, hasReplicas } = this.#options;
    const result = await purger.purge(request);
    // A request with a time repeats a purge that has finished.
    const mustRecord = hasReplicas && diskCaches.length > 0 && request.atMs === undefined;
    return mustRecord ? this.#record(request, result) : result;
  }

  async #record(request: PurgeRequest, result: PurgeResult): Promise<PurgeResult> {
    // A retry writes the current time too, so that it cannot hide a later purge.
    await this.#options.times?.record({ ...request, atMs: Date.now() }).catch((error: unknown) => {
      throw new UnrecordedPurgeError(error, () => this.#record(request, result));
    });
    return result;
  }

  /** Call for every configuration, because the first one may lack a namespace that could not be read. */
  publish({ policies }: Pick<ProxyConfiguration, 'policies'>): void {
    const { diskCaches, hasReplicas } = this.#options;
    if (!hasReplicas || diskCaches.length === 0) return;
    if (!this.#hasReadTimes) void this.#revalidateOlder();
    for (const { purgeRequests, cacheName } of policies) {
      if (!purgeRequests || !diskCaches.includes(cacheName) || this.#revalidated.has(purgeRequests.scope))
        continue;
      this.#revalidated.add(purgeRequests.scope);
      void this.#revalidate({ scope: purgeRequests.scope });
    }
  }

  async #revalidateOlder(): Promise<void> {
    const { times, logger } = this.#options;
    this.#hasReadTimes = true;
    this.#running++;
    const purges = await times?.read().catch((error: unknown) => {
      logger.warn({ problem: messageOf(error) }, 'failed to read the times of past purges');
      return [{}];
    });
    for (const limits of purges ?? []) await this.#revalidate(limits);
    this.#running--;
  }

  async #revalidate(limits: Pick<PurgeRequest, 'scope' | 'namespace' | 'atMs'>): Promise<void> {
    const { purger, logger } = this.#options;
    const about = { policy: limits.scope, namespace: limits.namespace };
    this.#running++;
    try {
      await purger.purge({ ...EVERYTHING, ...limits, revalidatesDisk: true });
      logger.info(about, 'responses on disk will be revalidated, because purges may have been missed');
    } catch (error) {
      // A tier that is late or restarting applies the purge before its next lookup.
      logger.warn({ ...about, problem: messageOf(error) }, 'cache purge failed');
    } finally {
      this.#running--;
    }
  }
}
