import type { RefusalId } from '../../shared/causes/causes.js';
import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { DenialRecorder } from '../../engine/pipeline/access/denial-recorder.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { LimitExchange, StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import type { CheckedConnection } from '../../engine/pipeline/exchange/connection-record.js';
import { addressFilterOf, closureOf, type IpAcl } from './config.js';

/** Allows or denies requests and connections by IP address. */
export class AddressGuard implements CompiledControl {
  readonly #acl: IpAcl;
  readonly #allows: (address: string) => boolean;
  readonly #denials: DenialRecorder | undefined;
  readonly #cause: RefusalId;
  readonly #detail: string;

  /** Without `denials`, the list is enforced and nothing is recorded. */
  constructor(acl: IpAcl, denials?: DenialRecorder) {
    this.#acl = acl;
    this.#allows = addressFilterOf(acl);
    const closure = closureOf(acl);
    this.#denials = closure ? undefined : denials;
    this.#cause = closure ? 'ingress-closed' : 'ip-denied';
    this.#detail = closure?.reason ?? `the client IP is denied by ${acl.key}`;
  }

  isAllowed(exchange: StepExchange): boolean {
    return this.#allows(this.#addressOf(exchange));
  }

  admit(exchange: LimitExchange): StepOutcome {
    this.#denials?.countRequest(exchange);
    if (this.isAllowed(exchange)) return CONTINUE;
    if (this.#denials?.refusesRequest(exchange, undefined, this.#addressOf(exchange)) === false)
      return CONTINUE;
    const { action, status } = this.#acl;
    if (action === 'drop') exchange.drop(this.#cause, this.#detail);
    else exchange.refuse(this.#cause, this.#detail, { status });
    return RESPONDED;
  }

  allowsAddress(address: string, connection: CheckedConnection): boolean {
    this.#denials?.countConnection(connection.route ?? '');
    return this.#allows(address) || this.#denials?.refusesConnection(connection, address) === false;
  }

  #addressOf({ context, client }: StepExchange): string {
    return this.#acl.source === 'peer' ? context.remoteAddress : client.address;
  }
}

export const ipAclStep: ControlStep<IpAcl> = {
  compile: (acl, { onDenials }) => new AddressGuard(acl, new DenialRecorder(acl, onDenials)),
};
