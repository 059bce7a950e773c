import type { Signer } from '../../../engine/filters/signer.js';
import type { Revealed } from '../../../shared/util/revealed.js';
import type { MethodStep } from '../authenticator.js';
import type { OidcAuth } from './config.js';
import { Logins } from './logins.js';
import { OidcAuthenticator } from './oidc-authenticator.js';
import type { ProviderServices } from './provider-fetch.js';
import { Provider } from './provider.js';
import { RefreshOwnership } from './refresh-ownership.js';
import { SessionCookies } from './session-cookies.js';
import { Sealer } from './session.js';
import { Sessions } from './sessions.js';
import { createClaimMemory, replicaOf, type SharedRefreshes } from './shared-refreshes.js';

export interface OidcServices extends ProviderServices {
  readonly signer: Signer;
  readonly refreshes: SharedRefreshes;
  readonly claimMemory: SharedArrayBuffer;
  readonly onWarning: (problem: string) => void;
}

/** Anonymous requests can cause failures at any rate. */
const LOG_INTERVAL_MS = 10_000;

/** `policy` is the key of the access control. Sessions are valid for that policy, issuer and client only. */
export function compileOidc(
  settings: Revealed<OidcAuth>,
  policy: string,
  services: OidcServices,
): OidcAuthenticator {
  const { issuer, clientId, redirectUrl, cookieDomain } = settings;
  const { signer, claimMemory } = services;
  const [now, replica] = [Date.now, replicaOf(claimMemory)];
  const sealer = <T>(format: string): Sealer<T> =>
    new Sealer(signer, JSON.stringify([format, policy, issuer, clientId]));
  let loggedAtMs = -Infinity;
  const onWarning = (problem: string): void => {
    if (now() - loggedAtMs < LOG_INTERVAL_MS) return;
    loggedAtMs = now();
    services.onWarning(problem);
  };
  const provider = new Provider({ ...settings, ...services, now });
  const cookies = new SessionCookies(policy, cookieDomain);
  const ownership = new RefreshOwnership(replica, sealer('oidc handover 1'));
  const common = { ...settings, ...services, provider, cookies, onWarning, now };
  return new OidcAuthenticator({
    ...common,
    callbackPath: new URL(redirectUrl, 'http://localhost').pathname,
    logins: new Logins({ ...common, cookieDomain, sealer: sealer('oidc login 1') }),
    sessions: new Sessions({ ...common, replica, ownership, sealer: sealer('oidc session 1') }),
  });
}

declare module '../../../engine/access/compiled-control.js' {
  interface ControlServices {
    readonly refreshes: SharedRefreshes;
  }
}

export const oidcStep: MethodStep<OidcAuth> = {
  compile: (method, services) =>
    compileOidc(method, services.key, {
      ...services,
      claimMemory: services.memory,
      onWarning: (problem) => {
        services.onWarning(services.key, problem);
      },
    }),
  createMemory: createClaimMemory,
};
