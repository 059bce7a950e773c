import type { CompiledControl, ControlStep } from '../../engine/access/compiled-control.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/exchange/contracts/step-outcome.js';
import type { Exchange } from '../../engine/exchange/exchange.js';
import { LONGEST, NetworkTable, type Precedence } from '../../shared/formats/network/network-table.js';
import type { IpAcl } from './config.js';

const ALLOW = 1;
const DENY = 2;

/** An allowed network is never an exception to a denied one. */
const DENY_FIRST: Precedence = (_inner, outer) => outer !== DENY;

/** Allows or denies requests by IP address. */
export class AddressGuard implements CompiledControl {
  readonly #acl: IpAcl;
  readonly #table: NetworkTable;
  readonly #isAllowedByDefault: boolean;
  readonly #detail: string;

  constructor(acl: IpAcl) {
    this.#acl = acl;
    // Where a network is in both lists, the later row decides.
    this.#table = new NetworkTable(
      [
        ...acl.allow.map((network) => ({ network, verdict: ALLOW })),
        ...acl.deny.map((network) => ({ network, verdict: DENY })),
      ],
      acl.match === 'longest' ? LONGEST : DENY_FIRST,
    );
    this.#isAllowedByDefault = acl.default === 'allow';
    this.#detail = `the client IP is denied by ${acl.key}`;
  }

  isAllowed(exchange: Exchange): boolean {
    const isPeer = this.#acl.source === 'peer';
    const verdict = this.#table.find(isPeer ? exchange.context.remoteAddress : exchange.client.address);
    return verdict === ALLOW || (verdict === 0 && this.#isAllowedByDefault);
  }

  admit(exchange: Exchange): StepOutcome {
    if (this.isAllowed(exchange)) return CONTINUE;
    const { action, status } = this.#acl;
    if (action === 'drop') exchange.drop(this.#detail);
    else exchange.refuse(status, this.#detail);
    return RESPONDED;
  }
}

export const ipAclStep: ControlStep<IpAcl> = {
  restricts: true,
  compile: (control) => new AddressGuard(control),
};
