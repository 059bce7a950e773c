/** Cache settings that the manual warns about, because they can give one client's response to another. */
import { isDeepStrictEqual } from 'node:util';

import {
  ADD_BYPASS,
  type CacheSettings,
  isSafeWithCookies,
  LIFETIME_RISK,
} from '../../control-plane/graph/policies/cache-settings.js';
import type { HeaderOperation } from '../../shared/ir/cache-policy.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { anyNameTest } from '../../shared/util/text/name-test.js';

interface Risk {
  /** The field in the policy's `spec`. */
  readonly field: string;
  /** Whether a policy's own settings have the value that causes the risk. */
  readonly isSetBy: (own: CacheSettings) => boolean;
  readonly message: string;
}

const LIFETIMES = [
  ['defaultTtlMs', 'freshness.defaultTTL'],
  ['minTtlMs', 'freshness.minTTL'],
  ['overrideTtlMs', 'freshness.overrideTTL'],
  ['heuristicPercent', 'freshness.heuristicPercent'],
] as const;
/** Well-known headers by which databases and their proxies select a tenant or user. */
const TENANT_HEADERS = ['accountid', 'projectid', 'x-api-key', 'x-prom-label-policy', 'x-forwarded-user'];

/** The ways to write a regular expression for every path, such as `/.*` and `(?i)^/(.+)$`. */
const ANY_PATH = /^(?:\(\?[a-z]*[:)]|[\^$()/?]|\.[*+])+$/;

/** @param rule the rule that has these settings, if it is known. */
export function risksOf(settings: CacheSettings, rule?: HttpRule): readonly Risk[] {
  return [
    ...(isSafeWithCookies(settings) ? [] : cookieRisks(settings)),
    ...headerRisks(settings, rule),
    ...otherRisks(settings, rule),
  ];
}

function riskOf(settings: CacheSettings, setting: keyof CacheSettings, field: string, message: string): Risk {
  return { field, isSetBy: (own) => isDeepStrictEqual(own[setting], settings[setting]), message };
}

function* cookieRisks(settings: CacheSettings): Generator<Risk> {
  const message = LIFETIME_RISK;
  for (const [setting, field] of LIFETIMES)
    if ((settings[setting] ?? 0) > 0) yield riskOf(settings, setting, field, message);
  if (settings.ignoresNoCache === true)
    yield riskOf(settings, 'ignoresNoCache', 'freshness.noCache', message);
  if (settings.heuristicPercent !== 0 && settings.heuristicMaxMs !== undefined)
    yield { field: 'freshness.heuristicMax', isSetBy: setsOnlyHeuristicMax, message };
  if (Object.entries(settings.statusTtls ?? {}).some(([status, ms]) => Number(status) < 400 && ms > 0))
    yield riskOf(settings, 'statusTtls', 'freshness.statusTTLs', message);
  if (settings.vary === 'ignore')
    yield riskOf(
      settings,
      'vary',
      'key.vary',
      `also ignores Vary: Cookie, so users share personal pages; ${ADD_BYPASS}`,
    );
}

/** Set alone, the limit turns the heuristic on. */
function setsOnlyHeuristicMax({ heuristicPercent, heuristicMaxMs = 0 }: CacheSettings): boolean {
  return heuristicPercent === undefined && heuristicMaxMs > 0;
}

function* headerRisks(settings: CacheSettings, rule: HttpRule | undefined): Generator<Risk> {
  for (const edit of settings.responseHeaders ?? []) {
    if (protectsSession(edit, settings) && rule?.matches.some(matchesEveryPath) !== true) continue;
    const message = describeEdit(edit);
    const isSetBy = ({ responseHeaders = [] }: CacheSettings): boolean =>
      responseHeaders.some((own) => describeEdit(own) === message);
    if (message !== undefined) yield { field: 'responseHeaders', isSetBy, message };
  }
  for (const [setting, field] of [
    ['keyIgnoredHeaders', 'key.ignoreHeaders'],
    ['seriesIgnoredHeaders', 'timeSeries.ignoreHeaders'],
  ] as const) {
    const tenantHeader = TENANT_HEADERS.find(anyNameTest(settings[setting] ?? []));
    if (tenantHeader === undefined) continue;
    const message = `covers ${tenantHeader}, so tenants that differ in this header share responses; list only headers that never change a result`;
    yield riskOf(settings, setting, field, message);
  }
}

/** The recipe for assets: a backend that sees no cookie may start a session, which must not replace the visitor's. */
function protectsSession(
  { operation, name }: HeaderOperation,
  { stripCookies = [] }: CacheSettings,
): boolean {
  return operation === 'remove' && name.toLowerCase() === 'set-cookie' && stripCookies.includes('*');
}

function* otherRisks(settings: CacheSettings, rule: HttpRule | undefined): Generator<Risk> {
  if (settings.storesWithoutCookies === true && rule?.matches.some(matchesEveryPath) === true) {
    const message =
      'stores pages that set a cookie, which are often personal, on a rule for every path; use it only on rules that serve static files';
    yield riskOf(settings, 'storesWithoutCookies', 'bypass.setCookie', message);
  }
  if (letsAllPurge(settings)) {
    const message = 'lets every client purge the cache; list the networks of the application, or use a token';
    yield { field: 'invalidation.purgeRequests.allowFrom', isSetBy: letsAllPurge, message };
  }
}

function letsAllPurge({ purgeRequests }: CacheSettings): boolean {
  return purgeRequests?.allowFrom.some((network) => network.endsWith('/0')) === true;
}

function matchesEveryPath({ path }: HttpRule['matches'][number]): boolean {
  if (path.type === 'regex') return path.value.includes('.') && ANY_PATH.test(path.value);
  return path.type === 'prefix' && (path.value === '' || path.value === '/');
}

/** Says how a change of the response hides from the cache that the response is personal. */
function describeEdit({ operation, name, value = '' }: HeaderOperation): string | undefined {
  const header = name.toLowerCase();
  const isControl = header === 'cache-control' || header === 'cdn-cache-control';
  if (isControl && !/(?:^|[\s,])(?:private|no-store)\s*(?:,|$)/i.test(value))
    return `changes ${header} before the cache reads it, also on private responses and errors; use freshness, or a ResponseHeaderModifier filter for clients`;
  if ((header === 'set-cookie' || header === 'vary') && operation !== 'append')
    return `${operation === 'set' ? 'replaces' : 'removes'} ${header} before the cache reads it, so personal responses are shared; change the backend, or use a ResponseHeaderModifier filter for clients`;
  return undefined;
}
