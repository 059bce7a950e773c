/** WordPress with both manifests of its recipe, and with its firewall. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';

import { freePort } from '../../test/support/free-port.js';
import { Gateway } from './support/gateway.js';
import { fromManual } from './support/manifests.js';
import { installDebian } from './support/packages.js';
import { assertHit, assertPrivate, startPhpSite, Visitor, withEndpoints } from './support/php-site.js';
import type { Application, TestRun } from './support/test-run.js';
import { checkHitRatio } from './support/visits.js';

/** Debian packages no purge plugin. This one sends the request with which Proxy Cache Purge purges a post. */
const PURGE_PLUGIN = `<?php add_action('save_post', fn($id) =>
  wp_remote_request(get_permalink($id), ['method' => 'PURGE', 'headers' => ['X-Purge-Method' => 'default']]));`;

const INSTALL = `<?php define('WP_INSTALLING', true); function wp_new_blog_notification() {}
require 'data/site/wp-load.php'; require ABSPATH . 'wp-admin/includes/upgrade.php';
wp_install('Blog', 'admin', 'admin@example.com', true, '', 'secret');
update_option('permalink_structure', '/%postname%/');
update_option('rewrite_rules', '');
wp_insert_post(['post_title' => 'Locked', 'post_content' => 'members only', 'post_password' => 'open', 'post_status' => 'publish']);
wp_insert_post(['import_id' => 90, 'post_title' => 'Plan', 'post_content' => 'not announced', 'post_author' => 1]);
update_option('page_on_front', 2); update_option('show_on_front', 'page');`;

async function install(run: TestRun, origin: string): Promise<void> {
  installDebian('php-cli', 'wordpress', 'wordpress-theme-twentytwentythree', 'php-mysql', 'mariadb-server');
  const [port, data] = [await freePort(), `--datadir=${run.directory.at('db')}`];
  await run.exec('mariadb-install-db', ['--no-defaults', data, '--user=root', '--innodb-log-file-size=4M']);
  const options = [`--port=${port}`, '--bind-address=127.0.0.1', `--socket=${run.directory.at('db.sock')}`];
  await run.start(
    '/usr/sbin/mariadbd',
    ['--no-defaults', data, '--user=root', '--skip-grant-tables', ...options],
    { port },
  );
  run.directory.write('data/.keep', '');
  await run.exec('cp', ['-rL', '/usr/share/wordpress', 'data/site']);
  run.directory.write('data/site/.user.ini', 'upload_max_filesize = 32M\npost_max_size = 32M\n');
  run.directory.write('data/site/wp-content/uploads/.keep', '');
  const constants = {
    DB_NAME: 'test',
    DB_USER: 'root',
    DB_PASSWORD: '',
    DB_HOST: `127.0.0.1:${port}`,
    WP_HOME: origin,
    WP_SITEURL: origin,
    WP_DEFAULT_THEME: 'twentytwentythree',
    DISABLE_WP_CRON: true,
    WP_HTTP_BLOCK_EXTERNAL: true,
  };
  const defines = Object.entries(constants).map(
    ([name, value]) => `define('${name}', ${JSON.stringify(value)});`,
  );
  run.directory.write(
    'data/site/wp-config.php',
    `<?php ${defines.join('\n')} $table_prefix = 'wp_'; require ABSPATH . 'wp-settings.php';`,
  );
  await run.exec('php', ['-d', 'sendmail_path=/bin/true', run.directory.write('install.php', INSTALL)]);
  await run.exec('chown', ['-R', 'www-data', 'data/site/wp-content/uploads']);
  run.directory.write('data/site/wp-content/mu-plugins/purge.php', PURGE_PLUGIN);
  run.directory.write(
    'data/site/wp-content/mu-plugins/mail.php',
    `<?php add_filter('pre_wp_mail', '__return_true'); add_filter('wp_is_comment_flood', '__return_false', 99);`,
  );
}

async function checkSite(run: TestRun, origin: string, variant: string): Promise<void> {
  const check = (title: string, test: () => unknown): Promise<void> =>
    run.check(`${variant}: ${title}`, test);
  const admin = new Visitor(origin);
  await check('a newsletter link does not redirect or mark the front page', async () => {
    assert.equal((await new Visitor(origin).open('/?utm_campaign=winter+sale&gclid=CLICK')).status, 200);
    assert.doesNotMatch((await assertHit(origin, '/')).text, /CLICK/);
  });
  await check('permalinks, the API and static files are hits', async () => {
    for (const path of ['/hello-world/', '/wp-json/wp/v2/posts', '/wp-includes/css/dashicons.min.css'])
      await assertHit(origin, path);
  });
  await check('pages of a logged-in user and drafts are not shared', async () => {
    await admin.open('/wp-login.php');
    await admin.open('/wp-login.php', { log: 'admin', pwd: 'secret' });
    await assertPrivate(origin, admin, '/?s=hello', 'id="wpadminbar"');
    await assertPrivate(origin, admin, '/wp-admin/profile.php', 'admin@example.com');
    await assertPrivate(origin, admin, '/?p=90', 'not announced');
  });
  await check('a protected post is not shared', async () => {
    const reader = new Visitor(origin);
    await reader.open('/wp-login.php?action=postpass', { post_password: 'open' });
    await assertPrivate(origin, reader, '/locked/', 'members only');
  });
  await check("a commenter's address is not shared", async () => {
    const ann = new Visitor(origin);
    const comment = { comment_post_ID: '1', author: 'Ann', email: 'ann@example.com', comment: variant };
    await ann.open('/wp-comments-post.php', { ...comment, 'wp-comment-cookies-consent': 'yes' });
    await assertPrivate(origin, ann, '/hello-world/?comments', 'ann@example.com');
  });
  await check('an edit is visible after the purge', async () => {
    await assertHit(origin, '/hello-world/');
    const nonce = (await admin.open('/wp-admin/admin-ajax.php?action=rest-nonce')).text;
    const content = `Edited ${variant}`;
    assert.equal((await admin.open(`/wp-json/wp/v2/posts/1?_wpnonce=${nonce}`, { content })).status, 200);
    assert.ok((await assertHit(origin, '/hello-world/')).text.includes(content));
  });
}

/** What the block editor saves for a paragraph, a link and a code sample. */
const POST_CONTENT = `<!-- wp:paragraph --><p>It's <a href="https://example.com/?a=1&amp;b=2">here</a>.</p><!-- /wp:paragraph -->
<!-- wp:html --><script>console.log(1)</script><!-- /wp:html -->
<!-- wp:code --><pre><code>select name from users where id = 1; cat /etc/hosts</code></pre><!-- /wp:code -->`;

/** Runs in the page. The editor's own code turns these actions into requests. */
const EDIT_AND_SAVE = `(async () => {
  const [editor, state] = [wp.data.dispatch('core/editor'), wp.data.select('core/editor')];
  editor.editPost({ title: 'Select <b>all</b>' });
  editor.resetEditorBlocks(wp.blocks.parse(${JSON.stringify(POST_CONTENT)}));
  await editor.autosave();
  await editor.savePost();
  return state.didPostSaveRequestSucceed() && !state.isEditedPostDirty();
})()`;

async function checkFirewall(run: TestRun, gateway: Gateway): Promise<void> {
  const origin = gateway.url('http');
  const page = await (await gateway.launchChromium()).newPage();
  page.setDefaultTimeout(60_000);
  const refused: string[] = [];
  page.on('response', (response) => {
    if ('x-trickster-waf-id' in response.headers()) refused.push(response.url());
  });
  const check = (title: string, test: () => Promise<void>): Promise<void> =>
    run.check(`firewall: ${title}`, async () => {
      // A refusal explains any other failure.
      await test().finally(() => {
        assert.deepEqual(refused.splice(0), [], 'the firewall refused requests');
      });
    });
  await check('attacks in a search and in a comment are blocked', async () => {
    assert.equal((await new Visitor(origin).open('/?s=%3Cscript%3Ealert(1)%3C/script%3E')).status, 403);
    const comment = { comment_post_ID: "1' or '1'='1", comment: 'hello' };
    assert.equal((await new Visitor(origin).open('/wp-comments-post.php', comment)).status, 403);
  });
  await check('the administrator logs in with a browser and saves the settings', async () => {
    await page.goto(
      `${origin}/wp-login.php?redirect_to=${encodeURIComponent(`${origin}/wp-admin/edit.php`)}`,
    );
    // The page moves the focus after it has loaded, which would disturb typing.
    await page.evaluate("user_login.value = 'admin'; user_pass.value = 'secret'");
    await page.locator('#wp-submit').click();
    await page.waitForURL('**/wp-admin/edit.php');
    await page.goto(`${origin}/wp-admin/options-general.php`);
    await page.locator('#submit').click();
    await page.getByText('Settings saved').waitFor();
  });
  await check('the block editor saves a post with HTML and code, and the purge arrives', async () => {
    await assertHit(origin, '/hello-world/');
    await page.goto(`${origin}/wp-admin/post.php?post=1&action=edit`);
    await page.waitForFunction("window.wp?.data?.select('core/editor').getCurrentPostId() === 1");
    assert.equal(await page.evaluate(EDIT_AND_SAVE), true);
    assert.ok((await assertHit(origin, '/hello-world/')).text.includes('console.log(1)'));
  });
  await check('media uploads arrive whole, also above the inspected size', async () => {
    await page.goto(`${origin}/wp-admin/media-new.php`);
    for (const lines of [10_000, 1_400_000]) {
      const [name, text] = [`notes-${lines}.txt`, 'some words\n'.repeat(lines)];
      const uploaded = page.waitForResponse('**/async-upload.php');
      await page.locator('.moxie-shim input').setInputFiles(run.directory.write(name, text));
      assert.equal((await uploaded).status(), 200);
      await page
        .locator('.media-item', { hasText: `notes-${lines}` })
        .locator('a.edit-attachment')
        .waitFor();
      const [file = ''] = globSync(run.directory.at(`data/site/wp-content/uploads/**/${name}`));
      assert.ok(readFileSync(file, 'utf8') === text, name);
    }
  });
}

export const wordpress: Application = {
  name: 'wordpress',
  async test(run) {
    const gateway = await Gateway.create(run);
    const [origin, root] = [gateway.url('http'), run.directory.at('data/site')];
    await install(run, origin);
    const { http, fastCgi } = await startPhpSite(run, root);
    const own = { 'blog.example.com': 'localhost', '10.244.0.0/16': '127.0.0.0/8' };
    const variants = {
      'Over HTTP': withEndpoints(fromManual('guides/wordpress.md', 'Over HTTP', own), {
        wordpress: [80, http],
      }),
      'Over FastCGI': withEndpoints(
        fromManual('guides/wordpress.md', 'Over FastCGI', { ...own, '/var/www/html': root }),
        {
          'wordpress-php': [9000, fastCgi],
          'wordpress-permalinks': [9000, fastCgi],
          'wordpress-files': [80, http],
        },
      ),
    };
    await checkHitRatio(run, {
      backendPort: http,
      pages: ['/', '/hello-world/'],
      startGateway: async (port) => {
        await gateway.start({ objects: withEndpoints(variants['Over HTTP'], { wordpress: [80, port] }) });
        return origin;
      },
      leastHitRatio: 80,
    });
    for (const [variant, objects] of Object.entries(variants)) {
      await gateway.start({ objects });
      await checkSite(run, origin, variant);
    }
    installDebian('libmodsecurity3', 'modsecurity-crs');
    await gateway.start({
      objects: [...variants['Over HTTP'], ...fromManual('guides/wordpress.md', 'Block attacks')],
    });
    await checkFirewall(run, gateway);
  },
};
