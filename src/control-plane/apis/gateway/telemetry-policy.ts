import { Type } from '@sinclair/typebox';

import {
  type Described,
  atomicList,
  headerName,
  headerValue,
  mapList,
  namespaced,
  openOneOf,
} from '../schema.js';
import { BackendObjectReferenceSchema, LocalObjectReferenceSchema } from './references.js';

const mode = () =>
  openOneOf(['Enabled', 'Disabled', 'ImplementationDefault'], { default: 'ImplementationDefault' });

const fraction = () =>
  Type.Optional(
    Type.Object({
      numerator: Type.Integer({ minimum: 0 }),
      denominator: Type.Integer({ minimum: 1, default: 100 }),
    }),
  );

const word = (maxLength: number, pattern = '^[a-zA-Z0-9_.:/-]+$') =>
  Type.String({ minLength: 1, maxLength, pattern, form: 'a name such as "shop.checkout"' });

const AttributeSchema = Type.Object({
  name: word(256),
  sourceType: openOneOf(['Header', 'Literal', 'Attribute']),
  headerName: Type.Optional(headerName()),
  literalValue: Type.Optional(Type.String({ minLength: 1, maxLength: 1024 })),
  attributeKey: Type.Optional(word(256, '^[a-z0-9_.-]+$')),
});

const TracingSchema = Type.Object({
  mode: mode(),
  provider: Type.Optional(
    Type.Object({
      backendRef: BackendObjectReferenceSchema,
      headers: Type.Optional(
        mapList(Type.Object({ name: headerName(), value: headerValue() }), ['name'], { maxItems: 16 }),
      ),
    }),
  ),
  samplingRate: fraction(),
  parentBasedSampling: Type.Optional(Type.Object({ mode: mode(), samplingRate: fraction() })),
  serviceName: Type.Optional(word(253)),
  spanName: Type.Optional(word(256, '^[a-zA-Z0-9_.:/-]+( [a-zA-Z0-9_.:/-]+)*$')),
  attributes: Type.Optional(mapList(AttributeSchema, ['name'])),
});
export type TracingSpec = Described<typeof TracingSchema>;

/** GEP-4768. */
export const TelemetryPolicySchema = namespaced('XTelemetryPolicy', 'gateway.networking.x-k8s.io/v1alpha1', {
  spec: Type.Object({
    targetRefs: atomicList(LocalObjectReferenceSchema, { minItems: 1, maxItems: 16 }),
    tracing: Type.Optional(TracingSchema),
  }),
});
export type TelemetryPolicy = Described<typeof TelemetryPolicySchema>;
