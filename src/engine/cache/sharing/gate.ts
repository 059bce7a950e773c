/**
 * The one place that decides whether a response is stored, and whether a client other than the one that caused its fetch
 * gets it. It follows RFC 9111, and is stricter where frameworks send personal responses that the RFC would share.
 */
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import type { UpstreamTarget } from '../../pipeline/exchange/backend/upstream.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { FieldList, type Fields } from '../../pipeline/exchange/message/fields.js';
import type { CacheKeys } from '../keys/cache-keys.js';
import { isHtml, VARIANT_INDEX_STATUS } from '../keys/variants.js';
import { isSelected } from '../keys/vary.js';
import { type CacheControl, cacheControlOf, forbidsSurrogates } from '../semantics/cache-control.js';
import type { Directives } from '../semantics/directives.js';
import {
  type ArrivedResponse,
  givenLifetime,
  priorAge,
  takesDefaultLifetime,
} from '../semantics/lifetime.js';
import type { Bypass } from '../semantics/request-rules.js';
import { NO_TERMS, type RequestTerms } from '../semantics/request-terms.js';
import { type Description, fieldOf } from '../stored-response.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';
import type { Consent, Requester } from './requester.js';
import {
  assess,
  consentRefusal,
  isPreconditionError,
  isShared,
  lifetimeUnder,
  staleTerms,
  statusTtlOf,
  type StoringRules,
} from './storability.js';
import type { StoringScope } from './storing-scope.js';
import { isOfSibling } from './response-versions.js';
import {
  graceMs,
  isNeverFresh,
  longestUseMs,
  type StalePolicy,
  standsInForError,
  usabilityOf,
} from './usability.js';
import type { Grounds, Permit, ResponseTerms, StoringTerms } from './verdicts.js';

export { isShared, type StoringRules };

export type ServePermit = Permit<StoredObject>;

// — requests —

/** Returns why the policy, a snippet or a filter keeps a request from the cache altogether. */
export function bypassOf(
  { request, cacheDirectives }: Pick<Exchange, 'request' | 'cacheDirectives'>,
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
  readonly key: CacheKey;
  readonly store: CacheStore;
  readonly plan: ServingRequest['plan'] & {
    readonly keys: Pick<CacheKeys, 'ignoresPartOfQuery'>;
  };
}

interface OfferedResponse extends ArrivedResponse {
  readonly version?: string | undefined;
  readonly requestedAtMs?: number;
}

/**
 * These reasons for not storing a response lie in the request, so responses to other requests may still be storable.
 */
const REQUEST_REASONS: ReadonlySet<CacheReason> = new Set([
  'authorization',
  'cookie',
  'personal',
  'fragment',
  'ignored-query',
  'proxy-no-cache',
  'in-progress',
]);

export function isAboutRequest(reason: CacheReason): boolean {
  return REQUEST_REASONS.has(reason);
}

const PRIVATE_REASONS: ReadonlySet<CacheReason> = new Set(['set-cookie', 'private', 'no-store', 'no-cache']);

/**
 * Whether a private response went to a request with credentials. The response to anonymous clients may still be
 * storable.
 */
export function isForOneUser({ requester }: Pick<Sender, 'requester'>, reason: CacheReason): boolean {
  return requester.credential !== undefined && PRIVATE_REASONS.has(reason);
}

/** Returns the terms on which a response is stored, or why it is not. */
export function permitStoring(
  request: StoringRequest,
  response: OfferedResponse,
): StoringTerms | CacheReason {
  const { requester, plan } = request;
  const { version, receivedAtMs, requestedAtMs = receivedAtMs } = response;
  const rules = rulesFor(request, response);
  if (typeof rules === 'string') return rules;
  const terms = assess(response, requester.consent, rules);
  if (typeof terms === 'string') return terms;
  if (lacksSharingDirective(requester, response)) return 'authorization';
  if (displacesAsset(request, response)) return 'temporary-status';
  terms.isCookieless = requester.credential !== 'cookie';
  if (!requester.hasAuthorization) terms.lacksAuthorization = true;
  if (version) terms.version = version;
  if (plan.scope.text) terms.scope = plan.scope.text;
  // A response may have expired in a cache behind the gateway.
  const isFresh = !isNeverFresh(terms, plan.policy) && priorAge(response, requestedAtMs) < terms.lifetimeMs;
  return (isFresh ? terms : termsWithoutLifetime(request, response, terms)) as StoringTerms | CacheReason;
}

/**
 * RFC 9111 §3.5: a response to the gateway's own `Authorization` must allow sharing too, because the backend may take
 * the user from another header.
 */
function lacksSharingDirective({ hasGatewayCredential }: Requester, { fields }: ArrivedResponse): boolean {
  return (
    hasGatewayCredential && consentRefusal(cacheControlOf(fields).directives, 'authorization') !== undefined
  );
}

/**
 * Decides about a response that is stale on arrival. It is normally stored only for anonymous requests: frameworks send
 * personal responses with a validator and without `private`, and the validators of two users can be equal.
 */
function termsWithoutLifetime(
  { requester, store, key }: StoringRequest,
  { status, fields }: ArrivedResponse,
  terms: ResponseTerms,
): ResponseTerms | CacheReason {
  // Express gives every error and redirect an ETag. The policy's `stale` settings would serve them to others.
  if (!takesDefaultLifetime(status) && !allowsReuse(terms))
    return status >= 400 ? 'no-lifetime' : 'temporary-status';
  if (requester.isPersonal) return allowsReuse(terms) ? terms : 'personal';
  const { fragment } = requester;
  if (fragment === 0) return { ...terms, isAnonymous: true };
  const displacesPage = store
    .lookup(key)
    .some(({ response }) => !response.terms.fragment && fieldOf(response, 'vary') === fields.get('vary'));
  return displacesPage ? 'fragment' : { ...terms, isAnonymous: true, fragment };
}

/**
 * Whether the backend's own `stale-while-revalidate` allows serving the response without validation, as a lifetime
 * would.
 */
function allowsReuse(terms: ResponseTerms): boolean {
  return graceMs(terms, {}, 'staleWhileRevalidateMs') > 0;
}

/**
 * Whether an error, redirect or HTML fallback page would replace the variant index of an old version's immutable asset,
 * and with it all variants. Any other response is the asset's new content.
 */
function displacesAsset(
  { store, uriKey, plan }: StoringRequest,
  { status, fields, receivedAtMs }: ArrivedResponse,
): boolean {
  if (!plan.policy.followsRollouts || (status < 300 && !isHtml(fields))) return false;
  const index = store.lookup(uriKey)[0]?.response;
  if (index?.status !== VARIANT_INDEX_STATUS || !isRetiredAsset(plan, index)) return false;
  return usabilityOf(index, { nowMs: receivedAtMs, request: NO_TERMS, policy: plan.policy }) === 'fresh';
}

/** Predicts the terms for an anonymous request without filters and snippets. The result cannot be stored. */
export function predictTerms(response: ArrivedResponse, rules: StoringRules): ReturnType<typeof assess> {
  return assess(response, undefined, rules);
}

/** Applies what filters and snippets have decided to the rules of the policy. */
function rulesFor(
  { exchange, plan, uriKey }: StoringRequest,
  response: ArrivedResponse,
): StoringRules | CacheReason {
  const { status } = response;
  const { cacheDirectives } = exchange;
  if (cacheDirectives?.refusal !== undefined) return cacheDirectives.refusal;
  // The key ignores a part of the query, so the redirect's target may have the same key. A stored redirect would then
  // loop.
  if (status > 300 && status < 400 && status !== 304 && plan.keys.ignoresPartOfQuery(exchange))
    return 'ignored-query';
  const directed = cacheDirectives?.snippet?.storing(response, uriKey.text);
  if (typeof directed !== 'object') return directed ?? plan.rules;
  const { lifetimeMs, ignoresSetCookie } = directed;
  return { ...plan.rules, statusTtls: { [status]: lifetimeMs }, storesWithoutCookies: ignoresSetCookie };
}

/** Returns the first of `no-store`, `private` and `no-cache` that the response has. */
export function restrictionOf(directives: Directives): CacheReason | undefined {
  return (['no-store', 'private', 'no-cache'] as const).find((name) => directives.has(name));
}

/** The facts about a request that decide, with the response headers, whether its response is private. */
export interface Recipient {
  readonly isAuthenticated: boolean;
  /** The only credential is a constant of the configuration, which names no user. */
  readonly hasGatewayCredential: boolean;
  /** The request has cookies under `RequirePublic`, so it may be that of a user whom only the backend knows. */
  readonly hasCookies: boolean;
  /** The cache policy stores responses without their cookies. */
  readonly ignoresSetCookie: boolean;
}

/** Whether a response is for its requester alone. Filters cannot change that. */
export function isPrivate(fields: Fields, recipient: Recipient): boolean {
  const { directives } = cacheControlOf(fields);
  if (restrictionOf(directives) || (fields.has('set-cookie') && !recipient.ignoresSetCookie)) return true;
  if (forbidsSurrogates(fields)) return true;
  if (recipient.hasCookies && directives.has('public') && !hasLifetime(fields)) return true;
  return recipient.isAuthenticated && !(isShared(directives) && marksCount(fields, recipient));
}

/**
 * Whether `public` or `s-maxage` can make an authenticated user's response shared. That requires a lifetime from the
 * backend, because Express sends `public, max-age=0` with every file.
 */
export function marksCount(fields: Fields, { hasGatewayCredential }: Recipient): boolean {
  return hasGatewayCredential || hasLifetime(fields);
}

function hasLifetime(fields: Fields): boolean {
  if (declaredLifetimeMs(fields) > 0) return true;
  return (staleTerms(cacheControlOf(fields).directives).staleWhileRevalidateMs ?? 0) > 0;
}

/** The lifetime in the headers of a response that arrives now, or 0 if they give none. */
export function declaredLifetimeMs(fields: Fields): number {
  return givenLifetime({ fields, receivedAtMs: Date.now() }, cacheControlOf(fields)) ?? 0;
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
    readonly rules: StoringRules;
    readonly scope: StoringScope;
    readonly upstream?: Pick<UpstreamTarget, 'versions'> | undefined;
    readonly siblings?: readonly Pick<UpstreamTarget, 'key' | 'versions'>[];
  };
}

type Sender = Pick<ServingRequest, 'requester' | 'plan'>;

/** Selects the object that the request may get or revalidate (RFC 9111 §4.1). `found` holds the objects under its key. */
export function candidateOf(
  request: ServingRequest,
  found: readonly StoredObject[] = request.store.lookup(request.key),
): StoredObject | undefined {
  for (const stored of found)
    if (selects(request, stored) && admissionOf(request, stored.response)) return stored;
  return undefined;
}

/**
 * Selects the object that may replace an error, which may be one that was stored for anonymous requests. The caller
 * must still check its age with `permitOnError`.
 */
export function fallbackOf(request: ServingRequest): StoredObject | undefined {
  return request.store
    .lookup(request.key)
    .find((stored) => selects(request, stored) && admissionOf(request, stored.response, true));
}

/** Permits a response that was stored before the request arrived. */
export function permitHit(
  request: ServingRequest,
  stored: StoredObject,
  nowMs: number,
): ServePermit | undefined {
  const policy = selects(request, stored) && admissionOf(request, stored.response);
  if (!policy || isSuperseded(request, stored.response)) return undefined;
  const usability = usabilityOf(stored.response, {
    nowMs,
    request: isIrreplaceable(request, stored.response) ? NO_TERMS : request.terms,
    policy,
  });
  if (
    usability === 'validate' ||
    (usability === 'revalidate-behind' && !mayRefresh(request, stored.response))
  )
    return undefined;
  return permit(stored, usability);
}

/**
 * Whether a rollout has made the response stale. It may refer to files that no pod has any more, so it only replaces
 * errors. It is not revalidated either: a rollback has older dates, and an `ETag` may consist of a size and a fixed
 * build time.
 */
function isSuperseded({ plan }: Pick<ServingRequest, 'plan'>, response: Description): boolean {
  const versions = plan.upstream?.versions;
  if (versions === undefined) return false;
  const { status, terms } = response;
  // Another version may have the file.
  if (status === 404 && versions.length + (plan.siblings?.length ?? 0) > 1) return true;
  return isVersionGone(plan, terms.version) && !isAsset(response);
}

/**
 * Whether the response is an immutable asset (RFC 8246), which pages of its version still load after a rollout. HTML at
 * such a URL is the fallback page of a version that lacks the file.
 */
function isAsset(response: Description): boolean {
  const { status, fields, directives } = parsed(response);
  return status < 300 && directives.has('immutable') && !isHtml(fields);
}

/**
 * Whether a client's reload must be ignored. Refetching the asset of a version that no pod runs would replace it with a
 * 404, for all clients.
 */
function isIrreplaceable({ plan, terms }: ServingRequest, response: Description): boolean {
  // Without a recorded version, the response may be one of the running version.
  const { version } = response.terms;
  return terms !== NO_TERMS && version !== undefined && isVersionGone(plan, version);
}

/** Whether this is an immutable asset, or its variant index, that no pod sends any more. */
export function isRetiredAsset(plan: ServingRequest['plan'], response: Description): boolean {
  const { version } = response.terms;
  return version !== undefined && isVersionGone(plan, version) && isAsset(response);
}

function isVersionGone({ upstream, siblings }: ServingRequest['plan'], version = ''): boolean {
  if (upstream?.versions?.includes(version) !== false) return false;
  return siblings === undefined || !isOfSibling(siblings, version);
}

/**
 * Whether the result of this request's revalidation could be stored. If not, the request gets no stale response, and no
 * other request waits for its fetch.
 */
export function mayRefresh({ requester: { consent } }: Sender, response: Description): boolean {
  return consent === undefined || consentRefusal(parsed(response).directives, consent) === undefined;
}

/**
 * Permits a response for a collapsed request that has waited since `sinceMs`. A response that arrived after that time
 * is acceptable at any age and with any request directives, because a separate fetch would be no newer.
 */
export function permitCollapsed(
  request: ServingRequest,
  stored: StoredObject,
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
): ServePermit | undefined {
  const { arrivedAtMs, terms } = stored.response;
  const policy = selects(request, stored) && admissionOf(request, stored.response);
  const isNewEnough =
    policy &&
    arrivedAtMs >= sinceMs &&
    !isNeverFresh(terms, policy) &&
    !isSuperseded(request, stored.response);
  return isNewEnough ? permit(stored, 'collapsed') : permitHit(request, stored, nowMs);
}

/** Permits a response in place of an error (RFC 5861 §4). */
export function permitOnError(
  request: ServingRequest,
  stored: StoredObject,
  nowMs: number,
): ServePermit | undefined {
  const policy = selects(request, stored) && admissionOf(request, stored.response, true);
  return policy && standsInForError(stored.response, { nowMs, request: request.terms, policy })
    ? permit(stored, 'stale-if-error')
    : undefined;
}

/** Permits a response that the backend has just sent or confirmed for this same request. No other code may call it. */
export function permitConfirmed(stored: StoredObject): ServePermit {
  return permit(stored, 'confirmed');
}

/** Extends a permit to the decompressed copy of its object. */
export function permitDecoded({ grounds }: ServePermit, decoded: StoredObject): ServePermit {
  return permit(decoded, grounds);
}

/** Whether a response can ever be served without a backend request of its own. If not, no request waits for it. */
export function isReusable({ terms }: Description, policy: StalePolicy): boolean {
  if (!isNeverFresh(terms, policy)) return true;
  return graceMs(terms, policy, 'staleWhileRevalidateMs') > 0 && longestUseMs(policy) > 0;
}

/** Whether the response is the variant that the request selects, and is meant for its requester. */
export function suits(request: ServingRequest, response: Description): boolean {
  return (
    isSelected(response, request.exchange.request.fields) && admissionOf(request, response) !== undefined
  );
}

/**
 * Whether a stored response may be revalidated for this request. A personal one may not, because two users can have
 * equal validators.
 */
export function mayValidate(request: ServingRequest, response: Description): boolean {
  const { terms } = response;
  if ((response.etag ?? response.lastModified) === undefined || isSuperseded(request, response)) return false;
  return terms.isAnonymous
    ? !isForOthers(request, response)
    : !isNeverFresh(terms, limitsOf(request, response, request.requester.consent));
}

/**
 * Whether a response without a lifetime is not meant for this request. It is only for anonymous requests that select
 * the same content.
 */
export function isForOthers({ requester }: Sender, { terms }: Description): boolean {
  return requester.isPersonal || (terms.fragment ?? 0) !== requester.fragment;
}

function selects(request: ServingRequest, { key, response }: StoredObject): boolean {
  // Another thread may have put a variant index under the key since it was chosen.
  if (response.status === VARIANT_INDEX_STATUS) return false;
  // The second tier may still hold a 412 or 416 that an earlier release stored.
  if (isPreconditionError(response.status)) return false;
  // The key of a variant includes the selecting headers.
  const isKeyed = request.key !== request.uriKey && key?.text === request.key.text;
  return isKeyed || isSelected(response, request.exchange.request.fields);
}

/**
 * Implements the table in docs/concepts/caching.md. Returns the freshness limits under which the request may use the
 * response, or undefined if it may not use it.
 */
function admissionOf(
  request: ServingRequest,
  response: Description,
  isForError = false,
): StalePolicy | undefined {
  const { requester, plan } = request;
  const { terms } = response;
  if (!plan.scope.includes(terms) || needsPublic(plan.policy, response)) return undefined;
  // A page that was stored for anonymous clients is not what the backend sends to a user, unless it is marked as shared.
  if (requester.isIdentified && !isShared(parsed(response).directives)) return undefined;
  const policy = limitsOf(request, response, requester.consent);
  if (terms.isAnonymous) return admissionWithoutLifetime(request, response, policy, isForError);
  // The response's own `stale-if-error` also applies to requests with credentials, as long as the policy would store
  // the response.
  const storing = isForError ? limitsOf(request, response, undefined) : policy;
  return !isNeverFresh(terms, storing) || allowsReuse(terms) ? policy : undefined;
}

/**
 * A request that is personal, or selects other content, may get the response only in place of an error or under the
 * backend's `stale-while-revalidate`.
 */
function admissionWithoutLifetime(
  request: Sender,
  response: Description,
  policy: StalePolicy,
  isForError: boolean,
): StalePolicy | undefined {
  if (!isForOthers(request, response)) return policy;
  const { requester } = request;
  const { terms } = response;
  if (isForError ? !mayReplaceError(terms, requester) : !allowsReuse(terms)) return undefined;
  return requester.consent ? { ...policy, staleIfErrorMs: 0 } : policy;
}

/**
 * Whether the response may replace an error. With the backend's own `stale-if-error`, another version of a whole page
 * may. A page fragment (negative hash) is only for requests for that fragment.
 */
function mayReplaceError({ fragment = 0, staleIfErrorMs }: ResponseTerms, requester: Requester): boolean {
  return fragment === 0 || fragment === requester.fragment || (fragment > 0 && (staleIfErrorMs ?? 0) > 0);
}

/**
 * Whether a response without `public` may have been stored for credentials for which the current policy requires
 * `public`. Records of an earlier policy or release do not rule that out.
 */
function needsPublic(policy: CachePolicy, response: Description): boolean {
  const { isCookieless, isAnonymous, lacksAuthorization } = response.terms;
  if (!isCookieless && excludesCookies(policy)) return !parsed(response).directives.has('public');
  if (!policy.cookiesRequirePublic || lacksAuthorization || isAnonymous) return false;
  // The response is in the policy's scope, so it was stored with this bypass too.
  if (policy.bypassHeaders?.includes('authorization')) return false;
  const { directives } = parsed(response);
  return !directives.has('public') && consentRefusal(directives, 'authorization') === undefined;
}

function excludesCookies(policy: CachePolicy): boolean {
  return (
    policy.cookiesRequirePublic === true ||
    (policy.bypassCookies?.includes('*') === true && !policy.bypassExceptCookies?.length)
  );
}

/** Returns the policy, limited to the lifetime that the response would get if this request fetched it now. */
function limitsOf(
  { exchange, plan: { policy, rules } }: ServingRequest,
  response: Description,
  consent: Consent | undefined,
): StalePolicy {
  const { terms } = response;
  if (terms.isDeclared && (rules.overrideTtlMs ?? statusTtlOf(rules, wholeStatusOf(response))) === undefined)
    return policy;
  const head = parsed(response);
  const lifetimeMs = Math.min(
    // A snippet's lifetime cannot have changed, because editing the snippet changes the key.
    exchange.cacheDirectives?.snippet?.setsLifetime ? Infinity : (lifetimeUnder(rules, head, head) ?? 0),
    consent ? (givenLifetime(head, head) ?? 0) : Infinity,
  );
  return lifetimeMs < terms.lifetimeMs ? { ...policy, lifetimeMs } : policy;
}

/** The description of a sliced response has the status 206. */
function wholeStatusOf({ status }: Description): number {
  return status === 206 ? 200 : status;
}

const parsedHeads = new WeakMap<Description, ArrivedResponse & CacheControl>();

function parsed(response: Description): ArrivedResponse & CacheControl {
  let head = parsedHeads.get(response);
  if (!head) {
    const fields = new FieldList([...response.fields]);
    const status = wholeStatusOf(response);
    parsedHeads.set(
      response,
      (head = { status, fields, receivedAtMs: response.arrivedAtMs, ...cacheControlOf(fields) }),
    );
  }
  return head;
}

function permit(stored: StoredObject, grounds: Grounds): ServePermit {
  return { stored, grounds } as ServePermit;
}
