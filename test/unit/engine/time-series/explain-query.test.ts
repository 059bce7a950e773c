import { expect } from 'chai';

import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { explainQuery } from '../../../../src/engine/time-series/explain-query.js';
import type { CachePolicy } from '../../../../src/shared/ir/cache-policy.js';
import { CACHING_POLICY } from '../../../support/engine/cache-harness.js';

const NOW_MS = 1_800_000_000_000;
const WINDOW = 'start=1700000000&end=1700003600&step=15';

function explain(path: string, policy: Partial<CachePolicy> = {}): string | undefined {
  const head = new PlainRequestHead({
    method: 'GET',
    scheme: 'http',
    authority: 'prometheus.example.com',
    path,
    fields: new FieldList(),
  });
  return explainQuery({ ...CACHING_POLICY, provider: 'prometheus', ...policy }, head, {
    requestedAtMs: NOW_MS,
    describeReason: (word) => word,
  });
}

describe('an explained query', () => {
  const rows: readonly (readonly [
    path: string,
    output: string | undefined,
    policy?: Partial<CachePolicy>,
  ])[] = [
    [`/api/v1/query_range?query=up&${WINDOW}`, 'cached incrementally: only missing points are fetched'],
    [`/api/v1/query_range?query=up+%40+end()&${WINDOW}`, 'not cached: at-modifier'],
    [`/api/v1/query_range?query=up+%40+1800000000&${WINDOW}`, 'not cached: at-modifier'],
    [`/api/v1/query_range?query=novel(up)&${WINDOW}`, 'not cached: function-novel'],
    ['/api/v1/labels', 'cached as a whole response'],
    ['/api/v1/rules', undefined],
    [
      `/api/v1/query_range?query=up&${WINDOW}`,
      'refused: the query has 241 steps, at most 100 are allowed',
      { maxQueryPoints: 100 },
    ],
  ];
  for (const [path, output, policy] of rows) {
    it(`${path} is ${output ?? 'no query'}`, () => {
      expect(explain(path, policy)).to.equal(output);
    });
  }
});
