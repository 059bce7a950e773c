import type { Balancing } from '../../shared/ir/upstream.js';
import type { BalancingSubject } from '../exchange/contracts/upstream.js';
import type { EndpointState } from './endpoint-state.js';
import { MaglevTable } from './maglev.js';
import { highest, highestOnes } from './rendezvous.js';
import { hashOf } from './request-key.js';

/** An endpoint that can be chosen. */
export interface Member {
  /** `address:port`. */
  readonly name: string;
  /** The hash of the name. */
  readonly hash: number;
  readonly weight: number;
  readonly state: EndpointState;
}

/** A balancing algorithm over a non-empty list of usable members. `avoided` is picked only if it is the sole member. */
export interface Picker<M extends Member> {
  pick(avoided: M | undefined, subject: BalancingSubject | undefined): M | undefined;
}

export interface PickerOptions {
  readonly slowStartMs: number;
  /** Keys are looked up in a table. This suits connections, which arrive less often and may have many endpoints. */
  readonly usesTable: boolean;
  /** Returns a number from 0 up to 1. */
  readonly random: () => number;
}

export function createPicker<M extends Member>(
  members: readonly M[],
  { method, key, subsetSize = 1 }: Balancing,
  options: PickerOptions,
): Picker<M> {
  const { slowStartMs, random } = options;
  const share = ({ state }: M): number => (slowStartMs > 0 ? state.warmth(slowStartMs) : 1);
  const inTurn = new RoundRobin(members, slowStartMs > 0 ? share : undefined, random);
  // An endpoint in slow start takes part in only its share of the picks, and then competes with the others by
  // load.
  const requests: Load<M> = (member) => {
    const part = share(member);
    const isLeftOut = part < 1 && random() >= part;
    return member.state.inFlight / part + 1 + (isLeftOut ? LEFT_OUT : 0);
  };
  switch (method) {
    case 'rr':
      return inTurn;
    case 'p2c':
      return new PowerOfTwoChoices(members, requests, random);
    case 'lc':
      return new LeastLoaded(members, requests);
    case 'lt':
      return new LeastLoaded(
        members,
        (member) => (member.state.latencyMs || fastestOf(members)) * requests(member),
      );
    case 'hrw': {
      const find = finderOf(members, subsetSize, options);
      return {
        pick: (avoided, subject) => (subject ? find(hashOf(subject, key), avoided) : inTurn.pick(avoided)),
      };
    }
  }
}

/** Finds a member by the hash of a key. */
function finderOf<M extends Member>(
  members: readonly M[],
  subsetSize: number,
  { usesTable, random }: PickerOptions,
): (hash: number, avoided: M | undefined) => M | undefined {
  if (subsetSize > 1) {
    return (hash, avoided) => {
      const subset = highestOnes(members, hash, subsetSize).filter((member) => member !== avoided);
      return subset[Math.floor(random() * subset.length)] ?? avoided;
    };
  }
  const table = usesTable ? new MaglevTable(members) : undefined;
  return (hash, avoided) => (table ? table.find(hash, avoided) : highest(members, hash, avoided));
}

/**
 * The latency in ms assumed for an endpoint that has not responded yet, so that it does not get all requests
 * until its first response.
 */
function fastestOf(members: readonly Member[]): number {
  const known = members.map(({ state }) => state.latencyMs).filter((ms) => ms > 0);
  return known.length > 0 ? Math.min(...known) : 1;
}

/** Larger than any real number of requests in flight. */
const LEFT_OUT = 1e9;

type Load<M> = (member: M) => number;

class RoundRobin<M extends Member> implements Picker<M> {
  readonly #members: readonly M[];
  readonly #share: ((member: M) => number) | undefined;
  readonly #random: () => number;
  #turn: number;

  constructor(members: readonly M[], share: ((member: M) => number) | undefined, random: () => number) {
    this.#members = members;
    this.#share = share;
    this.#random = random;
    // Each change of members restarts the rotation in every thread, so the starting member is chosen at random.
    this.#turn = Math.floor(random() * members.length);
  }

  pick(avoided: M | undefined): M | undefined {
    let last: M | undefined;
    let left = this.#members.length;
    while (left-- > 0) {
      const member = this.#next();
      if (member === avoided) continue;
      last = member;
      const share = member && this.#share ? this.#share(member) : 1;
      if (share === 1 || this.#random() < share) return member;
    }
    return last ?? avoided;
  }

  #next(): M | undefined {
    const member = this.#members[this.#turn];
    this.#turn = (this.#turn + 1) % this.#members.length;
    return member;
  }
}

class PowerOfTwoChoices<M extends Member> implements Picker<M> {
  readonly #members: readonly M[];
  readonly #load: Load<M>;
  readonly #random: () => number;

  constructor(members: readonly M[], load: Load<M>, random: () => number) {
    this.#members = members;
    this.#load = load;
    this.#random = random;
  }

  pick(avoided: M | undefined): M | undefined {
    const { length } = this.#members;
    const first = Math.floor(this.#random() * length);
    // Picks a second member uniformly from the rest.
    const second = length > 1 ? (first + 1 + Math.floor(this.#random() * (length - 1))) % length : first;
    const [a, b] = [this.#members[first], this.#members[second]];
    if (!a || !b || a === b) return a;
    if (a === avoided || b === avoided) return a === avoided ? b : a;
    return this.#load(b) < this.#load(a) ? b : a;
  }
}

class LeastLoaded<M extends Member> implements Picker<M> {
  readonly #members: readonly M[];
  readonly #load: Load<M>;
  #turn = 0;

  constructor(members: readonly M[], load: Load<M>) {
    this.#members = members;
    this.#load = load;
  }

  /** Starts with a different member each time, so that equally loaded members get equal shares. */
  pick(avoided: M | undefined): M | undefined {
    const { length } = this.#members;
    const start = (this.#turn = (this.#turn + 1) % length);
    let best: M | undefined;
    let bestLoad = Infinity;
    for (let step = 0; step < length; step++) {
      const member = this.#members[(start + step) % length];
      if (!member || member === avoided) continue;
      const load = this.#load(member);
      if (load < bestLoad) {
        best = member;
        bestLoad = load;
      }
    }
    return best ?? avoided;
  }
}
