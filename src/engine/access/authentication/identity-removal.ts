import type { IdentityRemoval } from '../../../ir/access-control.js';
import { CONTINUE, type StepOutcome } from '../../exchange/contracts/route-entry.js';
import type { Exchange } from '../../exchange/exchange.js';
import type { CompiledControl } from '../compiled-control.js';
import { IdentityFields } from './identity-fields.js';

/** Removes the identity headers of an authentication from requests that are exempt from it. */
export class IdentityRemover implements CompiledControl {
  readonly identityFields: IdentityFields;

  constructor({ headers }: IdentityRemoval) {
    this.identityFields = new IdentityFields(headers);
  }

  admit(): StepOutcome {
    return CONTINUE;
  }

  /** Runs after the rule's other authenticators, which may read these headers as credentials or set them. */
  release({ request: { fields }, caller }: Exchange): void {
    this.identityFields.removeFrom(fields);
    const identity = caller?.identity ?? [];
    for (let i = 0; i + 1 < identity.length; i += 2) {
      const name = identity[i] ?? '';
      if (this.identityFields.has(name)) fields.add(name, identity[i + 1] ?? '');
    }
  }
}
