import { authentication as policySchema } from '../../policy/traffic/authentication/authentication.js';
import { defineControl } from '../control-definition.js';
import { type AuthenticatorOptions, authenticatorSection } from './authenticator-section.js';

/** Requires clients to authenticate. It refers to Secrets and Services, so `translation/authentication.ts` builds it. */
export const authentication = defineControl({
  stage: 'access',
  policy: { field: 'authentication', schema: policySchema },
  config: {
    section: 'authenticators',
    entry: authenticatorSection,
    parameter: {
      name: 'authenticator_name',
      field: 'authenticatorName',
      meaning: 'The [authenticator](../guides/class-controls.md#authenticators) for all routes of the class.',
    },
    files: authenticatorFiles,
  },
});

/** Files whose content is part of an authenticator. */
function authenticatorFiles({
  users_file,
  jwt,
  oidc,
  auth_request,
  client_certificate,
}: AuthenticatorOptions): readonly (string | undefined)[] {
  return [
    users_file,
    jwt?.keys_file,
    jwt?.ca_file,
    oidc?.client_secret_file,
    oidc?.ca_file,
    auth_request?.ca_file,
    client_certificate?.ca_file,
  ];
}
