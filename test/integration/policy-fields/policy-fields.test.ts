/**
 * Every field of a TricksterCachePolicy changes what is on the wire. `rows/` has a row for each: a new field of the schema
 * needs one.
 */
import type { TSchema } from '@sinclair/typebox';
import { expect } from 'chai';

import { TricksterCachePolicySchema } from '../../../src/control-plane/apis/policy/trickster-cache-policy.js';
import { propertyOf, type SchemaNode } from '../../../src/control-plane/apis/validation/schema-node.js';
import type { FieldRow, FieldRows } from '../../support/policy-fields/field-row.js';
import { PolicyFixture } from '../../support/policy-fields/policy-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { BALANCING_FIELDS } from './rows/balancing.js';
import { CACHING_FIELDS } from './rows/caching.js';
import { FRESHNESS_FIELDS } from './rows/freshness.js';
import { FORWARDING_FIELDS } from './rows/forwarding.js';
import { TIME_SERIES_FIELDS } from './rows/time-series.js';

const ROWS: FieldRows = {
  ...CACHING_FIELDS,
  ...FRESHNESS_FIELDS,
  ...FORWARDING_FIELDS,
  ...BALANCING_FIELDS,
  ...TIME_SERIES_FIELDS,
};

/** Their rows wait for a session to expire, which is the same for every protocol. */
const SLOW_FIELDS = ['stickyTTL', 'stickyIdle'];

const rowsOf = (field: string): readonly FieldRow[] => [ROWS[field] ?? []].flat();

describeOverProtocols('fields of a TricksterCachePolicy', function (protocol) {
  this.timeout(60_000);
  const fixture = new PolicyFixture();

  before(() => fixture.start(Object.keys(ROWS).flatMap(rowsOf), protocol));

  after(() => fixture.stop());

  it('all have a row', () => {
    const schema: TSchema = TricksterCachePolicySchema;
    const spec = propertyOf(schema, 'spec');
    const fields = fieldsOf(spec, '').filter((field) => !field.startsWith('target'));
    expect(Object.keys(ROWS)).to.have.members(fields);
  });

  it('are all in force where the table uses them', () => {
    expect(fixture.faults).to.deep.equal([]);
  });

  for (const field of Object.keys(ROWS)) {
    if (protocol !== 'TCP' && SLOW_FIELDS.includes(field)) continue;
    for (const row of rowsOf(field)) {
      it(`${field}: {${row.policy}} changes what is served`, async () => {
        const [under, other] = fixture.visitors(row);
        expect(await row.look(under)).to.deep.equal(row.sees);
        expect(await row.look(other), 'without it').to.deep.equal(row.otherwise);
        expect(row.sees).not.to.deep.equal(row.otherwise);
      });
    }
  }
});

/** Paths of the fields that have a value of their own; a map is one. */
function fieldsOf(node: SchemaNode | undefined, path: string): readonly string[] {
  const properties = Object.entries(node?.properties ?? {});
  if (properties.length === 0) return [path];
  return properties.flatMap(([name, child]) => fieldsOf(child, path === '' ? name : `${path}.${name}`));
}
