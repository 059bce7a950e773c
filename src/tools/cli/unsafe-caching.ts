/** Cache settings that the manual warns about, because they can give one client's response to another. */
import { isDeepStrictEqual } from 'node:util';

import { ingressOfRoute } from '../../control-plane/apis/ingress/implied-names.js';
import { isOfKind } from '../../control-plane/apis/objects.js';
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { lineOf, type TrackedObject } from '../../control-plane/files/tracked-object.js';
import { checkTricksterCachePolicy } from '../../control-plane/graph/checks/trickster-cache-policy.js';
import type { CacheSettings } from '../../control-plane/graph/policies/cache-settings.js';
import type { HeaderEdit } from '../../control-plane/graph/policies/header-edits.js';
import { type PolicyTarget, targetKeysOf } from '../../control-plane/graph/policies/policy-target.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { HttpRoute, HttpRule } from '../../shared/ir/http.js';
import { anyNameTest } from '../../shared/util/text/name-test.js';

interface Risk {
  /** The field in the policy's `spec`. */
  readonly field: string;
  /** Whether a policy's own settings have the value that causes the risk. */
  readonly isSetBy: (own: CacheSettings) => boolean;
  readonly message: string;
}

interface CachePolicyFile {
  readonly tracked: TrackedObject;
  readonly settings: CacheSettings;
  readonly targets: readonly PolicyTarget[];
}

interface Finding {
  readonly tracked: TrackedObject;
  readonly path: string;
  readonly message: string;
}

/** Checks the merged settings of each rule, because the safeguard may be in another policy than the risk. */
export function unsafeCaching(state: FilesState, configuration: ProxyConfiguration): readonly FileProblem[] {
  const policies = cachePoliciesOf(state);
  const findings = [
    ...cachedRulesOf(configuration).flatMap((cached) => checkRule(cached, policies, state)),
    ...policies
      .filter((policy) => configuration.routes.length === 0 || lacksTargets(policy, state))
      .flatMap(checkAlone),
  ];
  const distinct = new Map(findings.map((one) => [`${one.tracked.key} ${one.path} ${one.message}`, one]));
  return [...distinct.values()].map(({ tracked: { found, object }, path, message }) => ({
    severity: 'warning',
    file: found.file,
    line: lineOf(found, path),
    object: problemNameOf(object),
    path,
    message,
  }));
}

/** A rule with the merged settings of one of its backends. */
interface CachedRule {
  readonly route: HttpRoute;
  readonly rule: HttpRule;
  readonly settings: CacheSettings;
}

function cachedRulesOf({ routes, policies }: ProxyConfiguration): readonly CachedRule[] {
  const byKey = new Map([...policies].map((policy) => [policy.key, policy]));
  return [...routes].flatMap((route) =>
    route.rules.flatMap((rule) =>
      rule.backends.flatMap(({ policy = rule.policy ?? '' }) => {
        const settings = byKey.get(policy);
        return settings?.handler === 'proxycache' ? [{ route, rule, settings }] : [];
      }),
    ),
  );
}

function checkRule(
  { route, rule, settings }: CachedRule,
  policies: readonly CachePolicyFile[],
  { objects }: FilesState,
): readonly Finding[] {
  return risksOf(settings, rule).flatMap(({ field, isSetBy, message }) => {
    const candidates = policies.filter((one) => isSetBy(one.settings));
    const source = sourceOf(candidates, route, rule);
    if (source) return [{ tracked: source.tracked, path: `spec.${field}`, message }];
    const ingress = objects.get(`Ingress/${route.namespace}/${ingressOfRoute(route.name)?.name ?? ''}`);
    return ingress && field === 'responseHeaders'
      ? [{ tracked: ingress, path: HEADERS_ANNOTATION, message }]
      : [];
  });
}

function lacksTargets({ targets }: CachePolicyFile, { objects }: FilesState): boolean {
  return targets.length > 0 && !targets.some(({ kind, id }) => objects.has(`${kind}/${id}`));
}

/** Without its routes, a policy is checked as if no other applied. */
function checkAlone({ tracked, settings }: CachePolicyFile): readonly Finding[] {
  const risks = settings.handler === 'proxy' ? [] : risksOf(settings);
  return risks.map(({ field, message }) => ({ tracked, path: `spec.${field}`, message }));
}

const HEADERS_ANNOTATION = 'metadata.annotations["trickstercache.org/response-headers"]';

function cachePoliciesOf({ objects }: FilesState): readonly CachePolicyFile[] {
  return [...objects.values()].flatMap((tracked) => {
    if (!isOfKind('TricksterCachePolicy', tracked.object)) return [];
    const { read, targets } = checkTricksterCachePolicy(tracked.object);
    return [{ tracked, settings: read.settings, targets }];
  });
}

/** Prefers a policy that names the route to one that may reach it through a selector, a Service or a Gateway. */
function sourceOf(
  candidates: readonly CachePolicyFile[],
  route: HttpRoute,
  { name = '' }: HttpRule,
): CachePolicyFile | undefined {
  const keys = targetKeysOf(route).flatMap((key) => [key, `${key}/${name}`]);
  const isIndirect = ({ tracked, targets }: CachePolicyFile): boolean =>
    (targets.length === 0 && tracked.namespace === route.namespace) ||
    targets.some(({ kind, key }) => kind === 'Service' || `${route.key}/`.includes(`@${key}/`));
  return (
    candidates.find(({ targets }) => targets.some(({ key }) => keys.includes(key))) ??
    candidates.find(isIndirect)
  );
}

const ADD_BYPASS = "add bypass.cookies: ['*'], and list the headers that identify a client in bypass.headers";
const LIFETIMES = [
  ['defaultTtlMs', 'freshness.defaultTTL'],
  ['minTtlMs', 'freshness.minTTL'],
  ['overrideTtlMs', 'freshness.overrideTTL'],
  ['heuristicPercent', 'freshness.heuristicPercent'],
] as const;
/** Well-known headers by which databases and their proxies select a tenant or user. */
const TENANT_HEADERS = ['accountid', 'projectid', 'x-api-key', 'x-prom-label-policy', 'x-forwarded-user'];

/** @param rule the rule that has these settings, if it is known. */
function risksOf(settings: CacheSettings, rule?: HttpRule): readonly Risk[] {
  return [
    ...(isSafeWithCookies(settings) ? [] : cookieRisks(settings)),
    ...headerRisks(settings),
    ...otherRisks(settings, rule),
  ];
}

function riskOf(settings: CacheSettings, setting: keyof CacheSettings, field: string, message: string): Risk {
  return { field, isSetBy: (own) => isDeepStrictEqual(own[setting], settings[setting]), message };
}

function* cookieRisks(settings: CacheSettings): Generator<Risk> {
  const message = `also caches personal pages that are not marked private; ${ADD_BYPASS}`;
  for (const [setting, field] of LIFETIMES)
    if ((settings[setting] ?? 0) > 0) yield riskOf(settings, setting, field, message);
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

function* headerRisks(settings: CacheSettings): Generator<Risk> {
  for (const edit of settings.responseHeaders ?? []) {
    const message = describeEdit(edit);
    const isSetBy = ({ responseHeaders = [] }: CacheSettings): boolean =>
      responseHeaders.some((own) => describeEdit(own) === message);
    if (message !== undefined) yield { field: 'responseHeaders', isSetBy, message };
  }
  const tenantHeader = TENANT_HEADERS.find(anyNameTest(settings.seriesIgnoredHeaders ?? []));
  if (tenantHeader !== undefined) {
    const message = `covers ${tenantHeader}, so tenants that differ in this header share series; list only headers that never change a result`;
    yield riskOf(settings, 'seriesIgnoredHeaders', 'timeSeries.ignoreHeaders', message);
  }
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

/** Whether no unknown cookie can shape a response that is stored for other clients. */
function isSafeWithCookies(settings: CacheSettings): boolean {
  const { bypassCookies = [], bypassExceptCookies = [], stripCookies = [] } = settings;
  return (
    (bypassCookies.includes('*') && !bypassExceptCookies.includes('*')) ||
    stripCookies.includes('*') ||
    settings.cookiesRequirePublic === true ||
    [...(settings.bypassHeaders ?? []), ...(settings.keyHeaders ?? [])].includes('cookie')
  );
}

function matchesEveryPath({ path }: HttpRule['matches'][number]): boolean {
  return path.type === 'prefix' && path.value === '';
}

/** Says how a change of the response hides from the cache that the response is personal. */
function describeEdit({ operation, name, value = '' }: HeaderEdit): string | undefined {
  const header = name.toLowerCase();
  const isControl = header === 'cache-control' || header === 'cdn-cache-control';
  if (isControl && !/(?:^|[\s,])(?:private|no-store)\s*(?:,|$)/i.test(value))
    return `changes ${header} before the cache reads it, also on private responses and errors; use freshness, or a ResponseHeaderModifier filter for clients`;
  if ((header === 'set-cookie' || header === 'vary') && operation !== 'append')
    return `${operation === 'set' ? 'replaces' : 'removes'} ${header} before the cache reads it, so personal responses are shared; change the backend, or use a ResponseHeaderModifier filter for clients`;
  return undefined;
}
