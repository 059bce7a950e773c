import type { Contender, ContenderName, Traffic } from './contenders/contender.js';
import type { LoadResult } from './load/load-result.js';

/** Something measured: a contender under a load. */
export interface Lane {
  /** As in the results; the contender's name unless a scenario has several loads for one. */
  readonly name: string;
  readonly contender: ContenderName;
  load(contender: Contender, seconds: number): Promise<LoadResult>;
}

/** A figure beside the common ones. */
export interface Fact {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  /** Set if every contender has this figure. */
  readonly contender?: ContenderName;
}

/** How long a scenario is measured. */
export interface Durations {
  readonly rounds: number;
  readonly seconds: number;
  readonly warmSeconds: number;
}

export interface Scenario {
  readonly name: string;
  readonly title: string;
  /** Which ratio counts: of capacity per core (CPU time of a request), or of latency. */
  readonly measure: 'cpu' | 'p99';
  readonly traffic: Traffic;
  /** Virtual hosts to configure. */
  readonly hosts?: number;
  /** Workers of each contender; 1 by default. Several workers run on both cores, beside the load. */
  readonly workers?: number;
  readonly hasHttp3?: boolean;
  readonly hasScripts?: boolean;
  /** The second tier of a `site` cache. */
  readonly tier?: 'filesystem' | 'redis';
  /** Of the certificate; `ec` unless specified. */
  readonly keyType?: 'ec' | 'rsa';
  /** Where few requests fit into a second, V8 is still compiling after the usual warm-up. For all lanes. */
  readonly leastWarmSeconds?: number;
  /** The minimum number of rounds. If fewer are configured, this many run for one second each. */
  readonly leastRounds?: number;
  /** Replaces the usual defaults of `make bench`. */
  readonly effort?: Durations;
  /** The load does not wait for a contender. Contenders are therefore not interleaved, and failures are a result, not an error. */
  readonly hasFixedRate?: boolean;
  /** If set, a new process takes over in each round. The old one has this share of the round as its shutdown delay. */
  readonly shutdownDelayShare?: number;
  readonly lanes: readonly Lane[];
  /** Called as soon as a contender has started, and before the next one starts. */
  onReady?(contender: Contender): Promise<void>;
  /** Called once, when everything is up and nothing is measured. */
  prepare?(contenders: ReadonlyMap<ContenderName, Contender>): Promise<void>;
  /** Called after the rounds. */
  inspect?(contenders: ReadonlyMap<ContenderName, Contender>): Promise<readonly Fact[]>;
}

/** The same load for several contenders. */
export function lanes(contenders: readonly ContenderName[], load: Lane['load']): readonly Lane[] {
  return contenders.map((name) => ({ name, contender: name, load }));
}

/** Every lane of the product a second time, with the other build. */
export function withBaseline(scenario: Scenario): Scenario {
  const others = scenario.lanes
    .filter(({ contender }) => contender === 'trickster')
    .map((lane): Lane => ({
      ...lane,
      name: lane.name.replace('trickster', 'baseline'),
      contender: 'baseline',
    }));
  return { ...scenario, lanes: [...scenario.lanes, ...others] };
}
