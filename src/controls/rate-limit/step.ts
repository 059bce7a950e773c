import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { BackendQuota } from '../../engine/pipeline/exchange/backend/backend-quota.js';
import type { Snapshot } from '../../engine/pipeline/exchange/steps/request-edits.js';
import { failureOf, type RefusalFailure } from '../../engine/pipeline/exchange/gateway-responses/failure.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { LimitExchange } from '../../engine/pipeline/exchange/exchange.js';
import { FieldBlock } from '../../engine/pipeline/exchange/message/fields.js';
import type { ResponseHead } from '../../engine/pipeline/exchange/message/heads.js';
import { NetworkTable } from '../../shared/formats/network/network-table.js';
import type { RateLimit } from './config.js';
import { createCountPool } from './count-pool.js';
import { type CountKey, CountTable, createCountMemory, resetActive } from './count-table.js';
import { ACTIVE } from './counter.js';
import { compileRequestKey, type RequestKey } from './request-key.js';

/** Limits the request rate, as `Counter` decides, and the concurrent requests. Requests over the rate do not count. */
export class RateGuard implements CompiledControl {
  readonly #limit: RateLimit;
  readonly #keys: readonly RequestKey[];
  readonly #isByCaller: boolean;
  readonly keyHeaders: readonly string[];
  readonly #table: CountTable;
  readonly #excepted: NetworkTable | undefined;
  readonly #name: string;
  readonly #start: string;
  readonly #policy: string;
  readonly #policyField: FieldBlock;
  /** `;t=` and the seconds, which are the same for many requests. */
  #end = '';
  #endSeconds = -1;

  constructor(limit: RateLimit, table: CountTable) {
    this.#limit = limit;
    this.#keys = limit.keys.map(compileRequestKey);
    this.#isByCaller = limit.keys.some((key) => key === 'user' || key.startsWith('claim:'));
    this.keyHeaders = limit.keys
      .filter((key) => key.startsWith('header:'))
      .map((key) => key.slice('header:'.length).toLowerCase());
    this.#table = table;
    const { exceptAddresses = [] } = limit;
    if (exceptAddresses.length > 0)
      this.#excepted = new NetworkTable(exceptAddresses.map((network) => ({ network, verdict: 1 })));
    this.#name = JSON.stringify(limit.name.replace(/[^ !#-[\]-~]/g, '_'));
    this.#start = `${this.#name};r=`;
    this.#policy = `${this.#name};q=${String(limit.requests)};w=${String(Math.ceil(limit.windowMs / 1000))}`;
    this.#policyField = new FieldBlock(['ratelimit-policy', this.#policy]);
  }

  needsIdentity(isIdentityHeader: (name: string) => boolean): boolean {
    return this.#isByCaller || this.keyHeaders.some(isIdentityHeader);
  }

  admit(exchange: LimitExchange): StepOutcome {
    return this.admitBy(exchange, exchange.request);
  }

  admitBy(exchange: LimitExchange, request: Snapshot): StepOutcome {
    return exchange.isFirstPass(this.#limit.key) ? this.#count(exchange, request) : CONTINUE;
  }

  #count(exchange: LimitExchange, request: Snapshot): StepOutcome {
    if (this.#excepted && this.#excepted.find(exchange.client.address) > 0) return CONTINUE;
    const { requests, connections, countsBackend } = this.#limit;
    const key = this.#keyOf(exchange, request);
    if (countsBackend === true && requests > 0) {
      this.#defer(exchange, key);
      return CONTINUE;
    }
    let refusal = requests > 0 ? this.#take(exchange, key) : undefined;
    if (this.#limit.refillMs !== undefined) this.#joinBuckets(exchange, key, refusal !== undefined);
    if (connections > 0) refusal ??= this.#enter(exchange, key);
    if (!refusal) return CONTINUE;
    exchange.refuse(refusal.cause, refusal.detail, refusal);
    return RESPONDED;
  }

  respond(exchange: LimitExchange, head: ResponseHead): void {
    if (exchange.rateLimit === '') return;
    head.fields.addBlock(this.#policyField);
    if (exchange.rateLimit === PUBLISHED) return;
    head.fields.add('ratelimit', exchange.rateLimit);
    exchange.rateLimit = PUBLISHED;
  }

  #keyOf(exchange: LimitExchange, request: Snapshot): CountKey {
    const table = this.#table;
    table.startKey();
    for (const keyOf of this.#keys) table.addToKey(keyOf(exchange, request));
    return table.endKey();
  }

  #defer(exchange: LimitExchange, key: CountKey): void {
    (exchange.quota ??= new BackendQuota()).add({
      peek: () => this.#peek(key),
      take: () => this.#take(exchange, key),
    });
  }

  #peek(key: CountKey): RefusalFailure | undefined {
    const table = this.#table;
    const { counter } = table;
    table.lock();
    const at = table.open(key);
    const waitMs = at >= 0 && counter.remaining(at) <= 0 ? counter.waitMs(at) : undefined;
    table.unlock();
    return waitMs === undefined ? undefined : this.#refusal(waitMs);
  }

  #take(exchange: LimitExchange, key: CountKey): RefusalFailure | undefined {
    const table = this.#table;
    const { counter } = table;
    table.lock();
    const at = table.open(key);
    if (at < 0) {
      table.unlock();
      return undefined;
    }
    const left = counter.remaining(at) - 1;
    if (left >= 0) {
      counter.take(at);
      table.touch();
    }
    const resetMs = left > 0 ? counter.resetMs(at) : counter.waitMs(at);
    table.unlock();
    if (left < 0) return this.#refusal(resetMs);
    if (this.#limit.headers) this.#record(exchange, left, secondsOf(resetMs));
    return undefined;
  }

  /** In nginx, a request that one `limit_req` refuses counts in none. */
  #joinBuckets(exchange: LimitExchange, key: CountKey, isRefused: boolean): void {
    const table = this.#table;
    const earlier = exchange.refundTokens;
    if (isRefused) {
      earlier?.();
      return;
    }
    exchange.refundTokens = () => {
      earlier?.();
      table.lock();
      const at = table.find(key);
      if (at >= 0) table.counter.refund(at);
      table.unlock();
    };
  }

  /** With several limits, each adds an element to the list. */
  #record(exchange: LimitExchange, left: number, seconds: number): void {
    if (seconds !== this.#endSeconds) {
      this.#endSeconds = seconds;
      this.#end = `;t=${String(seconds)}`;
    }
    const own = this.#start + String(left) + this.#end;
    exchange.rateLimit = exchange.rateLimit === '' ? own : `${exchange.rateLimit}, ${own}`;
  }

  #enter(exchange: LimitExchange, key: CountKey): RefusalFailure | undefined {
    const table = this.#table;
    const { counter } = table;
    table.lock();
    const { epoch } = table;
    const at = table.open(key);
    const hasRoom = at >= 0 && counter.get(at, ACTIVE) < this.#limit.connections;
    if (hasRoom) counter.add(at, ACTIVE, 1);
    table.unlock();
    if (!hasRoom) return at < 0 ? undefined : this.#refusal(0);
    exchange.atEnd(() => {
      table.lock();
      const entry = epoch === table.epoch ? table.find(key) : -1;
      if (entry >= 0) counter.add(entry, ACTIVE, -1);
      table.unlock();
    });
    return undefined;
  }

  #refusal(waitMs: number): RefusalFailure {
    const { key, status, headers, requests } = this.#limit;
    const wait = String(secondsOf(waitMs));
    const fields = ['retry-after', wait];
    if (headers && requests > 0)
      fields.push('ratelimit-policy', this.#policy, 'ratelimit', `${this.#name};r=0;t=${wait}`);
    return failureOf('rate-limited', `rate limit ${key} exceeded`, { status, fields });
  }
}

/** Marks that the first of several limits has already reported the remaining quota of all of them. */
const PUBLISHED = ' ';

function secondsOf(ms: number): number {
  return Math.max(1, Math.ceil(ms / 1000));
}

export const rateLimitStep: ControlStep<RateLimit> = {
  responds: 'always',
  compile: (limit, _services, memory, pool) => new RateGuard(limit, new CountTable(limit, memory, pool)),
  createMemory: createCountMemory,
  createPool: createCountPool,
  onWorkerLost: resetActive,
};
