/** The table of `test/support/settings` is complete: the tests in `test/integration/settings` and the manual depend on it. */
import { globSync, readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parse } from 'yaml';

import { CLASS_PARAMETERS } from '../../../src/control-plane/graph/nodes/class-parameters.js';
import { isRecord } from '../../../src/shared/util/is-record.js';
import { ROWS } from '../../integration/policy-fields/rows/all.js';
import { policyOf, SETTINGS } from '../../support/settings/settings.js';
import { UNPROBED_FIELDS } from '../../support/settings/unprobed-fields.js';

interface Schema {
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
}

interface Crd {
  readonly spec: {
    readonly names: { readonly kind: string };
    readonly versions: readonly { readonly schema: { readonly openAPIV3Schema: Schema } }[];
  };
}

const REFERENCE = ['group', 'kind', 'name', 'namespace', 'port', 'key'];

/** The paths of the fields that have a value of their own. A reference to an object is one value. */
function fieldsOf(
  { items, properties = {} }: Schema,
  path: readonly string[] = [],
): readonly (readonly string[])[] {
  if (items) return fieldsOf(items, path);
  if (Object.keys(properties).every((name) => REFERENCE.includes(name))) return [path];
  return Object.entries(properties).flatMap(([name, child]) => fieldsOf(child, [...path, name]));
}

function isSet(value: unknown, path: readonly string[]): boolean {
  const [name, ...rest] = path;
  if (name === undefined) return value !== undefined;
  if (Array.isArray(value)) return value.some((item) => isSet(item, path));
  return isRecord(value) && isSet(value[name], rest);
}

function unprobedOf(schema: string): readonly string[] {
  return Object.entries(UNPROBED_FIELDS[schema] ?? {}).flatMap(([parent, names]) =>
    names.split(/\s+/).map((name) => (parent === '' ? name : `${parent}.${name}`)),
  );
}

const UNPROBED_FILE = 'test/support/settings/unprobed-fields.ts';

/** Fails with one line for each difference, which names the field and the file to edit. */
function expectListed(fields: readonly string[], listed: readonly string[], add: string, file: string): void {
  const faults = [
    ...fields.filter((field) => !listed.includes(field)).map((field) => `${field}: add ${add}`),
    ...listed.filter((field) => !fields.includes(field)).map((field) => `${field}: remove it from ${file}`),
  ];
  if (faults.length > 0) expect.fail(faults.join('\n'));
}

function expectUnprobed(schema: string, withoutRow: readonly string[]): void {
  const add = `a row in test/support/settings/rows, or list it under ${schema} in ${UNPROBED_FILE}`;
  expectListed(withoutRow, unprobedOf(schema), add, UNPROBED_FILE);
}

describe('the table of settings', () => {
  const policies = SETTINGS.filter(({ value }) => value !== undefined).map((one) => policyOf(one, one.value));
  const crds = globSync('crds/*.trickstercache.org.yaml').map(
    (file) => parse(readFileSync(file, 'utf8')) as Crd,
  );

  it('is compared with every CRD', () => {
    expect([...crds.map(({ spec }) => spec.names.kind), 'class parameters']).to.have.members(
      Object.keys(UNPROBED_FIELDS),
    );
  });

  for (const {
    spec: {
      names: { kind },
      versions,
    },
  } of crds)
    it(`has a row for each field of ${kind}, or lists it as unprobed`, () => {
      const fields = versions.flatMap(({ schema }) =>
        fieldsOf(schema.openAPIV3Schema.properties?.['spec'] ?? {}),
      );
      const hasRow = (path: readonly string[]): boolean =>
        policies.some((one) => one.kind === kind && isSet(one.spec, path));
      expectUnprobed(
        kind,
        fields.filter((path) => !hasRow(path)).map((path) => path.join('.')),
      );
    });

  it('is complemented by a row for the effect of each field of TricksterCachePolicy', () => {
    const [version] =
      crds.find(({ spec }) => spec.names.kind === 'TricksterCachePolicy')?.spec.versions ?? [];
    const fields = fieldsOf(version?.schema.openAPIV3Schema.properties?.['spec'] ?? {})
      .map((path) => path.join('.'))
      .filter((field) => !field.startsWith('target'));
    const folder = 'test/integration/policy-fields/rows';
    expectListed(fields, Object.keys(ROWS), `a row in ${folder}`, folder);
  });

  it('has a row for each class parameter, or lists it as unprobed', () => {
    const probed = SETTINGS.flatMap(({ parameters = {} }) => Object.keys(parameters));
    expectUnprobed(
      'class parameters',
      [...CLASS_PARAMETERS.keys()].filter((key) => !probed.includes(key)),
    );
  });
});
