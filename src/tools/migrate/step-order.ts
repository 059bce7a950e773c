/**
 * Keeps the order of a rule's steps. The old gateway may run them in any order, whereas here the access controls of policies
 * precede the filters. For each pair that changes places, one step must not read what the other writes. If it does, the
 * steps are rewritten to the same effect, or the rule is closed.
 */

import { isRecord, recordOf, recordsOf } from '../../shared/util/is-record.js';
import { type Fields, joinPolicies, nonEmpty, policyProblemOf } from './conversion.js';
import { editsOf, type HeaderEdit, withoutHeader } from './rule-filters.js';

export interface OrderProblem {
  readonly message: string;
  readonly isClosed: boolean;
}

export interface OrderedSteps {
  /** The steps that have changed. */
  readonly replaced: ReadonlyMap<Fields, Fields>;
  readonly problems: readonly OrderProblem[];
}

/** The order of Envoy's filters. */
const ENVOY_ORDER = ['requestHeaderModifier', 'cors', 'externalAuth', 'authentication'];
const GUARDS = ['ipACL', 'denyHeaders', 'rateLimits', 'requestBody', 'authentication', 'externalAuth'];
const EVERY_HEADER = '*';

export function inEnvoyOrder(steps: readonly Fields[]): readonly Fields[] {
  const rankOf = (step: Fields): number => [...ENVOY_ORDER.map((key) => key in step), true].indexOf(true);
  return steps.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Whether a step may keep a request from the backend. */
export function restricts(step: Fields): boolean {
  return (
    isGuard(step) || ['redirect', 'requestRedirect', 'answer', 'extensionRef'].some((key) => key in step)
  );
}

/** `steps` are in the old order. Those in `shared` also apply to other rules, so they cannot change. */
export function keepOrder(steps: readonly Fields[], shared: readonly Fields[] = []): OrderedSteps {
  const keeper = new OrderKeeper(shared);
  for (const [index, later] of steps.entries())
    for (const earlier of steps.slice(0, index)) keeper.compare(earlier, later);
  keeper.checkRedirects(steps);
  return keeper;
}

/**
 * Packs the parts of policies. A snippet precedes the access controls of its own policy and follows those of the others,
 * so the controls in front of a redirect get a policy without it.
 */
export function packPolicies(
  steps: readonly Fields[],
  parts: readonly Fields[],
  snippets: readonly string[],
): readonly Fields[] {
  if (snippets.length === 0) return joinPolicies(parts);
  const snippet = { nginx: { locationSnippet: `${snippets.join('\n')}\n` } };
  const redirect = steps.findLastIndex((step) => 'redirect' in step);
  const early = steps.slice(0, redirect < 0 ? undefined : redirect).filter(isGuard);
  return [
    ...joinPolicies(parts.filter((part) => early.includes(part))),
    ...joinPolicies([snippet, ...parts.filter((part) => !early.includes(part))]),
  ];
}

class OrderKeeper implements OrderedSteps {
  readonly replaced = new Map<Fields, Fields>();
  readonly problems: OrderProblem[] = [];
  readonly #shared: readonly Fields[];

  constructor(shared: readonly Fields[]) {
    this.#shared = shared;
  }

  compare(earlier: Fields, later: Fields): void {
    if (isPolicyGuard(later) || 'redirect' in later) {
      for (const edit of requestEditsOf(earlier)) this.#keepEdit(earlier, edit, later);
      if (changesPath(earlier)) this.#checkPath(later);
      if ('requestRedirect' in earlier) this.#differs(`runs ${titleOf(later)} before its RequestRedirect`);
    }
    if (authenticates(earlier)) this.#checkIdentity(earlier, later);
    if (isGuard(earlier) && 'cors' in later)
      this.#differs(`responds to CORS preflight requests before ${titleOf(earlier)}`);
  }

  /**
   * All redirects of a rule are in one snippet, and only one policy's controls can follow it. Its lists and limits do
   * not follow it if a login precedes it.
   */
  checkRedirects(steps: readonly Fields[]): void {
    const first = steps.findIndex((step) => 'redirect' in step);
    if (first < 0) return;
    const last = steps.findLastIndex((step) => 'redirect' in step);
    const later = steps.slice(last).filter(isPolicyGuard);
    const [, ...further] = joinPolicies(later);
    const hasLogin = steps.slice(0, last).some((step) => 'authentication' in step);
    const lists = hasLogin ? later.filter((step) => 'ipACL' in step || 'rateLimits' in step) : [];
    for (const guard of [...steps.slice(first, last).filter(isPolicyGuard), ...further, ...lists])
      if (authenticates(guard)) this.#close('would run an authentication before an earlier redirect');
      else this.#differs(`runs ${titleOf(guard)} before an earlier redirect`);
  }

  #keepEdit(modifier: Fields, edit: HeaderEdit, guard: Fields): void {
    const name = edit.name.toLowerCase();
    const isOverwritten = headersWrittenBy(guard).includes(name);
    // The authentication replaces the header anyway, and the edit would now undo that.
    if (isOverwritten) this.replaced.set(modifier, withoutHeader(this.#current(modifier), name));
    const isHidden =
      isOverwritten && edit.operation === 'remove' && !['authorization', 'cookie'].includes(name);
    if (isHidden || !includesHeader(headersReadBy(guard), name) || this.#sendsToService(edit, guard)) return;
    this.#close(
      `changes the header ${edit.name} before ${titleOf(guard)}, which would see the client's value`,
    );
  }

  #sendsToService({ operation, name, value }: HeaderEdit, guard: Fields): boolean {
    const authentication = recordOf(this.#current(guard)['authentication']);
    const { service } = authentication;
    if (!isRecord(service) || operation === 'add' || this.#shared.includes(guard)) return false;
    const setHeaders = { ...recordOf(service['setHeaders']), [name.toLowerCase()]: value };
    const changed = { authentication: { ...authentication, service: { ...service, setHeaders } } };
    if (name.toLowerCase() === 'host' || policyProblemOf(changed) !== undefined) return false;
    this.replaced.set(guard, changed);
    return true;
  }

  #checkPath(later: Fields): void {
    if (later['redirect'] === 'scheme') this.#differs('redirects to the path that the client sent');
    else if ('redirect' in later || 'service' in recordOf(later['authentication']))
      this.#close(`rewrites the path before ${titleOf(later)}, which would see the client's path`);
  }

  #checkIdentity(login: Fields, later: Fields): void {
    if ('rateLimits' in later) this.#countAfter(login, later);
    if (!('denyHeaders' in later || 'authentication' in later)) return;
    const written = headersWrittenBy(login);
    // All authentications of a rule read the client's headers, and the first that sets a header decides its value.
    const used = [...headersReadBy(later), ...headersWrittenBy(later)];
    const name = written.includes(EVERY_HEADER) ? used[0] : written.find((one) => includesHeader(used, one));
    if (name === undefined) return;
    const message = `runs ${titleOf(later)} without the header ${name} that an earlier authentication may set or remove`;
    // Credentials that a service would have supplied are then missing, so more requests are denied, not fewer.
    if ('denyHeaders' in later || !written.includes(EVERY_HEADER)) this.#close(message);
    else this.#differs(message);
  }

  /** Only a limit by identity follows authentication. All tokens of an issuer have the same `iss`. */
  #countAfter(login: Fields, step: Fields): void {
    const limits = recordsOf(this.#current(step)['rateLimits']);
    const written = headersWrittenBy(login).map((name) => `header:${name}`);
    const keys = limits.flatMap((limit) => textsOf(limit['keys'])).map((key) => key.toLowerCase());
    if (keys.some((key) => key.startsWith('claim:') || written.includes(key))) return;
    const hasTokens = ['jwt', 'oidc'].some((method) => method in recordOf(login['authentication']));
    const rateLimits = limits.map((limit) => ({ ...limit, keys: [...textsOf(limit['keys']), 'claim:iss'] }));
    if (hasTokens && !this.#shared.includes(step) && policyProblemOf({ rateLimits }) === undefined)
      this.replaced.set(step, { rateLimits });
    else this.#differs('has a rate limit that also counts the requests that authentication denies');
  }

  #current(step: Fields): Fields {
    return this.replaced.get(step) ?? step;
  }

  #close(message: string): void {
    this.problems.push({ message, isClosed: true });
  }

  #differs(message: string): void {
    this.problems.push({ message, isClosed: false });
  }
}

function isGuard(step: Fields): boolean {
  return GUARDS.some((key) => key in step);
}

function isPolicyGuard(step: Fields): boolean {
  return isGuard(step) && !('externalAuth' in step);
}

function authenticates(step: Fields): boolean {
  return 'authentication' in step || 'externalAuth' in step;
}

function changesPath(step: Fields): boolean {
  return recordOf(step['urlRewrite'])['path'] !== undefined;
}

function titleOf(step: Fields): string {
  return 'redirect' in step ? 'a redirect' : (GUARDS.find((key) => key in step) ?? 'a filter');
}

function requestEditsOf(step: Fields): readonly HeaderEdit[] {
  const { hostname } = recordOf(step['urlRewrite']);
  return typeof hostname === 'string'
    ? [{ operation: 'set', name: 'Host', value: hostname }]
    : editsOf(step['requestHeaderModifier']);
}

/** In lower case. */
function headersReadBy(step: Fields): readonly string[] {
  const { apiKey, basic, jwt, oidc, service } = recordOf(step['authentication']);
  const headersIn = (keys: readonly string[]): readonly string[] =>
    keys.flatMap((key) => {
      if (key.startsWith('cookie:')) return 'cookie';
      return key === 'host' ? key : (/^header:(.+)/.exec(key)?.[1] ?? []);
    });
  return [
    ...('redirect' in step ? ['host', 'x-forwarded-proto'] : []),
    ...(recordOf(step['ipACL'])['source'] === 'client_ip' ? ['x-forwarded-for'] : []),
    ...recordsOf(step['denyHeaders']).map(({ name }) => String(name)),
    ...recordsOf(step['rateLimits']).flatMap(({ keys }) => headersIn(textsOf(keys))),
    ...(basic === undefined ? [] : ['authorization']),
    ...(oidc === undefined ? [] : ['cookie']),
    ...recordsOf([jwt, apiKey]).flatMap(({ tokenFrom }) => headersIn(textsOf(tokenFrom))),
    ...(isRecord(service)
      ? ['host', ...(nonEmpty(textsOf(service['requestHeaders'])) ?? [EVERY_HEADER])]
      : []),
  ].map((name) => name.toLowerCase());
}

/** In lower case. */
function headersWrittenBy(step: Fields): readonly string[] {
  const external = recordOf(step['externalAuth']);
  if ('grpc' in external) return [EVERY_HEADER];
  const methods = recordOf(step['authentication']);
  const changesCredentials =
    recordOf(methods['oidc'])['forwardAccessToken'] === true ||
    recordOf(methods['basic'])['forwardCredentials'] === false;
  return [
    ...textsOf(recordOf(external['http'])['allowedResponseHeaders']),
    ...recordsOf(Object.values(methods)).flatMap((method) => [
      // The user header of a service is one of its response.
      ...textsOf('path' in method || 'url' in method ? method['responseHeaders'] : [method['userHeader']]),
      ...textsOf(Object.values(recordOf(method['claimHeaders']))),
    ]),
    ...(changesCredentials ? ['authorization'] : []),
    ...(recordOf(methods['apiKey'])['forwardCredentials'] === false ? headersReadBy(step) : []),
  ].map((name) => name.toLowerCase());
}

function includesHeader(names: readonly string[], name: string): boolean {
  return names.includes(name) || names.includes(EVERY_HEADER);
}

function textsOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}
