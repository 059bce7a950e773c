import type { RequestMirror } from '../../../shared/ir/http-filter.js';
import type { StepExchange, RequestStep } from '../exchange/exchange.js';
import { CONTINUE, SUSPENDED, type StepOutcome } from '../exchange/contracts/step-outcome.js';
import { countsOf } from '../exchange/shared-counts.js';
import type { UpstreamTarget } from '../exchange/contracts/upstream.js';

/** Sends mirrored requests and discards their responses. Must neither throw nor delay the exchange. */
export interface MirrorSender {
  /** Mirrors the exchange's current head. The body is received through `exchange.tapBody`. */
  send(exchange: StepExchange, upstream: UpstreamTarget, change?: MirrorChange): void;
}

/** The changes that apply to a mirrored request. */
export interface MirrorChange {
  readonly authority: string | undefined;
  readonly path: string;
  readonly hasBody: boolean;
}

/** The step that mirrors a request. A mirror is a backend too, so it waits for the checks of the exchange. */
export function mirrorChecked(
  exchange: StepExchange,
  sender: MirrorSender,
  upstream: UpstreamTarget,
  change?: MirrorChange,
): StepOutcome {
  const isWaiting = exchange.awaitChecks(() => {
    sender.send(exchange, upstream, change);
    exchange.proceed();
  });
  if (isWaiting) return SUSPENDED;
  sender.send(exchange, upstream, change);
  return CONTINUE;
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

  run(exchange: StepExchange): StepOutcome {
    return this.#isChosen() ? mirrorChecked(exchange, this.#sender, this.#upstream) : CONTINUE;
  }

  #isChosen(): boolean {
    const [numerator, denominator] = [this.#numerator, this.#denominator];
    if (numerator >= denominator) return numerator > 0;
    const position = (Atomics.add(this.#counts, 0, 1) >>> 0) % denominator;
    return (
      Math.floor(((position + 1) * numerator) / denominator) >
      Math.floor((position * numerator) / denominator)
    );
  }
}
