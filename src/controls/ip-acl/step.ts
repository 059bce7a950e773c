import type { RefusalId } from '../../shared/causes/causes.js';
import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import { addressFilterOf, closureOf, type IpAcl } from './config.js';

/** Allows or denies requests and connections by IP address. */
export class AddressGuard implements CompiledControl {
  readonly #acl: IpAcl;
  readonly allowsAddress: (address: string) => boolean;
  readonly #cause: RefusalId;
  readonly #detail: string;

  constructor(acl: IpAcl) {
    this.#acl = acl;
    this.allowsAddress = addressFilterOf(acl);
    const closure = closureOf(acl);
    this.#cause = closure ? 'ingress-closed' : 'ip-denied';
    this.#detail = closure?.reason ?? `the client IP is denied by ${acl.key}`;
  }

  isAllowed(exchange: StepExchange): boolean {
    const isPeer = this.#acl.source === 'peer';
    return this.allowsAddress(isPeer ? exchange.context.remoteAddress : exchange.client.address);
  }

  admit(exchange: StepExchange): StepOutcome {
    if (this.isAllowed(exchange)) return CONTINUE;
    const { action, status } = this.#acl;
    if (action === 'drop') exchange.drop(this.#cause, this.#detail);
    else exchange.refuse(this.#cause, this.#detail, { status });
    return RESPONDED;
  }
}

export const ipAclStep: ControlStep<IpAcl> = {
  compile: (control) => new AddressGuard(control),
};
