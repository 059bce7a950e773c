import { NetworkTable } from '../../../shared/formats/network/network-table.js';
import type { AddressRule } from '../../../shared/ir/snippet.js';

interface Run {
  readonly allows: boolean;
  readonly table: NetworkTable;
}

const compiled = new WeakMap<readonly AddressRule[], readonly Run[]>();

/** nginx's `allow` and `deny`: the first rule that matches decides, and without one the address is allowed. */
export function allowsAddress(rules: readonly AddressRule[], address: string): boolean {
  let runs = compiled.get(rules);
  if (!runs) {
    runs = toRuns(rules);
    compiled.set(rules, runs);
  }
  // An address that cannot be read passes no `deny`.
  return (
    runs.find(({ allows, table }) => (allows ? table.find(address) > 0 : table.find(address) !== 0))
      ?.allows ?? true
  );
}

/** Consecutive rules with the same verdict share one table. */
function toRuns(rules: readonly AddressRule[]): readonly Run[] {
  const runs: { readonly allows: boolean; readonly networks: string[] }[] = [];
  for (const { allows, network } of rules) {
    if (runs.at(-1)?.allows !== allows) runs.push({ allows, networks: [] });
    runs.at(-1)?.networks.push(...(network === 'all' ? ['0.0.0.0/0', '::/0'] : [network]));
  }
  return runs.map(({ allows, networks }) => ({
    allows,
    table: new NetworkTable(networks.map((network) => ({ network, verdict: 1 }))),
  }));
}
