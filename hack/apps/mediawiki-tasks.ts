/** What readers and editors do with MediaWiki, and the tools of its Manual:Administrators. */
import assert from 'node:assert/strict';

import { until } from '../../test/support/until.js';
import type { Tasks } from './support/comparison.js';
import { type Fields, find, type Page, PIXEL, type Site, Visitor } from './support/visitor.js';

export interface Wiki {
  readonly site: Site;
  readonly admin: Visitor;
  /** Keeps the names of one round of tasks apart from those of the others. */
  readonly name: string;
  readonly lastMail: () => string;
}

export const PASSWORD = 'password-of-the-tests';

export async function logIn(site: Site, wpName: string): Promise<Visitor> {
  const user = new Visitor(site);
  find(await user.submit('/index.php/Special:UserLogin', { wpName, wpPassword: PASSWORD }), /"wgUserName":"/);
  return user;
}

export async function register(site: Site, wpName: string): Promise<Visitor> {
  const user = new Visitor(site);
  const account = { wpName, wpPassword: PASSWORD, retype: PASSWORD, email: `${wpName}@example.com` };
  find(await user.submit('/index.php/Special:CreateAccount', account), /"wgUserName":"/);
  return user;
}

async function attempt(user: Visitor, action: string, fields: Fields): Promise<Page> {
  const type = ['rollback', 'watch', 'userrights'].includes(action) ? action : 'csrf';
  const tokens = await user.visit(`/api.php?action=query&meta=tokens&type=${type}&format=json`);
  return user.visit('/api.php?format=json', {
    action,
    ...fields,
    token: `${find(tokens, /token":"(\w*\+)/)}\\`,
  });
}

async function act(user: Visitor, action: string, fields: Fields): Promise<void> {
  assert.doesNotMatch((await attempt(user, action, fields)).text, /"error":/);
}

/** MediaWiki purges the URL that it links to. */
async function urlOf({ admin }: Wiki, title: string): Promise<string> {
  const query = { action: 'query', prop: 'info', inprop: 'url', format: 'json', titles: title };
  return find(await admin.visit('/api.php', query), /"fullurl":"([^"]+)/);
}

/** MediaWiki purges after it has sent the response. Without a purge, the page stays cached for much longer. */
async function readerSees(wiki: Wiki, title: string, text: string): Promise<number> {
  const url = await urlOf(wiki, title);
  await until(async () => (await new Visitor(wiki.site).open(url)).text.includes(text), 200, 30_000);
  return (await new Visitor(wiki.site).open(url)).status;
}

async function create(wiki: Wiki, suffix: string, text = 'First text'): Promise<string> {
  const title = `${wiki.name} ${suffix}`;
  await act(wiki.admin, 'edit', { title, text });
  await readerSees(wiki, title, 'First text');
  return title;
}

export const TASKS: Tasks<Wiki> = {
  'read, search, export and follow changes': async ({ site }) => {
    const paths = [
      '/',
      '/index.php?search=installed',
      '/index.php/Main_Page?action=history',
      '/index.php/Special:RecentChanges',
      '/index.php/Special:Export/Main_Page',
      '/api.php?action=feedrecentchanges',
      '/rest.php/v1/search/title?q=Main',
    ];
    return Promise.all(
      paths.map(async (path) => (await new Visitor(site).visit(path)).headers['content-type']),
    );
  },
  'edit pages with punctuation in their titles': async (wiki) => {
    for (const suffix of ["Zoë's (C++) & more?/a:b", '~x*']) {
      const title = await create(wiki, suffix);
      await wiki.admin.submit(`/index.php?action=edit&title=${encodeURIComponent(title)}`, {
        wpTextbox1: 'Second text',
        wpSave: '1',
      });
      await readerSees(wiki, title, 'Second text');
    }
  },
  'edit anonymously, and roll the edit back': async (wiki) => {
    const [title, stranger] = [await create(wiki, 'reverted'), new Visitor(wiki.site)];
    await act(stranger, 'edit', { title, text: 'Nonsense' });
    await readerSees(wiki, title, 'Nonsense');
    await act(wiki.admin, 'rollback', { title, user: stranger.address });
    return readerSees(wiki, title, 'First text');
  },
  'move a page': async (wiki) => {
    const from = await create(wiki, 'old');
    await act(wiki.admin, 'move', { from, to: `${wiki.name} new` });
    return readerSees(wiki, from, 'Redirected from');
  },
  'delete and restore a page': async (wiki) => {
    const title = await create(wiki, 'deleted');
    await act(wiki.admin, 'delete', { title, reason: 'Obsolete' });
    const status = await readerSees(wiki, title, 'noarticletext');
    await act(wiki.admin, 'undelete', { title });
    return [status, await readerSees(wiki, title, 'First text')];
  },
  'protect a page': async (wiki) => {
    const title = await create(wiki, 'protected');
    await act(wiki.admin, 'protect', { title, protections: 'edit=sysop' });
    return find(await attempt(new Visitor(wiki.site), 'edit', { title, text: 'No' }), /protectedpage/);
  },
  'upload, replace and delete a file': async ({ site, admin, name }) => {
    const filename = `${name}.png`;
    let url = '';
    for (const version of ['first', 'second']) {
      const file = new File([PIXEL, version], filename);
      url = find(await attempt(admin, 'upload', { filename, file, ignorewarnings: '1' }), /"url":"([^"]+)/);
      assert.ok((await new Visitor(site).visit(url)).text.endsWith(version));
    }
    await act(admin, 'delete', { title: `File:${filename}` });
    assert.notEqual((await new Visitor(site).open(url)).headers['content-type'], 'image/png');
  },
  'register, set preferences, watch a page and log out': async ({ site, name }) => {
    const user = await register(site, name);
    await act(user, 'options', { change: 'gender=female' });
    await act(user, 'watch', { titles: 'Watched page' });
    find(await user.visit('/index.php/Special:EditWatchlist/raw'), /Watched page/);
    await act(user, 'logout', {});
    return find(await user.visit('/'), /"wgUserName":null/);
  },
  'reset a password': async ({ site, name, lastMail }) => {
    const user = new Visitor(site);
    await user.submit('/index.php/Special:PasswordReset', { wpUsername: name });
    await until(() => lastMail().includes('Temporary password'), 200, 30_000);
    const [, wpPassword = ''] = /Temporary password:\s+(\S+)/.exec(lastMail()) ?? [];
    return find(
      await user.submit('/index.php/Special:UserLogin', { wpName: name, wpPassword }),
      /name=.retype/,
    );
  },
  'assign a group': async ({ admin, name }) =>
    find(await attempt(admin, 'userrights', { user: name, add: 'bot' }), /"added":\["bot"\]/),
  'block one account, while others keep editing': async ({ site, admin, name }) => {
    const [user, title] = [`${name}Vandal`, `${name} sandbox`];
    const [vandal, member] = [await register(site, user), await register(site, `${name}Member`)];
    await act(vandal, 'edit', { title, text: 'Nonsense' });
    await act(admin, 'block', { user, autoblock: '1' });
    find(await attempt(vandal, 'edit', { title, text: 'More' }), /"code":"blocked"/);
    for (const other of [member, new Visitor(site)]) await act(other, 'edit', { title, text: other.address });
  },
};
