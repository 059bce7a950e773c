import { expect } from 'chai';

import { DEFAULT_TAG_FIELDS, tagsOf } from '../../../../../src/engine/cache/semantics/response-tags.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';

describe('tagsOf', () => {
  const read = (...flat: string[]): readonly string[] => tagsOf(new FieldList(flat), DEFAULT_TAG_FIELDS);

  it('reads lists with commas, spaces and both, over several lines and fields, each tag once', () => {
    expect(read('cache-tag', 'a,b , c', 'cache-tag', 'd')).to.deep.equal(['a', 'b', 'c', 'd']);
    expect(read('surrogate-key', 'a  b\tc', 'cache-tag', 'B,a')).to.deep.equal(['B', 'a', 'b', 'c']);
    expect(read('cache-tag', ' , ,')).to.deep.equal([]);
    expect(read('x-tags', 'a')).to.deep.equal([]);
  });

  it('reads the fields that it is told', () => {
    expect(tagsOf(new FieldList(['xkey', 'a', 'cache-tag', 'b']), ['xkey'])).to.deep.equal(['a']);
  });
});
