/** Removes the differences that other responses of the same host show to be harmless. */
import type { Comparison, Difference } from './compare-request.js';
import { resourceOf } from './observation.js';
import { MADE_UP } from './safe-samples.js';

const HSTS = 'strict-transport-security';

/** `results` are those of one host. */
export function withoutHarmlessDifferences(results: readonly Comparison[]): readonly Comparison[] {
  return results.map((one) => {
    if (!one.difference) return one;
    const isHarmless = redirectsToRefusal(one.request.url, one.difference, results);
    return { ...one, difference: isHarmless ? undefined : withoutLearnedHsts(one.difference, results) };
  });
}

/** A redirect to a missing or forbidden page is equivalent to responding with that 404 or 403 directly. */
function redirectsToRefusal(
  url: URL,
  { before, after }: Difference,
  results: readonly Comparison[],
): boolean {
  const plain = results.filter(({ request }) => !request.isHandshake);
  if (before.isHttpsRedirect === true || after.isHttpsRedirect === true)
    return plain
      .filter(
        ({ request }) => request.url.protocol === 'https:' && resourceOf(request.url) === resourceOf(url),
      )
      .some(
        ({ old }) =>
          /^40[34]$/.test(old?.status ?? '') && [before.status, after.status].includes(old?.status ?? ''),
      );
  if (before.isLocalRedirect !== true || after.status !== '403') return false;
  // The target, such as that of `app-root`, may not be among the requests. The nearest path above it then stands for it.
  const target = `${before.fields['location']?.replace(/^\w+:\/\/[^/]+/, '') ?? ''}/`;
  const above = plain
    .filter(
      ({ request, old }) =>
        request.method === 'GET' && request.url.pathname !== url.pathname && old?.isHttpsRedirect !== true,
    )
    .map(({ request, old }) => ({
      prefix: request.url.pathname.replace(MADE_UP, '').replace(/\/?$/, '/'),
      old,
    }))
    .filter(({ prefix }) => target.startsWith(prefix));
  const longest = Math.max(...above.map(({ prefix }) => prefix.length));
  return (
    above.length > 0 && above.every(({ prefix, old }) => prefix.length < longest || old?.status === '403')
  );
}

/** Browsers learn HSTS from any response of a host, so sending the same value on one more path changes nothing. */
function withoutLearnedHsts(difference: Difference, results: readonly Comparison[]): Difference | undefined {
  const { before, after } = difference;
  const isLearned = before.hsts === undefined && results.some(({ old }) => old?.hsts === after.hsts);
  const fields = difference.fields.filter((name) => name !== HSTS || !isLearned);
  return fields.length > 0 ? { ...difference, fields } : undefined;
}
