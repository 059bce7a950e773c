import type { Browser, Page } from 'playwright-core';

import type { Gateway } from '../../apps/support/gateway.js';
import { type Call, type Outcome, PATTERN } from '../call.js';
import { type Client, originOf, type Request } from './client.js';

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

interface PageGlobals {
  pattern: Blob;
  session: AbortController;
  onProgress(id: number): Promise<void>;
}

/** Returns whether the page has the pattern already. */
function startSession(): boolean {
  (globalThis as unknown as PageGlobals).session = new AbortController();
  return 'pattern' in globalThis;
}

function endSession(): void {
  (globalThis as unknown as PageGlobals).session.abort();
}

function storePattern(text: string): void {
  (globalThis as unknown as PageGlobals).pattern = new Blob([text]);
}

/** Runs in the page, so it can use nothing else of this file. */
async function fetchInPage(task: { id: number; call: Call; token: string; url: string }): Promise<Outcome> {
  const { id, call, token, url } = task;
  const page = globalThis as unknown as PageGlobals;
  const table = new Int32Array(256).map((_, byte) => {
    let value = byte;
    for (let bit = 0; bit < 8; bit++) value = value & 1 ? 0xedb88320 ^ (value >>> 1) : value >>> 1;
    return value;
  });
  let [bytes, crc] = [0, -1];
  const read = async (body: AsyncIterable<Uint8Array>): Promise<void> => {
    for await (const chunk of body) {
      const pauseMs = call.readGapMs + (bytes === 0 ? call.readPauseMs : 0);
      if (bytes === 0 || call.watch) void page.onProgress(id).catch(() => undefined);
      bytes += chunk.length;
      crc = chunk.reduce((sum, byte) => (table[(sum ^ byte) & 255] ?? 0) ^ (sum >>> 8), crc);
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
      if (call.cancelAfter > 0 && bytes >= call.cancelAfter) return;
    }
  };
  const repeats = (): Blob[] =>
    Array.from({ length: call.upload / page.pattern.size + 1 }, () => page.pattern);
  const deadline = call.deadlineMs > 0 ? [AbortSignal.timeout(call.deadlineMs)] : [];
  try {
    const { status, headers, body } = await fetch(url, {
      headers: { 'x-token': token },
      ...(call.upload > 0 ? { method: 'POST', body: new Blob(repeats()).slice(0, call.upload) } : {}),
      signal: AbortSignal.any([page.session.signal, ...deadline]),
    });
    if (body) await read(body);
    const [note, received] = [headers.get('x-note') ?? '', headers.get('x-received') ?? ''];
    return { status: String(status), note, received, body: `${bytes}:${~crc >>> 0}` };
  } catch (error) {
    return { error: String(error), body: `${bytes}:${~crc >>> 0}` };
  }
}
