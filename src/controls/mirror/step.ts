import type {
  CompiledControl,
  ControlServices,
  ControlStep,
} from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE, type StepOutcome } from '../../engine/pipeline/exchange/contracts/step-outcome.js';
import type { StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import { mirrorChecked } from '../../engine/pipeline/filters/mirror.js';
import type { RequestMirrors } from './config.js';

/** Mirrors the request as the client sent it, before any changes. */
export class RequestMirrorStep implements CompiledControl {
  readonly #control: RequestMirrors;
  readonly #services: ControlServices;
  /** The prefix for the path of each request. */
  readonly #base: string;

  constructor(control: RequestMirrors, services: ControlServices) {
    this.#control = control;
    this.#services = services;
    this.#base = control.service.path.replace(/\/$/, '');
  }

  admit(exchange: StepExchange): StepOutcome {
    const { service, host: authority, hasBody } = this.#control;
    const upstream = this.#services.upstream(service.upstream);
    const path = this.#base + exchange.originalPath;
    if (!upstream) return CONTINUE;
    return mirrorChecked(exchange, this.#services.mirror, upstream, { authority, path, hasBody });
  }
}

export const mirrorStep: ControlStep<RequestMirrors> = {
  compile: (control, services) => new RequestMirrorStep(control, services),
};
