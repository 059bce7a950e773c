import type {
  CompiledControl,
  ControlServices,
  ControlStep,
} from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE, type StepOutcome } from '../../engine/pipeline/exchange/contracts/step-outcome.js';
import type { StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import type { RequestMirrors } from './config.js';

/** Mirrors the request that the steps of the rule produce. Rewrites are for the rule's backends, so it keeps the client's host and path. */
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
    if (!upstream) return CONTINUE;
    exchange.addMirror({
      address: (copy) => {
        copy.authority = exchange.originalAuthority;
        copy.path = (exchange.originalPath.split('?', 1)[0] ?? '') + copy.path.slice(copy.queryStart);
      },
      send: (copy) => {
        copy.authority = authority ?? copy.authority;
        copy.path = this.#base + copy.path;
        if (!hasBody) {
          copy.contentLength = 0;
          copy.fields.remove('content-length');
        }
        this.#services.mirror.send(exchange, upstream, copy);
      },
    });
    return CONTINUE;
  }
}

export const mirrorStep: ControlStep<RequestMirrors> = {
  compile: (control, services) => new RequestMirrorStep(control, services),
};
