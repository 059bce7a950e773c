/** Runs one filter within its limits of time and memory, and describes its failures. */
import { createHmac, hash, timingSafeEqual } from 'node:crypto';

import {
  FILTER_HOOKS,
  type FilterFailure,
  type FilterHook,
  type FilterProgram,
} from '../../../shared/ir/filter-program.js';
import { CHECK_STEPS, type CpuAccount, cpuMeter } from '../../../shared/util/cpu-meter.js';
import { messageOf } from '../../../shared/util/errors.js';
import { isRecord } from '../../../shared/util/is-record.js';
import { toFieldValue } from '../../pipeline/filters/literal.js';
import { OPERATION, PRELUDE } from './prelude.js';
import {
  type Handle,
  type Host,
  isRejection,
  MAX_HEAP_BYTES,
  QuickJs,
  ScriptException,
  type Snapshot,
} from './quickjs.js';
import { Suspension } from './suspension.js';

const MAX_CALL_MS = 20;
/** Loading is limited by fuel, so that a filter that the control plane has accepted loads on every worker. */
const MAX_LOAD_REFUELS = 400;
const MS_PER_REFUEL = 0.1;
/** How long an interrupted filter may take to reach a point where it can stop with a stack trace. */
const GRACE_REFUELS = 100;
const SUSPENDED_GRACE_REFUELS = 10;
/** A call of the host costs as much as this many steps of the CPU meter, plus one for each byte. */
const HOST_CALL_STEPS = 100;
const MAX_MESSAGE_LENGTH = 512;
const FILE_NAME = 'filter.ts';
const POSITION = /[( ]filter\.ts:(\d{1,9})(?::(\d{1,9}))?/;

export type FilterLog = (level: 'info' | 'warn', message: string) => void;

/** Serves the operations that concern a request or a response. */
export type MessageHost = Pick<Host, 'call'>;

class TimeIsUp extends Error {}

const REJECTED =
  'a promise was rejected, as by an exception in an async function; a filter must be synchronous';
const PENDING = 'code after await or in then would never run; a filter must be synchronous';

let base: { readonly snapshot: Snapshot; readonly api: Handle } | undefined;

/** The interpreter that was evicted last. V8 counts each new one with its 5 MiB of stack, and soon collects garbage. */
let spare: QuickJs | undefined;

/** Every filter starts from a copy of one interpreter, because compiling the API costs more than loading most filters. */
function baseInterpreter(): NonNullable<typeof base> {
  if (base) return base;
  const interpreter = new QuickJs({ call: () => undefined, onProgress: () => undefined });
  const api = interpreter.evaluate(PRELUDE, 'api', 'script');
  return (base = { api, snapshot: interpreter.snapshot() });
}

export class Sandbox implements Host {
  /** What the filter exports. Known after loading. */
  readonly hooks: FilterHook[] = [];
  readonly #program: FilterProgram;
  readonly #log: FilterLog;
  readonly #account: CpuAccount = { cpuMs: 0 };
  readonly #functions = new Map<FilterHook, Handle>();
  #interpreter: QuickJs | undefined = undefined;
  /** Undefined while the filter is loaded. */
  #message: MessageHost | undefined = undefined;
  readonly #suspension = new Suspension();
  /** The heap after the top level has run. */
  #loadedBytes = 0;
  #refuels = 0;
  /** Finite during a call of a suspended filter. */
  #maxRefuels = Infinity;
  #hostSteps = 0;
  /** The count of refuels at which the time was up; negative before. */
  #expiredAt = -1;

  constructor(program: FilterProgram, log: FilterLog) {
    this.#program = program;
    this.#log = log;
  }

  /** 0 while the filter is not loaded. */
  get heapBytes(): number {
    return this.#interpreter?.heapBytes ?? 0;
  }

  /** Frees the interpreter. The next call loads the filter again. */
  unload(): void {
    this.#interpreter = undefined;
  }

  /** Unloads the filter between two calls, and leaves its interpreter to the next filter that is loaded. */
  evict(): void {
    spare = this.#interpreter;
    this.unload();
  }

  /** Runs the top level of the filter. */
  load(): FilterFailure | undefined {
    const failure = this.#load(true);
    if (!failure) return undefined;
    // An exception rejects the promise of the module itself, and the trap hides its message.
    const detailed = this.#load(false);
    this.unload();
    return detailed ?? failure;
  }

  #load(trapsRejections: boolean): FilterFailure | undefined {
    this.#begin(undefined);
    this.hooks.length = 0;
    try {
      const { snapshot, api } = baseInterpreter();
      const interpreter = spare?.reset(this, snapshot) === true ? spare : new QuickJs(this, snapshot);
      spare = undefined;
      this.#interpreter = interpreter;
      if (trapsRejections) interpreter.trapRejections();
      const bind = interpreter.call(api, interpreter.newHostFunction());
      const hookOf = interpreter.call(bind, interpreter.evaluate(this.#program.code, FILE_NAME, 'module'));
      for (const hook of this.hooks)
        this.#functions.set(
          hook,
          interpreter.call(hookOf, interpreter.evaluate(`'${hook}'`, 'api', 'script')),
        );
      if (interpreter.hasPendingJob) throw new Error(PENDING);
      this.#loadedBytes = interpreter.heapBytes;
      if (this.#expiredAt < 0 && !interpreter.isExhausted) return undefined;
      throw new TimeIsUp();
    } catch (error) {
      return this.#describe(error, 'the top level');
    }
  }

  /** Calls a hook that the filter exports, and adds the time to `payer`. */
  run(hook: FilterHook, message: MessageHost, payer: CpuAccount): FilterFailure | undefined {
    const failure = this.#interpreter ? undefined : this.#loadFor(payer);
    const interpreter = this.#interpreter;
    const callee = this.#functions.get(hook);
    if (!interpreter || callee === undefined) return failure;
    this.#begin(message);
    const outer = cpuMeter.switchTo(this.#account);
    try {
      interpreter.run(callee);
      if (interpreter.hasPendingJob) throw new Error(PENDING);
      // A filter can swallow the interrupt inside a promise, and catch an allocation that has failed.
      if (this.#expiredAt >= 0 || interpreter.isExhausted) return this.#describe(undefined, hook);
      this.#suspension.succeeded(this.#refuels);
      return undefined;
    } catch (error) {
      const described = this.#describe(error, hook);
      if (!(error instanceof ScriptException) || interpreter.hasPendingJob) this.unload();
      return described;
    } finally {
      cpuMeter.switchTo(outer);
      payer.cpuMs += this.#account.cpuMs;
      this.#end(interpreter);
    }
  }

  #end({ isExhausted, heapBytes }: QuickJs): void {
    this.#message = undefined;
    // What earlier calls have left behind must not fail a later one.
    if (isExhausted || heapBytes > (this.#loadedBytes + MAX_HEAP_BYTES) / 2) this.unload();
    const suspendedMs = this.#expiredAt < 0 ? undefined : this.#suspension.timedOut();
    if (suspendedMs !== undefined)
      this.#log(
        'warn',
        `the filter keeps exceeding its CPU time limit, and is suspended for ${suspendedMs / 1000} s`,
      );
  }

  /** A filter can have itself unloaded by every call, so loading is not free. */
  #loadFor(payer: CpuAccount): FilterFailure | undefined {
    const failure = this.load();
    payer.cpuMs += this.#refuels * MS_PER_REFUEL;
    return failure;
  }

  #begin(message: MessageHost | undefined): void {
    this.#message = message;
    this.#account.cpuMs = this.#refuels = this.#hostSteps = 0;
    this.#expiredAt = -1;
    this.#maxRefuels = message ? this.#suspension.maxRefuels : Infinity;
  }

  onProgress(): void {
    this.#refuels++;
    if (this.#message) cpuMeter.charge(CHECK_STEPS);
    if (this.#expiredAt >= 0) {
      const grace = this.#maxRefuels === Infinity ? GRACE_REFUELS : SUSPENDED_GRACE_REFUELS;
      if (this.#refuels > this.#expiredAt + grace) throw new TimeIsUp();
    } else if (
      this.#message
        ? this.#account.cpuMs > MAX_CALL_MS || this.#refuels > this.#maxRefuels
        : this.#refuels > MAX_LOAD_REFUELS
    ) {
      this.#expiredAt = this.#refuels;
      this.#interpreter?.interrupt();
    }
  }

  call(operation: number, first: string, second: string): string | undefined {
    const result =
      operation < OPERATION.digest
        ? this.#message?.call(operation, first, second)
        : this.#serve(operation, first, second);
    this.#hostSteps += HOST_CALL_STEPS + first.length + second.length + (result?.length ?? 0);
    if (this.#hostSteps > CHECK_STEPS / 10) {
      this.#hostSteps = 0;
      this.onProgress();
    }
    return result;
  }

  #serve(operation: number, first: string, second: string): string | undefined {
    const { parameters, secrets } = this.#program;
    switch (operation) {
      case OPERATION.digest:
        return digestOf(bytesOf(first), JSON.parse(bytesOf(second).toString()));
      case OPERATION.equals:
        return first.length === second.length && timingSafeEqual(bytesOf(first), bytesOf(second))
          ? ''
          : undefined;
      case OPERATION.base64:
        return convert(first, second);
      case OPERATION.log:
        this.#log(first === 'warn' ? 'warn' : 'info', this.#printable(bytesOf(second).toString()));
        return undefined;
      case OPERATION.settings:
        return toFieldValue(JSON.stringify({ parameters, secrets }));
      default:
        return this.#declare(first);
    }
  }

  #declare(name: string): string | undefined {
    const hook = FILTER_HOOKS.find((one) => one === name);
    if (!hook) return `the export ${name} is not one of ${FILTER_HOOKS.join(', ')}`;
    if (!this.hooks.includes(hook)) this.hooks.push(hook);
    return undefined;
  }

  #describe(error: unknown, where: string): FilterFailure {
    const { text, position } = readThrown(error);
    if (this.#interpreter?.isExhausted === true) {
      const limit = `${MAX_HEAP_BYTES / 1024 / 1024} MiB`;
      return { reason: 'MemoryLimit', message: `${position}${where} exceeded the memory limit of ${limit}` };
    }
    if (this.#expiredAt < 0) return { reason: 'Exception', message: position + this.#printable(text) };
    const ofCall = this.#maxRefuels === Infinity ? ` of ${MAX_CALL_MS} ms` : ' of a suspended filter';
    const limit = this.#message ? ofCall : '';
    return { reason: 'TimeLimit', message: `${position}${where} exceeded the CPU time limit${limit}` };
  }

  /** Invariant 9: a filter may put a secret into a message by mistake. */
  #printable(message: string): string {
    let text = message;
    const secrets = Object.values(this.#program.secrets).map((value) => value.trim());
    const longest = Math.max(MAX_MESSAGE_LENGTH, ...secrets.map(({ length }) => length));
    for (const secret of secrets)
      if (secret !== '')
        for (const form of new Set([secret, JSON.stringify(secret).slice(1, -1)]))
          text = text.slice(0, MAX_MESSAGE_LENGTH + 2 * longest).replaceAll(form, 'redacted');
    return text
      .slice(0, MAX_MESSAGE_LENGTH)
      .toWellFormed()
      .replace(/\p{Cc}/gu, ' ');
  }
}

function bytesOf(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}

function digestOf(data: Buffer, options: unknown): string | undefined {
  const { encoding, key }: Record<string, unknown> = isRecord(options) ? options : {};
  if (encoding !== 'hex' && encoding !== 'base64' && encoding !== 'base64url') return undefined;
  return typeof key === 'string'
    ? createHmac('sha256', key).update(data).digest(encoding)
    : hash('sha256', data, encoding);
}

/** Returns JSON, because decoded text may contain NUL. */
function convert(way: string, data: string): string | undefined {
  if (way === 'base64' || way === 'base64url') return `"${bytesOf(data).toString(way)}"`;
  if (!/^[\w+/-]*={0,2}$/.test(data)) return undefined;
  return toFieldValue(JSON.stringify(Buffer.from(data, 'base64').toString()));
}

function readThrown(error: unknown): { readonly text: string; readonly position: string } {
  const text = isRejection(error) ? REJECTED : messageOf(error);
  const thrown = error instanceof ScriptException ? parseJson(text) : undefined;
  if (!isRecord(thrown) || typeof thrown['message'] !== 'string') return { text, position: '' };
  const { name, message, stack } = thrown;
  const [, line, column] = POSITION.exec(typeof stack === 'string' ? stack : '') ?? [];
  return {
    text: `${typeof name === 'string' ? name : 'Error'}: ${message}`,
    position: line === undefined ? '' : `line ${line}${column === undefined ? '' : `, column ${column}`}: `,
  };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // A thrown string is not JSON.
    return undefined;
  }
}
