import type {
  CompiledControl,
  ControlStep,
  OtherLimits,
} from '../../engine/pipeline/access/compiled-control.js';
import { DenialRecorder } from '../../engine/pipeline/access/denial-recorder.js';
import { BackendQuota, BACKEND_QUOTA } from '../../engine/pipeline/exchange/backend/backend-quota.js';
import type { Snapshot } from '../../engine/pipeline/exchange/steps/request-edits.js';
import {
  type RateCharge,
  type RateRefusal,
  withLongestWait,
  RATE_LIMIT_HEADER,
  RATE_CHARGES,
} from '../../engine/pipeline/exchange/steps/rate-charges.js';
import { failureOf } from '../../engine/pipeline/exchange/gateway-responses/failure.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { LimitExchange, PipelineExchange } from '../../engine/pipeline/exchange/exchange.js';
import { FieldBlock } from '../../engine/pipeline/exchange/message/fields.js';
import type { ResponseHead } from '../../engine/pipeline/exchange/message/heads.js';
import { NetworkTable } from '../../shared/formats/network/network-table.js';
import type { RateLimit } from './config.js';
import { createCountPool } from './count-pool.js';
import { type CountKey, CountTable, createCountMemory, resetActive } from './count-table.js';
import { ACTIVE } from './counter.js';
import { countsNameOf } from './counts-name.js';
import { compileRequestKey, describeRequestKey, type RequestKey } from './request-key.js';

class Charge implements RateCharge {
  /** The window in which the request was counted. */
  readonly #window: number;
  readonly #table: CountTable;
  readonly #key: CountKey;
  #isRefunded = false;

  constructor(
    table: CountTable,
    key: CountKey,
    readonly earlier: RateCharge | undefined,
    readonly detectingPolicy: string | undefined,
  ) {
    this.#window = table.counter.window;
    this.#table = table;
    this.#key = key;
  }

  refund(): void {
    if (this.#isRefunded) return;
    this.#isRefunded = true;
    const table = this.#table;
    table.withLock(() => {
      const at = table.find(this.#key);
      if (at >= 0) table.counter.refund(at, this.#window);
    });
  }
}

/** Limits the request rate, as `Counter` decides, and the concurrent requests. Requests over the rate do not count. */
export class RateGuard implements CompiledControl {
  readonly #limit: RateLimit;
  readonly #keys: readonly RequestKey[];
  readonly #isByCaller: boolean;
  readonly keyHeaders: readonly string[];
  readonly #table: CountTable;
  readonly #denials: DenialRecorder;
  /** Set in detect mode. */
  readonly #detectingPolicy: string | undefined;
  readonly #excepted: NetworkTable | undefined;
  readonly #name: string;
  readonly #headerPrefix: string;
  readonly #policy: string;
  readonly #policyField: FieldBlock;
  /** The end of the RateLimit header (`;t=` and the seconds) is kept, because it is the same for many requests. */
  #headerSuffix = '';
  #suffixSeconds = -1;

  constructor(limit: RateLimit, table: CountTable, denials: DenialRecorder) {
    this.#limit = limit;
    this.#denials = denials;
    this.#detectingPolicy = denials.isDetecting ? denials.policy : undefined;
    this.#keys = limit.keys.map((key) => compileRequestKey(key, denials.isDetecting));
    this.#isByCaller = limit.keys.some((key) => key === 'user' || key.startsWith('claim:'));
    this.keyHeaders = limit.keys
      .filter((key) => key.startsWith('header:'))
      .map((key) => key.slice('header:'.length).toLowerCase());
    this.#table = table;
    const { exceptAddresses = [] } = limit;
    if (exceptAddresses.length > 0)
      this.#excepted = new NetworkTable(exceptAddresses.map((network) => ({ network, verdict: 1 })));
    this.#name = JSON.stringify(limit.name.replace(/[^ !#-[\]-~]/g, '_'));
    this.#headerPrefix = `${this.#name};r=`;
    this.#policy = `${this.#name};q=${String(limit.requests)};w=${String(Math.ceil(limit.windowMs / 1000))}`;
    this.#policyField = new FieldBlock(['ratelimit-policy', this.#policy]);
  }

  needsIdentity(isIdentityHeader: (name: string) => boolean): boolean {
    return this.#isByCaller || this.keyHeaders.some(isIdentityHeader);
  }

  admit(exchange: PipelineExchange): StepOutcome {
    return this.admitBy(exchange, exchange.request);
  }

  admitBy(exchange: PipelineExchange, request: Snapshot, others?: OtherLimits): StepOutcome {
    let refusal = exchange.isFirstPass(this.#limit.key) ? this.#count(exchange, request) : undefined;
    if (!refusal || !this.#denials.refusesRequest(exchange, this.#describeKey(exchange, request)))
      return CONTINUE;
    for (const other of others?.() ?? []) refusal = withLongestWait(refusal, other.peek?.(exchange, request));
    exchange.refuse(refusal.cause, refusal.detail, refusal);
    return RESPONDED;
  }

  peek(exchange: LimitExchange, request: Snapshot): RateRefusal | undefined {
    const { requests, countsBackend } = this.#limit;
    if (this.#denials.isDetecting) return undefined;
    if (requests === 0 || countsBackend === true || this.#isExcepted(exchange)) return undefined;
    return this.#peek(this.#keyOf(exchange, request));
  }

  #count(exchange: LimitExchange, request: Snapshot): RateRefusal | undefined {
    this.#denials.countRequest(exchange);
    if (this.#isExcepted(exchange) || this.#denials.isPreempted(exchange)) return undefined;
    const { requests, connections, countsBackend } = this.#limit;
    const key = this.#keyOf(exchange, request);
    if (countsBackend === true && requests > 0) {
      this.#defer(exchange, key, this.#describeKey(exchange, request));
      return undefined;
    }
    const refusal = requests > 0 ? this.#take(exchange, key) : undefined;
    if (!refusal) return connections > 0 ? this.#acquireSlot(exchange, key) : undefined;
    exchange.refundCharges(refusal, this.#detectingPolicy);
    return refusal;
  }

  #isExcepted({ client }: LimitExchange): boolean {
    return this.#excepted !== undefined && this.#excepted.find(client.address) > 0;
  }

  respond(exchange: LimitExchange, head: ResponseHead): void {
    const header = RATE_LIMIT_HEADER.get(exchange);
    if (!header || this.#denials.isDetecting) return;
    head.fields.addBlock(this.#policyField);
    if (header.isSent) return;
    head.fields.add('ratelimit', header.value);
    header.isSent = true;
  }

  #keyOf(exchange: LimitExchange, request: Snapshot): CountKey {
    const table = this.#table;
    table.startKey();
    for (const keyOf of this.#keys) table.addToKey(keyOf(exchange, request));
    return table.endKey();
  }

  /** Only detect mode lists keys, and the client's address is listed anyway. */
  #describeKey(exchange: LimitExchange, request: Snapshot): string | undefined {
    const { keys } = this.#limit;
    if (!this.#denials.isDetecting || keys.every((key) => key === 'client_ip')) return undefined;
    return this.#keys
      .map((keyOf, index) => describeRequestKey(keys[index] ?? '', keyOf(exchange, request), exchange))
      .join(' ');
  }

  #defer(exchange: LimitExchange, key: CountKey, shownKey: string | undefined): void {
    (BACKEND_QUOTA.get(exchange) ?? BACKEND_QUOTA.set(exchange, new BackendQuota())).add({
      peek: () => (this.#denials.isDetecting ? undefined : this.#peek(key)),
      take: () => (this.#denials.isPreempted(exchange) ? undefined : this.#take(exchange, key)),
      refuses: () => this.#denials.refusesRequest(exchange, shownKey),
    });
  }

  #peek(key: CountKey): RateRefusal | undefined {
    const table = this.#table;
    const { counter } = table;
    const waitMs = table.withLock(() => {
      // A request that is not counted must not add a key, which could evict another.
      const at = table.find(key);
      if (at < 0) return undefined;
      counter.advance(at);
      return counter.remaining(at) > 0 ? undefined : counter.waitMs(at);
    });
    return waitMs === undefined ? undefined : this.#refusal(waitMs);
  }

  #take(exchange: LimitExchange, key: CountKey): RateRefusal | undefined {
    const table = this.#table;
    const { counter } = table;
    let left = 0;
    const resetMs = table.withLock(() => {
      const at = table.open(key);
      if (at < 0) return undefined;
      left = counter.remaining(at) - 1;
      if (left >= 0) {
        counter.take(at);
        table.touch();
      }
      return left > 0 ? counter.resetMs(at) : counter.waitMs(at);
    });
    if (resetMs === undefined) return undefined;
    if (left < 0) return this.#refusal(resetMs);
    RATE_CHARGES.set(exchange, new Charge(table, key, RATE_CHARGES.get(exchange), this.#detectingPolicy));
    if (this.#limit.headers && !this.#denials.isDetecting) this.#record(exchange, left, secondsOf(resetMs));
    return undefined;
  }

  /** With several limits, each adds an element to the list. */
  #record(exchange: LimitExchange, left: number, seconds: number): void {
    if (seconds !== this.#suffixSeconds) {
      this.#suffixSeconds = seconds;
      this.#headerSuffix = `;t=${String(seconds)}`;
    }
    const element = this.#headerPrefix + String(left) + this.#headerSuffix;
    const { value, isSent = false } = RATE_LIMIT_HEADER.get(exchange) ?? {};
    RATE_LIMIT_HEADER.set(exchange, {
      value: value === undefined ? element : `${value}, ${element}`,
      isSent,
    });
  }

  #acquireSlot(exchange: LimitExchange, key: CountKey): RateRefusal | undefined {
    const table = this.#table;
    const { counter } = table;
    const epoch = table.withLock(() => {
      const at = table.open(key);
      if (at < 0) return 'uncounted';
      if (counter.get(at, ACTIVE) >= this.#limit.connections) return 'exceeded';
      counter.add(at, ACTIVE, 1);
      return table.epoch;
    });
    if (epoch === 'uncounted') return undefined;
    if (epoch === 'exceeded') return this.#refusal(0);
    exchange.atEnd(() => {
      table.withLock(() => {
        const entry = epoch === table.epoch ? table.find(key) : -1;
        if (entry >= 0) counter.add(entry, ACTIVE, -1);
      });
    });
    return undefined;
  }

  #refusal(waitMs: number): RateRefusal {
    const { key, status, headers, requests } = this.#limit;
    const wait = String(secondsOf(waitMs));
    const fields = ['retry-after', wait];
    if (headers && requests > 0)
      fields.push('ratelimit-policy', this.#policy, 'ratelimit', `${this.#name};r=0;t=${wait}`);
    const failure = failureOf('rate-limited', `rate limit ${key} exceeded`, { status, fields });
    return Object.assign(failure, { waitMs });
  }
}

function secondsOf(ms: number): number {
  return Math.max(1, Math.ceil(ms / 1000));
}

export const rateLimitStep: ControlStep<RateLimit> = {
  responds: 'always',
  compile: (limit, { onDenials }, memory, pool) =>
    new RateGuard(limit, new CountTable(limit, memory, pool), new DenialRecorder(limit, onDenials)),
  memoryNameOf: countsNameOf,
  createMemory: createCountMemory,
  createPool: createCountPool,
  onWorkerLost: resetActive,
};
