import { expect } from 'chai';

import { addressFilterOf } from '../../../src/controls/ip-acl/config.js';
import { ipAclOf } from '../../support/engine/access-fixture.js';

describe('a denied network inside an allowed one', () => {
  for (const match of ['longest', 'ordered'] as const)
    it(`is denied with match: ${match}`, () => {
      const allows = addressFilterOf(ipAclOf({ match, allow: ['192.0.2.0/24'], deny: ['192.0.2.64/28'] }));
      expect(['192.0.2.63', '192.0.2.64', '192.0.2.79', '192.0.2.80'].map(allows)).to.deep.equal([
        true,
        false,
        false,
        true,
      ]);
    });
});
