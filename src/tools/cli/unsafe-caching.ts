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

/** Checks the merged settings of each rule, because the safeguard may be in another policy than the risk. */
export function unsafeCaching(state: FilesState, configuration: ProxyConfiguration): readonly FileProblem[] {
  const policies = cachePoliciesOf(state);
  const effective = new Map([...configuration.policies].map((policy) => [policy.key, policy]));
  const problems = new Map<string, FileProblem>();
  const report = (tracked: TrackedObject, path: string, message: string): void => {
    const { found, object, key } = tracked;
    const location = { file: found.file, line: lineOf(found, path), object: problemNameOf(object), path };
    problems.set(`${key} ${path} ${message}`, { severity: 'warning', ...location, message });
  };
  for (const route of configuration.routes)
    for (const rule of route.rules)
      for (const key of new Set(rule.backends.map(({ policy = rule.policy ?? '' }) => policy))) {
        const settings = effective.get(key);
        if (settings?.handler !== 'proxycache') continue;
        for (const { field, isSetBy, message } of risksOf(settings, rule)) {
          const source = sourceOf(
            policies.filter((one) => isSetBy(one.settings)),
            route,
            rule,
          );
          const ingress = state.objects.get(
            `Ingress/${route.namespace}/${ingressOfRoute(route.name)?.name ?? ''}`,
          );
          if (source) report(source.tracked, `spec.${field}`, message);
          else if (ingress && field === 'responseHeaders') report(ingress, HEADERS_ANNOTATION, message);
        }
      }
  // Without its routes, a policy is checked as if no other applied.
  for (const { tracked, settings, targets } of policies) {
    const lacksTargets =
      targets.length > 0 && !targets.some(({ kind, id }) => state.objects.has(`${kind}/${id}`));
    if (settings.handler === 'proxy' || (!lacksTargets && configuration.routes.length > 0)) continue;
    for (const { field, message } of risksOf(settings)) report(tracked, `spec.${field}`, message);
  }
  return [...problems.values()];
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
] as const;
/** Well-known headers by which databases and their proxies select a tenant or user. */
const TENANT_HEADERS = ['accountid', 'projectid', 'x-api-key', 'x-prom-label-policy', 'x-forwarded-user'];

/** @param rule the rule that has these settings, if it is known. */
function* risksOf(settings: CacheSettings, rule?: HttpRule): Generator<Risk> {
  const risk = (setting: keyof CacheSettings, field: string, message: string): Risk => ({
    field,
    isSetBy: (own) => isDeepStrictEqual(own[setting], settings[setting]),
    message,
  });
  if (!isSafeWithCookies(settings)) {
    const message = `also caches personal pages that are not marked private; ${ADD_BYPASS}`;
    for (const [setting, field] of LIFETIMES)
      if ((settings[setting] ?? 0) > 0) yield risk(setting, field, message);
    if (Object.entries(settings.statusTtls ?? {}).some(([status, ms]) => status.startsWith('2') && ms > 0))
      yield risk('statusTtls', 'freshness.statusTTLs', message);
    if (settings.vary === 'ignore')
      yield risk(
        'vary',
        'key.vary',
        `also ignores Vary: Cookie, so users share personal pages; ${ADD_BYPASS}`,
      );
  }
  if (settings.storesWithoutCookies === true && (rule?.matches.some(matchesEveryPath) ?? false)) {
    const message =
      'stores pages that set a cookie, which are often personal, on a rule for every path; use it only on rules that serve static files';
    yield risk('storesWithoutCookies', 'bypass.setCookie', message);
  }
  for (const edit of settings.responseHeaders ?? []) {
    const message = describeEdit(edit);
    const isSetBy = ({ responseHeaders = [] }: CacheSettings): boolean =>
      responseHeaders.some((own) => describeEdit(own) === message);
    if (message !== undefined) yield { field: 'responseHeaders', isSetBy, message };
  }
  const tenantHeader = TENANT_HEADERS.find(anyNameTest(settings.seriesIgnoredHeaders ?? []));
  if (tenantHeader !== undefined) {
    const message = `covers ${tenantHeader}, so tenants that differ in this header share series; list only headers that never change a result`;
    yield risk('seriesIgnoredHeaders', 'timeSeries.ignoreHeaders', message);
  }
  if (settings.purgeRequests?.allowFrom.some((network) => network.endsWith('/0')) === true) {
    const isSetBy = ({ purgeRequests }: CacheSettings): boolean =>
      isDeepStrictEqual(purgeRequests?.allowFrom, settings.purgeRequests?.allowFrom);
    const message = 'lets every client purge the cache; list the networks of the application, or use a token';
    yield { field: 'invalidation.purgeRequests.allowFrom', isSetBy, message };
  }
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
