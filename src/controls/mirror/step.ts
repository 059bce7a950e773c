import { withRemainingParameters } from '../../shared/formats/http/remaining-parameters.js';
import type {
  CompiledControl,
  ControlServices,
  ControlStep,
} from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { MirrorExchange } from '../../engine/pipeline/exchange/exchange.js';
import type { FieldList, Fields } from '../../engine/pipeline/exchange/message/fields.js';
import type { RequestMirrors } from './config.js';

/**
 * Mirrors the request that the steps produce, without what the rule adds for its own backends. That may be a secret,
 * and the policy may have another owner than the rule.
 */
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

  admit(exchange: MirrorExchange): StepOutcome {
    const { service, host: authority, hasBody } = this.#control;
    const upstream = this.#services.upstream(service.upstream);
    if (!upstream) return CONTINUE;
    const shared = exchange.request.fields.toList();
    exchange.addMirror({
      address: (copy) => {
        copy.authority = exchange.originalAuthority;
        copy.path = withRemainingParameters(exchange.originalPath, copy.path.slice(copy.queryStart));
        keepOnly(copy.fields, shared);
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

function keepOnly(fields: Fields, shared: FieldList): void {
  if (startsWith(shared.toFlat(), fields)) return;
  const lines = new Set<string>();
  shared.forEach((name, value) => void lines.add(`${name}:${value}`));
  const changed = new Set<string>();
  fields.forEach((name, value) => {
    if (!lines.has(`${name}:${value}`)) changed.add(name);
  });
  for (const name of changed) {
    const kept = fields.getAll(name).filter((value) => lines.has(`${name}:${value}`));
    fields.remove(name);
    for (const value of kept) fields.add(name, value);
  }
}

/** Whether the headers are the first of these alternating names and values, as they are unless the rule changes one. */
function startsWith(flat: readonly string[], fields: Fields): boolean {
  let at = 0;
  let isSame = true;
  fields.forEach((name, value) => {
    isSame &&= flat[at] === name && flat[at + 1] === value;
    at += 2;
  });
  return isSame;
}

export const mirrorStep: ControlStep<RequestMirrors> = {
  compile: (control, services) => new RequestMirrorStep(control, services),
};
