/** JSON schemas for editors and validators such as kubeconform: one for each of our kinds, and one for the configuration file. */
import { mkdirSync, writeFileSync } from 'node:fs';

import { parse } from 'yaml';

import { customResourceDefinitions } from '../crds/custom-resource-definitions.js';
import type { OpenApiSchema } from '../crds/open-api.js';
import { configurationSchema } from './configuration-schema.js';
import { closedObject, type JsonSchema, mapValues } from './json-schema.js';

interface Definition {
  readonly spec?: {
    readonly group: string;
    readonly names: { readonly kind: string };
    readonly versions: readonly {
      readonly name: string;
      readonly schema: { readonly openAPIV3Schema: OpenApiSchema };
    }[];
  };
}

const DRAFT = { $schema: 'http://json-schema.org/draft-07/schema#' };

/** File name → schema. The files of kinds are named as kubeconform expects. */
export function jsonSchemas(): ReadonlyMap<string, JsonSchema> {
  const kinds = [...customResourceDefinitions().values()].flatMap((text) =>
    schemasOfKind(parse(text) as Definition),
  );
  return new Map([...kinds, ['configuration.json', { ...DRAFT, ...configurationSchema() }]]);
}

export function writeJsonSchemas(directory: string): void {
  mkdirSync(directory, { recursive: true });
  for (const [name, schema] of jsonSchemas())
    writeFileSync(`${directory}/${name}`, `${JSON.stringify(schema, undefined, 2)}\n`);
}

function schemasOfKind({ spec }: Definition): readonly (readonly [string, JsonSchema])[] {
  return (spec?.versions ?? []).map(({ name, schema: { openAPIV3Schema: root } }) => {
    const { group = '', names: { kind = '' } = {} } = spec ?? {};
    const properties = {
      ...root.properties,
      apiVersion: { type: 'string', enum: [`${group}/${name}`] },
      kind: { type: 'string', enum: [kind] },
    };
    return [`${kind.toLowerCase()}_${name}.json`, { ...DRAFT, ...closed({ ...root, properties }) }];
  });
}

/** The API server drops an unknown field, so a CRD does not forbid one. Here, it is most likely misspelled. */
function closed({ properties, items, additionalProperties, ...rest }: OpenApiSchema): JsonSchema {
  const keywords = Object.entries(rest).filter(([key]) => !/^(?:x-kubernetes-|format$)/.test(key));
  return {
    ...Object.fromEntries(keywords),
    ...(properties && closedObject(mapValues(properties, closed))),
    ...(items && { items: closed(items) }),
    ...(additionalProperties && { additionalProperties: closed(additionalProperties) }),
  };
}
