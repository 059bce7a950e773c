import { expect } from 'chai';

import {
  type BackendCheck,
  BackendChecks,
  type CheckedRequest,
} from '../../../../../../src/engine/pipeline/exchange/backend/backend-checks.js';
import { FakeExchange } from '../../../../../support/engine/fake-exchange.js';

const REFUSAL = { cause: 'firewall-blocked' as const, status: 403, detail: 'blocked', fields: [] };

function blocking(path: string, changes: Partial<BackendCheck> = {}): BackendCheck {
  return {
    precedesCache: false,
    bodyLimit: () => 10,
    run: ({ request }) => Promise.resolve(request.path === path ? { refusal: REFUSAL } : {}),
    ...changes,
  };
}

function requestFor(target: string, rest = {}): CheckedRequest {
  return Object.assign(new FakeExchange({ target, ...rest }), {
    body: Buffer.alloc(0),
    isWholeBody: true,
    isWaiting: () => true,
  });
}

describe('BackendChecks', () => {
  it('do not pass if any check refuses', async () => {
    for (const path of ['/a', '/b']) {
      const checks = new BackendChecks(blocking('/a'));
      expect(checks.isPassed).to.equal(false);
      checks.add(blocking('/b'));
      await checks.run(requestFor(path));
      expect(checks).to.include({ isPassed: false, refusal: REFUSAL });
    }
  });

  it('refuse a rewritten request although they have passed for a mirror', async () => {
    const checks = new BackendChecks(blocking('/admin'));
    expect(await checks.allowsCopy(requestFor('/'))).to.equal(true);
    await checks.run(requestFor('/admin'));
    expect(checks).to.include({ isPassed: false, refusal: REFUSAL });
  });

  it("refuse a mirror's request without refusing the client's", async () => {
    const checks = new BackendChecks(blocking('/admin'));
    expect(await checks.allowsCopy(requestFor('/admin'))).to.equal(false);
    await checks.run(requestFor('/'));
    expect(checks).to.include({ isPassed: true, refusal: undefined });
  });

  it('reuse a result only for a request that differs in nothing but CDN-Loop', async () => {
    const checked: CheckedRequest[] = [];
    const check = blocking('', {
      run: (request) => {
        checked.push(request);
        return Promise.resolve({});
      },
    });
    const checks = new BackendChecks(check);
    checks.add(check);
    const distinct = [
      {},
      { method: 'POST' },
      { authority: 'b.test' },
      { headers: { a: 'bc' } },
      { headers: { ab: 'c' } },
    ];
    for (const request of distinct) await checks.allowsCopy(requestFor('/', request));
    expect(checked).to.have.length(distinct.length);
    await checks.run(requestFor('/', { headers: { 'cdn-loop': 'edge' } }));
    expect(checked).to.have.length(distinct.length);
  });

  it('meet the needs of the strictest check', () => {
    const checks = new BackendChecks(blocking('/a'));
    expect(checks.precedesCache).to.equal(false);
    checks.add(blocking('/b', { precedesCache: true, bodyLimit: () => 20 }));
    expect([checks.precedesCache, checks.bodyLimit(requestFor('/'))]).to.deep.equal([true, 20]);
  });
});
