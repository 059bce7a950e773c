import { globSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { MANUAL, proseOf } from '../../support/docs/pages.js';

const OTHER_PAGES = globSync(['*.md', '{hack,test}/**/README.md'], { exclude: ['**/node_modules'] });
const PAGES = [...new Set([...MANUAL, ...OTHER_PAGES])].filter(
  // They describe earlier releases.
  (page) => !/changelog/i.test(page),
);

const FOLDERS = '{src,controllers,dashboard,test,hack,config,mk,types,examples,.ci,.github}';
const ENTRIES = globSync(['*', `${FOLDERS}/**`], { withFileTypes: true, exclude: ['**/node_modules'] });
const pathOf = ({ parentPath, name }: (typeof ENTRIES)[number]): string => `/${parentPath}/${name}`;

const SOURCE_FILE = /^[\w./-]+\.(?:tsx?|[cm]js|sh|go|mk)$/;
const REPOSITORY_PATH = /^(?:src|controllers|test|hack|mk)\/[\w./-]+$/;
/** Such as `HttpExchange`, `exchange.isFirstPass(key)` or `MAX_ROUTES`. */
const CODE = /^[\w.#]+(?:\(.*\))?$/;
const IDENTIFIER = /\b(?:[A-Za-z][a-z0-9]+(?:[A-Z][a-z0-9]*)+|[A-Z]+(?:_[A-Z0-9]+)+)\b/g;

/** Names of other products, of earlier releases, and of files that the reader writes. */
const NOT_OURS: ReadonlySet<string> = new Set(
  `filter.ts ProxyRequest subPath podMonitorSelector ruleSelector revalidatePath revalidateTag EnvoyFilter recomputeRoute
  forwardIDToken contextExtensions credentialInjection preserveRequestMethod authResponseHeadersRegex digestAuth
  SecRequestBodyLimit SecRequestBodyLimitAction WithNames SummingMergeTree movingMin movingWindow`.split(
    /\s+/,
  ),
);

/** The code spans of all pages that fail a test, each with its page. */
function failing(isWrong: (span: string) => boolean): readonly string[] {
  return PAGES.flatMap((page) =>
    [...new Set(Array.from(proseOf(page).matchAll(/`([^`\n]+)`/g), ([, span = '']) => span))]
      .filter((span) => !NOT_OURS.has(span) && isWrong(span))
      .map((span) => `${page}: ${span}`),
  );
}

describe('what the manual names', () => {
  it('includes only source files and folders that exist', () => {
    const paths = ENTRIES.map(pathOf);
    const isAbsent = (span: string): boolean =>
      (SOURCE_FILE.test(span) || REPOSITORY_PATH.test(span)) &&
      !paths.some((path) => path.endsWith(`/${span.replace(/\/$/, '')}`));
    expect(['no-such-file.ts', 'src/nowhere', 'graph/graph.ts'].map(isAbsent)).to.deep.equal([
      true,
      true,
      false,
    ]);
    expect(failing(isAbsent)).to.deep.equal([]);
  });

  it('includes only identifiers that the code has', () => {
    const files = ENTRIES.filter(
      (entry) => entry.isFile() && !entry.name.endsWith('.md') && entry.name !== 'code-names.test.ts',
    );
    const known = new Set(
      files.flatMap((entry) => readFileSync(pathOf(entry).slice(1), 'latin1').match(IDENTIFIER) ?? []),
    );
    const isAbsent = (span: string): boolean =>
      CODE.test(span) && (span.match(IDENTIFIER) ?? []).some((name) => !known.has(name));
    expect(['NoSuchClass', 'HttpExchange.begin()'].map(isAbsent)).to.deep.equal([true, false]);
    expect(failing(isAbsent)).to.deep.equal([]);
  });
});
