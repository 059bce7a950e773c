import { Type } from '@sinclair/typebox';

import { atomicList, type Described, hostname, KEPT_OF_ROUTES, namespaced, subdomain } from '../schema.js';
import { BackendRefSchema, commonRouteSpec } from './references.js';

/** The rule of TLSRoute, TCPRoute and UDPRoute. */
export const StreamRouteRuleSchema = Type.Object({
  name: Type.Optional(subdomain()),
  backendRefs: atomicList(BackendRefSchema, { minItems: 1, maxItems: 16, absent: [] }),
});
export type StreamRouteRule = Described<typeof StreamRouteRuleSchema>;

const streamRouteRules = () => atomicList(StreamRouteRuleSchema, { minItems: 1, maxItems: 1 });

export const UdpRouteSchema = namespaced(
  'UDPRoute',
  'gateway.networking.k8s.io/v1',
  {
    spec: Type.Object({ ...commonRouteSpec, rules: streamRouteRules() }),
  },
  KEPT_OF_ROUTES,
);
export type UdpRoute = Described<typeof UdpRouteSchema>;

/** Before v1, `hostnames` was optional. A route without any inherits the listener's hostname. */
export const TlsRouteSchema = namespaced(
  'TLSRoute',
  'gateway.networking.k8s.io/v1',
  {
    spec: Type.Object({
      ...commonRouteSpec,
      hostnames: atomicList(hostname(), { minItems: 1, maxItems: 1024, absent: [], requiredSince: 'v1' }),
      rules: streamRouteRules(),
    }),
  },
  KEPT_OF_ROUTES,
);
export type TlsRoute = Described<typeof TlsRouteSchema>;

export const TcpRouteSchema = namespaced(
  'TCPRoute',
  'gateway.networking.k8s.io/v1',
  {
    spec: Type.Object({ ...commonRouteSpec, rules: streamRouteRules() }),
  },
  KEPT_OF_ROUTES,
);
export type TcpRoute = Described<typeof TcpRouteSchema>;
