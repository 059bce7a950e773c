import type { Browser, Page } from 'playwright-core';

import type { Gateway } from '../../apps/support/gateway.js';
import { PATTERN } from '../call.js';
import { type Client, originOf, type Request } from './client.js';
import { endSession, fetchInPage, startSession, storePattern } from './in-page.js';

interface Tab {
  readonly page: Page;
  readonly protocol: 'h2' | 'h3';
  /** The calls of the current session, by their id. */
  readonly requests: Map<number, Request>;
}

/** A session has a tab with connections of its own. A new tab costs about a second of CPU time, so tabs are reused. */
export function chromiumClient(gateway: Gateway): Client {
  const browsers = new Map<string, Promise<Browser>>();
  const idle = new Set<Tab>();
  let lastId = 0;

  async function newTab(protocol: Tab['protocol']): Promise<Tab> {
    const browser = browsers.get(protocol) ?? gateway.launchChromium(protocol);
    browsers.set(protocol, browser);
    const page = await (await browser).newPage();
    const requests = new Map<number, Request>();
    await page.exposeFunction('onProgress', (id: number) => requests.get(id)?.onProgress());
    return { page, protocol, requests };
  }

  return {
    async open(endpoint) {
      const protocol = endpoint.protocol === 'h3' ? 'h3' : 'h2';
      const tab = [...idle].find((one) => one.protocol === protocol) ?? (await newTab(protocol));
      idle.delete(tab);
      const { page, requests } = tab;
      // Any response of the proxy gives the page its origin, also an error.
      const home = `${originOf(endpoint, 'shop.example.com')}/`;
      if (page.url() !== home) await page.goto(home, { timeout: 0 });
      if (!(await page.evaluate(startSession))) await page.evaluate(storePattern, PATTERN.toString());
      return {
        perform(request) {
          const { call, path, query, token } = request;
          requests.set(++lastId, request);
          return page
            .evaluate(fetchInPage, { id: lastId, call, token, url: `${path}?${query}` })
            .catch((error: unknown) => ({ error: String(error), body: '0:0' }));
        },
        async close() {
          await page.evaluate(endSession);
          requests.clear();
          idle.add(tab);
        },
      };
    },
  };
}
