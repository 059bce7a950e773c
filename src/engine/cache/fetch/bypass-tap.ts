import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { Exchange, ResponseTap } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { RELAY, type TapVerdict } from '../../pipeline/exchange/steps/step-outcome.js';
import type { CachePlan } from '../cache-plan.js';
import { applyPolicy, markMiss } from '../semantics/received-fields.js';

/** Forwards a response without storing it. The policy's header operations and result header still apply. */
export class BypassTap implements ResponseTap {
  readonly #plan: CachePlan;
  /** The `fwd` parameter of Cache-Status. */
  readonly #reason: string;
  readonly #inspect: ((head: ResponseHead) => void) | undefined;

  constructor(plan: CachePlan, reason: string, inspect?: (head: ResponseHead) => void) {
    this.#plan = plan;
    this.#reason = reason;
    this.#inspect = inspect;
  }

  onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    const plan = this.#plan;
    applyPolicy(plan, head.fields);
    this.#inspect?.(head);
    const result = {
      status: 'proxy-only',
      cacheStatus: `fwd=${this.#reason}; fwd-status=${head.status}`,
    } as const;
    markMiss(exchange, head.fields, result, { plan, uri: plan.keys.uriOf(exchange), nowMs: Date.now() });
    return RELAY;
  }

  onData(_chunk: BodyChunk): void {
    // Nothing is stored.
  }

  onEnd(): void {
    // Nothing is stored.
  }

  onAbort(): void {
    // Nothing is stored.
  }

  onFailure(): boolean {
    return false;
  }

  wantsRest(): boolean {
    return false;
  }
}
