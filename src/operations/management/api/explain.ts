/** How the command and the dashboard ask `/trickster/explain`, and print its answer. */
import type { Explanation, OwnResponse } from './routes.js';

/** A request as the user has typed it. */
export interface ExplainInput {
  readonly method: string;
  readonly url: string;
  /** `Name: value` */
  readonly headers: readonly string[];
  readonly client?: string | undefined;
}

export interface Mistake {
  readonly mistake: string;
}

/** Without a scheme, the host must have a dot or a port, or be `localhost`. Other text is more likely a name or a typo. */
export function isUrl(text: string): boolean {
  return /^(?:[^/]*(?::\/\/|[.:][^/])|localhost(?![^/?#]))/i.test(text);
}

/** The management port reads request heads of 16 KiB, which also hold a token or a browser's headers. */
const MAX_QUERY_BYTES = 12 * 1024;

/** The path is relative to `/trickster/`. */
export function explainPath({
  method,
  url,
  headers,
  client,
}: ExplainInput): { readonly path: string } | Mistake {
  const query = new URLSearchParams({ method, url, ...(client !== undefined && { client }) });
  for (const header of headers) query.append('header', header);
  const text = query.toString();
  if (text.length <= MAX_QUERY_BYTES) return { path: `explain?${text}` };
  const size = Math.ceil(text.length / 1024);
  return {
    mistake: `The URL and headers are too long to explain: ${size} KiB when encoded, and the limit is ${MAX_QUERY_BYTES / 1024} KiB. Shorten the longest value.`,
  };
}

export function requestText({
  method,
  scheme,
  authority,
  path,
}: NonNullable<Explanation['request']>): string {
  return `${method} ${scheme}://${authority}${path}`;
}

/** `403 (ip-denied)`, `301 to https://…` */
export function responseText({ status, cause, location }: OwnResponse): string {
  const what = status === 0 ? 'a closed connection' : String(status);
  return `${what}${location === undefined ? '' : ` to ${location}`}${cause === undefined ? '' : ` (${cause})`}`;
}
