import type { OidcAuth } from './config.js';
import type { Revealed } from '../../../shared/util/revealed.js';
import type { Signer } from '../../../engine/pipeline/filters/signer.js';
import { Logins } from './logins.js';
import { PolicyMemory } from './policy-memory.js';
import { ProviderFailure } from './provider-failure.js';
import type { ProviderServices } from './provider-fetch.js';
import { Provider } from './provider.js';
import { RefreshOwnership } from './refresh-ownership.js';
import { SessionClaims } from './session-claims.js';
import { SessionCookies } from './session-cookies.js';
import { SessionIssuer } from './session-issuer.js';
import { Sealer } from './session.js';
import { Sessions } from './sessions.js';
import type { SharedRefreshes } from './shared-refreshes.js';

/** The compiled parts of one policy. */
export interface OidcPolicy extends Revealed<OidcAuth> {
  readonly callbackPath: string;
  readonly provider: Provider;
  readonly cookies: SessionCookies;
  readonly logins: Logins;
  readonly sessions: Sessions;
  /** Logs a failure of the provider, and returns it in a form for the error page. */
  readonly report: (error: unknown) => ProviderFailure;
}

/**
 * The policies of one worker, by the ID in their cookie names. A Gateway and its routes often use the same callback and
 * logout paths, so the policy that gets such a request first handles it for the others.
 */
export type OidcPolicies = Map<string, OidcPolicy>;

export interface OidcServices extends ProviderServices {
  readonly signer: Signer;
  readonly refreshes: SharedRefreshes;
  readonly sharedMemory: SharedArrayBuffer;
  readonly onWarning: (problem: string) => void;
}

/** Anonymous requests can cause failures at any rate. */
const LOG_INTERVAL_MS = 10_000;

/** `policy` is the key of the access control. Sessions are valid for that policy, issuer and client only. */
export function compileOidc(
  settings: Revealed<OidcAuth>,
  policy: string,
  services: OidcServices,
): OidcPolicy {
  const { issuer, clientId, redirectUrl } = settings;
  const now = Date.now;
  const sealer = <T>(format: string): Sealer<T> =>
    new Sealer(services.signer, JSON.stringify([format, policy, issuer, clientId]));
  let loggedAtMs = -Infinity;
  const onWarning = (problem: string): void => {
    if (now() - loggedAtMs < LOG_INTERVAL_MS) return;
    loggedAtMs = now();
    services.onWarning(problem);
  };
  const memory = new PolicyMemory(services.sharedMemory);
  const provider = new Provider({ ...settings, ...services, onWarning, now });
  const cookies = new SessionCookies(policy, settings);
  const common = { ...settings, provider, cookies, claims: new SessionClaims(settings), onWarning, now };
  return {
    ...common,
    callbackPath: new URL(redirectUrl, 'http://localhost').pathname,
    logins: new Logins({ ...common, sealer: sealer('oidc login 1') }),
    sessions: new Sessions({
      ...common,
      memory,
      refreshes: services.refreshes,
      sessionIssuer: new SessionIssuer({ ...common, replica: memory.replica }),
      ownership: new RefreshOwnership(memory, sealer('oidc handover 1')),
      sealer: sealer('oidc session 2'),
      sealerV1: sealer('oidc session 1'),
      hintSealer: sealer('oidc logout hint 1'),
    }),
    report: (error) => {
      const failure = ProviderFailure.of(error);
      if (failure.status >= 500) onWarning(failure.message);
      return failure;
    },
  };
}
