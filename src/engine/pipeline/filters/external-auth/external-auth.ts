/** The ExternalAuth filter (GEP-1494). Any failure denies the request. */
import type { ExternalAuth } from '../../../../shared/ir/http-filter.js';
import type { TimerWheel } from '../../../base/time/timer-wheel.js';
import { AuthenticationGuard } from '../../exchange/authentication/authentication-guard.js';
import {
  type Authenticator,
  CLIENT_LEFT,
  misconfigured,
  type Verdict,
} from '../../exchange/authentication/authenticator.js';
import type { StepOutcome } from '../../exchange/steps/step-outcome.js';
import type { UpstreamTarget } from '../../exchange/backend/upstream.js';
import type { AuthExchange, RequestStep, ResponseStep } from '../../exchange/exchange.js';
import { GrpcAuthorization } from './grpc-authorization.js';
import { HttpAuthorization } from './http-authorization.js';
import { STEP_HISTORY } from '../../exchange/steps/step-history.js';

export function authorizationService(
  filter: ExternalAuth,
  upstream: UpstreamTarget,
  wheel: TimerWheel,
): Authenticator {
  return filter.protocol === 'http'
    ? new HttpAuthorization(filter, upstream, wheel)
    : new GrpcAuthorization(filter, upstream, wheel);
}

export class ExternalAuthorization implements RequestStep {
  /** They add the service's headers to the response. */
  readonly responseSteps: readonly ResponseStep[];
  readonly #service: Authenticator;
  readonly #guard: AuthenticationGuard;

  constructor(filter: ExternalAuth, service: Authenticator) {
    const guard = new AuthenticationGuard(service);
    this.responseSteps = filter.protocol === 'http' ? [] : [{ run: guard.respond.bind(guard) }];
    this.#service = service;
    this.#guard = guard;
  }

  run(exchange: AuthExchange): StepOutcome {
    const verdict = exchange.closed ? CLIENT_LEFT : this.#service.authenticate(exchange);
    const checked = (given: Verdict): Verdict => unlessMisread(exchange, given);
    return this.#guard.enforce(
      exchange,
      verdict instanceof Promise ? verdict.then(checked) : checked(verdict),
    );
  }
}

/** Refuses the request if an earlier step has decided, or made a cache key, by an identity that the service replaces. */
function unlessMisread(exchange: AuthExchange, verdict: Verdict): Verdict {
  const { request } = exchange;
  const history = STEP_HISTORY.get(exchange);
  const reads = history?.reads;
  if (!reads || !verdict.allowed) return verdict;
  const verified = request.fields.toList();
  verdict.editRequest?.(verified);
  const misread = reads.missesUser
    ? 'the user'
    : verdict.editedHeaders?.find((name) => reads.differs(verified, name));
  if (misread === undefined) return verdict;
  return misconfigured(
    'step-order-conflict',
    `a TricksterFilter or rate limit reads ${misread} before ExternalAuth sets it`,
    'List ExternalAuth first in the filters of the rule, and not on a backendRef.',
  );
}
