import { expect } from 'chai';
import {
  fieldValueOf,
  IdentityFields,
} from '../../../../src/engine/pipeline/exchange/message/identity-fields.js';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';

describe('fields that only the gateway may fill in', () => {
  it('are removed in every spelling that a backend could take for them', () => {
    const fields = new FieldList([
      'x-remote-user',
      'a',
      'x_remote_user',
      'b',
      'x-remote_user',
      'c',
      'x-other',
      'd',
    ]);
    new IdentityFields(['X-Remote-User']).removeFrom(fields);
    expect(fields.toFlat()).to.deep.equal(['x-other', 'd']);
  });

  it('take UTF-8, and nothing that would end the line', () => {
    expect(fieldValueOf('Jürgen')).to.equal(Buffer.from('Jürgen').toString('latin1'));
    expect(fieldValueOf('a\r\nx-admin: 1')).to.equal(undefined);
  });
});
