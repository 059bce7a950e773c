/** Two 404s or two server errors do not show that a path still reaches its backend, or is still rewritten. */
import type { Comparison } from './compare-request.js';
import { MADE_UP } from './safe-samples.js';

/**
 * The paths of one host at and below which no response showed anything. It needs only the URLs, so that it also applies to
 * a list to which the user has added a page below such a path.
 */
export function unseenPaths(results: readonly Comparison[]): readonly string[] {
  const pathOf = ({ request }: Comparison): string => request.url.pathname.replace(/\/$/, '');
  const gets = results.filter(({ request }) => request.method === 'GET');
  const requested = new Set(gets.map(pathOf)).add('');
  const ownerOf = (path: string): string => {
    const prefix = path.replace(MADE_UP, '');
    if (prefix.endsWith('/')) return prefix.slice(0, -1);
    return requested.has(prefix) ? prefix : path;
  };
  const shown = gets.filter(({ isInformative }) => isInformative).map((one) => ownerOf(pathOf(one)));
  const seen = new Set(shown.flatMap(withAncestors));
  return [...new Set([...requested].map(ownerOf))].filter((path) => path !== '' && !seen.has(path));
}

function withAncestors(path: string): readonly string[] {
  return path.split('/').map((_, index, segments) => segments.slice(0, index + 1).join('/'));
}
