import { expect } from 'chai';

import type { HttpRule } from '../../../../src/shared/ir/http.js';
import { mergeGuards } from '../../../../src/shared/ir/merge-guards.js';
import { type OrderCase, translateOrderCase } from '../../../golden/step-order/cases.js';

const serviceFor = (...allowedHeaders: string[]) => ({
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: { name: 'web', port: 80 }, http: { allowedHeaders } },
});

function ruleOf(one: OrderCase): HttpRule {
  const [rule] = translateOrderCase(one).routes.flatMap(({ rules }) => rules);
  if (!rule || rule.refusal) throw new Error('the rule is not served');
  return rule;
}

describe("a rewriter without a phase, of a header that its own rule's ExternalAuth does not receive", function () {
  this.timeout(30_000);

  function mergedWith(service: object): HttpRule | undefined {
    const route = [{ requestRewriter: [['header', 'set', 'X-Team', 'shop']] }];
    const own = ruleOf({ route, filters: [serviceFor('X-Own')] });
    return mergeGuards(own, [ruleOf({ filters: [service] })], () => ['x-team']);
  }

  it("can follow another rule's service that does not receive it either", () => {
    expect(mergedWith(serviceFor('X-Other'))?.filters).to.have.length(2);
  });

  it("cannot follow another rule's service that checks it", () => {
    expect(mergedWith(serviceFor('X-Team'))).to.equal(undefined);
  });
});
