/** Two replicas of one release and one of a neighboring release, on one API server, checked by the model. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { pino } from 'pino';
import { stringify } from 'yaml';

import type { KubeClient } from '../../../src/control-plane/kube/client/kube-client.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import type { Logger } from '../../../src/shared/telemetry/logger.js';
import { systemClock as clock } from '../../../src/shared/util/async/clock.js';
import { type Fault, FaultyClient, type Write } from './faulty-client.js';
import { Model } from './model.js';
import { Replica } from './replica.js';
import { type Release, Teams } from './teams.js';

export interface SimulationOptions {
  readonly api: KubeClient;
  /** Part of every name, so that several simulations can use one cluster. */
  readonly id: number;
  /** Whether the release has `watch_namespaces`, with a Role in each. */
  readonly watchesByName: boolean;
}

/** The place of a replica, which outlives its processes. */
export interface Slot {
  readonly name: string;
  readonly release: Release;
  readonly faults: Fault[];
  /** Replaces keys of `kubernetes` in its configuration file. */
  readonly kubernetes?: object;
  process?: Replica | undefined;
  /** The process crashes right after this many more writes. */
  crashesAfter?: number | undefined;
}

/** More than the longest backoff, a Lease and the interval of discovery together. */
const SETTLE_MS = 150_000;
const POLL_MS = 1_000;

export class Simulation {
  readonly teams: Teams;
  readonly release: Release;
  readonly namespaces: readonly [string, string, string];
  readonly slots: readonly [Slot, Slot];
  readonly #neighbor: Slot;
  readonly #fresh: Slot;
  readonly #options: SimulationOptions;
  readonly #model: Model;
  readonly #directory = mkdtempSync(join(tmpdir(), 'simulation-'));
  readonly #startMs = Date.now();
  readonly #history: string[] = [];
  readonly #violations: string[] = [];
  readonly #stopping: Promise<void>[] = [];
  #lastWrite = { atMs: 0, text: '' };

  constructor(options: SimulationOptions) {
    const { api, id } = options;
    const slot = (name: string, release: string): Slot => ({
      name,
      release:
        release === 'main'
          ? this.release
          : { name: `${release}-${id}`, controllerName: `example.test/${release}-${id}` },
      faults: [],
    });
    this.#options = options;
    this.teams = new Teams(api, `system-${id}`);
    this.#model = new Model(this.teams);
    this.release = { name: `main-${id}`, controllerName: `example.test/main-${id}` };
    this.namespaces = [`shop-${id}`, `blog-${id}`, `data-${id}`];
    this.slots = [slot('a', 'main'), slot('b', 'main')];
    this.#fresh = slot('fresh', 'main');
    this.#neighbor = slot('neighbor', 'other');
  }

  /** Installs both releases. Only the neighbor is started. */
  async install(): Promise<void> {
    const { teams } = this;
    const other = this.#neighbor.release;
    await teams.apply('Namespace', '', teams.system, {});
    for (const release of [this.release, other]) await teams.install(release);
    for (const namespace of [...this.namespaces, other.name]) await teams.addNamespace(namespace);
    await teams.addRoute(other.name, await teams.addGateway(other.name, other, true), 'open');
    const contexts = [{ name: 'test', context: { cluster: 'test', namespace: teams.system } }];
    const clusters = [{ name: 'test', cluster: { server: 'https://127.0.0.1' } }];
    writeFileSync(
      join(this.#directory, 'kubeconfig'),
      stringify({ clusters, contexts, 'current-context': 'test' }),
    );
    this.start(this.#neighbor);
  }

  /** The model knows only the Gateways and routes that `Teams` has added. A replica that serves others must be `unchecked`. */
  start(slot: Slot, mode: 'checked' | 'unchecked' = 'checked'): Replica {
    const { release } = slot;
    const client = new FaultyClient(
      this.#options.api,
      () => slot.faults,
      (write) => {
        if (mode === 'checked') this.#wrote(slot, write);
      },
    );
    const namespaces = release === this.release ? this.namespaces : [release.name];
    const kubernetes = {
      gateway_class_controller_name: release.controllerName,
      published_service: { namespace: this.teams.system, name: release.name },
      leader_election: { name: release.name },
      ...((this.#options.watchesByName || release !== this.release) && {
        watch_namespaces: [...namespaces, this.teams.system],
      }),
      ...slot.kubernetes,
    };
    slot.process = new Replica({
      client,
      options: parseOptions(stringify({ kubernetes }), 'simulation'),
      kubeconfig: join(this.#directory, 'kubeconfig'),
      logger: this.#loggerOf(slot),
      onServe: (configuration, before) => {
        if (mode === 'unchecked') return;
        this.#report(slot, this.#model.checkServed(release, configuration));
        this.#report(slot, this.#model.checkOpened(before, configuration, client.outages.values()));
      },
    });
    return slot.process;
  }

  /** The new process starts while the old one is still stopping. */
  restart(slot: Slot, how: 'graceful' | 'crash'): Replica {
    this.note(`${slot.name}: ${how} restart`);
    slot.crashesAfter = undefined;
    if (slot.process) this.#stopping.push(slot.process.stop(how));
    return this.start(slot);
  }

  inject(slots: readonly Slot[], fault: Omit<Fault, 'untilMs'>, forMs = Infinity): void {
    this.note(`${slots.map(({ name }) => name).join()}: ${JSON.stringify(fault)} for ${forMs} ms`);
    for (const { faults, process } of slots) {
      faults.push({ ...fault, untilMs: Date.now() + forMs });
      process?.client.dropRefusedWatches();
    }
  }

  /** The fault outlasts `endFaults`, and also affects a fresh replica. */
  breakForGood(fault: Omit<Fault, 'untilMs'>): void {
    this.inject([...this.slots, this.#fresh], fault);
  }

  async deleteNamespace(namespace: string): Promise<void> {
    // Its Roles are deleted with it, in no particular order.
    if (this.#options.watchesByName) this.breakForGood({ effect: { status: 403 }, on: 'all', namespace });
    await this.teams.deleteNamespace(namespace);
  }

  /** The Roles of a deleted namespace do not return. */
  endFaults(): void {
    this.note('faults end');
    for (const slot of this.slots) {
      slot.crashesAfter = undefined;
      slot.faults.splice(0, Infinity, ...this.#fresh.faults);
    }
  }

  note(event: string): void {
    this.#history.push(`${((Date.now() - this.#startMs) / 1000).toFixed(3)} ${event}`);
  }

  /** Throws if the model has found a violation meanwhile. */
  async pass(ms: number): Promise<void> {
    await clock.sleep(ms);
    if (this.#violations.length > 0) this.#fail(this.#violations);
  }

  /** Once faults have ended: all replicas equal a fresh one, status is true, and no write occurs for `quietMs`. */
  async settle(quietMs: number): Promise<void> {
    this.restart(this.#fresh, 'graceful');
    const deadline = Date.now() + SETTLE_MS + quietMs;
    for (;;) {
      await this.pass(Math.max(POLL_MS, this.#lastWrite.atMs + quietMs - Date.now()));
      const problems = [...this.#findDifferences(), ...(await this.#model.findUntrue(this.#options.api))];
      if (Date.now() - this.#lastWrite.atMs < quietMs)
        problems.push(`writes continue: ${this.#lastWrite.text}`);
      if (problems.length === 0) return;
      if (Date.now() > deadline) this.#fail(problems);
    }
  }

  async close(): Promise<void> {
    for (const slot of this.#all()) slot.crashesAfter = undefined;
    await Promise.all([
      ...this.#stopping,
      ...this.#all().flatMap(({ process }) => process?.stop('crash') ?? []),
    ]);
    rmSync(this.#directory, { recursive: true });
  }

  #all(): readonly Slot[] {
    return [...this.slots, this.#fresh, this.#neighbor];
  }

  *#findDifferences(): Generator<string> {
    const print = (configuration: ProxyConfiguration | undefined): string =>
      JSON.stringify(Object.values(configuration ?? {}).map((list: Iterable<unknown>) => [...list]));
    for (const { name, release, process } of this.#all()) {
      if (!process) continue;
      if (!process.readiness.ready) yield `${name} is not ready: ${process.readiness.state}`;
      for (const problem of this.#model.findUnserved(release, process.served)) yield `${name}: ${problem}`;
      if (release === this.release && print(process.served) !== print(this.#fresh.process?.served))
        yield `${name} differs from a fresh replica`;
    }
  }

  #wrote(slot: Slot, write: Write): void {
    if (write.plural === 'leases') return;
    const text = `${slot.name} ${write.stored ? 'wrote' : 'deleted'} ${write.plural} ${write.namespace}/${write.name}`;
    this.note(text);
    this.#lastWrite = { atMs: Date.now(), text };
    this.#report(slot, this.#model.checkWrite(slot.release, write));
    if (write.plural === 'services')
      for (const other of this.#all())
        if (other.process) this.#report(other, this.#model.checkServed(other.release, other.process.served));
    if (slot.crashesAfter !== undefined && --slot.crashesAfter === 0) this.restart(slot, 'crash');
  }

  /** Of the injected faults, only a write that is refused as invalid justifies an error in the log. */
  #loggerOf(slot: Slot): Logger {
    const write = (line: string): void => {
      if (!line.includes('status 422')) this.#report(slot, [line]);
    };
    return pino({ level: 'error' }, { write });
  }

  #report({ name }: Slot, violations: Iterable<string>): void {
    for (const violation of violations) {
      this.#violations.push(`${name}: ${violation}`);
      this.note(`VIOLATION ${name}: ${violation}`);
    }
  }

  #fail(problems: readonly string[]): never {
    throw new Error(
      [...new Set(problems), `History of seed ${this.#options.id}:`, ...this.#history].join('\n'),
    );
  }
}
