/** Finds routes by what people paste: a URL, a host with or without a port, or a path. */
import type { RouteSummary } from '../../src/operations/management/api/routes.js';

/** A more specific host outranks any path, as in routing. */
const HOST_WEIGHT = 10_000;

/** The URL that the text stands for. A scheme is assumed if there is none. */
export function pastedUrl(text: string): URL | undefined {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  // A single word is a name, unless a scheme or port says that it is a host.
  return url?.host && /^[^/]*[.:]/.test(text) ? url : undefined;
}

/** How specifically the route matches the address: 0 if it matches any, and undefined if it does not match. */
export function addressScore({ hosts, paths }: RouteSummary, text: string): number | undefined {
  if (text.startsWith('/')) return best(paths, URL.parse(`http://host${text}`)?.pathname ?? text, pathScore);
  const url = pastedUrl(text);
  const host = url && best(hosts, url.hostname.replace(/\.$/, ''), hostScore);
  if (!url || host === undefined) return undefined;
  // A bare host finds all of its routes. Stream routes and rejected routes may have no paths.
  const isWholeHost = url.pathname === '/' || paths.length === 0;
  const path = best(paths, url.pathname, pathScore) ?? (isWholeHost ? 0 : undefined);
  return path === undefined ? undefined : host * HOST_WEIGHT + path;
}

function best(
  patterns: readonly string[],
  value: string,
  score: (pattern: string, value: string) => number | undefined,
): number | undefined {
  const scores = patterns.flatMap((pattern) => score(pattern, value) ?? []);
  return scores.length > 0 ? Math.max(...scores) : undefined;
}

function hostScore(pattern: string, host: string): number | undefined {
  if (pattern === host) return pattern.length + 1;
  return pattern.startsWith('*') && host.endsWith(pattern.slice(1)) ? pattern.length - 1 : undefined;
}

/** A regular expression counts by its literal start, because running it could block the page. */
function pathScore(pattern: string, path: string): number | undefined {
  if (pattern.startsWith('~ ')) {
    const [, start = ''] = /^~ (?:\(\?i\))?\^?((?:[\w/-](?![?*{]))*)/.exec(pattern) ?? [];
    return path.toLowerCase().startsWith(start.toLowerCase()) ? Math.max(0, start.length - 1) : undefined;
  }
  if (!pattern.endsWith('/*')) return pattern === path ? pattern.length + 1 : undefined;
  const prefix = pattern.slice(0, -2);
  return `${path}/`.startsWith(`${prefix}/`) ? prefix.length : undefined;
}
