/**
 * The one place that decides whether a response is stored, and whether a client other than the one that caused its fetch
 * gets it. It follows RFC 9111, and is stricter where frameworks send personal responses that the RFC would share.
 */
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import type { UpstreamTarget } from '../../pipeline/exchange/contracts/upstream.js';
import type { BackendEntry, Exchange } from '../../pipeline/exchange/exchange.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { signedHeadersOf } from '../../pipeline/exchange/message/request-signature.js';
import type { CacheKeys } from '../keys/cache-keys.js';
import { isHtml, VARIANT_INDEX_STATUS } from '../keys/variants.js';
import { isSelected, varyNamesOf } from '../keys/vary.js';
import { cacheControlOf } from '../semantics/cache-control.js';
import type { Directives } from '../semantics/directives.js';
import { type ArrivedResponse, priorAge, takesDefaultLifetime } from '../semantics/lifetime.js';
import type { Bypass, ReloadRules, RequestStripper } from '../semantics/request-rules.js';
import { NO_TERMS, type RequestTerms, requestTermsOf } from '../semantics/request-terms.js';
import type { Description } from '../stored-response.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';
import { mayHaveCredentials } from './credentials.js';
import {
  declarationOf,
  directivesOf,
  isPublic,
  isZeroExtended,
  type Lifetime,
  storedDeclarationOf,
} from './declaration.js';
import {
  assess,
  type AssessedTerms,
  assessResult,
  isPreconditionError,
  isShared,
  type SentResponse,
  type StoringRules,
} from './storability.js';
import { isOfSibling } from './response-versions.js';
import { tenantOf } from './tenants.js';
import { graceMs, isNeverFresh, standsInForError, usabilityOf } from './usability.js';
import type {
  Grounds,
  Permit,
  QueryPermit,
  Requester,
  ResponseTerms,
  SharedResult,
  StoringTerms,
} from './verdicts.js';

export { mayUpdate, needsWholeResponse, unconfirmedHeaders, unconfirmedValue } from './confirmed-headers.js';
export { isShared, type StoringRules };

export type ServePermit = Permit<StoredObject>;

// — requests —

/** Returns why the policy, a snippet or a filter keeps a request from the cache altogether. */
export function bypassOf(
  { request, cacheDirectives }: Exchange,
  rules: Bypass | undefined,
): CacheReason | undefined {
  if (cacheDirectives?.bypass !== undefined) return cacheDirectives.bypass;
  if (cacheDirectives?.isRefresh === true && request.method === 'HEAD') return 'proxy-cache-bypass';
  return rules?.concerns(request.fields) === true ? 'policy' : undefined;
}

// — storing —

/** A request whose response is offered to a store. */
export interface StoringRequest {
  readonly exchange: Exchange;
  readonly requester: Requester;
  readonly uriKey: CacheKey;
  readonly store?: CacheStore;
  readonly plan: ServingRequest['plan'] & {
    readonly rules: StoringRules;
    readonly keys: Pick<CacheKeys, 'ignoresPartOfQuery'>;
  };
}

interface OfferedResponse extends ArrivedResponse {
  readonly version?: string | undefined;
  readonly requestedAtMs?: number;
}

/** These reasons come from the request, so they say nothing about the responses that other requests get. */
const REQUEST_REASONS: ReadonlySet<CacheReason> = new Set([
  'authorization',
  'cookie',
  'no-etag',
  'ignored-query',
  'proxy-no-cache',
  'in-progress',
]);

export function isAboutRequest(reason: CacheReason): boolean {
  return REQUEST_REASONS.has(reason);
}

/**
 * Returns the terms on which a response is stored, or why it is not. `sent` holds the headers of the backend request,
 * because those of the client are gone once it has disconnected.
 */
export function permitStoring(
  request: StoringRequest,
  response: OfferedResponse,
  sent: Fields,
): StoringTerms | CacheReason {
  const { requester } = request;
  const rules = rulesFor(request, response);
  if (typeof rules === 'string') return rules;
  const assessed = assess(response, requester.authorized, rules);
  if (typeof assessed === 'string') return assessed;
  if (displacesAsset(request, response)) return 'temporary-status';
  const refusal = consentRefusal(request, response, assessed);
  if (refusal !== undefined) return refusal;
  const { version } = response;
  const isExpired = hasExpired(response, assessed) && !isAnonymousRequest(request, sent);
  const terms = isExpired ? withoutLifetime(assessed) : assessed;
  const isAnonymous = isNeverFresh(terms) && isAnonymousRequest(request, sent);
  const known = { ...terms, isAnonymous, isCookieless: !requester.hasCookies };
  return (
    (isNeverFresh(terms) ? neverFreshRefusal(known, response) : undefined) ??
    ((version ? { ...known, version } : known) as StoringTerms)
  );
}

/**
 * The error, redirect or fallback page that one variant's request gets would replace the variant index, and with it all
 * variants. Any other response is the file's new content.
 */
function displacesAsset(
  { store, uriKey, plan }: StoringRequest,
  { status, fields, receivedAtMs }: ArrivedResponse,
): boolean {
  if (!plan.policy.followsRollouts || (status < 300 && !isHtml(fields))) return false;
  const index = store?.lookup(uriKey)[0]?.response;
  if (index?.status !== VARIANT_INDEX_STATUS || !isRetiredAsset(plan, index)) return false;
  return usabilityOf(index, { nowMs: receivedAtMs, request: NO_TERMS, policy: plan.policy }) === 'fresh';
}

type Sender = Pick<ServingRequest, 'requester' | 'plan'>;

export function isAnonymousRequest({ requester, plan }: Sender, sent: Fields): boolean {
  return !requester.isPersonal && !mayHaveCredentials(sent, plan.policy, plan.constantHeaders);
}

function hasExpired(response: OfferedResponse, terms: Lifetime): boolean {
  const { requestedAtMs = response.receivedAtMs } = response;
  return !isNeverFresh(terms) && priorAge(response, requestedAtMs) >= terms.lifetimeMs;
}

/**
 * A user's response that has expired in a cache behind the gateway is never fresh here, so it is stored as one without a
 * lifetime. Its own stale periods end when they would have.
 */
function withoutLifetime(terms: AssessedTerms): AssessedTerms {
  const { lifetimeMs, staleWhileRevalidateMs, staleIfErrorMs } = terms;
  const fromCreation = (ms: number | undefined): number | undefined => (ms ? ms + lifetimeMs : ms);
  return {
    ...terms,
    lifetimeMs: 0,
    staleWhileRevalidateMs: fromCreation(staleWhileRevalidateMs),
    staleIfErrorMs: fromCreation(staleIfErrorMs),
  };
}

/** Refuses the response to a user if it needs the backend's consent to be shared, and lacks it. */
function consentRefusal(
  { requester, plan }: Sender,
  response: ArrivedResponse,
  terms: Lifetime,
): CacheReason | undefined {
  if (requiresPublic(requester, plan.policy) && !isPublic(declarationOf(response), terms)) return 'cookie';
  return requester.authorized !== false && isZeroExtended(declarationOf(response), terms)
    ? 'authorization'
    : undefined;
}

function neverFreshRefusal(
  terms: ResponseTerms,
  { status, fields }: ArrivedResponse,
): CacheReason | undefined {
  // Express gives every error and redirect an ETag. The policy's `stale` settings would serve them to others.
  if (!takesDefaultLifetime(status) && !terms.staleWhileRevalidateMs)
    return status >= 400 ? 'no-lifetime' : 'temporary-status';
  // See `validatorsOf`.
  return terms.isAnonymous || fields.has('etag') ? undefined : 'no-etag';
}

/** Predicts the terms for an anonymous request without filters and snippets. The result cannot be stored. */
export function predictTerms(response: ArrivedResponse, rules: StoringRules): ReturnType<typeof assess> {
  return assess(response, false, rules);
}

/** The response is stored only if it says `public`, because its request has cookies. */
export function requiresPublic({ hasCookies }: Requester, { cookiesRequirePublic }: CachePolicy): boolean {
  return hasCookies && cookiesRequirePublic === true;
}

/** Applies what filters and snippets have decided to the rules of the policy. */
function rulesFor(
  { exchange, plan, uriKey }: StoringRequest,
  response: ArrivedResponse,
): StoringRules | CacheReason {
  const { status } = response;
  const { cacheDirectives } = exchange;
  if (cacheDirectives?.refusal !== undefined) return cacheDirectives.refusal;
  // Such a redirect often leads to a URL with the same key, which would then redirect to itself.
  if (status > 300 && status < 400 && status !== 304 && plan.keys.ignoresPartOfQuery(exchange))
    return 'ignored-query';
  const directed = cacheDirectives?.snippet?.storing(response, uriKey.text);
  if (typeof directed !== 'object') return directed ?? plan.rules;
  const { lifetimeMs, ignoresSetCookie } = directed;
  return { ...plan.rules, statusTtls: { [status]: lifetimeMs }, storesWithoutCookies: ignoresSetCookie };
}

/** The directive by which a backend keeps a response from being shared without its consent, if there is one. */
export function restrictionOf(directives: Directives): CacheReason | undefined {
  return (['no-store', 'private', 'no-cache'] as const).find((name) => directives.has(name));
}

/** Whether a response is for its requester alone, whatever its lifetime. Filters cannot change that. */
export function isPrivate(
  fields: Fields,
  {
    isAuthenticated,
    ignoresSetCookie,
  }: { readonly isAuthenticated: boolean; readonly ignoresSetCookie: boolean },
): boolean {
  const { directives } = cacheControlOf(fields);
  if (restrictionOf(directives) || (fields.has('set-cookie') && !ignoresSetCookie)) return true;
  return isAuthenticated && !isShared(directives);
}

// — serving —

/** A request that looks for a stored response. */
export interface ServingRequest {
  readonly exchange: Exchange;
  readonly requester: Requester;
  readonly store: CacheStore;
  readonly uriKey: CacheKey;
  /** The key of the variant that the request selects, or `uriKey` if no variant is known. */
  readonly key: CacheKey;
  readonly terms: RequestTerms;
  readonly plan: {
    readonly policy: CachePolicy;
    readonly constantHeaders?: BackendEntry['constantHeaders'];
    readonly upstream?: Pick<UpstreamTarget, 'versions'> | undefined;
    readonly siblings?: readonly Pick<UpstreamTarget, 'key' | 'versions'>[];
  };
}

/** Selects the object that the request may get or revalidate (RFC 9111 §4.1). `found` holds the objects under its key. */
export function candidateOf(
  request: ServingRequest,
  found: readonly StoredObject[] = request.store.lookup(request.key),
): StoredObject | undefined {
  for (const stored of found) if (isFor(request, stored)) return stored;
  return undefined;
}

/** Permits a response that was stored before the request arrived. */
export function permitHit(
  request: ServingRequest,
  stored: StoredObject,
  nowMs: number,
): ServePermit | undefined {
  if (!isFor(request, stored) || isSuperseded(request, stored.response)) return undefined;
  const usability = usabilityOf(stored.response, {
    nowMs,
    request: isIrreplaceable(request, stored.response) ? NO_TERMS : request.terms,
    policy: request.plan.policy,
  });
  if (
    usability === 'validate' ||
    (usability === 'revalidate-behind' && !mayRefresh(request, stored.response))
  )
    return undefined;
  return permit(stored, usability);
}

/**
 * Whether a rollout has made the response stale. It may name files that no pod has any more, so it only replaces errors.
 * Its validators are not sent: a rollback has older dates, and an `ETag` may consist of a size and a fixed build time.
 */
export function isSuperseded({ plan }: Pick<ServingRequest, 'plan'>, response: Description): boolean {
  const versions = plan.upstream?.versions;
  if (versions === undefined) return false;
  const { status, terms } = response;
  // Another version may have the file.
  if (status === 404 && versions.length + (plan.siblings?.length ?? 0) > 1) return true;
  if (!hasLeft(plan, terms.version)) return false;
  // Pages that are still open need the assets of their version (RFC 8246).
  return status >= 300 || !directivesOf(response).has('immutable');
}

/** A reload would replace the immutable asset of a version that has left with a 404, for all clients. */
function isIrreplaceable({ plan, terms }: ServingRequest, response: Description): boolean {
  // Without a recorded version, the response may be one of the running version.
  const { version } = response.terms;
  return terms !== NO_TERMS && version !== undefined && hasLeft(plan, version);
}

/** Whether this is an immutable asset, or its variant index, that no pod sends any more. */
export function isRetiredAsset(plan: ServingRequest['plan'], response: Description): boolean {
  const { version } = response.terms;
  if (version === undefined || response.status >= 300 || !hasLeft(plan, version)) return false;
  return directivesOf(response).has('immutable');
}

function hasLeft({ upstream, siblings }: ServingRequest['plan'], version = ''): boolean {
  if (upstream?.versions?.includes(version) !== false) return false;
  return siblings === undefined || !isOfSibling(siblings, version);
}

/** A stale response is served while it is revalidated only if this request's revalidation could be stored. */
export function mayRefresh({ requester, plan }: ServingRequest, response: Description): boolean {
  const { terms } = response;
  if (
    requester.authorized !== false &&
    (!isMarkedShared(response) || isZeroExtended(storedDeclarationOf(response), terms))
  )
    return false;
  return !requiresPublic(requester, plan.policy) || isPublic(storedDeclarationOf(response), terms);
}

/**
 * Permits a response to a request that has waited since `sinceMs`. One that arrived later will do, however slow the backend
 * was: a separate fetch would be no newer, whatever the client demands.
 */
export function permitCollapsed(
  request: ServingRequest,
  stored: StoredObject,
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
): ServePermit | undefined {
  const { arrivedAtMs, terms } = stored.response;
  const isNewEnough =
    arrivedAtMs >= sinceMs && !isNeverFresh(terms) && !isSuperseded(request, stored.response);
  return isNewEnough && isFor(request, stored)
    ? permit(stored, 'collapsed')
    : permitHit(request, stored, nowMs);
}

/** Permits a response in place of an error (RFC 5861 §4). */
export function permitOnError(
  request: ServingRequest,
  stored: StoredObject,
  nowMs: number,
): ServePermit | undefined {
  const context = { nowMs, request: request.terms, policy: request.plan.policy };
  return isFor(request, stored) && standsInForError(stored.response, context)
    ? permit(stored, 'stale-if-error')
    : undefined;
}

/** Only for the code that receives the backend's response to this very request. */
export function permitConfirmed(stored: StoredObject): ServePermit {
  return permit(stored, 'confirmed');
}

/** Extends a permit to the decompressed copy of its object. */
export function permitDecoded({ grounds }: ServePermit, decoded: StoredObject): ServePermit {
  return permit(decoded, grounds);
}

/** Whether a response can ever be served without a backend request of its own. If not, no request waits for it. */
export function isReusable({ terms }: Description, policy: CachePolicy): boolean {
  return !isNeverFresh(terms) || graceMs(terms, policy, 'staleWhileRevalidateMs') > 0;
}

/** Whether the response is the variant that the request selects, and is meant for its requester. */
export function suits(request: ServingRequest, response: Description): boolean {
  return isSelected(response, request.exchange.request.fields) && admits(response, request);
}

/**
 * The validators with which the backend can confirm a stored response for a request. A date does not tell one user's
 * response from another's, so it cannot confirm one without a lifetime unless both requests are anonymous. `public`
 * changes nothing, because Express sends it with every file.
 */
export function validatorsOf(
  response: Description,
  request: Sender,
  sent: Fields,
): Pick<Description, 'etag' | 'lastModified'> {
  const { terms, etag } = response;
  if (!isNeverFresh(terms)) return response;
  return terms.isAnonymous && isAnonymousRequest(request, sent)
    ? response
    : { etag, lastModified: undefined };
}

function isFor(request: ServingRequest, { key, response }: StoredObject): boolean {
  // Another thread may have put a variant index under the key since it was chosen.
  if (response.status === VARIANT_INDEX_STATUS) return false;
  // Earlier releases stored these.
  if (isPreconditionError(response.status)) return false;
  // The key of a variant includes the selecting headers.
  const isKeyed = request.key !== request.uriKey && key?.text === request.key.text;
  return isKeyed ? admits(response, request) : suits(request, response);
}

function admits(response: Description, { requester, plan }: ServingRequest): boolean {
  // It may have been stored before the policy required `public`, or by a release that did not record the cookies.
  const mayBePersonal = plan.policy.cookiesRequirePublic === true && !response.terms.isCookieless;
  if (mayBePersonal && !isPublic(storedDeclarationOf(response), response.terms)) return false;
  // A page that was stored for anonymous clients is not what the backend sends to a user, unless it is marked as shared.
  return requester.authorized !== 'identified' || isMarkedShared(response);
}

function isMarkedShared(response: Description): boolean {
  return isShared(directivesOf(response));
}

function permit(stored: StoredObject, grounds: Grounds): ServePermit {
  return { stored, grounds } as ServePermit;
}

// — time series —

interface QueryPlan {
  readonly policy: CachePolicy;
  readonly bypass: Bypass | undefined;
  readonly stripper: RequestStripper | undefined;
  readonly reloads: ReloadRules | undefined;
  readonly keys: Pick<CacheKeys, 'hiddenPart'>;
  readonly responseOperations: { apply(fields: Fields): void } | undefined;
}

/**
 * Permits a database query to share data, or returns why it bypasses the cache. The key holds everything that may
 * identify the client, so credentials need no `public`. It also removes what the policy strips.
 */
export function permitQuery(exchange: Exchange, plan: QueryPlan): QueryPermit | CacheReason {
  const { request } = exchange;
  const bypass = queryBypassOf(exchange, plan.bypass);
  if (bypass !== undefined) return bypass;
  // Fetching only the missing points changes the query, which a signature covers.
  if (signedHeadersOf(request) || plan.stripper?.apply(request) === false) return 'signed';
  const terms = plan.reloads?.ignores(exchange) === true ? NO_TERMS : requestTermsOf(request.fields);
  if (terms.noStore) return 'no-store';
  const tenant = tenantOf(exchange, plan.policy, plan.keys.hiddenPart(request.fields));
  return tenant
    ? ({ tenant, isReload: terms.noCache || terms.maxAgeMs === 0 } as QueryPermit)
    : 'authorization';
}

function queryBypassOf(exchange: Exchange, rules: Bypass | undefined): CacheReason | undefined {
  const bypass = bypassOf(exchange, rules);
  if (bypass !== undefined) return bypass === 'policy' || bypass === 'filter' ? bypass : 'snippet';
  // Series are assembled from several responses, so only the plain policy can apply to them.
  const { isRefresh = false, snippetKey = '', snippet } = exchange.cacheDirectives ?? {};
  return isRefresh || snippetKey !== '' || snippet?.hasConditions === true ? 'snippet' : undefined;
}

/** Permits sharing the backend's response to a query, or returns why it is only for its own client. */
export function permitResult(
  query: { readonly permit: QueryPermit; readonly plan: QueryPlan },
  fetch: Exchange,
  { status, fields }: SentResponse,
): SharedResult | CacheReason {
  const {
    permit: { tenant },
    plan,
  } = query;
  // A background fetch shares the filters of the request that it is made for.
  const refusal = (fetch.cacheDirectives ?? fetch.filterEffects?.cache)?.refusal;
  if (refusal !== undefined) return refusal;
  const changed = fields.toList();
  plan.responseOperations?.apply(changed);
  const withheld = assessResult({ status, fields: changed });
  if (typeof withheld === 'string') return withheld;
  // Series have no variants, so the key must already hold each selecting header. The cache handles codings itself.
  const isKeyed = (name: string): boolean => name === 'accept-encoding' || tenant.covers(name);
  if (plan.policy.vary !== 'ignore' && !varyNamesOf(changed.getAll('vary')).every(isKeyed))
    return 'series-vary';
  const shared = fields.toList();
  for (const name of withheld) shared.remove(name);
  return { fields: shared } as SharedResult;
}

/** The terms for storing a result, or a part of it. It is never fresh by the rules of HTTP: the time series cache decides. */
export function resultTerms(_result: SharedResult, keepMs: number): StoringTerms {
  const terms: ResponseTerms = {
    lifetimeMs: 0,
    alwaysValidate: false,
    mustRevalidate: false,
    // The second tier keeps the record for this long.
    staleWhileRevalidateMs: keepMs,
    staleIfErrorMs: 0,
    negative: false,
    withheld: [],
    isAnonymous: false,
    isCookieless: false,
  };
  return terms as StoringTerms;
}
