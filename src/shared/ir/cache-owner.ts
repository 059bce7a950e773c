/**
 * The part of the configuration that is in every cache key: whatever can change the backend's response, or decides whose
 * responses are stored. An entry is therefore found only under a configuration that would have stored it. Lifetimes are
 * left out, because the cache checks them again when it serves an entry. The text is a stored format.
 */
import { digestOf } from '../util/digest.js';
import type { CachePolicy } from './cache-policy.js';
import type { HttpMatch, HttpRoute, HttpRule, WeightedBackend } from './http.js';
import { mayTakeRequests } from './match-precedence.js';
import type { SnippetProgram } from './snippet.js';
import { backendNameOf } from './upstream.js';

interface Control {
  readonly type: string;
  readonly hooks?: readonly string[];
  readonly program?: SnippetProgram;
}

export type ControlOf = (key: string) => Control | undefined;

export interface CachedBackend {
  /** The key of the route. */
  readonly route: string;
  readonly rule: HttpRule;
  readonly backend: WeightedBackend;
  readonly policy: CachePolicy;
  /** See `bypassMatchesOf`. */
  readonly bypassMatches: readonly HttpMatch[];
}

/** The filters and controls that do not change what the backend receives. The key has GeoIP values by itself. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set(
  `trace cors mirror response-headers body-limit error-pages geoip header-acl ip-acl rate-limit request-copies
  response-rate response-rewriter waf`.split(/\s+/),
);

/** Only these fields of a control count, so that new users, keys and secrets keep the entries. */
const COUNTED_FIELDS: Readonly<Record<string, string[]>> = {
  authentication: ['type', 'ways', 'issuer', 'userHeader', 'claimHeaders', 'claim', 'header'],
  filter: ['revision'],
};

export function cacheOwnerOf(cached: CachedBackend, controlOf: ControlOf): string {
  const { route, rule, backend, policy, bypassMatches } = cached;
  const controls = (rule.accessControls ?? []).flatMap((key) => digestsOf(controlOf(key), controlOf));
  // The URL in the key implies a match of the path. A control can choose another URL, and series use the rewritten one.
  const isImplied = controls.length === 0 && !policy.provider && rule.matches.every(isOfPath);
  return digestOf([
    // The routes of an Ingress are numbered by the position of their host, which the key has anyway.
    route.replace(/(:[^:@]+):\d+@/, '$1@'),
    isImplied ? [] : rule.matches.map(digestOf).sort(),
    [...rule.filters, ...backend.filters].filter(({ type }) => !WITHOUT_EFFECT.has(type)),
    controls,
    backendNameOf(backend.upstream ?? ''),
    ...sharingSettingsOf(policy),
    ...bypassMatches.map(digestOf).sort(),
  ]);
}

function sharingSettingsOf(policy: CachePolicy): readonly unknown[] {
  return [
    keySettingsOf(policy),
    [policy.bypassCookies, policy.bypassExceptCookies, policy.bypassHeaders, policy.keyIgnoredHeaders].map(
      (names) => names ?? [],
    ),
    policy.provider && policy.seriesIgnoredHeaders,
    [policy.cookiesRequirePublic, policy.storesWithoutCookies].map(Boolean),
  ];
}

/**
 * The header matches by which other rules of the route take this rule's requests to the same backend, uncached or with other
 * sharing settings. Like the policy's `bypass`, they decide whose responses this rule stores.
 */
export function bypassMatchesOf(
  { rules }: Pick<HttpRoute, 'rules'>,
  { rule, backend, policy }: Pick<CachedBackend, 'rule' | 'backend' | 'policy'>,
  policyOf: (key: string) => CachePolicy | undefined,
): readonly HttpMatch[] {
  const sharesAlike = (other: CachePolicy | undefined): boolean =>
    other?.handler === 'proxycache' &&
    other.maxTtlMs !== 0 &&
    digestOf(sharingSettingsOf(other)) === digestOf(sharingSettingsOf(policy));
  const isBypass = (other: HttpRule): boolean =>
    other.backends.some(
      ({ upstream = '', policy: key = other.policy ?? '' }) =>
        backendNameOf(upstream) === backendNameOf(backend.upstream ?? '') && !sharesAlike(policyOf(key)),
    );
  // Only time series are cached for other methods.
  const selectsClients = ({ headers, method = 'GET' }: HttpMatch): boolean =>
    headers.length > 0 && (method === 'GET' || policy.provider !== undefined);
  return rules
    .filter((other) => other !== rule && other.matches.some(selectsClients) && isBypass(other))
    .flatMap(({ matches, index }) =>
      matches.filter((match) => rule.matches.some((own) => mayTakeRequests(match, own, index < rule.index))),
    )
    .filter(selectsClients);
}

/** The parts of the owner in the keys of releases before 0.7.0, which named a rule by its name or else its position. */
export function formerOwnerOf(
  { route, backend, policy }: CachedBackend,
  ruleName: string,
): readonly string[] {
  return [route, ruleName, backendNameOf(backend.upstream ?? ''), JSON.stringify(keySettingsOf(policy))];
}

function keySettingsOf(policy: CachePolicy): readonly unknown[] {
  const { corsMode, corsHeaders, keyCookies, vary, stripQuery, stripCookies } = policy;
  // Responses that were stored without the tag of the scope could not be purged, so they must not be found.
  const purgeScope = policy.purgeRequests?.scope;
  const others = { corsMode, corsHeaders, keyCookies, vary, stripQuery, stripCookies, purgeScope };
  return [
    policy.requestHeaders,
    policy.responseHeaders,
    policy.keyQuery ?? null,
    policy.keyHeaders,
    ...Object.entries(others).filter(([, value]) => value !== undefined),
  ];
}

export function isOfPath({ method, headers, queryParams }: HttpMatch): boolean {
  return method === undefined && headers.length + queryParams.length === 0;
}

/** Many rules share a control, which may be large. */
const digests = new WeakMap<Control, string>();

function digestsOf(control: Control | undefined, controlOf: ControlOf): readonly string[] {
  if (!control || WITHOUT_EFFECT.has(control.type) || control.hooks?.every((hook) => hook === 'onResponse'))
    return [];
  const digest =
    digests.get(control) ??
    digestOf(JSON.stringify({ ...control, key: undefined }, COUNTED_FIELDS[control.type]));
  digests.set(control, digest);
  const servers = control.program?.servers ?? [];
  return [digest, ...servers.flatMap(({ shared = '' }) => digestsOf(controlOf(shared), controlOf))];
}
