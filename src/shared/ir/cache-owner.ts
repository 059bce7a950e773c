/**
 * The part of the configuration that is in every cache key: whatever can change the backend's response, or decides whose
 * responses are stored. An entry is therefore found only under a configuration that would have stored it. Lifetimes are
 * left out, because the cache checks them again when it serves an entry. The text is a stored format.
 */
import { digestOf } from '../util/digest.js';
import type { CachePolicy } from './cache-policy.js';
import type { HttpMatch, HttpRoute, HttpRule, PathMatch, WeightedBackend } from './http.js';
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
    keySettingsOf(policy),
    [policy.bypassCookies, policy.bypassExceptCookies, policy.bypassHeaders, policy.keyIgnoredHeaders].map(
      (names) => names ?? [],
    ),
    policy.provider && policy.seriesIgnoredHeaders,
    [policy.cookiesRequirePublic, policy.storesWithoutCookies].map(Boolean),
    ...bypassMatches.map(digestOf).sort(),
  ]);
}

/**
 * The header matches by which other rules of the route send requests for this rule's URLs to the same backend, uncached.
 * Like the policy's `bypass`, they decide whose responses are stored.
 */
export function bypassMatchesOf(
  { rules }: Pick<HttpRoute, 'rules'>,
  { rule, backend }: Pick<CachedBackend, 'rule' | 'backend'>,
  policyOf: (key: string) => CachePolicy | undefined,
): readonly HttpMatch[] {
  const name = backendNameOf(backend.upstream ?? '');
  const isUncached = (other: HttpRule): boolean =>
    other.backends.some(
      ({ upstream = '', policy = other.policy ?? '' }) =>
        backendNameOf(upstream) === name && policyOf(policy)?.handler !== 'proxycache',
    );
  const takesRequests = (match: HttpMatch): boolean =>
    match.headers.length > 0 &&
    rule.matches.some((own) => mayBeWithin(match.path, own.path) && !haveConflictingHeaders(match, own));
  return rules
    .filter((other) => other.matches.some(takesRequests) && isUncached(other))
    .flatMap(({ matches }) => matches.filter(takesRequests));
}

/** Paths are compared before headers, so a less specific path takes no requests. */
function mayBeWithin(inner: PathMatch, outer: PathMatch): boolean {
  if (outer.type === 'exact') return inner.type === 'exact' && inner.value === outer.value;
  if (inner.type === 'regex' || outer.type === 'regex') return inner.type !== 'prefix';
  return `${inner.value}/`.startsWith(outer.isText ? outer.value : `${outer.value}/`);
}

function haveConflictingHeaders(one: HttpMatch, other: HttpMatch): boolean {
  const exact = [...one.headers, ...other.headers].filter(({ type }) => type === 'exact');
  return exact.some((a) => exact.some((b) => a.name === b.name && a.value !== b.value));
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
