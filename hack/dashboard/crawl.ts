/** Follows every link of every view, and fails on a dead one or on content that does not fit. */
import assert from 'node:assert/strict';

import type { Page } from 'playwright-core';

import { sendRequest } from '../../test/support/send-request.js';
import { type Session, shows } from './checks.js';

const WIDTHS = [1280, 390];
const MAX_HEIGHT = 12_000;
const DEAD = /Page not found|does not use this|No certificate in service matches|It does not exist/;
/** The views whose rows arrive after the page has loaded, and one that needs a choice. */
const STARTS = {
  '#/tail': 'tbody a',
  '#/firewall?clients=1': '.findings tbody a',
  '#/detections': 'tbody a',
  '#/advice': '.yaml',
  '#/cache?url=static.localhost/app.js': '.lines',
  '#/': '.problems',
} as const;

/** Describes what reaches past the screen or its card, scrolls sideways, or breaks a name inside a word. */
export const OVERFLOW = `(() => {
  const shown = [...document.querySelectorAll('html, body *')].filter(
    (element) => element.checkVisibility() && !element.closest('.plot, .skip, select, input, textarea'),
  );
  const isTooWide = (element) =>
    element.clientWidth > 0 && element.scrollWidth > element.clientWidth + 1;
  const isWordBroken = (text) => [...text.data.matchAll(/[a-z0-9]{2,}/gi)].some(({ 0: word, index }) => {
    const range = new Range();
    range.setStart(text, index);
    range.setEnd(text, index + word.length);
    return new Set([...range.getClientRects()].map(({ top }) => top)).size > 1;
  });
  const hasBrokenName = (element) =>
    element.matches('td.text, td.text *') && [...element.childNodes].some((node) => node.data && isWordBroken(node));
  return shown
    .filter((element) => isTooWide(element) || hasBrokenName(element))
    .map((element) => element.tagName + '.' + element.className + ' ' + element.scrollWidth + ' px: ' + element.textContent.slice(0, 60));
})()`;

/** A view reports its loads after its first frame, and charts follow their size one frame later. */
const FRAMES = `(async () => { for (let i = 0; i < 4; i++) await new Promise(requestAnimationFrame); })()`;

async function settle(page: Page): Promise<void> {
  await page.evaluate(FRAMES);
  await page.locator('.view[data-freshness=current]').waitFor();
}

async function faultsOf(page: Page): Promise<readonly string[]> {
  const faults = await page.locator('.view .notice.error[role=alert]').allTextContents();
  faults.push(...(DEAD.exec(await page.locator('main').innerText()) ?? []));
  for (const width of WIDTHS) {
    await page.setViewportSize({ width, height: 820 });
    await page.evaluate(FRAMES);
    const overflow = await page.evaluate<string[]>(OVERFLOW);
    const height = await page.evaluate<number>('document.documentElement.scrollHeight');
    if (width === 390 && height > MAX_HEIGHT) overflow.push(`${height} px long`);
    faults.push(...overflow.slice(-3).map((text) => `at ${width} px: ${text}`));
  }
  return faults;
}

export async function checkEveryLink({ page, gateway, check, screenshot }: Session): Promise<void> {
  const size = page.viewportSize() ?? { width: 0, height: 0 };
  await check('no link is dead, and every page fits into 1,280 and 390 px', async () => {
    const observation = await fetch(new URL('../advise', gateway.dashboardUrl));
    const post = { host: 'blog.localhost', path: '/posts/0' };
    for (let batch = 0; batch < 10; batch++)
      await Promise.all(Array.from({ length: 25 }, () => sendRequest(gateway.ports.http, post)));
    await observation.body?.cancel();
    const awaited = new Map(Object.entries(STARTS));
    // A Map's iterator also visits the entries that are added meanwhile.
    const sources = new Map([...awaited.keys()].map((link) => [link, 'the start']));
    const faults: string[] = [];
    for (const [link, source] of sources) {
      await page.goto(gateway.dashboardUrl + link);
      await settle(page);
      await shows(page, awaited.get(link) ?? 'h1');
      await page.evaluate(`for (const each of document.querySelectorAll('details')) each.open = true;
        for (const each of document.querySelectorAll('button.link, .problems > [aria-expanded=false]')) each.click();`);
      faults.push(...(await faultsOf(page)).map((fault) => `${link} (from ${source}): ${fault}`));
      if (awaited.has(link) || link.endsWith('storefront'))
        await screenshot(`phone${link.replaceAll(/\W+/g, '-')}`);
      const links = await page.evaluate<string[]>(
        `[...document.links].map((each) => each.getAttribute('href'))`,
      );
      for (const found of links.filter((each) => !sources.has(each))) {
        if (found.startsWith('#/')) sources.set(found, link);
        else faults.push(`${link}: ${found} leaves the dashboard`);
      }
    }
    assert.equal(faults.join('\n'), '');
    for (const kind of ['routes/HTTPRoute', 'routes/Ingress', 'gateways/', 'backends/', 'policies/', 'tail?'])
      assert.ok(
        [...sources.keys()].some((link) => link.startsWith(`#/${kind}`)),
        `no link leads to ${kind}`,
      );
  });
  await page.setViewportSize(size);
}
