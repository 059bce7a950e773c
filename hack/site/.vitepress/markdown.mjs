/** Makes pages that are written for GitHub work on the site. */
import { existsSync } from 'node:fs';
import { posix } from 'node:path';

/** @param {string} file */
export const routeOf = (file) => file.replace('README.md', 'index.md');

/**
 * GitHub's anchors, which the pages, the messages and the alert rules use.
 * @param {string} heading
 */
export const githubAnchor = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

/**
 * Sends links to files that are not pages to the repository.
 * @param {import('vitepress').MarkdownRenderer} markdown
 * @param {string} root
 * @param {string | undefined} filesUrl
 */
export function repositoryLinks(markdown, root, filesUrl) {
  markdown.core.ruler.push('repository-links', ({ tokens, env }) => {
    const inline = tokens.flatMap(({ children }) => children ?? []);
    for (const [index, token] of inline.entries()) {
      const href = token.type === 'link_open' ? token.attrGet('href') : '#';
      if (/^(#|[a-z]+:)/.test(href)) continue;
      const target = posix.join(posix.dirname(env.relativePath), href);
      const [file] = target.split('#');
      if (!existsSync(`${root}/${file}`)) throw new Error(`${env.relativePath}: ${href} does not exist`);
      if (/^(docs\/.*|[A-Z]+)\.md$/.test(file)) token.attrSet('href', routeOf(href));
      else if (filesUrl) token.attrSet('href', `${filesUrl}/${target}`);
      else
        for (const tag of [token, inline.slice(index).find(({ type }) => type === 'link_close')])
          Object.assign(tag, { type: 'text', content: '' });
    }
  });
}

/**
 * Lets long keys wrap after a dot, an underscore or a slash, so that the reference tables fit the page.
 * @param {import('vitepress').MarkdownRenderer} markdown
 */
export function wrappingKeys({ renderer, utils }) {
  renderer.rules.code_inline = (tokens, index) =>
    `<code v-pre>${utils.escapeHtml(tokens[index].content).replaceAll(/(?<=\S{3}[._,|/])(?=\S{3})/g, '<wbr>')}</code>`;
}

/** A phone shows about this many characters of a table's row. */
const PHONE_COLUMNS = 42;

/**
 * Labels each cell with its column, and marks the tables that do not fit a phone, for style.css.
 * @param {import('vitepress').MarkdownRenderer} markdown
 */
export function labeledTables(markdown) {
  markdown.renderer.rules.table_open = (tokens, index) => {
    const end = tokens.findIndex(({ type }, at) => at > index && type === 'table_close');
    const cells = tokens.slice(index, end).flatMap((token, at) => {
      if (!/^t[hd]_open$/.test(token.type)) return [];
      return [{ token, text: tokens[index + at + 1].children.map(({ content }) => content).join('') }];
    });
    const labels = cells.filter(({ token }) => token.tag === 'th').map(({ text }) => text);
    const widths = labels.map(() => 0);
    for (const [at, { token, text }] of cells.entries()) {
      const column = at % labels.length;
      token.attrSet('data-label', labels[column]);
      // A column needs room for its longest word, and for a long text to take at most eight lines.
      widths[column] = Math.max(
        widths[column],
        text.length / 8,
        ...text.split(' ').map(({ length }) => length),
      );
    }
    const isWide = widths.reduce((sum, width) => sum + width + 2, 0) > PHONE_COLUMNS;
    return `<table tabindex="0"${isWide ? ' class="wide"' : ''}>\n`;
  };
}

/**
 * Gives each row of a table of fields or keys an anchor, such as `#authentication.oidc.issuer`, and links the name to it.
 * @param {import('vitepress').MarkdownRenderer} markdown
 */
export function fieldAnchors(markdown) {
  markdown.core.ruler.push('field-anchors', ({ tokens, Token }) => {
    const ids = new Set(tokens.map((token) => token.attrGet('id')));
    let isOfFields = false;
    for (const [index, row] of tokens.entries()) {
      if (row.type !== 'tr_open') continue;
      const { content, children } = tokens[index + 2];
      if (tokens[index + 1].tag === 'th') isOfFields = /^(Field|Key)$/.test(content);
      if (!isOfFields || !/^`[^`]+`$/.test(content)) continue;
      const id = content.replaceAll(/[^\w.-]/g, '');
      if (!ids.has(id)) row.attrSet('id', id);
      ids.add(id);
      const html = (text) => Object.assign(new Token('html_inline', '', 0), { content: text });
      children.unshift(html(`<a class="field" href="#${id}">`));
      children.push(html('</a>'));
    }
  });
}

/**
 * Marks the code blocks that are drawings, whose lines must not wrap, with their width.
 * @param {import('vitepress').MarkdownRenderer} markdown
 */
export function diagrams({ renderer }) {
  const { fence } = renderer.rules;
  renderer.rules.fence = (tokens, index, ...rest) => {
    const { content } = tokens[index];
    const html = fence(tokens, index, ...rest);
    if (!/[─│]/.test(content)) return html;
    const columns = Math.max(...content.split('\n').map(({ length }) => length));
    return html.replace(/^<div class="([^"]*)"/, `<div class="$1 diagram" style="--columns: ${columns}"`);
  };
}
