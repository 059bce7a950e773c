/** `make check-sso`: signs in, refreshes and signs out in Chromium, at a gateway with a real OpenID provider. */
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';

import { chromium } from 'playwright-core';

import { OidcFixture } from '../../test/support/access/oidc-fixture.js';
import { Checklist } from '../testing/checklist.js';

const list = new Checklist();
const fixture = new OidcFixture();
fixture.application('app', { clientID: 'short', forwardAccessToken: true });
await fixture.start();
const browser = await chromium.launch({
  executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
  args: [
    `--host-resolver-rules=MAP *.test 127.0.0.1:${fixture.replicas[0].httpPort}, MAP * ~NOTFOUND`,
    '--no-proxy-server',
  ],
});
try {
  const page = await browser.newPage();
  const fetchAll = (count: number): Promise<readonly number[]> =>
    page.evaluate(
      (length) =>
        Promise.all(Array.from({ length }, async (_, index) => (await fetch(`/data/${index}`)).status)),
      count,
    );

  await list.check('a login with 200 groups returns to the original URL', async () => {
    await page.goto('http://app.test/orders?page=2');
    await page.fill('input[name=login]', 'ann');
    await page.click('button');
    await page.waitForURL('http://app.test/orders?page=2');
    assert.match(await page.innerText('body'), /"x-user":"ann"/);
    assert.equal(await page.evaluate('document.cookie'), '');
  });
  await list.check('parallel requests refresh the session without losing it', async () => {
    await setTimeout(1_100);
    assert.deepEqual(new Set(await fetchAll(12)), new Set([200]));
    assert.ok(fixture.counts.refreshes > 0);
    assert.equal(fixture.counts.rejections, 0);
  });
  await list.check('logout ends the sessions at the gateway and the provider', async () => {
    await page.goto('http://app.test/oauth2/logout');
    await page.click('button');
    await page.getByText('Signed out').waitFor();
    await page.goto('http://app.test/');
    await page.waitForSelector('input[name=login]');
  });
} finally {
  await Promise.all([browser.close(), fixture.stop()]);
}
list.finish();
