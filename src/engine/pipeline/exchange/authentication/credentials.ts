/**
 * Hides a request's credentials from steps that are less trusted than the authenticator that reads them. For
 * example, a route's filter must not see a Gateway's session cookie. See `TRUST_LEVELS`.
 *
 * Steps need not know about this. Before a step runs, the credentials above its trust level are moved out of
 * the request, and they are put back for a step that may see them.
 */
import { TRUST_LEVELS, type TrustLevel } from '../../../../shared/ir/request-order.js';
import type { Fields } from '../message/fields.js';
import { PlainRequestHead, type RequestHead } from '../message/heads.js';
import { difference, restore, type Snapshot, snapshotOf, type Withheld } from '../steps/request-edits.js';
import { PROXY_AUTHORIZATION } from '../../../base/http/known-fields.js';

/** Where an authenticator finds its credentials. */
export interface CredentialSource {
  /** Removes the credentials from a request. If absent, every step and the backend receive them. */
  readonly strip?: ((request: RequestHead) => void) | undefined;
  /**
   * Used instead of `strip` on rules where the authenticator does not run. It leaves credentials that clearly
   * are not the authenticator's, because the backend may have its own login there.
   */
  readonly stripOwn?: ((request: RequestHead) => void) | undefined;
  /** Removes the credentials from a URL that is logged or reported to a service. */
  readonly hideInUrl?: ((url: string) => string) | undefined;
}

interface CredentialHolder {
  readonly request: RequestHead;
  readonly closed: boolean;
  redactUrl(redact: (url: string) => string): void;
}

const rankOf = (level: TrustLevel): number => TRUST_LEVELS.indexOf(level);

export class Credentials {
  readonly #exchange: CredentialHolder;
  readonly #sources = new Map<CredentialSource, TrustLevel>();
  /** The claims from `claimUntilRouted`, which end when the request leaves the current rule. */
  readonly #temporary: CredentialSource[] = [];
  #level: TrustLevel = 'route';
  #withheld: Withheld | undefined = undefined;
  #isSealed = false;

  constructor(exchange: CredentialHolder) {
    this.#exchange = exchange;
  }

  /** The trust level of the step that is running. */
  get level(): TrustLevel {
    return this.#level;
  }

  /**
   * Registers an authenticator's credentials at a trust level. It takes effect with the next {@link showTo}.
   */
  claim(source: CredentialSource, level: TrustLevel): void {
    this.#sources.set(source, level);
  }

  /**
   * Like {@link claim}, but only until {@link leaveRule}. It is used while a listener's filters run, when the
   * route and its authenticators are not known yet.
   */
  claimUntilRouted({ strip, hideInUrl }: CredentialSource, level: TrustLevel): void {
    const source = { strip, hideInUrl };
    this.#temporary.push(source);
    this.claim(source, level);
  }

  /**
   * Called when the request moves to another rule. Drops the temporary claims and those of the route's own
   * authenticators.
   */
  leaveRule(): void {
    for (const source of this.#temporary.splice(0)) this.#sources.delete(source);
    for (const [source, level] of this.#sources) if (level === 'route') this.#sources.delete(source);
  }

  /** Hides the credentials that belong to a higher trust level than `level`, and restores all others. */
  showTo(level: TrustLevel): void {
    // A closed exchange's head may already belong to the next request of the connection.
    if (this.#isSealed || this.#exchange.closed) return;
    this.#level = level;
    const { request } = this.#exchange;
    if (this.#withheld) restore(request, this.#withheld);
    this.#withheld = undefined;
    let before: Snapshot | undefined;
    for (const [source, owner] of this.#sources) {
      if (!source.strip || rankOf(owner) <= rankOf(level)) continue;
      before ??= snapshotOf(request);
      this.#strip(source);
    }
    if (before) this.#withheld = difference(before, request);
  }

  /** Removes from a copy of the request the credentials that the running step must not see. */
  withholdFrom(copy: RequestHead): void {
    for (const [{ strip }, owner] of this.#sources)
      if (this.#isSealed || rankOf(owner) > rankOf(this.#level)) strip?.(copy);
  }

  /**
   * Restores all credentials until the returned function is called. Only for built-in verifiers, which cannot
   * leak them.
   */
  showAll(): (() => void) | undefined {
    if (!this.#withheld) return undefined;
    const level = this.#level;
    this.showTo('operator');
    return () => {
      this.showTo(level);
    };
  }

  /** Hides all credentials until the returned function is called. */
  hideAll(): (() => void) | undefined {
    if (this.#isSealed) return undefined;
    const { request } = this.#exchange;
    const level = this.#level;
    this.showTo('operator');
    const before = snapshotOf(request);
    this.#stripAll();
    const hidden = difference(before, request);
    return () => {
      restore(request, hidden);
      this.showTo(level);
    };
  }

  /**
   * Permanently removes the credentials, except those that are forwarded to the backend (sources without `strip`).
   * Called once the request is allowed or refused, when no further authenticator runs.
   */
  seal(): void {
    if (this.#isSealed || this.#exchange.closed) return;
    this.#isSealed = true;
    this.#level = 'route';
    this.#withheld = undefined;
    this.#stripAll();
  }

  #stripAll(): void {
    for (const source of this.#sources.keys()) this.#strip(source);
  }

  /**
   * Redacts every token in the original URL for the logs, including tokens that are forwarded to the backend.
   */
  hideInUrl(): void {
    const exchange = this.#exchange;
    for (const { hideInUrl } of this.#sources.keys()) if (hideInUrl) exchange.redactUrl(hideInUrl);
  }

  #strip({ strip, hideInUrl }: CredentialSource): void {
    if (!strip) return;
    const exchange = this.#exchange;
    strip(exchange.request);
    if (hideInUrl) exchange.redactUrl(hideInUrl);
  }
}

/**
 * The headers that an authentication service may get: those of the request, and the client's `Proxy-Authorization` unless a
 * more trusted authenticator claims it. A value that a step has set replaces the client's.
 */
export function fieldsForService(request: RequestHead, credentials: Credentials | undefined): Fields {
  const { fields, proxyAuthorization } = request;
  if (!proxyAuthorization || fields.has(PROXY_AUTHORIZATION)) return fields;
  const copy = PlainRequestHead.of(request);
  for (const value of proxyAuthorization) copy.fields.add(PROXY_AUTHORIZATION, value);
  const complete = copy.fields.toList();
  credentials?.withholdFrom(copy);
  return copy.fields.has(PROXY_AUTHORIZATION) ? complete : fields;
}

/**
 * Returns the headers in which to look up a configured header name. They include `Proxy-Authorization` if
 * that is the name. A caller whose result could reveal the value must pass `credentials`, which hides the
 * value if a more trusted authenticator claims it.
 */
export function fieldsWith(
  name: string,
  request: RequestHead,
  credentials?: Credentials,
  fields: Fields = request.fields,
): Fields {
  return name === PROXY_AUTHORIZATION ? fieldsForService(request, credentials) : fields;
}
