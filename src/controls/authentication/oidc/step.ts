import type { MethodStep } from '../authenticator.js';
import type { OidcAuth } from './config.js';
import { OidcAuthenticator } from './oidc-authenticator.js';
import { compileOidc, type OidcPolicies } from './oidc-policy.js';
import { createPolicyMemory } from './policy-memory.js';
import type { SharedRefreshes } from './shared-refreshes.js';

declare module '../../../engine/pipeline/access/compiled-control.js' {
  interface ControlServices {
    readonly refreshes: SharedRefreshes;
    readonly oidcPolicies: OidcPolicies;
  }
}

export const oidcStep: MethodStep<OidcAuth> = {
  isSelfContained: true,
  compile: (method, services) => {
    const onWarning = (problem: string): void => {
      services.onWarning(services.key, problem);
    };
    const policy = compileOidc(method, services.key, {
      ...services,
      sharedMemory: services.memory,
      onWarning,
    });
    return new OidcAuthenticator(policy, services.oidcPolicies);
  },
  createMemory: createPolicyMemory,
};
