import { readFileSync } from 'node:fs';

import { decodeText } from '../../files/decode-text.js';
import { providerOrigins } from '../../formats/credentials/provider-origins.js';
import type {
  AuthenticationSettings,
  AuthServiceSettings,
  BasicSettings,
  ClientCertificateSettings,
  JwtSettings,
  OidcSettings,
} from '../../graph/policies/trickster-traffic/authentication/authentication-settings.js';
import type { Authentication } from '../../ir/access-control.js';
import { toAuthentication } from '../../translation/authentication.js';
import { parseHtpasswd, type PasswordList, passwordsOf } from '../../formats/credentials/htpasswd.js';
import { publicKeysOf } from '../../formats/credentials/public-keys.js';
import { SecretBytes } from '../../util/secret-bytes.js';
import type { AuthenticatorOptions } from '../../apis/controls/definitions/authenticator-section.js';

/** An authenticator with what its files hold now. Throws when it cannot be used. */
export function readAuthenticator(key: string, options: AuthenticatorOptions): Authentication {
  const control = toAuthentication(settingsOf(options), { key, upstreams: NO_SERVICES });
  return options.observe_only ? { ...control, observeOnly: true } : control;
}

/** The configuration file gives addresses. */
const NO_SERVICES = {
  http: (): string => {
    throw new Error('a Service reference is not supported here; use a URL');
  },
};

function settingsOf(options: AuthenticatorOptions): AuthenticationSettings {
  switch (options.provider) {
    case 'basic':
      return { basic: basicOf(options) };
    case 'jwt':
      return { jwt: jwtOf(options) };
    case 'oidc':
      return { oidc: oidcOf(options) };
    case 'auth_request':
      return { service: serviceOf(options) };
    case 'client_certificate':
      return { clientCertificate: certificateOf(options) };
  }
}

function basicOf(options: AuthenticatorOptions): BasicSettings {
  const { user_header: userHeader, config = {}, observe_only: isObserver } = options;
  return {
    users: new SecretBytes(JSON.stringify(Object.fromEntries(usersOf(options)))),
    forwardCredentials: options.proxy_preserve ?? isObserver,
    ...(config.realm !== undefined && { realm: config.realm }),
    ...(config.showLoginForm !== undefined && { prompt: config.showLoginForm }),
    ...(userHeader !== undefined && { userHeader }),
  };
}

function usersOf({ users = {}, users_file: file, users_file_format: format }: AuthenticatorOptions) {
  const rules = { allowPlain: true };
  const lists = [passwordsOf(users, rules)];
  if (file !== undefined) {
    const text = textOf(file);
    lists.push(format === 'csv' ? passwordsOf(readPairs(text), rules) : parseHtpasswd(text, rules));
  }
  const all = new Map(lists.toReversed().flatMap((list: PasswordList) => [...list.users]));
  const [problem] = lists.flatMap(({ problems }) => problems);
  if (problem !== undefined) throw new Error(`invalid users: ${problem}`);
  if (all.size === 0) throw new Error('must define at least one user in users or users_file');
  return all;
}

/** `user,password` on each line. */
function readPairs(text: string): Readonly<Record<string, string>> {
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('#'));
  return Object.fromEntries(
    lines.map((line) => {
      const comma = line.indexOf(',');
      return comma < 0 ? [line, ''] : [line.slice(0, comma).trim(), line.slice(comma + 1).trim()];
    }),
  );
}

function jwtOf({ jwt, proxy_preserve: forwardToken, config }: AuthenticatorOptions): JwtSettings {
  if (!jwt) throw new Error('must have a jwt section for the provider jwt');
  const { issuer, audiences, algorithms, leeway: leewayMs, token_from: tokenFrom } = jwt;
  const { required_scopes: requiredScopes, claim_headers: claimHeaders, user_claim: userClaim } = jwt;
  return {
    keys: keysOf(jwt),
    ...defined({ additionalIssuers: jwt.additional_issuers?.map((name) => ({ issuer: name })) }),
    ...defined({
      issuer,
      audiences,
      algorithms,
      leewayMs,
      tokenFrom,
      requiredScopes,
      claimHeaders,
      userClaim,
    }),
    ...defined({ forwardToken, realm: config?.realm }),
    requiredClaims: Object.entries(jwt.required_claims ?? {}).map(([claim, values]) => ({ claim, values })),
  };
}

function keysOf(jwt: NonNullable<AuthenticatorOptions['jwt']>): JwtSettings['keys'] {
  const { keys_url: url, keys_file: file, ca_file: caFile } = jwt;
  if (url !== undefined) return { url, ...caOf(caFile) };
  if (file === undefined) throw new Error('must have jwt.keys_url or jwt.keys_file');
  const keys = publicKeysOf(textOf(file));
  if (typeof keys === 'string') throw new Error(`${file}: ${keys}`);
  return JSON.stringify({ keys });
}

function oidcOf({ oidc }: AuthenticatorOptions): OidcSettings {
  if (!oidc) throw new Error('the provider oidc requires an oidc section');
  const { issuer, scopes, client_id: clientId } = oidc;
  return {
    issuer,
    clientId,
    clientSecret: new SecretBytes(textOf(oidc.client_secret_file).trim()),
    origins: providerOrigins(issuer, oidc.token_origin).map((origin) => ({
      origin,
      address: { url: origin, ...caOf(oidc.ca_file) },
    })),
    requiredClaims: Object.entries(oidc.required_claims ?? {}).map(([claim, values]) => ({ claim, values })),
    ...defined({
      scopes,
      redirectURL: oidc.redirect_url,
      logoutPath: oidc.logout_path,
      postLogoutURL: oidc.post_logout_url,
      cookieDomain: oidc.cookie_domain,
      sessionLifetimeMs: oidc.session_lifetime,
      leewayMs: oidc.leeway,
      claimHeaders: oidc.claim_headers,
      userClaim: oidc.user_claim,
      forwardAccessToken: oidc.forward_access_token,
    }),
  };
}

function serviceOf({ auth_request: service }: AuthenticatorOptions): AuthServiceSettings {
  if (!service) throw new Error('must have an auth_request section for the provider auth_request');
  const { signin_url: signInUrl, signin_redirect_param: parameter, cache_key: key } = service;
  const durations = Object.entries(service.cache_duration ?? {}).map(([status, durationMs]) => ({
    statuses: [Number(status)],
    durationMs,
  }));
  return {
    address: { url: service.url, ...caOf(service.ca_file) },
    ...defined({
      method: service.method,
      timeoutMs: service.timeout,
      requestHeaders: service.request_headers,
      setHeaders: service.set_headers,
      responseHeaders: service.response_headers,
      clientHeaders: service.client_headers,
      userHeader: service.user_header,
      failOpen: service.fail_open,
    }),
    ...(signInUrl !== undefined && { signIn: { url: signInUrl, ...defined({ parameter }) } }),
    ...(key && { cache: { key, ...(durations.length > 0 && { durations }) } }),
  };
}

function certificateOf({ client_certificate: given = {} }: AuthenticatorOptions): ClientCertificateSettings {
  const { required, names, subject, headers, refusal_url: refusalURL } = given;
  return { ...defined({ required, names, subject, headers, refusalURL }), ...caOf(given.ca_file) };
}

function caOf(file: string | undefined): { readonly caBundle?: string } {
  return file === undefined ? {} : { caBundle: textOf(file) };
}

type Defined<T> = { readonly [K in keyof T]?: Exclude<T[K], undefined> };

/** Without what is left out: it has its default. */
function defined<T extends object>(values: T): Defined<T>;
function defined(values: object): object {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
}

function textOf(file: string): string {
  return decodeText(readFileSync(file));
}
