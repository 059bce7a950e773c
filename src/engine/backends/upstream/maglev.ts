/**
 * A weighted Maglev table (Eisenbud et al., NSDI 2016). Each member gets its share of all keys, and adding or
 * removing a member moves no keys between the others. A lookup takes the same time for two members as for a
 * thousand.
 */
import { hashText } from '../../../shared/util/hash.js';

/**
 * Prime, so that every member visits every slot, and large enough for a thousand members to get fair shares.
 */
export const TABLE_SIZE = 65_537;

export interface MaglevMember {
  readonly name: string;
  /** A member with weight 0 gets no keys. */
  readonly weight: number;
}

export class MaglevTable<T extends MaglevMember> {
  readonly #members: readonly T[];
  readonly #table: Uint16Array;

  /** The order of the members does not matter. */
  constructor(members: readonly T[]) {
    this.#members = members
      .filter(({ weight }) => weight > 0)
      .sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
    this.#table = this.#members.length < 2 ? NO_TABLE : fill(this.#members);
  }

  /**
   * Returns undefined if all members are excluded.
   * @param key 32 bits, well mixed.
   */
  find(key: number, isExcluded?: (member: T) => boolean): T | undefined {
    const owner = this.#ownerOf(key);
    if (!owner || isExcluded?.(owner) !== true) return owner;
    const others = new Set(this.#members.filter((member) => !isExcluded(member)));
    for (let step = 1; step < TABLE_SIZE && others.size > 0; step++) {
      const member = this.#ownerOf(key + step);
      if (member && others.has(member)) return member;
    }
    return others.values().next().value;
  }

  #ownerOf(key: number): T | undefined {
    return this.#members[this.#table[key % TABLE_SIZE] ?? 0];
  }
}

const NO_TABLE = new Uint16Array();
/** After an unfinished round, e⁻³ of the free slots are still free. */
const ROUND = 3;
/** The length of each step, chosen so that a member that is twice as fast wins twice as many slots. */
const DISTANCES = Float64Array.from(
  { length: TABLE_SIZE },
  (_, step) => -Math.log(1 - (step + 0.5) / TABLE_SIZE),
);

/**
 * All members walk through the slots at once, each in its own order and at a speed given by its weight. A
 * slot belongs to the first member to reach it. In the original Maglev, a later member takes the next free
 * slot instead. That evens out the shares, but removing one member then sometimes moves over 2 % of the
 * others' slots.
 */
function fill(members: readonly MaglevMember[]): Uint16Array {
  const positions = new Positions();
  const total = members.reduce((sum, { weight }) => sum + weight, 0);
  const walks = members.map((member, index) => new Walk(member, index));
  for (let now = ROUND; positions.free > 0; now += ROUND) {
    for (const walk of walks) walk.goOn(positions, now / total);
  }
  return positions.owners;
}

class Positions {
  readonly owners = new Uint16Array(TABLE_SIZE);
  free = TABLE_SIZE;
  readonly #arrivals = new Float64Array(TABLE_SIZE).fill(Infinity);

  reach(position: number, owner: number, arrival: number): void {
    const earliest = this.#arrivals[position] ?? 0;
    if (arrival >= earliest) return;
    if (earliest === Infinity) this.free--;
    this.#arrivals[position] = arrival;
    this.owners[position] = owner;
  }
}

/** One member's walk through the slots. */
class Walk {
  readonly #index: number;
  readonly #weight: number;
  readonly #skip: number;
  #position: number;
  #step = 0;

  constructor({ name, weight }: MaglevMember, index: number) {
    this.#index = index;
    this.#weight = weight;
    this.#position = hashText(name, 1) % TABLE_SIZE;
    this.#skip = (hashText(name, 2) % (TABLE_SIZE - 1)) + 1;
  }

  goOn(positions: Positions, until: number): void {
    const last = Math.round(TABLE_SIZE * (1 - Math.exp(-until * this.#weight)));
    for (; this.#step < last; this.#step++) {
      positions.reach(this.#position, this.#index, (DISTANCES[this.#step] ?? 0) / this.#weight);
      this.#position = (this.#position + this.#skip) % TABLE_SIZE;
    }
  }
}
