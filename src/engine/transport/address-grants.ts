/**
 * A host name must not lead into another namespace without a ReferenceGrant. Only the main thread knows the cluster's
 * addresses, so each thread asks it about the addresses that it is about to dial.
 */
import type { Referrer } from '../../shared/ir/upstream.js';
import { BoundedMap } from '../../shared/util/collections/bounded-map.js';

export interface GrantQuery {
  readonly referrer: Referrer;
  readonly addresses: readonly string[];
  readonly port: number;
}

/** Resolves with the addresses that the referrer may not use. Never rejects. */
export type FindUngranted = (query: GrantQuery) => Promise<readonly string[]>;

/** An older result is renewed in the background, so that a busy main thread delays no connection. */
const RENEW_MS = 1_000;
/** An older result is not used, because the address may have a new owner. */
const MAX_AGE_MS = 60_000;
const MAX_RESULTS = 10_000;

export class AddressGrants {
  /** Without a control plane, every address is allowed. */
  findUngranted: FindUngranted | undefined;
  readonly #results = new BoundedMap<{ readonly ungranted: readonly string[]; readonly at: number }>(
    MAX_RESULTS,
  );
  readonly #running = new Map<string, Promise<readonly string[]>>();

  /** Returns the addresses that the referrer may use, in their order. */
  async filter(
    addresses: readonly string[],
    { referrer, port }: { readonly referrer?: Referrer | undefined; readonly port: number },
  ): Promise<readonly string[]> {
    if (!referrer || !this.findUngranted || addresses.length === 0) return addresses;
    const query = { referrer, addresses: addresses.toSorted(), port };
    const key = JSON.stringify(query);
    const known = this.#results.get(key);
    const ageMs = performance.now() - (known?.at ?? -Infinity);
    const renewed = ageMs < RENEW_MS ? undefined : this.#renew(key, query, this.findUngranted);
    const isUsable = ageMs < MAX_AGE_MS && known?.ungranted.length === 0;
    const ungranted = (isUsable ? undefined : await renewed) ?? known?.ungranted ?? [];
    return addresses.filter((address) => !ungranted.includes(address));
  }

  #renew(key: string, query: GrantQuery, find: FindUngranted): Promise<readonly string[]> {
    const running =
      this.#running.get(key) ??
      find(query).then((ungranted) => {
        this.#results.set(key, { ungranted, at: performance.now() });
        this.#running.delete(key);
        return ungranted;
      });
    this.#running.set(key, running);
    return running;
  }
}
