import type { Measured, Result } from './measure-scenario.js';
import { medianOf } from './spread.js';

/** The product beside another lane. */
export interface Ratio {
  readonly against: string;
  readonly value: number;
}

export function ratiosOf({ scenario, results }: Measured): Ratio[] {
  const subject = results.find(({ contender }) => contender === 'trickster');
  // CONTENDERS may have left the product out.
  if (!subject) return [];
  return results
    .filter((peer) => peer !== subject)
    .map((peer) => ({
      against: peer.contender,
      value: scenario.measure === 'cpu' ? medianOf(ratiosOfCapacity(subject, peer)) : latency(subject, peer),
    }));
}

/**
 * How many times the peer's capacity of a core, for each round: a machine that others use as well is slow for minutes
 * and fast for minutes, which both contenders of one round meet.
 */
export function ratiosOfCapacity(subject: Result, peer: Result): number[] {
  return subject.cpuMicrosOfRounds.map((micros, index) => (peer.cpuMicrosOfRounds[index] ?? NaN) / micros);
}

/** How many times the peer's p99. */
function latency(subject: Result, peer: Result): number {
  return (subject.p99Micros?.median ?? NaN) / (peer.p99Micros?.median ?? NaN);
}

export function resultOf(results: readonly Result[], name: string): Result {
  const found = results.find(({ contender }) => contender === name);
  if (!found) throw new Error(`nothing was measured for ${name}`);
  return found;
}
