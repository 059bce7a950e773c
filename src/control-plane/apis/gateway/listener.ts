import { Type } from '@sinclair/typebox';

import { GATEWAY_GROUP } from '../groups.js';
import { LabelSelectorSchema } from '../label-selector.js';
import {
  atomicList,
  group,
  hostname,
  kindName,
  mapList,
  mapOf,
  openOneOf,
  portNumber,
  subdomain,
  type Described,
} from '../schema.js';
import { ExternalAuthSchema } from './http-filter.js';
import {
  ObjectReferenceSchema,
  SecretObjectReferenceSchema,
  LocalObjectReferenceSchema,
} from './references.js';

export const annotationMap = (maxProperties: number) =>
  mapOf(Type.String({ minLength: 0, maxLength: 4096 }), { maxProperties });

export const ListenerTlsSchema = Type.Object({
  mode: openOneOf(['Terminate', 'Passthrough'], { default: 'Terminate' }),
  certificateRefs: Type.Optional(atomicList(SecretObjectReferenceSchema, { maxItems: 64 })),
  options: Type.Optional(annotationMap(16)),
  /** GEP-91 until v1.3: clients of this listener must have a certificate. Now it is `spec.tls.frontend` of the Gateway. */
  frontendValidation: Type.Optional(
    Type.Object(
      { caCertificateRefs: atomicList(ObjectReferenceSchema, { minItems: 1, maxItems: 8, absent: [] }) },
      { former: true },
    ),
  ),
});
export type ListenerTls = Described<typeof ListenerTlsSchema>;

export const AllowedRoutesSchema = Type.Object(
  {
    namespaces: Type.Object(
      {
        from: openOneOf(['All', 'Selector', 'Same'], { default: 'Same' }),
        selector: Type.Optional(LabelSelectorSchema),
      },
      { default: { from: 'Same' } },
    ),
    kinds: Type.Optional(
      atomicList(Type.Object({ group: group({ default: GATEWAY_GROUP }), kind: kindName() }), {
        maxItems: 8,
      }),
    ),
  },
  { default: { namespaces: { from: 'Same' } } },
);
export type AllowedRoutes = Described<typeof AllowedRoutesSchema>;

/** GEP-5224: runs before route matching. */
const ListenerFilterSchema = Type.Object({
  type: openOneOf(['ExternalAuth', 'ExtensionRef']),
  externalAuth: Type.Optional(ExternalAuthSchema),
  extensionRef: Type.Optional(LocalObjectReferenceSchema),
});
export type ListenerFilter = Described<typeof ListenerFilterSchema>;

/** A listener of a Gateway or of a ListenerSet: they have the same fields. */
export const ListenerSchema = Type.Object({
  name: subdomain(),
  hostname: Type.Optional(hostname()),
  port: portNumber(),
  protocol: Type.String({
    minLength: 1,
    maxLength: 255,
    pattern:
      '^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?$|[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\\/[A-Za-z0-9]+$',
    form: 'a protocol such as "HTTPS"',
  }),
  tls: Type.Optional(ListenerTlsSchema),
  allowedRoutes: AllowedRoutesSchema,
  filters: Type.Optional(
    Type.Object({ requests: Type.Optional(atomicList(ListenerFilterSchema, { maxItems: 16 })) }),
  ),
});
export type Listener = Described<typeof ListenerSchema>;

export const listeners = () => mapList(ListenerSchema, ['name'], { minItems: 1, maxItems: 64 });
