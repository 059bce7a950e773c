import type { Measured, Result } from './measure-scenario.js';
import { spreadOf } from './spread.js';

/** How the product did against one target. */
export interface Verdict {
  readonly scenario: string;
  /** What was compared, in words. */
  readonly what: string;
  readonly value: number;
  readonly must: number;
  readonly stretch: number | undefined;
  /** Whether more is better. */
  readonly rising: boolean;
}

export function passes({ value, must, rising }: Verdict): boolean {
  return rising ? value >= must : value <= must;
}

export function reachesStretch({ value, stretch, rising }: Verdict): boolean {
  if (stretch === undefined) return false;
  return rising ? value >= stretch : value <= stretch;
}

export function evaluate({ scenario, results, facts }: Measured): Verdict[] {
  const subject = results.find(({ contender }) => contender === (scenario.subject ?? 'trickster'));
  // CONTENDERS has left it out: nothing is judged.
  if (!subject) return [];
  const common = { scenario: scenario.name };
  const verdicts: Verdict[] = scenario.targets.map(({ against, must, stretch }) => {
    const rising = scenario.measure === 'cpu';
    const peer = resultOf(results, against);
    const value = rising ? spreadOf(ratiosOfCapacity(subject, peer)).median : latency(subject, peer);
    return { ...common, what: `× ${against}`, value, must, stretch, rising };
  });
  if (scenario.surcharge) {
    const { over, micros } = scenario.surcharge;
    const plain = resultOf(results, over);
    const value = round(subject.cpuMicrosPerRequest.median - plain.cpuMicrosPerRequest.median);
    verdicts.push({
      ...common,
      what: `µs over ${over}`,
      value,
      must: micros,
      stretch: undefined,
      rising: false,
    });
  }
  for (const { name, value, unit, limit } of facts) {
    if (limit === undefined) continue;
    verdicts.push({
      ...common,
      what: `${unit}, ${name}`,
      value,
      must: limit,
      stretch: undefined,
      rising: false,
    });
  }
  return verdicts;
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
  return round((subject.p99Micros?.median ?? NaN) / (peer.p99Micros?.median ?? NaN));
}

export function resultOf(results: readonly Result[], name: string): Result {
  const found = results.find(({ contender }) => contender === name);
  if (!found) throw new Error(`nothing was measured for ${name}`);
  return found;
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}
