/** A WordPress site with a logged-in administrator, and the requests that the tasks share. */
import assert from 'node:assert/strict';

import type { TestRun } from './support/test-run.js';
import {
  basic,
  type Fields,
  find,
  type Header,
  json,
  type Page,
  type Site,
  Visitor,
} from './support/visitor.js';

export interface Blog {
  readonly run: TestRun;
  readonly site: Site;
  readonly admin: Visitor;
  readonly nonce: string;
  /** Keeps the names of one round of tasks apart from those of the others. */
  readonly name: string;
}

const AJAX = '/wp-admin/admin-ajax.php';

export async function logIn(site: Site, log: string, pwd = 'secret'): Promise<Visitor> {
  const user = new Visitor(site);
  find(
    await user.submit('/wp-login.php', { log, pwd, redirect_to: `${site.origin}/wp-admin/profile.php` }),
    /id="wpadminbar"/,
  );
  return user;
}

export async function openBlog(run: TestRun, site: Site, name: string, given?: Visitor): Promise<Blog> {
  const admin = given ?? (await logIn(site, 'admin'));
  return { run, site, name, admin, nonce: (await admin.visit(`${AJAX}?action=rest-nonce`)).text };
}

/** Like the editors, sends PUT and DELETE as POST. */
export async function api(
  { admin, nonce }: Blog,
  method: string,
  route: string,
  body?: unknown,
): Promise<Page> {
  const headers: Header[] = [['x-wp-nonce', nonce]];
  if (method === 'PUT' || method === 'DELETE') headers.push(['x-http-method-override', method]);
  const target = route.startsWith('/') ? route : `/wp-json/wp/v2/${route}`;
  const page = await admin.send(
    method === 'GET' ? 'GET' : 'POST',
    target,
    headers,
    body === undefined ? undefined : json(body),
  );
  assert.ok(page.status < 300, `${target} got ${page.status}: ${page.text}`);
  return page;
}

export async function applicationPassword(blog: Blog, user: string): Promise<Header> {
  const id = idOf(await api(blog, 'GET', `users?slug=${user}`));
  const created = await api(blog, 'POST', `users/${id}/application-passwords`, { name: blog.name });
  return basic(user, find(created, /"password":"([^"]+)/));
}

export const idOf = (page: Page): string => find(page, /"id":(\d+)/);
export const field = (page: Page, name: string): string =>
  find(page, new RegExp(`name="${name}" value="([^"]*)`));
export const linkOf = (page: Page, key = 'link'): string =>
  find(page, new RegExp(`"${key}":"([^"]+)`)).replaceAll('\\/', '/');
export const read = ({ site }: Blog, target: string): Promise<Page> => new Visitor(site).open(target);
export const publish = (blog: Blog, fields: object = {}): Promise<Page> =>
  api(blog, 'POST', 'posts', { title: 'News', status: 'publish', content: 'First', ...fields });
export const ajax = ({ admin }: Blog, action: string, fields: Fields): Promise<Page> =>
  admin.visit(AJAX, { action, ...fields });
