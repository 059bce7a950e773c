import { Type } from '@sinclair/typebox';

import { BackendObjectReferenceSchema } from '../../../gateway/references.js';
import { objectName } from '../../../schema.js';
import { text } from './fields.js';

/** The address of a service that the gateway itself calls. */
export const serviceAddress = {
  backendRef: Type.Optional(
    Type.Object(BackendObjectReferenceSchema.properties, {
      description:
        'A Service. One in another namespace needs a ReferenceGrant from TricksterTrafficPolicy. Its BackendTLSPolicy applies.',
    }),
  ),
  path: text('The path and query to request from the Service. Defaults to "/".'),
  url: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 2048,
      pattern:
        '^(https://[^\\s/?#@]+|http://[a-z0-9-]+\\.[a-z0-9-]+\\.svc(\\.[a-z0-9.-]+)?(:[0-9]+)?)([/?][^\\s#]*)?$',
      form: 'an https URL such as "https://issuer.example.com/keys"',
      description:
        'An https URL, or http://NAME.NAMESPACE.svc. A Service in another namespace needs the same ReferenceGrant as a backendRef.',
    }),
  ),
  caFrom: Type.Optional(
    Type.Object(
      { name: objectName() },
      {
        description:
          'A ConfigMap in the same namespace whose ca.crt verifies the certificate of url. Defaults to the system CAs.',
      },
    ),
  ),
};
