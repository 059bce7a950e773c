import { Type } from '@sinclair/typebox';

import {
  atomicList,
  group,
  hostname,
  kindName,
  namespaced,
  objectName,
  openOneOf,
  portNumber,
  type Described,
} from '../schema.js';
import { defaultClassOf, type IngressClass } from './ingress-class.js';
import { isOfUnrelatedTool } from './foreign-annotations.js';

/** A Service and a port of it, by number or name; or an object of another kind. */
export const IngressBackendSchema = Type.Object({
  service: Type.Optional(
    Type.Object({
      name: objectName(),
      port: Type.Object(
        { name: Type.Optional(Type.String({ maxLength: 63 })), number: Type.Optional(portNumber()) },
        { default: {} },
      ),
    }),
  ),
  resource: Type.Optional(
    Type.Object({ apiGroup: group({ default: '' }), kind: kindName(), name: objectName() }),
  ),
});
export type IngressBackend = Described<typeof IngressBackendSchema>;

export const IngressPathSchema = Type.Object({
  path: Type.String({ default: '/' }),
  pathType: openOneOf(['Exact', 'Prefix', 'ImplementationSpecific'], { default: 'ImplementationSpecific' }),
  backend: IngressBackendSchema,
});
export type IngressPath = Described<typeof IngressPathSchema>;

export const IngressSchema = namespaced(
  'Ingress',
  'networking.k8s.io/v1',
  {
    spec: Type.Object(
      {
        ingressClassName: Type.Optional(objectName()),
        defaultBackend: Type.Optional(IngressBackendSchema),
        tls: Type.Optional(
          atomicList(
            Type.Object({
              hosts: Type.Optional(atomicList(hostname())),
              secretName: Type.Optional(objectName()),
            }),
          ),
        ),
        rules: Type.Optional(
          atomicList(
            Type.Object({
              host: Type.Optional(hostname()),
              http: Type.Optional(Type.Object({ paths: atomicList(IngressPathSchema) })),
            }),
          ),
        ),
      },
      { default: {} },
    ),
  },
  { unread: ['status'], keepAnnotations: [''] },
);
export type Ingress = Described<typeof IngressSchema>;

/** Any other annotation may be one of another controller, which must be reported. */
export function withoutToolAnnotations(ingress: Ingress): Ingress {
  const { annotations = {} } = ingress.metadata;
  const kept = Object.entries(annotations).filter(([key]) => !isOfUnrelatedTool(key));
  if (kept.length === Object.keys(annotations).length) return ingress;
  return { ...ingress, metadata: { ...ingress.metadata, annotations: Object.fromEntries(kept) } };
}

export const LEGACY_CLASS_ANNOTATION = 'kubernetes.io/ingress.class';

export function classNameOf({ metadata, spec }: Ingress): string | undefined {
  return metadata.annotations?.[LEGACY_CLASS_ANNOTATION] ?? spec.ingressClassName;
}

/** Whether the class of an Ingress does not exist. Without a name, that is the default class. */
export function lacksClass(ingress: Ingress, classes: ReadonlyMap<string, IngressClass>): boolean {
  return !classes.has(classNameOf(ingress) ?? defaultClassOf(classes) ?? '');
}

export function serviceNamesOf({ spec }: Ingress): readonly string[] {
  const backends = (spec.rules ?? []).flatMap(({ http }) =>
    (http?.paths ?? []).map(({ backend }) => backend),
  );
  return [...new Set([...backends, spec.defaultBackend].flatMap((backend) => backend?.service?.name ?? []))];
}
