/**
 * A table as of Maglev (Eisenbud et al., NSDI 2016), with weights: it gives each member its share of all keys, and who goes or
 * comes changes nothing between the others. Finding takes the same time for two members as for a thousand.
 */
import { hashText } from './hash.js';

/** Prime, so that everybody comes to each place, and so large that a thousand members have fair shares. */
export const TABLE_SIZE = 65_537;

export interface MaglevMember {
  readonly name: string;
  /** 0: gets nothing. */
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

  /** @param key 32 bits, well mixed. */
  find(key: number, avoided?: T): T | undefined {
    const [only] = this.#members;
    if (this.#members.length < 2) return only;
    const table = this.#table;
    for (let step = 0; step < TABLE_SIZE; step++) {
      const member = this.#members[table[(key + step) % TABLE_SIZE] ?? 0];
      if (member !== avoided) return member;
    }
    return avoided;
  }
}

const NO_TABLE = new Uint16Array();
/** After a round without end e⁻³ of the free places are still free. */
const ROUND = 3;
/** How far each step is, so that who is twice as fast wins twice as many places. */
const DISTANCES = Float64Array.from(
  { length: TABLE_SIZE },
  (_, step) => -Math.log(1 - (step + 0.5) / TABLE_SIZE),
);

/**
 * All members walk through the places at once, each in an order of its own and as fast as its weight says: a place belongs to
 * who comes first. In Maglev's own way who comes later takes the next free place instead, which makes the shares more equal,
 * but then now and then over 2 % of the others' places change hands when one member goes.
 */
function fill(members: readonly MaglevMember[]): Uint16Array {
  const places = new Places();
  const total = members.reduce((sum, { weight }) => sum + weight, 0);
  const walks = members.map((member, index) => new Walk(member, index));
  for (let now = ROUND; places.free > 0; now += ROUND) {
    for (const walk of walks) walk.goOn(places, now / total);
  }
  return places.owners;
}

class Places {
  readonly owners = new Uint16Array(TABLE_SIZE);
  free = TABLE_SIZE;
  readonly #arrivals = new Float64Array(TABLE_SIZE).fill(Infinity);

  reach(place: number, owner: number, arrival: number): void {
    const earliest = this.#arrivals[place] ?? 0;
    if (arrival >= earliest) return;
    if (earliest === Infinity) this.free--;
    this.#arrivals[place] = arrival;
    this.owners[place] = owner;
  }
}

/** The way of one member. */
class Walk {
  readonly #index: number;
  readonly #weight: number;
  readonly #skip: number;
  #place: number;
  #step = 0;

  constructor({ name, weight }: MaglevMember, index: number) {
    this.#index = index;
    this.#weight = weight;
    this.#place = hashText(name, 1) % TABLE_SIZE;
    this.#skip = (hashText(name, 2) % (TABLE_SIZE - 1)) + 1;
  }

  goOn(places: Places, until: number): void {
    const last = Math.round(TABLE_SIZE * (1 - Math.exp(-until * this.#weight)));
    for (; this.#step < last; this.#step++) {
      places.reach(this.#place, this.#index, (DISTANCES[this.#step] ?? 0) / this.#weight);
      this.#place = (this.#place + this.#skip) % TABLE_SIZE;
    }
  }
}
