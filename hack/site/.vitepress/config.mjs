/**
 * `make site`: builds the manual into build/site. The pages stay as GitHub shows them, and docs/README.md is the navigation.
 * SITE_URL is where the site will be served. Without REPOSITORY_URL, links to source files become plain text.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';

import { brokenLinks } from './broken-links.mjs';
import {
  diagrams,
  fieldAnchors,
  githubAnchor,
  labeledTables,
  repositoryLinks,
  routeOf,
  wrappingKeys,
} from './markdown.mjs';
import { searchOptions } from './search.mjs';

const ROOT = resolve(import.meta.dirname, '../../..');
const SITE_URL = process.env.SITE_URL?.replace(/\/?$/, '/').replace(/^\/$/, '') || undefined;
const REPOSITORY_URL = process.env.REPOSITORY_URL || undefined;
const BASE = SITE_URL ? new URL(SITE_URL).pathname : '/';

/** @param {string} file */
const read = (file) => readFileSync(`${ROOT}/${file}`, 'utf8');
/** @param {string} file */
const titleOf = (file) => /^# (.+)/m.exec(read(file))[1].replaceAll('`', '');
const { name, description, version } = JSON.parse(read('package.json'));

/** Each heading of the index, with the pages that it lists. */
const sections = read('docs/README.md')
  .split(/^#{2,3} /m)
  .slice(1)
  .map((section) => ({
    title: section.split('\n', 1)[0],
    files: [...section.matchAll(/\]\(([^)#]+)\)/g)].map(([, link]) => posix.join('docs', link)),
  }))
  .filter(({ files }) => files.length > 0);

/**
 * Publishes the pages as Markdown too, and lists them in llms.txt.
 * @param {string} outDir
 * @param {string[]} pages
 */
function writeMarkdown(outDir, pages) {
  for (const page of pages) cpSync(`${ROOT}/${page}`, `${outDir}/${page}`);
  const lists = sections.map(({ title, files }) =>
    [`## ${title}\n`, ...files.map((file) => `- [${titleOf(file)}](${SITE_URL ?? BASE}${file})`)].join('\n'),
  );
  writeFileSync(`${outDir}/llms.txt`, `${[`# ${name}`, `> ${description}`, ...lists].join('\n\n')}\n`);
}

/** The pages are outside this package, but import its Vue. */
const ownVue = {
  name: 'own-vue',
  /** @param {string} id */
  resolveId(id) {
    return /^vue(\/|$)/.test(id) ? this.resolve(id, import.meta.filename) : null;
  },
};

export default {
  title: name,
  description,
  base: BASE,
  srcDir: ROOT,
  srcExclude: ['!(docs)/**/*.md'],
  outDir: `${ROOT}/build/site`,
  cacheDir: `${ROOT}/build/site-cache`,
  rewrites: routeOf,
  metaChunk: true,
  ...(SITE_URL && { sitemap: { hostname: SITE_URL } }),
  // Addresses on localhost are examples. `brokenLinks` checks the links within the site.
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    anchor: { slugify: githubAnchor },
    // Trailing braces and example URLs stay text, as on GitHub.
    attrs: { disable: true },
    linkify: false,
    languageAlias: { flux: 'js', promql: 'js', vcl: 'c' },
    config: (markdown) =>
      markdown
        .use(repositoryLinks, ROOT, REPOSITORY_URL && `${REPOSITORY_URL}/blob/v${version}`)
        .use(wrappingKeys)
        .use(labeledTables)
        .use(fieldAnchors)
        .use(diagrams),
  },
  head: [
    ['link', { rel: 'icon', href: `${BASE}icon.svg` }],
    ['style', {}, read('hack/site/.vitepress/style.css')],
  ],
  vite: { plugins: [ownVue] },
  buildEnd({ outDir, pages }) {
    writeMarkdown(outDir, pages);
    cpSync(`${ROOT}/dashboard/icon.svg`, `${outDir}/icon.svg`);
    const broken = brokenLinks(outDir, BASE);
    if (broken.length > 0) throw new Error(`The site has broken links:\n${broken.join('\n')}`);
  },
  themeConfig: {
    search: { provider: 'local', options: searchOptions },
    outline: [2, 3],
    nav: [
      { text: 'Manual', link: '/docs/' },
      { text: version, link: '/CHANGELOG' },
      ...(REPOSITORY_URL ? [{ text: 'Repository', link: REPOSITORY_URL }] : []),
    ],
    sidebar: sections.map(({ title, files }, index) => ({
      text: title,
      collapsed: index > 0,
      items: files.map((file) => ({ text: titleOf(file), link: `/${file}` })),
    })),
  },
};
