import { Type } from '@sinclair/typebox';

import { BackendObjectReferenceSchema } from '../../../gateway/references.js';
import { objectName } from '../../../schema.js';
import { text } from './fields.js';

/** Where the gateway itself asks for something. */
export const serviceAddress = {
  backendRef: Type.Optional(
    Type.Object(BackendObjectReferenceSchema.properties, {
      description:
        'A Service. In another namespace it needs a ReferenceGrant for TricksterTrafficPolicies there; a BackendTLSPolicy holds as for backends.',
    }),
  ),
  path: text('Path and query that the Service is asked for; "/" when omitted.'),
  url: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 2048,
      pattern:
        '^(https://[^\\s/?#@]+|http://[a-z0-9-]+\\.[a-z0-9-]+\\.svc(\\.[a-z0-9.-]+)?(:[0-9]+)?)([/?][^\\s#]*)?$',
      form: 'an https address such as "https://issuer.example.com/keys"',
      description:
        'An https URL, or http://NAME.NAMESPACE.svc. A Service in another namespace needs the same ReferenceGrant as a backendRef.',
    }),
  ),
  caFrom: Type.Optional(
    Type.Object(
      { name: objectName() },
      {
        description:
          'ConfigMap of the same namespace whose ca.crt has issued the certificate of url; the roots of the system when omitted.',
      },
    ),
  ),
};
