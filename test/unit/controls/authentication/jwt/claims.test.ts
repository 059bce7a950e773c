import { expect } from 'chai';

import {
  claimOf,
  claimText,
  exactClaimsOf,
  identityOf,
  missingScopes,
  parseClaims,
  unmetRequirement,
} from '../../../../../src/controls/authentication/jwt/claims.js';

function unmet(claims: Record<string, unknown>, required: Record<string, string[]>): string | undefined {
  return unmetRequirement(
    claims,
    Object.entries(required).map(([claim, values]) => ({ claim, values })),
  );
}

describe('a required claim', () => {
  for (const role of ['admin', 'owner', ['guest', 'admin']])
    it(`is met by ${JSON.stringify(role)}`, () => {
      expect(unmet({ role }, { role: ['admin', 'owner'] })).to.equal(undefined);
    });

  for (const role of [
    'admin-readonly',
    'not-admin',
    'adm',
    'Admin',
    'guest,admin',
    'guest admin',
    '',
    [],
    [null],
    { admin: true },
  ])
    it(`is not met by ${JSON.stringify(role)}`, () => {
      expect(unmet({ role }, { role: ['admin', 'null'] })).to.equal(
        'the claim role has none of the required values',
      );
    });

  it('without values accepts anything but null', () => {
    expect(unmet({ role: 'guest' }, { role: [] })).to.equal(undefined);
    expect(unmet({ role: null }, { role: [] })).to.equal('the claim role is missing');
    expect(unmet({ role: 'guest' }, { role: [], team: [] })).to.equal('the claim team is missing');
  });

  it('is not met by an unverified email address, unless the policy accepts that', () => {
    for (const status of [false, 'false']) {
      const claims = { sub: 'ann', email: 'ann@a.test', email_verified: status };
      expect(unmet(claims, { sub: ['ann'], email: [] })).to.contain('not verified');
      expect(unmet(claims, { email: [], email_verified: [] })).to.contain('not verified');
      expect(unmet(claims, { email: [], email_verified: ['false'] })).to.equal(undefined);
      expect(unmet(claims, { sub: [] })).to.equal(undefined);
    }
    expect(unmet({ email: 'ann@a.test', email_verified: true }, { email: [] })).to.equal(undefined);
  });
});

describe('the claims of a token', () => {
  it('are found by their whole name, and then by path', () => {
    const claims = { 'a.b': 'whole', a: { b: 'member', c: 'member' } };
    expect([claimOf(claims, 'a.b'), claimOf(claims, 'a.c')]).to.deep.equal(['whole', 'member']);
  });

  for (const name of ['constructor', 'realm.toString', 'sub.length', 'none.member', 'none'])
    it(`have no text for ${name}`, () => {
      expect(claimText({ sub: 'ann', realm: {}, none: null }, name)).to.equal(undefined);
    });

  it('keep every digit of a number', () => {
    const payload = Buffer.from('{"id":9007199254740993,"sub":"ann"}').toString('base64url');
    const claims = exactClaimsOf(`header.${payload}.signature`);
    expect([claimText(claims, 'id'), claims.sub]).to.deep.equal(['9007199254740993', 'ann']);
  });

  it('are empty if the payload is no object', () => {
    expect(parseClaims('"admin"')).to.deep.equal({});
  });

  it('grant only whole scopes', () => {
    const claims = { scope: 'read write:own', scp: ['list'] };
    expect(missingScopes(claims, ['read', 'write', 'list'])).to.deep.equal(['write']);
    expect(missingScopes({}, ['read'])).to.deep.equal(['read']);
  });

  it('become headers only if they have a valid value', () => {
    const headers = ['roles', 'name', 'absent'].map((claim) => ({ claim, header: `X-${claim}` }));
    expect(identityOf({ roles: ['a', null, 'b'], name: 'a\nb' }, headers)).to.deep.equal(['x-roles', 'a,b']);
  });
});
