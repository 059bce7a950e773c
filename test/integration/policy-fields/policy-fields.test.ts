/**
 * Every field of a TricksterCachePolicy changes what is on the wire. `rows/` has a row for each: a new field of the schema
 * needs one.
 */
import { expect } from 'chai';

import type { FieldRow } from '../../support/policy-fields/field-row.js';
import { PolicyFixture } from '../../support/policy-fields/policy-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { ROWS } from './rows/all.js';

/** Their rows wait for a session to expire, which is the same for every protocol. */
const SLOW_FIELDS = ['stickyTTL', 'stickyIdle'];

const rowsOf = (field: string): readonly FieldRow[] => [ROWS[field] ?? []].flat();

describeOverProtocols('fields of a TricksterCachePolicy', function (protocol) {
  this.timeout(60_000);
  const fixture = new PolicyFixture();

  before(() => fixture.start(Object.keys(ROWS).flatMap(rowsOf), protocol));

  after(() => fixture.stop());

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
