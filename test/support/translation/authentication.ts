import type { Authentication } from '../../../src/controls/authentication/config.js';
import { authentication } from '../../../src/controls/authentication/definition.js';
import type { BackendTarget } from '../../../src/control-plane/graph/references/resolved-backend.js';
import { toServiceAddress } from '../../../src/control-plane/translation/service-address.js';
import type { ServiceSettings } from '../../../src/controls/control-definition.js';

/** The resolved settings of each method, by its field in a policy. */
export type MethodSettings = { readonly satisfy?: 'all' | 'any' } & Readonly<Record<string, unknown>>;

/** The control that a policy with these methods builds. Every Service is the upstream `auth`. */
export function authenticationOf(
  key: string,
  { satisfy = 'all', ...methods }: MethodSettings,
): Authentication {
  const upstreams = { called: () => 'auth' };
  const [control] = authentication.policy.build(
    { satisfy, methods },
    {
      id: key,
      name: key,
      settings: {},
      keepsPath: false,
      upstreamOf: upstreams.called,
      addressOf: (service: ServiceSettings<BackendTarget>, name) =>
        toServiceAddress(service, name, upstreams),
    },
  );
  return { ...(control as Authentication), key };
}
