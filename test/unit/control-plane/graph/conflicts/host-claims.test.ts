import { expect } from 'chai';
import * as fc from 'fast-check';

import { HostClaims } from '../../../../../src/control-plane/graph/conflicts/host-claims.js';
import type { HostClaim } from '../../../../../src/control-plane/graph/conflicts/host-owner.js';

const claim = (id: string, createdAt: number, hostname: string, more: Partial<HostClaim> = {}): HostClaim => {
  const [namespace = ''] = id.split('/');
  return {
    port: 443,
    address: '',
    hostname,
    gatewayNamespace: namespace,
    routeNamespace: namespace,
    delegatedBelow: '',
    mayShare: false,
    createdAt,
    id,
    position: 0,
    ...more,
  };
};

/** Ids of the claims that fail, each with the reason. */
const refused = (...claims: readonly HostClaim[]): readonly string[] => {
  const all = new HostClaims();
  for (const one of claims) all.add(one);
  return all.settle().map((one) => `${one.id} ${all.refusalOf(one)?.reason ?? 'granted'}`);
};

describe('HostClaims', () => {
  it('gives a hostname to the namespace with the oldest claim, in whatever order they come', () => {
    const [older, newer] = [claim('b/x', 1, 'shop.test'), claim('a/x', 2, 'shop.test')];
    expect(refused(newer, older)).to.deep.equal(['a/x HostnameConflict']);
    expect(refused(newer, older, claim('b/y', 3, 'shop.test'))).to.deep.equal(['a/x HostnameConflict']);
  });

  it('decides by the id between claims of one age', () => {
    expect(refused(claim('b/x', 1, 'shop.test'), claim('a/x', 1, 'shop.test'))).to.deep.equal([
      'b/x HostnameConflict',
    ]);
  });

  it('keeps newer claims of others from what is below a wildcard, and no older ones', () => {
    const wildcard = claim('a/x', 2, '*.test');
    expect(refused(wildcard, claim('b/old', 1, 'old.test'), claim('b/new', 3, 'new.test'))).to.deep.equal([
      'b/new NotAllowedByListeners',
    ]);
  });

  it('lets a Gateway give out what is below its own hostname', () => {
    const gateway = { gatewayNamespace: 'infra' };
    const listener: HostClaim = {
      ...gateway,
      port: 443,
      address: '',
      hostname: '*.shop.test',
      delegatedBelow: '',
      mayShare: false,
      createdAt: 1,
      id: 'infra/edge',
      position: 0,
    };
    const below = { ...gateway, delegatedBelow: '*.shop.test' };
    expect(
      refused(
        listener,
        claim('a/x', 2, '*.shop.test', below),
        claim('b/x', 3, 'b.shop.test', below),
        claim('b/y', 4, '*.shop.test', below),
        claim('b/z', 5, '*.shop.test', { ...below, mayShare: true }),
      ),
    ).to.deep.equal(['b/y HostnameConflict']);
  });

  it('knows each port and address for itself', () => {
    for (const elsewhere of [{ port: 80 }, { address: 'ingress:/internal' }])
      expect(refused(claim('a/x', 1, 'shop.test'), claim('b/x', 2, 'shop.test', elsewhere))).to.deep.equal(
        [],
      );
  });

  it('decides after each change as if it had met all claims at once, and tells whom that concerns', async () => {
    const hostname = fc.constantFrom('', '*.test', '*.a.test', 'a.test', 'b.a.test', 'c.b.a.test');
    const namespace = fc.constantFrom('a', 'b', 'c');
    const arbitraryClaim = fc
      .record({
        port: fc.constantFrom(80, 443),
        address: fc.constantFrom('', 'ingress:/internal'),
        hostname,
        gatewayNamespace: namespace,
        routeNamespace: fc.option(namespace, { nil: undefined }),
        delegatedBelow: fc.constantFrom('', '*.test', '*.a.test'),
        mayShare: fc.boolean(),
        isGuest: fc.boolean(),
        trusts: fc.subarray(['a', 'b', 'c'], { maxLength: 1 }),
        needsTrust: fc.boolean(),
        createdAt: fc.nat(5),
        id: fc.constantFrom('x', 'y'),
      })
      .map(({ routeNamespace, ...rest }) => ({
        ...rest,
        ...(routeNamespace !== undefined && { routeNamespace }),
      }));
    const steps = fc.array(fc.array(fc.tuple(arbitraryClaim, fc.nat()), { minLength: 1, maxLength: 4 }), {
      maxLength: 30,
    });
    await fc.assert(
      fc.property(steps, (sequence) => {
        const kept = new HostClaims();
        const known = new Map<HostClaim, string | undefined>();
        let position = 0;
        for (const step of sequence) {
          for (const [content, fate] of step) {
            const leaving = [...known.keys()][fate % 20];
            if (leaving) {
              kept.remove(leaving);
              known.delete(leaving);
            }
            const arriving = { ...content, position: position++ };
            kept.add(arriving);
            known.set(arriving, undefined);
          }
          const changed = new Set(kept.settle());
          const anew = new HostClaims();
          for (const one of known.keys()) anew.add(one);
          anew.settle();
          for (const [one, before] of known) {
            const refusal = kept.refusalOf(one);
            expect(refusal).to.deep.equal(anew.refusalOf(one));
            const now = refusal && `${refusal.message} ${String(refusal.isFinal)}`;
            expect(changed.has(one)).to.equal(now !== before);
            known.set(one, now);
          }
        }
      }),
      { numRuns: 300 },
    );
  });
});
