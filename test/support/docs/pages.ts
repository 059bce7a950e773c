import { globSync, readFileSync } from 'node:fs';

export interface CodeBlock {
  readonly language: string;
  readonly text: string;
  /** `page:line` of the opening fence. */
  readonly location: string;
  /** The nearest heading above the block. */
  readonly heading: string;
}

const FENCED = /^( *)```(\w*)\n([\s\S]*?)^\1```$/gm;

/** The pages that users read. A new page under docs/ is picked up automatically. */
export const MANUAL: readonly string[] = ['README.md', ...globSync('docs/**/*.md').sort()];

export function codeBlocks(page: string): readonly CodeBlock[] {
  const text = readFileSync(page, 'utf8');
  return [...text.matchAll(FENCED)].map(({ 1: indent = '', 2: language = '', 3: body = '', index }) => ({
    language,
    text: body.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
    location: `${page}:${String(text.slice(0, index).split('\n').length)}`,
    heading:
      text
        .slice(0, index)
        .replaceAll(FENCED, '')
        .match(/(?<=^#+ ).*/gm)
        ?.at(-1) ?? '',
  }));
}

/** Returns the text of a page without its code blocks. */
export function proseOf(page: string): string {
  return readFileSync(page, 'utf8').replaceAll(FENCED, '');
}

/** Returns the text of a page from a second-level heading to the next one. */
export function sectionOf(page: string, heading: string): string {
  const sections = readFileSync(page, 'utf8').split(/^## /m);
  const section = sections.find((one) => one.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no section "${heading}"`);
  return section;
}
