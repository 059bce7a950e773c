import { createHash } from 'node:crypto';

import { expect } from 'chai';

import { CacheKeys } from '../../../../../src/engine/cache/keys/cache-keys.js';
import { type ClientQuery, identityOf } from '../../../../../src/engine/time-series/query/client-query.js';
import { CACHING_POLICY } from '../../../../support/engine/cache-harness.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

describe('a request without tenant headers, after an upgrade from a release that stored all tenants under one key', () => {
  const policy = { ...CACHING_POLICY, provider: 'prometheus' } as const;
  const exchangeOf = (target: string): FakeExchange => new FakeExchange({ authority: 'a.test', target });

  it('does not find its series', () => {
    const plan = { owner: 'owner', policy, entryPointOf: () => 'http' };
    const client = { exchange: exchangeOf('/query'), plan, permit: { tenant: { key: '' } } };
    const keyOf = (text: string): string => `series:${createHash('sha256').update(text).digest('base64url')}`;
    const earlier = '5:owner4:http6:a.test6:/query2:up0:';
    expect(identityOf(client as unknown as ClientQuery, 'up').key)
      .to.equal(keyOf(`tenants 2\n${earlier}`))
      .and.not.equal(keyOf(earlier));
  });

  it('does not find its responses for other paths', () => {
    const keyOf = (keys: CacheKeys): string => keys.of(exchangeOf('/federate')).text;
    expect(keyOf(new CacheKeys('owner', policy))).to.not.equal(keyOf(new CacheKeys('owner', CACHING_POLICY)));
  });
});
