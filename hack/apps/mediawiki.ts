/** MediaWiki with the manifest and the settings of its recipe. */
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';

import { until } from '../../test/support/until.js';
import { Gateway } from './support/gateway.js';
import { fromManual } from './support/manifests.js';
import { installDebian } from './support/packages.js';
import { assertHit, assertPrivate, startPhpSite, Visitor, withEndpoints } from './support/php-site.js';
import type { Application } from './support/test-run.js';
import { checkHitRatio } from './support/visits.js';

const PASSWORD = 'password-of-the-tests';
const PAGE = '/index.php?title=Main_Page';

async function callApi(
  visitor: Visitor,
  type: string,
  form: (token: string) => Record<string, string>,
): Promise<string> {
  const { text } = await visitor.open(`/api.php?action=query&meta=tokens&type=${type}&format=json`);
  const token = /token":"(\w*\+)/.exec(text)?.[1] ?? '';
  return (await visitor.open('/api.php?format=json', form(`${token}\\`))).text;
}

export const mediawiki: Application = {
  name: 'mediawiki',
  async test(run) {
    installDebian('php-cli', 'mediawiki', 'php-sqlite3', 'php-curl');
    const gateway = await Gateway.create(run);
    const [origin, root] = [gateway.url('http'), run.directory.at('data/site')];
    run.directory.write('data/.keep', '');
    await run.exec('cp', ['-r', '/usr/share/mediawiki', root]);
    run.directory.remove('data/site/LocalSettings.php');
    const options = [
      '--dbtype=sqlite',
      `--dbpath=${run.directory.at('data/db')}`,
      `--confpath=${root}`,
      '--scriptpath=',
    ];
    await run.exec('php', [
      `${root}/maintenance/install.php`,
      ...options,
      `--server=${origin}`,
      `--pass=${PASSWORD}`,
      'Wiki',
      'Annabel',
    ]);
    appendFileSync(
      `${root}/LocalSettings.php`,
      `\n$wgUseCdn = true; $wgCdnServers = ['127.0.0.1:${gateway.ports.http}']; $wgInternalServer = '${origin}';
       $wgCacheDirectory = '${run.directory.at('data/cache')}';\n`,
    );
    const { http } = await startPhpSite(run, root);
    const own = { 'wiki.example.com': 'localhost', '10.244.0.0/16': '127.0.0.0/8' };
    const objects = fromManual('guides/mediawiki.md', 'Create the route and the policy', own);
    const startGateway = async (port: number): Promise<string> => {
      await gateway.start({ objects: withEndpoints(objects, { mediawiki: [80, port] }) });
      return origin;
    };
    await checkHitRatio(run, { backendPort: http, pages: [PAGE], startGateway, leastHitRatio: 50 });
    await startGateway(http);

    const user = new Visitor(origin);
    await run.check('anonymous pages are hits', () => assertHit(origin, PAGE));
    await run.check('pages of a logged-in user are not shared', async () => {
      const login = { action: 'login', lgname: 'Annabel', lgpassword: PASSWORD };
      assert.match(await callApi(user, 'login', (lgtoken) => ({ ...login, lgtoken })), /Success/);
      for (const path of [PAGE, '/index.php?title=Special:Preferences'])
        await assertPrivate(origin, user, path, '"wgUserName":"Annabel"');
    });
    await run.check('scripts are hits for a logged-in user', async () => {
      const script = '/load.php?lang=en&modules=startup&only=scripts&raw=1&skin=vector';
      await user.open(script);
      assert.equal((await user.open(script)).isHit, true);
    });
    await run.check("an edit is visible after MediaWiki's purge", async () => {
      await assertHit(origin, PAGE);
      const edit = { action: 'edit', title: 'Main Page', text: 'Edited text' };
      assert.match(await callApi(user, 'csrf', (token) => ({ ...edit, token })), /Success/);
      // MediaWiki purges after it has sent the response. Without a purge, the page stays cached for much longer.
      await until(async () => (await new Visitor(origin).open(PAGE)).text.includes(edit.text), 200, 30_000);
    });
  },
};
