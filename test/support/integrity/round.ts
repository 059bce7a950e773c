/** One round of the integrity test: a start of the gateway, and many scenarios at once. */
import { setTimeout as sleep } from 'node:timers/promises';

import { TestAuthority } from '../certificates.js';
import { HAS_REDIS, RedisServer } from '../redis-server.js';
import { Backends } from './backends.js';
import { Clients, HOSTNAME } from './clients.js';
import { Planner, type Scenario } from './plan.js';
import { Product } from './product.js';
import { runRelayClient } from './relays.js';
import { RelayTrial, Trial } from './trial.js';

const CONCURRENCY = 32;
const SCENARIOS_PER_RELOAD = 60;
/** A scenario hangs if none of its receivers gets a byte for this long. It is below the gateway's own timeouts. */
const HANG_SECONDS = 30;
/** The objects of this many scenarios are requested again at the end, when most of them have left memory. */
const REVISITS = 64;
/** A round stops early once it has found this many faults. */
const MAX_FAULTS = 20;

export interface RoundOptions {
  readonly seed: number;
  readonly scenarios: number;
  readonly transport: string;
  readonly checksOwnership: boolean;
}

export interface RoundResult {
  readonly faults: readonly string[];
  /** The peers and features that took part in a successful exchange. */
  readonly covered: ReadonlySet<string>;
}

type AnyTrial = Trial | RelayTrial;

export async function runRound({ seed, scenarios, ...options }: RoundOptions): Promise<RoundResult> {
  const authority = new TestAuthority();
  const { certificate: cert, privateKey: key } = authority.server([HOSTNAME]);
  const backends = new Backends();
  await backends.start({ cert, key });
  const redis = HAS_REDIS ? await RedisServer.start() : undefined;
  try {
    const identity = { cert, key, ca: authority.certificate };
    const product = await Product.start({
      ...options,
      services: backends.ports,
      identity,
      redisPort: redis?.port,
    });
    return await new Round(product, backends).run(new Planner(seed), scenarios);
  } finally {
    backends.close();
    await redis?.stop();
  }
}

class Round {
  readonly #product: Product;
  readonly #backends: Backends;
  readonly #clients: Clients;
  readonly #faults: string[] = [];
  readonly #covered = new Set<string>();
  readonly #shared: (readonly Trial[])[] = [];

  constructor(product: Product, backends: Backends) {
    this.#product = product;
    this.#backends = backends;
    this.#clients = new Clients(product.ports);
  }

  async run(planner: Planner, scenarios: number): Promise<RoundResult> {
    let started = 0;
    const work = async (): Promise<void> => {
      while (started++ < scenarios && this.#faults.length < MAX_FAULTS) {
        if (started % SCENARIOS_PER_RELOAD === 0) this.#product.reload();
        await this.#play(planner.next());
      }
    };
    try {
      await Promise.all(Array.from({ length: CONCURRENCY }, work));
      await Promise.all(this.#shared.map((trials) => this.#revisit(trials)));
      const faults = [...this.#product.faults, ...this.#backends.faults].slice(0, MAX_FAULTS);
      return { faults: [...faults, ...this.#faults], covered: this.#covered };
    } finally {
      this.#clients.close();
      await this.#product.stop();
    }
  }

  async #play(scenario: Scenario): Promise<void> {
    const { trials: known, relays } = this.#backends;
    if (scenario.type === 'relay') {
      const trial = new RelayTrial(scenario.plan);
      relays.set(trial.plan.id, trial);
      await this.#judge([trial], runRelayClient(trial, this.#product.ports, this.#clients));
      relays.delete(trial.plan.id);
      return;
    }
    const { type, plans } = scenario;
    const trials = plans.map((plan) => new Trial(plan, type === 'cache' ? plans[0] : plan));
    for (const trial of trials) known.set(trial.plan.id, trial);
    const isShared = type === 'cache' || type === 'series';
    await this.#judge(trials, isShared ? this.#shareObject(trials) : this.#clients.run(trials));
    for (const { id } of plans) known.delete(id);
    if (isShared && this.#shared.push(trials) > REVISITS) this.#shared.shift();
  }

  async #revisit(trials: readonly Trial[]): Promise<void> {
    const { plan, served } = trials.at(-1)!;
    const again = [new Trial(plan, served)];
    this.#backends.trials.set(plan.object, trials[0]!);
    await this.#judge(again, this.#clients.run(again));
  }

  async #shareObject(trials: readonly Trial[]): Promise<void> {
    const first = trials[0]!;
    const filling = this.#clients.run([first]);
    if (!first.plan.steps) await Promise.race([filling, first.arrived.promise]);
    await Promise.all([filling, ...trials.slice(1, -1).map((trial) => this.#clients.run([trial]))]);
    await this.#clients.run(trials.slice(-1));
  }

  async #judge(trials: readonly AnyTrial[], playing: Promise<void>): Promise<void> {
    const hangs = await isHanging(trials, playing);
    for (const trial of trials) {
      const states = trial.receipts.map(({ state, length, reason }) => `${state} ${length} ${reason}`.trim());
      const faults = hangs ? ['hangs'] : [...trial.faults()];
      for (const fault of faults)
        this.#faults.push(
          `${fault}\n  [${states.join('; ')}] ${JSON.stringify(trial.plan).replaceAll('"', '')}`,
        );
      if (trial.isSuccess) for (const feature of featuresOf(trial)) this.#covered.add(feature);
    }
  }
}

/** Waits until the clients have finished and every receiver has seen an end. */
async function isHanging(trials: readonly AnyTrial[], playing: Promise<void>): Promise<boolean> {
  const receipts = () => trials.flatMap((trial) => trial.receipts);
  const progress = (): string =>
    receipts()
      .map(({ state, length }) => state + String(length))
      .join();
  const finished = playing.then(() => true);
  // Counting polls instead of time excuses a stall of this process.
  for (let polls = 0, last = ''; polls < HANG_SECONDS * 50; polls++) {
    const isFinished = await Promise.race([finished, sleep(20, false)]);
    if (isFinished && receipts().every(({ state }) => state !== 'open')) return false;
    if (isFinished) await sleep(20);
    if (progress() !== last) [polls, last] = [0, progress()];
  }
  return true;
}

function featuresOf(trial: AnyTrial): readonly string[] {
  if (trial instanceof RelayTrial) return [trial.plan.kind.startsWith('upgrade') ? 'upgrade' : 'relay'];
  const { plan, response, arrivals, isRefused } = trial;
  return [
    `client ${plan.client}`,
    `backend ${plan.backend}`,
    ...arrivals.map(({ role }) => role),
    ...(/(?<=detail=)(?:filesystem|redis)/.exec(String(response.headers['cache-status'])) ?? []),
    ...(plan.steps ? ['series'] : []),
    ...(isRefused ? ['repeated'] : []),
    ...(response.headers['content-encoding'] ? ['compressed'] : []),
    ...(String(response.headers['cache-status']).includes('hit') ? ['hit'] : []),
  ];
}
