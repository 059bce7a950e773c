/** A production build of Next.js with middleware, behind `proxy --cache`. */
import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { checkPersonalApi, signIn, startCachedProxy, Visitor } from './support/cached-proxy.js';
import { installNpm } from './support/packages.js';
import type { Application } from './support/test-run.js';

/** Next.js prerenders both pages and gives them `s-maxage=31536000`, although the middleware guards one. */
const FILES = {
  'package.json': '{ "private": true }',
  // The bundler reads only below its root, and the packages are outside the application.
  'next.config.js': `module.exports = { turbopack: { root: '/' }, experimental: { cpus: 1 } };`,
  'app/layout.js': 'export default ({ children }) => <html><body>{children}</body></html>;',
  'app/page.js': 'export default () => <h1>Welcome</h1>;',
  'app/members/page.js': 'export default () => <h1>Members only</h1>;',
  'pages/api/login.js': `export default ({ query }, response) =>
    response.setHeader('set-cookie', 'user=' + query.user + '; Path=/').status(204).end();`,
  'pages/api/me.js': `export default ({ cookies: { user } }, response) =>
    user ? response.json({ user }) : response.status(401).end();`,
  // Since version 16, the middleware's file has this name.
  'proxy.js': `import { NextResponse } from 'next/server';
    export default (request) =>
      request.cookies.has('user') ? NextResponse.next() : NextResponse.redirect(new URL('/', request.url));
    export const config = { matcher: '/members' };`,
};

const HIT = /; hit|; collapsed/;

export const nextjs: Application = {
  name: 'nextjs',
  async test(run) {
    const modules = installNpm('next@16.5.3', 'react@19.3.1', 'react-dom@19.3.1');
    for (const [name, text] of Object.entries(FILES)) run.directory.write(name, text);
    symlinkSync(modules, run.directory.at('node_modules'));
    const next = path.join(modules, 'next/dist/bin/next');
    const env = { NEXT_TELEMETRY_DISABLED: '1' };
    await run.exec(process.execPath, [next, 'build'], { env });
    const port = await freePort();
    await run.start(process.execPath, [next, 'start', '-H', '127.0.0.1', '-p', String(port)], { port, env });
    const origin = await startCachedProxy(run, port);

    await checkPersonalApi(run, origin);

    await run.check("a page behind middleware stays closed after a member's visit", async () => {
      const ann = await signIn(origin, 'ann');
      for (const [target, headers] of [
        ['/members', {}],
        ['/members?_rsc', { rsc: '1' }],
      ] as const) {
        const page = await ann.request(target, headers);
        assert.match(page.text, /Members only/);
        assert.match(page.headers.get('cache-control') ?? '', /^s-maxage=/);
        assert.equal((await new Visitor(origin).request(target, headers)).status, 307);
      }
    });

    await run.check('a prerendered page and its scripts are hits, also for members', async () => {
      const ann = await signIn(origin, 'ann');
      const { text } = await new Visitor(origin).request('/');
      assert.match((await ann.request('/')).headers.get('cache-status') ?? '', HIT);
      const [script = ''] = /\/_next\/static\/[^"]+\.js/.exec(text) ?? [];
      assert.equal((await ann.request(script)).status, 200);
      assert.match((await ann.request(script)).headers.get('cache-status') ?? '', HIT);
    });

    await run.check('--cache-with-cookies stores the pages that members request', async () => {
      const ann = await signIn(await startCachedProxy(run, port, '--cache-with-cookies'), 'ann');
      await ann.request('/');
      assert.match((await ann.request('/')).headers.get('cache-status') ?? '', HIT);
    });
  },
};
