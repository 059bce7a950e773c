import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { LimitExchange } from '../../engine/pipeline/exchange/exchange.js';
import type { BodyLimit } from './config.js';

/** Rejects oversized bodies: immediately if the length is known, and otherwise once the limit is exceeded. */
export class BodyGuard implements CompiledControl {
  readonly #maxBytes: number;
  readonly #setting: string;

  constructor({ maxBytes, setting = 'requestBody.maxSize' }: BodyLimit) {
    this.#maxBytes = maxBytes;
    this.#setting = setting;
  }

  admit(exchange: LimitExchange): StepOutcome {
    return exchange.limitBody(this.#maxBytes, this.#setting) ? CONTINUE : RESPONDED;
  }
}

export const bodyLimitStep: ControlStep<BodyLimit> = {
  compile: (control) => new BodyGuard(control),
};
