import { globSync, readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parse } from 'yaml';

const INVENTORY = 'test/safety-promises.yaml';
const PROMISE = /\b(never|fails? closed)\b/i;

const read = (file: string): string => readFileSync(file, 'utf8');

describe('the safety promises of the manual', () => {
  const pages = parse(read(INVENTORY)) as Record<string, Record<string, string[]>>;

  it('are quoted as the manual states them', () => {
    const outdated = Object.entries(pages).flatMap(([page, promises]) =>
      Object.keys(promises).filter((quote) => !read(`docs/${page}`).includes(quote)),
    );
    expect(outdated, `update ${INVENTORY}`).to.deep.equal([]);
  });

  it('name tests that exist', () => {
    const sources = globSync('test/{unit,integration}/**/*.test.ts').map(read).join('\n');
    const titles = Array.from(
      sources.matchAll(/\b(?:it|describe)\(\s*(['"`])(.*?)\1,/g),
      ([, , title = '']) => title,
    );
    const named = Object.values(pages).flatMap((promises) => Object.values(promises).flat());
    expect(named).to.not.deep.equal([]);
    expect(
      named.filter((name) => !titles.some((title) => title.includes(name))),
      `update ${INVENTORY}`,
    ).to.deep.equal([]);
  });

  it('include every "never" and "fails closed" of the concepts and guides', () => {
    const covered = globSync('{concepts,getting-started,guides,migrate}/*.md', { cwd: 'docs' });
    expect(covered.some((page) => PROMISE.test(read(`docs/${page}`)))).to.equal(true);
    const unlisted = covered.flatMap((page) =>
      read(`docs/${page}`)
        .split(/\. |[|\n]/)
        .filter((sentence) => PROMISE.test(sentence))
        .filter((sentence) => !Object.keys(pages[page] ?? {}).some((quote) => sentence.includes(quote)))
        .map((sentence) => `${page}: ${sentence}`),
    );
    expect(unlisted, `add them to ${INVENTORY}`).to.deep.equal([]);
  });
});
