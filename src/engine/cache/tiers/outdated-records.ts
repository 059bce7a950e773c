import type { TierAddress } from './lower-tier.js';

/** Characters of keys and URLs, plus an allowance for each entry. */
const MAX_SIZE = 16 * 1024 * 1024;
const ENTRY_SIZE = 100;

/** Records that a tier failed to replace or remove. Clients have seen a newer version, so they must not be served again. */
export class OutdatedRecords {
  readonly #addresses = new Map<string, TierAddress>();
  #size = 0;

  has({ key }: TierAddress): boolean {
    return this.#addresses.has(key);
  }

  /** Returns false if the list is full. */
  add(address: TierAddress): boolean {
    if (this.has(address)) return true;
    if (this.#size + sizeOf(address) > MAX_SIZE) return false;
    this.#addresses.set(address.key, address);
    this.#size += sizeOf(address);
    return true;
  }

  delete({ key }: TierAddress): void {
    const known = this.#addresses.get(key);
    if (!known) return;
    this.#addresses.delete(key);
    this.#size -= sizeOf(known);
  }

  first(count: number): readonly TierAddress[] {
    const addresses: TierAddress[] = [];
    for (const address of this.#addresses.values()) if (addresses.push(address) >= count) break;
    return addresses;
  }
}

function sizeOf({ key, uri }: TierAddress): number {
  return key.length + uri.length + ENTRY_SIZE;
}
