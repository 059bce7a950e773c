import type { ResponseRate } from '../../ir/access-control.js';
import type { Exchange } from '../exchange/exchange.js';
import { CONTINUE, type StepOutcome } from '../exchange/contracts/step-outcome.js';
import type { CompiledControl } from './compiled-control.js';

/** Limits the bandwidth of responses. It denies no request. */
export class ResponsePacer implements CompiledControl {
  readonly #rate: ResponseRate;

  constructor(rate: ResponseRate) {
    this.#rate = rate;
  }

  admit(exchange: Exchange): StepOutcome {
    exchange.limitPace(this.#rate);
    return CONTINUE;
  }
}
