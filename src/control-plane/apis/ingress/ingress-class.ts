import { Type } from '@sinclair/typebox';

import { clusterScoped, group, kindName, namespaceName, objectName, type Described } from '../schema.js';

export const IngressClassSchema = clusterScoped(
  'IngressClass',
  'networking.k8s.io/v1',
  {
    spec: Type.Object(
      {
        controller: Type.String({ default: '' }),
        parameters: Type.Optional(
          Type.Object(
            {
              apiGroup: group({ default: '' }),
              kind: kindName(),
              name: objectName(),
              namespace: Type.Optional(namespaceName()),
            },
            { unread: ['scope'] },
          ),
        ),
      },
      { default: {} },
    ),
  },
  { unread: [], keepAnnotations: ['trickstercache.org/', 'ingressclass.kubernetes.io/'] },
);
export type IngressClass = Described<typeof IngressClassSchema>;
