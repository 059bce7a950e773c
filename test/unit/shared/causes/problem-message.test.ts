import { expect } from 'chai';
import fc from 'fast-check';
import { stringify } from 'yaml';

import {
  absentGrantOf,
  fieldsOf,
  finalAbsenceOf,
  firstAbsenceOf,
  renameFields,
  splitByField,
} from '../../../../src/shared/causes/message-facts.js';
import {
  absentGrant,
  absentObject,
  atField,
  cutMessage,
  joinMessages,
  messageText,
  msg,
} from '../../../../src/shared/causes/problem-message.js';
import { Interner } from '../../../../src/shared/util/collections/interner.js';

describe('the message of a problem', () => {
  const service = atField('spec.rules[0]', absentObject('Service', 'shop/cart'));
  const grant = atField('spec.rules[1]', absentGrant('bank', 'Service', 'bank/pay'));
  const both = joinMessages([service, grant]);

  it('is only its text in JSON and YAML', () => {
    const printed = { message: 'spec.rules[0]: Service shop/cart does not exist' };
    expect([JSON.stringify(service), stringify(service)]).to.deep.equal([
      JSON.stringify(printed),
      stringify(printed),
    ]);
  });

  it('keeps its parts when it is joined, interned and split again', () => {
    const [first = '', second = ''] = splitByField(new Interner().of({ both }).both);
    expect(finalAbsenceOf(first)).to.include({ kind: 'Service', key: 'shop/cart' });
    expect(absentGrantOf(second)).to.include({ namespace: 'bank' });
    expect([first, second].map(fieldsOf)).to.deep.equal([['spec.rules[0]'], ['spec.rules[1]']]);
  });

  it('takes no value that a user wrote for a field or an absence', () => {
    const quoting = atField('spec.url', `"${both.message}" is not a valid URL`);
    expect([firstAbsenceOf(quoting), absentGrantOf(quoting)]).to.deep.equal([undefined, undefined]);
    expect(splitByField(quoting)).to.have.length(1);
    expect(renameFields(quoting, () => 'url').message).to.equal(`url: "${both.message}" is not a valid URL`);
  });

  it('ends with no absence if text follows it', () => {
    const continued = msg`${service}, so requests fail`;
    expect(finalAbsenceOf(continued)).to.equal(undefined);
    expect(messageText(firstAbsenceOf(continued)?.context ?? '')).to.equal('spec.rules[0]: ');
  });

  it('is cut like its text', () => {
    const text = both.message;
    fc.assert(
      fc.property(fc.integer({ min: 1, max: text.length + 1 }), (max) => {
        const expected = text.length <= max ? text : `${text.slice(0, max - 1)}…`;
        expect(messageText(cutMessage(both, max))).to.equal(expected);
      }),
    );
  });
});
