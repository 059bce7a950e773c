/**
 * Compiles filters, asynchronously for the gateway and synchronously for commands. The TypeScript parser takes exponential
 * time for some inputs and does not recover from a stack overflow, so it runs in a thread that can be ended.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';

import type {
  CompiledFilter,
  FilterCompilation,
  FilterCompilations,
  FilterProgram,
} from '../../../shared/ir/filter-program.js';

const ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? './compile-thread.ts' : './compile-thread.js',
  import.meta.url,
);
const MAX_COMPILE_MS = 1000;
/** For all filters of a namespace that change at once. */
const MAX_NAMESPACE_MS = 5000;
/** What a source costs that ends the thread, including the start of the next one. */
const LOST_THREAD_MS = MAX_NAMESPACE_MS / 2;
/** Also the limit for a process that gets too little CPU time to reach {@link MAX_COMPILE_MS}. */
const MAX_START_MS = 60_000;
const POLL_MS = 50;
/** The parser takes tens of megabytes. */
const IDLE_MS = 10_000;
const WARM_UP: FilterProgram = { code: 'export function onRequest(): void {}', parameters: {}, secrets: {} };

interface Thread {
  readonly worker: Worker;
  readonly port: MessagePort;
  readonly signal: Int32Array;
}

interface Reply {
  readonly compiled: CompiledFilter;
  /** Undefined if the thread cannot be used again. */
  readonly cpuMs: number | undefined;
}

const TOO_SLOW: Reply = {
  compiled: { problem: `the source takes more than ${MAX_COMPILE_MS} ms to compile; reduce its nesting` },
  cpuMs: undefined,
};
/** The thread is ended, because its late reply to the warm-up would be taken for the next filter. */
const NOT_STARTED: Reply = {
  compiled: { problem: 'the compiler did not start; update the filter to try again' },
  cpuMs: undefined,
};
const NAMESPACE_TOO_SLOW: CompiledFilter = {
  problem: `the other filters of the namespace take more than ${MAX_NAMESPACE_MS} ms to compile; fix or remove them, then update this one`,
};

/** Serves one call at a time. */
export class FilterCompiler {
  #thread: Thread | undefined;
  #idle: NodeJS.Timeout | undefined;
  /** The CPU time that each namespace has used in this turn of the event loop, which `compile` blocks. */
  readonly #usedMs = new Map<string, number>();

  compile(program: FilterProgram, namespace: string): CompiledFilter {
    const usedMs = this.#usedMs.get(namespace) ?? 0;
    if (usedMs >= MAX_NAMESPACE_MS) return NAMESPACE_TOO_SLOW;
    const reply = this.#compileSync(program);
    if (this.#usedMs.size === 0)
      setImmediate(() => {
        this.#usedMs.clear();
      });
    this.#usedMs.set(namespace, usedMs + this.#finish(reply));
    return reply.compiled;
  }

  /** Compiles the programs of one namespace without blocking the calling thread. */
  async compileAll(programs: ReadonlyMap<string, FilterProgram>): Promise<FilterCompilations> {
    const results = new Map<string, FilterCompilation>();
    let usedMs = 0;
    for (const [id, program] of programs) {
      const reply = usedMs < MAX_NAMESPACE_MS ? await this.#compileAsync(program) : undefined;
      if (reply) usedMs += this.#finish(reply);
      results.set(id, { program, compiled: reply?.compiled ?? NAMESPACE_TOO_SLOW });
    }
    return results;
  }

  #compileSync(program: FilterProgram): Reply {
    if (!this.#thread && !request((this.#thread = start()), WARM_UP, MAX_START_MS)) return NOT_STARTED;
    return request(this.#thread, program, MAX_COMPILE_MS) ?? TOO_SLOW;
  }

  async #compileAsync(program: FilterProgram): Promise<Reply> {
    clearTimeout(this.#idle);
    if (!this.#thread && !(await requestAsync((this.#thread = start()), WARM_UP, MAX_START_MS)))
      return NOT_STARTED;
    return (await requestAsync(this.#thread, program, MAX_COMPILE_MS)) ?? TOO_SLOW;
  }

  /** Returns the time to charge to the namespace. */
  #finish({ cpuMs }: Reply): number {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(this.#stop, IDLE_MS).unref();
    if (cpuMs === undefined) this.#stop();
    return cpuMs ?? LOST_THREAD_MS;
  }

  readonly #stop = (): void => {
    void this.#thread?.worker.terminate();
    this.#thread = undefined;
  };
}

function start(): Thread {
  const { port1: port, port2 } = new MessageChannel();
  const signal = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const worker = new Worker(ENTRY, { workerData: { port: port2, signal }, transferList: [port2] });
  // A thread that has failed never replies, which the caller reports.
  worker.on('error', () => undefined).unref();
  return { worker, port, signal };
}

/** Undefined after `limitMs` of the thread's own CPU time, so that busy workers reject no valid filter. */
function requestAsync(
  { worker, port }: Thread,
  program: FilterProgram,
  limitMs: number,
): Promise<Reply | undefined> {
  const startedAt = performance.now();
  let firstCpuMs: number | undefined;
  return new Promise((resolve) => {
    const finish = (reply?: Reply): void => {
      clearInterval(poll);
      port.off('message', finish);
      worker.off('exit', abandon);
      resolve(reply);
    };
    const check = (cpuMs: number): void => {
      firstCpuMs ??= cpuMs;
      if (Math.min(performance.now() - startedAt, cpuMs - firstCpuMs) > limitMs) finish();
    };
    const abandon = (): void => {
      finish();
    };
    const poll = setInterval(() => {
      if (performance.now() - startedAt > MAX_START_MS) abandon();
      else cpuMsOf(worker).then(check, () => undefined);
    }, POLL_MS);
    worker.on('exit', abandon);
    port.on('message', finish).postMessage(program);
  });
}

/** Rejects while the thread is not running. */
async function cpuMsOf(worker: Worker): Promise<number> {
  return (await worker.cpuUsage()).user / 1000;
}

/** Undefined after `limitMs` of both real and CPU time, so that a throttled container rejects no valid filter. */
function request({ port, signal }: Thread, program: FilterProgram, limitMs: number): Reply | undefined {
  const startedAt = performance.now();
  const cpu = process.cpuUsage();
  Atomics.store(signal, 0, 0);
  port.postMessage(program);
  while (Atomics.wait(signal, 0, 0, POLL_MS) === 'timed-out') {
    const elapsedMs = performance.now() - startedAt;
    if (elapsedMs > MAX_START_MS || Math.min(elapsedMs, process.cpuUsage(cpu).user / 1000) > limitMs)
      return undefined;
  }
  const received: { readonly message: Reply } | undefined = receiveMessageOnPort(port);
  return received?.message;
}
