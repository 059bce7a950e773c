import { globSync, readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parse } from 'yaml';

import { codeBlocks, MANUAL } from '../../support/docs/pages.js';

const REASONS = 'test/e2e/blocks-not-run.yaml';
const CLUSTER_COMMAND = /(?:^|[\s(])(?:kubectl|helm) /;
const PRINTED = /\bprinted (\S+\.md) (?:'([^']+)'|(\w+))(?: ([a-z]+)(?: (\d+))?)?/g;

function nameOf(page: string, heading: string, language: string, position: number): string {
  return `${page}: ${heading}${position > 1 ? ` #${String(position)}` : ''} (${language})`;
}

describe('the commands that the manual prints', () => {
  const blocks = MANUAL.flatMap((page) =>
    codeBlocks(page).map(({ heading, language, text }, index, all) => {
      const alike = all.slice(0, index).filter((one) => one.heading === heading && one.language === language);
      return { name: nameOf(page, heading, language, alike.length + 1), language, text };
    }),
  );
  const commands = blocks
    .filter(({ language, text }) => language === 'sh' && CLUSTER_COMMAND.test(text))
    .map(({ name }) => name);
  const run = globSync(['test/e2e/**/*.{yaml,sh}', 'test/e2e/tools/bin/*']).flatMap((file) =>
    Array.from(
      readFileSync(file, 'utf8').matchAll(PRINTED),
      ([, page = '', quoted, word = '', language = 'sh', position = '1']) =>
        nameOf(page, quoted ?? word, language, Number(position)),
    ),
  );
  const reasons = parse(readFileSync(REASONS, 'utf8')) as Record<string, Record<string, string | null>>;
  const excused = Object.entries(reasons).flatMap(([page, headings]) =>
    Object.keys(headings)
      .filter((heading) => headings[heading])
      .map((heading) => nameOf(page, heading, 'sh', 1)),
  );

  it('are run by an end-to-end case if they use kubectl or helm, or have a reason not to be', () => {
    expect(commands).to.include('docs/guides/upgrade.md: Upgrade #2 (sh)');
    const untested = commands.filter((name) => !run.includes(name) && !excused.includes(name));
    expect(untested, `run them with \`printed\`, or add them to ${REASONS}`).to.deep.equal([]);
  });

  it('exist where a case reads them', () => {
    expect(run.filter((name) => !blocks.some((block) => block.name === name))).to.deep.equal([]);
  });

  it('have a reason only if they exist and no case runs them', () => {
    const outdated = excused.filter((name) => !commands.includes(name) || run.includes(name));
    expect(outdated, `remove them from ${REASONS}`).to.deep.equal([]);
  });
});
