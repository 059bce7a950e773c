import type { Balancing } from '../../../shared/ir/upstream.js';
import type { BalancingSubject } from '../../pipeline/exchange/backend/upstream.js';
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

/** Whether a member must not be picked. */
export type Exclusion<M> = (member: M) => boolean;

/** A balancing algorithm. The share of an excluded member is spread evenly over the others. */
export interface Picker<M> {
  /** A request belongs to the member that its key selects. */
  readonly isKeyed?: boolean;
  /** Only the default algorithm, round-robin, exposes them. */
  readonly members?: readonly M[];
  /** Returns undefined if all members are excluded. */
  pick(isExcluded: Exclusion<M>, subject: BalancingSubject | undefined): M | undefined;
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
  // Each change of members restarts the rotation in every thread, so the starting member is chosen at random.
  const inTurn = new RoundRobin(
    members,
    Math.floor(random() * members.length),
    slowStartMs > 0 ? (member) => share(member) === 1 || random() < share(member) : undefined,
  );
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
      return leastTime(members, requests);
    case 'hrw': {
      const find = finderOf(members, subsetSize, options);
      return {
        isKeyed: true,
        pick: (isExcluded, subject) =>
          subject ? find(hashOf(subject, key), isExcluded) : inTurn.pick(isExcluded),
      };
    }
  }
}

/** Finds a member by the hash of a key. */
function finderOf<M extends Member>(
  members: readonly M[],
  subsetSize: number,
  { usesTable, random }: PickerOptions,
): (hash: number, isExcluded: Exclusion<M>) => M | undefined {
  if (subsetSize > 1) {
    return (hash, isExcluded) => {
      const subset = highestOnes(members, hash, subsetSize).filter((member) => !isExcluded(member));
      return subset[Math.floor(random() * subset.length)] ?? highest(members, hash, isExcluded);
    };
  }
  const table = usesTable ? new MaglevTable(members) : undefined;
  return (hash, isExcluded) => (table ? table.find(hash, isExcluded) : highest(members, hash, isExcluded));
}

/**
 * A latency decays until its endpoint is picked again, but not below half of the best one. Otherwise an endpoint that
 * hangs would seem ever faster. One that has not responded yet counts as the fastest, so that it does not get all requests
 * until its first response.
 */
function leastTime<M extends Member>(members: readonly M[], requests: Load<M>): Picker<M> {
  let fastestMs = 1;
  const picker = new LeastLoaded(members, (member) => {
    const { state } = member;
    const ms = state.latencyMs === 0 ? fastestMs : Math.max(state.decayedLatencyMs, fastestMs / 2);
    return ms * requests(member);
  });
  return {
    pick: (isExcluded) => {
      fastestMs = fastestOf(members);
      return picker.pick(isExcluded);
    },
  };
}

function fastestOf(members: readonly Member[]): number {
  let fastestMs = Infinity;
  for (const { state } of members) if (state.latencyMs > 0) fastestMs = Math.min(fastestMs, state.latencyMs);
  return fastestMs === Infinity ? 1 : fastestMs;
}

/** Larger than any real number of requests in flight. */
const LEFT_OUT = 1e9;

type Load<M> = (member: M) => number;

export class RoundRobin<M> implements Picker<M> {
  /** The index of the next member. */
  turn: number;
  readonly members: readonly M[];
  readonly #takesTurn: ((member: M) => boolean) | undefined;

  /** A member for which `takesTurn` returns false is picked only if there is no other. */
  constructor(members: readonly M[], turn: number, takesTurn?: (member: M) => boolean) {
    this.members = members;
    this.turn = turn % Math.max(members.length, 1);
    this.#takesTurn = takesTurn;
  }

  pick(isExcluded: Exclusion<M>): M | undefined {
    const { members } = this;
    let last: M | undefined;
    for (let left = members.length; left > 0; left--) {
      const member = members[this.turn];
      this.turn = (this.turn + 1) % members.length;
      if (member === undefined || isExcluded(member)) continue;
      if (!this.#takesTurn || this.#takesTurn(member)) return member;
      last = member;
    }
    return last;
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

  pick(isExcluded: Exclusion<M>): M | undefined {
    const member = this.#pickAmong(this.#members, isExcluded);
    return member ?? this.#pickAmong(without(this.#members, isExcluded), undefined);
  }

  /** Returns undefined if an excluded member is drawn. */
  #pickAmong(members: readonly M[], isExcluded: Exclusion<M> | undefined): M | undefined {
    const { length } = members;
    const first = Math.floor(this.#random() * length);
    // Picks a second member uniformly from the rest.
    const second = length > 1 ? (first + 1 + Math.floor(this.#random() * (length - 1))) % length : first;
    const a = members[first];
    const b = members[second];
    if (!a || !b || isExcluded?.(a) === true || isExcluded?.(b) === true) return undefined;
    return this.#load(b) < this.#load(a) ? b : a;
  }
}

function without<M>(members: readonly M[], isExcluded: Exclusion<M>): readonly M[] {
  return members.filter((member) => !isExcluded(member));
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
  pick(isExcluded: Exclusion<M>): M | undefined {
    const { length } = this.#members;
    const start = this.#turn + 1;
    let best: M | undefined;
    let bestLoad = Infinity;
    for (let step = 0; step < length; step++) {
      const at = (start + step) % length;
      const member = this.#members[at];
      if (!member || isExcluded(member)) continue;
      if (!best) this.#turn = at;
      const load = this.#load(member);
      if (load < bestLoad) {
        best = member;
        bestLoad = load;
      }
    }
    return best;
  }
}
