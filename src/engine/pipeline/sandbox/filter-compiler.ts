/**
 * Compiles filters for the control plane and the commands, which are synchronous. The TypeScript parser takes exponential
 * time for some inputs and does not recover from a stack overflow, so it runs in a thread that can be ended.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';

import type { CompiledFilter, FilterProgram } from '../../../shared/ir/filter-program.js';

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

export class FilterCompiler {
  #thread: Thread | undefined;
  #idle: NodeJS.Timeout | undefined;
  /** The CPU time that each namespace has used in this turn of the event loop, which the caller blocks. */
  readonly #usedMs = new Map<string, number>();

  compile(program: FilterProgram, namespace: string): CompiledFilter {
    const usedMs = this.#usedMs.get(namespace) ?? 0;
    if (usedMs >= MAX_NAMESPACE_MS)
      return {
        problem: `the other filters of the namespace take more than ${MAX_NAMESPACE_MS} ms to compile; fix or remove them, then update this one`,
      };
    const reply = request((this.#thread ??= start()), program, MAX_COMPILE_MS);
    clearTimeout(this.#idle);
    this.#idle = setTimeout(this.#stop, IDLE_MS).unref();
    if (reply?.cpuMs === undefined) this.#stop();
    if (this.#usedMs.size === 0)
      setImmediate(() => {
        this.#usedMs.clear();
      });
    this.#usedMs.set(namespace, usedMs + (reply?.cpuMs ?? LOST_THREAD_MS));
    return (
      reply?.compiled ?? {
        problem: `the source takes more than ${MAX_COMPILE_MS} ms to compile; reduce its nesting`,
      }
    );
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
  const thread = { worker, port, signal };
  request(thread, WARM_UP, MAX_START_MS);
  return thread;
}

/** Undefined after `limitMs` of both real and CPU time, so that a throttled container rejects no valid filter. */
function request({ port, signal }: Thread, program: FilterProgram, limitMs: number): Reply | undefined {
  const [startedAt, cpu] = [performance.now(), process.cpuUsage()];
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
