import { expect } from 'chai';
import { cacheControlOf } from '../../../../../src/engine/cache/semantics/cache-control.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';

describe('cacheControlOf', () => {
  const read = (targeted: string): object => {
    const fields = new FieldList(['cache-control', 'no-store', 'cdn-cache-control', targeted]);
    const { directives, isTargeted } = cacheControlOf(fields);
    return { ...Object.fromEntries(directives), isTargeted };
  };

  it('takes CDN-Cache-Control instead of Cache-Control', () => {
    expect(read('max-age=60, private="set-cookie, x-a", must-revalidate;a=1')).to.deep.equal({
      'max-age': '60',
      private: 'set-cookie, x-a',
      'must-revalidate': true,
      isTargeted: true,
    });
  });

  it('takes a number that is written as text for none', () => {
    expect(read('max-age="60"')).to.deep.equal({ 'max-age': '"60"', isTargeted: true });
  });

  for (const broken of ['', 'max-age=60, &&&', 'max-age=60,', 'max-age = 60', 'MAX-AGE=60', 'x="a']) {
    it(`ignores '${broken}', which is no dictionary`, () => {
      expect(read(broken)).to.deep.equal({ 'no-store': true, isTargeted: false });
    });
  }
});
