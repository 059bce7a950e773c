import { expect } from 'chai';

import { parseBackendUrls } from '../../../../src/tools/cli/proxy-objects.js';

describe('parseBackendUrls', () => {
  for (const [given, href] of [
    ['3000', 'http://localhost:3000/'],
    [':3000', 'http://localhost:3000/'],
    ['3000/api', 'http://localhost:3000/api'],
    ['https://:8443', 'https://localhost:8443/'],
    ['3scale', 'http://3scale/'],
    ['10.0.0.5', 'http://10.0.0.5/'],
    ['[::1]:3000', 'http://[::1]:3000/'],
  ] as const)
    it(`reads ${given} as ${href}`, () => {
      expect(parseBackendUrls([given]).map(String)).to.deep.equal([href]);
    });

  for (const [given, message] of [
    ['0', 'must be a port'],
    ['70000', 'must be a port'],
    ['http://a https://a', 'same scheme and path'],
    ['a/x b/y', 'same scheme and path'],
    ['https://a https://b', 'same hostname'],
  ] as const)
    it(`rejects ${given}`, () => {
      expect(() => parseBackendUrls(given.split(' '))).to.throw(message);
    });
});
