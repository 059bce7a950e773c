import { expect } from 'chai';

import type { IpAcl } from '../../../../../src/controls/ip-acl/config.js';
import { AccessControls } from '../../../../../src/engine/pipeline/access/access-controls.js';
import type { PlainControl } from '../../../../../src/engine/pipeline/access/compiled-control.js';
import { CONTINUE } from '../../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { controlServices, ipAclOf } from '../../../../support/engine/access-fixture.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';
import { toClassControl } from '../../../../../src/controls/definitions.js';
import { orderSteps } from '../../../../../src/shared/ir/order-steps.js';
import { compileSteps } from '../../../../../src/engine/pipeline/access/compile-steps.js';
import type { FilterServices } from '../../../../../src/engine/pipeline/filters/compile-filters.js';
import { CONTROL_REGISTRY } from '../../../../../src/controls/steps.js';

const tableOf = (...controls: PlainControl[]): ReadonlyMap<string, PlainControl> =>
  new Map(controls.map((control) => [control.key, control]));

function compile(controls: AccessControls, keys: readonly string[]) {
  const steps = orderSteps({ controls: keys.map(toClassControl), listed: [] });
  return compileSteps({ steps, filters: [] }, controls.slotsFor(), {} as FilterServices);
}

describe('AccessControls', () => {
  const KEY = 'ip_acls/office';
  const closed: IpAcl = ipAclOf({ key: KEY, default: 'deny' });
  const open: IpAcl = ipAclOf({ key: KEY, default: 'allow' });

  function statusOf(controls: AccessControls, keys: readonly string[]): () => number {
    const { requestSteps } = compile(controls, keys);
    return () => {
      const exchange = new FakeExchange();
      for (const step of requestSteps) if (step.run(exchange) !== CONTINUE) break;
      return exchange.refusedWith?.status ?? 200;
    };
  }

  it('applies a changed control to rules that are already compiled', () => {
    const controls = new AccessControls(CONTROL_REGISTRY, controlServices());
    controls.apply(tableOf(open));
    const status = statusOf(controls, [KEY]);
    expect(status()).to.equal(200);
    controls.apply(tableOf(closed));
    expect(status()).to.equal(403);
  });

  it('invariant 6: a missing control denies every request until it is added', () => {
    const controls = new AccessControls(CONTROL_REGISTRY, controlServices());
    const status = statusOf(controls, [KEY]);
    expect(status()).to.equal(500);
    controls.apply(tableOf(open));
    expect(status()).to.equal(200);
    controls.apply(tableOf());
    expect(status()).to.equal(500);
    controls.apply(tableOf(open));
    expect(status()).to.equal(200);
  });

  it('runs the controls of a rule in order, until one denies the request', () => {
    const controls = new AccessControls(CONTROL_REGISTRY, controlServices());
    controls.apply(tableOf(open, ipAclOf({ key: 'b', default: 'deny', status: 404 }), ipAclOf({ key: 'c' })));
    expect(statusOf(controls, [KEY, 'b', 'c'])()).to.equal(404);
  });

  it('removes the credentials after the last authenticator, so that no later control sees them', () => {
    const basicAuth = (key: string): PlainControl => ({
      key,
      type: 'authentication',
      satisfy: 'all',
      ways: [
        {
          type: 'basic-auth',
          realm: '',
          users: JSON.stringify({ alice: 'geheim' }),
          prompt: true,
          forwardCredentials: false,
        },
      ],
    });
    const table = tableOf(basicAuth('authenticators/a'), basicAuth('authenticators/b'), open);
    const controls = new AccessControls(CONTROL_REGISTRY, controlServices());
    controls.apply(table);
    const authorization = `Basic ${btoa('alice:geheim')}`;
    const exchange = new FakeExchange({ headers: { authorization } });
    const steps = compile(controls, ['authenticators/a', 'authenticators/b', KEY]);
    steps.claimCredentials?.(exchange);
    const seen = steps.requestSteps.map((step) => {
      expect(step.run(exchange)).to.equal(CONTINUE);
      return exchange.request.fields.has('authorization');
    });
    expect(seen).to.deep.equal([true, true, false, false, false, false]);
  });
});
