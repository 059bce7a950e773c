import { expect } from 'chai';

import { type TenantPolicy, Tenants } from '../../../../../src/engine/cache/sharing/tenants.js';
import type { Caller } from '../../../../../src/engine/pipeline/exchange/authentication/caller.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

interface Query {
  readonly headers?: Readonly<Record<string, string>>;
  readonly caller?: Partial<Caller>;
  readonly policy?: Partial<TenantPolicy>;
  /** The `Host` that a step has set. */
  readonly host?: string;
}

function tenantOf({ headers = {}, caller, policy, host }: Query) {
  const exchange = new FakeExchange({ headers });
  exchange.caller = caller && { user: '', identity: [], ...caller };
  if (host) exchange.request.authority = host;
  const tenants = new Tenants({ keyHeaders: [], ...policy });
  return { key: tenants.keyOf(exchange), tenant: tenants.of(exchange, '') };
}

const SHARED = { policy: { keyAuthenticated: 'shared' }, caller: { principal: 'user' } } as const;
const changingTeam = (operation: 'set' | 'append') => ({
  requestHeaders: [{ operation, name: 'X-Team', value: 'a' }],
});

describe('the tenant (cache partition) of a time-series query', () => {
  const distinct: Readonly<Record<string, (value: string) => Query>> = {
    'the principal': (principal) => ({ caller: { principal } }),
    'the principal, if the identity names only a group': (user) => ({
      caller: { user, principal: user, identity: ['x-group', 'staff'] },
    }),
    'the principal, if the user has the name of an identity header': (principal) => ({
      caller: { user: 'x-group', principal, identity: ['x-group', 'staff'] },
    }),
    'the principal, if the credentials were removed': (principal) => ({
      caller: { principal, credentialHeader: 'authorization' },
    }),
    'the identity of an unnamed caller': (user) => ({
      caller: { principal: '', identity: ['x-user', user] },
    }),
    'the cookie of an unnamed caller': (cookie) => ({ caller: { principal: '' }, headers: { cookie } }),
    "the query of X-Original-URI, if it is not the request's": (team) => ({
      headers: { 'x-original-uri': `/?team=${team}` },
    }),
    'a rewritten Host': (host) => ({ host }),
    'a header to which the policy appends': (team) => ({
      policy: changingTeam('append'),
      headers: { 'x-team': team },
    }),
    'the organization, if users share data': (id) => ({ ...SHARED, headers: { 'x-scope-orgid': id } }),
    'a cookie of the key, if users share data': (id) => ({
      ...SHARED,
      policy: { ...SHARED.policy, keyCookies: ['org'] },
      headers: { cookie: `org=${id}` },
    }),
    'unchecked credentials, if users share data': (authorization) => ({
      policy: SHARED.policy,
      headers: { authorization },
    }),
    "a header with the user's name, if users share data": (team) => ({
      ...SHARED,
      caller: { principal: 'user', identity: ['x-user', 'x-team'] },
      headers: { 'x-team': team },
    }),
  };
  for (const [name, queryOf] of Object.entries(distinct))
    it(`differs by ${name}`, () => {
      const [ann, bob] = [tenantOf(queryOf('ann')), tenantOf(queryOf('bob'))];
      expect(ann.tenant?.key).to.equal(ann.key).and.not.equal(bob.key);
    });

  for (const headers of [
    { 'x-team': '*/*' },
    { 'x-team': 'a.test' },
    { 'x-team': 'ann' },
    { 'x-user': 'bob' },
    { ann: 'x-role' },
    { 'x-original-uri': '/team/' },
  ])
    it(`includes ${JSON.stringify(headers)}, because the caller's identity does not determine that header and value`, () => {
      const caller = { identity: ['x-user', 'ann', 'x-role', 'guest'] };
      expect(tenantOf({ caller, headers }).tenant?.headers).to.deep.equal(Object.entries(headers));
    });

  it('lists its other key headers sorted by name, and omits those that the policy sets', () => {
    const { tenant } = tenantOf({
      headers: { b: '2', z: '3', a: '1', 'x-team': 'b' },
      host: 'b.test',
      policy: changingTeam('set'),
    });
    expect(tenant?.headers.join(' ')).to.equal('a,1 b,2 host,b.test z,3');
  });

  it('omits the principal if the credentials are in the key', () => {
    const headers = { authorization: 'token' };
    expect(
      tenantOf({ headers, caller: { principal: 'ann', credentialHeader: 'authorization' } }).key,
    ).to.equal(tenantOf({ headers }).key);
  });

  it('is absent for a caller without an identity, whose other requests are still keyed by organization', () => {
    expect(tenantOf({ caller: { principal: '' }, headers: { 'x-scope-orgid': 'a' } })).to.deep.equal({
      tenant: undefined,
      key: '[[[],[],[],["a"],[],[],[],[],[]],[]]',
    });
  });
});
