import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { CachePurger, PurgeRequest, PurgeResult } from '../../shared/ir/purge-request.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { messageOf } from '../../shared/util/errors.js';
import type { CachePurges } from './cache-purges.js';
import type { PurgeTime, PurgeTimes } from './purge-times.js';
import type { SeenPurge, SeenPurges } from './seen-purges.js';
import { UnrecordedPurgeError } from './unrecorded-purge-error.js';

type Caching = Pick<ProxyConfiguration, 'policies' | 'routes'>;

interface DiskCatchUpOptions {
  /** The names of the caches with a disk tier. */
  readonly diskCaches: readonly string[];
  /** Other replicas acknowledge PURGE and BAN requests while this one is down. */
  readonly hasReplicas: boolean;
  readonly cachePurges: Pick<CachePurges, 'isCaughtUp'>;
  readonly times: Pick<PurgeTimes, 'read' | 'record'> | undefined;
  readonly seen: Pick<SeenPurges, 'read' | 'write'>;
  readonly clock: Clock;
  readonly purger: CachePurger;
  readonly logger: Logger;
}

/** A purge that this replica has not seen by its next start makes it revalidate newer responses too. */
const POLL_MS = 30_000;
const EVERYTHING = { urls: [], prefixes: [], hosts: [], tags: [], everything: true, soft: false };

/**
 * Keeps a replica unready until its disk reflects the purges that it has missed. The API server has the CachePurges. Nothing
 * records PURGE and BAN requests, so the responses of each policy that accepts them have to be revalidated. Of deleted
 * CachePurges and of purges through the management port only the namespace is known. If its entry in `PurgeTimes` has changed
 * since this replica last saw it, all of its responses are revalidated. The clocks of two nodes are not compared,
 * except in a namespace with `onRollout`: revalidating too much would lose the assets of a version that has left.
 */
export class DiskCatchUp implements CachePurger {
  readonly #options: DiskCatchUpOptions;
  readonly #revalidated = new Set<string>();
  readonly #stopped = new AbortController();
  #seen: readonly SeenPurge[] = [];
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
  publish(configuration: Caching): void {
    const { policies } = configuration;
    const { diskCaches, hasReplicas } = this.#options;
    if (!hasReplicas || diskCaches.length === 0) return;
    if (!this.#hasReadTimes) void this.#followTimes(rolloutNamespacesOf(configuration, diskCaches));
    for (const { purgeRequests, cacheName } of policies) {
      if (!purgeRequests || !diskCaches.includes(cacheName) || this.#revalidated.has(purgeRequests.scope))
        continue;
      this.#revalidated.add(purgeRequests.scope);
      void this.#revalidate({ scope: purgeRequests.scope });
    }
  }

  stop(): void {
    this.#stopped.abort();
  }

  async #followTimes(withRollouts: ReadonlySet<string>): Promise<void> {
    const { times, clock } = this.#options;
    const { signal } = this.#stopped;
    this.#hasReadTimes = true;
    if (!times) return;
    this.#running++;
    await this.#revalidateOlder(times, withRollouts);
    this.#running--;
    for (;;) {
      await clock.sleep(POLL_MS, signal);
      if (signal.aborted) return;
      // An entry that is not saved only causes revalidation.
      const purges = await times.read().catch(() => undefined);
      if (purges) await this.#save(purges);
    }
  }

  async #revalidateOlder(times: Pick<PurgeTimes, 'read'>, withRollouts: ReadonlySet<string>): Promise<void> {
    const { seen, logger } = this.#options;
    this.#seen = await seen.read();
    const purges = await times.read().catch((error: unknown) => {
      logger.warn({ problem: messageOf(error) }, 'failed to read the times of past purges');
    });
    if (!purges) return this.#revalidate({});
    for (const purge of purges) {
      const { namespace } = purge;
      const hasRollouts = namespace === undefined ? withRollouts.size > 0 : withRollouts.has(namespace);
      const atMs = hasRollouts ? purge.atMs : this.#find(purge)?.seenAtMs;
      await this.#revalidate({
        ...(namespace !== undefined && { namespace }),
        ...(atMs !== undefined && { atMs }),
      });
    }
    return this.#save(purges);
  }

  #find({ namespace, atMs }: PurgeTime): SeenPurge | undefined {
    return this.#seen.find((one) => one.namespace === namespace && one.atMs === atMs);
  }

  async #save(purges: readonly PurgeTime[]): Promise<void> {
    const { seen, clock, logger } = this.#options;
    if (purges.every((purge) => this.#find(purge))) return;
    this.#seen = purges.map((purge) => this.#find(purge) ?? { ...purge, seenAtMs: clock.now() });
    await seen.write(this.#seen).catch((error: unknown) => {
      logger.warn({ problem: messageOf(error) }, 'failed to save which purges the disk cache has seen');
    });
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

/** The namespaces with a route that has `onRollout` and a disk. */
function rolloutNamespacesOf(
  { policies, routes }: Caching,
  diskCaches: readonly string[],
): ReadonlySet<string> {
  const keys = new Set<string | undefined>(
    policies
      .filter((one) => one.followsRollouts === true && diskCaches.includes(one.cacheName))
      .map(({ key }) => key),
  );
  const following = routes.filter(({ rules }) =>
    rules.some((rule) => rule.backends.some(({ policy = rule.policy }) => keys.has(policy))),
  );
  return new Set(following.map(({ namespace }) => namespace));
}
