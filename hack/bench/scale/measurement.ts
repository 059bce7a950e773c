import { setTimeout as wait } from 'node:timers/promises';

import { openLoop } from '../load/native.js';
import { cpuMicros, machineCpuMicros, mostResidentBytes, residentBytes, wakeUps } from '../process-meter.js';
import { CHANGES, type Change, type Origins } from './changes.js';
import type { MeasuredGateway } from './gateway.js';
import { inParallel } from './in-parallel.js';
import type { ScaleInput } from './scale-input.js';
import { PORT, routeObject, serviceObject, sliceObject } from './objects.js';
import type { LoadResult } from '../load/load-result.js';

/** Of each kind, once to see when it is served, and once to see what it costs. */
const COUNT = Number(process.env['CHANGES'] ?? 100);
/** Ten in a second. */
const PACE_MS = 100;
const QUIET_MS = 3_000;
/** Some eight seconds after its last work V8 makes its heap smaller, in many short steps. */
const SETTLING_MS = 12_000;
/** Several renewals of a lease. */
const WAKE_UPS_MS = 10_000;
/** Of a core. */
const IDLE_SHARE = 0.02;
const MAX_LOOKS = 20;
const AT_ONCE = 1_000;
const TRAFFIC = { path: '/1k', connections: 20, rate: 500, seconds: 3 } as const;
const HELD = [
  'trickster_engine_worker_event_loop_delay_seconds',
  'nodejs_eventloop_lag_p99_seconds',
  'nodejs_eventloop_lag_max_seconds',
];
const WAKING_MS = 2_200;
/** The lag of the main thread is the time between two samples, which is this at least. */
const SAMPLE_MS = 10;

const round = (value: number, digits = 1): string => value.toFixed(digits);
const lag = (ms: number): string => round(Math.max(0, ms - SAMPLE_MS));
const mebibytes = (bytes: number): string => round(bytes / 2 ** 20, 0);

interface Spent {
  readonly cpuMs: number;
  readonly ms: number;
}

interface Subject {
  readonly input: ScaleInput;
  readonly gateway: MeasuredGateway;
  readonly size: number;
  readonly origins: Origins;
  readonly trafficOrigin: number;
}

type ChangeName = keyof typeof CHANGES;

/** What the product needs for changes, and without them; each row is printed as soon as it is known. */
export class Measurement {
  readonly #subject: Subject;
  /** How many changes of each kind there were. */
  readonly #made = new Map<ChangeName, number>();

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  async print(): Promise<void> {
    const idle = await this.#idle();
    for (const name of Object.keys(CHANGES)) {
      const times: number[] = [];
      for (let nth = 0; nth < COUNT; nth++) times.push(await this.#untilServed(name));
      const cost = await this.#costOf([name], idle);
      console.log(`  ${name}: ${inWords(times)}; CPU ${round(cost)} ms`);
    }
    await this.#amongOthers(idle);
    await this.#memory();
    await this.#manyAtOnce();
  }

  /** What is left to do after a start, such as collecting garbage, would be taken for what an idle process does. */
  async #idle(): Promise<Spent> {
    const { pid } = this.#subject.gateway;
    const quiet = (): Promise<Spent> => this.#spentOn(() => wait(QUIET_MS));
    let idle = await quiet();
    for (let look = 0; look < MAX_LOOKS && idle.cpuMs / idle.ms > IDLE_SHARE; look++) idle = await quiet();

    await wait(SETTLING_MS);
    const counts = (): number[] => [...wakeUps(pid, 'node-MainThread'), ...wakeUps(pid, 'WorkerThread')];
    const before = counts();
    const { ms } = await this.#spentOn(() => wait(WAKE_UPS_MS));
    const [main = 0, ...workers] = counts().map((count, at) => ((count - (before[at] ?? 0)) * 1000) / ms);
    const share = round((100 * idle.cpuMs) / idle.ms, 2);
    console.log(
      `  idle: ${share} % CPU; wake-ups a second: main thread ${round(main)}, workers ${workers.map((one) => round(one)).join(', ')}`,
    );
    return idle;
  }

  /** New routes, while ten other things change each second. */
  async #amongOthers(idle: Spent): Promise<void> {
    const all = Object.keys(CHANGES);
    const cost = await this.#costOf(all, idle);
    const times: number[] = [];
    const done = new AbortController();
    const others = this.#changeAtPace(all, () => !done.signal.aborted);
    for (let nth = 0; nth < COUNT; nth++) {
      times.push(await this.#untilServed('new route'));
      await wait(PACE_MS * Math.random());
    }
    done.abort();
    await others;
    console.log(
      `  new route among ten changes a second: ${inWords(times)}; CPU for the ten ${round(cost)} %`,
    );
  }

  async #memory(): Promise<void> {
    const { gateway } = this.#subject;
    const [heap = 0] = await gateway.metrics(['nodejs_heap_size_used_bytes']);
    const [now, most] = [residentBytes(gateway.pid), mostResidentBytes(gateway.pid)].map(mebibytes);
    console.log(
      `  memory ${String(now)} MiB, highest ${String(most)} MiB, heap of the control plane ${mebibytes(heap)} MiB`,
    );
  }

  /** New routes to backends that are there, with traffic on another route, of which the worst three seconds count. */
  async #manyAtOnce(): Promise<void> {
    const { input, gateway, size, origins, trafficOrigin } = this.#subject;
    const first = size + (this.#made.get('new route') ?? 0);
    await inParallel(AT_ONCE, (nth) =>
      input.apply([serviceObject(first + nth), sliceObject(first + nth, origins[0])]),
    );
    const load = (): Promise<LoadResult> => openLoop({ ...TRAFFIC, port: PORT, origin: trafficOrigin });
    // Traffic is there before: the very first requests of a process are slow with or without a change.
    await load();
    // The main thread samples its holds only once it has work; until then all work of a second would count as one hold.
    for (const until = performance.now() + WAKING_MS; performance.now() < until;) await gateway.metrics(HELD);
    const done = new AbortController();
    const traffic = repeatUntil(done.signal, load);
    const [started, cpu, machine] = [performance.now(), cpuMicros(gateway.pid), machineCpuMicros()];
    const seconds = (): string => round((performance.now() - started) / 1000);
    await inParallel(AT_ONCE, (nth) => input.apply([routeObject(first + nth, 'new')]));
    const created = seconds();
    const last = first + AT_ONCE - 1;
    await gateway.until(last, () => true, 20);
    const served = seconds();
    const accepted = (await gateway.untilAccepted(input, last)) ? `, accepted after ${seconds()} s` : '';
    const own = cpuMicros(gateway.pid) - cpu;
    const spent = `${round(own / 1e6)} s, of all other processes ${round((machineCpuMicros() - machine - own) / 1e6)} s`;
    done.abort();
    const loads = await traffic;
    const worst = (name: 'p50' | 'p99'): string =>
      round(Math.max(...loads.map((one) => one[name] ?? 0)) / 1000);
    const failed = loads.reduce((sum, one) => sum + one.failed, 0);
    const [worker = 0, main = 0, longest = 0] = (await gateway.metrics(HELD)).map((held) => 1000 * held);
    console.log(
      `  ${String(AT_ONCE)} routes at once: created after ${created} s, served after ${served} s${accepted}; CPU ${spent}; traffic meanwhile: ` +
        `half within ${worst('p50')} ms, 99 of 100 within ${worst('p99')} ms, ${String(failed)} failed; a worker was held for ${round(worker)} ms, the main thread 99 of 100 times for at most ${lag(main)} ms and once for ${lag(longest)} ms`,
    );
  }

  async #untilServed(name: ChangeName): Promise<number> {
    const { route, objects, isServed } = this.#next(name);
    await this.#subject.input.apply(objects);
    return this.#subject.gateway.until(route, isServed);
  }

  #next(name: ChangeName): Change {
    const nth = this.#made.get(name) ?? 0;
    this.#made.set(name, nth + 1);
    const { size, origins } = this.#subject;
    const make = CHANGES[name];
    if (!make) throw new Error(`no change is called ${name}`);
    return make(nth, size, origins);
  }

  /** CPU time of each of `COUNT` changes, in ms. With ten a second it is also their share of a core, in percent. */
  async #costOf(names: readonly ChangeName[], idle: Spent): Promise<number> {
    const busy = await this.#spentOn(() => this.#changeAtPace(names, (nth) => nth < COUNT));
    return (busy.cpuMs - (idle.cpuMs / idle.ms) * busy.ms) / COUNT;
  }

  async #changeAtPace(names: readonly ChangeName[], goesOn: (nth: number) => boolean): Promise<void> {
    const started = performance.now();
    for (let nth = 0; goesOn(nth); nth++) {
      await this.#subject.input.apply(this.#next(names[nth % names.length] ?? '').objects);
      await wait(Math.max(0, started + (nth + 1) * PACE_MS - performance.now()));
    }
  }

  async #spentOn(work: () => Promise<unknown>): Promise<Spent> {
    const { pid } = this.#subject.gateway;
    const [cpu, started] = [cpuMicros(pid), performance.now()];
    await work();
    return { cpuMs: (cpuMicros(pid) - cpu) / 1000, ms: performance.now() - started };
  }
}

async function repeatUntil<T>(signal: AbortSignal, work: () => Promise<T>): Promise<readonly T[]> {
  const results: T[] = [];
  while (!signal.aborted) results.push(await work());
  return results;
}

function inWords(times: readonly number[]): string {
  const sorted = times.toSorted((a, b) => a - b);
  const within = (share: number): string => round(sorted[Math.ceil(sorted.length * share) - 1] ?? 0);
  return `served after ${within(0.5)} ms, 99 of 100 within ${within(0.99)} ms`;
}
