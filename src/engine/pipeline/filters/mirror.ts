import type { RequestMirror } from '../../../shared/ir/http-filter.js';
import type { MirrorExchange, RequestStep } from '../exchange/exchange.js';
import { CONTINUE, type StepOutcome } from '../exchange/steps/step-outcome.js';
import { countsOf } from '../exchange/shared-counts.js';
import type { UpstreamTarget } from '../exchange/backend/upstream.js';
import type { RequestHead } from '../exchange/message/heads.js';

/** Sends mirrored requests and discards their responses. Must neither throw nor delay the exchange. */
export interface MirrorSender {
  /** Takes over `head`. The body is received through `exchange.tapBody`. */
  send(exchange: MirrorExchange, upstream: UpstreamTarget, head: RequestHead): void;
}

/**
 * Mirrors the given share of requests evenly: exactly `numerator` of every `denominator` consecutive
 * requests, across all workers.
 */
export class Mirror implements RequestStep {
  readonly #numerator: number;
  readonly #denominator: number;
  readonly #upstream: UpstreamTarget;
  readonly #sender: MirrorSender;
  /** Requests so far, in the first cell. */
  readonly #counts: Int32Array;

  constructor(filter: RequestMirror, upstream: UpstreamTarget, sender: MirrorSender) {
    this.#numerator = filter.numerator;
    this.#denominator = filter.denominator;
    this.#counts = countsOf(filter);
    this.#upstream = upstream;
    this.#sender = sender;
  }

  run(exchange: MirrorExchange): StepOutcome {
    if (this.#isChosen())
      exchange.addMirror({
        send: (copy) => {
          this.#sender.send(exchange, this.#upstream, copy);
        },
      });
    return CONTINUE;
  }

  #isChosen(): boolean {
    const numerator = this.#numerator;
    const denominator = this.#denominator;
    if (numerator >= denominator) return numerator > 0;
    const position = (Atomics.add(this.#counts, 0, 1) >>> 0) % denominator;
    return (
      Math.floor(((position + 1) * numerator) / denominator) >
      Math.floor((position * numerator) / denominator)
    );
  }
}
