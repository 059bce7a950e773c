import { Type } from '@sinclair/typebox';

import {
  type Described,
  labelValue,
  mapOf,
  namespaced,
  openOneOf,
  portNumber,
  subdomain,
} from '../schema.js';
import { BackendTlsValidationSchema } from './backend-tls-policy.js';
import { SecretObjectReferenceSchema } from './references.js';
import { SessionPersistenceSchema } from './session-persistence.js';

/** GEP-4894: a destination that is not a Service. */
export const BackendSchema = namespaced('XBackend', 'gateway.networking.x-k8s.io/v1alpha1', {
  spec: Type.Object({
    type: openOneOf(['ExternalHostname', 'EndpointSelector']),
    port: Type.Object(
      {
        number: Type.Optional(portNumber()),
        /** In v1.6. Now it is `number`. */
        port: Type.Optional(Type.Integer({ minimum: 1, maximum: 65535, former: true })),
      },
      { unread: ['name'] },
    ),
    externalHostname: Type.Optional(Type.Object({ hostname: subdomain() })),
    endpointSelector: Type.Optional(Type.Object({ matchLabels: mapOf(labelValue(), { maxProperties: 64 }) })),
    sessionPersistence: Type.Optional(SessionPersistenceSchema),
    protocol: Type.Optional(openOneOf(['TCP', 'HTTP', 'HTTP2', 'HTTP11', 'H2C', 'MCP', 'GRPC', 'WSS'])),
    tls: Type.Object(
      {
        mode: openOneOf(['None', 'ServerOnly', 'ClientAndServer']),
        clientCertificateRef: Type.Optional(SecretObjectReferenceSchema),
        validation: Type.Optional(BackendTlsValidationSchema),
      },
      { default: { mode: 'None' } },
    ),
  }),
});
export type Backend = Described<typeof BackendSchema>;
