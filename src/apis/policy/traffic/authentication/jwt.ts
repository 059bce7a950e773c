import { Type } from '@sinclair/typebox';

import { atomicList, duration, oneOf } from '../../../schema.js';
import { flag, headersFor, keyOf, oneOfFields, requestPartList, text, texts } from './fields.js';
import { serviceAddress } from './service-address.js';

export const JWT_ALGORITHMS = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
] as const;

const requiredClaim = Type.Object({
  claim: Type.String({ minLength: 1, maxLength: 253 }),
  values: texts('One of them has to be the claim, or in it when it is a list; omitted: any value will do.'),
});

/** JSON Web Tokens. */
export const jwt = Type.Optional(
  Type.Object(
    {
      issuer: text('What the claim iss has to be.'),
      audiences: texts('One of them has to be in the claim aud.'),
      algorithms: Type.Optional(
        atomicList(oneOf(JWT_ALGORITHMS), {
          maxItems: 10,
          description: 'How tokens may be signed; any of these when omitted.',
        }),
      ),
      keys: Type.Object(
        {
          inline: text('A JSON Web Key Set, or public keys in PEM.', 65_536),
          configMap: keyOf('Likewise, from a ConfigMap of the same namespace.', 'jwks.json'),
          secret: keyOf('Likewise, from a Secret of the same namespace.', 'jwks.json'),
          ...serviceAddress,
        },
        {
          description:
            'The public keys of the issuer. Published ones are looked for again every five minutes.',
          'x-kubernetes-validations': [oneOfFields(['inline', 'configMap', 'secret', 'backendRef', 'url'])],
        },
      ),
      leeway: Type.Optional({
        ...duration(),
        description: 'How wrong clocks may be; 30s when omitted.',
      }),
      tokenFrom: Type.Optional(
        requestPartList(
          ['header', 'cookie', 'query'],
          [],
          'Where tokens are looked for, in order: header:Authorization when omitted.',
        ),
      ),
      requiredClaims: Type.Optional(
        atomicList(requiredClaim, {
          maxItems: 16,
          description: 'What tokens have to say: email, or realm_access.roles for a member of a claim.',
        }),
      ),
      requiredScopes: texts('Scopes that tokens have to have, all of them.'),
      claimHeaders: headersFor(
        'Request headers that tell the backend claims: the key is the claim, the value the header.',
      ),
      userClaim: text('The claim that names the user; sub when omitted.', 253),
      forwardToken: flag('Whether the backend gets the token; true when omitted.'),
      realm: text('Names the protected part to clients; "Restricted" when omitted.', 256),
    },
    { description: 'JSON Web Tokens as bearer tokens (RFC 7519, RFC 6750).' },
  ),
);
