import { expect } from 'chai';

import { CACHE_EFFECTS } from '../../../../src/controls/definitions.js';
import { cacheOwnerOf } from '../../../../src/shared/ir/cache-owner.js';
import { CACHING_POLICY } from '../../../support/engine/cache-harness.js';

function ownerWith(control?: { readonly type: string; readonly [setting: string]: unknown }): string {
  const backend = { weight: 1, upstream: 'Service/ns/a/80', filters: [] };
  const rule = {
    index: 0,
    matches: [],
    filters: [],
    backends: [backend],
    timeouts: {},
    accessControls: ['a'],
  };
  return cacheOwnerOf(
    { route: 'route', rule, backend, policy: CACHING_POLICY, bypassMatches: [] },
    { controlOf: () => control, effects: CACHE_EFFECTS },
  );
}

describe('the controls in a cache key', () => {
  it('leave the key unchanged only if their definition says that they do not affect the cache', () => {
    for (const [type, { affectsCache }] of CACHE_EFFECTS)
      expect(ownerWith({ type }) !== ownerWith(), type).to.equal(affectsCache);
  });

  it('never include those that earlier releases left out, whose stored responses must still be found', () => {
    const types = `body-limit error-pages geoip header-acl ip-acl rate-limit request-copies response-rate
      response-rewriter waf`.split(/\s+/);
    for (const type of types) expect(ownerWith({ type }), type).to.equal(ownerWith());
  });

  it('count only with the fields that their definition lists', () => {
    const owner = ownerWith({ type: 'authentication', userHeader: 'x-user', users: ['ann'] });
    expect(ownerWith({ type: 'authentication', userHeader: 'x-user', users: ['bob'] })).to.equal(owner);
    expect(ownerWith({ type: 'authentication', userHeader: 'x-id', users: ['ann'] })).not.to.equal(owner);
  });
});
