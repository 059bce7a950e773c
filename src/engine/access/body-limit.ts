import type { BodyLimit } from '../../ir/access-control.js';
import type { Exchange } from '../exchange/exchange.js';
import { RESPONDED, CONTINUE, type StepOutcome } from '../exchange/contracts/step-outcome.js';
import type { CompiledControl } from './compiled-control.js';

/** Refuses bodies that are too large: at once where their length is known, else when they are. */
export class BodyGuard implements CompiledControl {
  readonly #maxBytes: number;

  constructor({ maxBytes }: BodyLimit) {
    this.#maxBytes = maxBytes;
  }

  admit(exchange: Exchange): StepOutcome {
    return exchange.limitBody(this.#maxBytes) ? CONTINUE : RESPONDED;
  }
}
