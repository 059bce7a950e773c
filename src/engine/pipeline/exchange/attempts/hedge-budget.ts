import type { UpstreamTarget } from '../backend/upstream.js';

/**
 * Limits the hedged calls to one service. Hedging helps while other endpoints respond promptly. If none does,
 * the service may be overloaded, and extra calls would prolong the overload.
 */
export class HedgeBudget {
  static readonly #all = new WeakMap<UpstreamTarget, HedgeBudget>();
  #promptAt = -Infinity;
  #spentUntil = -Infinity;
  #spentOn: WeakRef<object> | undefined;

  static of(upstream: UpstreamTarget): HedgeBudget {
    let budget = HedgeBudget.#all.get(upstream);
    if (!budget) HedgeBudget.#all.set(upstream, (budget = new HedgeBudget()));
    return budget;
  }

  /** Records that an endpoint responded successfully before its call would have been hedged. */
  respondedPromptly(now: number): void {
    this.#promptAt = now;
  }

  /**
   * Allows hedging if an endpoint has responded promptly since the call began. An idle service has no such
   * responses, so one call per `timeoutMs` is hedged regardless.
   */
  allows(call: object, startedAt: number, timeoutMs: number): boolean {
    if (this.#promptAt >= startedAt || this.#spentOn?.deref() === call) return true;
    if (startedAt < this.#spentUntil) return false;
    this.#spentOn = new WeakRef(call);
    this.#spentUntil = startedAt + timeoutMs;
    return true;
  }
}
