import { NetworkTable } from '../../../../shared/formats/network/network-table.js';

/** Addresses whose forwarding headers are trusted. */
export class TrustedProxies {
  readonly #table: NetworkTable;

  /** Invalid ranges are rejected when the configuration is read. Here they match nothing, which fails closed. */
  constructor(ranges: readonly string[]) {
    this.#table = new NetworkTable(ranges.map((network) => ({ network, verdict: 1 })));
  }

  has(address: string): boolean {
    return this.#table.find(address) === 1;
  }
}
