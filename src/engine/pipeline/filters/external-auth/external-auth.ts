/** The ExternalAuth filter (GEP-1494). Any failure denies the request. */
import { type ExternalAuth, receivesHeader } from '../../../../shared/ir/http-filter.js';
import type { TimerWheel } from '../../../base/time/timer-wheel.js';
import { AuthenticationGuard } from '../../exchange/authentication/authentication-guard.js';
import {
  type Admission,
  type Authenticator,
  CLIENT_LEFT,
  misconfigured,
  type Verdict,
} from '../../exchange/authentication/authenticator.js';
import { changedHeaders } from '../../exchange/steps/request-edits.js';
import type { StepOutcome } from '../../exchange/steps/step-outcome.js';
import type { UpstreamTarget } from '../../exchange/backend/upstream.js';
import type { AuthExchange, RequestStep, ResponseStep } from '../../exchange/exchange.js';
import type { Fields } from '../../exchange/message/fields.js';
import { PlainRequestHead, type RequestHead } from '../../exchange/message/heads.js';
import { GrpcAuthorization } from './grpc-authorization.js';
import { HttpAuthorization } from './http-authorization.js';

export interface AuthorizationService extends Authenticator {
  /** @param request replaces that of the exchange. */
  authenticate(exchange: AuthExchange, request?: RequestHead): Verdict | Promise<Verdict>;
  /** Replaces the headers that the service never gets as they were sent. Applying it twice changes nothing. */
  readonly sanitize?: (exchange: AuthExchange, fields: Fields) => void;
}

export function authorizationService(
  filter: ExternalAuth,
  upstream: UpstreamTarget,
  wheel: TimerWheel,
): AuthorizationService {
  return filter.protocol === 'http'
    ? new HttpAuthorization(filter, upstream, wheel)
    : new GrpcAuthorization(filter, upstream, wheel);
}

/** The last request that a service has allowed. */
export interface Grant {
  readonly authorization: ExternalAuthorization;
  readonly rule: AuthExchange['rule'];
  request: RequestHead;
  admission: Admission;
}

const grants = new WeakMap<AuthExchange, readonly Grant[]>();

/** Those of a listener's filters do not count, because they precede routing by definition. */
export function grantsOf(exchange: AuthExchange): readonly Grant[] {
  return grants.get(exchange)?.filter(({ rule }) => rule === exchange.rule) ?? [];
}

export class ExternalAuthorization implements RequestStep {
  readonly filter: ExternalAuth;
  /** They add the service's headers to the response. */
  readonly responseSteps: readonly ResponseStep[];
  readonly #service: AuthorizationService;
  readonly #guard: AuthenticationGuard;
  readonly #verdicts = new WeakMap<
    AuthExchange,
    readonly (readonly [RequestHead, Verdict | Promise<Verdict>])[]
  >();

  constructor(filter: ExternalAuth, service: AuthorizationService) {
    const guard = new AuthenticationGuard(service);
    this.filter = filter;
    this.responseSteps = filter.protocol === 'http' ? [] : [{ run: guard.respond.bind(guard) }];
    this.#service = service;
    this.#guard = guard;
  }

  run(exchange: AuthExchange, request = PlainRequestHead.of(exchange.request)): StepOutcome {
    const verdict = this.check(exchange, request);
    const grant = (given: Verdict): Verdict =>
      given.allowed ? this.#grant(exchange, request, given) : given;
    return this.enforce(exchange, verdict instanceof Promise ? verdict.then(grant) : grant(verdict));
  }

  /** Calls the service, unless it has checked the same request in this exchange. */
  check(exchange: AuthExchange, request: RequestHead): Verdict | Promise<Verdict> {
    if (exchange.closed) return CLIENT_LEFT;
    const earlier = this.#verdicts.get(exchange) ?? [];
    const known = earlier.find(([checked]) => this.isSame(exchange, checked, request));
    if (known) return known[1];
    const verdict = this.#service.authenticate(exchange, request);
    this.#verdicts.set(exchange, [...earlier, [request, verdict]]);
    return verdict;
  }

  enforce(exchange: AuthExchange, verdict: Verdict | Promise<Verdict>): StepOutcome {
    return this.#guard.enforce(exchange, verdict);
  }

  /** Whether the service cannot distinguish two requests. */
  isSame(exchange: AuthExchange, a: RequestHead, b: RequestHead): boolean {
    const { sanitize } = this.#service;
    const seen = ({ fields }: RequestHead): Fields => {
      if (!sanitize) return fields;
      const copy = fields.toList();
      sanitize(exchange, copy);
      return copy;
    };
    return (
      (['method', 'scheme', 'authority', 'path'] as const).every((part) => a[part] === b[part]) &&
      !changedHeaders(seen(a), seen(b)).some((name) => receivesHeader(this.filter, name))
    );
  }

  #grant(exchange: AuthExchange, request: RequestHead, admission: Admission): Verdict {
    const { editedHeaders: headers = [] } = admission;
    grants.set(exchange, [
      ...grantsOf(exchange),
      { authorization: this, rule: exchange.rule, request, admission },
    ]);
    const reads = exchange.history?.reads;
    if (!reads) return admission;
    const verified = request.fields.toList();
    admission.editRequest?.(verified);
    const misread = reads.missesUser ? 'the user' : headers.find((name) => reads.differs(verified, name));
    if (misread === undefined) return admission;
    // The step's verdict or cache key is that of another caller.
    return misconfigured(
      'step-order-conflict',
      `a TricksterFilter or rate limit reads ${misread} before ExternalAuth sets it`,
      'List ExternalAuth first in the filters of the rule, and not on a backendRef.',
    );
  }
}
