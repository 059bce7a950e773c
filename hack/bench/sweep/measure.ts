import { waitFor } from '../../../test/support/until.js';
import { medianOf } from '../spread.js';
import type { Contender } from './contenders.js';
import { exactCpuMicros } from './cpu-clock.js';
import { Lane, type LaneOptions } from './lane.js';
import { collectionsIn } from './v8-trace.js';

export interface Effort {
  readonly rounds: number;
  readonly turnSeconds: number;
  /** The longest warm-up. */
  readonly warmSeconds: number;
}

/** One scenario with one size of message. All figures are for one request. */
export interface Measurement {
  readonly size: number;
  readonly micros: number;
  readonly peerMicros: number;
  /** The median of the rounds' ratios. */
  readonly ratio: number;
  readonly survivedBytes: number;
  readonly promotedBytes: number;
  readonly fullCollections: number;
}

/** The gateway and its peer take turns. Throws if a response is wrong, or if the feature was not applied. */
export async function measure(own: LaneOptions, other: LaneOptions, effort: Effort): Promise<Measurement> {
  const gateway = await Lane.open(own);
  const peer = await Lane.open(other);
  try {
    await gateway.warmUp(effort.warmSeconds);
    await (other.contender.metricsPort === undefined
      ? peer.run(effort.turnSeconds)
      : peer.warmUp(effort.warmSeconds));
    await gateway.checkFeature();
    await peer.checkFeature();
    const output = gateway.followOutput();
    const rounds: Round[] = [];
    while (rounds.length < effort.rounds) rounds.push(await round(gateway, peer, effort.turnSeconds));
    const { survivedBytes, promotedBytes, fullCollections } = collectionsIn(await output());
    await checkTelemetry(own, output);
    const requests = rounds.reduce((sum, each) => sum + each.requests, 0);
    return {
      size: own.size,
      micros: medianOf(rounds.map(({ micros }) => micros)),
      peerMicros: medianOf(rounds.map(({ peerMicros }) => peerMicros)),
      ratio: medianOf(rounds.map(({ micros, peerMicros }) => micros / peerMicros)),
      survivedBytes: survivedBytes / requests,
      promotedBytes: promotedBytes / requests,
      fullCollections: fullCollections / requests,
    };
  } finally {
    await gateway.close();
    await peer.close();
  }
}

interface Round {
  readonly requests: number;
  readonly micros: number;
  readonly peerMicros: number;
}

/** CPU time counts for the whole round, because a contender flushes, exports and collects garbage after its turn. */
async function round(gateway: Lane, peer: Lane, seconds: number): Promise<Round> {
  const start = exactCpuMicros(gateway.pid);
  const peerStart = exactCpuMicros(peer.pid);
  const requests = await gateway.run(seconds);
  const peerRequests = await peer.run(seconds);
  return {
    requests,
    micros: (exactCpuMicros(gateway.pid) - start) / requests,
    peerMicros: (exactCpuMicros(peer.pid) - peerStart) / peerRequests,
  };
}

/** Workers pass on their logs and counts after a delay. */
async function checkTelemetry(
  { scenario, contender }: LaneOptions,
  output: () => Promise<string>,
): Promise<void> {
  const { output: line, metrics: series } = scenario.expected ?? {};
  const hasSeries = async (): Promise<boolean> => series?.test(await metricsOf(contender)) === true;
  if (line) await waitFor(`the output ${String(line)}`, async () => line.test(await output()), 100, 5000);
  if (series) await waitFor(`the metric ${String(series)}`, hasSeries, 100, 5000);
}

async function metricsOf({ metricsPort = 0 }: Contender): Promise<string> {
  return (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
}
