/** Two 404s or two server errors do not show that a path still reaches its backend, or is still rewritten. */
import type { Comparison } from './compare-request.js';
import { MADE_UP } from './safe-samples.js';

/**
 * The paths of one host that showed nothing. A response counts for its own path, and for the paths above it up to the
 * nearest that a rule names. This needs only the requests, so it also applies to a list to which the user has added URLs:
 * a rule's path is one that has a handshake, or a made-up path below it.
 */
export function unseenPaths(results: readonly Comparison[]): readonly string[] {
  const pathOf = ({ request }: Comparison): string => request.url.pathname.replace(/\/$/, '');
  const gets = results.filter(({ request }) => request.method === 'GET');
  const requested = new Set(gets.map(pathOf));
  const ownerOf = (one: Comparison): string => {
    const prefix = pathOf(one).replace(MADE_UP, '');
    if (prefix.endsWith('/')) return prefix.slice(0, -1);
    return requested.has(prefix) ? prefix : pathOf(one);
  };
  // A path below the root is made up for every host, so it shows no rule.
  const isOfRule = (one: Comparison): boolean =>
    one.request.isHandshake === true || (ownerOf(one) !== pathOf(one) && ownerOf(one) !== '');
  const named = new Set(gets.filter(isOfRule).map(ownerOf));
  const upToRule = (path: string): readonly string[] => {
    const all = path.split('/').map((_, index, segments) => segments.slice(0, index + 1).join('/'));
    return all.slice(
      Math.max(
        0,
        all.findLastIndex((one) => named.has(one)),
      ),
    );
  };
  const seen = new Set(
    gets
      .filter(({ isInformative }) => isInformative)
      .map(ownerOf)
      .flatMap(upToRule),
  );
  return [...new Set(gets.map(ownerOf))]
    .filter((path) => !seen.has(path) && (path !== '' || named.has(path)))
    .map((path) => path || '/');
}
