import { expect } from 'chai';

import {
  type BackendCheck,
  BackendChecks,
  type CheckedRequest,
} from '../../../../../src/engine/pipeline/exchange/backend-checks.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

const REFUSAL = { status: 403, detail: 'blocked', fields: [] };

function blocking(path: string, changes: Partial<BackendCheck> = {}): BackendCheck {
  return {
    precedesCache: false,
    bodyLimit: () => 10,
    run: ({ request }) => Promise.resolve(request.path === path ? { refusal: REFUSAL } : {}),
    ...changes,
  };
}

function requestFor(target: string): CheckedRequest {
  return Object.assign(new FakeExchange({ target }), {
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

  it('run again if the path is rewritten after they have passed for a mirror', async () => {
    const checks = new BackendChecks(blocking('/admin'));
    await (checks.outcome = checks.run(requestFor('/')));
    checks.finalize(requestFor('/').request);
    expect(checks.isPassed).to.equal(true);
    checks.finalize(requestFor('/admin').request);
    expect(checks).to.include({ isPassed: false, outcome: undefined });
  });

  it('run again if a new check is added', async () => {
    const first = blocking('/a');
    const checks = new BackendChecks(first);
    await checks.run(requestFor('/'));
    checks.add(first);
    expect(checks.isPassed).to.equal(true);
    checks.add(blocking('/b'));
    expect(checks.isPassed).to.equal(false);
  });

  it('meet the needs of the strictest check', () => {
    const checks = new BackendChecks(blocking('/a'));
    expect(checks.precedesCache).to.equal(false);
    checks.add(blocking('/b', { precedesCache: true, bodyLimit: () => 20 }));
    expect([checks.precedesCache, checks.bodyLimit(requestFor('/'))]).to.deep.equal([true, 20]);
  });
});
