import { existsSync, globSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { createProgram } from '../../../src/tools/cli/program.js';
import { codeBlocks, MANUAL } from '../../support/docs/pages.js';

const SHELL = MANUAL.flatMap(codeBlocks).filter(({ language }) => ['sh', 'console'].includes(language));

/** Returns the location of each match of the pattern in a shell example whose first group fails the check. */
function failing(pattern: RegExp, check: (found: string) => boolean): readonly string[] {
  const matches = SHELL.flatMap(({ text, location }) =>
    Array.from(text.replaceAll('\\\n', '').matchAll(pattern), ([whole, found = '']) => ({
      location,
      whole,
      found,
    })),
  );
  expect(matches, `matches of ${String(pattern)}`).to.not.deep.equal([]);
  return matches.filter(({ found }) => !check(found)).map(({ location, whole }) => `${location}: ${whole}`);
}

describe('docs/reference/commands.md', () => {
  it('has a row for each command', () => {
    const rows = readFileSync('docs/reference/commands.md', 'utf8').matchAll(/^\| `([a-z-]+)/gm);
    const { commands } = createProgram(() => undefined);
    expect([...new Set([...rows].map(([, name]) => name))]).to.have.members(
      commands.map((command) => command.name()),
    );
  });
});

describe('shell examples in the manual', () => {
  it('use only commands and options that trickster-gateway has', () => {
    const { commands } = createProgram(() => undefined);
    const isKnown = (line: string): boolean => {
      const [name, ...words] = line.split(/\s+/);
      const options = commands.find((command) => command.name() === name)?.options;
      const flags = options?.flatMap(({ short, long }) => [short, long, '--help']);
      return flags !== undefined && words.every((word) => !/^--?[a-z]/i.test(word) || flags.includes(word));
    };
    expect(failing(/(?:^|\$ |\| )trickster-gateway (\w[^|#\n]*)/gm, isKnown)).to.deep.equal([]);
  });

  it('use only make targets that exist', () => {
    const makefiles = globSync(['Makefile', 'mk/*.mk']).map((file) => `\n${readFileSync(file, 'utf8')}`);
    const exists = (target: string): boolean => makefiles.some((text) => text.includes(`\n${target}:`));
    expect(failing(/^(?:\$ )?make ([\w-]+)/gm, exists)).to.deep.equal([]);
  });

  it('use only manifests and examples that exist', () => {
    expect(failing(/ ((?:config|examples)\/[\w./-]+)/g, existsSync)).to.deep.equal([]);
  });
});
