import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import { queryParam } from '../../../engine/pipeline/routing/query-string.js';
import { isNavigation } from '../auth-request/sign-in.js';
import {
  type Authenticator,
  denial,
  type Denial,
  type Verdict,
} from '../../../engine/pipeline/exchange/authentication/authenticator.js';
import { IdentityFields } from '../../../engine/pipeline/exchange/message/identity-fields.js';
import type { OidcPolicies, OidcPolicy } from './oidc-policy.js';
import type { Login } from './logins.js';
import { backChannelLogout, logOut } from './logout.js';
import { page, redirect } from './responses.js';
import { policyIdsOf, stripSessionCookies } from './session-cookies.js';
import type { OpenSession, SessionRequest, Sessions } from './sessions.js';

/** Single sign-on with the authorization code flow of OpenID Connect Core, section 3.1. */
export class OidcAuthenticator implements Authenticator {
  readonly identityFields: IdentityFields;
  readonly strip = stripSessionCookies;
  readonly #policy: OidcPolicy;
  readonly #policies: OidcPolicies;

  constructor(policy: OidcPolicy, policies: OidcPolicies) {
    this.#policy = policy;
    this.#policies = policies.set(policy.cookies.id, policy);
    this.identityFields = new IdentityFields(policy.claimHeaders.map(({ header }) => header));
  }

  readonly serves: Authenticator['serves'] = ({ path, queryStart }) => {
    const { callbackPath, logoutPath, backChannelLogoutPath } = this.#policy;
    return [callbackPath, logoutPath, backChannelLogoutPath].includes(path.slice(0, queryStart));
  };

  authenticate(exchange: AuthExchange): Verdict | Promise<Verdict> {
    const { callbackPath, logoutPath, backChannelLogoutPath, cookies, sessions } = this.#policy;
    const path = exchange.request.path.slice(0, exchange.request.queryStart);
    if (path === callbackPath) return this.#callback(exchange).then(final);
    if (path === backChannelLogoutPath && (path !== logoutPath || exchange.request.method === 'POST'))
      return backChannelLogout(exchange, this.#policies).then(final);
    if (path === logoutPath) return logOut(exchange, this.#sharing('logoutPath', exchange)).then(final);
    const request = { exchange, own: cookies.read(exchange) };
    const found = sessions.find(request);
    if (found && sessions.isLoggedOut(found))
      return this.#signIn(request, [sessions.logoutCookieOf(exchange, found)]);
    const current = found && sessions.current(request, found);
    return current instanceof Promise
      ? current.then((later) => this.#decide(request, later))
      : this.#decide(request, current);
  }

  close(): void {
    const { id } = this.#policy.cookies;
    if (this.#policies.get(id) === this.#policy) this.#policies.delete(id);
  }

  /** This policy, then the others that use the same path and have cookies in the request. */
  #sharing(
    path: 'callbackPath' | 'logoutPath',
    { request }: AuthExchange,
  ): readonly [OidcPolicy, ...OidcPolicy[]] {
    const own = this.#policy;
    const others = [...policyIdsOf(request)].flatMap((id) => this.#policies.get(id) ?? []);
    return [own, ...others.filter((other) => other !== own && other[path] === own[path])];
  }

  #decide(request: SessionRequest, open: OpenSession | undefined): Verdict | Promise<Verdict> {
    if (!open) return this.#signIn(request, []);
    const { admission, cookies } = open;
    if (typeof admission === 'string')
      return page(
        403,
        `Your account is not allowed: ${admission}.\nTo use another account, sign out at ${this.#policy.logoutPath}.`,
        cookies,
      );
    if (!cookies) return admission;
    return {
      ...admission,
      response: cookies.flatMap((cookie) => ['set-cookie', cookie]),
    };
  }

  #signIn({ exchange, own }: SessionRequest, more: readonly string[]): Denial | Promise<Denial> {
    if (exchange.closed) return NO_SESSION;
    if (!canSignIn(exchange)) return more.length === 0 ? NO_SESSION : page(401, 'You are signed out.', more);
    const { logins, provider, report } = this.#policy;
    const { proof, cookies } = logins.begin(exchange, own);
    return provider.loginUrl(proof).then(
      (location) => redirect(location, [...cookies, ...more]),
      (error: unknown) => {
        const { status, message } = report(error);
        return final(page(status, message, more));
      },
    );
  }

  #callback(exchange: AuthExchange): Promise<Denial> {
    const { path, queryStart } = exchange.request;
    // The access log must not contain the authorization code.
    exchange.redactUrl(() => path.slice(0, queryStart));
    const state = queryParam(path, 'state', queryStart + 1) ?? '';
    for (const policy of this.#sharing('callbackPath', exchange)) {
      const login = policy.logins.open(state);
      if (login)
        return finishLogin(policy, { exchange, own: policy.cookies.read(exchange) }, { ...login, state });
    }
    return Promise.resolve(unknownLogin());
  }
}

async function finishLogin(
  policy: OidcPolicy,
  request: SessionRequest,
  login: Login & { readonly state: string },
): Promise<Denial> {
  const { logins, provider, sessions, report } = policy;
  const { exchange, own } = request;
  const query = exchange.request.path.slice(exchange.request.queryStart);
  const returnUrl = logins.safeReturnUrlOf(login, exchange);
  // The page starts a new login unless another tab has completed one. Keycloak reports the expiry of its login page.
  if (logins.hasExpired(login) || queryParam(query, 'error_description', 1) === 'authentication_expired')
    return redirect(returnUrl, []);
  if (!logins.isOfBrowser(login, own)) return (await resume(sessions, request, returnUrl)) ?? unknownLogin();
  try {
    const tokens = await provider.redeem(query, login);
    return exchange.closed ? NO_SESSION : redirect(login.returnUrl, await sessions.create(request, tokens));
  } catch (error) {
    const { status, message } = report(error);
    const resumed = await resume(sessions, request, returnUrl);
    return resumed ?? page(status, `${message}\nThe redirect URI is ${login.redirectUri}`);
  }
}

/** A login that fails does not matter if the browser has a session from another tab. */
async function resume(sessions: Sessions, request: SessionRequest, url: string): Promise<Denial | undefined> {
  const found = request.exchange.closed ? undefined : sessions.find(request);
  const open = found && !sessions.isLoggedOut(found) ? await sessions.current(request, found) : undefined;
  return open && redirect(url, open.cookies ?? []);
}

const NO_SESSION = denial(401, 'there is no valid session');

function unknownLogin(): Denial {
  return page(
    400,
    'This login is unknown, or its cookie is missing. Open the application again.\nIf the redirect URI is on another host than the application, set the cookie domain.',
  );
}

/** Scripts, WebSockets and API clients cannot follow a login, and a redirect would lose the body of a POST. */
function canSignIn(exchange: AuthExchange): boolean {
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
