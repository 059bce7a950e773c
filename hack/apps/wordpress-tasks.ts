/** What readers and authors do with WordPress. The texts are model-written. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import { until } from '../../test/support/until.js';
import type { Tasks } from './support/comparison.js';
import { find, type Header, json, PIXEL, Visitor } from './support/visitor.js';
import {
  ajax,
  api,
  applicationPassword,
  type Blog,
  field,
  idOf,
  linkOf,
  publish,
  read,
} from './wordpress-blog.js';
import {
  ALTERNATIVE_TEXT,
  COMMENTS,
  CONTENT,
  CSS,
  DESCRIPTION,
  PARAGRAPH,
  PASSWORD,
  TAGLINE,
  xmlRpcPost,
} from './wordpress-texts.js';

async function statusesOf(visitor: Visitor, targets: readonly string[]): Promise<readonly string[]> {
  const statuses = [];
  for (const target of targets) statuses.push(`${target} ${(await visitor.open(target)).status}`);
  return statuses;
}

export const CONTENT_TASKS: Tasks<Blog> = {
  'read pages, archives, feeds and search results': ({ site }) =>
    statusesOf(
      new Visitor(site),
      `/ /?p=1 /hello-world /hello-world/embed/ /index.php/hello-world/ /category/uncategorized/ /author/admin/ /feed/
      /comments/feed/ /?s=what's+new%3F /missing/ /robots.txt /favicon.ico /wp-sitemap.xml /wp-sitemap.xsl /wp-json/
      /wp-json/oembed/1.0/embed?url=${site.origin}/hello-world/ /xmlrpc.php?rsd /wp-includes/wlwmanifest.xml
      /wp-includes/js/tinymce/wp-tinymce.php /wp-admin /wp-admin/ /login /wp-content/uploads/`.split(/\s+/),
    ),
  'search and preview a draft after a login': async ({ admin }) => [
    find(await admin.visit('/?s=hello'), /id="wpadminbar"/),
    find(await admin.visit('/?p=90'), /not announced/),
  ],
  'comment, and be remembered': async ({ site, name }) => {
    const [reader, email] = [new Visitor(site), `ann-${name}@example.com`];
    const comment = { comment_post_ID: '1', author: 'Ann', email, comment: name };
    await reader.open('/wp-comments-post.php', { ...comment, 'wp-comment-cookies-consent': 'yes' });
    find(await reader.visit('/hello-world/?comments'), new RegExp(email));
  },
  'open every screen of the menu': async ({ admin }) => {
    const menu = find(await admin.visit('/wp-admin/'), /id="adminmenu"([^]*?)id="collapse-menu"/);
    const links = new Set(
      Array.from(menu.matchAll(/href='([^']+)/g), ([, link = '']) => `/wp-admin/${link}`),
    );
    // Its status depends on whether an earlier round has saved a menu.
    links.delete('/wp-admin/nav-menus.php');
    assert.ok(links.size > 25);
    return statusesOf(admin, [...links]);
  },
  'publish, edit and delete a post': async (blog) => {
    const post = await publish(blog);
    find(await read(blog, linkOf(post)), /First/);
    for (const route of [`posts/${idOf(post)}/autosaves`, `posts/${idOf(post)}`])
      await api(blog, 'POST', route, {
        title: 'Using <script>',
        content: CONTENT,
        excerpt: CONTENT,
        meta: { footnotes: CONTENT },
      });
    find(await read(blog, linkOf(post)), /console\.log\(1\)/);
    await api(blog, 'DELETE', `posts/${idOf(post)}`);
    assert.doesNotMatch((await read(blog, linkOf(post))).text, /console\.log\(1\)/);
  },
  'use the classic editor, custom fields and quick edit': async (blog) => {
    const id = idOf(await publish(blog));
    const saved = await blog.admin.submit(`/wp-admin/post.php?post=${id}&action=edit&classic`, {
      content: CONTENT,
      excerpt: CONTENT,
      post_title: 'About /etc/hosts',
    });
    find(saved, /Post updated/);
    const draft = {
      post_id: id,
      post_type: 'post',
      _wpnonce: field(saved, '_wpnonce'),
      post_title: 'About /etc/hosts',
      content: CONTENT,
      excerpt: '<a href="https://example.com/" style="color:red">More</a>',
    };
    const autosave = Object.fromEntries(
      Object.entries(draft).map(([key, value]) => [`data[wp_autosave][${key}]`, value]),
    );
    const _nonce = find(saved, /heartbeatSettings = \{[^}]*"nonce":"(\w+)/);
    find(await ajax(blog, 'heartbeat', { _nonce, ...autosave }), /"wp_autosave":\{"success":true/);
    const nonce = '_ajax_nonce-add-meta';
    find(
      await ajax(blog, 'add-meta', {
        [nonce]: field(saved, nonce),
        post_id: id,
        metakeyinput: 'embed',
        metavalue: DESCRIPTION,
      }),
      /<meta id/,
    );
    const _inline_edit = field(await blog.admin.visit('/wp-admin/edit.php'), '_inline_edit');
    const edit = { _inline_edit, post_ID: id, post_type: 'post', screen: 'edit-post', post_view: 'list' };
    return find(
      await ajax(blog, 'inline-save', { ...edit, post_title: "Tips & tricks: what's new?" }),
      /tricks: what/,
    );
  },
  'write a quick draft': async ({ admin }) =>
    find(await admin.submit('/wp-admin/', { post_title: TAGLINE, content: TAGLINE }), /tricks; find more/),
  'schedule a post': async (blog) => {
    const slug = `announcement-${blog.name}`;
    await publish(blog, { slug, status: 'future', date: '2099-01-01T09:00:00', content: 'On time' });
    assert.equal((await read(blog, `/${slug}/`)).status, 404);
    // WordPress responds to this request before it runs the jobs.
    await new Visitor(blog.site).visit('/wp-cron.php', {});
    await until(async () => (await read(blog, `/${slug}/`)).text.includes('On time'), 500, 60_000);
  },
  'compare and restore a revision': async (blog) => {
    const post = await publish(blog);
    const route = `posts/${idOf(post)}`;
    await api(blog, 'PUT', route, { content: CONTENT });
    const revision = idOf(await api(blog, 'GET', `${route}/revisions?_fields=id`));
    await api(blog, 'PUT', route, { content: 'A mistake' });
    find(await read(blog, linkOf(post)), /A mistake/);
    const page = await blog.admin.visit(`/wp-admin/revision.php?revision=${revision}`);
    find(
      await ajax(blog, 'get-revision-diffs', { post_id: idOf(post), 'compare[]': `0:${revision}` }),
      /"success":true/,
    );
    const restore = find(page, new RegExp(`revision\\.php\\?revision=${revision}&action=restore[^"]+`));
    find(await blog.admin.visit(`/wp-admin/${restore}`), /Post restored to revision/);
    return find(await read(blog, linkOf(post)), /console\.log\(1\)/);
  },
  'protect a post with a password': async (blog) => {
    const link = linkOf(await publish(blog, { password: PASSWORD, content: 'Unlocked' }));
    const reader = new Visitor(blog.site);
    await reader.submit(link, { post_password: PASSWORD });
    find(await reader.visit(link), /Unlocked/);
    assert.doesNotMatch((await read(blog, link)).text, /Unlocked/);
  },
  'add a category': async (blog) => {
    const nonce = '_wpnonce_add-tag';
    const page = await blog.admin.visit('/wp-admin/edit-tags.php?taxonomy=category');
    const category = {
      taxonomy: 'category',
      screen: 'edit-category',
      'tag-name': blog.name,
      description: DESCRIPTION,
    };
    find(await ajax(blog, 'add-tag', { [nonce]: field(page, nonce), ...category }), /<term_id>/);
    return (await read(blog, `/category/${blog.name}/`)).status;
  },
  'add a tag to a post': async (blog) => {
    const name = `Pat's tips & tricks (${blog.name})`;
    await api(blog, 'GET', `tags?search=${encodeURIComponent(name)}`);
    const tag = await api(blog, 'POST', 'tags', { name });
    await publish(blog, { title: 'Tagged', tags: [Number(idOf(tag))] });
    return find(await read(blog, linkOf(tag)), /Tagged/);
  },
  'upload, describe and delete an image': async (blog) => {
    const _wpnonce = field(await blog.admin.visit('/wp-admin/media-new.php'), '_wpnonce');
    const file = new File([PIXEL], `${blog.name}'s photo; (1).PNG`);
    const image = await blog.admin.visit('/wp-admin/async-upload.php', {
      action: 'upload-attachment',
      _wpnonce,
      'async-upload': file,
    });
    const { headers } = await new Visitor(blog.site).visit(linkOf(image, 'url'));
    const change = {
      id: idOf(image),
      nonce: find(image, /"update":"(\w+)/),
      'changes[description]': DESCRIPTION,
      'changes[alt]': ALTERNATIVE_TEXT,
    };
    find(await ajax(blog, 'save-attachment', change), /"success":true/);
    await api(blog, 'PUT', `media/${idOf(image)}`, { alt_text: ALTERNATIVE_TEXT });
    const screen = `/wp-admin/post.php?post=${idOf(image)}&action=edit&classic`;
    find(
      await blog.admin.submit(screen, { _wp_attachment_image_alt: ALTERNATIVE_TEXT }),
      /Media file updated/,
    );
    find(await api(blog, 'DELETE', `media/${idOf(image)}?force=true`), /"deleted":true/);
    const form = new FormData();
    form.append('file', new File(['Some words'], 'notes; final.txt'));
    idOf(await blog.admin.send('POST', '/wp-json/wp/v2/media', [['x-wp-nonce', blog.nonce]], form));
    return headers['content-type'];
  },
  'download a file of each type that WordPress allows': async (blog) => {
    const extensions = readFileSync(blog.run.directory.at('extensions'), 'utf8').split('|');
    assert.ok(extensions.length > 100);
    const missing = [];
    for (const name of [
      ...extensions.map((one) => `file.${one}`),
      'book.epub',
      'IMG.JPG',
      '写真.png',
      'my.photo.jpg',
    ]) {
      blog.run.directory.write(`data/site/wp-content/uploads/2020/01/${name}`, name);
      if ((await read(blog, `/wp-content/uploads/2020/01/${name}`)).text !== name) missing.push(name);
    }
    assert.equal(missing.join(), '');
  },
  'read security.txt': async (blog) => {
    blog.run.directory.write('data/site/.well-known/security.txt', 'Contact');
    return find(await read(blog, '/.well-known/security.txt'), /^Contact$/);
  },
  'comment right after another reader, moderate and reply': async (blog) => {
    const post = await publish(blog);
    for (const [index, comment] of COMMENTS.entries()) {
      const reader = new Visitor(blog.site);
      const author = {
        author: "Pat O'Neil",
        email: `${blog.name}${index}@example.com`,
        url: 'https://example.com/',
      };
      find(await reader.submit(linkOf(post), { comment, ...author }), /awaiting moderation/);
      const held = await api(blog, 'GET', `comments?post=${idOf(post)}&status=hold&context=edit`);
      assert.equal(find(held, /"author_ip":"([^"]+)/), reader.address);
      await api(blog, 'PUT', `comments/${idOf(held)}`, { status: index === 0 ? 'approved' : 'spam' });
    }
    const nonce = '_ajax_nonce-replyto-comment';
    const page = await blog.admin.visit('/wp-admin/edit-comments.php');
    await ajax(blog, 'replyto-comment', {
      [nonce]: field(page, nonce),
      comment_post_ID: idOf(post),
      content: DESCRIPTION,
    });
    return find(await read(blog, linkOf(post)), /2 responses/);
  },
  'save pages, patterns, templates, menus, widgets and styles': async (blog) => {
    const styles = find(await api(blog, 'GET', 'themes?status=active'), /global-styles\\\/(\d+)/);
    const variations = JSON.parse(
      (await api(blog, 'GET', 'global-styles/themes/twentytwentythree/variations')).text,
    ) as object[];
    const widget = {
      id_base: 'block',
      sidebar: 'wp_inactive_widgets',
      instance: { raw: { content: PARAGRAPH } },
    };
    const urlOf = (route: string): string => `/wp-json${route}?_locale=user`;
    for (const route of ['pages', 'blocks', 'navigation', 'templates/twentytwentythree//blank'])
      await api(blog, 'POST', urlOf(`/wp/v2/${route}`), { content: CONTENT });
    for (const style of [...variations, { styles: { css: CSS }, settings: {} }])
      await api(blog, 'PUT', urlOf(`/wp/v2/global-styles/${styles}`), style);
    find(
      await api(blog, 'POST', urlOf('/batch/v1'), { requests: [{ path: '/wp/v2/widgets', body: widget }] }),
      /"status":201/,
    );
    await api(blog, 'POST', urlOf('/wp/v2/widget-types/custom_html/render'), { instance: widget.instance });
    await api(blog, 'POST', 'blocks?_fields=id,link', { content: PARAGRAPH });
    const absent = await blog.admin.send(
      'POST',
      urlOf('/wp/v2/templates/theme-1.2//home'),
      [['x-wp-nonce', blog.nonce]],
      json({ content: PARAGRAPH }),
    );
    return [variations.length, absent.status];
  },
  'change the tagline in the Site Editor': async (blog) =>
    find(await api(blog, 'PUT', 'settings?_locale=user', { description: TAGLINE }), /tricks; find more/),
  'open files, preview blocks and search in the editors': async ({ admin, nonce }) => {
    const style =
      'attributes[style][color][text]=var(--wp--preset--color--base)&attributes[style][spacing][padding][top]=var:preset|spacing|40';
    for (const route of [`block-renderer/core/archives?context=edit&${style}`, "search?search=what's+new"])
      await admin.visit(`/wp-json/wp/v2/${route}&_wpnonce=${nonce}`);
    return statusesOf(admin, [
      '/wp-admin/site-editor.php?postType=wp_template&postId=twentytwentythree//home',
      '/wp-admin/plugin-editor.php?file=akismet/class.akismet.php&plugin=akismet/akismet.php',
      '/wp-admin/theme-editor.php?file=theme.json&theme=twentytwentythree',
      '/wp-admin/edit-comments.php?s=192.0.2.1',
    ]);
  },
  'preview and publish CSS in the customizer': async (blog) => {
    const page = await blog.admin.visit('/wp-admin/customize.php');
    const [setting, value] = ['custom_css[twentytwentythree]', `${CSS} .${blog.name} {}`];
    const state = {
      wp_customize: 'on',
      customize_theme: 'twentytwentythree',
      customize_changeset_uuid: find(page, /"uuid":"([\w-]+)/),
      customized: JSON.stringify({ [setting]: value }),
    };
    assert.ok(
      (await blog.admin.visit('/', { ...state, nonce: find(page, /"preview":"(\w{10})"/) })).text.includes(
        value,
      ),
    );
    const save = {
      nonce: find(page, /"save":"(\w{10})"/),
      customize_changeset_status: 'publish',
      customize_changeset_data: JSON.stringify({ [setting]: { value } }),
    };
    return find(await ajax(blog, 'customize_save', { ...state, ...save }), /"success":true/);
  },
  'save a classic menu and widget': async (blog) => {
    const menus = idOf(await api(blog, 'POST', 'menus', { name: blog.name }));
    await api(blog, 'POST', 'menu-items', {
      menus,
      title: 'Tips & tricks',
      url: 'https://example.com/?a=1&b=2',
    });
    find(
      await blog.admin.submit(`/wp-admin/nav-menus.php?menu=${menus}`, { 'menu-name': blog.name }),
      /has been updated/,
    );
    const savewidgets = field(await blog.admin.visit('/wp-admin/widgets.php?classic'), '_wpnonce_widgets');
    const widget = {
      id_base: 'custom_html',
      'widget-id': 'custom_html-2',
      multi_number: '2',
      add_new: 'multi',
      sidebar: 'wp_inactive_widgets',
    };
    return (
      await ajax(blog, 'save-widget', {
        savewidgets,
        ...widget,
        'widget-custom_html[2][content]': DESCRIPTION,
      })
    ).text;
  },
  'publish from another program': async (blog) => {
    const [client, login] = [new Visitor(blog.site), await applicationPassword(blog, 'admin')];
    const file: Header = ['content-disposition', 'attachment; filename="photo.png"'];
    idOf(
      await client.send(
        'POST',
        '/wp-json/wp/v2/media',
        [login, file],
        new Blob([PIXEL], { type: 'image/png' }),
      ),
    );
    const id = idOf(
      await client.send('POST', '/wp-json/wp/v2/posts', [login], new URLSearchParams({ content: CONTENT })),
    );
    idOf(
      await client.send(
        'PATCH',
        `/wp-json/wp/v2/posts/${id}`,
        [login],
        new URLSearchParams({ title: 'Later' }),
      ),
    );
    idOf(await client.send('DELETE', `/wp-json/wp/v2/posts/${id}`, [login]));
    find(await client.send('POST', '/xmlrpc.php', [], xmlRpcPost(PARAGRAPH)), /<string>\d+</);
  },
};
