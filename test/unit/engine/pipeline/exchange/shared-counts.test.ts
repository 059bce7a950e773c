import { expect } from 'chai';

import {
  countsOf,
  joinCounts,
  memoryOfCounts,
} from '../../../../../src/engine/pipeline/exchange/shared-counts.js';
import type { HttpFilter, RequestMirror } from '../../../../../src/shared/ir/http-filter.js';
import type { HttpRoute } from '../../../../../src/shared/ir/http.js';
import { simpleConfiguration } from '../../../../support/engine/simple-configuration.js';

const mirror = (numerator: number): RequestMirror => ({ type: 'mirror', numerator, denominator: 100 });

function routeOf(filters: readonly HttpFilter[]): HttpRoute {
  const [route] = simpleConfiguration({ port: 80, origins: [] }).routes;
  if (!route) throw new Error('the simple configuration has a route');
  const rules = route.rules.map((rule) => ({
    ...rule,
    backends: rule.backends.map((backend) => ({ ...backend, filters })),
  }));
  return { ...route, rules };
}

describe('counts of routes', () => {
  it('need no memory where nothing is counted', () => {
    const all = routeOf([mirror(100)]);
    expect(memoryOfCounts(all)).to.equal(undefined);
  });

  it('are the same for the same part of a route in every thread, and others for others', () => {
    const route = routeOf([mirror(10), mirror(20)]);
    const memory = memoryOfCounts(route);
    if (!memory) throw new Error('shares are counted');
    const copies = [structuredClone(route), structuredClone(route)];
    for (const copy of copies) joinCounts(copy, memory);
    const [one = [], other = []] = copies.map(({ rules }) =>
      rules.flatMap(({ backends }) => backends.flatMap(({ filters }) => filters)),
    );
    expect(one).to.have.length(2);
    for (const [index, part] of one.entries()) Atomics.add(countsOf(part), 0, index + 1);
    expect(other.map((part) => countsOf(part)[0])).to.deep.equal([1, 2]);
  });
});
