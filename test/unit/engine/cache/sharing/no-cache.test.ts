import { expect } from 'chai';

import { backendOf, CacheHarness } from '../../../../support/engine/cache-harness.js';

describe('freshness.noCache: Ignore', () => {
  const RECIPE = { ignoresNoCache: true, defaultTtlMs: 60_000, minTtlMs: 60_000 };

  function storedWith(policy: object, control: string, status = 200): CacheHarness {
    const harness = new CacheHarness({ policy });
    harness.sendRequest({}, { status, headers: { 'cache-control': control, etag: '"1"' } });
    return harness;
  }

  for (const [control, policy] of [
    ['no-cache', { defaultTtlMs: 60_000 }],
    ['no-cache', { minTtlMs: 60_000 }],
    ['no-cache, max-age=0, must-revalidate', RECIPE],
    ['no-cache, max-age=31536000', RECIPE],
    ['no-cache, max-age=5', { overrideTtlMs: 60_000 }],
    ['no-cache', { statusTtls: { 200: 60_000 } }],
  ] as const)
    it(`gives "${control}" the lifetime of ${JSON.stringify(policy)}`, () => {
      const harness = storedWith({ ...policy, ignoresNoCache: true }, control);
      harness.pass(59_000);
      expect(harness.send().ended).to.equal(true);
      harness.pass(2_000);
      expect(harness.send().ended).to.equal(false);
      expect(storedWith({ ...policy, ignoresNoCache: false }, control).send().ended).to.equal(false);
    });

  for (const control of ['private', 'no-store', 'no-cache, private', 'no-cache, no-store'])
    it(`does not override "${control}"`, () => {
      expect(storedWith(RECIPE, control).send().ended).to.equal(false);
    });

  it('changes nothing without a lifetime in the policy, or for an error', () => {
    expect(storedWith({ ignoresNoCache: true }, 'no-cache, max-age=600').send().ended).to.equal(false);
    expect(storedWith(RECIPE, 'no-cache, max-age=600', 404).send().ended).to.equal(false);
  });

  it('gives no hit to a request with credentials, and shares nothing that one has fetched', () => {
    const response = { headers: { 'cache-control': 'public, no-cache, max-age=600', etag: '"1"' } };
    for (const headers of [{ cookie: 'sid=ann' }, { authorization: 'Bearer ann' }])
      for (const [first, second] of [
        [{ headers }, {}],
        [{}, { headers }],
      ]) {
        const harness = new CacheHarness({ policy: { ...RECIPE, cookiesRequirePublic: true } });
        harness.sendRequest(first, response);
        expect(harness.send(second).ended).to.equal(false);
      }
  });

  it('is undone without a purge', () => {
    const harness = storedWith(RECIPE, 'no-cache');
    expect(harness.send({}, backendOf({ ...RECIPE, ignoresNoCache: false })).ended).to.equal(false);
  });
});
