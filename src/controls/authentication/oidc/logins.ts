import { randomBytes } from 'node:crypto';

import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import { hostnameOf } from '../../../engine/pipeline/exchange/message/heads.js';
import type { LoginProof } from './provider.js';
import { isInDomain, type OwnCookies, type SessionCookies } from './session-cookies.js';
import { randomId, type Sealer } from './session.js';

/** A login in progress. It travels encrypted in the `state` parameter, so any number of tabs can sign in at once. */
export interface Login extends Omit<LoginProof, 'state'> {
  /** The login cookie that the browser must show. It stops an attacker from completing their login in another browser. */
  readonly cookie: string;
  readonly secret: string;
  /** The cookie has the `__Host-` prefix. */
  readonly hasHostPrefix?: boolean;
  readonly returnUrl: string;
  /** In ms since 1970. */
  readonly expiresAtMs: number;
}

export interface LoginOptions {
  readonly redirectUrl: string;
  readonly cookieDomain?: string | undefined;
  readonly cookies: SessionCookies;
  readonly sealer: Sealer<Login>;
  readonly now: () => number;
}

const LOGIN_COOKIE = 'login-';
const LIFETIME_MS = 30 * 60_000;
/** Only tabs that start at the same moment create a cookie each. */
const MAX_LOGIN_COOKIES = 16;
/** Providers limit the length of their URLs. */
const MAX_RETURN_PATH_LENGTH = 4_096;

/** Starts logins and recognises their callbacks. */
export class Logins {
  readonly #options: LoginOptions;

  constructor(options: LoginOptions) {
    this.#options = options;
  }

  /** All logins of a browser share one cookie, so unfinished ones do not pile up. */
  begin(
    exchange: AuthExchange,
    own: OwnCookies,
  ): { readonly proof: LoginProof; readonly cookies: readonly string[] } {
    const { cookies, sealer, now } = this.#options;
    const known = [...own.current].filter(
      ([name, value]) => /^login-\w{8}$/.test(name) && /^[\w-]{22}$/.test(value),
    );
    const [cookie, secret] = known.at(-1) ?? [LOGIN_COOKIE + randomBytes(4).toString('hex'), randomId()];
    const redirectUri = this.#redirectUriOf(exchange);
    const login = {
      cookie,
      secret,
      hasHostPrefix: cookies.usesHostPrefix(exchange),
      redirectUri,
      nonce: randomId(),
      verifier: randomId() + randomId(),
      returnUrl: this.#returnUrlOf(exchange, redirectUri),
      expiresAtMs: now() + LIFETIME_MS,
    };
    const surplus = known.slice(0, -MAX_LOGIN_COOKIES).map(([name]) => name);
    return {
      proof: { ...login, state: sealer.seal(login) },
      cookies: [cookies.write(exchange, cookie, secret, LIFETIME_MS), ...cookies.remove(exchange, surplus)],
    };
  }

  /** Undefined unless this policy made the `state`. */
  open(state: string): Login | undefined {
    return this.#options.sealer.open(state);
  }

  hasExpired({ expiresAtMs }: Login): boolean {
    return expiresAtMs <= this.#options.now();
  }

  isOfBrowser({ cookie, secret, hasHostPrefix = false }: Login, own: OwnCookies): boolean {
    return (hasHostPrefix ? own.current : own.unprefixed).get(cookie) === secret;
  }

  /** For a login that someone else may have begun, with any `Host`. The callback must not become an open redirect. */
  safeReturnUrlOf({ returnUrl }: Login, { client }: AuthExchange): string {
    const host = hostnameOf(URL.parse(returnUrl)?.host ?? '');
    const isOwn = host === hostnameOf(client.authority) || isInDomain(host, this.#options.cookieDomain);
    return isOwn ? returnUrl : '/';
  }

  #redirectUriOf({ client }: AuthExchange): string {
    const { redirectUrl } = this.#options;
    return redirectUrl.startsWith('/') ? originOf(client) + redirectUrl : redirectUrl;
  }

  /** Absolute, so that a path such as `//other.example` stays a path, and only to a host that gets the session cookie. */
  #returnUrlOf({ client, originalPath }: AuthExchange, redirectUri: string): string {
    const callback = new URL(redirectUri);
    const host = hostnameOf(client.authority);
    if (host !== callback.hostname && !isInDomain(host, this.#options.cookieDomain))
      return `${callback.origin}/`;
    const isUsable = originalPath.startsWith('/') && originalPath.length <= MAX_RETURN_PATH_LENGTH;
    return originOf(client) + (isUsable ? originalPath : '/');
  }
}

/** Behind a second proxy, `X-Forwarded-Port` is often 80 although the scheme is https, so neither default port is added. */
function originOf({ scheme, authority, port, isPortForwarded }: AuthExchange['client']): string {
  const addsPort = isPortForwarded === true && port !== 80 && port !== 443 && !/:\d+$/.test(authority);
  return `${scheme}://${authority}${addsPort ? `:${port}` : ''}`;
}
