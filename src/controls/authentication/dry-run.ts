/**
 * Authentication as `explain` runs it. Credentials are never verified, because the management port would then test
 * passwords without a rate limit or a log. Only their absence is decided.
 */
import type { CompiledControl, PlainControl } from '../../engine/pipeline/access/compiled-control.js';
import { AuthenticationGuard } from '../../engine/pipeline/exchange/authentication/authentication-guard.js';
import {
  ANONYMOUS,
  type Authenticator,
  denial,
} from '../../engine/pipeline/exchange/authentication/authenticator.js';
import type { RequestHead } from '../../engine/pipeline/exchange/message/heads.js';
import { IdentityFields } from '../../engine/pipeline/exchange/message/identity-fields.js';
import { assumePassed, isClientKnown } from '../../engine/runtime/dry-run/dry-run-exchange.js';
import { CONTINUE } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import { addressAuthenticator } from './address-authenticator.js';
import { Combined } from './combined.js';
import type { Authentication } from './config.js';
import type { TokenLocation } from './jwt/config.js';
import { tokenAt } from './token-location.js';

type Method = PlainControl<Authentication>['ways'][number];

const NO_IDENTITY = new IdentityFields([]);
const MISSING = denial(401, 'the credentials are missing');

export function dryRunAuthentication({
  satisfy,
  ways,
  observeOnly,
}: PlainControl<Authentication>): CompiledControl {
  if (observeOnly) return { admit: () => CONTINUE };
  return new AuthenticationGuard(new Combined(satisfy, ways.map(authenticatorOf)));
}

function authenticatorOf(method: Method): Authenticator {
  const hasAuthorization = ({ fields }: RequestHead): boolean => fields.has('authorization');
  switch (method.type) {
    case 'basic-auth':
      return unverified('basic authentication', hasAuthorization);
    case 'digest-auth':
      return unverified('digest authentication', hasAuthorization);
    case 'api-key':
      return unverified('API key', hasToken(method.locations));
    case 'jwt':
      return unverified('JWT', hasToken(method.places));
    case 'oidc':
      return unverified('OpenID Connect login');
    case 'auth-request':
      return unverified('authentication service');
    case 'client-certificate':
      return unverified('client certificate');
    case 'ip-acl': {
      const [known, unknown] = [addressAuthenticator(method), unverified('IP ACL (needs the client IP)')];
      return {
        identityFields: NO_IDENTITY,
        authenticate: (exchange) => (isClientKnown(exchange) ? known : unknown).authenticate(exchange),
      };
    }
  }
}

function hasToken(locations: readonly TokenLocation[]): (request: RequestHead) => boolean {
  const anyScheme = locations.map((one) => (one.type === 'header' ? { ...one, prefix: '' } : one));
  return (request) => anyScheme.some((location) => tokenAt(location, request) !== undefined);
}

function unverified(title: string, hasCredentials?: (request: RequestHead) => boolean): Authenticator {
  return {
    identityFields: NO_IDENTITY,
    authenticate: (exchange) => {
      if (hasCredentials?.(exchange.request) === false) return MISSING;
      assumePassed(exchange, title);
      return ANONYMOUS;
    },
  };
}
