import { createRequire } from 'node:module';
import { isIP } from 'node:net';

import type * as Mmdb from 'mmdb-lib';

import { BoundedMap } from '../../util/collections/bounded-map.js';

/** The number of decoded parts of records that a thread keeps for each database. */
const MAX_DECODED = 4_096;
/** How many networks {@link GeoReader.provides} looks at. */
const MAX_PROBES = 10_000;

/** Looks addresses up in a MaxMind DB file. Every method throws if the file is damaged. */
export class GeoReader {
  readonly #reader: Mmdb.Reader<Mmdb.Response>;

  constructor(memory: SharedArrayBuffer) {
    // Only a gateway with a database loads the library.
    const { Reader } = createRequire(import.meta.url)('mmdb-lib') as typeof Mmdb;
    const cache = new BoundedMap<unknown, string | number>(MAX_DECODED);
    this.#reader = new Reader(Buffer.from(memory), { cache });
  }

  /** The first of the dotted `paths` that has a text or number in the address's record, or `''`. */
  read(address: string, paths: readonly string[]): string {
    const version = isIP(address);
    // The library would read the first 32 bits of an IPv6 address as an IPv4 address.
    if (version === 0 || version > this.#reader.metadata.ipVersion) return '';
    return valueOf(this.#reader.get(address), paths);
  }

  /** Whether any of the first IPv4 networks has such a value. Otherwise the file is a database of another kind. */
  provides(paths: readonly string[]): boolean {
    for (let next = 0, probes = 0; next < 2 ** 32 && probes < MAX_PROBES; probes++) {
      const address = [24, 16, 8, 0].map((shift) => (next >>> shift) & 255).join('.');
      const [record, prefixLength] = this.#reader.getWithPrefixLength(address);
      if (valueOf(record, paths) !== '') return true;
      next += 2 ** (32 - prefixLength);
    }
    return false;
  }
}

function valueOf(record: unknown, paths: readonly string[]): string {
  for (const path of paths) {
    const value = path.split('.').reduce(memberOf, record);
    if (typeof value === 'string' || typeof value === 'number') return String(value);
  }
  return '';
}

function memberOf(parent: unknown, name: string): unknown {
  return typeof parent === 'object' && parent !== null ? Reflect.get(parent, name) : undefined;
}
