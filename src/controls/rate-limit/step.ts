import type { CompiledControl, ControlStep } from '../../engine/access/compiled-control.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/exchange/contracts/step-outcome.js';
import type { Exchange } from '../../engine/exchange/exchange.js';
import { FieldBlock } from '../../engine/exchange/message/fields.js';
import type { ResponseHead } from '../../engine/exchange/message/heads.js';
import { NetworkTable } from '../../shared/formats/network/network-table.js';
import type { RateLimit } from './config.js';
import { createCountMemory, resetActive } from './count-memory.js';
import { CountTable } from './count-table.js';
import { compileRequestKey, type RequestKey } from './request-key.js';

/**
 * Limits the requests per sliding window, and the concurrent requests. The previous window counts in
 * proportion to its overlap with the sliding one, so no client gets twice the limit at a window boundary.
 * Rejected requests do not count.
 */
export class RateGuard implements CompiledControl {
  readonly #limit: RateLimit;
  readonly #keys: readonly RequestKey[];
  readonly #isByCaller: boolean;
  readonly #keyHeaders: readonly string[];
  readonly #table: CountTable;
  readonly #now: () => number;
  readonly #excepted: NetworkTable | undefined;
  readonly #name: string;
  readonly #start: string;
  readonly #policy: string;
  readonly #policyField: FieldBlock;
  /** `;t=` and the seconds, which are the same for many requests. */
  #end = '';
  #endSeconds = -1;

  /** @param now in ms since 1970 */
  constructor(limit: RateLimit, memory: SharedArrayBuffer, now: () => number = Date.now) {
    this.#limit = limit;
    this.#keys = limit.keys.map(compileRequestKey);
    this.#isByCaller = limit.keys.some((key) => key === 'user' || key.startsWith('claim:'));
    this.#keyHeaders = limit.keys
      .filter((key) => key.startsWith('header:'))
      .map((key) => key.slice('header:'.length).toLowerCase());
    this.#table = new CountTable(memory);
    this.#now = now;
    const { exceptAddresses = [] } = limit;
    if (exceptAddresses.length > 0)
      this.#excepted = new NetworkTable(exceptAddresses.map((network) => ({ network, verdict: 1 })));
    this.#name = JSON.stringify(limit.name.replace(/[^ !#-[\]-~]/g, '_'));
    this.#start = `${this.#name};r=`;
    this.#policy = `${this.#name};q=${String(limit.requests)};w=${String(Math.ceil(limit.windowMs / 1000))}`;
    this.#policyField = new FieldBlock(['ratelimit-policy', this.#policy]);
  }

  needsIdentity(isIdentityHeader: (name: string) => boolean): boolean {
    return this.#isByCaller || this.#keyHeaders.some(isIdentityHeader);
  }

  admit(exchange: Exchange): StepOutcome {
    if (this.#excepted && this.#excepted.find(exchange.client.address) > 0) return CONTINUE;
    const { requests, windowMs, connections } = this.#limit;
    const position = this.#now() / windowMs;
    const window = Math.floor(position);
    const at = this.#find(exchange, window | 0);
    if (at < 0) return CONTINUE;
    if (requests > 0) {
      const share = position - window;
      const left = requests - this.#table.take(at, share);
      if (left < 0) {
        this.#table.giveBack(at);
        return this.#refuse(exchange, secondsOf(this.#waitOf(at, share) * windowMs));
      }
      if (this.#limit.headers) this.#record(exchange, Math.floor(left), secondsOf((1 - share) * windowMs));
    }
    return connections > 0 ? this.#enter(exchange, at) : CONTINUE;
  }

  respond(exchange: Exchange, head: ResponseHead): void {
    if (exchange.rateLimit === '') return;
    head.fields.addBlock(this.#policyField);
    if (exchange.rateLimit === PUBLISHED) return;
    head.fields.add('ratelimit', exchange.rateLimit);
    exchange.rateLimit = PUBLISHED;
  }

  #find(exchange: Exchange, window: number): number {
    const table = this.#table;
    table.startKey();
    for (const keyOf of this.#keys) table.addToKey(keyOf(exchange));
    return table.find(window);
  }

  /** With several limits, each adds an element to the list. */
  #record(exchange: Exchange, left: number, seconds: number): void {
    if (seconds !== this.#endSeconds) {
      this.#endSeconds = seconds;
      this.#end = `;t=${String(seconds)}`;
    }
    const own = this.#start + String(left) + this.#end;
    exchange.rateLimit = exchange.rateLimit === '' ? own : `${exchange.rateLimit}, ${own}`;
  }

  /** Returns the time, in windows, until the sliding window has room for one more request. */
  #waitOf(at: number, share: number): number {
    const most = this.#limit.requests - 1;
    const previous = this.#table.previous(at);
    const current = this.#table.count(at, 1);
    // An excess in the current window alone decays only after it has become the previous window.
    return current > most ? 2 - share - most / current : 1 - share - (most - current) / previous;
  }

  #enter(exchange: Exchange, at: number): StepOutcome {
    const table = this.#table;
    const { epoch } = table;
    if (table.enter(at) > this.#limit.connections) {
      table.leave(at, epoch);
      return this.#refuse(exchange, 1);
    }
    exchange.atEnd(() => {
      table.leave(at, epoch);
    });
    return CONTINUE;
  }

  #refuse(exchange: Exchange, seconds: number): StepOutcome {
    const wait = String(Math.max(1, seconds));
    const fields = ['retry-after', wait];
    // The 429 describes this limit only, not the earlier ones that passed.
    exchange.rateLimit = '';
    if (this.#limit.headers && this.#limit.requests > 0)
      fields.push('ratelimit-policy', this.#policy, 'ratelimit', `${this.#name};r=0;t=${wait}`);
    exchange.refuse(this.#limit.status, `rate limit ${this.#limit.key} exceeded`, fields);
    return RESPONDED;
  }
}

/** Marks that the first of several limits has already reported the remaining quota of all of them. */
const PUBLISHED = ' ';

/** Rounds up, but ignores the floating-point error in a fraction of a window. */
function secondsOf(ms: number): number {
  return Math.ceil(Math.round(ms) / 1000);
}

export const rateLimitStep: ControlStep<RateLimit> = {
  restricts: true,
  responds: 'always',
  mayDefer: true,
  compile: (control, _services, memory) => new RateGuard(control, memory),
  createMemory: ({ keys }) => createCountMemory(keys.length > 0),
  onWorkerLost: resetActive,
};
