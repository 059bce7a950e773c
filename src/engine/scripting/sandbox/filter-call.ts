/** What one call of a filter may read and change. Everything that a filter does to a message passes through here. */
import { hash } from 'node:crypto';

import { CAUSES } from '../../../shared/causes/causes.js';
import { trimControls } from '../../../shared/formats/http/white-space.js';
import { escapeHighBytes } from '../../../shared/formats/http/paths.js';
import { hidesParentSegment } from '../../../shared/formats/http/path-readings.js';
import type { FilterHook } from '../../../shared/ir/filter-program.js';
import { backendNameOf } from '../../../shared/ir/upstream.js';
import { perObject } from '../../../shared/util/lazy.js';
import { cacheControlOf } from '../../cache/semantics/cache-control.js';
import { Bypass } from '../../cache/semantics/request-rules.js';
import { hasOwnKey, RequesterRules } from '../../cache/sharing/requester-rules.js';
import { Requester } from '../../cache/sharing/requester.js';
import { isVerifiedHeader } from '../../pipeline/exchange/authentication/caller.js';
import { directivesOf } from '../../pipeline/exchange/caching/cache-directives.js';
import { isIdentified } from '../../pipeline/exchange/exchange-record.js';
import type { BackendEntry, FilterExchange } from '../../pipeline/exchange/exchange.js';
import { cookieOf } from '../../pipeline/exchange/message/cookies.js';
import { guardHeader, removeEverySpelling } from '../../pipeline/exchange/message/field-spellings.js';
import { FieldList, type Fields } from '../../pipeline/exchange/message/fields.js';
import { toFieldValue } from '../../pipeline/filters/literal.js';
import { isForged } from '../../base/http/known-fields.js';
import { normalisePath } from '../../base/http/normalise-path.js';
import { OPERATION, RESPONSE_HEADERS } from './prelude.js';
import { bypassOf } from '../../cache/sharing/serving-gate.js';
import { declaredLifetimeMs, isPrivate } from '../../cache/sharing/storing-gate.js';
import {
  type Audience,
  concernsPrivacy,
  isStoredApart,
  keepPrivacy,
  losesCookie,
  setLifetime,
} from './response-privacy.js';
import type { MessageHost } from './sandbox.js';
import { canonicalName } from '../../../shared/formats/http/header-names.js';
import type { FilterEffects } from '../../pipeline/exchange/steps/filter-effects.js';
import { FILTER_EFFECTS, LISTENER_GUARDS } from '../../pipeline/exchange/steps/step-slots.js';
import { STEP_HISTORY } from '../../pipeline/exchange/steps/step-history.js';

/** What a call may add in headers and tags. Each counts 32 bytes more than its text, as in HTTP/2. */
const MAX_ADDED_BYTES = 16_384;
const FIELD_OVERHEAD = 32;
const MAX_TARGET_BYTES = 8192;
const MAX_STATE_BYTES = 16_384;
const MAX_BODY_BYTES = 65_536;
const MAX_TTL_SECONDS = 365 * 86_400;

const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]{1,256}$/;
const HEADER_VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;
/** These frame the message or belong to the connection. The body stays as it is, and so does what describes its bytes. */
const FRAMING: ReadonlySet<string> = new Set(
  `connection content-encoding content-length content-range expect host http2-settings keep-alive proxy-connection te
  trailer transfer-encoding upgrade`.split(/\s+/),
);
/** These describe the original request and detect loops. A filter also cannot set what an untrusted client cannot. */
const FORWARDING = /^(x-original-|(via|cdn-loop)$)/;

/** The parts of an exchange that a filter works on. */
export type FilterSubject = Pick<
  FilterExchange,
  'request' | 'originalPath' | 'caller' | 'cacheDirectives' | 'slots' | 'cpuMs'
> & {
  readonly context?: Pick<FilterExchange['context'], 'settings'>;
  readonly client: Pick<FilterExchange['client'], 'address' | 'scheme' | 'authority'>;
  readonly rule:
    | (Pick<NonNullable<FilterExchange['rule']>, 'guards'> & {
        readonly backends: { readonly entries: readonly BackendEntry[] };
      })
    | undefined;
  readonly backend: BackendEntry | undefined;
};

export interface FilterResponse {
  readonly status: number;
  readonly fields: Fields;
}

export function effectsOf(subject: FilterSubject): FilterEffects<FilterExchange, BackendEntry> {
  return (
    FILTER_EFFECTS.get(subject) ??
    FILTER_EFFECTS.set(subject, {
      backend: undefined,
      cache: directivesOf(subject),
      hadAuthorization: false,
      backendHooks: [],
      states: undefined,
    })
  );
}

export function addToCacheKey(subject: FilterSubject, part: string): void {
  const { cache } = effectsOf(subject);
  cache.filterKey = (cache.filterKey ?? '') + part;
}

const requesterRulesOf = perObject(({ policy, constantHeaders, sessionNames }: BackendEntry) => ({
  rules: policy && new RequesterRules(policy, constantHeaders, sessionNames),
}));

/** Cookies count only for a response that is about to be stored. On delivery, a filter may give browsers any lifetime. */
export function audienceOf(subject: FilterSubject, hook?: FilterHook): Audience {
  const { request, caller, backend } = subject;
  const filterEffects = FILTER_EFFECTS.get(subject);
  const rules = backend && requesterRulesOf(backend).rules;
  const isUser = isIdentified(subject) || filterEffects?.hadAuthorization === true;
  return {
    isAuthenticated: isUser || request.fields.has('authorization'),
    hasGatewayCredential: !isUser && rules?.hasOnlyConstant(request.fields, 'authorization') === true,
    hasCookies: hook === 'onBackendResponse' && needsPublic(request.fields, rules),
    hasOwnKey: rules !== undefined && hasOwnKey(caller, rules.policy),
    ignoresSetCookie: backend?.policy?.storesWithoutCookies === true,
  };
}

function needsPublic(fields: Fields, rules: RequesterRules | undefined): boolean {
  return rules?.policy.cookiesRequirePublic === true && rules.hasCookies(fields);
}

/** The name of the Service or XBackend, as in `backendRefs`. */
export function nameOfBackend({ upstream }: BackendEntry): string | undefined {
  return upstream && /^\w+\/[^/]+\/([a-z0-9.-]+)/.exec(backendNameOf(upstream.key))?.[1];
}

/** An operation that changes something returns why it is refused, which the prelude throws. */
export class FilterCall implements MessageHost {
  /** In `onRequest`, the response that the filter has returned. */
  response: FilterResponse | undefined;
  body = '';
  /** What the filter has added to the cache key. */
  keyParts: string[] | undefined = undefined;
  /** The path and query that the filter has chosen for the cache key. */
  keyUrl: string | undefined = undefined;
  /** The filter whose state the call uses. */
  filter = '';
  /** The path and query before the call. */
  readonly #target: string;
  readonly #hook: FilterHook;
  readonly #subject: FilterSubject;
  readonly #tagField: string;
  #addedBytes = 0;
  /** The response's headers before the first change that concerns its privacy. */
  #original: Fields | undefined = undefined;
  #ttl: number | undefined = undefined;

  constructor(hook: FilterHook, subject: FilterSubject, response?: FilterResponse, tagField = '') {
    this.#hook = hook;
    this.#target = hook === 'onRequest' ? subject.request.path : '';
    this.#subject = subject;
    this.response = response;
    this.#tagField = tagField;
  }

  /** Applies what depends on the whole call. */
  finish(): void {
    const { response } = this;
    this.#finishKey();
    if (!response || !this.#original) return;
    const { fields } = response;
    const audience = audienceOf(this.#subject, this.#hook);
    const ttl = this.#allowedTtl(this.#original, fields, audience);
    if (ttl !== undefined) setLifetime(fields, ttl, audience);
    keepPrivacy(this.#original, fields, audience);
    // A cache policy may replace Cache-Control, and rely on the cookie alone to keep a response out of the cache.
    if (this.#hook === 'onBackendResponse' && losesCookie(this.#original, fields, audience))
      effectsOf(this.#subject).cache.refusal = 'set-cookie';
    if (ttl !== undefined && isStoredApart(fields, audience)) setLifetime(fields, ttl, audience);
  }

  /** A response that this cache does not store for its request may be personal, so a CDN gets no longer lifetime for it. */
  #allowedTtl(original: Fields, fields: Fields, { hasCookies }: Audience): number | undefined {
    const ttl = this.#ttl;
    if (ttl === undefined || ttl * 1000 <= declaredLifetimeMs(original)) return ttl;
    const lacksPublic = hasCookies && !cacheControlOf(fields).directives.has('public');
    return lacksPublic || storesNothing(this.#subject) ? undefined : ttl;
  }

  #finishKey(): void {
    const { keyParts, keyUrl } = this;
    const subject = this.#subject;
    if (keyParts) addToCacheKey(subject, `.${hash('sha256', JSON.stringify(keyParts), 'base64url')}`);
    if (keyUrl === undefined) return;
    const { cache } = effectsOf(subject);
    // A filter decides only about its own changes. An earlier step may have taken a tenant out of the URL, or put one in.
    const { originalPath } = subject;
    const earlier = cache.keyUrl;
    const isChanged = this.#target !== (earlier?.sent ?? originalPath);
    const kept = [earlier?.target, ...(isChanged ? [originalPath, this.#target] : [])];
    if (earlier || isChanged) addToCacheKey(subject, `:${hash('sha256', JSON.stringify(kept), 'base64url')}`);
    cache.keyUrl = { target: keyUrl, sent: subject.request.path };
  }

  call(operation: number, first: string, second: string): string | undefined {
    if (operation < RESPONSE_HEADERS) return this.#requestHeaders(operation, first.toLowerCase(), second);
    if (operation < OPERATION.read)
      return this.#responseHeaders(operation - RESPONSE_HEADERS, first.toLowerCase(), second);
    if (operation === OPERATION.read) return this.#read(first, second);
    if (operation >= OPERATION.getState) return this.#state(operation, first, second);
    if (operation < OPERATION.setTtl)
      return this.#onlyIn('onRequest') ?? this.#decide(operation, first, second);
    return this.#onlyIn('onBackendResponse') ?? this.#cache(operation, first);
  }

  /** The state is kept outside the interpreter, which other requests use, and which may be unloaded between two calls. */
  #state(operation: number, name: string, json: string): string | undefined {
    const known = FILTER_EFFECTS.get(this.#subject)?.states?.get(this.filter);
    if (operation === OPERATION.getState) return known?.get(name);
    const state = known ?? new Map<string, string>();
    let bytes = name.length + json.length + FIELD_OVERHEAD;
    for (const [other, value] of state)
      if (other !== name) bytes += other.length + value.length + FIELD_OVERHEAD;
    if (bytes > MAX_STATE_BYTES) return `the state of a request can hold at most ${MAX_STATE_BYTES} bytes`;
    (effectsOf(this.#subject).states ??= new Map()).set(this.filter, state.set(name, json));
    return undefined;
  }

  #onlyIn(hook: FilterHook): string | undefined {
    return this.#hook === hook ? undefined : `this is possible only in ${hook}`;
  }

  #read(what: string, name: string): string | undefined {
    const { request, client } = this.#subject;
    switch (what) {
      case 'method':
        return request.method;
      case 'path':
        return request.path.slice(0, request.queryStart);
      case 'search':
        return request.queryStart + 1 < request.path.length
          ? escapeHighBytes(request.path.slice(request.queryStart))
          : '';
      case 'protocol':
        return `${client.scheme}:`;
      case 'host':
        return hostOf(client);
      case 'address':
        return client.address;
      case 'cookie':
        return cookieOf(request.fields.getAll('cookie'), name);
      default:
        return what === 'user' || what === 'claim' ? this.#readUser(what, name) : this.#readLater(what);
    }
  }

  #readUser(what: 'user' | 'claim', name: string): string | undefined {
    const { caller } = this.#subject;
    const text = what === 'user' ? caller?.user : caller?.claim?.(Buffer.from(name, 'latin1').toString());
    if (caller?.principal !== undefined && text !== undefined) return toFieldValue(text);
    const watcher = STEP_HISTORY.get(this.#subject)?.watcher;
    if (watcher && caller?.principal === undefined) watcher.missesUser = true;
    return undefined;
  }

  #readLater(what: string): string | undefined {
    const { rule, backend = FILTER_EFFECTS.get(this.#subject)?.backend } = this.#subject;
    if (what === 'backend') return backend && nameOfBackend(backend);
    if (what === 'backends')
      return JSON.stringify(rule?.backends.entries.flatMap((entry) => nameOfBackend(entry) ?? []) ?? []);
    return this.response && this.#readResponse(what, this.response);
  }

  #readResponse(what: string, response: FilterResponse): string | undefined {
    if (what === 'status') return String(response.status);
    const fields = this.#original ?? response.fields;
    const audience = audienceOf(this.#subject, this.#hook);
    return isPrivate(fields, audience) && !isStoredApart(fields, audience) ? '' : undefined;
  }

  #requestHeaders(operation: number, name: string, value: string): string | undefined {
    const { request } = this.#subject;
    const { fields } = request;
    if (operation === OPERATION.get) return name === 'host' ? request.authority : this.#readHeader(name);
    if (operation === OPERATION.list) return this.#listHeaders();
    const problem =
      this.#onlyIn('onRequest') ?? this.#fieldProblem(name, value) ?? this.#identityProblem(name);
    if (problem !== undefined) return problem;
    // Without the header, the cache would take the request for an anonymous one.
    if (name === 'authorization' && fields.has(name)) {
      const effects = effectsOf(this.#subject);
      effects.cache.bypass = 'filter';
      effects.hadAuthorization = true;
    }
    if (operation !== OPERATION.append) removeEverySpelling(fields, name);
    if (operation !== OPERATION.delete) fields.add(name, trimControls(value));
    return undefined;
  }

  #listHeaders(): string {
    const { request, caller } = this.#subject;
    const history = STEP_HISTORY.get(this.#subject);
    if (!history?.watcher) return listOf(request.fields);
    const isIdentity = (name: string): boolean => isVerifiedHeader(caller, name);
    history.watcher.noteAll(request.fields, isIdentity);
    return listOf(request.fields, isIdentity);
  }

  #readHeader(name: string): string | undefined {
    const { request } = this.#subject;
    const history = STEP_HISTORY.get(this.#subject);
    history?.watcher?.note(request.fields, name);
    guardHeader(request.fields, name);
    return valueOf(request.fields, name);
  }

  #identityProblem(name: string): string | undefined {
    const { rule, caller, context } = this.#subject;
    const listenerGuards = LISTENER_GUARDS.get(this.#subject);
    const canonical = canonicalName(name);
    const isSetByGateway =
      isForged(canonical, false) ||
      FORWARDING.test(canonical) ||
      canonical === canonicalName(context?.settings.clientAddressHeader ?? '') ||
      [rule?.guards, listenerGuards].some((guards) => guards?.isIdentityHeader(name)) ||
      caller?.identity.some((text, index) => index % 2 === 0 && canonicalName(text) === canonical) === true;
    return isSetByGateway ? `only the gateway can set ${name}, because backends trust it` : undefined;
  }

  #responseHeaders(operation: number, name: string, value: string): string | undefined {
    const fields = this.response?.fields;
    // Only a filter that has tampered with the API gets here without a response.
    if (!fields) return undefined;
    if (operation === OPERATION.get) return valueOf(fields, name);
    if (operation === OPERATION.list) return listOf(fields);
    const problem = this.#fieldProblem(name, value);
    if (problem !== undefined) return problem;
    if (this.#hook !== 'onRequest' && concernsPrivacy(name)) this.#original ??= fields.toList();
    if (operation !== OPERATION.append) fields.remove(name);
    if (operation !== OPERATION.delete) fields.add(name, trimControls(value));
    return undefined;
  }

  #charge(bytes: number): string | undefined {
    return (this.#addedBytes += bytes + FIELD_OVERHEAD) > MAX_ADDED_BYTES
      ? `a call can add at most ${MAX_ADDED_BYTES} bytes of headers, keys and tags`
      : undefined;
  }

  #fieldProblem(name: string, value: string): string | undefined {
    const excess = this.#charge(name.length + value.length);
    if (excess !== undefined) return excess;
    if (!HEADER_NAME.test(name)) return 'the header name is invalid';
    if (FRAMING.has(canonicalName(name))) return `a filter cannot change ${name}`;
    return HEADER_VALUE.test(value) ? undefined : `the value of ${name} contains a control character`;
  }

  #decide(operation: number, first: string, second: string): string | undefined {
    switch (operation) {
      case OPERATION.setTarget:
        return this.#setUrl(first, second, (target) => (this.#subject.request.path = target));
      case OPERATION.setKeyUrl:
        return this.#setUrl(first, second, (target) => (this.keyUrl = target));
      case OPERATION.setBackend:
        return this.#setBackend(first);
      case OPERATION.addKey:
        return this.#addKey(first);
      case OPERATION.bypass:
        effectsOf(this.#subject).cache.bypass = 'filter';
        return undefined;
      default:
        return this.#respond(Number(first), second);
    }
  }

  #addKey(part: string): string | undefined {
    const problem = this.#charge(part.length);
    if (problem === undefined) (this.keyParts ??= []).push(part);
    return problem;
  }

  #setUrl(path: string, search: string, set: (target: string) => void): string | undefined {
    const { request } = this.#subject;
    const target = path + search;
    if (target.length > MAX_TARGET_BYTES) return `the URL is longer than ${MAX_TARGET_BYTES} bytes`;
    if (!/^\/[!"$-~]*$/.test(target) || path.includes('?') || !/^(\?|$)/.test(search))
      return 'the URL is invalid';
    // Guards are matched against the same form of the path as for a client's request.
    const normal = path === request.path.slice(0, request.queryStart) ? undefined : normalisePath(path);
    if (normal && 'problem' in normal) return CAUSES[normal.problem].text;
    if (normal && hidesParentSegment(normal.path)) return 'the path contains an escaped dot segment';
    set((normal?.path ?? path) + search);
    return undefined;
  }

  #setBackend(name: string): string | undefined {
    const backend = this.#subject.rule?.backends.entries.find((entry) => nameOfBackend(entry) === name);
    if (!backend) return `the rule has no valid backend named ${name.slice(0, 253)}`;
    effectsOf(this.#subject).backend = backend;
    return undefined;
  }

  #respond(status: number, body: string): string | undefined {
    if (!Number.isInteger(status) || status < 200 || status > 599)
      return 'the status must be from 200 to 599';
    if (body.length > MAX_BODY_BYTES) return `the body is larger than ${MAX_BODY_BYTES} bytes`;
    if (body !== '' && [204, 205, 304].includes(status)) return `a ${status} response has no body`;
    this.response = { status, fields: new FieldList() };
    this.body = body;
    return undefined;
  }

  #cache(operation: number, value: string): string | undefined {
    if (operation === OPERATION.addTag) {
      if (!/^[^\t ,]+$/.test(value)) return 'a tag must not be empty or contain a space or a comma';
      return this.#tagField === ''
        ? undefined
        : this.#responseHeaders(OPERATION.append, this.#tagField, value);
    }
    if (!/^\d{1,9}$/.test(value) || Number(value) > MAX_TTL_SECONDS)
      return `the TTL must be a whole number of seconds from 0 to ${MAX_TTL_SECONDS}`;
    this.#original ??= this.response?.fields.toList();
    this.#ttl = Number(value);
    return undefined;
  }
}

/** Whether the route has a cache, which the request bypasses or may only read. */
function storesNothing(subject: FilterSubject): boolean {
  const { backend } = subject;
  if (backend?.policy?.handler !== 'proxycache') return false;
  const reason = bypassOf(subject, Bypass.of(backend.policy));
  if (reason !== undefined) return reason !== 'proxy-cache-off';
  const { rules } = requesterRulesOf(backend);
  return rules !== undefined && new Requester(subject, rules).barredBy !== undefined;
}

/** As in a URL of the web, the default port is left out. */
function hostOf({ scheme, authority }: FilterSubject['client']): string {
  return authority.toLowerCase().replace(scheme === 'https' ? /:443$/ : /:80$/, '');
}

function valueOf(fields: Fields, name: string): string | undefined {
  const values = fields.getAll(name);
  return values.length < 2 ? values[0] : values.join(name === 'cookie' ? '; ' : ', ');
}

function listOf(fields: Fields, isWatched?: (name: string) => boolean): string {
  const pairs: (readonly [name: string, value: string, isWatched?: true])[] = [];
  fields.forEach((name, value) =>
    pairs.push(isWatched?.(name) === true ? [name, value, true] : [name, value]),
  );
  return JSON.stringify(pairs);
}
