import { expect } from 'chai';
import * as fc from 'fast-check';

import { toCandidate } from '../../../../../src/engine/pipeline/routing/candidate.js';
import { matchWithReadings } from '../../../../../src/engine/pipeline/routing/guard-readings.js';
import { PathTable } from '../../../../../src/engine/pipeline/routing/path-table.js';
import { SimilarPaths } from '../../../../../src/engine/pipeline/routing/similar-paths.js';
import { VirtualHosts } from '../../../../../src/engine/pipeline/routing/virtual-hosts.js';
import { borrowGuards } from '../../../../../src/shared/ir/borrow-guards.js';
import type { HttpRule } from '../../../../../src/shared/ir/http.js';
import { controlsOf, stepsOf } from '../../../../../src/shared/ir/request-order.js';
import { pathMatch, requestOf, routeOf, ruleOf } from '../../../../support/engine/routing-fixture.js';
import {
  expectedGuards,
  type ModelRequest,
  modelRequest,
  type ModelRule,
  modelRules,
  valueOf,
} from '../../../../support/engine/similar-paths-model.js';

function toRule(given: ModelRule, index: number, isNginx: boolean): HttpRule {
  const { type, guard: key, isForOptions } = given;
  const match = { ...pathMatch(type, valueOf(given)), ...(isForOptions && { method: 'OPTIONS' }) };
  const role = key === 'limit' ? 'limit' : 'check';
  return ruleOf(index, [match], {
    backends: [{ upstream: 'app', weight: 1, filters: [] }],
    ...(isNginx && { matchesDecodedPath: true }),
    ...(key && {
      accessControls: [key],
      steps: [
        { type: 'control', key, owner: 'route', stage: 'access', role, isDetecting: key === 'detector' },
      ],
    }),
  });
}

/** Returns a function with the result of `expectedGuards`. */
function routerOf(given: readonly ModelRule[], isNginx = false) {
  const route = { ...routeOf('site', []), rules: given.map((one, index) => toRule(one, index, isNginx)) };
  const candidates = route.rules.map((rule) =>
    toCandidate(rule, { route, rule, match: rule.matches[0]!, matchIndex: 0 }),
  );
  const similar = SimilarPaths.of([candidates]);
  const virtualHost = { key: 'site', hostname: '', routes: [route.key] };
  const hosts = VirtualHosts.of([
    { virtualHost, paths: new PathTable(candidates), ...(similar && { similar }) },
  ]);
  return ({ method, path }: ModelRequest): readonly string[] | undefined => {
    const match = matchWithReadings(hosts, requestOf({ method, target: path }));
    if (!match) return undefined;
    const merged = borrowGuards(
      match.found.rule,
      match.others.map(({ source }) => source.rule),
      () => undefined,
    )!;
    return controlsOf(stepsOf(merged))
      .flatMap(({ key, isDetecting }) => (isDetecting ? [] : key))
      .sort();
  };
}

const requests = fc.array(modelRequest, { minLength: 40, maxLength: 40 });

describe('the guards of similar paths, for generated rules', () => {
  it('are those of the model', async () => {
    await fc.assert(
      fc.property(modelRules, fc.boolean(), requests, (rules, isNginx, sent) => {
        const guardsOf = routerOf(rules, isNginx);
        // ingress-nginx's classes route by the decoded path, which the model does not.
        for (const request of sent.filter(({ path }) => !isNginx || !path.includes('%')))
          expect(guardsOf(request), JSON.stringify([request, rules.map(valueOf)])).to.deep.equal(
            expectedGuards(rules, request, isNginx),
          );
      }),
      { numRuns: 500 },
    );
  });

  it('keep every access control of a named path if an open pattern for a file type is added', async () => {
    const isNamed = ({ segments, guard }: ModelRule): boolean =>
      !guard || segments.some((one) => one.length > 0);
    await fc.assert(
      fc.property(modelRules, fc.nat(12), requests, (all, padding, sent) => {
        const scripts: ModelRule = {
          type: 'regex',
          segments: [],
          ending: '.php',
          padding,
          isForOptions: false,
          guard: undefined,
        };
        const rules = all.filter((rule) => isNamed(rule) && valueOf(rule) !== valueOf(scripts));
        const [before, after] = [routerOf(rules), routerOf([...rules, scripts])];
        for (const request of sent)
          expect(after(request) ?? [], JSON.stringify([request, rules.map(valueOf)])).to.include.members(
            before(request)?.filter((key) => key !== 'limit') ?? [],
          );
      }),
      { numRuns: 300 },
    );
  });
});
