import { coversHostname, hostnameChain } from '../graph/references/hostname.js';
import { addCount } from '../../shared/util/collections/collections.js';

/**
 * Finds the owners whose hostnames overlap. It indexes names and the wildcards that cover them, to avoid
 * comparing all pairs.
 */
export class NameOverlaps {
  /** How many have exactly this name. */
  readonly #owners = new Map<string, number>();
  /** How many have this name or one below it. */
  readonly #within = new Map<string, number>();

  constructor(owners: Iterable<readonly string[]>) {
    for (const names of owners) {
      for (const name of new Set(names)) addCount(this.#owners, name, 1);
      for (const name of new Set(names.flatMap(hostnameChain))) addCount(this.#within, name, 1);
    }
  }

  /** Whether this name overlaps with a name of another owner. */
  meetsOthers(name: string, own: readonly string[]): boolean {
    if ((this.#within.get(name) ?? 0) > 1) return true;
    return hostnameChain(name).some((above) => this.#othersWith(above, own));
  }

  /** Names of others that have hosts in common with this one, which is the only one of its owner. Each once. */
  metBy(name: string): readonly string[] {
    const own = [name];
    const above = hostnameChain(name).filter((one) => this.#othersWith(one, own));
    const isBroad = name === '' || name.startsWith('*.');
    if (!isBroad || (this.#within.get(name) ?? 0) < 2) return above;
    const below = [...this.#owners.keys()].filter((one) => one !== name && coversHostname(name, one));
    return [...above, ...below];
  }

  #othersWith(name: string, own: readonly string[]): boolean {
    return (this.#owners.get(name) ?? 0) > Number(own.includes(name));
  }
}
