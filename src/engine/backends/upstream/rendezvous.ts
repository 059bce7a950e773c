/**
 * Rendezvous hashing (highest random weight). Every key ranks all members independently, so removing a member
 * moves only its own keys, and a new member takes its share from all others.
 */
import { combine } from '../../../shared/util/hash.js';

/** A member that keys are assigned to. */
export interface Ranked {
  /** The hash of the name. See `hashText`. */
  readonly hash: number;
}

/** The member that ranks first for the key, among those that are not excluded. Undefined when there is none. */
export function highest<T extends Ranked>(
  members: readonly T[],
  key: number,
  isExcluded?: (member: T) => boolean,
): T | undefined {
  let best: T | undefined;
  let bestScore = -1;
  for (const member of members) {
    const score = combine(key, member.hash);
    if (score > bestScore && isExcluded?.(member) !== true) {
      best = member;
      bestScore = score;
    }
  }
  return best;
}

/** The members that rank first for the key. */
export function highestOnes<T extends Ranked>(
  members: readonly T[],
  key: number,
  count: number,
): readonly T[] {
  return members.toSorted((a, b) => combine(key, b.hash) - combine(key, a.hash)).slice(0, count);
}

const SPAN = 2 ** 32;

/** The weighted form. Across all keys, each member gets its share of the total weight. Weight 0 gets no keys. */
export function highestByWeight<T extends Ranked & { readonly weight: number }>(
  members: readonly T[],
  key: number,
): T | undefined {
  let best: T | undefined;
  let bestScore = -1;
  for (const member of members) {
    if (member.weight <= 0) continue;
    // Each member draws an exponentially distributed wait. The shortest wins, with a probability proportional to its
    // weight.
    const score = -member.weight / Math.log((combine(key, member.hash) + 0.5) / SPAN);
    if (score > bestScore) {
      best = member;
      bestScore = score;
    }
  }
  return best;
}
