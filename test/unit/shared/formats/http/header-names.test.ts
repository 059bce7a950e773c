import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { TOKEN } from '../../../../../src/engine/base/http/characters.js';
import { isAlias, isSameName, SELECTOR_NAMES } from '../../../../../src/shared/formats/http/header-names.js';

describe('header names', () => {
  /** How lighttpd names a header's CGI variable. */
  const variableOf = (name: string): string =>
    Buffer.from(name)
      .map((byte) => (byte >= 97 && byte <= 122 ? byte - 32 : byte))
      .map((byte) => ((byte >= 65 && byte <= 90) || (byte >= 48 && byte <= 57) ? byte : 95))
      .toString();

  it('are the same if a CGI server gives them the same variable', async () => {
    const name = fc.string({ unit: fc.constantFrom('a', 'A', '1', '-', '_', '.', '~'), maxLength: 3 });
    await fc.assert(
      fc.property(name, name, (a, b) => isSameName(a, b) === (variableOf(a) === variableOf(b))),
      { numRuns: 5_000 },
    );
  });

  it('are aliases for exactly the characters that the HTTP/1 parser marks', () => {
    for (const [code, mark] of TOKEN.entries())
      if (mark !== 0) expect(isAlias(String.fromCharCode(code)), String(code)).to.equal(mark === 2);
  });

  it('that are in the cache key are listed in the manual', () => {
    const list = [...SELECTOR_NAMES].map((name) => `\`${name}\``).join(', ');
    expect(readFileSync('docs/reference/known-headers.md', 'utf8')).to.include(`\n${list}\n`);
  });
});
