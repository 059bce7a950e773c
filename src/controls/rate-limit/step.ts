import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import type { Snapshot } from '../../engine/pipeline/exchange/client/request-edits.js';
import {
  CONTINUE,
  RESPONDED,
  type StepOutcome,
} from '../../engine/pipeline/exchange/contracts/step-outcome.js';
import type { LimitExchange } from '../../engine/pipeline/exchange/exchange.js';
import { cookieOf } from '../../engine/pipeline/exchange/message/cookies.js';
import { FieldBlock } from '../../engine/pipeline/exchange/message/fields.js';
import type { ResponseHead } from '../../engine/pipeline/exchange/message/heads.js';
import { queryParam } from '../../engine/pipeline/routing/query-string.js';
import { NetworkTable } from '../../shared/formats/network/network-table.js';
import { KEY_HEADER, WITH_SCHEME } from '../authentication/api-key/config.js';
import { withoutPrefix } from '../authentication/token-location.js';
import type { RateLimit } from './config.js';
import { createCountMemory, resetActive } from './count-memory.js';
import { CountTable } from './count-table.js';

/**
 * Limits the requests per sliding window, and the concurrent requests. The previous window counts in
 * proportion to its overlap with the sliding one, so no client gets twice the limit at a window boundary.
 * Rejected requests do not count.
 */
export class RateGuard implements CompiledControl {
  readonly #limit: RateLimit;
  readonly #keys: readonly RequestKey[];
  readonly #isByCaller: boolean;
  readonly keyHeaders: readonly string[];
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
    this.keyHeaders = limit.keys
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
    const { requests, windowMs, connections } = this.#limit;
    const position = this.#now() / windowMs;
    const window = Math.floor(position);
    const at = this.#find(exchange, request, window | 0);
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

  respond(exchange: LimitExchange, head: ResponseHead): void {
    if (exchange.rateLimit === '') return;
    head.fields.addBlock(this.#policyField);
    if (exchange.rateLimit === PUBLISHED) return;
    head.fields.add('ratelimit', exchange.rateLimit);
    exchange.rateLimit = PUBLISHED;
  }

  #find(exchange: LimitExchange, request: Snapshot, window: number): number {
    const table = this.#table;
    table.startKey();
    for (const keyOf of this.#keys) table.addToKey(keyOf(exchange, request));
    return table.find(window);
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

  /** Returns the time, in windows, until the sliding window has room for one more request. */
  #waitOf(at: number, share: number): number {
    const most = this.#limit.requests - 1;
    const previous = this.#table.previous(at);
    const current = this.#table.count(at, 1);
    // An excess in the current window alone decays only after it has become the previous window.
    return current > most ? 2 - share - most / current : 1 - share - (most - current) / previous;
  }

  #enter(exchange: LimitExchange, at: number): StepOutcome {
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

  #refuse(exchange: LimitExchange, seconds: number): StepOutcome {
    const wait = String(Math.max(1, seconds));
    const fields = ['retry-after', wait];
    // The 429 describes this limit only, not the earlier ones that passed.
    exchange.rateLimit = '';
    if (this.#limit.headers && this.#limit.requests > 0)
      fields.push('ratelimit-policy', this.#policy, 'ratelimit', `${this.#name};r=0;t=${wait}`);
    exchange.refuse('rate-limited', `rate limit ${this.#limit.key} exceeded`, {
      status: this.#limit.status,
      fields,
    });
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
  responds: 'always',
  compile: (control, _services, memory) => new RateGuard(control, memory),
  createMemory: ({ keys }) => createCountMemory(keys.length > 0),
  onWorkerLost: resetActive,
};

/** Extracts the rate limit key of a request, or `''` if the request lacks it. */
type RequestKey = (exchange: LimitExchange, request: Snapshot) => string;

/** Compiles one of `REQUEST_KEYS`. */
function compileRequestKey(text: string): RequestKey {
  const colon = text.indexOf(':');
  const kind = colon < 0 ? text : text.slice(0, colon);
  const name = colon < 0 ? '' : text.slice(colon + 1);
  switch (kind) {
    case 'client_ip':
      return clientNetwork;
    case 'user':
      return orAddress(({ caller }) => (caller?.principal ?? '') || caller?.user);
    case 'claim':
      return orAddress(({ caller }) => caller?.claim?.(name));
    case 'host':
      return ({ request }) => request.hostname;
    case 'route':
      return ({ rule }) => rule?.route ?? '';
    case 'header':
      return headerKey(name.toLowerCase());
    case 'cookie':
      return (_exchange, { fields }) => cookieOf(fields.getAll('cookie'), name) ?? '';
    case 'query':
      return (_exchange, { path }) => queryParam(path, name, path.indexOf('?') + 1 || path.length) ?? '';
    default:
      throw new Error(`a request has no "${text}"`);
  }
}

/** Callers without the value are counted by address: one counter for all of them would let any of them block the rest. */
function orAddress(valueOf: (exchange: LimitExchange) => string | undefined): RequestKey {
  return (exchange) => {
    const value = valueOf(exchange) ?? '';
    return value === '' ? clientNetwork(exchange) : `=${value}`;
  };
}

function headerKey(name: string): RequestKey {
  if (name === 'host') return ({ request }) => request.hostname;
  if (name === KEY_HEADER) return apiKey;
  return (_exchange, { fields }) => fields.get(name) ?? '';
}

/** The limit counts before authentication has moved a key out of `Authorization`. */
function apiKey({ rule }: LimitExchange, { fields }: Snapshot): string {
  const key = fields.get(KEY_HEADER);
  if (key !== undefined || rule?.guards?.isCredentialHeader?.(KEY_HEADER) !== true) return key ?? '';
  return withoutPrefix(fields.get(WITH_SCHEME.name), WITH_SCHEME.prefix) ?? '';
}

/** A subscriber controls 64 bits of an IPv6 address (RFC 6177), and must not be able to pose as unlimited clients. */
function clientNetwork(exchange: LimitExchange): string {
  const address = exchange.client.address;
  return address.includes(':') ? firstGroups(address) : address;
}

/** Returns the first four groups in a canonical form. */
function firstGroups(address: string): string {
  const [before = '', after] = address.split('::');
  const first = before === '' ? [] : before.split(':');
  if (after !== undefined && first.length < 4) {
    const last = after === '' ? [] : after.split(':');
    while (first.length + last.length < 8) first.push('0');
    first.push(...last);
  }
  return first
    .slice(0, 4)
    .map((group) => group.replace(/^0+(?=.)/, '').toLowerCase())
    .join(':');
}
