import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { AuthExchange } from '../../engine/pipeline/exchange/exchange.js';
import { addressAuthenticator } from './address-authenticator.js';
import { apiKeyStep } from './api-key/step.js';
import { authRequestStep } from './auth-request/step.js';
import { AuthenticationGuard } from '../../engine/pipeline/exchange/authentication/authentication-guard.js';
import type { Authenticator, Verdict } from '../../engine/pipeline/exchange/authentication/authenticator.js';
import { LoginChecks } from '../../engine/pipeline/exchange/authentication/login-checks.js';
import type { MethodStep } from './authenticator.js';
import { basicStep } from './basic/step.js';
import { clientCertificateStep } from './client-certificate/step.js';
import { Combined } from './combined.js';
import type { Authentication, IdentityRemoval } from './config.js';
import { digestStep } from './digest/step.js';
import { IdentityFields } from '../../engine/pipeline/exchange/message/identity-fields.js';
import { jwtStep } from './jwt/step.js';
import { stripSessionCookies } from './oidc/session-cookies.js';
import { oidcStep } from './oidc/step.js';
import type { CredentialSource } from '../../engine/pipeline/exchange/authentication/credentials.js';
import { PolicyMemory } from './oidc/policy-memory.js';
import { withNothingHidden } from '../../engine/pipeline/access/interactions/concealing.js';

/** Browsers send login cookies to every host of a cookie domain, also to one that has no route. */
export const DOMAIN_CREDENTIALS: CredentialSource = { strip: stripSessionCookies };

/** Removes the identity headers of an authentication from requests that are exempt from it. */
class IdentityRemover implements CompiledControl {
  readonly identityFields: IdentityFields;
  readonly credentials: CredentialSource | undefined;

  constructor({ headers, hasSessions = false }: IdentityRemoval) {
    this.credentials = hasSessions ? { strip: stripSessionCookies } : undefined;
    this.identityFields = new IdentityFields(headers);
  }

  admit(): StepOutcome {
    return CONTINUE;
  }

  /** Runs after the rule's other authenticators, which may read these headers as credentials or set them. */
  release({ request, caller }: AuthExchange): void {
    const { fields } = request;
    this.identityFields.removeFrom(fields);
    const identity = caller?.identity ?? [];
    for (let i = 0; i + 1 < identity.length; i += 2) {
      const name = identity[i] ?? '';
      if (this.identityFields.has(name)) fields.add(name, identity[i + 1] ?? '');
    }
  }
}

type Method = Authentication['ways'][number];

/** This does not compile if a method has no step. */
const METHODS: { readonly [M in Method as M['type']]: MethodStep<M> } = {
  'api-key': apiKeyStep,
  'auth-request': authRequestStep,
  'basic-auth': basicStep,
  'client-certificate': clientCertificateStep,
  'digest-auth': digestStep,
  'ip-acl': { compile: addressAuthenticator },
  jwt: jwtStep,
  oidc: oidcStep,
};

const stepOf = ({ type }: Pick<Method, 'type'>): MethodStep<Method> => METHODS[type];

export const authenticationStep: ControlStep<Authentication> = {
  responds: 'always',
  compile: ({ key, satisfy, ways, observeOnly }, services, memory) => {
    const all = ways.map((method) => {
      const step = stepOf(method);
      const authenticator = step.compile(method, { ...services, key, memory });
      return step.isSelfContained === true ? asBuiltIn(authenticator) : authenticator;
    });
    const [only] = all;
    return new AuthenticationGuard(only && all.length === 1 ? only : new Combined(satisfy, all), observeOnly);
  },
  createMemory: ({ ways }, previous) =>
    ways
      .map(stepOf)
      .find((step) => 'createMemory' in step)
      ?.createMemory?.(previous),
  // Only OpenID Connect has memory. Its cookies are valid again when the policy returns, so its logouts must be too.
  retainsMemory: (memory) => new PolicyMemory(memory).logoutCount > 0,
};

export const identityRemovalStep: ControlStep<IdentityRemoval> = {
  compile: (control) => new IdentityRemover(control),
};

/** A built-in method sees all credentials. It reads the query, but the path only for its own endpoints. */
function asBuiltIn(authenticator: Authenticator): Authenticator {
  const { identityFields, strip, stripOwn, hideInUrl, serves } = authenticator;
  const checks = new LoginChecks<Verdict | Promise<Verdict>>((request) =>
    serves?.(request) === true ? request.path : request.path.slice(request.queryStart),
  );
  return {
    identityFields,
    strip,
    stripOwn,
    hideInUrl,
    serves,
    close: () => authenticator.close?.(),
    authenticate: (exchange) =>
      withNothingHidden(exchange, () =>
        checks.once(
          exchange,
          () => exchange.request,
          () => authenticator.authenticate(exchange),
        ),
      ),
  };
}
