import { readFileSync } from 'node:fs';

import { Type, type TSchema } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { expect } from 'chai';

import { fieldFacts } from '../../../../hack/crds/field-facts.js';
import { toOpenApi } from '../../../../hack/crds/open-api.js';
import { DEFINITIONS, KINDS } from '../../../../src/control-plane/apis/kinds.js';
import { propertyOf } from '../../../../src/control-plane/apis/validation/schema-node.js';
import { compileUnsupportedFields } from '../../../../src/control-plane/apis/validation/unsupported-fields.js';

const published = Value.Parse(
  Type.Record(Type.String(), Type.Record(Type.String(), Type.String())),
  JSON.parse(
    readFileSync(new URL('../../../support/gateway-api-1.7.1.fields.json', import.meta.url), 'utf8'),
  ),
);

/** An object with one field: `['spec', 'rules[]', 'name']`. */
function objectWith([part, ...rest]: readonly string[]): unknown {
  if (part === undefined) return 'x';
  const [, name = '', suffix = ''] = /^(.*?)((?:\[\]|\{\})*)$/.exec(part) ?? [];
  const inside = objectWith(rest);
  return { [name]: suffix === '[]' ? [inside] : suffix === '{}' ? { key: inside } : inside };
}

/** The standard channel and older versions accept `caCertificateRefs: []` beside `wellKnownCACertificates`. */
function withEmptyCaList(facts: Readonly<Record<string, string>> = {}): object {
  const relaxed = Object.entries(facts).map(([path, text]): [string, string] => [
    path,
    path.endsWith('spec.validation.caCertificateRefs') ||
    path.endsWith('spec.tls.validation.caCertificateRefs')
      ? text.replace(' minItems=1', '')
      : text,
  ]);
  return Object.fromEntries(relaxed);
}

describe('schemas of the Gateway API', () => {
  for (const { kind, group } of KINDS) {
    if (!group.includes('gateway.networking')) continue;
    it(`${kind} has the fields, types, bounds, enums and defaults of v1.7.1`, () => {
      const schema: TSchema = DEFINITIONS[kind].schema;
      const spec = propertyOf(schema, 'spec');
      expect(spec && fieldFacts(toOpenApi(spec))).to.deep.equal(withEmptyCaList(published[kind]));
    });

    it(`no published field of ${kind} is taken for one that is not supported`, () => {
      const { schema }: { readonly schema: TSchema } = DEFINITIONS[kind];
      const find = compileUnsupportedFields(schema);
      const paths = Object.keys(published[kind] ?? {}).filter((path) => path !== 'spec');
      expect(paths.flatMap((path) => find(objectWith(path.split('.'))))).to.deep.equal([]);
      expect(find(objectWith(['spec', 'later']))).to.deep.equal(['spec.later']);
    });
  }
});
