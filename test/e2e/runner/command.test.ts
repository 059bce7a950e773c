import { expect } from 'chai';

import { run } from './command.js';

describe('a command of an end-to-end case', () => {
  it('reports that it timed out', async () => {
    const { code, stderr } = await run([process.execPath, '-e', 'setInterval(() => {}, 1000)'], {
      timeout: 50,
    });
    expect(code).to.equal(128);
    expect(stderr).to.include('timed out after 50 ms');
  });
});
