import type { BodyLimit } from '../../ir/access-control.js';
import type { Exchange } from '../exchange/exchange.js';
import { RESPONDED, CONTINUE, type StepOutcome } from '../exchange/contracts/step-outcome.js';
import type { CompiledControl } from './compiled-control.js';

/** Rejects oversized bodies: immediately if the length is known, and otherwise once the limit is exceeded. */
export class BodyGuard implements CompiledControl {
  readonly #maxBytes: number;

  constructor({ maxBytes }: BodyLimit) {
    this.#maxBytes = maxBytes;
  }

  admit(exchange: Exchange): StepOutcome {
    return exchange.limitBody(this.#maxBytes) ? CONTINUE : RESPONDED;
  }
}
