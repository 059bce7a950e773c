import { expect } from 'chai';

import {
  cookieKeyOf,
  cookieOf,
  withoutCookie,
} from '../../../../../../src/engine/pipeline/exchange/message/cookies.js';

describe('a cookie next to unusual white space', () => {
  it('is not read as the clean cookie, but is removed with it', () => {
    expect(cookieOf(['a=1; \vid=2'], 'id')).to.equal(undefined);
    expect(cookieOf(['id=\t2\xa0 ; a=1'], 'id')).to.equal('2\xa0');
    expect(withoutCookie(['a=1; \vid=2; id=3'], 'id')).to.equal('a=1');
  });

  it('has its own key in the cache of an authentication service', () => {
    const keys = ['a=1', 'a=1; id=2', 'a=1; \xa0id=2'].map((line) => cookieKeyOf([line], 'id'));
    expect(keys).to.eql([[], ['id=2'], ['\xa0id=2']]);
    for (const pair of ['id =2', 'id= 2']) expect(cookieKeyOf([pair], 'id')).to.eql([pair]);
  });
});
