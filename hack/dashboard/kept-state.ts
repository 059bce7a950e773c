/** Rows, forms, advice and scroll positions survive links, filters and other users. */
import assert from 'node:assert/strict';

import type { Page } from 'playwright-core';

import { sendRequest } from '../../test/support/send-request.js';
import { until } from '../../test/support/until.js';
import { type Session, shows } from './checks.js';

function setHidden(page: Page, isHidden: boolean): Promise<unknown> {
  return page.evaluate(`Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));`);
}

export async function checkTailRows({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  const send = (path: string): Promise<unknown> =>
    sendRequest(gateway.ports.http, {
      host: 'rows.tenants.localhost',
      path,
      headers: { 'x-request-id': path },
    });
  await check('the tail has the requests that came while its tab was hidden or paused', async () => {
    await open('tail?host=rows.tenants.localhost');
    await page.reload();
    await shows(page, '.tail', 'Waiting for requests');
    await setHidden(page, true);
    await send('/while-hidden');
    await setHidden(page, false);
    await shows(page, 'tbody', '/while-hidden');
    await page.getByRole('button', { name: 'Pause' }).click();
    await send('/missing-while-paused');
    await page.getByRole('button', { name: 'Resume' }).click();
    await shows(page, 'tbody', '/missing-while-paused');
  });
  await check('narrowing the tail keeps the rows that match', async () => {
    await page.getByLabel('Status').fill('4xx');
    await page.getByLabel('Client').fill('127.0.0.0/8');
    await page.keyboard.press('Enter');
    await shows(page, '.tail', 'The history has', '/missing-while-paused');
    assert.equal(await page.locator('tr', { hasText: '/missing-while-paused' }).count(), 1);
    assert.equal(await page.locator('tr', { hasText: '/while-hidden' }).count(), 0);
  });
  await check(
    'after a link and Back, the tail has its rows and filter, and says what is missing',
    async () => {
      await page.getByRole('link', { name: 'default/tenants' }).click();
      await shows(page, '.flow', 'tenants.localhost');
      await page.goBack();
      await shows(page, '.tail', 'are not kept', '/missing-while-paused');
      assert.equal(await page.getByLabel('Status').inputValue(), '4xx');
      await screenshot('tail-gaps');
    },
  );
  await check(
    'a new page finds a failed request by its ID, and says that a successful one is not kept',
    async () => {
      const here = page.url();
      for (const [id, shown] of [
        ['/missing-while-paused', 'ID /missing-while-paused'],
        ['/while-hidden', 'Waiting for requests'],
      ] as const) {
        await open(`tail?id=${id}`);
        await page.reload();
        await shows(page, '.tail', shown, 'are not kept', 'The history has the failed and slow requests');
      }
      await page.goto(here);
    },
  );
  await check('the boxes follow the address after the link in the navigation, and after Back', async () => {
    const status = page.getByLabel('Status');
    await page.getByRole('link', { name: 'Live tail' }).click();
    await until(async () => (await status.inputValue()) === '');
    await page.goBack();
    await until(async () => (await status.inputValue()) === '4xx');
  });
  await check('after a restart of the gateway, the tail says from when it is complete', async () => {
    await shows(page, '.tail .badge', 'connected');
    const note = page.locator('.tail p', { hasText: 'when the gateway started' });
    const before = await note.innerText();
    await gateway.kill();
    await gateway.restart();
    await until(async () => (await note.innerText()) !== before, 100, 30_000);
  });
}

/** Needs the advice of an earlier observation. */
export async function checkKeptAdvice({ page, gateway, check, open }: Session): Promise<void> {
  await check(
    "another user's observation is named, and if it is short, it does not replace the advice",
    async () => {
      await open('advice');
      await shows(page, '.advice', 'name: blog');
      const other = await fetch(new URL('../advise?for=10m&route=default/checkout', gateway.dashboardUrl));
      await shows(page, '[role=status]', 'Another tab or command started this observation');
      assert.ok(await page.getByRole('button', { name: 'Observe for 1m' }).isDisabled());
      await other.body?.cancel();
      await shows(page, '.notice', 'the earlier advice is kept');
      await shows(page, '.advice', 'name: blog');
    },
  );
  await check('every block of YAML in the advice has a Copy button', async () => {
    assert.equal(await page.locator('pre').count(), await page.getByRole('button', { name: 'Copy' }).count());
    await page.getByRole('button', { name: 'Copy' }).first().click();
    await shows(page, 'button', 'Copied');
    assert.equal(
      await page.evaluate('navigator.clipboard.readText()'),
      await page.locator('pre').first().textContent(),
    );
  });
  await check('a route that does not exist is not observed', async () => {
    await page.getByLabel('Only this route').fill('default/absent');
    await page.getByRole('button', { name: 'Observe for 1m' }).click();
    await shows(page, '[role=alert]', 'serves no HTTP route or Ingress named default/absent');
  });
  await check('one route can be observed', async () => {
    await page.getByLabel('Only this route').fill('default/checkout');
    await page.getByRole('button', { name: 'Observe for 1m' }).click();
    await shows(page, '[role=status]', 'Observing traffic');
    await sendRequest(gateway.ports.http, { host: 'api.localhost', path: '/orders' });
    await page.getByRole('button', { name: 'Stop and show advice' }).click();
    await shows(page, 'main', 'Show the earlier advice', 'default/checkout', '1 route with');
    await page.getByRole('link', { name: 'Show the earlier advice' }).click();
    await shows(page, '.advice', 'name: blog');
  });
}

/** Needs a list of several pages. */
export async function checkScrollPositions({ page, check, open }: Session): Promise<void> {
  await check('Next shows a page from its top, and Back returns to the position in the list', async () => {
    await open('routes');
    await page.getByRole('button', { name: 'Next' }).click();
    await shows(page, '.pages', 'Page 2 of');
    assert.ok(Number(await page.evaluate('scrollY')) < 400);
    const link = page.locator('tbody tr').nth(40).getByRole('link');
    await link.scrollIntoViewIfNeeded();
    const position = Number(await page.evaluate('scrollY'));
    assert.ok(position > 800);
    await link.click();
    await shows(page, '.flow', 'Listener');
    assert.equal(await page.evaluate('scrollY'), 0);
    await page.goBack();
    await until(async () => (await page.evaluate('scrollY')) === position, 100);
  });
}
