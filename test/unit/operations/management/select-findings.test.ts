import { expect } from 'chai';

import { selectFindings } from '../../../../src/operations/management/api/waf/findings.js';
import type { WafEvent } from '../../../../src/shared/ir/waf-finding.js';

const BLOCKED: WafEvent = {
  id: 'ab12cd',
  requestId: 'job-1',
  result: 'blocked',
  policy: 'shop/firewall',
  matches: [{ rule: 942_100, message: 'SQL injection', field: 'ARGS:q' }],
  atMs: 0,
  client: '192.0.2.1',
  method: 'GET',
  host: 'shop.test',
  path: '/search',
  route: 'HTTPRoute/shop/web',
};
const EVENTS = [
  BLOCKED,
  { ...BLOCKED, id: 'ab99ef', requestId: 'job-12', result: 'detected', path: '/cart' },
] as const;

describe('the selection of firewall findings', () => {
  for (const [query, ids] of [
    ['', ['ab12cd', 'ab99ef']],
    ['id=ID AB12CD', ['ab12cd']],
    ['id=ab9', ['ab99ef']],
    ['id=job-1', ['ab12cd']],
    ['id=job', []],
    ['result=detected', ['ab99ef']],
    ['search=942100 shop.test/SEARCH', ['ab12cd']],
    ['search=ID ab12cd', ['ab12cd']],
    ['search=https://shop.test:8443/cart?q=1', ['ab99ef']],
    ['search=args:q&result=failed', []],
  ] as const)
    it(`finds ${ids.length} for "${query}"`, () => {
      expect(selectFindings(EVENTS, new URLSearchParams(query)).map(({ id }) => id)).to.deep.equal(ids);
    });
});
