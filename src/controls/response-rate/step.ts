import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { LimitExchange } from '../../engine/pipeline/exchange/exchange.js';
import type { ResponseRate } from './config.js';

/** Limits the bandwidth of responses. It denies no request. */
export class ResponsePacer implements CompiledControl {
  readonly #rate: ResponseRate;

  constructor(rate: ResponseRate) {
    this.#rate = rate;
  }

  admit(exchange: LimitExchange): StepOutcome {
    exchange.limitPace(this.#rate);
    return CONTINUE;
  }
}

export const responseRateStep: ControlStep<ResponseRate> = {
  compile: (control) => new ResponsePacer(control),
};
