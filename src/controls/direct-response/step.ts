import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { MirrorExchange } from '../../engine/pipeline/exchange/exchange.js';
import { FieldList } from '../../engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../engine/pipeline/exchange/message/heads.js';
import type { DirectResponse } from './config.js';

/** Responds instead of a backend. */
export class DirectResponseStep implements CompiledControl {
  readonly #control: DirectResponse;
  readonly #body: Buffer;

  constructor(control: DirectResponse) {
    this.#control = control;
    this.#body = Buffer.from(control.body);
  }

  admit(exchange: MirrorExchange): StepOutcome {
    const { status, contentType } = this.#control;
    const { length } = this.#body;
    const fields = new FieldList([
      ...(length > 0 ? ['content-type', contentType] : []),
      // RFC 9110 section 8.6: a 204 response has no Content-Length.
      ...(status === 204 ? [] : ['content-length', String(length)]),
    ]);
    const head = new PlainResponseHead(status, fields, length);

    exchange.respondForBackend(head, this.#body);
    return RESPONDED;
  }
}

export const directResponseStep: ControlStep<DirectResponse> = {
  compile: (control) => new DirectResponseStep(control),
};
