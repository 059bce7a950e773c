import { type StaticDecode, Type } from '@sinclair/typebox';

import { list, named, section, value } from '../../../formats/options/fields.js';
import {
  oneOf,
  readDuration,
  readFlag,
  readName,
  type Reader,
  readText,
} from '../../../formats/options/readers.js';
import { JWT_ALGORITHMS } from '../../policy/traffic/authentication/jwt.js';

const name = (meaning: string) => Type.Optional(value(readName, { meaning }));
const names = (meaning: string) => Type.Optional(list(value(readName, { meaning: '' }), { meaning }));
const flag = (meaning: string, otherwise: string) => Type.Optional(value(readFlag, { meaning, otherwise }));
const duration = (meaning: string, otherwise: string) =>
  Type.Optional(value(readDuration, { meaning, otherwise }));

const readAddress: Reader<string> = (given) =>
  typeof given === 'string' && /^https?:\/\//.test(given) && URL.canParse(given)
    ? { value: given }
    : { problem: 'must be a URL, such as http://auth.internal:4180/oauth2/auth' };

const readAlgorithm = oneOf(
  JWT_ALGORITHMS,
  new Map(JWT_ALGORITHMS.map((each) => [each.toLowerCase(), each])),
);

const address = (meaning: string) => Type.Optional(value(readAddress, { meaning }));

/** `cookie:session`, or one of the plain words. */
function readPart(plain: readonly string[]): Reader<string> {
  const pattern = new RegExp(`^(${[...plain, '(header|cookie|query):.+'].join('|')})$`);
  const words = [...plain, 'header:<name>', 'cookie:<name>', 'query:<name>'];
  return (given) =>
    typeof given === 'string' && pattern.test(given)
      ? { value: given }
      : { problem: `must be ${words.join(', ')}` };
}

const loginSection = section(
  {
    showLoginForm: flag('Makes browsers show a password prompt.', '`true`'),
    realm: name('The realm shown in the prompt.'),
  },
  (given) => given,
);

const jwtSection = section(
  {
    issuer: name('The required value of the `iss` claim.'),
    additional_issuers: names('Additional accepted values of `iss`, with the same keys and audiences.'),
    audiences: names('The `aud` claim must contain one of these values.'),
    algorithms: Type.Optional(
      list(value(readAlgorithm, { meaning: '' }), {
        meaning: 'The allowed signature algorithms.',
        otherwise: 'all asymmetric algorithms',
      }),
    ),
    keys_url: address("The URL of the issuer's key set (JWKS)."),
    keys_file: name(
      'A file with a JSON Web Key Set or PEM keys, instead of `keys_url`. Reloaded when it changes.',
    ),
    ca_file: name('CA certificates that verify `keys_url`.'),
    leeway: duration('The allowed clock skew.', '`30s`'),
    token_from: Type.Optional(
      list(value(readPart([]), { meaning: '' }), {
        meaning: 'Where to look for the token: `header:NAME`, `cookie:NAME` or `query:NAME`.',
        otherwise: '`[header:Authorization]`',
      }),
    ),
    required_claims: Type.Optional(
      named(list(value(readText, { meaning: '' }), { meaning: '' }), {
        named: 'claim',
        meaning: 'Claims that the token must have, each with one of the listed values.',
      }),
    ),
    required_scopes: names('Scopes that the token must have.'),
    claim_headers: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'claim',
        meaning: 'The request header that passes this claim to the backend.',
      }),
    ),
    user_claim: Type.Optional(
      value(readName, { meaning: 'The claim that identifies the user.', otherwise: '`sub`' }),
    ),
  },
  (given) => given,
  {},
);

const readPath: Reader<string> = (given) =>
  typeof given === 'string' && /^\/[\w.~/-]*$/.test(given)
    ? { value: given }
    : { problem: 'must be a path, such as /oauth2/logout' };

const readRedirect: Reader<string> = (given) =>
  String(given).startsWith('/') ? readPath(given) : readAddress(given);

const oidcSection = section(
  {
    issuer: value(readAddress, { meaning: 'The issuer URL, from which the endpoints are discovered.' }),
    client_id: value(readName, { meaning: 'The client ID at the provider.' }),
    client_secret_file: value(readName, {
      meaning: 'A file with the client secret. Reloaded when it changes.',
    }),
    scopes: Type.Optional(
      list(value(readName, { meaning: '' }), {
        meaning: 'The scopes to request in addition to `openid`.',
        otherwise: '`[profile, email]`',
      }),
    ),
    redirect_url: Type.Optional(
      value(readRedirect, {
        meaning: "The redirect URI, or its path on the request's host.",
        otherwise: '`/oauth2/callback`',
      }),
    ),
    logout_path: Type.Optional(
      value(readPath, { meaning: 'The path that ends the session.', otherwise: '`/oauth2/logout`' }),
    ),
    post_logout_url: address('Where users go after logout.'),
    cookie_domain: name('Shares the session among all hosts in this domain.'),
    session_lifetime: duration('The time after which a user must sign in again.', '`24h`'),
    leeway: duration('The allowed clock skew.', '`60s`'),
    required_claims: Type.Optional(
      named(list(value(readText, { meaning: '' }), { meaning: '' }), {
        named: 'claim',
        meaning: 'The ID token must have this claim, with one of the listed values.',
      }),
    ),
    claim_headers: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'claim',
        meaning: 'The request header that carries this claim to the backend.',
      }),
    ),
    user_claim: Type.Optional(
      value(readName, { meaning: 'The claim with the username.', otherwise: '`sub`' }),
    ),
    forward_access_token: flag('Sends the access token to the backend as a bearer token.', '`false`'),
    token_origin: address("The origin of the token endpoint, if it is not the issuer's."),
    ca_file: name("CA certificates that verify the provider's certificate."),
  },
  (given) => given,
  {},
);

const serviceSection = section(
  {
    url: value(readAddress, { meaning: 'The URL of the authentication service.' }),
    ca_file: name('CA certificates that verify the service.'),
    method: Type.Optional(
      value(readName, { meaning: 'The method of the authentication request.', otherwise: '`GET`' }),
    ),
    timeout: duration('The timeout of the authentication request.', '`10s`'),
    request_headers: Type.Optional(
      list(value(readName, { meaning: '' }), {
        meaning: 'The request headers to send to the service.',
        otherwise: 'all',
      }),
    ),
    set_headers: Type.Optional(
      named(value(readText, { meaning: '' }), {
        named: 'header',
        meaning: 'Additional headers to send to the service.',
      }),
    ),
    response_headers: names("Headers to copy from the service's response to the backend request."),
    client_headers: Type.Optional(
      list(value(readName, { meaning: '' }), {
        meaning: "Headers to copy from the service's response to the client's response.",
        otherwise: '`[Set-Cookie]`',
      }),
    ),
    user_header: name("The header in the service's response that identifies the user."),
    signin_url: name(
      'Where to [redirect clients](../guides/external-auth.md#the-sign-in-url) when the service returns 401.',
    ),
    signin_redirect_param: Type.Optional(
      value(readName, { meaning: 'The query parameter for the return URL.', otherwise: '`rd`' }),
    ),
    cache_key: Type.Optional(
      list(value(readPart(['client_ip', 'host', 'method', 'path']), { meaning: '' }), {
        meaning:
          'The key for caching decisions: `client_ip`, `host`, `method`, `path`, `header:NAME`, `cookie:NAME` or `query:NAME`.',
      }),
    ),
    cache_duration: Type.Optional(
      named(value(readDuration, { meaning: '' }), {
        named: 'status',
        pattern: '^[2-4][0-9][0-9]$',
        mustBe: 'a status from 200 to 499',
        meaning: 'How long a decision with this status is cached.',
        otherwise: '`5m` for 200, 202 and 401',
      }),
    ),
    fail_open: flag('Allows requests while the service is unreachable.', '`false`'),
  },
  (given) => given,
  {},
);

const certificateSection = section(
  {
    required: flag('Rejects requests without a valid certificate.', '`true`'),
    ca_file: Type.Optional(
      value(readName, {
        meaning: 'CA certificates that verify client certificates.',
        otherwise: "the Gateway's verification",
      }),
    ),
    names: names(
      'The certificate must contain one of these subjectAltNames. `*.a.example` matches any subdomain.',
    ),
    subject: name('An RE2 pattern that must match the whole subject, such as `CN=alice,O=Example`.'),
    headers: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'part',
        pattern: '^(verification|subject|issuer|subjectAltNames|serialNumber|fingerprint|certificate)$',
        mustBe:
          'one of verification, subject, issuer, subjectAltNames, serialNumber, fingerprint, certificate',
        meaning: 'The request header that passes this certificate detail to the backend.',
      }),
    ),
    refusal_url: address('The URL that rejected clients are redirected to.'),
  },
  (given) => given,
  {},
);

export const authenticatorSection = section(
  {
    provider: value(oneOf(['basic', 'jwt', 'oidc', 'auth_request', 'client_certificate']), {
      default: 'basic',
      meaning:
        'The method: `basic` (password), `jwt` (bearer token), `oidc` (single sign-on), `auth_request` (external service) or `client_certificate` (mTLS).',
    }),
    users: Type.Optional(
      named(value(readText, { meaning: '' }), {
        named: 'user',
        meaning: "The user's password, as an htpasswd hash or in plaintext.",
      }),
    ),
    users_file: name('A file of users. Reloaded when it changes.'),
    users_file_format: value(oneOf(['htpasswd', 'csv']), {
      default: 'htpasswd',
      meaning: 'The format of `users_file`: `htpasswd` (`user:hash`) or `csv` (`user,password`).',
    }),
    proxy_preserve: Type.Optional(
      value(readFlag, {
        meaning: 'Forwards the credentials to the backend.',
        otherwise: '`true` for `jwt`, otherwise `false`',
      }),
    ),
    user_header: name('The request header that passes the username to the backend (`basic`).'),
    observe_only: value(readFlag, {
      default: false,
      meaning: 'Identifies users for the log and the backend, but rejects no requests.',
    }),
    config: Type.Optional(loginSection),
    jwt: Type.Optional(jwtSection),
    oidc: Type.Optional(oidcSection),
    auth_request: Type.Optional(serviceSection),
    client_certificate: Type.Optional(certificateSection),
  },
  (given) => given,
);

/**
 * An authenticator as written in the configuration file. The files that it names are read by their watcher.
 */
export type AuthenticatorOptions = StaticDecode<typeof authenticatorSection>;
