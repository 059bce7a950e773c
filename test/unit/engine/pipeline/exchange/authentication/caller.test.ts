import { expect } from 'chai';

import {
  type Caller,
  isVerifiedHeader,
  joinCallers,
} from '../../../../../../src/engine/pipeline/exchange/authentication/caller.js';

const NOBODY: Caller = { user: '', identity: [] };

function callerOf(user: string): Caller {
  return {
    user,
    principal: user,
    identity: ['x-user', user],
    credentialHeader: 'x-token',
    claim: () => user,
  };
}

describe('joinCallers', () => {
  it('keeps the only caller with credentials', () => {
    const ann = callerOf('ann');
    for (const joined of [joinCallers(undefined, ann), joinCallers(NOBODY, ann), joinCallers(ann, NOBODY)])
      expect(joined).to.deep.include(ann);
    expect(joinCallers(NOBODY, NOBODY).principal).to.equal(undefined);
  });

  it('identifies a user by both principals, and by no single header', () => {
    const joined = joinCallers(callerOf('device'), callerOf('ann'));
    expect(joined).to.include({ user: 'ann', principal: '["device","ann"]', credentialHeader: undefined });
    expect(joined.claim?.('sub')).to.equal('ann');
  });

  it('identifies no user if one part has no name', () => {
    expect(joinCallers(callerOf('device'), callerOf('')).principal).to.equal('');
  });
});

describe('isVerifiedHeader', () => {
  it('accepts only the names of the headers that an authenticator has set', () => {
    const caller = { ...NOBODY, identity: ['x-user', 'x-role', 'x-team', 'shop'] };
    const names = ['x-user', 'x-role', 'x-team', 'x-other'];
    expect(names.filter((name) => isVerifiedHeader(caller, name))).to.deep.equal(['x-user', 'x-team']);
    expect(isVerifiedHeader(undefined, 'x-user')).to.equal(false);
  });
});
