import type { ExternalAuth } from '../../../../shared/ir/http-filter.js';
import type { RequestStep, ResponseStep } from '../../exchange/exchange.js';
import type { TimerWheel } from '../../../base/time/timer-wheel.js';
import type { UpstreamTarget } from '../../exchange/contracts/upstream.js';
import { GrpcAuthorization } from './grpc-authorization.js';
import { HttpAuthorization } from './http-authorization.js';
import { AuthenticationGuard } from '../../exchange/authentication/authentication-guard.js';

export interface CompiledAuthorization {
  readonly requestStep: RequestStep;
  /** Adds the service's headers to the response. */
  readonly responseStep?: ResponseStep;
}

/** Compiles the steps of an ExternalAuth filter (GEP-1494). Any failure denies the request. */
export function compileExternalAuth(
  filter: ExternalAuth,
  upstream: UpstreamTarget,
  wheel: TimerWheel,
): CompiledAuthorization {
  const isHttp = filter.protocol === 'http';
  const guard = new AuthenticationGuard(
    isHttp ? new HttpAuthorization(filter, upstream, wheel) : new GrpcAuthorization(filter, upstream, wheel),
  );
  const requestStep = { run: guard.admit.bind(guard) };
  return isHttp ? { requestStep } : { requestStep, responseStep: { run: guard.respond.bind(guard) } };
}
