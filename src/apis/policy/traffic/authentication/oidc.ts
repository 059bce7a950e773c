import { Type } from '@sinclair/typebox';

import { atomicList, duration, objectName } from '../../../schema.js';
import { flag, headersFor, text, texts } from './fields.js';
import { requiredClaim } from './jwt.js';
import { serviceAddress } from './service-address.js';

const patterned = (pattern: string, form: string, description: string) =>
  Type.String({ minLength: 1, maxLength: 1024, pattern, form, description });

const HOST = '[A-Za-z0-9.-]+(:[0-9]{1,5})?';
const PATH = '/[A-Za-z0-9._~/-]*';

/** Single sign-on with OpenID Connect. */
export const oidc = Type.Optional(
  Type.Object(
    {
      issuer: patterned(
        `^https?://${HOST}(/[^\\s?#]*)?$`,
        'a URL such as "https://login.example.com"',
        'The issuer URL, from which the endpoints are discovered. http needs backendRef.',
      ),
      clientID: Type.String({ minLength: 1, maxLength: 1024, description: 'The client ID at the provider.' }),
      clientSecret: Type.Object(
        { name: objectName(), key: Type.String({ default: 'client-secret', minLength: 1, maxLength: 253 }) },
        { description: 'The client secret, from a Secret in the same namespace.' },
      ),
      scopes: texts('The scopes to request in addition to openid. Defaults to profile and email.'),
      redirectURL: Type.Optional(
        patterned(
          `^(https?://${HOST})?${PATH}$`,
          'a path or a URL without a query',
          "The redirect URI, or its path on the request's host. A rule of the policy must match it. Defaults to /oauth2/callback.",
        ),
      ),
      logoutPath: Type.Optional(
        patterned(`^${PATH}$`, 'a path', 'The path that ends the session. Defaults to /oauth2/logout.'),
      ),
      postLogoutURL: Type.Optional(
        patterned(
          `^https?://${HOST}(/[!-~]*)?$`,
          'a URL',
          'Where users go after logout. It must be registered at the provider.',
        ),
      ),
      cookieDomain: Type.Optional(
        patterned(
          '^[a-z0-9][a-z0-9.-]*$',
          'a domain such as "example.com"',
          "Shares the session among the policy's hosts in this domain. By default, it is for one host.",
        ),
      ),
      sessionLifetime: Type.Optional({
        ...duration(),
        description: 'The time after which a user must sign in again. Defaults to 24h.',
      }),
      leeway: Type.Optional({ ...duration(), description: 'The allowed clock skew. Defaults to 60s.' }),
      requiredClaims: Type.Optional(
        atomicList(requiredClaim, {
          maxItems: 16,
          description: 'Claims that the ID token must have, such as groups.',
        }),
      ),
      claimHeaders: headersFor('Maps claims of the ID token to request headers for the backend.'),
      userClaim: text('The claim with the username. Defaults to sub.', 253),
      forwardAccessToken: flag(
        'Whether the backend gets the access token as a bearer token. Defaults to false.',
      ),
      tokenOrigin: Type.Optional(
        patterned(
          `^https://${HOST}$`,
          'an origin such as "https://auth.example.com"',
          "The origin of the token endpoint, if it is not the issuer's.",
        ),
      ),
      backendRef: {
        ...serviceAddress.backendRef,
        description: "A Service that the gateway connects to instead of the issuer's host.",
      },
      caFrom: {
        ...serviceAddress.caFrom,
        description:
          "A ConfigMap in the same namespace whose ca.crt verifies the provider's certificate. Defaults to the system CAs.",
      },
    },
    {
      description: 'Single sign-on with OpenID Connect.',
      'x-kubernetes-validations': [
        {
          rule: "self.issuer.startsWith('https:') || has(self.backendRef)",
          message: 'an http issuer needs backendRef',
        },
      ],
    },
  ),
);
