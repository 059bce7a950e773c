import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { CachePurger } from '../../shared/ir/purge-request.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { messageOf } from '../../shared/util/errors.js';
import type { CachePurges } from './cache-purges.js';

interface DiskCatchUpOptions {
  /** The names of the caches with a disk tier. */
  readonly diskCaches: readonly string[];
  /** Other replicas acknowledge PURGE and BAN requests while this one is down. */
  readonly hasReplicas: boolean;
  readonly cachePurges: Pick<CachePurges, 'isCaughtUp'>;
  readonly purger: CachePurger;
  readonly logger: Logger;
}

const EVERYTHING = { urls: [], prefixes: [], hosts: [], tags: [], everything: true, soft: false };

/**
 * Keeps a replica unready until its disk reflects the purges that it has missed. The API server has the CachePurges. Nothing
 * records PURGE and BAN requests, so the responses of each policy that accepts them have to be revalidated.
 */
export class DiskCatchUp {
  readonly #options: DiskCatchUpOptions;
  readonly #revalidated = new Set<string>();
  #running = 0;

  constructor(options: DiskCatchUpOptions) {
    this.#options = options;
  }

  get isDone(): boolean {
    const { diskCaches, cachePurges } = this.#options;
    return diskCaches.length === 0 || (this.#running === 0 && cachePurges.isCaughtUp);
  }

  /** Call for every configuration, because the first one may lack a namespace that could not be read. */
  publish({ policies }: Pick<ProxyConfiguration, 'policies'>): void {
    const { diskCaches, hasReplicas } = this.#options;
    if (!hasReplicas || diskCaches.length === 0) return;
    for (const { purgeRequests, cacheName } of policies)
      if (purgeRequests && diskCaches.includes(cacheName) && !this.#revalidated.has(purgeRequests.scope))
        void this.#revalidate(purgeRequests.scope);
  }

  async #revalidate(scope: string): Promise<void> {
    const { purger, logger } = this.#options;
    this.#revalidated.add(scope);
    this.#running++;
    try {
      await purger.purge({ ...EVERYTHING, scope, revalidatesDisk: true });
      logger.info(
        { policy: scope },
        'responses on disk will be revalidated, because PURGE requests may have been missed',
      );
    } catch (error) {
      // A tier that is late or restarting applies the purge before its next lookup.
      logger.warn({ policy: scope, problem: messageOf(error) }, 'cache purge failed');
    } finally {
      this.#running--;
    }
  }
}
