import { messageOf } from '../../../shared/util/errors.js';
import type { StoredResponse } from '../stored-response.js';
import type { LowerTier } from '../tiers/lower-tier.js';
import type { CacheKey } from './cache-key.js';
import type { BodyWriter, ExpectedBody, StoredObject } from './cache-store.js';
import type { Purge } from './purge.js';
import { SharedObject } from './shared/shared-object.js';
import { SharedStore, type SharedStoreOptions } from './shared/shared-store.js';

/** Shared memory backed by a second tier, which is notified of every change. */
export class TieredStore extends SharedStore {
  readonly below: LowerTier;

  constructor(options: SharedStoreOptions, below: LowerTier) {
    super(options);
    this.below = below;
  }

  override begin(key: CacheKey, body: ExpectedBody): BodyWriter | undefined {
    const writer = super.begin(key, body);
    if (!writer) return undefined;
    return {
      write: (bytes) => writer.write(bytes),
      discard: () => {
        writer.discard();
      },
      commit: (response) => this.#keep(key, writer.commit(response)),
    };
  }

  override replace(old: StoredObject, next: StoredResponse, since: number): StoredObject | undefined {
    const object = super.replace(old, next, since);
    return old instanceof SharedObject ? this.#keep(old.key, object) : object;
  }

  override remove(object: StoredObject): void {
    super.remove(object);
    if (object instanceof SharedObject) this.below.remove({ key: object.key.text, uri: object.response.uri });
  }

  override async purge(purge: Purge): Promise<number> {
    // The tier goes first, so that it cannot reload anything that the purge covers. Memory is purged even if
    // the tier fails.
    const failure = this.below.purge(purge).then(
      () => undefined,
      (error: unknown) => this.#purgeFailure(error),
    );
    const [purged, error] = await Promise.all([super.purge(purge), failure]);
    if (error) throw error;
    return purged;
  }

  #purgeFailure(cause: unknown): Error {
    const problem = `purged from this replica's memory, but not yet from ${this.below.name}: ${messageOf(cause)}`;
    return new Error(`${problem}. The purge is retried until it succeeds.`, { cause });
  }

  #keep(key: CacheKey, object: StoredObject | undefined): StoredObject | undefined {
    if (object) this.below.keep({ key: key.text, uri: object.response.uri });
    return object;
  }
}
