import { globSync, readFileSync } from 'node:fs';

import { parse } from 'yaml';

import type { Fact } from './facts.js';

interface Schema extends Partial<Record<(typeof BOUNDS)[number], number | string>> {
  readonly type?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly additionalProperties?: Schema;
}

interface Definition {
  readonly spec: {
    readonly scope: string;
    readonly names: {
      readonly kind: string;
      readonly plural: string;
      readonly shortNames?: readonly string[];
    };
    readonly versions: readonly {
      readonly name: string;
      readonly additionalPrinterColumns?: readonly { readonly name: string; readonly jsonPath: string }[];
      readonly schema: { readonly openAPIV3Schema: Schema };
    }[];
  };
}

const BOUNDS = [
  'minimum',
  'maximum',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'minProperties',
  'maxProperties',
  'pattern',
] as const;

export function crdFacts(): readonly Fact[] {
  return globSync('crds/*.trickstercache.org.yaml').flatMap((file) => {
    const { scope, names, versions } = (parse(readFileSync(file, 'utf8')) as Definition).spec;
    return [
      ...[names.plural, ...(names.shortNames ?? [])].map((name): Fact => [
        `resource ${name}`,
        `${names.kind} ${scope}`,
      ]),
      ...versions.flatMap(({ name, additionalPrinterColumns = [], schema }) => [
        ...additionalPrinterColumns.map((column): Fact => [
          `column ${names.kind}/${name} ${column.name}`,
          column.jsonPath,
        ]),
        ...fieldFacts(schema.openAPIV3Schema, `crd ${names.kind}/${name} $`),
      ]),
    ];
  });
}

function fieldFacts(schema: Schema, name: string): readonly Fact[] {
  const constraints = [
    ...BOUNDS.map((bound) => [bound, schema[bound]] as const),
    ['enum', schema.enum?.join(',')] as const,
    ['required', schema.required?.join(',')] as const,
  ];
  const type = schema.type ?? 'any';
  return [
    [name, schema.default === undefined ? type : `${type} = ${JSON.stringify(schema.default)}`],
    ...constraints.flatMap(([key, value]): Fact[] =>
      value === undefined ? [] : [[`${name} ${key}`, String(value)]],
    ),
    ...Object.entries(schema.properties ?? {}).flatMap(([key, member]) =>
      fieldFacts(member, `${name}.${key}`),
    ),
    ...(schema.items ? fieldFacts(schema.items, `${name}[]`) : []),
    ...(schema.additionalProperties ? fieldFacts(schema.additionalProperties, `${name}.*`) : []),
  ];
}
