import { expect } from 'chai';
import * as fc from 'fast-check';
import { Substitution } from '../../../../../src/engine/scripting/snippets/substitution.js';

describe('sub_filter', () => {
  const letters = (minLength: number) =>
    fc.string({ unit: fc.constantFrom('a', 'b', 'B', '<'), minLength, maxLength: 4 });

  it('gives the same body however it is split into chunks', async () => {
    const pairs = fc.array(fc.record({ search: letters(1), replacement: letters(0) }), { maxLength: 3 });
    await fc.assert(
      fc.property(pairs, fc.array(letters(0), { maxLength: 8 }), fc.boolean(), (given, chunks, isOnce) => {
        const streaming = new Substitution(given, isOnce);
        const output = [...chunks.map((chunk) => streaming.push(chunk, false)), streaming.push('', true)];
        expect(output.join('')).to.equal(new Substitution(given, isOnce).push(chunks.join(''), true));
      }),
      { numRuns: 3000 },
    );
  });

  it('holds back only the beginning of a match', () => {
    const substitution = new Substitution([{ search: '</head>', replacement: '!' }], true);
    expect(substitution.push('data: 1\n\n', false)).to.equal('data: 1\n\n');
    expect(substitution.push('a</he', false)).to.equal('a');
    expect(substitution.push('ad></he', false)).to.equal('!</he');
  });

  it('gives up when the replacements add more than 8 MiB to a chunk', () => {
    const substitution = new Substitution([{ search: 'a', replacement: 'b'.repeat(4096) }], false);
    expect(substitution.push('a'.repeat(4096), false)).to.equal(undefined);
  });
});
