import type { KubeClient } from '../../../src/control-plane/kube/client/kube-client.js';
import { Dice } from '../seeded-random.js';
import { AGGREGATED_GROUP } from './api-paths.js';
import type { Fault } from './faulty-client.js';
import { Simulation, type Slot } from './simulation.js';
import type { TeamGateway, TeamRoute } from './teams.js';

export interface SequenceOptions {
  readonly api: KubeClient;
  readonly seed: number;
  readonly steps: number;
  /** How long no write may occur at the end. */
  readonly quietMs: number;
}

const MAX_GATEWAYS = 8;

/** Runs random edits and faults, ends the faults, and waits for convergence. Rejects with the violations and the history. */
export async function runRandomSequence({ api, seed, steps, quietMs }: SequenceOptions): Promise<void> {
  const watchesByName = seed % 2 === 1;
  const simulation = new Simulation({ api, id: seed, watchesByName });
  const sequence = new Sequence(simulation, new Dice(seed), watchesByName);
  try {
    await simulation.install();
    if (seed % 3 === 0)
      simulation.breakForGood({ effect: { status: 503 }, on: 'reads', group: AGGREGATED_GROUP });
    for (const slot of simulation.slots) simulation.start(slot);
    sequence.addLag();
    await simulation.pass(3_000);
    await sequence.addGateways();
    for (let step = 0; step < steps; step++) await sequence.step();
    simulation.endFaults();
    await simulation.settle(quietMs);
  } finally {
    await simulation.close();
  }
}

class Sequence {
  readonly #simulation: Simulation;
  readonly #dice: Dice;
  readonly #watchesByName: boolean;

  constructor(simulation: Simulation, dice: Dice, watchesByName: boolean) {
    this.#simulation = simulation;
    this.#dice = dice;
    this.#watchesByName = watchesByName;
  }

  async step(): Promise<void> {
    if (this.#dice.chance(30)) this.#disturb();
    else await this.#edit();
    await this.#simulation.pass(this.#dice.pick(1, 10, 100, 500, 2_000, 6_000));
  }

  /** No watch is instant, and each has its own delay. */
  addLag(): void {
    for (const slot of this.#simulation.slots)
      for (const plural of ['services', 'gateways', 'httproutes', 'trickstertrafficpolicies']) {
        const lagMs = plural === 'services' ? this.#dice.pick(40, 150) : this.#dice.pick(0, 5, 20);
        this.#simulation.inject([slot], { effect: { lagMs }, on: 'reads', plural });
      }
  }

  /** Several within milliseconds, each with a route. */
  async addGateways(): Promise<void> {
    const { teams, release } = this.#simulation;
    for (let left = 2 + this.#dice.roll(2); left > 0 && this.#gateways().length < MAX_GATEWAYS; left--) {
      const gateway = await teams.addGateway(this.#namespace(), release, this.#dice.chance(70));
      this.#simulation.note(`add Gateway ${gateway.namespace}/${gateway.name}`);
      await this.#addRoute(gateway);
      await this.#simulation.pass(this.#dice.pick(0, 10, 30));
    }
  }

  async #edit(): Promise<void> {
    const { teams, namespaces } = this.#simulation;
    const gateway = this.#any(this.#gateways());
    const route = this.#any(
      teams.routes.filter((one) => !one.isDeleted && namespaces.includes(one.namespace)),
    );
    const roll = this.#dice.roll(100);
    if (!gateway || roll < 15) return this.addGateways();
    if (!route || roll < 45) return this.#addRoute(gateway);
    if (roll < 77) return this.#editRoute(route);
    if (roll < 85) return teams.moveEndpoint(this.#namespace());
    if (roll < 88) return teams.addCopiedService(gateway);
    if (roll < 96 || !teams.endpoints.has(namespaces[2])) {
      this.#simulation.note(`delete Gateway ${gateway.name}`);
      return teams.deleteGateway(gateway);
    }
    this.#simulation.note(`delete namespace ${namespaces[2]}`);
    return this.#simulation.deleteNamespace(namespaces[2]);
  }

  async #addRoute(gateway: TeamGateway): Promise<void> {
    const access = this.#dice.pick<'open' | 'guarded' | 'requiring'>(
      'open',
      'guarded',
      'guarded',
      'requiring',
    );
    const route = await this.#simulation.teams.addRoute(this.#namespace(), gateway, access);
    this.#simulation.note(`add ${access} route ${route.namespace}/${route.name} to ${gateway.name}`);
    if (access === 'requiring' && this.#dice.chance(50)) await this.#simulation.teams.addPolicy(route);
  }

  async #editRoute(route: TeamRoute): Promise<void> {
    const edit = this.#dice.pick<'addPolicy' | 'deletePolicy' | 'deleteRoute' | 'addForeignStatus'>(
      route.policy ? 'deletePolicy' : 'addPolicy',
      route.policy ? 'deletePolicy' : 'addPolicy',
      'deleteRoute',
      'addForeignStatus',
    );
    this.#simulation.note(`${edit} ${route.name}`);
    await this.#simulation.teams[edit](route);
  }

  #disturb(): void {
    const [simulation, dice] = [this.#simulation, this.#dice];
    const slot = dice.pick(...simulation.slots);
    const leader = simulation.slots.find(({ process }) => process?.isLeading) ?? slot;
    const roll = dice.roll(100);
    if (roll < 12) simulation.restart(slot, dice.pick<'graceful' | 'crash'>('graceful', 'crash'));
    else if (roll < 20) leader.crashesAfter = 1 + dice.roll(4);
    // The other replica takes over, while writes of this one may still be under way.
    else if (roll < 26)
      simulation.inject([leader], { effect: { status: 500 }, on: 'all', plural: 'leases' }, 20_000);
    else
      simulation.inject(
        dice.pick<readonly Slot[]>([slot], simulation.slots),
        this.#fault(),
        dice.pick(500, 3_000, 8_000, 20_000),
      );
  }

  #fault(): Omit<Fault, 'untilMs'> {
    const dice = this.#dice;
    const watched = dice.pick(
      'trickstertrafficpolicies',
      'trickstertrafficpolicies',
      'httproutes',
      'gateways',
      'services',
      'services',
      'endpointslices',
      'configmaps',
      'referencegrants',
      'namespaces',
      'customresourcedefinitions',
    );
    const scope = this.#watchesByName && dice.chance(60) ? { namespace: this.#namespace() } : {};
    const written = dice.pick('services', 'services', 'httproutes', 'gateways');
    const lag = { lagMs: dice.pick(50, 400, 2_500) };
    return dice.pick<Omit<Fault, 'untilMs'>>(
      { effect: lag, on: 'reads', plural: watched },
      { effect: lag, on: 'reads', plural: watched },
      { effect: { status: dice.pick(0, 410, 429, 503) }, on: 'reads', plural: watched, ...scope },
      { effect: { status: 403 }, on: 'all', plural: watched, ...scope },
      { effect: { status: dice.pick(0, 403) }, on: 'all', ...scope },
      { effect: lag, on: 'writes', plural: written },
      {
        effect: dice.pick<Fault['effect']>('lose', { status: 403 }, { status: 422 }, { status: 500 }),
        on: 'writes',
        plural: written,
      },
    );
  }

  #gateways(): readonly TeamGateway[] {
    return this.#simulation.teams.gateways.filter(
      ({ release, isDeleted }) => release === this.#simulation.release && !isDeleted,
    );
  }

  #namespace(): string {
    const { namespaces, teams } = this.#simulation;
    return this.#any(namespaces.filter((name) => teams.endpoints.has(name))) ?? namespaces[0];
  }

  #any<T>(values: readonly T[]): T | undefined {
    return values[this.#dice.roll(values.length)];
  }
}
