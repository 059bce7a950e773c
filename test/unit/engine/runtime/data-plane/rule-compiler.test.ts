import { expect } from 'chai';
import {
  type RuleServices,
  RuleCompiler,
} from '../../../../../src/engine/runtime/data-plane/rule-compiler.js';
import { CONTINUE } from '../../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { compileFilters, NO_FILTERS } from '../../../../../src/engine/pipeline/filters/compile-filters.js';
import { SessionTokens } from '../../../../../src/engine/pipeline/filters/session-token.js';
import { SessionTable } from '../../../../../src/engine/backends/upstream/session-table.js';
import { toCachePolicy } from '../../../../../src/control-plane/translation/routes.js';
import type { HttpFilter } from '../../../../../src/shared/ir/http-filter.js';
import type { HttpRule, WeightedBackend } from '../../../../../src/shared/ir/http.js';
import { matchOf, routeOf, ruleOf } from '../../../../support/engine/routing-fixture.js';
import { IdentityFields } from '../../../../../src/engine/pipeline/exchange/message/identity-fields.js';
import { ANONYMOUS } from '../../../../../src/engine/pipeline/exchange/authentication/authenticator.js';

const upstreams = new Map(
  ['one', 'two'].map((key) => [
    key,
    { key, choose: () => ({ cause: 'no-endpoint' as const, status: 503, reason: 'none' }) },
  ]),
);
const caching = toCachePolicy({ cacheName: 'default' });
const slow = toCachePolicy({ timeoutMs: 90_000 });
const quick = toCachePolicy({ timeoutMs: 1_000 });
const policies = new Map([caching, slow, quick].map((policy) => [policy.key, policy]));
const services: RuleServices = {
  upstream: (key) => upstreams.get(key),
  policy: (key) => policies.get(key),
  mirror: { send: () => undefined },
  trace: () => ({ run: () => CONTINUE }),
  authorize: () => ({ identityFields: new IdentityFields([]), authenticate: () => ANONYMOUS }),
  sessionTable: new SessionTable(),
  sessions: new SessionTokens(Buffer.alloc(32)),
  steps: () => NO_FILTERS,
};

const subject = { address: '192.0.2.1' };
const backend = (rest: Partial<WeightedBackend> = {}): WeightedBackend => ({
  weight: 1,
  upstream: 'one',
  filters: [],
  ...rest,
});

function compileTwo(rest: Partial<HttpRule>) {
  const compiler = new RuleCompiler(services);
  const rule = ruleOf(0, [matchOf()], rest);
  const [first, second] = [routeOf('a', []), routeOf('b', [])].map((route) => compiler.compile(rule, route));
  return { first: first!, second: second! };
}

describe('RuleCompiler', () => {
  it('shares the choice of rules that send everything to one upstream', () => {
    const { first, second } = compileTwo({ backends: [backend()] });
    expect(first.backends).to.equal(second.backends);
    expect(first.backends.next(subject)?.upstream?.key).to.equal('one');
    expect([first.route, second.route]).to.deep.equal([routeOf('a', []).key, routeOf('b', []).key]);
  });

  it('shares nothing that has a state or that a cache keeps responses by', () => {
    for (const rest of [
      { backends: [backend(), backend({ upstream: 'two' })] },
      { backends: [backend({ policy: caching.key })] },
      { backends: [backend()], policy: caching.key },
      {
        backends: [backend({ filters: [{ type: 'mirror', upstream: 'two', numerator: 1, denominator: 2 }] })],
      },
    ] satisfies Partial<HttpRule>[]) {
      const { first, second } = compileTwo(rest);
      expect(first.backends, JSON.stringify(rest)).to.not.equal(second.backends);
      for (const [index, entry] of first.backends.entries.entries())
        expect(entry).to.not.equal(second.backends.entries[index]);
    }
  });

  describe('the steps of two rules with the same filter', () => {
    const sharing = (
      filter: HttpFilter,
      routes: readonly string[],
      second: Partial<HttpRule> = {},
    ): boolean[] => {
      const steps: RuleServices['steps'] = (rule) => compileFilters(rule.filters, services);
      const compiler = new RuleCompiler({ ...services, steps });
      const filters = [filter];
      const known = new Map(routes.map((name) => [name, routeOf(name, [])]));
      const [a, b] = [{}, second].map(
        (own, index) =>
          compiler.compile(ruleOf(index, [matchOf()], { filters, ...own }), known.get(routes[index]!)!)
            .requestSteps,
      );
      return [a === b, a![0] === b![0]];
    };
    const redirect: HttpFilter = { type: 'redirect', scheme: 'https', status: 308 };

    it('are one list within a route, and have the same members in another route', () => {
      expect(sharing(redirect, ['a', 'a'])).to.deep.equal([true, true]);
      expect(sharing(redirect, ['a', 'b'])).to.deep.equal([false, true]);
    });

    it('are compiled again if the controls differ', () => {
      for (const own of [{ accessControls: ['other'] }, { steps: [] }, { trustLevels: {} }])
        expect(sharing(redirect, ['a', 'a'], own)[0], JSON.stringify(own)).to.equal(false);
    });

    it('are separate if the filter counts requests', () => {
      const mirror: HttpFilter = { type: 'mirror', upstream: 'two', numerator: 1, denominator: 2 };
      expect(sharing(mirror, ['a', 'a'])).to.deep.equal([false, false]);
    });
  });

  describe('how long a backend may take to begin its response', () => {
    const waits = (rest: Partial<HttpRule>): readonly number[] => {
      const { first } = compileTwo(rest);
      return first.backends.entries.map(({ awaitHeadMs }) => awaitHeadMs ?? first.awaitHeadMs);
    };
    const backends = [backend()];

    it('is what the most particular of policies, class and default specifies', () => {
      expect(waits({ backends })).to.deep.equal([60_000]);
      expect(waits({ backends, timeouts: { answerMs: 5_000 } })).to.deep.equal([5_000]);
      expect(waits({ backends, timeouts: { answerMs: 5_000 }, policy: slow.key })).to.deep.equal([90_000]);
      const mixed = [backend({ policy: quick.key }), backend({ policy: caching.key }), backend()];
      expect(waits({ backends: mixed, policy: slow.key })).to.deep.equal([1_000, 60_000, 90_000]);
    });

    it('comes from the route alone, when it sets one: longer, shorter, or without end', () => {
      for (const timeouts of [
        { requestMs: 0 },
        { requestMs: 120_000 },
        { backendRequestMs: 90_000 },
        { backendRequestMs: 0 },
      ]) {
        const own = [backend({ policy: quick.key }), backend()];
        expect(waits({ backends: own, timeouts, policy: quick.key })).to.deep.equal([0, 0]);
      }
    });
  });

  it('chooses nothing for a weight of zero and refuses for an upstream that is not there', () => {
    expect(compileTwo({ backends: [backend({ weight: 0 })] }).first.backends.next(subject)).to.equal(
      undefined,
    );
    const { first } = compileTwo({ backends: [backend({ upstream: 'gone' })] });
    expect(first.backends.next(subject)?.refusal?.status).to.equal(500);
  });
});
