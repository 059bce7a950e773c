import type { Exchange } from '../../../engine/exchange/exchange.js';
import { queryParam } from '../../../engine/routing/query-string.js';
import { isNavigation } from '../auth-request/sign-in.js';
import { type Authenticator, denial, type Denial, type Verdict } from '../authenticator.js';
import { IdentityFields } from '../identity-fields.js';
import type { Logins } from './logins.js';
import { ProviderFailure } from './provider-failure.js';
import type { Provider } from './provider.js';
import { page, redirect } from './responses.js';
import { type OwnCookies, type SessionCookies, stripSessionCookies } from './session-cookies.js';
import { joinIdToken } from './session.js';
import type { OpenSession, Sessions } from './sessions.js';

export interface OidcOptions {
  readonly callbackPath: string;
  readonly logoutPath: string;
  readonly postLogoutUrl?: string | undefined;
  readonly claimHeaders: readonly { readonly header: string }[];
  readonly provider: Provider;
  readonly cookies: SessionCookies;
  readonly logins: Logins;
  readonly sessions: Sessions;
  readonly onWarning: (problem: string) => void;
}

/** A longer `id_token_hint` would exceed the URL limits of providers. The client ID identifies the request instead. */
const MAX_HINT_LENGTH = 4_096;

/** Single sign-on with the authorization code flow of OpenID Connect Core, section 3.1. */
export class OidcAuthenticator implements Authenticator {
  readonly identityFields: IdentityFields;
  readonly strip = stripSessionCookies;
  readonly #options: OidcOptions;

  constructor(options: OidcOptions) {
    this.#options = options;
    this.identityFields = new IdentityFields(options.claimHeaders.map(({ header }) => header));
  }

  authenticate(exchange: Exchange): Verdict | Promise<Verdict> {
    const { callbackPath, logoutPath, cookies, sessions } = this.#options;
    const { request } = exchange;
    const own = cookies.read(request);
    const path = request.path.slice(0, request.queryStart);
    if (path === callbackPath) return this.#complete(exchange, own).then(final);
    if (path === logoutPath) return this.#logOut(exchange, own).then(final);
    const found = sessions.find(own);
    const current = found && sessions.current(exchange, own, found);
    return current instanceof Promise
      ? current.then((later) => this.#decide(exchange, own, later))
      : this.#decide(exchange, own, current);
  }

  #decide(exchange: Exchange, own: OwnCookies, open: OpenSession | undefined): Verdict | Promise<Verdict> {
    if (!open) return !exchange.closed && canSignIn(exchange) ? this.#begin(exchange, own) : NO_SESSION;
    const { admission, cookies } = open;
    if (!admission)
      return page(
        403,
        `Your account lacks a required claim or group. To use another account, sign out at ${this.#options.logoutPath}.`,
        cookies,
      );
    if (!cookies) return admission;
    // A cache in front of the gateway must not store the cookie.
    return {
      ...admission,
      response: [...cookies.flatMap((cookie) => ['set-cookie', cookie]), 'cache-control', 'private'],
    };
  }

  async #begin(exchange: Exchange, own: OwnCookies): Promise<Denial> {
    const { logins, provider } = this.#options;
    const { proof, cookies } = logins.begin(exchange, own);
    try {
      return redirect(await provider.loginUrl(proof), cookies);
    } catch (error) {
      const { status, message } = this.#report(error);
      return final(page(status, message));
    }
  }

  async #complete(exchange: Exchange, own: OwnCookies): Promise<Denial> {
    const { logins, provider, sessions } = this.#options;
    const { path, queryStart } = exchange.request;
    // The access log must not contain the authorization code.
    exchange.originalPath = path.slice(0, queryStart);
    const state = queryParam(path, 'state', queryStart + 1) ?? '';
    const login = logins.find(state, own);
    if (!login)
      return page(
        400,
        'This login has expired, or its cookie is missing. Open the application again.\nIf the redirect URI is on another host than the application, set the cookie domain.',
      );
    try {
      const tokens = await provider.redeem(path.slice(queryStart), { ...login, state });
      return exchange.closed ? NO_SESSION : redirect(login.returnUrl, sessions.create(exchange, tokens));
    } catch (error) {
      const { status, message } = this.#report(error);
      return page(status, `${message}\nThe redirect URI is ${login.redirectUri}`);
    }
  }

  async #logOut(exchange: Exchange, own: OwnCookies): Promise<Denial> {
    const { cookies, postLogoutUrl, provider, sessions } = this.#options;
    const removals = cookies.remove(exchange, own.keys());
    const session = sessions.find(own)?.session;
    const hint = session ? joinIdToken(session.idToken) : '';
    try {
      const location =
        (await provider.logoutUrl({
          ...(hint !== '' && hint.length <= MAX_HINT_LENGTH && { id_token_hint: hint }),
          ...(postLogoutUrl !== undefined && { post_logout_redirect_uri: postLogoutUrl }),
        })) ?? postLogoutUrl;
      return location === undefined
        ? page(200, 'You are signed out.', removals)
        : redirect(location, removals);
    } catch (error) {
      const { status, message } = this.#report(error);
      return page(
        status,
        `You are signed out of this application, but not of the identity provider.\n${message}`,
        removals,
      );
    }
  }

  #report(error: unknown): ProviderFailure {
    const failure = ProviderFailure.of(error);
    if (failure.status >= 500) this.#options.onWarning(failure.message);
    return failure;
  }
}

const NO_SESSION = denial(401, 'there is no valid session');

/** Scripts, WebSockets and API clients cannot follow a login, and a redirect would lose the body of a POST. */
function canSignIn(exchange: Exchange): boolean {
  const { method, fields, upgrade } = exchange.request;
  if ((method !== 'GET' && method !== 'HEAD') || upgrade !== '' || !isNavigation(exchange)) return false;
  // Browsers send Sec-Fetch-Mode only to secure origins.
  return (
    !fields.has('x-requested-with') &&
    (fields.get('accept')?.includes('text/html') ?? fields.has('sec-fetch-mode'))
  );
}

function final(response: Denial): Denial {
  return { ...response, isFinal: true };
}
