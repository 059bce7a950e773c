import { expect } from 'chai';

import { createLibraries } from '../../../../src/app/translation/libraries.js';
import { compilePattern, compilePatternSet } from '../../../../src/engine/pipeline/routing/pattern.js';
import {
  CpuLimitExceeded,
  cpuMeter,
  creditBodyBytes,
  MAX_CPU_MS,
} from '../../../../src/shared/util/cpu-meter.js';
import { compileSearch, compileWholeText } from '../../../../src/shared/formats/regex/metered-regex.js';

/** Every position leaves the automaton in a new state. */
const NOISE = `/${Array.from({ length: 4_000 }, (_, i) => ((i * 2654435761) >>> 16).toString(2)).join('')}`;

describe('the size of a pattern', () => {
  const libraries = createLibraries(() => 0);

  for (const pattern of [
    '/api/v[0-9]+/[^/]+',
    '(?i)/[a-z0-9]{1,64}/[a-z]{1,255}',
    String.raw`\x{999}[({999}]\Q){999}\E`,
  ]) {
    it(`is within the limit for ${pattern}`, () => {
      expect(libraries.regexProblem(pattern)).to.equal(undefined);
      expect(libraries.regexSize(pattern)).to.be.within(5, 1000);
    });
  }

  for (const [pattern, size] of [
    ['/.*a.{999}', '1005'],
    ['a{999}'.repeat(160), 'more than 20000'],
    [`(?:${'a'.repeat(900)}){999}`, 'more than 20000'],
  ] as const) {
    it(`is past the limit for ${pattern.slice(0, 20)}`, () => {
      expect(libraries.regexSizeProblem(pattern)).to.equal(
        `compiles to ${size} instructions; the limit is 1000`,
      );
      expect(libraries.regexProblem(pattern)).to.equal(libraries.regexSizeProblem(pattern));
    });
  }
});

describe('the CPU time of the patterns of one request', () => {
  beforeEach(() => {
    cpuMeter.switchTo({ cpuMs: 0 });
  });

  afterEach(() => {
    cpuMeter.switchTo(undefined);
  });

  it('is cut short inside a set of expensive patterns, which stays usable', () => {
    const set = compilePatternSet(Array.from({ length: 50 }, (_, i) => `/.*1.{${900 + i}}`));
    expect(() => set.matching(NOISE)).to.throw(CpuLimitExceeded);
    cpuMeter.switchTo(undefined);
    expect(set.matching(`/1${'0'.repeat(903)}`)).to.deep.equal([3]);
  });

  it('is counted over all patterns', () => {
    const patterns = Array.from({ length: 100 }, (_, i) => compilePattern(`/.*1.{${800 + i}}`));
    expect(() => patterns.map((pattern) => pattern.test(NOISE.slice(0, 2_000)))).to.throw(CpuLimitExceeded);
  });

  for (const [kind, match] of Object.entries({
    search: () => compileSearch('1.{990}x')(`x${NOISE}`),
    capture: () => compileWholeText('(.*)1.{990}').capture(NOISE),
    lookaround: () => compileSearch('(?!x)1.{400}x')(NOISE.repeat(4)),
  })) {
    it(`is cut short inside a ${kind}`, () => {
      expect(match).to.throw(CpuLimitExceeded);
    });
  }

  it('stays used up in a later phase, until bytes of the body give time back', () => {
    const account = { cpuMs: MAX_CPU_MS + 10 };
    const match = () => cpuMeter.run(account, () => compileSearch('[xy](1+)')(`${'0'.repeat(12_000)}x11`));
    expect(match).to.throw(CpuLimitExceeded);
    creditBodyBytes(account, 1_000_000);
    expect(account.cpuMs).to.equal(0);
    expect(match()?.groups).to.deep.equal(['x11', '11']);
  });

  it('leaves the result for a long text unchanged', () => {
    const path = `/files/${'x'.repeat(4_000)}/7`;
    expect(compilePatternSet(['/a/.*', '/files/.*/[0-9]{1,9}']).matching(path)).to.deep.equal([1]);
    expect(compilePattern('/files/x+/[0-9]{1,9}').test(path)).to.equal(true);
  });
});
