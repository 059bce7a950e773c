import {
  ANONYMOUS,
  type Authenticator,
  denial,
} from '../../engine/pipeline/exchange/authentication/authenticator.js';
import { IdentityFields } from '../../engine/pipeline/exchange/message/identity-fields.js';
import type { IpAcl } from '../ip-acl/config.js';
import { AddressGuard } from '../ip-acl/step.js';

/** An address list as one of the methods of an authentication. */
export function addressAuthenticator(acl: IpAcl): Authenticator {
  const guard = new AddressGuard(acl);
  const refusal = { ...denial(403, 'the client IP is not allowed'), cause: 'ip-denied' } as const;
  return {
    identityFields: new IdentityFields([]),
    authenticate: (exchange) => (guard.isAllowed(exchange) ? ANONYMOUS : refusal),
  };
}
