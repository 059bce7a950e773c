import type { Measurement } from './measure.js';
import { KB, MB, peerOf, type Scenario } from './scenario.js';

export interface Result {
  readonly scenario: Scenario;
  /** For the small message, then the large one. */
  readonly measurements: readonly Measurement[];
}

function sizeText(bytes: number): string {
  if (bytes === 0) return 'no body';
  return bytes >= MB ? `${bytes / MB} MB` : `${bytes / KB} KB`;
}

function whole(value: number): string {
  return Math.round(value).toLocaleString('en-US');
}

/** What is printed as soon as it is measured. */
export function lineOf(scenario: Scenario, measured: Measurement): string {
  const { size, micros, peerMicros, ratio, survivedBytes, promotedBytes, fullCollections } = measured;
  return [
    scenario.name.padEnd(24),
    sizeText(size).padStart(7),
    `${ratio.toFixed(2)}×`.padStart(7),
    `${whole(micros).padStart(6)} µs,`,
    `${peerOf(scenario)} ${whole(peerMicros)} µs;`.padEnd(24),
    `${whole(survivedBytes)} B survive, ${whole(promotedBytes)} B promoted,`,
    `${(fullCollections * 10_000).toFixed(1)} full collections in 10,000`,
  ].join(' ');
}

export function worstOf(results: readonly Result[], count: number): string {
  return results
    .flatMap(({ scenario, measurements }) => measurements.map((measured) => ({ scenario, measured })))
    .toSorted((a, b) => b.measured.ratio - a.measured.ratio)
    .slice(0, count)
    .map(({ scenario, measured }) => lineOf(scenario, measured))
    .join('\n');
}

/** The table of docs/performance.md. */
export function tableOf(results: readonly Result[]): string {
  const rows = results.map(({ scenario, measurements }) => {
    const each = (text: (measured: Measurement) => string): string => measurements.map(text).join(' / ');
    return [
      `\`${scenario.name}\``,
      scenario.title,
      each(({ size }) => sizeText(size)),
      each(({ micros }) => whole(micros)),
      peerOf(scenario),
      each(({ ratio }) => ratio.toFixed(1)),
      each(({ survivedBytes }) => whole(survivedBytes)),
    ];
  });
  const head = ['Scenario', 'Workload', 'Body', 'CPU time, µs', 'Peer', 'Times the peer', 'Surviving bytes'];
  const alignment = ['---', '---', '--:', '--:', '---', '--:', '--:'];
  return [head, alignment, ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
