import { expect } from 'chai';

import { parseOptions } from '../../../src/options/parse-options.js';
import { workersOf } from '../../../src/options/run-options.js';

describe('the number of workers', () => {
  it('is one on platforms without reusePort, whatever is configured', () => {
    const options = parseOptions('engine: {workers: 4}', 'test');
    const platforms = ['linux', 'freebsd', 'darwin', 'win32'] as const;
    expect(platforms.map((platform) => workersOf(options, platform))).to.deep.equal([4, 4, 1, 1]);
  });
});
