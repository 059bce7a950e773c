import type { CompiledControl } from '../../engine/access/compiled-control.js';
import { CONTINUE, type StepOutcome } from '../../engine/exchange/contracts/step-outcome.js';
import type { Exchange } from '../../engine/exchange/exchange.js';
import type { IdentityRemoval } from './config.js';
import { IdentityFields } from './identity-fields.js';
import { stripSessionCookies } from './oidc/session-cookies.js';

/** Removes the identity headers of an authentication from requests that are exempt from it. */
export class IdentityRemover implements CompiledControl {
  readonly identityFields: IdentityFields;

  readonly #hasSessions: boolean;

  constructor({ headers, hasSessions = false }: IdentityRemoval) {
    this.#hasSessions = hasSessions;
    this.identityFields = new IdentityFields(headers);
  }

  admit(): StepOutcome {
    return CONTINUE;
  }

  /** Runs after the rule's other authenticators, which may read these headers as credentials or set them. */
  release({ request, caller }: Exchange): void {
    const { fields } = request;
    if (this.#hasSessions) stripSessionCookies(request);
    this.identityFields.removeFrom(fields);
    const identity = caller?.identity ?? [];
    for (let i = 0; i + 1 < identity.length; i += 2) {
      const name = identity[i] ?? '';
      if (this.identityFields.has(name)) fields.add(name, identity[i + 1] ?? '');
    }
  }
}
