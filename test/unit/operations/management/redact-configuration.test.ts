import { expect } from 'chai';

import { parseObject } from '../../../../src/control-plane/apis/validate.js';
import { redactConfiguration } from '../../../../src/operations/management/management-handlers.js';

describe('the configuration on the management port', () => {
  const pair = { name: 'x-key', value: 'canary' };
  const parts = {
    'header modifier': { type: 'request-headers', set: [pair], add: [pair], remove: [] },
    match: { headers: [{ ...pair, type: 'exact' }], queryParams: [{ ...pair, type: 'regex' }] },
    'cache policy': { requestHeaders: [{ operation: 'set', ...pair }] },
    'health check': { headers: [['x-key', 'canary']], answerHeaders: [['x-key', 'canary']] },
    rewriter: { instructions: [['header', 'replace', 'x-key', 'canary', 'canary']] },
    'header ACL': { deny: [{ name: 'x-key', patterns: ['canary'] }] },
    'request rule': { input: { source: 'header', name: 'x-key' }, cases: [{ matches: ['canary'] }] },
    FastCGI: { params: { 'x-key': 'canary' } },
  };
  for (const [name, part] of Object.entries(parts)) {
    it(`shows the header names of a ${name}, but no values`, () => {
      expect(JSON.stringify(redactConfiguration(part)))
        .to.contain('x-key')
        .and.not.contain('canary');
    });
  }

  it('shows nothing of nginx snippets', () => {
    const statements = [{ type: 'set', variable: 'key', value: ['canary'] }];
    const controls = [{ program: { servers: [{ statements }] } }, { ways: [{ snippet: { statements } }] }];
    expect(JSON.stringify(redactConfiguration(controls)))
      .to.contain('ways')
      .and.not.contain('canary');
  });

  it('shows paths as they are', () => {
    const part = {
      matches: [{ path: { type: 'prefix', value: '/a' } }],
      instructions: [['path', 'set', '/b']],
    };
    expect(redactConfiguration(part)).to.deep.equal(part);
  });

  it('does not repeat an invalid header value in a problem', () => {
    const filters = [
      { type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name: 'a', value: 'canary\n' }] } },
    ];
    const route = { metadata: { name: 'a', namespace: 'a' }, spec: { rules: [{ filters }] } };
    expect(JSON.stringify(parseObject('HTTPRoute', route, 'strict')))
      .to.contain('set[0].value')
      .and.not.contain('canary');
  });
});
