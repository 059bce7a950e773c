import type { WafEvent } from '../../../../shared/ir/waf-finding.js';

/** For each replica. */
export const MAX_KEPT_FINDINGS = 1_000;
/** In one response of `/trickster/waf`. */
export const MAX_LISTED_FINDINGS = 200;

/** Applies the parameters `id`, `result` and `search` of `/trickster/waf`. */
export function selectFindings(
  events: readonly WafEvent[],
  parameters: URLSearchParams,
): readonly WafEvent[] {
  const result = parameters.get('result') ?? '';
  const words = parameters.get('search')?.toLowerCase().match(/\S+/g)?.flatMap(withoutScheme) ?? [];
  return withId(events, parameters.get('id')?.trim() ?? '').filter(
    (event) => ['', event.result].includes(result) && words.every((word) => textOf(event).includes(word)),
  );
}

/** People copy the ID from the 403 page with its label, or type only its start. */
function withId(events: readonly WafEvent[], text: string): readonly WafEvent[] {
  if (text === '') return events;
  const exact = events.filter(({ id, requestId }) => id === text || requestId === text);
  if (exact.length > 0) return exact;
  const start = text.toLowerCase().replace(/^id[:\s]+/, '');
  return events.filter(
    ({ id, requestId }) => id.toLowerCase().startsWith(start) || requestId?.toLowerCase() === start,
  );
}

/** A finding has no scheme, and neither the port nor the query of a pasted URL need be in it. */
function withoutScheme(word: string): readonly string[] {
  const url = word.includes('://') ? URL.parse(word) : null;
  return url ? [url.hostname, url.pathname.toLowerCase()] : [word];
}

function textOf({ id, requestId, method, host, path, client, route, policy, matches }: WafEvent): string {
  const rules = matches.map(({ rule, message, field = '' }) => `${rule} ${message} ${field}`);
  return [`ID ${id}`, requestId, method, host + path, client, route, policy, ...rules]
    .join(' ')
    .toLowerCase();
}
