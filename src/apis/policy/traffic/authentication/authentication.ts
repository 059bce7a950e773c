import { Type } from '@sinclair/typebox';

import { oneOf } from '../../../schema.js';
import { basic } from './basic.js';
import { clientCertificate } from './client-certificate.js';
import { digest } from './digest.js';
import { texts } from './fields.js';
import { jwt } from './jwt.js';
import { oidc } from './oidc.js';
import { service } from './service.js';

const ways = { clientCertificate, jwt, basic, digest, oidc, service };

/** The names of the authentication methods, in the order in which they are tried. */
export const AUTHENTICATION_WAYS = Object.keys(ways);

/** Access control by the identity of the client. */
export const authentication = Type.Optional(
  Type.Object(
    {
      satisfy: Type.Optional(
        oneOf(['all', 'any'], {
          description:
            'Whether a request must pass every method (all, the default) or only one (any). With any, a client IP that ipACL allows is also sufficient.',
        }),
      ),
      exceptPaths: texts(
        'Rules that match only these paths, or paths under them, skip authentication.',
        1024,
      ),
      ...ways,
    },
    {
      description: 'Requires clients to authenticate.',
      'x-kubernetes-validations': [
        {
          rule: AUTHENTICATION_WAYS.map((way) => `has(self.${way})`).join(' || '),
          message: `one of ${AUTHENTICATION_WAYS.join(', ')} is required`,
        },
        {
          rule: '!has(self.oidc) || !has(self.digest)',
          message: 'oidc must not be set together with digest',
        },
      ],
    },
  ),
);
