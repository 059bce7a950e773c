import { parseNginxTime } from '../../snippets/nginx-values.js';
import type { Directive } from '../../snippets/parse-directives.js';
import type { IngressFeatures } from '../annotations/ingress-features.js';
import { variablesIn } from '../annotations/nginx/request-variables.js';

type Cache = NonNullable<IngressFeatures['cache']>;

/** nginx keeps an unused entry for 10 minutes by default, so it can serve one stale for that long. */
const STALE_FOR = '10m';

/** Parts of a cache key that the gateway's key always has. */
const IN_EVERY_KEY =
  /^(scheme|host|http_host|proxy_host|server_name|server_port|request_uri|uri|args|is_args|query_string|request_method)$/;

export function isCacheDirective({ name }: Directive): boolean {
  return /^proxy_(cache(_\w+)?|no_cache|ignore_headers)$/.test(name);
}

/** Translates `proxy_cache…` to a cache policy. Nothing is cached if the key or a bypass condition cannot be translated. */
export function toCachePolicy(
  directives: readonly Directive[],
  report: (directive: Directive, reason: string) => void,
): Cache | undefined {
  const named = (pattern: RegExp) => directives.filter(({ name }) => pattern.test(name));
  if ((named(/^proxy_cache$/).at(-1)?.words[0] ?? 'off') === 'off') return undefined;
  const key = requestParts(named(/^proxy_cache_key$/), report, IN_EVERY_KEY);
  const bypass = requestParts(named(/^proxy_(cache_bypass|no_cache)$/), report);
  if (!key || !bypass) return undefined;
  const ignored = named(/^proxy_ignore_headers$/).flatMap(({ words }) =>
    words.map((word) => word.toLowerCase()),
  );
  return {
    handler: 'proxycache',
    key: { ...key, ...(ignored.includes('vary') && { vary: 'Ignore' }) },
    freshness: toFreshness(named(/^proxy_cache_valid$/), ignored.includes('cache-control'), report),
    stale: toStale(named(/^proxy_cache_use_stale$/).flatMap(({ words }) => words)),
    bypass: {
      ...bypass,
      requestCacheControl: 'Ignore',
      ...(ignored.includes('set-cookie') && { setCookie: 'Ignore' }),
    },
  };
}

/** The headers and cookies that the variables of some directives read. */
function requestParts(
  directives: readonly Directive[],
  report: (directive: Directive, reason: string) => void,
  implicit?: RegExp,
): { readonly headers?: readonly string[]; readonly cookies?: readonly string[] } | undefined {
  const headers: string[] = [];
  const cookies: string[] = [];
  for (const directive of directives) {
    for (const variable of variablesIn(directive.words.join(' ')).filter(
      (one) => implicit?.test(one) !== true,
    )) {
      if (variable.startsWith('http_')) headers.push(variable.slice('http_'.length).replaceAll('_', '-'));
      else if (variable.startsWith('cookie_')) cookies.push(variable.slice('cookie_'.length));
      else {
        report(
          directive,
          `only $http_NAME and $cookie_NAME can be used, not $${variable}, so nothing is cached`,
        );
        return undefined;
      }
    }
  }
  return { ...(headers.length > 0 && { headers }), ...(cookies.length > 0 && { cookies }) };
}

function toFreshness(
  directives: readonly Directive[],
  overrides: boolean,
  report: (directive: Directive, reason: string) => void,
): NonNullable<Cache['freshness']> {
  let lifetime: string | undefined;
  const statusTTLs: Record<string, string> = {};
  for (const directive of directives) {
    const statuses = directive.words.slice(0, -1);
    const seconds = parseNginxTime(directive.words.at(-1) ?? '');
    if (seconds === undefined) report(directive, 'the last argument must be a time such as 10m');
    if (!seconds) continue;
    if (/^$|200|any/.test(statuses.join())) lifetime ??= `${seconds}s`;
    for (const status of statuses.filter((one) => /^[45]\d\d$/.test(one)))
      statusTTLs[status] ??= `${seconds}s`;
  }
  return {
    // nginx never derives a lifetime from Last-Modified.
    heuristicPercent: 0,
    ...(lifetime !== undefined && (overrides ? { overrideTTL: lifetime } : { defaultTTL: lifetime })),
    ...(Object.keys(statusTTLs).length > 0 && { statusTTLs }),
  };
}

function toStale(conditions: readonly string[]): NonNullable<Cache['stale']> {
  const ifErrorCodes = conditions.flatMap((word) =>
    /^http_[45]\d\d$/.test(word) ? [Number(word.slice(5))] : [],
  );
  return {
    serveOnOriginDown: conditions.includes('error') || conditions.includes('timeout'),
    ...(conditions.includes('updating') && { whileRevalidate: STALE_FOR }),
    ...(ifErrorCodes.length > 0 && { ifError: STALE_FOR, ifErrorCodes }),
  };
}
