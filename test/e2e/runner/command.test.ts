import { expect } from 'chai';

import { run } from './command.js';

describe('a command of an end-to-end case', () => {
  for (const script of ['exec sleep 600', 'sleep 600 | cat', 'value=$(sleep 600)']) {
    it(`is killed at its timeout, and reports that: ${script}`, async () => {
      const { code, stderr } = await run(['sh', '-c', script], { timeout: 100 });
      expect(code).to.equal(128);
      expect(stderr).to.include('timed out after 100 ms');
    });
  }
});
