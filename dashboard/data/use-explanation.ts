/** Asks the gateway what it does with a URL that was typed into a search field. */
import { explainPath, isUrl } from '../../src/operations/management/api/explain.js';
import type { Explanation } from '../../src/operations/management/api/routes.js';
import { requestJson } from './request.js';
import { type Polled, usePolling } from './use-polling.js';

/** The gateway compiles its routing tables for each explanation, so none is requested while the user types. */
const TYPING_PAUSE_MS = 300;

/** The URL that the text stands for. A scheme is assumed if there is none. */
export function pastedUrl(text: string): URL | undefined {
  if (/\s/.test(text) || !isUrl(text)) return undefined;
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  return url?.host ? url : undefined;
}

/** Without a URL, there is no data. A new `version` asks again. */
export function useExplanation(url: string | undefined, version?: string): Polled<Explanation | undefined> {
  return usePolling<Explanation | undefined>(
    async (signal) => {
      if (url === undefined) return undefined;
      const query = explainPath({ method: 'GET', url, headers: [] });
      if ('mistake' in query) return { problem: query.mistake };
      await new Promise((resolve) => setTimeout(resolve, TYPING_PAUSE_MS));
      return requestJson<Explanation>(query.path, signal);
    },
    url ?? '',
    undefined,
    version,
  );
}
