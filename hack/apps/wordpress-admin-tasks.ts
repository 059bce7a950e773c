/** What administrators do with WordPress's themes, plugins, users, tools and settings. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';

import type { Tasks } from './support/comparison.js';
import type { TestRun } from './support/test-run.js';
import { find, type Page, Visitor } from './support/visitor.js';
import { ajax, api, type Blog, field, idOf, logIn, read } from './wordpress-blog.js';
import { CSS, DESCRIPTION, PASSWORD, TAGLINE } from './wordpress-texts.js';

async function zip(run: TestRun, directory: string): Promise<File> {
  const name = `${directory}.zip`;
  await run.exec('python3', ['-m', 'zipfile', '-c', name, directory]);
  return new File([readFileSync(run.directory.at(name))], name, { type: 'application/zip' });
}

async function activateTheme(admin: Visitor, theme: string): Promise<Page> {
  const link = new RegExp(`href="([^"]+action=activate[^"]+stylesheet=${theme}&[^"]+)`);
  return admin.visit(find(await admin.visit('/wp-admin/themes.php'), link));
}

export const ADMIN_TASKS: Tasks<Blog> = {
  'install, edit, preview, activate and delete a theme': async (blog) => {
    const { run, admin } = blog;
    const theme = `${blog.name}-theme`;
    const header = `/* Theme Name: ${theme} */`;
    run.directory.write(`${theme}/style.css`, header);
    run.directory.write(`${theme}/index.php`, '<?php wp_head(); ?><h1>New look</h1><?php wp_footer();');
    const themezip = await zip(run, theme);
    const installed = await admin.submit('/wp-admin/theme-install.php', { themezip });
    const nonce = field(await admin.visit(`/wp-admin/theme-editor.php?theme=${theme}`), 'nonce');
    const edit = { nonce, theme, file: 'style.css', newcontent: `${header}\n${CSS}` };
    find(await ajax(blog, 'edit-theme-plugin-file', edit), /"success":true/);
    assert.equal((await read(blog, `/wp-content/themes/${theme}/style.css?ver=1.0`)).text, edit.newcontent);

    const customizer = await admin.visit(find(installed, /href="([^"]+customize\.php\?theme=[^"]+)/));
    const uuid = find(customizer, /"uuid":"([\w-]+)/);
    const preview = `/?customize_changeset_uuid=${uuid}&customize_theme=${theme}&customize_messenger_channel=preview-0`;
    find(await admin.visit(preview), /New look/);
    assert.doesNotMatch((await read(blog, preview)).text, /New look/);

    await activateTheme(admin, theme);
    // The tests' purge plugin purges only posts, so this URL must be one that is not cached yet.
    const page = await read(blog, `/?s=${theme}`);
    const themes = await activateTheme(admin, 'twentytwentythree');
    find(page, /New look/);
    const _ajax_nonce = find(themes, /_wpUpdatesSettings = \{"ajax_nonce":"(\w+)/);
    return find(await ajax(blog, 'delete-theme', { _ajax_nonce, slug: theme }), /"success":true/);
  },
  'install, edit, activate and delete a plugin': async (blog) => {
    const { run, admin, name } = blog;
    const [file, code] = [`${name}/main.php`, `<?php /* Plugin Name: ${name} */ defined('ABSPATH') || exit;`];
    run.directory.write(file, code);
    const pluginzip = await zip(run, name);
    const installed = await admin.submit('/wp-admin/plugin-install.php?tab=upload', { pluginzip });
    const nonce = field(await admin.visit(`/wp-admin/plugin-editor.php?plugin=${file}`), 'nonce');
    find(
      await ajax(blog, 'edit-theme-plugin-file', { nonce, file, plugin: file, newcontent: `${code}\n` }),
      /"success":true/,
    );
    find(
      await admin.visit(`/wp-admin/${find(installed, /href="(plugins\.php\?action=activate[^"]+)/)}`),
      /Plugin activated/,
    );
    await api(blog, 'PUT', `plugins/${name}/main`, { status: 'inactive' });
    await api(blog, 'DELETE', `plugins/${name}/main`);
  },
  'add a user, who resets the password, edits the profile and logs out': async ({
    run,
    site,
    admin,
    name,
  }) => {
    find(
      await admin.submit('/wp-admin/user-new.php', {
        user_login: name,
        email: `${name}@example.com`,
        pass1: 'first',
        pass2: 'first',
      }),
      /New user created/,
    );
    const visitor = new Visitor(site);
    await visitor.submit('/wp-login.php?action=lostpassword', { user_login: name });
    const [link = ''] = /http\S+action=rp\S*/.exec(readFileSync(run.directory.at('data/mail'), 'utf8')) ?? [];
    find(await visitor.submit(link, { pass1: PASSWORD, pass2: PASSWORD }), /has been reset/);
    const user = await logIn(site, name, PASSWORD);
    const profile = await user.submit('/wp-admin/profile.php', { description: DESCRIPTION });
    find(profile, /Profile updated/);
    await user.visit(find(profile, /href='([^']+action=logout[^']+)/));
    return (await user.open('/wp-admin/')).status;
  },
  "change a user's role": async (blog) => {
    const { site, admin } = blog;
    const username = `${blog.name}-editor`;
    const id = idOf(
      await api(blog, 'POST', 'users', { username, email: `${username}@example.com`, password: 'secret' }),
    );
    const user = await logIn(site, username);
    assert.equal((await user.open('/wp-admin/edit.php')).status, 403);
    const nonce = field(await admin.visit('/wp-admin/users.php'), '_wpnonce');
    const change = `_wpnonce=${nonce}&action=-1&new_role=editor&changeit=Change&users%5B%5D=${id}`;
    find(await admin.visit(`/wp-admin/users.php?${change}`), /Changed roles/);
    assert.equal((await user.open('/wp-admin/edit.php')).status, 200);
  },
  'export the content, and upload it to an importer': async ({ admin }) => {
    const exported = await admin.visit('/wp-admin/export.php?download=true&content=all');
    find(exported, /<\/rss>/);
    const file = new File([exported.text], 'blog.WordPress.2020-01-01.xml', { type: 'text/xml' });
    const page = await admin.submit('/wp-admin/admin.php?import=wordpress', { import: file });
    assert.equal(find(page, /Received (\w+)/), hash('sha1', exported.text));
  },
  'save the settings and the permalinks': async ({ admin }) => {
    const screens = {
      general: { blogdescription: TAGLINE },
      writing: { default_category: '1' },
      reading: { posts_per_page: '9' },
      discussion: { disallowed_keys: 'casino\r\n[url=' },
      media: { thumbnail_size_w: '160' },
    };
    for (const [screen, fields] of Object.entries(screens))
      find(await admin.submit(`/wp-admin/options-${screen}.php`, fields), /Settings saved/);
    const page = await admin.submit('/wp-admin/options-permalink.php', { selection: '/%postname%/' });
    return find(page, /value="([^"]*%year%[^"]*)/);
  },
};
