import { expect } from 'chai';

import { needsProbe } from '../../../../../src/controls/authentication/auth-request/outage.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';

describe('a 5xx response of an authentication service', () => {
  const failure = { status: 500, fields: new FieldList(), body: Buffer.alloc(0), isCut: false };
  const long = 'a'.repeat(9_000);

  it('is no proof of an outage if any part of the query is oversized', () => {
    const parts = [{}, { path: `/${long}` }, { authority: long }, { fields: new FieldList(['x-a', long]) }];
    const queries = parts.map(
      (part) =>
        new PlainRequestHead({
          method: 'GET',
          scheme: 'http',
          authority: 'auth',
          path: '/',
          fields: new FieldList(),
          ...part,
        }),
    );
    expect(queries.map((query) => needsProbe(query, failure))).to.deep.equal([false, true, true, true]);
  });
});
