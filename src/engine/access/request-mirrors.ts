import type { RequestMirrors } from '../../ir/access-control.js';
import type { Exchange } from '../exchange/exchange.js';
import { CONTINUE, type StepOutcome } from '../exchange/contracts/step-outcome.js';
import type { UpstreamTarget } from '../exchange/contracts/upstream.js';
import type { MirrorSender } from '../filters/mirror.js';
import type { CompiledControl } from './compiled-control.js';

export interface MirrorServices {
  readonly upstream: (key: string) => UpstreamTarget | undefined;
  readonly mirror: MirrorSender;
}

/** Mirrors the request as the client sent it, before any changes. */
export class RequestMirrorStep implements CompiledControl {
  readonly #control: RequestMirrors;
  readonly #services: MirrorServices;
  /** The prefix for the path of each request. */
  readonly #base: string;

  constructor(control: RequestMirrors, services: MirrorServices) {
    this.#control = control;
    this.#services = services;
    this.#base = control.service.path.replace(/\/$/, '');
  }

  admit(exchange: Exchange): StepOutcome {
    const { service, host: authority, hasBody } = this.#control;
    const upstream = this.#services.upstream(service.upstream);
    const path = this.#base + exchange.originalPath;
    if (upstream) this.#services.mirror.send(exchange, upstream, { authority, path, hasBody });
    return CONTINUE;
  }
}
