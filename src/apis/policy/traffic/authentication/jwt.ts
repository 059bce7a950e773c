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
  'Ed25519',
] as const;

const keys = Type.Object(
  {
    inline: text('A JSON Web Key Set, or public keys in PEM.', 65_536),
    configMap: keyOf('Reads the keys from a ConfigMap in the same namespace.', 'jwks.json'),
    secret: keyOf('Reads the keys from a Secret in the same namespace.', 'jwks.json'),
    ...serviceAddress,
  },
  {
    description: "The issuer's public keys. Remote key sets are refreshed every five minutes.",
    'x-kubernetes-validations': [oneOfFields(['inline', 'configMap', 'secret', 'backendRef', 'url'])],
  },
);

const additionalIssuer = Type.Object({
  issuer: Type.String({ minLength: 1, maxLength: 1024, description: 'The value of the claim iss.' }),
  audiences: texts('The claim aud must contain one of these. Default: jwt.audiences.'),
  keys: Type.Optional({ ...keys, description: 'The public keys of this issuer. Default: jwt.keys.' }),
});

export const requiredClaim = Type.Object({
  claim: Type.String({ minLength: 1, maxLength: 253 }),
  values: texts(
    'The claim must equal one of these values, or contain one if it is a list. If omitted, any value is accepted.',
  ),
});

/** JSON Web Tokens. */
export const jwt = Type.Optional(
  Type.Object(
    {
      issuer: text('The required value of the iss claim.'),
      audiences: texts('The aud claim must contain one of these values.'),
      algorithms: Type.Optional(
        atomicList(oneOf(JWT_ALGORITHMS), {
          maxItems: JWT_ALGORITHMS.length,
          description: 'The allowed signature algorithms. Defaults to all of the listed ones.',
        }),
      ),
      keys,
      additionalIssuers: Type.Optional(
        atomicList(additionalIssuer, {
          maxItems: 8,
          description: 'Further issuers whose tokens are accepted. The claim iss selects the issuer.',
        }),
      ),
      leeway: Type.Optional({
        ...duration(),
        description: 'The allowed clock skew. Defaults to 30s.',
      }),
      tokenFrom: Type.Optional(
        requestPartList(
          ['header', 'cookie', 'query'],
          [],
          'Where to look for the token, in order. Defaults to header:Authorization.',
        ),
      ),
      requiredClaims: Type.Optional(
        atomicList(requiredClaim, {
          maxItems: 16,
          description:
            'Claims that the token must have, such as email. Use dots for nested claims: realm_access.roles.',
        }),
      ),
      requiredScopes: texts('Scopes that the token must all have.'),
      claimHeaders: headersFor(
        'Passes claims to the backend. Each key is a claim, and its value is the request header.',
      ),
      userClaim: text('The claim that identifies the user. Defaults to sub.', 253),
      forwardToken: flag('Whether the token is forwarded to the backend. Defaults to true.'),
      realm: text('The realm in the WWW-Authenticate header. Defaults to "Restricted".', 256),
    },
    { description: 'Authentication with JSON Web Tokens as bearer tokens (RFC 7519, RFC 6750).' },
  ),
);
