import { Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { parse } from 'yaml';

import type { OpenApiSchema } from './open-api.js';

const Schema = Type.Unsafe<OpenApiSchema>(Type.Unknown());
const Definition = Type.Object({
  spec: Type.Object({
    versions: Type.Array(
      Type.Object({
        storage: Type.Boolean(),
        name: Type.String(),
        schema: Type.Object({
          openAPIV3Schema: Type.Object({
            properties: Type.Object({ spec: Schema, status: Type.Optional(Schema) }),
          }),
        }),
      }),
    ),
  }),
});

/** The schemas of `v1` in the manifest of a CRD, or else of its stored version. */
export function schemasOfCrd(manifest: string): Partial<Record<'spec' | 'status', OpenApiSchema>> {
  const { versions } = Value.Parse(Definition, parse(manifest)).spec;
  const version = versions.find(({ name }) => name === 'v1') ?? versions.find(({ storage }) => storage);
  return version?.schema.openAPIV3Schema.properties ?? {};
}
